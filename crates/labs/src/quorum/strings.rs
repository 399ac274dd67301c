//! Localised strings generated from `quorum.i18n`.

use faultscope_protocol::quorum::{Command, Message, Note, Reply};

use super::state::{format_items, format_value};

include!(concat!(env!("OUT_DIR"), "/quorum/quorum.rs"));

/// Formats the first four hexadecimal digits of a hash.
fn short_hash(hash: &u32) -> String {
    format!("{:04x}", hash >> 16)
}
