//! Rendezvous hashing: the node with the highest score for a key owns it. See
//! [`Algorithm::Rendezvous`](super::Algorithm::Rendezvous).

use faultscope_core::collections::sort;

use super::hashes::mix;
use super::{Placement, VirtualNode};

impl Placement {
    /// Returns the index of the node with the highest score, or `None` if there are no nodes.
    pub(super) fn rendezvous_owner(&self, position: u64) -> Option<u32> {
        let ranked = self.points.iter().map(|point| rendezvous_rank(point, position));
        ranked.min().map(|(_, node)| node)
    }

    /// Returns the indices of the `count` nodes with the highest scores, highest first.
    pub(super) fn rendezvous_replicas(&self, position: u64, count: usize) -> Vec<u32> {
        let mut ranked: Vec<_> = self.points.iter().map(|point| rendezvous_rank(point, position)).collect();
        sort(&mut ranked);
        ranked.into_iter().take(count).map(|(_, node)| node).collect()
    }

    /// Returns each node's rendezvous score for the key at `position`, by node index.
    pub fn rendezvous_scores(&self, position: u64) -> Vec<u64> {
        let mut scores = vec![0; self.nodes.len()];
        for (rank, node) in self.points.iter().map(|point| rendezvous_rank(point, position)) {
            if let Some(score) = scores.get_mut(node as usize) {
                *score = !rank;
            }
        }
        scores
    }
}

/// Returns a rendezvous sort key, lowest for the winner: the complemented score, then the node index.
fn rendezvous_rank(point: &VirtualNode, key: u64) -> (u64, u32) {
    (!mix(point.position ^ key), point.node)
}
