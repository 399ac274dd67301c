//! Consistent hashing with bounded loads: a key skips the nodes that are full. See [`Algorithm::BoundedLoad`].

use super::{Algorithm, Placement, PlacementScheme};

/// The default node capacity under bounded loads, as a percentage of the mean load.
pub const DEFAULT_BOUND_PERCENT: u32 = 125;

/// The owner of each listed key under bounded loads. Empty for other algorithms.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct BoundedAssignment {
    pub(super) owners: Vec<u32>,
    /// Whether each node is at capacity.
    full: Vec<bool>,
}

impl PlacementScheme {
    /// Returns the capacity of each node when `keys` keys are spread over `nodes` nodes.
    pub fn bound(&self, keys: u64, nodes: u64) -> u64 {
        (keys * u64::from(self.bound_percent.max(100))).div_ceil(100 * nodes.max(1))
    }
}

impl Placement {
    /// Assigns the keys at `positions` to nodes, in order. This affects only [`Algorithm::BoundedLoad`].
    pub fn with_keys(mut self, positions: &[u64]) -> Self {
        self.bounded = self.assign_bounded(positions);
        self
    }

    pub(super) fn assign_bounded(&self, positions: &[u64]) -> BoundedAssignment {
        if self.scheme.algorithm != Algorithm::BoundedLoad {
            return BoundedAssignment::default();
        }
        let bound = self.scheme.bound(positions.len() as u64, self.nodes.len() as u64);
        let mut loads = vec![0; self.nodes.len()];
        let mut assigned =
            BoundedAssignment { owners: Vec::with_capacity(positions.len()), full: vec![false; loads.len()] };
        for &position in positions {
            let Some(owner) = self.next_with_capacity(position, &assigned.full) else { break };
            let load = &mut loads[owner as usize];
            *load += 1;
            assigned.full[owner as usize] = *load >= bound;
            assigned.owners.push(owner);
        }
        assigned
    }

    /// Returns the owner of a key that is added after the listed ones.
    pub(super) fn bounded_owner(&self, position: u64) -> Option<u32> {
        self.next_with_capacity(position, &self.bounded.full)
    }

    /// Returns the first node clockwise from `position` that is not full.
    fn next_with_capacity(&self, position: u64, full: &[bool]) -> Option<u32> {
        let points = self.clockwise_from(position);
        points.map(|point| point.node).find(|&node| !full.get(node as usize).is_some_and(|&full| full))
    }
}
