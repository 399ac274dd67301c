//! Typed reads of the nodes' state, shared by the properties and the view.

use faultscope_core::collections::PersistentMap;
use faultscope_protocol::queue::work_queue::{QueuedMessage, Stable, WorkQueueNode};

use super::Node;

/// Returns the broker's queue, from disk if the broker is down.
pub(super) fn queued_messages(node: Node<'_>) -> Option<&PersistentMap<u64, QueuedMessage>> {
    match (node.machine(), node.durable()) {
        (Some(WorkQueueNode::Broker(broker)), _) => Some(&broker.items),
        (None, Some(Stable::Broker(items, _))) => Some(items),
        _ => None,
    }
}

/// Returns the number of the broker's queued messages that are on its disk.
pub(super) fn flushed_count(node: Node<'_>) -> usize {
    match (queued_messages(node), node.durable()) {
        (Some(items), Some(Stable::Broker(_, next))) => items.len() - items.range(*next..u64::MAX).count(),
        _ => 0,
    }
}
