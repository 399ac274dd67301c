//! The follower of a database's log, also known as change data capture (Nishtala et al. 2013, §4.1).

use faultscope_core::NodeId;

use super::message::{Command, Message, Timer};
use super::params::{CACHE, Rule};
use super::{NodeEffects, Stable, think_us};

/// A node that deletes the price's entry once for each commit, in order. The commit's version is the delete's id.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Follower {
    /// The end of the log, and the follower's position in it.
    pub stable: Stable,
    /// Whether a delete awaits its reply.
    pub is_pending: bool,
}

impl Follower {
    pub(super) fn boot(mut stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        if !fx.params().is_enabled(Rule::ResumeLog) {
            stable.version = stable.received;
        }
        let follower = Self { stable, is_pending: false };
        follower.plan(fx);
        follower
    }

    pub(super) fn on_command(&mut self, command: Command, fx: &mut NodeEffects<'_>) -> bool {
        match command {
            Command::Next => self.send_delete(fx),
            Command::Manual | Command::Automatic => self.plan(fx),
            Command::Reset => self.advance(self.stable.received, fx),
            _ => return false,
        }
        true
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, fx: &mut NodeEffects<'_>) {
        match message {
            Message::Log { version } => {
                let is_new = self.stable.receive_log(from, version, fx);
                if is_new {
                    self.plan(fx);
                }
            }
            Message::Done { id, .. } if id == u64::from(self.stable.version) + 1 => {
                self.advance(self.stable.version + 1, fx);
            }
            _ => {}
        }
    }

    pub(super) fn send_delete(&mut self, fx: &mut NodeEffects<'_>) {
        fx.send(CACHE, Message::Delete { id: u64::from(self.stable.version) + 1 });
        if fx.params().is_enabled(Rule::RetryDelete) {
            self.is_pending = true;
            fx.set_timer(Timer::Retry(0), fx.params().retry_us);
        } else {
            self.advance(self.stable.version + 1, fx);
        }
    }

    fn advance(&mut self, version: u32, fx: &mut NodeEffects<'_>) {
        self.stable.version = version;
        self.is_pending = false;
        // If this write is lost, some deletes are repeated, which is harmless.
        fx.persist_lazily(self.stable);
        fx.cancel_timer(Timer::Retry(0));
        self.plan(fx);
    }

    fn plan(&self, fx: &mut NodeEffects<'_>) {
        if self.stable.is_automatic && self.stable.is_behind() && !self.is_pending {
            let after_us = think_us(fx);
            fx.set_timer(Timer::Next(0), after_us);
        } else {
            fx.cancel_timer(Timer::Next(0));
        }
    }
}
