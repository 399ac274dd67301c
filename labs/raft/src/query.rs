//! Typed reads of the servers' state: the leader, its election and pending writes.

use faultscope_lab::prelude::*;
use faultscope_protocol::raft::{Message, Note, Role};

use super::{Node, Step, World};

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

/// Returns whether the node has a forced write pending.
pub(super) fn is_writing(node: Node<'_>) -> bool {
    node.pending_writes().any(|write| write.force)
}
