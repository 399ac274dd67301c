//! The protected resource: a durable counter that can reject stale fencing tokens.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};

use super::message::{LockAttemptId, Message, Reply};
use super::note::Note;
use super::{Lock, NodeEffects, Rule, Stable};

/// The resource's state, all of which is persistent.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Resource {
    /// The shared counter that clients increment.
    pub counter: u64,
    /// Number of distinct acknowledged increments, which the counter should equal.
    pub acknowledged: u64,
    /// The highest fencing token seen.
    pub highest_token: u64,
    /// The author of the last accepted write.
    pub last_writer: Option<LockAttemptId>,
    /// The command ID and value of each client's last write, used for deduplication.
    pub applied: VecMap<NodeId, (u64, u64)>,
}

impl Resource {
    pub(super) fn handle(&mut self, input: Input<Lock>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::Read { owner, token } } => {
                self.on_read(from, owner, token, fx);
            }
            Input::Message { from, body: Message::Write { owner, token, value } } => {
                self.on_write(from, owner, token, value, fx);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn on_read(&mut self, from: NodeId, owner: LockAttemptId, token: Option<u64>, fx: &mut NodeEffects<'_>) {
        if self.reject_if_stale(from, owner, token, fx) {
            return;
        }
        if self.observe_token(token) {
            fx.persist_forced(Stable::Resource(self.clone()));
        }
        fx.send(from, Message::Value { owner, value: self.counter });
    }

    fn on_write(
        &mut self,
        from: NodeId,
        owner: LockAttemptId,
        token: Option<u64>,
        value: u64,
        fx: &mut NodeEffects<'_>,
    ) {
        match self.applied.get(&owner.client) {
            Some(&(op, value)) if op == owner.op => return fx.send(from, Message::Written { owner, value }),
            Some(&(op, _)) if op > owner.op => return,
            _ => {}
        }
        if self.reject_if_stale(from, owner, token, fx) {
            return;
        }
        self.observe_token(token);
        self.counter = value;
        self.acknowledged += 1;
        self.last_writer = Some(owner);
        self.applied.insert(owner.client, (owner.op, value));
        fx.persist_forced(Stable::Resource(self.clone()));
        fx.note(Note::Accepted { owner, value, token });
        fx.send(from, Message::Written { owner, value });
    }

    /// Rejects the request and returns true if `token` is stale.
    fn reject_if_stale(
        &self,
        from: NodeId,
        owner: LockAttemptId,
        token: Option<u64>,
        fx: &mut NodeEffects<'_>,
    ) -> bool {
        let highest_token = self.highest_token;
        let Some(token) = token.filter(|&token| token < highest_token && fx.params().is_enabled(Rule::Fence))
        else {
            return false;
        };
        fx.note(Note::Fenced { owner, token, highest_token });
        fx.send(from, Message::Refused { owner, highest_token });
        true
    }

    /// Records `token` and returns whether it is a new maximum.
    fn observe_token(&mut self, token: Option<u64>) -> bool {
        let before = self.highest_token;
        self.highest_token = before.max(token.unwrap_or(0));
        self.highest_token > before
    }
}
