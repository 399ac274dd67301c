//! The summary of each node: its role, its term and the end of its log.

use faultscope_lab::appearance::LogCell;
use faultscope_lab::prelude::*;
use faultscope_lab_shared::raft_diagram::{self, term_label};
use faultscope_protocol::raft::{Client, Log, Params, Role, Rule, Server, Stable};

use super::history::RaftHistory;
use super::log::entry_chip;
use super::tally::Tally;
use crate::query::is_writing;
use crate::strings::{self, timer_name};
use crate::{Node, World};

/// Returns each server's term, using the durable term for crashed servers.
pub(super) fn terms(world: World<'_>) -> impl Iterator<Item = u64> {
    world.servers().map(|node| match node.machine() {
        Some(raft) => raft.as_server().map_or(0, |server| server.current_term),
        None => node.durable().map_or(0, |stable| stable.current_term),
    })
}

/// The persistent part of a server's state.
pub(super) struct DurableState {
    pub(super) term: u64,
    pub(super) voted_for: Option<NodeId>,
    pub(super) log: Log,
}

pub(super) fn durable_state(node: Node<'_>, server: &Server) -> DurableState {
    if !is_writing(node) {
        return DurableState {
            term: server.current_term,
            voted_for: server.voted_for,
            log: server.log.clone(),
        };
    }
    let disk = node.durable().cloned().unwrap_or_default();
    // In the variant that never persists votes, the in-memory vote applies until a crash.
    let is_vote_volatile = node.params().is_some_and(|params| !params.is_enabled(Rule::PersistentVote));
    let uses_memory_vote = is_vote_volatile && disk.current_term == server.current_term;
    let voted_for = if uses_memory_vote { server.voted_for } else { disk.voted_for };
    DurableState { term: disk.current_term, voted_for, log: disk.log }
}

pub(super) const fn shown_role(server: &Server) -> raft_diagram::Role {
    match server.role {
        Role::Follower => raft_diagram::Role::Follower,
        Role::PreCandidate => raft_diagram::Role::PreCandidate,
        Role::Candidate => raft_diagram::Role::Candidate,
        Role::Leader => raft_diagram::Role::Leader,
    }
}

pub(super) fn server_appearance(
    world: World<'_>,
    node: Node<'_>,
    server: &Server,
    wording: Wording<'_>,
) -> NodeAppearance {
    let lang = wording.lang;
    let role = shown_role(server);
    let durable = node.durable().map_or(0, |stable| stable.log.last_index());
    let (remark, severity) = match Tally::new(world, &RaftHistory::default(), node.id, server) {
        _ if is_non_member(world, node.id) => (strings::NOT_A_MEMBER.get(lang).to_owned(), Severity::Normal),
        Some(tally) => tally.status(lang),
        None => (follower_status(server, wording), Severity::Normal),
    };
    NodeAppearance {
        epoch: server.current_term,
        epoch_label: term_label(server.current_term),
        outline: role.outline(),
        role: role.title().get(lang).to_owned(),
        remark,
        severity,
        cells: cells(node, &server.log, server.commit_index.min(durable)),
        earlier_cells: hidden_entry_count(&server.log),
        commit_bar: Some(server.commit_index as usize),
        timer_arc: Some(timer_name::ELECTION_TIMEOUT),
        ..NodeAppearance::default()
    }
}

/// Returns whether no other live server counts `id` as a member. The server's own view is ignored, because it
/// may never learn of its removal, unless the others are all behind it and may not know that it has joined.
pub(super) fn is_non_member(world: World<'_>, id: NodeId) -> bool {
    let others = world.servers().filter(|node| node.id != id);
    let others = others.filter(|node| node.params().is_some_and(Params::allows_membership_changes));
    let states = Vec::from_iter(others.filter_map(|node| node.machine()?.as_server()));
    let end = |server: &Server| (server.log.last_term(), server.log.last_index());
    let own = world.node(id).and_then(|node| node.machine()?.as_server());
    let own_end = own.filter(|server| server.config.voters().contains(id)).map(end);
    states.iter().any(|server| Some(end(server)) >= own_end)
        && states.iter().all(|server| !server.config.voters().contains(id))
}

pub(super) fn follower_status(server: &Server, wording: Wording<'_>) -> String {
    match (server.leader_id, server.voted_for) {
        (Some(leader), _) => fill!(strings::FOLLOWS, wording, n = leader),
        (None, Some(voted)) => fill!(strings::VOTED, wording, n = voted),
        (None, None) if server.current_term > 0 => strings::NOT_VOTED.get(wording.lang).to_owned(),
        (None, None) => strings::NO_LEADER.get(wording.lang).to_owned(),
    }
}

fn hidden_entry_count(log: &Log) -> usize {
    (log.last_index() as usize).saturating_sub(MAX_VISIBLE_CELLS).max(log.snapshot_index() as usize)
}

/// Returns the indexes of the displayed entries.
fn visible_indexes(log: &Log) -> impl Iterator<Item = u64> {
    hidden_entry_count(log) as u64 + 1..=log.last_index()
}

fn cells(node: Node<'_>, log: &Log, commit_index: u64) -> Vec<LogCell> {
    visible_indexes(log)
        .filter_map(|index| Some((index, log.get(index)?)))
        .map(|(index, entry)| LogCell {
            label: entry_chip(node.params(), index, entry).label,
            epoch: entry.term,
            is_tentative: index > commit_index,
        })
        .collect()
}

pub(super) fn crashed_appearance(node: Node<'_>, stable: &Stable) -> NodeAppearance {
    NodeAppearance {
        epoch: stable.current_term,
        cells: cells(node, &stable.log, 0),
        earlier_cells: hidden_entry_count(&stable.log),
        ..NodeAppearance::default()
    }
}

pub(super) fn client_appearance(client: &Client, wording: Wording<'_>) -> NodeAppearance {
    let request = client.call.map(|call| strings::command(&call.command, wording)).unwrap_or_default();
    let is_retrying = client.call.is_some_and(|call| call.attempts > call.hints_followed + 1);
    NodeAppearance {
        role: strings::CLIENT.get(wording.lang).to_owned(),
        remark: if is_retrying { fill!(strings::RETRYING, wording.lang, request) } else { request },
        severity: if is_retrying { Severity::Warn } else { Severity::Normal },
        timer_arc: Some(timer_name::CLIENT_RETRY),
        ..NodeAppearance::default()
    }
}
