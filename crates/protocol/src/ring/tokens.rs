//! Explicit tokens: points of the ring that an operator has chosen, as with Cassandra's `initial_token` and `nodetool move`.
//!
//! A token is a 64-bit hash value. Commands and diagrams use *positions* instead, which divide the ring into [`RING_SIZE`]
//! equal parts. A key at a token's position belongs to that token.

use std::hash::{Hash, Hasher};

use faultscope_core::NodeId;
use faultscope_core::collections::sort;
use serde::Serialize;

use super::placement::Placement;

/// The number of positions, which are numbered clockwise from 0.
pub const RING_SIZE: u32 = 100;

/// Returns the hash value at a position, which wraps around.
pub fn hash_at(position: u32) -> u64 {
    ((u128::from(position % RING_SIZE) << u64::BITS) / u128::from(RING_SIZE)) as u64
}

/// Returns the first position at or after a hash value.
pub fn position_of(hash: u64) -> u32 {
    (u128::from(hash) * u128::from(RING_SIZE)).div_ceil(1 << u64::BITS) as u32 % RING_SIZE
}

/// The server, the zero-based number and the hash value of each explicit token, in that order.
///
/// A token replaces the server's virtual node with the same number, if it has one. An empty table does not affect a run's
/// fingerprint.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct TokenTable(Vec<(NodeId, u32, u64)>);

impl TokenTable {
    /// Returns whether every point is the hash of a name.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the number and the hash value of each explicit token of `node`.
    pub fn of(&self, node: NodeId) -> impl Iterator<Item = (u32, u64)> {
        self.0.iter().filter(move |token| token.0 == node).map(|&(_, number, hash)| (number, hash))
    }

    pub(super) fn set(&mut self, node: NodeId, number: u32, position: u32) {
        self.0.retain(|token| (token.0, token.1) != (node, number));
        self.0.push((node, number, hash_at(position)));
        sort(&mut self.0);
    }

    /// Returns the `hashed` placement of `members` with their explicit tokens.
    pub fn apply(&self, hashed: Placement, members: &[NodeId]) -> Placement {
        if self.is_empty() {
            return hashed;
        }
        let points_of = |(index, &member): (u32, &NodeId)| {
            let own = hashed.points().iter().filter(|point| point.node == index);
            let kept = own.filter(|point| self.of(member).all(|(number, _)| number != point.number));
            let mut points =
                Vec::from_iter(kept.map(|point| (point.number, point.position)).chain(self.of(member)));
            sort(&mut points);
            points.into_iter().map(|(_, hash)| hash).collect()
        };
        Placement::with_points(
            hashed.scheme(),
            hashed.nodes().to_vec(),
            (0..).zip(members).map(points_of).collect(),
        )
    }
}

impl Hash for TokenTable {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if !self.is_empty() {
            self.0.hash(state);
        }
    }
}
