//! A general's state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;

use crate::{Node, strings};

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let (Some(general), Some(params)) = (node.machine(), node.params()) else { return Map::new() };
    let (instance, is_traitor) = (&general.instance, params.is_traitor(node.id));
    let state = json!({
        "traitor": is_traitor,
        "instance": instance.id.number,
        "running": instance.is_running,
        "heard": Value::from_iter(instance.heard.iter().map(strings::chain)),
        "decision": instance.decision,
        "tactics": is_traitor.then(|| json!({ "random": general.is_random, "tell": general.tactics })),
    });
    if let Value::Object(fields) = state { fields } else { Map::new() }
}
