//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::work_queue::{WORKER, WorkQueueNode};

use crate::work_queue::Node;
use crate::work_queue::query::{flushed_count, queued_messages};

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let value = match node.machine() {
        Some(WorkQueueNode::Worker(worker)) => json!({
            "role": "worker",
            "prefetched": worker.held.iter().map(|it| it.2).collect::<Vec<_>>(),
            "processed": worker.processed,
            "connection": worker.connection,
        }),
        Some(WorkQueueNode::Publisher(publisher)) => json!({
            "role": "publisher",
            "unconfirmed": publisher.unconfirmed.iter().map(|it| it.1).collect::<Vec<_>>(),
        }),
        None if node.id.is_client() => json!({ "role": "publisher" }),
        None if node.role() == WORKER => json!({ "role": "worker" }),
        broker => json!({
            "role": "broker",
            "queue": queued_messages(node).map(|items| items.values().map(|item| item.value).collect::<Vec<_>>()),
            "on_disk": flushed_count(node) as u64,
            "dropped": if let Some(WorkQueueNode::Broker(broker)) = broker { broker.dropped } else { 0 },
        }),
    };
    merge_fields([value])
}
