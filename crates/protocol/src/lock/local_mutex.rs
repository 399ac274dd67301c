//! A FIFO mutex that excludes only clients on the same machine.

use std::collections::VecDeque;

use faultscope_core::{Input, NodeId};

use super::message::{LockAttemptId, Message, Reply};
use super::note::Note;
use super::{Lock, NodeEffects};

/// The volatile state of a mutex.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LocalMutex {
    /// The current holder, if any.
    pub holder: Option<LockAttemptId>,
    /// Waiters in arrival order.
    pub queue: VecDeque<LockAttemptId>,
}

impl LocalMutex {
    pub(super) fn handle(&mut self, input: Input<Lock>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::Lock { owner } } => self.lock(from, owner, fx),
            Input::Message { from, body: Message::Unlock { owner } } => self.unlock(from, owner, fx),
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn lock(&mut self, from: NodeId, owner: LockAttemptId, fx: &mut NodeEffects<'_>) {
        if self.holder == Some(owner) {
            return fx.send(from, Message::Locked { owner });
        }
        if self.queue.contains(&owner)
            || self.holder.is_some_and(|holder| holder.client == owner.client && holder > owner)
        {
            return;
        }
        // A new request means that the client restarted, so drop its earlier hold or queue entry.
        self.queue.retain(|waiting| waiting.client != owner.client);
        self.queue.push_back(owner);
        if self.holder.is_some_and(|holder| holder.client == owner.client) {
            self.holder = None;
        }
        self.grant_next(fx);
    }

    fn unlock(&mut self, from: NodeId, owner: LockAttemptId, fx: &mut NodeEffects<'_>) {
        if self.holder == Some(owner) {
            self.holder = None;
            fx.note(Note::Released { owner, whose: owner });
        }
        fx.send(from, Message::Unlocked { owner });
        self.grant_next(fx);
    }

    fn grant_next(&mut self, fx: &mut NodeEffects<'_>) {
        if self.holder.is_some() {
            return;
        }
        let Some(owner) = self.queue.pop_front() else { return };
        self.holder = Some(owner);
        fx.note(Note::Granted { owner, token: None });
        fx.send(owner.client, Message::Locked { owner });
    }
}
