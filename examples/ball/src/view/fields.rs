//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;

use crate::Node;

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let player = node.machine().map(|player| json!(player));
    player.and_then(|player| player.as_object().cloned()).unwrap_or_default()
}
