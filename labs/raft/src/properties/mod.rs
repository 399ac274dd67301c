//! Raft's properties (Figure 3 of the extended paper), checked against the global state after every step.
//!
//! Monitor state uses persistent data structures, because it is cloned into every snapshot.

pub(super) mod stall_reason;

use std::hash::{Hash, Hasher};

use faultscope_lab::linearizability::HistoryAdapter;
use faultscope_lab::prelude::*;
use faultscope_protocol::raft::{
    Command, Log, LogOperation, MembershipConfig, Raft, Reply, Role, Server, Value, key_name,
};
use faultscope_sim::{TypedMonitor, stable_hash};
use rpds::VectorSync;
use serde_json::Value as Json;

use super::query::is_writing;
use super::strings::{evidence, property};
use super::{Node, Step, World};

pub(super) fn all() -> Vec<Property> {
    let always = |id, monitor| {
        Property::new(id, PropertyKind::Always, monitor).with_digest(|node| server_digest(node.into()))
    };
    let concurrent_leaders_monitor =
        TypedMonitor::with_serializer(LeaderFlags::default(), concurrent_leaders, LeaderFlags::to_json);
    vec![
        always(
            property::ELECTION_SAFETY,
            TypedMonitor::with_serializer(LeadersByTerm::default(), election_safety, LeadersByTerm::to_json),
        ),
        always(property::ONE_VOTE_A_TERM, TypedMonitor::serializable(Vote::default(), one_vote_per_term))
            .per_server(),
        always(property::TERM_MONOTONE, TypedMonitor::serializable(0, term_monotone)).per_server(),
        always(
            property::LEADER_APPEND_ONLY,
            TypedMonitor::with_serializer(LeaderLog::default(), leader_append_only, hash_json),
        )
        .per_server(),
        always(
            property::LOG_MATCHING,
            TypedMonitor::with_serializer(LogMatchingState::default(), log_matching, |state| {
                json!([hash_json(&state.entries), state.last_logs.to_json()])
            }),
        ),
        always(
            property::LEADER_COMPLETENESS,
            TypedMonitor::with_serializer(CommittedEntries::default(), leader_completeness, |state| {
                json!([hash_json(&state.ranges), state.leader_terms.to_json()])
            }),
        ),
        always(
            property::STATE_MACHINE_SAFETY,
            TypedMonitor::with_serializer(AppliedEntries::default(), state_machine_safety, |state| {
                json!([hash_json(&state.entries), state.last_applied.to_json()])
            }),
        ),
        Property::new(
            property::LEADER_ELECTED,
            PropertyKind::Eventually,
            TypedMonitor::with_grace_period(LeaderLiveness::default(), leader_elected, |state, _| {
                state.leaderless_since_us
            }),
        ),
        linearizability::property(HISTORY_ADAPTER),
        Property::new(
            property::SPLIT_VOTE,
            PropertyKind::Sometimes,
            TypedMonitor::serializable((), split_vote),
        ),
        Property::new(property::TWO_CLAIM_TO_LEAD, PropertyKind::Sometimes, concurrent_leaders_monitor)
            .with_digest(|node| server_digest(node.into())),
    ]
}

/// Hashes the server state that the safety monitors read. The log contributes only its length and last entry.
fn server_digest(node: Node<'_>) -> u64 {
    let Some(server) = node.machine().and_then(Raft::as_server) else { return 0 };
    let Server { role, current_term, voted_for, commit_index, last_applied, log, .. } = server;
    let end = (log.last_index(), log.get(log.last_index()));
    stable_hash(&(role, current_term, voted_for, is_writing(node), commit_index, last_applied, end))
}

/// Maps commands and replies to operations on one register per key.
const HISTORY_ADAPTER: HistoryAdapter<Raft> = HistoryAdapter { operation: key_operation, result: key_result };

fn key_operation(command: &Command) -> Option<(String, KeyOperation)> {
    Some(match *command {
        Command::Write { key, value } => (key_name(key), KeyOperation::Write(u64::from(value))),
        Command::Read { key } => (key_name(key), KeyOperation::Read),
        Command::Add { .. } | Command::Remove { .. } | Command::Replace { .. } | Command::Enter => {
            return None;
        }
    })
}

fn key_result(reply: &Reply) -> Option<KeyResult> {
    match *reply {
        Reply::Done(Value::Written) => Some(KeyResult::Written),
        Reply::Done(Value::Read(found)) => Some(KeyResult::Found(found.map(u64::from))),
        Reply::Done(Value::Members(_))
        | Reply::NotLeader { .. }
        | Reply::Overwritten
        | Reply::Covered
        | Reply::TimedOut => None,
    }
}

/// Per-server values, indexed by server number. A vector suits the few servers and the lookup on every step.
#[derive(Clone, Default)]
struct ByServer<T>(Vec<T>);

// Skip default values, so that a search does not distinguish states by the vector's length.
impl<T: Default + PartialEq + Hash> Hash for ByServer<T> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let default_value = T::default();
        for recorded in self.0.iter().enumerate().filter(|(_, value)| **value != default_value) {
            recorded.hash(hasher);
        }
    }
}

impl<T: Default + PartialEq + Hash> ByServer<T> {
    /// Serialises the values' hashes keyed by server id, so that symmetry reduction can permute the servers.
    fn to_json(&self) -> Json {
        let default_value = T::default();
        let recorded =
            (1..).map(NodeId::server).zip(&self.0).filter(|(_, recorded)| **recorded != default_value);
        recorded.map(|(server, recorded)| (server.to_string(), hash_json(recorded))).collect()
    }
}

/// Serialises a value as its hash, which suffices if it contains no server ids.
fn hash_json<T: Hash>(value: &T) -> Json {
    stable_hash(value).into()
}

impl<T: Default> ByServer<T> {
    fn get_or_default(&mut self, server: NodeId) -> &mut T {
        let offset = usize::from(server.number()) - 1;
        if offset >= self.0.len() {
            self.0.resize_with(offset + 1, T::default);
        }
        &mut self.0[offset]
    }
}

/// Returns the server that executed `step`, if it is up.
fn step_server<'a>(world: World<'a>, step: Step<'_>) -> Option<(NodeId, &'a Server)> {
    let id = step.node.filter(|id| !id.is_client())?;
    Some((id, world.node(id)?.machine()?.as_server()?))
}

/// The leader of each term.
#[derive(Clone, Default, Hash)]
struct LeadersByTerm {
    by_term: PersistentMap<u64, NodeId>,
}

impl LeadersByTerm {
    fn to_json(&self) -> Json {
        self.by_term.iter().map(|(term, leader)| (term.to_string(), json!(leader))).collect()
    }
}

fn election_safety(leaders: &mut LeadersByTerm, world: World<'_>, step: Step<'_>) -> Observation {
    let Some((id, server)) = step_server(world, step).filter(|(_, server)| server.role == Role::Leader)
    else {
        return Observation::NotApplicable;
    };
    match leaders.by_term.get(&server.current_term) {
        Some(&other) if other != id => Observation::violated(evidence::ElectionSafety {
            first: &other,
            second: &id,
            term: &server.current_term,
        }),
        Some(_) => Observation::Held,
        None => {
            leaders.by_term.insert(server.current_term, id);
            Observation::Held
        }
    }
}

/// The latest term in which a server voted, and its vote.
type Vote = (u64, Option<NodeId>);

fn one_vote_per_term(recorded: &mut Vote, world: World<'_>, step: Step<'_>) -> Observation {
    let Some((id, server)) = step_server(world, step) else { return Observation::NotApplicable };
    // A vote counts only once it is durable. Until then it has not been sent, and a crash may undo it.
    if world.node(id).is_none_or(is_writing) {
        return Observation::NotApplicable;
    }
    match (*recorded, server.voted_for) {
        ((term, Some(first)), Some(second)) if term == server.current_term && first != second => {
            Observation::violated(evidence::OneVoteATerm {
                node: &id,
                first: &first,
                second: &second,
                term: &term,
            })
        }
        (_, Some(vote)) => {
            *recorded = (server.current_term, Some(vote));
            Observation::Held
        }
        (_, None) => Observation::NotApplicable,
    }
}

fn term_monotone(recorded: &mut u64, world: World<'_>, step: Step<'_>) -> Observation {
    let Some((id, server)) = step_server(world, step) else { return Observation::NotApplicable };
    if server.current_term < *recorded {
        return Observation::violated(evidence::TermMonotone {
            node: &id,
            before: &recorded,
            after: &server.current_term,
        });
    }
    // A term counts only once it is durable. Until then it has not been sent, and a crash may undo it.
    if server.current_term > *recorded && world.node(id).is_some_and(|node| !is_writing(node)) {
        *recorded = server.current_term;
    }
    Observation::Held
}

/// The term and log of a server when last observed as leader.
type LeaderLog = (u64, Log);

fn leader_append_only((term, previous): &mut LeaderLog, world: World<'_>, step: Step<'_>) -> Observation {
    let Some((id, server)) = step_server(world, step) else { return Observation::NotApplicable };
    if server.role != Role::Leader {
        return Observation::NotApplicable;
    }
    let is_new = *term != server.current_term;
    if !is_new && !is_prefix(previous, &server.log) {
        return Observation::violated(evidence::LeaderAppendOnly { node: &id, term: &server.current_term });
    }
    if is_new || previous.last_index() != server.log.last_index() {
        *term = server.current_term;
        *previous = server.log.clone();
    }
    Observation::Held
}

/// Returns whether `previous` is a prefix of `current`, ignoring compacted entries. Compares only the last
/// entry if the length is unchanged, and only the last few otherwise.
fn is_prefix(previous: &Log, current: &Log) -> bool {
    let last = previous.last_index();
    let is_same = |index: u64| index <= current.snapshot_index() || previous.get(index) == current.get(index);
    if last == current.last_index() {
        return is_same(last);
    }
    let first = last.saturating_sub(16).max(1);
    last < current.last_index() && (first..=last).all(is_same)
}

/// The preceding term and operation of every `(index, term)` seen in the run, and each server's last observed
/// log.
#[derive(Clone, Default, Hash)]
struct LogMatchingState {
    entries: PersistentMap<(u64, u64), (u64, LogOperation)>,
    last_logs: ByServer<Log>,
}

/// Checks that index and term determine an entry and its prefix, across all logs at all times. By induction,
/// it suffices to compare each entry and the term before it.
fn log_matching(state: &mut LogMatchingState, world: World<'_>, step: Step<'_>) -> Observation {
    let Some((id, server)) = step_server(world, step) else { return Observation::NotApplicable };
    let previous = state.last_logs.get_or_default(id);
    let mut index = server.log.last_index();
    let is_seen = |index: u64| previous.get(index) == server.log.get(index);
    if index == previous.last_index() && (index == 0 || is_seen(index)) {
        return if index == 0 { Observation::NotApplicable } else { Observation::Held };
    }
    let mut new_indexes = Vec::new();
    while index > server.log.snapshot_index() && !is_seen(index) {
        new_indexes.push(index);
        index -= 1;
    }
    for index in new_indexes {
        let (Some(entry), Some(term_before)) = (server.log.get(index), server.log.term_at(index - 1)) else {
            continue;
        };
        let key = (index, entry.term);
        match state.entries.get(&key) {
            Some((known_before, known_op)) if *known_before != term_before || *known_op != entry.op => {
                return Observation::violated(evidence::LogMatching {
                    node: &id,
                    index: &index,
                    term: &entry.term,
                });
            }
            Some(_) => {}
            None => drop(state.entries.insert(key, (term_before, entry.op))),
        }
    }
    *state.last_logs.get_or_default(id) = server.log.clone();
    Observation::Held
}

/// Consecutive entries from one term that one leader committed.
#[derive(Clone, Copy, Hash)]
struct CommittedRange {
    first: u64,
    last: u64,
    term: u64,
    commit_term: u64,
}

/// The committed entries from index 1 on, and the latest term that each server has led.
#[derive(Clone, Default, Hash)]
struct CommittedEntries {
    ranges: VectorSync<CommittedRange>,
    leader_terms: ByServer<u64>,
}

fn leader_completeness(state: &mut CommittedEntries, world: World<'_>, step: Step<'_>) -> Observation {
    let Some((id, server)) = step_server(world, step).filter(|(_, server)| server.role == Role::Leader)
    else {
        return Observation::NotApplicable;
    };
    if *state.leader_terms.get_or_default(id) != server.current_term {
        *state.leader_terms.get_or_default(id) = server.current_term;
        if let Some(violation) = missing_entry(state, id, server) {
            return violation;
        }
    }
    for index in state.ranges.last().map_or(1, |range| range.last + 1)..=server.commit_index {
        let Some(term) = server.log.term_at(index) else { break };
        let mut range = CommittedRange { first: index, last: index, term, commit_term: server.current_term };
        if let Some(previous) =
            state.ranges.last().filter(|last| (last.term, last.commit_term) == (term, range.commit_term))
        {
            range.first = previous.first;
            state.ranges.set_mut(state.ranges.len() - 1, range);
        } else {
            state.ranges.push_back_mut(range);
        }
    }
    if state.ranges.is_empty() { Observation::NotApplicable } else { Observation::Held }
}

/// Finds the first entry committed in an earlier term that a new leader lacks. This reads the whole log once per
/// election, so it avoids lookups by index.
fn missing_entry(state: &CommittedEntries, id: NodeId, server: &Server) -> Option<Observation> {
    let log = &server.log;
    let mut terms = std::iter::once(log.snapshot_term()).chain(log.iter().map(|entry| entry.term));
    if log.snapshot_index() == 0 {
        terms.next();
    }
    let index = state.ranges.iter().find_map(|range| {
        (range.first.max(log.snapshot_index())..=range.last)
            .find(|_| terms.next() != Some(range.term) && range.commit_term < server.current_term)
    })?;
    Some(Observation::violated(evidence::LeaderCompleteness {
        node: &id,
        term: &server.current_term,
        index: &index,
    }))
}

/// The entry first applied at each index, and each server's last applied index in its current incarnation.
#[derive(Clone, Default, Hash)]
struct AppliedEntries {
    entries: VectorSync<(u64, LogOperation)>,
    last_applied: ByServer<u64>,
}

fn state_machine_safety(state: &mut AppliedEntries, world: World<'_>, step: Step<'_>) -> Observation {
    let Some((id, server)) = step_server(world, step) else { return Observation::NotApplicable };
    let last_applied = *state.last_applied.get_or_default(id);
    let from = if server.last_applied < last_applied { 0 } else { last_applied };
    if server.last_applied == last_applied {
        return Observation::NotApplicable;
    }
    for index in from + 1..=server.last_applied {
        let recorded = state.entries.get(index as usize - 1);
        let conflicts = match (recorded, server.log.get(index)) {
            (Some((term, op)), Some(entry)) => *term != entry.term || *op != entry.op,
            // Of the compacted entries, only the last one's term is known.
            (Some((term, _)), None) => server.log.term_at(index).is_some_and(|other| other != *term),
            (None, _) => false,
        };
        if conflicts {
            return Observation::violated(evidence::StateMachineSafety { node: &id, index: &index });
        }
        if let (None, Some(entry)) = (recorded, server.log.get(index)) {
            state.entries.push_back_mut((entry.term, entry.op));
        }
    }
    *state.last_applied.get_or_default(id) = server.last_applied;
    Observation::Held
}

/// A summary of each running server, and a cached result for whether there is a leader.
#[derive(Clone, Default)]
struct LeaderLiveness {
    summaries: ByServer<Option<ServerSummary>>,
    has_leader: Option<bool>,
    /// The start of the current leaderless period, in microseconds.
    leaderless_since_us: Option<u64>,
}

// The timestamp is excluded, because time does not advance during a search.
impl Hash for LeaderLiveness {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (&self.summaries, self.has_leader).hash(hasher);
    }
}

/// Holds while a running majority follows one running leader in its term. If clients can remove the leader,
/// occasional elections are expected, and only a long leaderless period counts against the property.
fn leader_elected(state: &mut LeaderLiveness, world: World<'_>, step: Step<'_>) -> Observation {
    if step.action.is_some() {
        // An action may have changed any server.
        state.has_leader = None;
    }
    let Some(id) = step.node.filter(|id| !id.is_client()) else { return Observation::NotApplicable };
    let current = world.node(id).and_then(server_summary);
    let seen = state.summaries.get_or_default(id);
    if *seen != current {
        *seen = current;
        state.has_leader = None;
    }
    if *state.has_leader.get_or_insert_with(|| has_established_leader(world)) {
        state.leaderless_since_us = None;
        return Observation::Held;
    }
    let since_us = *state.leaderless_since_us.get_or_insert(step.at_us);
    if step.at_us - since_us < world.node(id).map_or(0, handover_grace_us) {
        return Observation::NotApplicable;
    }
    Observation::Pending
}

/// Returns the tolerated leaderless time: ten election timeouts if clients can remove the leader, otherwise
/// 0.
fn handover_grace_us(node: Node<'_>) -> u64 {
    let params = node.params().filter(|params| params.allows_membership_changes());
    params.map_or(0, |params| params.election_timeout_us.1.saturating_mul(10))
}

/// A server's role, term, leader and configuration.
type ServerSummary = (Role, u64, Option<NodeId>, MembershipConfig);

/// Returns a server's summary, or `None` if it is not running.
fn server_summary(node: Node<'_>) -> Option<ServerSummary> {
    let server = node.machine().filter(|_| node.status == Status::Up)?.as_server()?;
    Some((server.role, server.current_term, server.leader_id, server.config))
}

/// Returns whether some leader is followed by a majority of its configuration.
fn has_established_leader(world: World<'_>) -> bool {
    let follows = |server: NodeId, leader: NodeId, leader_term: u64| {
        let summary = world.node(server).and_then(server_summary);
        summary.is_some_and(|(_, term, leader_id, _)| term == leader_term && leader_id == Some(leader))
    };
    world.servers().any(|node| match server_summary(node) {
        Some((Role::Leader, term, _, config)) => config.is_majority(|server| follows(server, node.id, term)),
        _ => false,
    })
}

/// Detects when a term has at least two candidates and no server can still win a majority. Live servers that
/// have not voted count as potential votes; crashed ones do not.
fn split_vote(_: &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    // The election is over if the server knows a leader.
    let Some((_, server)) = step_server(world, step).filter(|(_, server)| server.leader_id.is_none()) else {
        return Observation::NotApplicable;
    };
    let term = server.current_term;
    let is_candidate = |node: &Node<'_>| {
        let server = node.machine().and_then(Raft::as_server);
        server.is_some_and(|server| server.role == Role::Candidate && server.current_term == term)
    };
    let mut candidates = world.servers().filter(is_candidate).map(|node| node.id);
    let (Some(first), Some(second)) = (candidates.next(), candidates.next()) else {
        return Observation::NotApplicable;
    };
    let may_win = |candidate: NodeId| {
        let may_vote = |voter| world.node(voter).is_some_and(|voter| may_vote_for(voter, candidate, term));
        server.config.is_majority(may_vote)
    };
    if world.servers().any(|node| may_win(node.id)) {
        return Observation::NotApplicable;
    }
    Observation::witnessed(evidence::SplitVote { first: &first, second: &second, term: &term })
}

/// Returns whether `voter` has voted for `candidate` in `term`, or still can.
fn may_vote_for(voter: Node<'_>, candidate: NodeId, term: u64) -> bool {
    let (voter_term, vote, is_up) = match voter.machine().and_then(Raft::as_server) {
        Some(server) => (server.current_term, server.voted_for, true),
        None => match voter.durable() {
            Some(stable) => (stable.current_term, stable.voted_for, false),
            None => return false,
        },
    };
    let can_still_vote = is_up && (voter_term < term || voter_term == term && vote.is_none());
    can_still_vote || (voter_term, vote) == (term, Some(candidate))
}

/// Whether each server was leader when last observed.
type LeaderFlags = ByServer<bool>;

/// Detects when two servers consider themselves leader at once. This is safe and expected if their terms
/// differ.
fn concurrent_leaders(flags: &mut LeaderFlags, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(id) = step.node.filter(|id| !id.is_client()) else { return Observation::NotApplicable };
    let is_leader = step_server(world, step).is_some_and(|(_, server)| server.role == Role::Leader);
    let is_new = std::mem::replace(flags.get_or_default(id), is_leader) != is_leader;
    // A second leader can only appear in the step in which it becomes leader.
    if !is_leader || !is_new {
        return Observation::NotApplicable;
    }
    other_leader(world, id).map_or(Observation::NotApplicable, |other| {
        Observation::witnessed(evidence::TwoClaimToLead { first: &other, second: &id })
    })
}

fn other_leader(world: World<'_>, id: NodeId) -> Option<NodeId> {
    let is_other_leader = |node: &Node<'_>| {
        let server = node.machine().and_then(Raft::as_server);
        node.id != id && server.is_some_and(|server| server.role == Role::Leader)
    };
    world.servers().find(is_other_leader).map(|node| node.id)
}
