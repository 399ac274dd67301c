//! Cluster membership changes (dissertation ch. 4).
//!
//! A configuration is a log entry, and each server uses the latest one in its log, committed or not.
//! Majorities of two configurations that differ by one server always intersect, so a single-server change
//! needs only one entry. Larger changes go through joint consensus, which requires a majority of both
//! configurations (§4.3).
//!
//! A new server first catches up as a non-voter (§4.2.1). A leader makes no change until it has committed an
//! entry from its own term; otherwise changes in two terms could produce disjoint majorities (Ongaro,
//! raft-dev, 2015).

use faultscope_core::NodeId;
use serde::Serialize;

use super::{Role, Server};
use crate::raft::log::{LogOperation, Value};
use crate::raft::membership_config::{MemberSet, MembershipConfig};
use crate::raft::message::{Message, Reply, Timer};
use crate::raft::note::Note;
use crate::raft::{MembershipMode, NodeEffects, Rule};

/// A requested membership change that the leader has not appended yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct MembershipChange {
    /// The requester, or the server itself for a command that the user submitted directly.
    pub client: NodeId,
    /// The session serial number, or the operation id of a direct command.
    pub serial: u64,
    /// The server to add.
    pub add: Option<NodeId>,
    /// The server to remove.
    pub remove: Option<NodeId>,
}

impl Server {
    /// Returns whether the server may start an election: it is a voter, or its removal is not committed yet
    /// (§4.2.2).
    pub(super) fn can_campaign(&self, id: NodeId) -> bool {
        self.config.voters().contains(id)
            || (!self.config.members.is_empty() && self.config.index > self.commit_index)
    }

    /// Adopts the configuration in the entry just added to the log, if it contains one.
    pub(super) fn adopt_config(&mut self, op: &LogOperation, fx: &mut NodeEffects<'_>) {
        if let LogOperation::Config { members, outgoing, .. } = *op
            && fx.params().is_enabled(Rule::Config)
        {
            self.config = MembershipConfig { members, outgoing, index: self.log.last_index() };
            self.note(Note::ConfigAdopted { index: self.config.index }, fx);
        }
    }

    /// Adopts the latest committed configuration, in the flawed mode where configurations do not apply on
    /// append.
    pub(super) fn adopt_committed_config(&mut self, fx: &mut NodeEffects<'_>) {
        if fx.params().is_enabled(Rule::Config) || !fx.params().allows_membership_changes() {
            return;
        }
        let committed = self.config_at(self.commit_index, fx);
        if committed != self.config {
            self.config = committed;
            self.sync_replication_targets(fx);
            self.note(Note::ConfigAdopted { index: committed.index }, fx);
        }
    }

    /// Returns the configuration in effect at `index`, taken from the log, the snapshot or the initial
    /// cluster, in that order.
    pub(super) fn config_at(&self, index: u64, fx: &NodeEffects<'_>) -> MembershipConfig {
        let mut indexes = (self.log.snapshot_index() + 1..=index).rev();
        let found = indexes.find_map(|index| match self.log.get(index)?.op {
            LogOperation::Config { members, outgoing, .. } => {
                Some(MembershipConfig { members, outgoing, index })
            }
            _ => None,
        });
        let snapshot = || self.snapshot.as_ref().map(|snapshot| snapshot.config);
        found.or_else(snapshot).unwrap_or_else(|| MembershipConfig::initial(fx))
    }

    /// Begins the change that a client or joining server requests, unless it is a duplicate.
    pub(super) fn on_change_request(&mut self, change: MembershipChange, fx: &mut NodeEffects<'_>) {
        let MembershipChange { client, serial, .. } = change;
        if self.role != Role::Leader {
            return self.send_client_reply(client, serial, None, fx);
        }
        let is_pending =
            self.change.is_some_and(|pending| (pending.client, pending.serial) == (client, serial));
        // Joining servers have no session, so deduplicate their requests by membership.
        let is_member = !client.is_client() && self.config.voters().contains(client);
        if !is_pending && !is_member && self.admit_request(client, serial, fx) {
            self.begin_change(change, fx);
        }
    }

    /// Starts a membership change, replacing any pending one.
    pub(super) fn begin_change(&mut self, change: MembershipChange, fx: &mut NodeEffects<'_>) {
        let voters = self.config.voters();
        self.next_index.retain(|&server, _| voters.contains(server));
        self.match_index.retain(|&server, _| voters.contains(server));
        self.cancel_change(fx);
        self.change = Some(change);
        if let Some(new_server) = change.add.filter(|&server| !voters.contains(server)) {
            self.match_index.insert(new_server, 0);
            self.next_index.insert(new_server, self.log.last_index() + 1);
            self.note(Note::CatchingUp { server: new_server }, fx);
            self.replicate_to(new_server, fx);
        }
        self.advance_change(fx);
    }

    /// Asks all known servers to add this one, and schedules a retry. Only the leader acts on the request.
    pub(super) fn request_join(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(serial) = self.entering else { return };
        for server in fx.node_config().peers() {
            self.send(server, Message::AddServer { serial, server: fx.id() }, fx);
        }
        fx.set_timer(Timer::Retry, fx.params().client_retry_us);
    }

    /// Completes the pending join command once a configuration that includes this server is known to be
    /// committed.
    pub(super) fn complete_join(&mut self, fx: &mut NodeEffects<'_>) {
        let is_member = self.is_config_settled() && self.config.members.contains(fx.id());
        if let Some(op) = self.entering.take_if(|_| is_member) {
            self.persist_if_dirty(fx);
            fx.cancel_timer(Timer::Retry);
            fx.reply(op, Reply::Done(Value::Members(self.config.members)));
        }
    }

    /// Discards the pending change. A client will retry, and a direct command is rejected.
    pub(super) fn cancel_change(&mut self, fx: &mut NodeEffects<'_>) {
        if let Some(change) = self.change.take().filter(|change| change.client == fx.id()) {
            fx.reply(change.serial, Reply::NotLeader { leader_hint: None });
        }
    }

    /// Appends the pending change if its preconditions hold.
    pub(super) fn advance_change(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(change) = self.change.filter(|change| self.can_append_change(change, fx)) else { return };
        self.change = None;
        let old = self.config.members;
        let added = change.add.map_or(old, |server| old.with(server));
        let new = change.remove.map_or(added, |server| added.without(server));
        // An empty cluster could never recover, so removing the last server has no effect. The response shows
        // the unchanged members.
        let members = if new.is_empty() { old } else { new };
        let is_joint = fx.params().changes == MembershipMode::Joint && members != old;
        let outgoing = if is_joint { old } else { MemberSet::default() };
        let index = self.append_config(change.client, change.serial, members, outgoing, fx);
        if change.client == fx.id() {
            self.direct.insert(index, change.serial);
        }
    }

    fn can_append_change(&self, change: &MembershipChange, fx: &NodeEffects<'_>) -> bool {
        let is_caught_up = |server: NodeId| {
            !fx.params().is_enabled(Rule::CatchUp)
                || self.config.voters().contains(server)
                || self.match_index.get(&server).is_some_and(|&index| index > 0 && index >= self.commit_index)
        };
        let has_committed_in_term = self.log.term_at(self.commit_index) == Some(self.current_term)
            || !fx.params().is_enabled(Rule::ConfigOwnTerm);
        has_committed_in_term && self.is_config_settled() && change.add.is_none_or(is_caught_up)
    }

    /// Returns whether the latest configuration is committed and not joint.
    pub(super) fn is_config_settled(&self) -> bool {
        self.config.index <= self.commit_index && self.config.outgoing.is_empty()
    }

    fn append_config(
        &mut self,
        client: NodeId,
        serial: u64,
        members: MemberSet,
        outgoing: MemberSet,
        fx: &mut NodeEffects<'_>,
    ) -> u64 {
        let index = self.append(LogOperation::Config { client, serial, members, outgoing }, fx);
        self.sync_replication_targets(fx);
        self.replicate(fx);
        index
    }

    /// Updates a leader's replication state to track exactly the current voters and any server that is
    /// catching up.
    fn sync_replication_targets(&mut self, fx: &NodeEffects<'_>) {
        if self.role != Role::Leader {
            return;
        }
        let next = self.log.last_index();
        let voters = self.config.voters();
        // A server may be catching up for the next change while a joint configuration ends.
        let targets = self.change.and_then(|change| change.add).map_or(voters, |server| voters.with(server));
        self.next_index.retain(|&server, _| targets.contains(server));
        self.match_index.retain(|&server, _| targets.contains(server));
        for server in voters.iter().filter(|&server| server != fx.id()) {
            self.next_index.entry(server).or_insert(next);
            self.match_index.entry(server).or_insert(0);
        }
    }

    /// Continues a change after the leader's commit index advances. A committed joint configuration is
    /// followed by the new one, and a leader whose removal is committed steps down.
    pub(super) fn advance_config(&mut self, fx: &mut NodeEffects<'_>) {
        if self.role != Role::Leader || self.config.index > self.commit_index {
            return;
        }
        if !self.config.outgoing.is_empty() {
            let entry = self.log.get(self.config.index).and_then(|entry| entry.op.session());
            let (client, serial) = entry.unwrap_or((fx.id(), 0));
            let members = self.config.members;
            self.append_config(client, serial, members, MemberSet::default(), fx);
        } else if !self.config.members.contains(fx.id()) {
            self.leader_id = None;
            self.become_follower(fx);
        } else {
            self.advance_change(fx);
        }
    }
}
