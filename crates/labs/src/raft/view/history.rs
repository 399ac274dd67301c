//! The history that the diagram needs beyond the servers' current state.

use std::collections::VecDeque;

use faultscope_framework::lab::prelude::*;
use faultscope_protocol::raft::{
    Command, Entry, LogOperation, MemberSet, Message, Raft, Reply, Role, Server,
};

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

/// The supporters of a candidate or leader, in the order in which they responded, so that none changes seats.
#[derive(Clone, Default)]
struct Arrivals {
    /// The term, whether it is a pre-vote, and the index of the entry, or 0 for votes.
    round: (u64, bool, u64),
    servers: Vec<NodeId>,
}

/// The commits, roles and requests that the diagram still shows after a node crashes.
#[derive(Clone, Default)]
pub(in crate::raft) struct RaftHistory {
    /// The most recently committed entries, in index order.
    commits: VecDeque<CommittedEntry>,
    /// The role in which each server last ran.
    pub(super) roles: VecMap<NodeId, Role>,
    pub(super) requests: VecMap<NodeId, LatestCommand>,
    arrivals: VecMap<NodeId, Arrivals>,
}

impl RaftHistory {
    /// Returns the most recently committed entries, in index order.
    pub(super) fn commits(&self) -> impl DoubleEndedIterator<Item = &CommittedEntry> {
        self.commits.iter()
    }

    /// Returns whether any server has committed `entry` at `index`.
    pub(super) fn is_committed(&self, world: World<'_>, index: u64, entry: &Entry) -> bool {
        let has_committed =
            |server: &Server| index <= server.commit_index && server.log.get(index) == Some(entry);
        self.commits().any(|commit| commit.index == index && commit.entry == *entry)
            || world.servers().filter_map(|node| node.machine()?.as_server()).any(has_committed)
    }

    /// Returns the servers that have voted for `id` or stored its newest entry, earliest first.
    pub(super) fn arrivals(&self, id: NodeId) -> &[NodeId] {
        self.arrivals.get(&id).map_or(&[], |arrivals| &arrivals.servers)
    }

    fn record_arrivals(&mut self, id: NodeId, server: &Server, step: Step<'_>) {
        if server.role == Role::Follower {
            self.arrivals.remove(&id);
            return;
        }
        let (subject, mut counted) = supporters(self, id, server);
        let index = if subject == Subject::Votes { 0 } else { server.log.last_index() };
        let round = (server.current_term, server.role == Role::PreCandidate, index);
        let arrivals = self.arrivals.entry(id).or_default();
        if arrivals.round != round {
            arrivals.round = round;
            arrivals.servers.clear();
        }
        if subject == Subject::Votes && server.role == Role::Leader {
            // The winner has stopped counting, but a vote that arrives late still takes its seat.
            let vote = Message::RequestVoteReply { term: server.current_term, vote_granted: true };
            counted = step
                .from
                .filter(|_| step.delivered() == Some(&vote))
                .map_or(counted, |from| counted.with(from));
        } else {
            arrivals.servers.retain(|&other| counted.contains(other));
        }
        for other in std::iter::once(id).chain(counted.iter()) {
            if !arrivals.servers.contains(&other) {
                arrivals.servers.push(other);
            }
        }
    }

    fn record_commits(&mut self, server: &Server) {
        let next = self.commits.back().map_or(1, |commit| commit.index + 1);
        for index in next..=server.commit_index {
            let Some(&entry) = server.log.get(index) else { continue };
            self.commits
                .push_bounded(CommittedEntry { index, entry, leader_term: server.current_term }, MAX_COMMITS);
        }
    }
}

impl History<Raft> for RaftHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        if let Some(server) = node.machine().and_then(Raft::as_server) {
            self.roles.insert(node.id, server.role);
            self.record_commits(server);
            self.record_arrivals(node.id, server, step);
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

/// The thing that a tally counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Subject {
    /// The votes or pre-votes in the server's term.
    Votes,
    /// The servers that are known to have stored the leader's newest entry.
    Replicas,
    /// The servers that a leader can reach, if they are too few and it has nothing to commit. Its past successes
    /// would suggest that it still has a majority.
    Reachable,
    /// As `Reachable`, for a leader whose messages still reach a majority but whose responses are lost.
    Heard,
}

/// Returns the servers whose votes or acknowledgements `server` has counted. A new leader keeps its votes until
/// it has a command to replicate, or learns of a replica of an entry that no earlier leader has committed.
pub(super) fn supporters(history: &RaftHistory, id: NodeId, server: &Server) -> (Subject, MemberSet) {
    let last_index = server.log.last_index();
    let has_command = server
        .log
        .get(last_index)
        .is_some_and(|entry| entry.term == server.current_term && entry.op != LogOperation::Noop);
    // Such an entry is drawn solid, which a count of its replicas would seem to contradict.
    let is_inherited = history.commits().next_back().is_some_and(|commit| {
        commit.leader_term < server.current_term
            && commit.index == last_index
            && server.log.get(last_index) == Some(&commit.entry)
    });
    let has_replica = !is_inherited && server.match_index.values().any(|&index| index > 0);
    if server.role == Role::Leader && (has_command || has_replica) {
        let followers = server.match_index.iter().filter(|&(_, &index)| index >= last_index);
        (Subject::Replicas, followers.map(|(&follower, _)| follower).collect::<MemberSet>().with(id))
    } else {
        (Subject::Votes, server.votes_granted.iter().copied().collect())
    }
}
