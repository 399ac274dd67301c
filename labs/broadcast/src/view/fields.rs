//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;

use crate::Node;
use crate::query::current_state;

/// Serialises a process's state, from disk if it is down.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let Some(process) = current_state(node) else { return Map::new() };
    let log: Vec<String> = process.queue.log.iter().map(ToString::to_string).collect();
    let value = json!({
        "sent": process.sent,
        "delivered": process.queue.delivered,
        "held_back": process.queue.held_back().count() as u64,
        "log": log.join(" "),
        "unacknowledged": process.unacknowledged.len() as u64,
    });
    value.as_object().cloned().unwrap_or_default()
}
