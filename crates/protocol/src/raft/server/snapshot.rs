//! Log compaction (§7).
//!
//! Each server snapshots its applied state independently. A leader sends its snapshot to any follower that
//! needs compacted entries. The snapshot is sent in one message, so the paper's offset, data and done fields
//! are omitted.

use std::sync::Arc;

use faultscope_core::NodeId;

use super::Server;
use crate::raft::log::{Snapshot, Value};
use crate::raft::message::{Message, Reply};
use crate::raft::note::Note;
use crate::raft::{Log, LogOperation, NodeEffects, Rule};

impl Server {
    /// Takes a snapshot if enough entries have been applied since the last one. Runs before the next input,
    /// so that applied entries stay visible in the log for one step.
    pub(super) fn compact_if_needed(&mut self, fx: &mut NodeEffects<'_>) {
        let threshold = u64::from(fx.params().snapshot_after);
        if threshold == 0 || self.last_applied < self.log.snapshot_index() + threshold {
            return;
        }
        let index = self.last_applied;
        self.snapshot = Some(Arc::new(Snapshot {
            last_included_index: index,
            last_included_term: self.log.term_at(index).unwrap_or(0),
            values: self.values.clone(),
            sessions: self.sessions.clone(),
            config: self.config_at(index, fx),
        }));
        self.log.compact_to(index);
        self.is_dirty = true;
        self.note(Note::TookSnapshot { index }, fx);
    }

    /// Sends the snapshot to a follower that needs compacted entries.
    pub(super) fn send_snapshot(&mut self, peer: NodeId, fx: &mut NodeEffects<'_>) {
        let Some(snapshot) = self.snapshot.as_deref().cloned() else { return };
        if !fx.params().is_enabled(Rule::InstallSnapshot) {
            return;
        }
        self.next_index.insert(peer, snapshot.last_included_index + 1);
        let (term, leader_id) = (self.current_term, fx.id());
        self.send(peer, Message::InstallSnapshot { term, leader_id, snapshot }, fx);
    }

    /// Installs a leader's snapshot. Later log entries are kept if the log matches the snapshot's last entry.
    pub(super) fn on_install_snapshot(
        &mut self,
        from: NodeId,
        term: u64,
        leader: NodeId,
        snapshot: Snapshot,
        fx: &mut NodeEffects<'_>,
    ) {
        let index = snapshot.last_included_index;
        if self.rejects_leader(term) {
            return self.send_snapshot_reply(from, 0, fx);
        }
        self.on_leader_contact(leader, fx);
        if index > self.commit_index {
            let last_term = Some(snapshot.last_included_term);
            let old_log = self.log.clone();
            if self.log.term_at(index) == last_term {
                self.log.compact_to(index);
            } else {
                self.log = Log::after_snapshot(index, snapshot.last_included_term);
            }
            self.values.clone_from(&snapshot.values);
            self.sessions.clone_from(&snapshot.sessions);
            self.snapshot = Some(Arc::new(snapshot));
            self.installed = Some((index, self.commit_index));
            self.commit_index = index;
            self.last_applied = index;
            self.config = self.config_at(self.log.last_index(), fx);
            self.is_dirty = true;
            self.note(Note::InstalledSnapshot { index }, fx);
            self.resolve_direct_commands(&old_log, fx);
            self.complete_join(fx);
        }
        self.send_snapshot_reply(from, index, fx);
    }

    /// Responds to the direct commands affected by an installed snapshot. They have no session, so their
    /// outcome is inferred, where possible, from the earlier log `old_log`.
    fn resolve_direct_commands(&mut self, old_log: &Log, fx: &mut NodeEffects<'_>) {
        let (index, config) = (self.log.snapshot_index(), self.config);
        let log_matched = old_log.term_at(index) == Some(self.log.snapshot_term());
        for (entry_index, op) in std::mem::take(&mut self.direct) {
            let reply = match old_log.get(entry_index).map(|entry| entry.op) {
                _ if entry_index > index && log_matched => None,
                _ if entry_index > index => Some(Reply::Overwritten),
                Some(LogOperation::Config { members, .. }) if members == config.members => {
                    // The change is not complete while the configuration is joint.
                    config.outgoing.is_empty().then_some(Reply::Done(Value::Members(members)))
                }
                Some(LogOperation::Write { .. }) if log_matched => Some(Reply::Done(Value::Written)),
                _ => Some(Reply::Covered),
            };
            match reply {
                Some(reply) => Self::finish_direct_command(op, reply, fx),
                None => drop(self.direct.insert(entry_index, op)),
            }
        }
    }

    fn send_snapshot_reply(&mut self, to: NodeId, match_index: u64, fx: &mut NodeEffects<'_>) {
        let term = self.current_term;
        self.send(to, Message::InstallSnapshotReply { term, match_index }, fx);
    }
}
