//! Typed reads of the replicas' state.

use faultscope_core::NodeId;
use faultscope_protocol::crdt::{Note, Operation, REPLICAS, Replica, VersionVector};

use super::{Node, Step};

/// Returns the index of a replica in [`REPLICAS`].
pub(super) fn replica_index(replica: NodeId) -> usize {
    usize::from(replica.number()).clamp(1, REPLICAS.len()) - 1
}

/// Returns a replica's in-memory state, or its durable state if it is down.
pub(super) fn current_state(node: Node<'_>) -> Option<&Replica> {
    node.machine().or_else(|| durable_state(node))
}

/// Returns the state on a replica's disk, or `None` before its first write. An update takes effect when it is written.
pub(super) fn durable_state(node: Node<'_>) -> Option<&Replica> {
    node.durable()?.as_ref()
}

/// Returns the updates on a replica's disk.
pub(super) fn durable_version(node: Node<'_>) -> VersionVector {
    durable_state(node).map(|replica| replica.state.version).unwrap_or_default()
}

/// Returns the local edits that became durable in `step`.
pub(super) fn edits(step: Step<'_>) -> impl Iterator<Item = &Operation> {
    step.notes().filter_map(|note| match note {
        Note::Edited { operation, .. } => Some(operation),
        _ => None,
    })
}
