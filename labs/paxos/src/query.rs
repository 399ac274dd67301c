//! Typed reads of the nodes' state, shared by the properties, the view and the experiments.

use faultscope_protocol::paxos::{ByInstance, InstanceState, LEARNER, PROPOSER, Paxos, Rule};

use super::Node;

/// Returns an acceptor's durable slots, or its in-memory slots in the variant that persists nothing.
pub(super) fn durable_slots(node: Node<'_>) -> Option<&ByInstance<InstanceState>> {
    match node.machine() {
        Some(Paxos::Acceptor(acceptor)) if !is_writing(node) || is_volatile(node) => Some(&acceptor.slots),
        Some(Paxos::Acceptor(_)) | None => node.durable().map(|stable| &stable.slots),
        Some(_) => None,
    }
}

/// Returns whether the node has a forced write pending.
pub(super) fn is_writing(node: Node<'_>) -> bool {
    node.pending_writes().any(|write| write.force)
}

fn is_volatile(node: Node<'_>) -> bool {
    node.params().is_some_and(|params| !params.is_enabled(Rule::StableStorage))
}

/// Returns the value of a node's `role` field, in both protocols.
pub(super) fn role_key(node: &faultscope_sim::Node) -> &'static str {
    match node.role() {
        _ if node.id.is_client() => "client",
        PROPOSER => "proposer",
        LEARNER => "learner",
        _ => "acceptor",
    }
}
