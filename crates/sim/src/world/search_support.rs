//! The world's interface to the model checker: transitions, and hashes that ignore time and
//! history.
//!
//! During a search, scheduling is manual and time does not advance. Transitions are ordinary actions, so
//! every path can be written as a run spec.

use std::hash::Hash;

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;

use super::{Step, World};
use crate::action::Action;
use crate::hash::{StableHasher, stable_hash};
use crate::network::{DeliveryOutcome, InFlightMessage, MessageId};
use crate::node::{ChoiceLog, EffectList, HeldOutput, Node, Status};
use crate::type_erasure::Payload;

/// The content of a message, without its ids and times.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct MessageKey {
    from: NodeId,
    pub(crate) to: NodeId,
    /// The hash of the body.
    body: u64,
}

impl MessageKey {
    /// Returns the sender and the receiver.
    pub(crate) const fn link(self) -> (NodeId, NodeId) {
        (self.from, self.to)
    }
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

    /// Takes a node's choice log.
    pub(crate) fn take_choice_log(&mut self, id: NodeId) -> ChoiceLog {
        if self.node(id).is_none_or(|node| node.choice_log.is_empty()) {
            return ChoiceLog::default();
        }
        let take = |node: &mut Node| std::mem::replace(&mut node.choice_log, ChoiceLog::recording());
        self.node_mut(id).map(take).unwrap_or_default()
    }

    /// Makes the node draw the longest delays instead of the shortest, until its choice log is taken.
    pub(crate) fn draw_longest_delays(&mut self, id: NodeId) {
        if let Some(node) = self.node_mut(id) {
            node.choice_log.draws_longest = true;
        }
    }

    /// Calls `read` with this world as if the time were `at_us`.
    pub(crate) fn read_at<R>(&mut self, at_us: u64, read: impl FnOnce(&Self) -> R) -> R {
        let now_us = std::mem::replace(&mut self.now_us, at_us);
        let result = read(self);
        self.now_us = now_us;
        result
    }

    /// Returns whether the node has a write that is not durable yet.
    pub(crate) fn has_pending_write(&self, id: NodeId) -> bool {
        self.node(id).is_some_and(|node| !node.writes.is_empty())
    }

    /// Returns the id of the oldest message with this content that `is_eligible`.
    pub(crate) fn oldest_message(
        &self,
        key: MessageKey,
        is_eligible: fn(&InFlightMessage) -> bool,
    ) -> Option<MessageId> {
        let on_link =
            self.messages_in_flight.iter().filter(|message| (message.from, message.to) == key.link());
        let equal = on_link.filter(|message| is_eligible(message) && message.key() == key);
        equal.map(InFlightMessage::message_id).min()
    }

    /// Returns the messages in flight, except for the run's first `count`, sorted by sender, receiver and ordinal.
    pub(crate) fn messages_after(&self, count: u64) -> Vec<&InFlightMessage> {
        let mut messages: Vec<_> =
            self.messages_in_flight.iter().filter(|message| message.id > count).collect();
        sort_by_key(&mut messages, |message| message.message_id());
        messages
    }

    /// Returns whether only some copies of a duplicated message are deliverable, or only some are in an inbox.
    pub(crate) fn has_unequal_duplicates(&self) -> bool {
        let flags = |message: &InFlightMessage| (message.is_deliverable(), message.waiting);
        self.messages_after(0)
            .windows(2)
            .any(|pair| pair[0].id == pair[1].id && flags(pair[0]) != flags(pair[1]))
    }

    /// Returns whether the node is a client that is ready for its next workload command.
    pub(crate) fn is_ready_for_workload(&self, node: &Node) -> bool {
        node.id.is_client()
            && node.status == Status::Up
            && node.workload_op.is_none()
            && self.config.factory.workload_delay_us(node.workload_issued).is_some()
    }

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

    /// Hashes the nodes, the set of messages, the partitions and the pending commands, without their times.
    pub(crate) fn hash_content(&self, hasher: &mut StableHasher) {
        for node in self.nodes() {
            node.hash_canonical(self.overdue_by_us(), hasher);
        }
        let messages = self
            .messages_in_flight
            .iter()
            .map(|it| stable_hash(&(it.key(), self.is_fifo().then_some(it.ordinal))));
        hasher.write_word(messages.fold(0, u64::wrapping_add));
        for partition in &self.partitions {
            (&partition.from, &partition.to, partition.one_way).hash(hasher);
        }
        self.hash_commands(hasher);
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

    /// Hashes what [`World::hash_commands`] leaves out, but a transition or a monitor can depend on.
    pub(crate) fn hash_command_details(&self, hasher: &mut StableHasher) {
        (self.next_op, self.last_reply_us).hash(hasher);
        for pending in self.pending_commands.values() {
            (pending.called_us, pending.progress_us, pending.incarnation).hash(hasher);
        }
    }
}

impl InFlightMessage {
    /// Returns whether the message is neither held nor due to be dropped.
    pub(crate) fn is_deliverable(&self) -> bool {
        self.outcome == DeliveryOutcome::Arrive && !self.held
    }

    /// Returns whether a partition or random loss will drop the message.
    pub(crate) fn is_due_to_be_lost(&self) -> bool {
        self.outcome != DeliveryOutcome::Arrive && !self.held
    }

    pub(crate) fn key(&self) -> MessageKey {
        MessageKey { from: self.from, to: self.to, body: self.body.content_hash() }
    }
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

    /// Hashes what [`Node::hash_canonical`] leaves out, but a transition or a monitor can depend on. The other fields
    /// are constant during a search, follow from these, or affect only the ids and times of messages.
    pub(crate) fn hash_details(&self, hasher: &mut StableHasher) {
        (self.since_us, self.incarnation, self.next_write, self.inbox.len(), self.workload_op).hash(hasher);
        for timer in &self.timers {
            (timer.slot, timer.set_us, timer.fires_us).hash(hasher);
        }
        for write in &self.writes {
            (write.issued_us, write.durable_at_us).hash(hasher);
        }
        self.machine.hash_details(hasher);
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
