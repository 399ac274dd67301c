//! Localised strings generated from `quorum.i18n`.

use faultscope_protocol::quorum::{Command, MAX_KEYS, Message, Note, Params, Records, Reply, Versioning};

include!(concat!(env!("OUT_DIR"), "/quorum.rs"));

/// Formats the first four hexadecimal digits of a hash.
fn short_hash(hash: &u32) -> String {
    format!("{:04x}", hash >> 16)
}

/// Formats a value as `7`, a cart as `6+7`, siblings as `6 | 7`, and no value as `–`.
pub(super) fn format_value(records: &Records) -> String {
    let siblings: Vec<String> = records.iter().map(|record| format_items(&record.items)).collect();
    if siblings.is_empty() { format_items(&[]) } else { siblings.join(" | ") }
}

/// Formats a cart as `6+7`, or `–` if it is empty.
pub(super) fn format_items(items: &[u32]) -> String {
    let items: Vec<String> = items.iter().map(u32::to_string).collect();
    if items.is_empty() { "–".to_owned() } else { items.join("+") }
}
