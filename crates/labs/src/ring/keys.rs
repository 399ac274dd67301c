//! The migration state and dial position of each key.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecSet, sort};
use faultscope_protocol::ring::{ChangeKind, Items, Message, Params, View};

use super::{World, items_of, read_members};

/// The migration state of a key, ordered so that its least advanced copy is the maximum.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum KeyState {
    /// Unaffected by the change.
    #[default]
    Stationary,
    /// Stored on all of its new replicas.
    Arrived,
    /// Carried by a message.
    InFlight,
    /// Not yet sent.
    Waiting,
}

/// Counts of the key copies that the pending change requires.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct CopyCounts {
    pub(super) total: u64,
    /// The copies already stored by their recipient.
    pub(super) arrived: u64,
    pub(super) in_flight: u64,
}

impl CopyCounts {
    /// Returns the number of copies not yet sent.
    pub(super) fn waiting(self) -> u64 {
        self.total.saturating_sub(self.arrived + self.in_flight)
    }
}

/// The migration state of all keys under the newest view.
pub(super) struct KeyStates<'a> {
    pub(super) view: &'a View,
    /// The number of preloaded keys.
    pub(super) count: u32,
    pub(super) copies: CopyCounts,
    states: Vec<KeyState>,
}

impl<'a> KeyStates<'a> {
    pub(super) fn new(world: World<'_>, view: &'a View, params: &Params) -> Self {
        let count = params.key_count();
        let mut keys = Self {
            view,
            count,
            copies: CopyCounts::default(),
            states: vec![KeyState::Stationary; count as usize],
        };
        if view.change().is_none() {
            return keys;
        }
        let in_flight = keys_in_flight(world);
        for moved in view.all_transfers() {
            let has_key = |items: &Items| items.contains_key(&moved.key);
            let state = if world.node(moved.to).and_then(items_of).is_some_and(has_key) {
                keys.copies.arrived += 1;
                KeyState::Arrived
            } else if in_flight.contains(&(moved.to, moved.key)) {
                keys.copies.in_flight += 1;
                KeyState::InFlight
            } else {
                KeyState::Waiting
            };
            keys.copies.total += 1;
            if let Some(current) = keys.states.get_mut(moved.key as usize) {
                *current = state.max(*current);
            }
        }
        keys
    }

    /// Groups the key states into `columns` columns around the dial, stationary keys first.
    pub(super) fn columns(&self, columns: u32) -> Vec<Vec<KeyState>> {
        let mut grouped = vec![Vec::new(); columns as usize];
        for (key, &state) in (0u32..).zip(&self.states) {
            if let Some(column) = grouped.get_mut(column_of(self.view, key, columns) as usize) {
                column.push(state);
            }
        }
        for column in grouped.iter_mut().filter(|column| !column.is_sorted()) {
            sort(column);
        }
        grouped
    }
}

/// Returns the keys in flight, with their recipients.
fn keys_in_flight(world: World<'_>) -> VecSet<(NodeId, u32)> {
    let transfers = world.messages_in_flight().filter_map(|message| match message.body {
        Message::Transfer { items, .. } => Some((message.to, items)),
        _ => None,
    });
    transfers.flat_map(|(to, items)| items.iter().map(move |&(key, _)| (to, key))).collect()
}

/// Returns a key's column, by ring position or, without a ring, within its owner's sector.
fn column_of(view: &View, key: u32, columns: u32) -> u32 {
    let position = view.position(key);
    let columns = u64::from(columns);
    let column = match view.placement().scheme().algorithm.ring_bits() {
        Some(bits) => ((u128::from(position) * u128::from(columns)) >> bits) as u64,
        None => {
            let count = read_members(view).len().max(1) as u64;
            let nodes =
                if view.members() == read_members(view) { view.placement() } else { view.placement_next() };
            let (sector, rank) = (u64::from(nodes.owner(position).unwrap_or(0)), position / count);
            let (start, end) = (sector * columns / count, (sector + 1) * columns / count);
            start + rank % (end - start).max(1)
        }
    };
    u32::try_from(column).unwrap_or(0)
}

/// Returns the number of copies that the change would move with perfectly even shares, which is a ring's
/// average.
pub(super) fn ideal_moves(view: &View, keys: u32, replicas: u32) -> Option<u64> {
    let change = view.change()?;
    let (before, after) = (view.members().len() as u64, view.members_next().len() as u64);
    let capped = |nodes: u64| nodes.min(u64::from(replicas));
    Some(match change.kind {
        ChangeKind::Join => u64::from(keys) * capped(after) / after.max(1),
        ChangeKind::Leave | ChangeKind::Remove => {
            let lost = capped(before) - capped(after).min(capped(before));
            (u64::from(keys) * capped(before) / before.max(1)).saturating_sub(u64::from(keys) * lost)
        }
    })
}

/// Returns the number of copies that the change would move under `k mod n`, counted over one period.
pub(super) fn modulo_moves(view: &View, keys: u32, replicas: u32) -> Option<u64> {
    view.change()?;
    let (before, after) = (view.members(), view.members_next());
    let period = (before.len() * after.len()).max(1);
    let hosts = |members: &[NodeId], remainder: usize| -> Vec<NodeId> {
        let count = members.len().min(replicas as usize);
        (0..count).filter_map(|step| members.get((remainder + step) % members.len()).copied()).collect()
    };
    let moved: usize = (0..period)
        .map(|remainder| {
            let old = hosts(before, remainder);
            hosts(after, remainder).iter().filter(|node| !old.contains(node)).count()
        })
        .sum();
    Some(u64::from(keys) * moved as u64 / period as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waiting_excludes_arrived_and_in_flight() {
        assert_eq!(CopyCounts { total: 9, arrived: 4, in_flight: 2 }.waiting(), 3);
        assert_eq!(CopyCounts::default().waiting(), 0);
    }

    #[test]
    fn less_advanced_states_sort_higher() {
        assert!(KeyState::Stationary < KeyState::Arrived && KeyState::InFlight < KeyState::Waiting);
    }
}
