//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::snowflake::Node::{Application, Worker};

use crate::snowflake::Node;

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    merge_fields([match node.machine() {
        Some(Application { latest, .. }) => json!({ "latest": latest.map(|id| id.to_string()) }),
        Some(Worker(worker)) => json!({
            "timestamp_ms": worker.timestamp_ms,
            "next_sequence": worker.next_sequence,
            "bound_ms": worker.bound_ms,
        }),
        None if node.id.is_client() => json!({}),
        None => json!({ "bound_ms": node.durable().copied().flatten() }),
    }])
}
