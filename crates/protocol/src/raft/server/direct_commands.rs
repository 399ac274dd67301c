//! Commands that the user submits directly to a server. They have no client, so they have no session or retries.

use super::membership::MembershipChange;
use super::{Role, Server};
use crate::raft::NodeEffects;
use crate::raft::log::LogOperation;
use crate::raft::message::{Command, Reply, Timer};

/// The time for which a former leader waits for the outcome of a direct command, in maximum election timeouts.
const COMMAND_TIMEOUT_FACTOR: u64 = 5;

impl Server {
    /// Handles a command that the user submitted directly, outside any session.
    pub(super) fn on_command(&mut self, op: u64, body: Command, fx: &mut NodeEffects<'_>) {
        if body == Command::Enter {
            self.entering = Some(op);
            self.complete_join(fx);
            return self.request_join(fx);
        }
        if self.role != Role::Leader {
            return fx.reply(op, Reply::NotLeader { leader_hint: self.leader_id });
        }
        let client = fx.id();
        let (add, remove) = match body {
            Command::Add { server } => (Some(server), None),
            Command::Remove { server } => (None, Some(server)),
            Command::Replace { old, new } => (Some(new), Some(old)),
            Command::Enter => return,
            Command::Write { key, value } => {
                return self.append_direct(op, LogOperation::Write { client, serial: op, key, value }, fx);
            }
            Command::Read { key } => {
                if !self.try_read_without_log(client, op, key, fx) {
                    self.append_direct(op, LogOperation::Read { client, serial: op, key }, fx);
                }
                return;
            }
        };
        self.begin_change(MembershipChange { client, serial: op, add, remove }, fx);
    }

    fn append_direct(&mut self, op: u64, entry: LogOperation, fx: &mut NodeEffects<'_>) {
        let index = self.append(entry, fx);
        self.direct.insert(index, op);
        self.replicate(fx);
    }

    /// Limits how long a former leader's commands wait. An entry is neither committed nor overwritten while later leaders
    /// append nothing (§5.4.2), and a removed server is never told the outcome.
    pub(super) fn start_direct_command_timeouts(&self, fx: &mut NodeEffects<'_>) {
        let timeout_us = fx.params().election_timeout_us.1.saturating_mul(COMMAND_TIMEOUT_FACTOR);
        self.direct.values().for_each(|&op| fx.set_timer(Timer::Command(op), timeout_us));
    }

    /// Fails the commands whose entries, from `index` on, have been removed from the log.
    pub(super) fn fail_direct_commands_from(&mut self, index: u64, fx: &mut NodeEffects<'_>) {
        for (_, op) in self.direct.split_off(&index) {
            self.persist_if_dirty(fx);
            Self::finish_direct_command(op, Reply::Overwritten, fx);
        }
    }

    /// Responds to a direct command, unless it was submitted before a crash. A joint consensus change
    /// completes with its second entry, whichever leader appended it.
    pub(super) fn reply_to_direct_command(&mut self, serial: u64, reply: Reply, fx: &mut NodeEffects<'_>) {
        let entry = self.direct.iter().find(|&(_, &op)| op == serial).map(|(&index, _)| index);
        if let Some(op) = entry.and_then(|index| self.direct.remove(&index)) {
            Self::finish_direct_command(op, reply, fx);
        }
    }

    /// Responds to a command that has been removed from [`Server::direct`].
    pub(super) fn finish_direct_command(op: u64, reply: Reply, fx: &mut NodeEffects<'_>) {
        fx.cancel_timer(Timer::Command(op));
        fx.reply(op, reply);
    }
}
