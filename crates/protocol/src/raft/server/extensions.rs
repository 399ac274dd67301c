//! The dispatch of the messages that the dissertation's extensions add.
//!
//! The extensions are [PreVote](super::prevote), [CheckQuorum](super::check_quorum), [reads](super::reads) that bypass
//! the log, [snapshots](super::snapshot) and [membership changes](super::membership). Where the basic rules call them,
//! they have no effect unless they are enabled.

use faultscope_core::NodeId;

use super::membership::MembershipChange;
use super::{Role, Server};
use crate::raft::NodeEffects;
use crate::raft::message::Message;

impl Server {
    /// Handles the messages that are not in Figure 2.
    pub(super) fn on_extension_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::PreVote { term, candidate_id, last_log_index, last_log_term } => {
                self.on_pre_vote(from, term, candidate_id, (last_log_term, last_log_index), fx);
            }
            Message::PreVoteReply { term, asked_term, vote_granted } => {
                self.observe_term(term, fx);
                self.on_pre_vote_reply(from, asked_term, vote_granted, fx);
            }
            Message::Heartbeat { term, leader_id: _, round, leader_commit } => {
                self.observe_term(term, fx);
                self.on_heartbeat(from, term, round, leader_commit, fx);
            }
            Message::HeartbeatReply { term, round } => {
                self.observe_term(term, fx);
                self.on_heartbeat_reply(from, term, round, fx);
            }
            Message::InstallSnapshot { term, leader_id, snapshot } => {
                self.observe_term(term, fx);
                self.on_install_snapshot(from, term, leader_id, snapshot, fx);
            }
            Message::InstallSnapshotReply { term, match_index } => {
                self.observe_term(term, fx);
                if self.role == Role::Leader && term == self.current_term {
                    self.record_follower_contact(from, fx);
                    self.on_append_accepted(from, match_index, fx);
                }
            }
            Message::AddServer { serial, server } => {
                self.on_change_request(
                    MembershipChange { client: from, serial, add: Some(server), remove: None },
                    fx,
                );
            }
            Message::RemoveServer { serial, server } => {
                self.on_change_request(
                    MembershipChange { client: from, serial, add: None, remove: Some(server) },
                    fx,
                );
            }
            Message::ReplaceServer { serial, old, new } => {
                let change = MembershipChange { client: from, serial, add: Some(new), remove: Some(old) };
                self.on_change_request(change, fx);
            }
            _ => {}
        }
    }
}
