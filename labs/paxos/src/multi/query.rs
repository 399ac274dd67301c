//! Typed reads of the nodes' state, shared by the properties, the view and the experiments.

use faultscope_protocol::paxos::Ballot;
use faultscope_protocol::paxos::multi::{BySlot, MultiPaxosNode, Vote};

use super::Node;

/// Returns an acceptor's promise and votes, taken from disk while it is down or a forced write is pending.
pub(super) fn durable_acceptor_state(node: Node<'_>) -> Option<(Option<Ballot>, &BySlot<Vote>)> {
    // Evaluated only for acceptors, because proposers and learners can have a long queue of unforced writes.
    let is_writing = || node.pending_writes().any(|write| write.force);
    match node.machine() {
        Some(MultiPaxosNode::Acceptor(acceptor)) if !is_writing() => {
            Some((acceptor.promised, &acceptor.accepted))
        }
        Some(MultiPaxosNode::Acceptor(_)) | None => {
            node.durable().map(|stable| (stable.promised, &stable.accepted))
        }
        Some(_) => None,
    }
}
