//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::logical::Timestamp;

use crate::Node;

/// Serialises a process's clock, from disk if it is down.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let Some(process) = node.machine().or_else(|| node.durable()?.as_ref()) else { return Map::new() };
    let mut value = match process.clock {
        Timestamp::Lamport(lamport) => json!({ "lamport": lamport }),
        Timestamp::Vector { lamport, vector } => json!({ "lamport": lamport, "vector": vector }),
        Timestamp::Hybrid { time_ms, counter } => json!({ "time_ms": time_ms, "counter": counter }),
        Timestamp::Wall(time_us) => json!({ "time_us": time_us }),
    };
    value["timestamp"] = process.clock.to_string().into();
    value.as_object().cloned().unwrap_or_default()
}
