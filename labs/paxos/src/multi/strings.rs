//! Localised strings generated from `multi.i18n`.

use faultscope_protocol::paxos::multi::{Command, Entry, Message, Note, Params, Reply, Value, key_name};
use faultscope_protocol::paxos::{self as protocol, Backoff};

use crate::strings::labels::ballot_number;

include!(concat!(env!("OUT_DIR"), "/multi/multi.rs"));

/// Formats a command, identically in every language.
pub(super) fn command(command: &Command, wording: faultscope_lab::i18n::Wording<'_>) -> String {
    wording.value(&format_command(command))
}

fn format_read_result(found: Option<u32>) -> String {
    found.map_or_else(|| "= ∅".to_owned(), |value| format!("= {value}"))
}
