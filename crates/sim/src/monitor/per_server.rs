//! Invariants that concern each server on its own.
//!
//! A search caches a monitor's results for each of its states. One monitor that remembers something about every server has
//! as many states as there are combinations, whereas a monitor for each server has few.

use faultscope_core::NodeId;

use super::{Monitor, Observation, Property};
use crate::hash::StableHasher;
use crate::world::{Step, World};

/// A copy of a monitor for each server.
struct PerServer {
    initial: Box<dyn Monitor>,
    /// The copies that exist so far, from `n1` on.
    copies: Vec<Box<dyn Monitor>>,
}

impl Monitor for PerServer {
    fn observe(&mut self, world: &World, step: &Step) -> Observation {
        let Some(server) = step.node.filter(|id| !id.is_client()) else { return Observation::NotApplicable };
        let index = usize::from(server.number()) - 1;
        while self.copies.len() <= index {
            self.copies.push(self.initial.clone_box());
        }
        self.copies[index].observe(world, step)
    }

    fn clone_box(&self) -> Box<dyn Monitor> {
        let copies = self.copies.iter().map(|copy| copy.clone_box()).collect();
        Box::new(Self { initial: self.initial.clone_box(), copies })
    }

    fn hash_into(&self, hasher: &mut StableHasher) {
        for copy in &self.copies {
            copy.hash_into(hasher);
        }
    }

    fn part_for(&self, server: NodeId) -> Option<Box<dyn Monitor>> {
        Some(self.copies.get(usize::from(server.number()) - 1).unwrap_or(&self.initial).clone_box())
    }
}

impl Property {
    /// Gives each server its own copy of an invariant's monitor, which sees only that server's steps. A search is faster with
    /// these than with one monitor that keeps a value for each server.
    #[must_use]
    pub fn per_server(self) -> Self {
        Self { monitor: Box::new(PerServer { initial: self.monitor, copies: Vec::new() }), ..self }
    }

    /// Appends one property for each server's monitor to `parts`, or else the property itself.
    pub(crate) fn split_into(self, world: &World, parts: &mut Vec<Self>) {
        let len = parts.len();
        for node in world.nodes().filter(|node| !node.id.is_client()) {
            if let Some(monitor) = self.monitor.part_for(node.id) {
                parts.push(Self { monitor, server: Some(node.id), status: self.status.clone(), ..self });
            }
        }
        if parts.len() == len {
            parts.push(self);
        }
    }
}
