//! Naive rings, each of which breaks one rule of the [plain ring](hash_ring).

use super::hashes::djb2;
use super::{Placement, hash_ring};

/// The number of points that the nodes share under [`Algorithm::FixedTotal`](super::Algorithm::FixedTotal): Envoy's
/// default `minimum_ring_size`.
pub const FIXED_TOTAL_POINTS: u32 = 1024;

/// Returns each node's number of points, rounded up. It changes whenever another node joins or leaves.
pub(super) fn fixed_total_share(nodes: usize) -> u32 {
    FIXED_TOTAL_POINTS.div_ceil(nodes as u32)
}

/// Returns `count` points for a one-based position in the node list. They change when an earlier node leaves.
pub(super) fn points_by_position(ordinal: usize, count: u32) -> Vec<u64> {
    hash_ring::node_points(&ordinal.to_string(), count)
}

/// Hashes `key` without a mixing step, so that similar keys cluster.
pub(super) fn unmixed_position(key: &str) -> u64 {
    u64::from(djb2(key)) << 32
}

impl Placement {
    /// Naive replica selection: returns the distinct owners of the next `count` points at or after
    /// `position`, which are too few if one node owns several of them. Without a ring, equals
    /// [`Placement::replicas`].
    pub fn next_points(&self, position: u64, count: usize) -> Vec<u32> {
        if self.scheme.algorithm.ring_bits().is_none() {
            return self.replicas(position, count);
        }
        let mut found: Vec<u32> = Vec::with_capacity(count);
        for point in self.clockwise_from(position).take(count) {
            if !found.contains(&point.node) {
                found.push(point.node);
            }
        }
        found
    }
}
