//! The world's interface to the model checker: enabled actions, transitions, and hashes that ignore time and
//! history.
//!
//! During a search, scheduling is manual and time does not advance. Transitions are ordinary actions, so
//! every path can be written as a run spec.

use faultscope_core::NodeId;
use faultscope_core::collections::sort;

use super::{Step, World};
use crate::action::Action;
use crate::hash::{StableHasher, stable_hash};
use crate::network::{DeliveryOutcome, InFlightMessage, MessageId};
use crate::node::{ChoiceLog, EffectList, HeldOutput, Node, Status};
use crate::type_erasure::Payload;

/// The cached hash of the in-flight message in one slot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct MessageDigest {
    id: u64,
    /// The hash of the sender, receiver and body.
    hash: u64,
}

impl World {
    /// Prepares the world for a search: drops the event queue and rendering state, and disables machines'
    /// randomness.
    pub(crate) fn begin_search(&mut self) {
        self.clear_transient_state();
        let nodes = self.servers.iter_mut().chain(&mut self.clients);
        for node in nodes {
            std::sync::Arc::make_mut(node).choice_log = ChoiceLog::recording();
        }
    }

    fn clear_transient_state(&mut self) {
        self.events.heap.clear();
        self.recently_dropped.clear();
    }

    /// Like [`World::play_action`], but does not update the fingerprint.
    pub(crate) fn apply_search_action(&mut self, action: &Action, step: &mut Step, effects: &mut EffectList) {
        self.begin_step(step);
        step.node = action.node().filter(|&id| self.node(id).is_some());
        step.action = Some(action.clone());
        self.run_action(action, step, effects);
        self.clear_transient_state();
    }

    /// Emits one pending reply and returns whether there was one.
    pub(crate) fn emit_pending_reply(&mut self, step: &mut Step, effects: &mut EffectList) -> bool {
        let has_reply = !self.replies.is_empty();
        has_reply && self.play_event(step, effects)
    }

    /// Takes a node's choice log: its choices, each with its number of alternatives, and whether it read its
    /// clock.
    pub(crate) fn take_choice_log(&mut self, id: NodeId) -> (Vec<(u32, u32)>, bool) {
        match self.node(id) {
            Some(node) if node.choice_log.is_empty() => (Vec::new(), false),
            None => (Vec::new(), false),
            Some(_) => self.node_mut(id).map(|node| node.choice_log.take()).unwrap_or_default(),
        }
    }

    /// Returns whether the node has a write that is not durable yet.
    pub(crate) fn has_pending_write(&self, id: NodeId) -> bool {
        self.node(id).is_some_and(|node| !node.writes.is_empty())
    }

    /// Returns each distinct deliverable message and whether its receiver is up. On FIFO links, returns only
    /// the head of each link.
    pub(crate) fn deliverable_messages(&self, digests: &[MessageDigest]) -> Vec<(MessageId, bool)> {
        let fifo = self.network.fifo;
        let mut heads: Vec<(u64, &InFlightMessage)> = Vec::new();
        for (message, digest) in self.messages_in_flight.slots().zip(digests) {
            let Some(message) = message.filter(|message| message.is_deliverable()) else { continue };
            let same = |head: &&mut (u64, &InFlightMessage)| {
                if fifo {
                    (head.1.from, head.1.to) == (message.from, message.to)
                } else {
                    head.0 == digest.hash
                }
            };
            match heads.iter_mut().find(same) {
                Some(head) if message.ordinal < head.1.ordinal => *head = (digest.hash, message),
                Some(_) => {}
                None => heads.push((digest.hash, message)),
            }
        }
        // Sort by id so that the order does not depend on slot assignment.
        let mut deliverable: Vec<(MessageId, bool)> = heads
            .into_iter()
            .map(|(_, message)| {
                let id = MessageId { from: message.from, to: message.to, ordinal: message.ordinal };
                (id, self.status(message.to) == Status::Up)
            })
            .collect();
        sort(&mut deliverable);
        deliverable
    }

    /// Returns whether the node is a client that is ready for its next workload command.
    pub(crate) fn is_ready_for_workload(&self, node: &Node) -> bool {
        node.id.is_client()
            && node.status == Status::Up
            && node.workload_op.is_none()
            && self.config.factory.workload_delay_us(node.workload_issued).is_some()
    }

    /// The size of one message slot, in bytes.
    pub(crate) const MESSAGE_SLOT_BYTES: usize = size_of::<Option<InFlightMessage>>();

    /// Returns whether links deliver messages in order.
    pub(crate) fn is_fifo(&self) -> bool {
        self.network.fifo
    }

    /// Returns whether partitions, overrides or forced choices break the symmetry between nodes.
    pub(crate) fn has_node_overrides(&self) -> bool {
        let has_override = |node: &Node| {
            node.link_overrides().next().is_some()
                || node.processor_us.is_some()
                || !node.forced_choices.is_empty()
        };
        !self.partitions.is_empty() || self.nodes().any(has_override)
    }

    /// Returns whether any client has workload commands left.
    pub(crate) fn has_workload(&self) -> bool {
        let next_delay = |node: &Node| self.config.factory.workload_delay_us(node.workload_issued);
        self.nodes().any(|node| node.id.is_client() && next_delay(node).is_some())
    }

    /// Iterates over all message slots, including empty ones.
    pub(crate) fn message_slots(&self) -> impl Iterator<Item = Option<&InFlightMessage>> {
        self.messages_in_flight.slots()
    }

    pub(crate) fn in_flight_count(&self) -> usize {
        self.messages_in_flight.iter().count()
    }

    /// Returns the number of message slots, including empty ones.
    pub(crate) fn message_slot_count(&self) -> usize {
        self.messages_in_flight.slots().count()
    }

    /// Computes the digests of new messages and returns how many it computed.
    pub(crate) fn update_message_digests(&self, digests: &mut Vec<MessageDigest>) -> u32 {
        let mut computed = 0;
        digests.resize(self.message_slot_count(), MessageDigest::default());
        for (message, digest) in self.messages_in_flight.slots().zip(digests) {
            match message {
                Some(message) if digest.id != message.id => {
                    *digest = MessageDigest { id: message.id, hash: message_hash(message) };
                    computed += 1;
                }
                Some(_) => {}
                None => digest.id = 0,
            }
        }
        computed
    }

    /// Hashes the deliverable messages as a multiset, or as per-link queues if links are FIFO.
    pub(crate) fn messages_hash(&self, digests: &[MessageDigest]) -> u64 {
        let mut sum = 0_u64;
        for (message, digest) in self.messages_in_flight.slots().zip(digests) {
            let Some(message) = message.filter(|message| message.is_deliverable()) else { continue };
            let position = if self.network.fifo { self.position_on_link(message) } else { 0 };
            let mut hasher = StableHasher::new(digest.hash);
            hasher.write_word(position << 1 | u64::from(message.waiting));
            // A sum, because a multiset has no order.
            sum = sum.wrapping_add(std::hash::Hasher::finish(&hasher));
        }
        sum
    }

    fn position_on_link(&self, message: &InFlightMessage) -> u64 {
        let is_before = |other: &&InFlightMessage| {
            other.is_deliverable()
                && (other.from, other.to) == (message.from, message.to)
                && other.ordinal < message.ordinal
        };
        self.messages_in_flight.iter().filter(is_before).count() as u64
    }

    /// Hashes the pending commands.
    pub(crate) fn hash_commands(&self, hasher: &mut StableHasher) {
        for (&op, pending) in &self.pending_commands {
            hasher.write_word(op);
            hasher.write_word(u64::from(pending.node.code()));
            pending.body.hash_into(hasher);
        }
        hasher.write_word(self.pending_commands.len() as u64);
    }

    /// Returns the nodes' `Arc`s, servers first.
    pub(crate) fn node_arcs(&self) -> impl ExactSizeIterator<Item = &std::sync::Arc<Node>> {
        NodeIter { servers: self.servers.iter(), clients: self.clients.iter() }
    }
}

/// An iterator over servers and then clients. Unlike `std::iter::Chain`, it implements `ExactSizeIterator`.
struct NodeIter<'a> {
    servers: std::slice::Iter<'a, std::sync::Arc<Node>>,
    clients: std::slice::Iter<'a, std::sync::Arc<Node>>,
}

impl<'a> Iterator for NodeIter<'a> {
    type Item = &'a std::sync::Arc<Node>;
    fn next(&mut self) -> Option<Self::Item> {
        self.servers.next().or_else(|| self.clients.next())
    }
    fn size_hint(&self) -> (usize, Option<usize>) {
        let length = self.servers.len() + self.clients.len();
        (length, Some(length))
    }
}

impl ExactSizeIterator for NodeIter<'_> {}

impl InFlightMessage {
    /// Returns whether the message is neither held nor due to be dropped.
    pub(crate) fn is_deliverable(&self) -> bool {
        self.outcome == DeliveryOutcome::Arrive && !self.held
    }
}

fn message_hash(message: &InFlightMessage) -> u64 {
    let mut hasher = StableHasher::new(u64::from(message.from.code()) << 16 | u64::from(message.to.code()));
    message.body.hash_into(&mut hasher);
    std::hash::Hasher::finish(&hasher)
}

impl Node {
    /// Hashes everything that determines the node's future behaviour, excluding timestamps, allocated ids and
    /// timer order. Machines can query whether a timer is overdue, so the timers that expired before `by_us`
    /// are included.
    pub(crate) fn hash_canonical(&self, by_us: u64, hasher: &mut StableHasher) {
        hasher.write_word(self.status as u64);
        self.machine.hash_state(hasher);
        let overdue =
            self.overdue_timers(by_us).map(|timer| stable_hash(&self.timer_value(timer).to_string()));
        hasher.write_word(overdue.fold(0, u64::wrapping_add));
        hash_payload(self.durable.as_ref(), hasher);
        for write in &self.writes {
            hasher.write_word(1 + u64::from(write.force));
            write.stable.hash_into(hasher);
        }
        let first = self.writes.front().map_or(0, |write| write.id);
        for (barrier, outgoing) in &self.outbox {
            hasher.write_word(barrier.saturating_sub(first));
            hash_outgoing(outgoing, hasher);
        }
        for pick in &self.forced_choices {
            hasher.write_word(u64::from(*pick));
        }
        hasher.write_word(self.workload_issued << 1 | u64::from(self.workload_op.is_some()));
    }
}

fn hash_payload(payload: Option<&Payload>, hasher: &mut StableHasher) {
    match payload {
        Some(payload) => payload.hash_into(hasher),
        None => hasher.write_word(0),
    }
}

fn hash_outgoing(outgoing: &HeldOutput, hasher: &mut StableHasher) {
    match outgoing {
        HeldOutput::Send { to, body } => {
            hasher.write_word(u64::from(to.code()));
            body.hash_into(hasher);
        }
        HeldOutput::Reply { op, body } => {
            hasher.write_word(1 << 32 | op);
            body.hash_into(hasher);
        }
        HeldOutput::Note(note) => note.hash_into(hasher),
    }
}
