//! Collapse compression (Holzmann 1997, "State compression in SPIN"): numbers the distinct node states, messages,
//! monitors and sets of pending commands, of which there are far fewer than states.
//!
//! Each component has two identities. Its *key* covers everything that a transition or a monitor can depend on, and
//! determines its id, so results may be cached by id. Its *hashes* ignore timestamps and history, and determine which
//! states are equal. Only the hashes and a short summary are stored, not the component itself.

use std::hash::Hasher;
use std::sync::Arc;

use faultscope_core::NodeId;

use super::bounds::Bounds;
use super::compact::{CompactState, MessageEntry};
use super::hash_table::{HashTable, vec_bytes};
use super::permuted_hashes::{commands_tree, message_tree, monitor_tree, node_tree};
use super::state::State;
use super::symmetry::{PermutableHash, Permutations};
use super::transition::Transition;
use crate::hash::{StableHasher, stable_hash};
use crate::monitor::{MonitorStatus, Property};
use crate::network::InFlightMessage;
use crate::node::{Node, Status};
use crate::world::{MessageKey, World};

/// The components that a search has seen.
pub(super) struct Components {
    nodes: Interner<NodeSummary>,
    messages: Interner<MessageSummary>,
    /// The summary is whether the property is decided, so that its monitor no longer runs.
    monitors: Interner<bool>,
    commands: Interner<()>,
    is_fifo: bool,
    /// Whether messages that are due to be lost distinguish states.
    pub(super) hashes_lost_messages: bool,
}

/// The facts about a node that determine its enabled transitions.
struct NodeSummary {
    id: NodeId,
    status: Status,
    timers: u32,
    pending_writes: u32,
    is_ready_for_workload: bool,
    has_queued_inputs: bool,
}

/// The facts about a message that determine its enabled transitions.
struct MessageSummary {
    key: MessageKey,
    /// The index of the receiver, if it exists.
    receiver: Option<u32>,
    is_deliverable: bool,
    is_due_to_be_lost: bool,
}

/// A transition, and where it applies in a [`CompactState`].
#[derive(Clone, Copy)]
pub(super) struct EnabledTransition {
    pub(super) transition: Transition,
    /// The index of the node that it can change.
    pub(super) node: Option<usize>,
    /// The position of its message, if it has one.
    pub(super) position: usize,
}

/// The components of one kind, numbered from 0.
struct Interner<T> {
    ids: HashTable<u32>,
    summaries: Vec<T>,
    /// For each id, the ordinary hash and then the hash under each permutation.
    hashes: Vec<u64>,
    columns: usize,
    permutations: Option<Arc<Permutations>>,
}

impl<T> Interner<T> {
    fn new(permutations: Option<Arc<Permutations>>) -> Self {
        let columns = 1 + permutations.as_deref().map_or(0, Permutations::count);
        Self { ids: HashTable::default(), summaries: Vec::new(), hashes: Vec::new(), columns, permutations }
    }

    /// Returns the id for `key`. Calls `tree` only if the key is new and symmetry reduction is in use.
    fn intern(
        &mut self,
        key: u64,
        hash: u64,
        summary: T,
        tree: &dyn Fn(&Permutations) -> PermutableHash,
    ) -> u32 {
        self.ids.get(key).unwrap_or_else(|| {
            let id = self.summaries.len() as u32;
            self.ids.insert(key, id);
            self.summaries.push(summary);
            self.hashes.push(hash);
            if let Some(permutations) = &self.permutations {
                self.hashes.extend(permutations.hash_row(&tree(permutations)));
            }
            id
        })
    }

    fn summary(&self, id: u32) -> &T {
        &self.summaries[id as usize]
    }

    fn hash(&self, id: u32, column: usize) -> u64 {
        self.hashes[id as usize * self.columns + column]
    }

    fn bytes(&self) -> usize {
        self.ids.bytes() + vec_bytes(&self.summaries) + vec_bytes(&self.hashes)
    }
}

impl Components {
    /// Creates empty tables for a search from `world`.
    pub(super) fn new(world: &World, permutations: Option<Arc<Permutations>>) -> Self {
        Self {
            nodes: Interner::new(permutations.clone()),
            messages: Interner::new(permutations.clone()),
            monitors: Interner::new(permutations.clone()),
            commands: Interner::new(permutations),
            is_fifo: world.is_fifo(),
            hashes_lost_messages: false,
        }
    }

    /// Returns the ids of a state's components, with a depth of 0 and full budgets.
    pub(super) fn compress(&mut self, state: &State) -> CompactState {
        let monitors = state.monitors.iter().map(|monitor| self.monitor_id(monitor.index, &monitor.property));
        let mut compact = CompactState { monitors: monitors.collect(), ..CompactState::default() };
        self.compress_world(&state.world, &mut compact);
        compact
    }

    /// Sets the nodes, commands and messages of `compact` to those of `world`.
    pub(super) fn compress_world(&mut self, world: &World, compact: &mut CompactState) {
        compact.nodes = world.nodes().map(|node| self.node_id(node, world)).collect();
        compact.commands = self.commands_id(world);
        compact.messages.clear();
        let mut previous = None;
        for message in world.messages_after(0) {
            let is_duplicate = previous.replace(message.id) == Some(message.id);
            compact.messages.push(MessageEntry::new(self.message_id(message, world), is_duplicate));
        }
    }

    pub(super) fn node_id(&mut self, node: &Node, world: &World) -> u32 {
        let mut hasher = StableHasher::new(u64::from(node.id.code()));
        node.hash_canonical(world.overdue_by_us(), &mut hasher);
        let hash = hasher.finish();
        node.hash_details(&mut hasher);
        let summary = NodeSummary {
            id: node.id,
            status: node.status,
            timers: node.timers().len() as u32,
            pending_writes: node.pending_writes().len() as u32,
            is_ready_for_workload: world.is_ready_for_workload(node),
            has_queued_inputs: node.waiting_inputs() > 0,
        };
        self.nodes
            .intern(hasher.finish(), hash, summary, &|permutations| node_tree(node, world, permutations))
    }

    pub(super) fn message_id(&mut self, message: &InFlightMessage, world: &World) -> u32 {
        let (key, is_deliverable) = (message.key(), message.is_deliverable());
        let is_due_to_be_lost = message.is_due_to_be_lost();
        let hash = stable_hash(&(key, message.waiting, is_deliverable, is_due_to_be_lost));
        let receiver = world.node(message.to).map(|node| world.node_index(node.id) as u32);
        let summary = MessageSummary { key, receiver, is_deliverable, is_due_to_be_lost };
        self.messages.intern(hash, hash, summary, &|permutations| message_tree(message, permutations))
    }

    /// Returns the id of the checked property at `index`.
    pub(super) fn monitor_id(&mut self, index: usize, property: &Property) -> u32 {
        let (key, hash) = monitor_key_and_hash(index, property);
        let is_decided = property.status != MonitorStatus::Undecided;
        self.monitors.intern(key, hash, is_decided, &|permutations| monitor_tree(property, permutations))
    }

    pub(super) fn commands_id(&mut self, world: &World) -> u32 {
        let mut hasher = StableHasher::new(0);
        world.hash_commands(&mut hasher);
        let hash = hasher.finish();
        world.hash_command_details(&mut hasher);
        self.commands.intern(hasher.finish(), hash, (), &|permutations| commands_tree(world, permutations))
    }

    pub(super) fn is_decided(&self, monitor: u32) -> bool {
        *self.monitors.summary(monitor)
    }

    pub(super) fn has_queued_inputs(&self, node: u32) -> bool {
        self.nodes.summary(node).has_queued_inputs
    }

    /// Returns whether two states of a node are equal, ignoring timestamps and history.
    pub(super) fn are_nodes_equal(&self, one: u32, other: u32) -> bool {
        self.nodes.hash(one, 0) == self.nodes.hash(other, 0)
    }

    /// Returns whether the monitors of two states are equal.
    pub(super) fn are_monitors_equal(&self, one: &CompactState, other: &CompactState) -> bool {
        let mut pairs = one.monitors.iter().zip(&other.monitors);
        pairs.all(|(&one, &other)| self.monitors.hash(one, 0) == self.monitors.hash(other, 0))
    }

    /// Adds a message after the others on its link.
    pub(super) fn send(&self, state: &mut CompactState, id: u32) {
        let link = |id| self.messages.summary(id).key.link();
        let later = state.messages.iter().rev().take_while(|entry| link(entry.id()) > link(id)).count();
        state.messages.insert(state.messages.len() - later, MessageEntry::new(id, false));
    }

    /// Returns the hash that identifies a state; with symmetry reduction, the minimum over all permutations.
    pub(super) fn hash(&self, state: &CompactState) -> u64 {
        let minimum = (1..self.nodes.columns).map(|column| self.hash_in_column(state, column)).min();
        // A minimum is biased towards 0, so mix it again.
        minimum.map_or_else(|| self.hash_in_column(state, 0), |hash| stable_hash(&hash))
    }

    /// Returns a state's ordinary hash if `column` is 0, and otherwise its hash under that 1-based permutation.
    pub(super) fn hash_in_column(&self, state: &CompactState, column: usize) -> u64 {
        // Each component's hash says whose it is, so a sum suffices, and treats the messages as a multiset.
        let nodes = state.nodes.iter().map(|&id| self.nodes.hash(id, column));
        let monitors = state.monitors.iter().map(|&id| self.monitors.hash(id, column));
        let mut sum =
            nodes.chain(monitors).fold(self.commands.hash(state.commands, column), u64::wrapping_add);
        let (mut link, mut earlier, mut position) = (None, 0_u32, 0);
        for entry in &state.messages {
            let (message, mut hash) =
                (self.messages.summary(entry.id()), self.messages.hash(entry.id(), column));
            if self.is_fifo {
                if link.replace(message.key.link()) != Some(message.key.link()) {
                    earlier = 0;
                }
                if !entry.is_duplicate() {
                    position = earlier;
                }
                earlier += u32::from(message.is_deliverable);
                hash = stable_hash(&(hash, position));
            }
            if message.is_deliverable {
                sum = sum.wrapping_add(hash);
            } else if self.hashes_lost_messages {
                sum = sum.wrapping_add(stable_hash(&hash));
            }
        }
        let mut hasher = StableHasher::new(sum);
        state.spent.iter().for_each(|&spent| hasher.write_word(u64::from(spent)));
        hasher.finish()
    }

    /// Replaces the contents of `enabled` with the transitions that a state allows within its budgets.
    pub(super) fn list_transitions(
        &self,
        state: &CompactState,
        bounds: &Bounds,
        enabled: &mut Vec<EnabledTransition>,
    ) {
        enabled.clear();
        let mut push = |transition: Transition, node, position| {
            if transition.budget(bounds).is_none_or(|(index, size)| state.spent[index] < size) {
                enabled.push(EnabledTransition { transition, node, position });
            }
        };
        let node = |index: usize| self.nodes.summary(state.nodes[index]);
        for position in 0..state.messages.len() {
            let id = state.messages[position].id();
            let message = self.messages.summary(id);
            if message.is_due_to_be_lost && state.messages[..position].iter().all(|entry| entry.id() != id) {
                push(Transition::Lose(message.key), None, position);
            }
            if !self.is_next_on_link(state, position) {
                continue;
            }
            let receiver = message.receiver.map(|index| index as usize);
            if receiver.is_some_and(|index| node(index).status == Status::Up) {
                push(Transition::Deliver(message.key), receiver, position);
            }
            push(Transition::Drop(message.key), None, position);
            push(Transition::Duplicate(message.key), None, position);
        }
        let down = (0..state.nodes.len()).filter(|&index| node(index).status == Status::Down).count();
        for index in 0..state.nodes.len() {
            node(index)
                .transitions(down < bounds.max_down as usize, |transition| push(transition, Some(index), 0));
        }
    }

    /// Returns whether a message is the oldest deliverable one on its link: of all if links are FIFO, and otherwise of
    /// those with the same content.
    fn is_next_on_link(&self, state: &CompactState, position: usize) -> bool {
        let message = self.messages.summary(state.messages[position].id());
        let earlier = state.messages[..position].iter().rev().map(|entry| self.messages.summary(entry.id()));
        let mut on_link = earlier.take_while(|other| other.key.link() == message.key.link());
        message.is_deliverable
            && !on_link.any(|other| other.is_deliverable && (self.is_fifo || other.key == message.key))
    }

    /// Returns the size of the tables in bytes.
    pub(super) fn bytes(&self) -> usize {
        self.nodes.bytes() + self.messages.bytes() + self.monitors.bytes() + self.commands.bytes()
    }
}

impl NodeSummary {
    fn transitions(&self, may_crash: bool, mut push: impl FnMut(Transition)) {
        let node = self.id;
        if self.status == Status::Up {
            (0..self.timers).for_each(|index| push(Transition::Fire { node, index }));
            if self.pending_writes > 0 {
                push(Transition::FinishWrite(node));
            }
            if self.is_ready_for_workload {
                push(Transition::Load(node));
            }
            push(Transition::Pause(node));
        }
        match self.status {
            Status::Up | Status::Paused if may_crash => {
                (0..=self.pending_writes).for_each(|keep| push(Transition::Crash { node, keep }));
            }
            Status::Down => push(Transition::Restart(node)),
            _ => {}
        }
        if self.status == Status::Paused {
            push(Transition::Resume(node));
        }
    }
}

/// Returns the key and the ordinary hash of the checked property at `index`.
pub(super) fn monitor_key_and_hash(index: usize, property: &Property) -> (u64, u64) {
    let mut hasher = StableHasher::new(!(index as u64));
    property.hash_into(&mut hasher);
    let hash = hasher.finish();
    // Neither an example nor a premise need change the monitor's state.
    (stable_hash(&(hash, property.status == MonitorStatus::Undecided, property.premise_count > 0)), hash)
}
