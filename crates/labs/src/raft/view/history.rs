//! The history that the diagram needs beyond the servers' current state.

use std::collections::VecDeque;

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use faultscope_protocol::raft::{Command, Entry, Raft, Reply, Role, Server};
use faultscope_sim::History;

use crate::raft::{Step, World};

/// The number of committed entries retained, which exceeds the length of any visible log.
const MAX_COMMITS: usize = 48;

/// The first entry that was committed at an index.
#[derive(Clone, Copy)]
pub(super) struct CommittedEntry {
    pub(super) index: u64,
    pub(super) entry: Entry,
    /// The term of the leader that committed the entry.
    pub(super) leader_term: u64,
}

/// A node's latest command and, once it has completed, the reply.
#[derive(Clone, Copy)]
pub(super) struct LatestCommand {
    op: u64,
    pub(super) command: Command,
    pub(super) reply: Option<Reply>,
    pub(super) replied_us: Option<u64>,
}

/// The commits, roles and requests that the diagram still shows after a node crashes.
#[derive(Clone, Default)]
pub(in crate::raft) struct RaftHistory {
    /// The most recently committed entries, in index order.
    commits: VecDeque<CommittedEntry>,
    /// The role in which each server last ran.
    pub(super) roles: VecMap<NodeId, Role>,
    pub(super) requests: VecMap<NodeId, LatestCommand>,
}

impl RaftHistory {
    /// Returns the most recently committed entries, in index order.
    pub(super) fn commits(&self) -> impl Iterator<Item = &CommittedEntry> {
        self.commits.iter()
    }

    /// Returns whether any server has committed `entry` at `index`.
    pub(super) fn is_committed(&self, world: World<'_>, index: u64, entry: &Entry) -> bool {
        let has_committed =
            |server: &Server| index <= server.commit_index && server.log.get(index) == Some(entry);
        self.commits().any(|commit| commit.index == index && commit.entry == *entry)
            || world.servers().filter_map(|node| node.machine()?.as_server()).any(has_committed)
    }

    fn record_commits(&mut self, server: &Server) {
        let next = self.commits.back().map_or(1, |commit| commit.index + 1);
        for index in next..=server.commit_index {
            let Some(&entry) = server.log.get(index) else { continue };
            if self.commits.len() == MAX_COMMITS {
                self.commits.pop_front();
            }
            self.commits.push_back(CommittedEntry { index, entry, leader_term: server.current_term });
        }
    }
}

impl History<Raft> for RaftHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        if let Some(server) = node.machine().and_then(Raft::as_server) {
            self.roles.insert(node.id, server.role);
            self.record_commits(server);
        }
        let Some(op) = step.op else { return };
        if let Some(&command) = step.command() {
            self.requests.insert(node.id, LatestCommand { op, command, reply: None, replied_us: None });
        } else if let Some(request) = self.requests.get_mut(&node.id).filter(|request| request.op == op)
            && let Some(&reply) = step.reply()
        {
            (request.reply, request.replied_us) = (Some(reply), Some(step.at_us));
        }
    }
}
