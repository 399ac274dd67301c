//! Node state as JSON fields, for traces and the inspector.

use serde_json::{Map, Value};

use crate::examples::benchmark::Node;

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let received = node.machine().map_or(0, |state| state.received);
    Map::from_iter([("received".to_owned(), Value::from(received))])
}
