//! Client requests (§8): redirection to the leader, and detection of duplicates.

use faultscope_core::NodeId;

use super::{Role, Server};
use crate::raft::log::{LogOperation, Value};
use crate::raft::message::Message;
use crate::raft::{NodeEffects, Rule};

impl Server {
    /// Appends and replicates a command, or redirects the client to the leader. [`Self::apply_committed`] sends the result.
    pub(super) fn on_client_request(
        &mut self,
        from: NodeId,
        serial: u64,
        op: LogOperation,
        fx: &mut NodeEffects<'_>,
    ) {
        if self.role != Role::Leader {
            return self.send_client_reply(from, serial, None, fx);
        }
        let is_read = if let LogOperation::Read { key, .. } = op {
            self.try_read_without_log(from, serial, key, fx)
        } else {
            false
        };
        if !is_read && self.admit_request(from, serial, fx) {
            self.append(op, fx);
            if !fx.params().is_enabled(Rule::Leaders2) {
                self.reply_before_commit(from, serial, op, fx);
            }
            self.replicate(fx);
        }
    }

    /// Responds before the command is committed, which is deliberately flawed.
    fn reply_before_commit(
        &mut self,
        client: NodeId,
        serial: u64,
        op: LogOperation,
        fx: &mut NodeEffects<'_>,
    ) {
        let value = match op {
            LogOperation::Read { key, .. } => Value::Read(self.values.get(&key).copied()),
            _ => Value::Written,
        };
        self.send_client_reply(client, serial, Some(value), fx);
    }

    /// Returns whether a command is neither executed nor in progress. Resends the cached result for a
    /// duplicate of the latest executed command.
    pub(super) fn admit_request(&mut self, client: NodeId, serial: u64, fx: &mut NodeEffects<'_>) -> bool {
        match self.sessions.get(&client) {
            Some(&(last_serial, value)) if serial == last_serial => {
                self.send_client_reply(client, serial, Some(value), fx);
                false
            }
            Some(&(last_serial, _)) if serial < last_serial => false,
            _ => !self.is_in_progress(client, serial),
        }
    }

    /// Returns whether the log has an unapplied entry for this command from the current term.
    ///
    /// Entries from earlier terms do not count: they commit only with an entry from this term (§5.4.2), and
    /// the retry may be the only source of one. The duplicate has no effect when applied.
    fn is_in_progress(&self, client: NodeId, serial: u64) -> bool {
        let unapplied = self.last_applied + 1..=self.log.last_index();
        unapplied
            .rev()
            .filter_map(|index| self.log.get(index))
            .take_while(|entry| entry.term == self.current_term)
            .any(|entry| entry.op.session() == Some((client, serial)))
    }

    pub(super) fn send_client_reply(
        &mut self,
        to: NodeId,
        serial: u64,
        value: Option<Value>,
        fx: &mut NodeEffects<'_>,
    ) {
        self.send(to, Message::ClientReply { serial, value, leader_hint: self.leader_id }, fx);
    }
}
