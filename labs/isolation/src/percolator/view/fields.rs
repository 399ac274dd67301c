//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::percolator::{ORACLE, Percolator, ROWS};

use crate::percolator::{Node, query};

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let state = match node.machine() {
        Some(Percolator::Client(client)) => json!({
            "busy": client.is_busy(),
            "stages_done": client.transaction.stages_done,
            "start_ts": client.transaction.start_ts,
            "commit_ts": client.transaction.commit_ts,
            "balances": client.transaction.balances,
            "ending": client.transaction.ending,
        }),
        _ if node.id == ORACLE => json!({ "latest_ts": query::latest_ts(node) }),
        _ if ROWS.contains(&node.id) => {
            let row = query::row(node);
            json!({ "data": row.data, "lock": row.lock, "write": row.write, "rollback_ts": row.rollback_ts })
        }
        _ => Value::Null,
    };
    if let Value::Object(fields) = state { fields } else { Map::new() }
}
