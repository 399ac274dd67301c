//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;

use crate::commit_wait::Node;

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let state = node.machine().map(|server| {
        json!({ "timestamp_us": server.timestamp_us, "waiting": server.is_waiting, "commits": server.commits })
    });
    state.and_then(|state| state.as_object().cloned()).unwrap_or_default()
}
