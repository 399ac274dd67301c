//! Typed reads of the nodes' state.

use faultscope_protocol::byzantine::pbft::PbftNode;

use super::Node;

/// Returns a node's state, or what it would recover while it is down.
pub(super) fn state(node: Node<'_>) -> Option<&PbftNode> {
    node.machine().or_else(|| node.durable()?.as_ref())
}
