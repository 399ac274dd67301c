//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::sessions::Sessions;

use crate::sessions::{Node, query};

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let state = match query::state(node) {
        Some(Sessions::Client(client)) => json!({
            "busy": client.pending.is_some(),
            "reads": client.reads,
            "writes": client.writes,
            "result": client.result,
        }),
        Some(Sessions::Replica(replica)) => json!({
            "applied": replica.applied,
            "received": replica.received,
            "held_back": replica.log.iter().filter(|write| replica.is_unapplied(write)).count(),
        }),
        None => Value::Null,
    };
    if let Value::Object(fields) = state { fields } else { Map::new() }
}
