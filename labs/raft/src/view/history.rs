//! The history that the diagram needs beyond the servers' current state.

use std::collections::VecDeque;

use faultscope_lab::prelude::*;
use faultscope_lab_shared::raft_diagram::Probes;
use faultscope_protocol::raft::{
    Command, Entry, LogOperation, MemberSet, Message, Note, Raft, Reply, Role, Server,
};

use super::comparisons::Comparisons;
use super::message_fault::MessageFault;
use crate::query::{is_writing, leader};
use crate::strings::timer_name;
use crate::{Node, Step, World};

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
pub(super) struct Arrivals {
    /// The term, whether it is a pre-vote, and the index of the entry, or 0 for votes.
    round: (u64, bool, u64),
    pub(super) servers: Vec<NodeId>,
    /// The time at which they won the election or committed the entry, in microseconds.
    pub(super) succeeded_us: Option<u64>,
}

/// An election timer.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct ElectionTimer {
    set_us: u64,
    fires_us: u64,
}

impl ElectionTimer {
    pub(super) fn of(node: Node<'_>) -> Option<Self> {
        let timer = node.timers().find(|timer| node.timer_name(timer) == timer_name::ELECTION_TIMEOUT)?;
        Some(Self { set_us: timer.set_us, fires_us: timer.fires_us })
    }

    /// Returns the fraction of the timeout that is left at `now_us`.
    pub(super) fn remaining(self, now_us: u64) -> f64 {
        let total_us = self.fires_us.saturating_sub(self.set_us).max(1);
        self.fires_us.saturating_sub(now_us).min(total_us) as f64 / total_us as f64
    }
}

/// The removal of a leader by a server that had raised its term while it was cut off.
#[derive(Clone, Copy)]
pub(super) struct Disruption {
    pub(super) disruptor: NodeId,
    pub(super) deposed: NodeId,
    /// Whether the election that it caused has been won.
    is_over: bool,
}

/// What is remembered of one server.
#[derive(Clone, Default)]
struct ServerRecord {
    /// The commit index, which lags while a follower's log is not durable.
    commit_index: u64,
    timer: Option<ElectionTimer>,
    /// The timer before that one, if a leader's message replaced it.
    refilled: Option<ElectionTimer>,
    is_leader: bool,
}

/// The commits, timers, tallies and requests that the servers' state does not keep.
#[derive(Clone, Default)]
pub(crate) struct RaftHistory {
    /// The most recently committed entries, in index order.
    commits: VecDeque<CommittedEntry>,
    servers: VecMap<NodeId, ServerRecord>,
    pub(super) requests: VecMap<NodeId, LatestCommand>,
    pub(super) arrivals: VecMap<NodeId, Arrivals>,
    pub(super) comparisons: VecMap<NodeId, Comparisons>,
    pub(super) message_fault: Option<MessageFault>,
    /// The latest repair of a log, if leaders step back one entry at a time.
    pub(super) probes: Probes,
    highest_term: u64,
    /// The server that started that term, if it had raised its term without reaching a majority.
    cut_off_candidate: Option<NodeId>,
    /// The cause of the current or latest election, if it was a disruption.
    pub(super) disruption: Option<Disruption>,
}

impl RaftHistory {
    /// Returns the most recently committed entries, in index order.
    pub(super) fn commits(&self) -> impl DoubleEndedIterator<Item = &CommittedEntry> {
        self.commits.iter()
    }

    /// Returns the highest index that a server knows to be committed or, if it is down, knew before it crashed.
    pub(super) fn known_commit_index(&self, node: Node<'_>) -> u64 {
        match node.machine().and_then(Raft::as_server) {
            Some(server) => server.commit_index,
            None => self.servers.get(&node.id).map_or(0, |record| record.commit_index),
        }
    }

    /// Returns the fraction of a server's previous timeout that was left when a leader's message reset its timer.
    pub(super) fn refilled_from(&self, id: NodeId) -> Option<f64> {
        let record = self.servers.get(&id)?;
        Some(record.refilled?.remaining(record.timer?.set_us))
    }

    fn record_server(&mut self, node: Node<'_>, server: &Server, step: Step<'_>) {
        let record = self.servers.entry(node.id).or_default();
        record.commit_index = match is_writing(node) && server.role != Role::Leader {
            // The disk may still hold entries that the committed ones are replacing.
            true => record.commit_index.min(server.commit_index),
            false => server.commit_index,
        };
        let timer = ElectionTimer::of(node);
        if timer != record.timer {
            let is_from_leader = step.from.is_some() && step.from == server.leader_id;
            record.refilled = record.timer.filter(|_| is_from_leader);
            record.timer = timer;
        }
    }

    fn record_disruption(&mut self, world: World<'_>, id: NodeId, server: &Server, step: Step<'_>) {
        if server.current_term > self.highest_term {
            self.highest_term = server.current_term;
            let is_running = |other| world.node(other).is_some_and(|node| node.status == Status::Up);
            let answers = |other| other == id || (is_running(other) && world.is_connected(id, other));
            if !server.config.is_majority(answers) {
                self.cut_off_candidate = Some(id);
            } else if self.cut_off_candidate != Some(id) {
                self.cut_off_candidate = None;
            }
        }
        let is_leader = server.role == Role::Leader;
        let was_leader = std::mem::replace(&mut self.servers.entry(id).or_default().is_leader, is_leader);
        if is_leader && !was_leader {
            self.cut_off_candidate = None;
            self.disruption.take_if(|it| std::mem::replace(&mut it.is_over, true));
        } else if was_leader && !is_leader && step.kind == StepKind::Deliver && leader(world).is_none() {
            self.disruption =
                self.cut_off_candidate.map(|disruptor| Disruption { disruptor, deposed: id, is_over: false });
        }
    }

    fn record_arrivals(&mut self, id: NodeId, server: &Server, now_us: u64) {
        if server.role == Role::Follower {
            self.arrivals.remove(&id);
            return;
        }
        let (subject, counted) = supporters(self, id, server);
        let index = if subject == Subject::Votes { 0 } else { server.log.last_index() };
        let round = (server.current_term, server.role == Role::PreCandidate, index);
        let arrivals = self.arrivals.entry(id).or_default();
        if arrivals.round != round {
            *arrivals = Arrivals { round, ..Arrivals::default() };
        }
        if server.role == Role::Leader && server.commit_index >= index {
            arrivals.succeeded_us.get_or_insert(now_us);
        }
        arrivals.servers.retain(|&other| counted.contains(other));
        for other in std::iter::once(id).chain(counted.iter()) {
            if !arrivals.servers.contains(&other) {
                arrivals.servers.push(other);
            }
        }
    }

    fn record_probes(&mut self, id: NodeId, server: &Server, step: Step<'_>) {
        let probes = &mut self.probes;
        let is_open = probes.follower == Some(id) && !probes.is_matched;
        for note in step.notes() {
            let &Note::LogMismatch { index } = note else { continue };
            if is_open && index + 1 == probes.refused.start {
                probes.refused.start = index;
            } else if !(is_open && probes.refused.contains(&index)) {
                *probes = Probes { follower: Some(id), refused: index..index + 1, is_matched: false };
            }
        }
        if is_open
            && step.kind == StepKind::Deliver
            && let Some(&Message::AppendEntries { prev_log_index, prev_log_term, .. }) = step.message_body()
        {
            probes.is_matched = prev_log_index + 1 == probes.refused.start
                && server.log.term_at(prev_log_index) == Some(prev_log_term);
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
        // After another action, the awaited delivery may come too late to be related to the fault.
        self.message_fault = match step.action {
            Some(_) => MessageFault::of(world, step),
            None => self.message_fault.take().and_then(|fault| fault.after(step)),
        };
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        if let Some(server) = node.machine().and_then(Raft::as_server) {
            self.record_server(node, server, step);
            self.record_commits(server);
            if let Some(params) = node.params() {
                self.comparisons.entry(node.id).or_default().record(server, params, step);
            }
            self.record_disruption(world, node.id, server, step);
            self.record_arrivals(node.id, server, step.at_us);
            if node.params().is_some_and(|params| !params.skips_terms) {
                self.record_probes(node.id, server, step);
            }
        }
        // A crash abandons a request, so the node is not waiting for it after a restart.
        if node.status == Status::Down && self.requests.get(&node.id).is_some_and(|it| it.reply.is_none()) {
            self.requests.remove(&node.id);
        }
        let Some(op) = step.op else { return };
        if let Some(&command) = step.command() {
            self.requests.insert(node.id, LatestCommand { op, command, reply: None, replied_us: None });
        } else if let Some(request) = self.requests.get_mut(&node.id).filter(|request| request.op == op)
            && let Some(&reply) = step.reply()
        {
            request.reply = Some(reply);
            request.replied_us = Some(step.at_us);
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
    // Such an entry is safe already, and no count of its replicas could tell the new leader so.
    let commit = history.commits().rfind(|commit| commit.index <= last_index);
    let is_inherited = commit.is_some_and(|commit| {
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
