//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::{self, Data, Item};

use crate::Node;
use crate::query::current_state;

/// Serialises a replica's state, from disk if it is down.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let Some(replica) = current_state(node) else { return Map::new() };
    let value: Value = match replica.state.value() {
        crdt::Value::Set(items) => items.iter().map(|item| item.id()).collect::<Vec<_>>().join(" ").into(),
        crdt::Value::Counter(count) => count.into(),
        crdt::Value::Register(values) if values.len() == 1 => values[0].into(),
        crdt::Value::Register(values) => {
            values.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ").into()
        }
        crdt::Value::Text(text) => text.into(),
    };
    let tombstones = match &replica.state.data {
        Data::TaggedSet(set) => set.elements.iter().filter(|element| element.is_removed).count(),
        Data::Text(text) => text.characters.len() - text.visible().count(),
        _ => 0,
    };
    let mut fields = json!({
        "value": value,
        "version": replica.state.version.0,
        "updates": replica.state.version.total(),
        "tombstones": tombstones as u64,
        "early": replica.early.len() as u64,
    });
    match &replica.state.data {
        Data::TaggedSet(set) => {
            for item in Item::ALL {
                fields["live_tags"][item.id()] = (set.live_tags(item).count() as u64).into();
            }
        }
        Data::Counter { increments, decrements } => {
            fields["increments"] = json!(increments.0);
            fields["decrements"] = json!(decrements.0);
        }
        _ => {}
    }
    fields.as_object().cloned().unwrap_or_default()
}
