//! Typed reads of the servers' state: the leader, its election and pending writes.

use faultscope_lab::prelude::*;
use faultscope_protocol::raft::{Entry, InitialState, Log, LogOperation, Message, Note, Params, Role};

use super::{Node, Step, World};

/// The number of entries before the newest among which [`first_copy_index`] searches.
const SEARCHED_ENTRIES: u64 = 16;

/// Returns the running leader with the highest term, and that term.
pub fn leader(world: World<'_>) -> Option<(NodeId, u64)> {
    let up = world.servers().filter(|node| node.status == Status::Up);
    let leaders = up.filter_map(|node| {
        let server = node.machine()?.as_server()?;
        (server.role == Role::Leader).then_some((node.id, server.current_term))
    });
    leaders.max_by_key(|&(_, term)| term)
}

/// Returns the winner and term of an election won in `step`.
pub fn election_winner(world: World<'_>, step: Step<'_>) -> Option<(NodeId, u64)> {
    let node = step.node.filter(|_| step.notes().any(|note| matches!(note, Note::BecameLeader { .. })))?;
    Some((node, world.node(node)?.machine()?.as_server()?.current_term))
}

/// Returns the recipient, leader and term of an AppendEntries delivered in `step`, including heartbeats.
pub fn delivered_append_entries(step: Step<'_>) -> Option<(NodeId, NodeId, u64)> {
    if step.kind != StepKind::Deliver {
        return None;
    }
    match step.message_body()? {
        Message::AppendEntries { term, leader_id, .. } => Some((step.node?, *leader_id, *term)),
        _ => None,
    }
}

/// Returns whether every running server is in `term` and knows its leader. A server in a later term has
/// rejected that leader.
pub fn is_leader_established(world: World<'_>, term: u64) -> bool {
    let up = world.servers().filter(|node| node.status == Status::Up);
    let mut servers = up.filter_map(|node| node.machine()?.as_server());
    servers.all(|server| server.current_term == term && server.leader_id.is_some())
}

/// Returns a server's current term, or `None` if it is down.
pub fn current_term(world: World<'_>, node: NodeId) -> Option<u64> {
    Some(world.node(node)?.machine()?.as_server()?.current_term)
}

/// Returns the index of an earlier entry with the same client request as the newest. A retry at a new leader causes that.
pub(super) fn first_copy_index(log: &Log) -> Option<u64> {
    let last_index = log.last_index();
    let op = log.get(last_index)?.op;
    op.session().filter(|(client, _)| client.is_client())?;
    (last_index.saturating_sub(SEARCHED_ENTRIES).max(1)..last_index)
        .find(|&index| log.get(index).is_some_and(|entry| entry.op == op))
}

/// Returns whether the node has a forced write pending.
pub(super) fn is_writing(node: Node<'_>) -> bool {
    node.pending_writes().any(|write| write.force)
}

/// Returns the entry at an index of a setup's log.
pub(super) fn initial_entry(state: &InitialState, index: u64) -> Option<Entry> {
    let term = *state.entry_terms.get(index.checked_sub(1)? as usize)?;
    (term > 0).then_some(Entry { term: term.into(), op: LogOperation::Noop })
}

/// Returns whether an entry comes from a setup. Such entries differ only in their terms, and are no leader's no-op.
pub(super) fn is_initial(params: Option<&Params>, index: u64, entry: &Entry) -> bool {
    params.is_some_and(|params| {
        params.initial_states.iter().any(|state| initial_entry(state, index).as_ref() == Some(entry))
    })
}
