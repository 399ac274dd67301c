//! Caches the hash of each state component under every permutation, so that a successor rehashes only what
//! changed.

use std::sync::Arc;

use serde_json::Value;

use super::symmetry::{HashPerPermutation, PermutableHash, Permutations};
use crate::hash::StableHasher;
use crate::monitor::Property;
use crate::node::{HeldOutput, Node};
use crate::world::World;

/// The hashes of a state's components under every permutation.
#[derive(Clone)]
pub(super) struct PermutedHashes {
    permutations: Arc<Permutations>,
    nodes: Vec<HashPerPermutation>,
    /// Message ids and hashes, indexed by slot.
    messages: Vec<(u64, HashPerPermutation)>,
    /// Operation ids and hashes, sorted by id.
    commands: Vec<(u64, HashPerPermutation)>,
    properties: Vec<HashPerPermutation>,
}

impl PermutedHashes {
    /// Creates an empty cache.
    pub(super) fn new(permutations: Arc<Permutations>) -> Self {
        Self {
            permutations,
            nodes: Vec::new(),
            messages: Vec::new(),
            commands: Vec::new(),
            properties: Vec::new(),
        }
    }

    /// Estimates the bytes not shared with other states.
    pub(super) fn unshared_bytes(&self) -> usize {
        let rows = self.nodes.len() + self.messages.len() + self.commands.len() + self.properties.len();
        // A transition typically rehashes about two components; the other rows are shared with the parent.
        rows * size_of::<(u64, HashPerPermutation)>() + 2 * self.permutations.count() * size_of::<u64>()
    }

    /// Recomputes a node's hashes.
    pub(super) fn set_node(&mut self, index: usize, node: &Node, world: &World) {
        let row = self.permutations.hash_row(&node_tree(node, world, &self.permutations));
        set_or_push(&mut self.nodes, index, row);
    }

    /// Recomputes a property's hashes.
    pub(super) fn set_property(&mut self, index: usize, property: &Property) {
        // Serialisability depends only on the monitor's type and was checked before the search started.
        let state = property.symmetry_json().unwrap_or_default();
        let tree = PermutableHash::list(vec![
            PermutableHash::number(u64::from(property.status_bits())),
            self.permutations.tree(&state),
        ]);
        let row = self.permutations.hash_row(&tree);
        set_or_push(&mut self.properties, index, row);
    }

    /// Updates the hashes of in-flight messages and pending commands.
    pub(super) fn update_messages_and_commands(&mut self, world: &World) {
        let (permutations, previous) = (self.permutations.clone(), std::mem::take(&mut self.commands));
        for (op, pending) in world.pending_commands() {
            let cached = previous.iter().find(|(cached, _)| *cached == op).map(|(_, row)| row.clone());
            let make = || {
                let body = permutations.tree(&pending.body.value());
                permutations.hash_row(&PermutableHash::list(vec![
                    PermutableHash::number(op),
                    permutations.node_leaf(pending.node),
                    body,
                ]))
            };
            self.commands.push((op, cached.unwrap_or_else(make)));
        }
        self.messages.truncate(world.message_slot_count());
        for (index, message) in world.message_slots().enumerate() {
            let id = message.map_or(0, |message| message.id);
            if self.messages.get(index).is_some_and(|(cached, _)| *cached == id) {
                continue;
            }
            let tree = message.map(|message| {
                let endpoints = [message.from, message.to].map(|id| permutations.node_leaf(id));
                PermutableHash::list(
                    endpoints.into_iter().chain([permutations.tree(&message.body.value())]).collect(),
                )
            });
            let row = tree.map_or_else(|| HashPerPermutation::from([]), |tree| permutations.hash_row(&tree));
            set_or_push(&mut self.messages, index, (id, row));
        }
    }

    /// Returns the minimum hash of the whole state over all permutations.
    pub(super) fn min_hash(&self, world: &World) -> u64 {
        let hashes = (0..self.permutations.count()).map(|permutation| self.hash(permutation, world));
        hashes.min().unwrap_or_default()
    }

    fn hash(&self, permutation: usize, world: &World) -> u64 {
        let mut hasher = StableHasher::new(9);
        // Each node's hash includes its id, so an unordered sum still distinguishes nodes.
        hasher.write_word(self.nodes.iter().map(|row| row[permutation]).fold(0, u64::wrapping_add));
        let messages = world.message_slots().zip(&self.messages).filter_map(|(message, (_, row))| {
            let message = message.filter(|message| message.is_deliverable())?;
            let mut hasher = StableHasher::new(row[permutation]);
            hasher.write_word(u64::from(message.waiting));
            Some(std::hash::Hasher::finish(&hasher))
        });
        hasher.write_word(messages.fold(0, u64::wrapping_add));
        for row in self.commands.iter().map(|(_, row)| row).chain(&self.properties) {
            hasher.write_word(row[permutation]);
        }
        hasher.write_word(self.commands.len() as u64);
        std::hash::Hasher::finish(&hasher)
    }
}

fn set_or_push<T>(items: &mut Vec<T>, index: usize, value: T) {
    match items.get_mut(index) {
        Some(cached) => *cached = value,
        None => items.push(value),
    }
}

/// Builds a tree of the node's id and everything that `Node::hash_canonical` covers.
fn node_tree(node: &Node, world: &World, permutations: &Permutations) -> PermutableHash {
    let state = node
        .machine
        .state()
        .map_or_else(|| permutations.tree(&Value::Null), |state| permutations.state_tree(state));
    let timers = node.machine.timer_values().iter().map(|timer| permutations.tree(timer)).collect();
    let overdue =
        node.overdue_timers(world.overdue_by_us()).map(|timer| permutations.tree(&node.timer_value(timer)));
    let writes = node.writes.iter().map(|write| {
        PermutableHash::list(vec![
            PermutableHash::number(u64::from(write.force)),
            permutations.state_tree(write.stable.as_any()),
        ])
    });
    let durable = node.durable.as_ref().map(|durable| permutations.state_tree(durable.as_any()));
    PermutableHash::list(vec![
        permutations.node_leaf(node.id),
        PermutableHash::number(node.status as u64),
        state,
        PermutableHash::bag(timers),
        PermutableHash::bag(overdue.collect()),
        PermutableHash::list(durable.into_iter().collect()),
        PermutableHash::list(writes.collect()),
        outbox_tree(node, permutations),
        PermutableHash::list(
            node.forced_choices.iter().map(|&pick| PermutableHash::number(u64::from(pick))).collect(),
        ),
        PermutableHash::number(node.workload_issued << 1 | u64::from(node.workload_op.is_some())),
    ])
}

/// Builds the tree for an outbox. Messages waiting for the same write are sent together, so they are
/// unordered.
fn outbox_tree(node: &Node, permutations: &Permutations) -> PermutableHash {
    let first = node.writes.front().map_or(0, |write| write.id);
    let (mut sends, mut others) = (Vec::new(), Vec::new());
    for (barrier, outgoing) in &node.outbox {
        let write_offset = PermutableHash::number(barrier.saturating_sub(first));
        match outgoing {
            HeldOutput::Send { to, body } => {
                sends.push(PermutableHash::list(vec![
                    write_offset,
                    permutations.node_leaf(*to),
                    permutations.tree(&body.value()),
                ]));
            }
            HeldOutput::Reply { op, body } => {
                others.push(PermutableHash::list(vec![
                    write_offset,
                    PermutableHash::number(1 + op),
                    permutations.tree(&body.value()),
                ]));
            }
            HeldOutput::Note(note) => {
                others.push(PermutableHash::list(vec![
                    write_offset,
                    PermutableHash::number(0),
                    permutations.tree(&note.value()),
                ]));
            }
        }
    }
    PermutableHash::list(vec![PermutableHash::bag(sends), PermutableHash::list(others)])
}
