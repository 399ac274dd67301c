//! The client, which proposes for one instance at a time and retries until it learns the chosen value.

use std::collections::VecDeque;

use faultscope_core::{Input, NodeId};

use super::message::{Command, Message, Reply, Timer};
use super::note::Note;
use super::{NodeEffects, Paxos, Rule};

/// A client's outstanding request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PendingRequest {
    /// The operation id of the command.
    pub op: u64,
    /// The target instance.
    pub instance: u64,
    /// The client's value.
    pub value: u32,
    /// The number of times the request has been sent.
    pub attempts: u32,
}

/// A client's state. Nothing is persisted, because requests are idempotent.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Client {
    /// The outstanding request, if any.
    pub call: Option<PendingRequest>,
    /// The commands not yet started, with their operation ids, oldest first.
    pub queue: VecDeque<(u64, Command)>,
}

impl Client {
    pub(super) fn handle(&mut self, input: Input<Paxos>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body } => {
                self.queue.push_back((op, body));
                self.start_next_request(fx);
            }
            Input::Message { body: Message::Answer { instance, value }, .. } => {
                self.on_response(instance, value, fx);
            }
            Input::Timer(Timer::Retry) if fx.params().is_enabled(Rule::ClientRetry) => self.retry(fx),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn start_next_request(&mut self, fx: &mut NodeEffects<'_>) {
        if self.call.is_some() {
            return;
        }
        let Some((op, Command::Propose { instance, value })) = self.queue.pop_front() else { return };
        self.call = Some(PendingRequest { op, instance, value, attempts: 0 });
        self.send_request(fx);
    }

    /// Sends the request and returns its recipient: first the client's own proposer, then the others in
    /// round-robin order.
    fn send_request(&mut self, fx: &mut NodeEffects<'_>) -> Option<NodeId> {
        let call = self.call.as_mut()?;
        let offset = u64::from(fx.id().number() - 1) + u64::from(call.attempts);
        let index = offset.checked_rem(u64::from(fx.params().proposers))?;
        let proposer = fx.params().proposers().nth(usize::try_from(index).ok()?)?;
        call.attempts = call.attempts.saturating_add(1);
        fx.send(proposer, Message::Request { instance: call.instance, value: call.value });
        fx.set_timer(Timer::Retry, fx.params().client_retry_us);
        Some(proposer)
    }

    fn retry(&mut self, fx: &mut NodeEffects<'_>) {
        let proposer = self.send_request(fx);
        if let (Some(PendingRequest { instance, .. }), Some(proposer)) = (self.call, proposer) {
            fx.note(Note::ClientRetried { instance, proposer });
        }
    }

    fn on_response(&mut self, instance: u64, value: u32, fx: &mut NodeEffects<'_>) {
        let Some(call) = self.call.filter(|call| call.instance == instance) else { return };
        self.call = None;
        fx.cancel_timer(Timer::Retry);
        fx.reply(call.op, Reply::Chosen { instance, value });
        self.start_next_request(fx);
    }
}
