//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::recovery::{Client, RecoveryNode};

use crate::Node;
use crate::query::{format_event, phase, storage};

/// Returns a node's state as JSON fields.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let mut state = Map::new();
    let mut put = |key: &str, value: Value| drop(state.insert(key.to_owned(), value));
    match node.machine() {
        Some(RecoveryNode::Client(Client { orders, cash, queue })) => {
            put("role", json!("client"));
            put("cash", json!(cash));
            put("orders", json!(orders));
            put("queue", json!(queue.len() as u64));
            return state;
        }
        Some(RecoveryNode::Branch(branch)) => {
            put("balance", json!(branch.account.balance));
            put("paid_out", json!(branch.account.paid_out));
            put("phase", json!(phase(node, branch)));
            for (peer, link) in &branch.account.links {
                put(&format!("{peer}"), json!({ "sent": link.sent, "received": link.received }));
            }
        }
        None => {}
    }
    put("role", json!(if node.id.is_client() { "client" } else { "branch" }));
    if let Some(saved) = storage(node) {
        put("incarnation", json!(saved.incarnation));
        put("recovery_line", json!(saved.recovery_line));
        put(
            "checkpoints",
            saved.checkpoints.iter().map(|checkpoint| json!(checkpoint.restored().balance)).collect(),
        );
        let in_flight = saved.checkpoints.last().map(|checkpoint| checkpoint.channels.values().sum::<u32>());
        put("in_flight", json!(in_flight));
        put("log", saved.log.iter().map(|event| json!(format_event(event))).collect());
    }
    state
}
