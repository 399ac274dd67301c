//! Redis Cluster's hash slots. See [`Algorithm::Slots`].
//!
//! The slot table is stored as a ring with a point at the end of each range, so lookup is that of the plain ring.

use crc::{CRC_16_XMODEM, Crc, NoTable};
use faultscope_core::collections::sort_by;

use super::{Algorithm, Placement, SLOTS};

/// Returns the slot of `key`, which is below [`SLOTS`].
pub(super) fn slot(key: &str) -> u64 {
    u64::from(crc16(hash_tag(key))) % SLOTS
}

/// Returns the non-empty text between the first `{` and the next `}`, or else the whole key.
fn hash_tag(key: &str) -> &str {
    let tag = key.split_once('{').and_then(|(_, rest)| rest.split_once('}')).map(|(tag, _)| tag);
    tag.filter(|tag| !tag.is_empty()).unwrap_or(key)
}

/// Computes CRC-16/XMODEM.
fn crc16(text: &str) -> u16 {
    Crc::<u16, NoTable>::new(&CRC_16_XMODEM).checksum(text.as_bytes())
}

impl Placement {
    /// Divides the slots evenly, rounding as `redis-cli` does: three nodes get 0–5460, 5461–10922 and 10923–16383.
    pub(super) fn with_even_slots(self) -> Self {
        let count = self.nodes.len() as u64;
        self.with_slot_owners((0..count).flat_map(|node| {
            let end = |node: u64| (2 * node * SLOTS + count) / (2 * count);
            (end(node)..end(node + 1)).map(move |_| node as u32)
        }))
    }

    /// Assigns hash slots to `owners`, starting at slot 0, with one point at the end of each contiguous
    /// range. Owners are indices into [`Placement::nodes`].
    pub fn with_slot_owners(self, owners: impl Iterator<Item = u32>) -> Self {
        let mut ends = vec![Vec::new(); self.nodes.len()];
        let mut run: Option<(u64, u32)> = None;
        for next in (0..).zip(owners).map(Some).chain([None]) {
            if let Some((slot, node)) = run.filter(|&(_, node)| next.is_none_or(|(_, next)| next != node)) {
                ends[node as usize].push(slot);
            }
            run = next;
        }
        Self::with_points(self.scheme, self.nodes, ends)
    }

    /// Returns the placement that results from changing to the nodes of `later`.
    ///
    /// Only [`Algorithm::Slots`] depends on history: nodes above their new share release their lowest slots,
    /// which go to nodes below their share along with the slots of departed nodes.
    pub fn rebalance_to(&self, later: Self) -> Self {
        if self.scheme.algorithm != Algorithm::Slots || self.nodes.is_empty() || later.nodes.is_empty() {
            return later;
        }
        let new_index = |node: u32| later.nodes.iter().position(|name| *name == self.nodes[node as usize]);
        let new_indices: Vec<Option<usize>> =
            (0u32..).zip(&self.nodes).map(|(node, _)| new_index(node)).collect();
        let mut owners: Vec<Option<usize>> =
            (0..SLOTS).map(|slot| new_indices[self.points[self.successor(slot)].node as usize]).collect();
        let mut held = vec![0; later.nodes.len()];
        owners.iter().flatten().for_each(|&node| held[node] += 1);
        // Leftover slots stay with the nodes that have the most.
        let mut ranks: Vec<usize> = (0..held.len()).collect();
        sort_by(&mut ranks, |&a, &b| (held[b], a).cmp(&(held[a], b)));
        let mut shares = vec![SLOTS as usize / held.len(); held.len()];
        ranks.iter().take(SLOTS as usize % held.len()).for_each(|&node| shares[node] += 1);
        for owner in &mut owners {
            if let Some(node) = owner.take_if(|node| held[*node] > shares[*node]) {
                held[node] -= 1;
            }
        }
        let mut recipient = 0;
        let slot_owners = owners.into_iter().map(|owner| {
            let node = owner.unwrap_or_else(|| {
                while held[recipient] >= shares[recipient] {
                    recipient += 1;
                }
                held[recipient] += 1;
                recipient
            });
            node as u32
        });
        let slot_owners: Vec<u32> = slot_owners.collect();
        later.with_slot_owners(slot_owners.into_iter())
    }
}
