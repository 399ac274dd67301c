//! Localised strings generated from `crdt.i18n`, and their formatting helpers.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_protocol::crdt::{
    self as protocol, Command, Item, Message, Note, Operation, Params, Refusal, Reply, Value, VersionVector,
};

use super::query::replica_index;

include!(concat!(env!("OUT_DIR"), "/crdt.rs"));

/// The texts of the diagram.
pub(super) mod view {
    include!(concat!(env!("OUT_DIR"), "/view.rs"));
}

/// Returns the name of a replica's user in every language.
pub(super) fn replica_name(replica: NodeId) -> &'static str {
    ["Alice", "Bob", "Carol"][replica_index(replica)]
}

/// Formats a value, such as `[milk, eggs]`, `3` or `"cat"`. A register is a list unless it has exactly one value.
pub(super) fn value_text(value: &Value, lang: faultscope_lab::i18n::Lang) -> String {
    let members: Vec<String> = match value {
        Value::Counter(count) => return count.to_string(),
        Value::Text(text) => return format!("\"{text}\""),
        Value::Register(values) if values.len() == 1 => return values[0].to_string(),
        Value::Register(values) => values.iter().map(ToString::to_string).collect(),
        Value::Set(items) => items.iter().map(|item| item_name(item, lang)).collect(),
    };
    format!("[{}]", members.join(", "))
}

/// Like [`value_text`], with the typographic quotation marks of a sentence.
pub(super) fn value_in_sentence(value: &Value, lang: faultscope_lab::i18n::Lang) -> String {
    match value {
        Value::Text(text) => format!("“{text}”"),
        _ => value_text(value, lang),
    }
}

/// Formats a version vector, such as `[2, 0, 1]`.
pub(super) fn version_text(version: &VersionVector) -> String {
    format!("{:?}", version.0)
}

fn tag_list(operations: &[Arc<Operation>]) -> String {
    operations.iter().map(|operation| operation.tag.to_string()).collect::<Vec<_>>().join(" ")
}
