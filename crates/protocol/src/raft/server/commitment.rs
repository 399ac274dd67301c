//! Raft's rules for committing and applying entries (§5.3, §5.4.2).
//!
//! | Rule | Function |
//! |---|---|
//! | The leader commits the highest index that a majority stores | [`Server::advance_commit`] |
//! | It does so only if that entry is from its own term (Figure 8) | [`Server::commit_to`] |
//! | A follower adopts the leader's commit index | [`Server::learn_commit`] |
//! | Every server applies committed entries in order | [`Server::apply_committed`] |
//! | A retried command takes effect once (§8) | [`Server::execute`] |
//!
//! `fx` collects the server's effects. `is_enabled` is true unless the user has disabled that rule.
//!
//! Rules are numbered as in Figure 2: `Leaders4` is the fourth under "Leaders". Code marked "Extension" has no effect
//! unless that extension is enabled, and can be skipped.

use faultscope_core::NodeId;
use faultscope_core::collections::sort;

use super::{Role, Server};
use crate::raft::log::{LogOperation, Value};
use crate::raft::membership_config::MemberSet;
use crate::raft::message::Reply;
use crate::raft::note::Note;
use crate::raft::{NodeEffects, Rule};

impl Server {
    /// Commits the highest index replicated on a majority, if its entry is from the current term.
    pub(super) fn advance_commit(&mut self, fx: &mut NodeEffects<'_>) {
        let mut index = self.majority_match_index(self.config.members, fx);
        // Extension: joint consensus also needs a majority of the previous (outgoing) configuration.
        if !self.config.outgoing.is_empty() {
            index = index.min(self.majority_match_index(self.config.outgoing, fx));
        }
        // A cluster of one commits in `on_own_write_durable`, since its newest entries may not be durable yet.
        if !self.commits_alone(fx) {
            self.commit_to(index, fx);
        }
    }

    /// Returns the highest index replicated on a majority of `members`.
    fn majority_match_index(&self, members: MemberSet, fx: &NodeEffects<'_>) -> u64 {
        let others = self.match_index.iter().filter(|(server, _)| members.contains(**server));
        let own = members.contains(fx.id()).then(|| self.log.last_index());
        let mut replicated: Vec<u64> = others.map(|(_, &index)| index).chain(own).collect();
        sort(&mut replicated);
        // For example, the third-highest index with either four or five servers.
        let majority = replicated.len() / 2 + 1;
        let needed = if fx.params().is_enabled(Rule::CommitWithoutAll) { majority } else { replicated.len() };
        replicated.into_iter().nth_back(needed.saturating_sub(1)).unwrap_or(0)
    }

    /// Returns whether the leader's own copy is enough to commit an entry.
    pub(super) fn commits_alone(&self, fx: &NodeEffects<'_>) -> bool {
        self.is_sole_voter(fx.id()) || !fx.params().is_enabled(Rule::CommitNeedsMajority)
    }

    /// Commits up to `index` if this server is a majority on its own.
    pub(super) fn on_own_write_durable(&mut self, index: u64, fx: &mut NodeEffects<'_>) {
        if self.commits_alone(fx) {
            self.commit_to(index, fx);
        }
    }

    /// Commits up to `index`, which a majority stores, unless its entry is from an earlier term. A later leader could
    /// still overwrite such an entry (§5.4.2).
    fn commit_to(&mut self, index: u64, fx: &mut NodeEffects<'_>) {
        if index <= self.commit_index {
            return;
        }
        let is_own_term = self.log.term_at(index) == Some(self.current_term);
        if !is_own_term && fx.params().is_enabled(Rule::Leaders4) {
            return self.note_blocked_commit(index, fx);
        }
        self.commit_index = index;
        self.note(Note::Committed { index }, fx);
        self.adopt_committed_config(fx); // Extension: membership changes.
        self.apply_committed(fx);
        // Extension: membership changes, and reads that bypass the log.
        self.complete_join(fx);
        self.serve_ready_reads(fx);
        self.advance_config(fx);
    }

    /// Notes, once per index, that an entry on a majority cannot be committed because it is from an earlier
    /// term.
    fn note_blocked_commit(&mut self, index: u64, fx: &mut NodeEffects<'_>) {
        if index > self.held_index {
            self.held_index = index;
            fx.note(Note::AwaitsOwnTerm { index, term: self.current_term });
        }
    }

    /// Returns the highest index that is replicated on a majority but cannot be committed until an entry from
    /// the leader's term is (§5.4.2). Returns `None` if there is none or the server is not the leader.
    pub fn blocked_commit_index(&self) -> Option<u64> {
        (self.role == Role::Leader && self.held_index > self.commit_index).then_some(self.held_index)
    }

    /// Advances a follower's commit index to `index`, which must be in its log.
    pub(super) fn learn_commit(&mut self, index: u64, fx: &mut NodeEffects<'_>) {
        if index > self.commit_index && fx.params().is_enabled(Rule::AppendEntries5) {
            self.commit_index = index;
            self.note(Note::LearnedCommit { index }, fx);
            self.adopt_committed_config(fx); // Extension: membership changes.
            self.apply_committed(fx);
            self.complete_join(fx); // Extension: membership changes.
        }
    }

    /// Applies committed entries in order. The leader also responds to clients.
    fn apply_committed(&mut self, fx: &mut NodeEffects<'_>) {
        while self.last_applied < self.commit_index {
            let index = self.last_applied + 1;
            let Some(op) = self.log.get(index).map(|entry| entry.op) else { return };
            self.last_applied = index;
            let Some((client, serial, value)) = self.execute(&op) else { continue };
            if client == fx.id() {
                self.reply_to_direct_command(serial, Reply::Done(value), fx);
            } else if self.role == Role::Leader && client.is_client() {
                self.send_client_reply(client, serial, Some(value), fx);
            }
        }
    }

    /// Executes a command at most once. A duplicate serial number returns the cached result (§8).
    fn execute(&mut self, op: &LogOperation) -> Option<(NodeId, u64, Value)> {
        let (client, serial) = op.session()?;
        if let Some(&(last_serial, value)) = self.sessions.get(&client)
            && client.is_client()
            && serial <= last_serial
        {
            return Some((client, serial, value));
        }
        let value = match *op {
            LogOperation::Write { key, value, .. } => {
                self.values.insert(key, value);
                Value::Written
            }
            LogOperation::Read { key, .. } => Value::Read(self.values.get(&key).copied()),
            LogOperation::Config { members, outgoing, .. } if outgoing.is_empty() => Value::Members(members),
            LogOperation::Config { .. } | LogOperation::Noop => return None,
        };
        if client.is_client() {
            self.sessions.insert(client, (serial, value));
        }
        Some((client, serial, value))
    }
}
