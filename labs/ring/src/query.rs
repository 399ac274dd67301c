//! Typed reads of the nodes' state, shared by the properties and the view.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_protocol::ring::placement::{Algorithm, Placement};
use faultscope_protocol::ring::{
    ChangeKind, Items, Phase, Ring, RingSize, StableStore, Store, View, key_name,
};

use super::{Node, World};

/// Returns whether an algorithm hashes servers onto a ring. Hash slots are assigned by a table instead.
pub(super) fn has_ring(algorithm: Algorithm) -> bool {
    algorithm.ring_bits().is_some() && algorithm != Algorithm::Slots
}

/// Returns whether an algorithm claims to keep every server's load within a bound.
pub(super) fn has_load_bound(algorithm: Algorithm) -> bool {
    matches!(algorithm, Algorithm::BoundedLoad | Algorithm::Unmixed)
}

/// Returns the first and last position of each arc that `server` owns in a placement of `members`.
pub(super) fn spans(
    size: RingSize,
    placement: &Placement,
    members: &[NodeId],
    server: NodeId,
) -> Vec<(u32, u32)> {
    let points = placement.points();
    let span = |index: usize| {
        let [previous, last] =
            [index + points.len() - 1, index].map(|it| size.position_of(points[it % points.len()].position));
        (previous != last || points.len() == 1).then_some(((previous + 1) % size.0, last))
    };
    (0..points.len())
        .filter(|&index| members.get(points[index].node as usize) == Some(&server))
        .filter_map(span)
        .collect()
}

/// Returns the rounded percentage of the ring that some [`spans`] cover.
pub(super) fn span_percent(RingSize(size): RingSize, spans: &[(u32, u32)]) -> u32 {
    let length: u32 = spans.iter().map(|(first, last)| (last + size - first) % size + 1).sum();
    (100 * length + size / 2) / size
}

/// Formats [`spans`] as `71–10, 21–55, 60`.
pub(super) fn format_spans(spans: &[(u32, u32)]) -> String {
    let format = |(first, last): &(u32, u32)| {
        if first == last { first.to_string() } else { format!("{first}–{last}") }
    };
    Vec::from_iter(spans.iter().map(format)).join(", ")
}

/// Returns a key's name, which may be one of the user's own words.
pub(super) fn key_name_in(world: World<'_>, key: u32) -> String {
    world.params().map_or_else(|| key_name(key), |params| params.key_name(key))
}

/// Returns a server's durable state.
pub(super) fn durable_store(node: Node<'_>) -> Option<&StableStore> {
    node.durable()?.store.as_ref()
}

/// Returns a node's view, from disk if it is down.
pub(super) fn view_of(node: Node<'_>) -> Option<&Arc<View>> {
    match node.machine() {
        Some(machine) => Some(machine.view()),
        None => durable_store(node).map(|store| &store.view),
    }
}

/// Returns a server's items, from disk if it is down.
pub(super) fn items_of(node: Node<'_>) -> Option<&Items> {
    match node.machine() {
        Some(machine) => machine.as_store().map(Store::items),
        None => durable_store(node).map(|store| &store.items),
    }
}

/// Returns the newest view held by any server.
pub(super) fn newest_view(world: World<'_>) -> Option<&Arc<View>> {
    world.servers().filter_map(view_of).max_by_key(|view| view.version())
}

/// Returns the changes that wait at the coordinator, from disk if it is down.
pub(super) fn queued_changes(world: World<'_>) -> &[(ChangeKind, NodeId)] {
    let Some(node) = world.servers().next() else { return &[] };
    match node.machine().and_then(Ring::as_store).and_then(Store::coordinator) {
        Some(coordinator) => coordinator.queue(),
        None => durable_store(node).map_or(&[], |store| &store.queue),
    }
}

/// Returns the members that serve reads.
pub(super) fn read_members(view: &View) -> &[NodeId] {
    match view.change().map(|change| change.phase) {
        None | Some(Phase::Copy) => view.members(),
        Some(Phase::Switch | Phase::Move) => view.members_next(),
    }
}

/// A node's status in a view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MemberStatus {
    /// A member that also coordinates membership changes.
    Coordinator,
    /// An ordinary member.
    Member,
    /// Receiving its keys.
    Joining,
    /// Handing off its keys.
    Leaving,
    /// Declared dead.
    Dead,
    /// Not yet joined.
    Standby,
    /// A former member.
    Left,
}

impl MemberStatus {
    pub(super) fn in_view(view: &View, node: NodeId, is_coordinator: bool) -> Self {
        let is_member = view.members().contains(&node);
        let is_next_member = view.members_next().contains(&node);
        match (is_member, is_next_member) {
            _ if view.dead().contains(&node) => Self::Dead,
            (true, true) if is_coordinator => Self::Coordinator,
            (true, true) => Self::Member,
            (false, true) => Self::Joining,
            (true, false) => Self::Leaving,
            (false, false) if view.membership().retired.contains(&node) => Self::Left,
            (false, false) => Self::Standby,
        }
    }

    /// Returns the name used in traces.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Coordinator => "coordinator",
            Self::Member => "member",
            Self::Joining => "joining",
            Self::Leaving => "leaving",
            Self::Dead => "dead",
            Self::Standby => "standby",
            Self::Left => "left",
        }
    }
}
