//! Consistent hashing: a hash ring with virtual nodes (Karger et al., STOC 1997).
//!
//! | Rule | Function |
//! |---|---|
//! | Keys and nodes are hashed onto the same circle | [`position`] |
//! | Each node has several points, its virtual nodes | [`node_points`] |
//! | The ring is the sorted list of all points | [`Placement::with_ranked_points`] |
//! | Lookup: a key belongs to the node of the first point clockwise | [`Placement::ring_owner`] |
//! | That point is found by binary search, wrapping around after the last | [`Placement::search`] |
//! | A key's replicas are the next distinct nodes clockwise | [`Placement::ring_replicas`] |
//!
//! The owner of a key is thus `ring_owner(position(key))`. Callers reach these through [`PlacementScheme::position`] and
//! [`Placement::owner`] in `placement.rs`, which select the algorithm.
//!
//! A node's points depend only on its name. When it joins or leaves, all other points stay where they are, so only the
//! keys on its own arcs change owner. `ring/mod.rs` describes how the store then moves them.
//!
//! Consistent hashing only places keys; it does not keep replicas consistent. A ring lookup over `n` nodes
//! with `v` points each takes O(log nv).

use faultscope_core::collections::sort_by;
use sha1::{Digest, Sha1};

use super::bounded_load::BoundedAssignment;
use super::{Placement, PlacementScheme};

/// A virtual node: one point on the ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct VirtualNode {
    /// The inclusive end of the arc that the point owns.
    pub position: u64,
    /// The index of the owning node.
    pub node: u32,
    /// The zero-based index among that node's points.
    pub number: u32,
}

/// Hashes `text` onto a circle of 2⁶⁴ positions: the first 8 bytes of its SHA-1 digest, big-endian.
pub(super) fn position(text: &str) -> u64 {
    Sha1::digest(text.as_bytes()).iter().take(8).fold(0, |number, &byte| number << 8 | u64::from(byte))
}

/// Returns the positions of the `count` virtual nodes of the node called `name`.
pub(super) fn node_points(name: &str, count: u32) -> Vec<u64> {
    (0..count).map(|number| position(&format!("{name}#{number}"))).collect()
}

impl Placement {
    // Building the ring.

    /// Creates a placement from each node's explicit point positions. Ties are broken by node name.
    pub fn with_points(scheme: PlacementScheme, nodes: Vec<String>, positions: Vec<Vec<u64>>) -> Self {
        let mut ranked = Vec::from_iter((0u32..).zip(positions));
        sort_by(&mut ranked, |a, b| nodes.get(a.0 as usize).cmp(&nodes.get(b.0 as usize)));
        Self::with_ranked_points(scheme, nodes, ranked)
    }

    /// Creates a placement from node indices with their point positions. The earlier entry wins a tie.
    pub fn with_ranked_points(
        scheme: PlacementScheme,
        nodes: Vec<String>,
        ranked: Vec<(u32, Vec<u64>)>,
    ) -> Self {
        let mut points = Vec::with_capacity(ranked.iter().map(|(_, positions)| positions.len()).sum());
        for (node, positions) in ranked {
            points.extend((0u32..).zip(positions).map(|(number, position)| VirtualNode {
                position,
                node,
                number,
            }));
        }
        // A stable radix sort. Comparison sorting is too slow for editing a real ring of 160,000 points.
        radsort::sort_by_key(&mut points, |point| point.position);
        Self { scheme, nodes, points, bounded: BoundedAssignment::default() }
    }

    // Looking up a key.

    /// Returns the index of the node that has the first point at or after `position`, or `None` if the ring is empty.
    pub(super) fn ring_owner(&self, position: u64) -> Option<u32> {
        self.points.get(self.successor(position)).map(|point| point.node)
    }

    /// Returns the index in [`Placement::points`] of the first point at or after `position`, wrapping around.
    pub fn successor(&self, position: u64) -> usize {
        self.search(position).0
    }

    /// Like [`Placement::successor`], but also returns the number of comparisons.
    pub fn search(&self, position: u64) -> (usize, u32) {
        let mut comparisons = 0;
        let index = self.points.partition_point(|point| {
            comparisons += 1;
            point.position < position
        });
        (if index == self.points.len() { 0 } else { index }, comparisons)
    }

    /// Returns the first `count` distinct nodes clockwise from `position`. Further points of a chosen node are skipped,
    /// since two copies on one node would fail together.
    pub(super) fn ring_replicas(&self, position: u64, count: usize) -> Vec<u32> {
        let mut found = Vec::with_capacity(count);
        for point in self.clockwise_from(position) {
            if found.len() == count {
                break;
            }
            if !found.contains(&point.node) {
                found.push(point.node);
            }
        }
        found
    }

    /// Iterates once around the ring, starting with the first point at or after `position`.
    pub(super) fn clockwise_from(&self, position: u64) -> impl Iterator<Item = &VirtualNode> {
        let (before, after) = self.points.split_at(self.successor(position));
        after.iter().chain(before)
    }
}
