//! The client, which sends one command at a time and retries until it gets a response.

use std::collections::VecDeque;

use faultscope_core::{Input, NodeId};

use super::message::{Command, Message, Reply, Timer, Value};
use super::note::Note;
use super::{MultiPaxosNode, NodeEffects, Rule};

/// A client's outstanding request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PendingRequest {
    /// The operation id of the command.
    pub op: u64,
    /// The requested operation.
    pub body: Command,
    /// The number of times the request has been sent.
    pub attempts: u32,
}

/// A client's state. Nothing is persisted, because operation ids are never reused.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Client {
    /// The outstanding request, if any.
    pub call: Option<PendingRequest>,
    /// The commands not yet started, with their operation ids, oldest first.
    pub queue: VecDeque<(u64, Command)>,
    /// The 0-based index of the proposer to contact, modulo the number of proposers.
    pub proposer_index: u16,
}

impl Client {
    pub(super) fn handle(&mut self, input: Input<MultiPaxosNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body } => {
                self.queue.push_back((op, body));
                self.start_next_request(fx);
            }
            Input::Message { body: Message::Answer { op, value }, .. } => self.on_response(op, value, fx),
            Input::Message { from, body: Message::NotLeader { op, leader } } => {
                self.on_not_leader(from, op, leader, fx);
            }
            Input::Timer(Timer::Retry) if fx.params().is_enabled(Rule::ClientRetry) => self.retry(fx),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn start_next_request(&mut self, fx: &mut NodeEffects<'_>) {
        if self.call.is_some() {
            return;
        }
        let Some((op, body)) = self.queue.pop_front() else { return };
        self.call = Some(PendingRequest { op, body, attempts: 0 });
        self.send_request(fx);
    }

    fn send_request(&mut self, fx: &mut NodeEffects<'_>) -> Option<NodeId> {
        let call = self.call.as_mut()?;
        let index = self.proposer_index.checked_rem(fx.params().proposers)?;
        let proposer = fx.params().proposers().nth(usize::from(index))?;
        call.attempts = call.attempts.saturating_add(1);
        fx.send(proposer, Message::Request { op: call.op, body: call.body });
        fx.set_timer(Timer::Retry, fx.params().client_retry_us);
        Some(proposer)
    }

    fn retry(&mut self, fx: &mut NodeEffects<'_>) {
        self.proposer_index = self.proposer_index.wrapping_add(1);
        if let Some(proposer) = self.send_request(fx) {
            fx.note(Note::ClientRetried { proposer });
        }
    }

    /// Follows a redirect to the leader. Redirects from any proposer but the current one are stale and
    /// ignored.
    fn on_not_leader(&mut self, from: NodeId, op: u64, leader: NodeId, fx: &mut NodeEffects<'_>) {
        let proposers: Vec<NodeId> = fx.params().proposers().collect();
        let contacted = proposers.get(usize::from(self.proposer_index) % proposers.len().max(1)).copied();
        let index = proposers.iter().position(|&proposer| proposer == leader);
        let index = index.and_then(|index| u16::try_from(index).ok());
        let is_current = self.call.is_some_and(|call| call.op == op) && contacted == Some(from);
        if let Some(index) = index.filter(|_| is_current && leader != from) {
            self.proposer_index = index;
            self.send_request(fx);
        }
    }

    fn on_response(&mut self, op: u64, value: Value, fx: &mut NodeEffects<'_>) {
        if self.call.is_none_or(|call| call.op != op) {
            return;
        }
        self.call = None;
        fx.cancel_timer(Timer::Retry);
        fx.reply(op, Reply::Done(value));
        self.start_next_request(fx);
    }
}
