//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;

use crate::two_generals::Node;

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let state = node.machine().map(|general| {
        json!({ "round": general.round, "exchanged": general.exchanged, "attacked": general.attacked })
    });
    if let Some(Value::Object(fields)) = state { fields } else { Map::new() }
}
