//! Localised strings generated from `broadcast.i18n`, and their formatting helpers.

use faultscope_core::NodeId;
use faultscope_protocol::broadcast::{
    BroadcastId, Command, Dependency, Message, Note, Params, Priority, Reliability, Reply, Stamp,
};

use super::MAX_PROCESSES;
use super::query::process_index;

include!(concat!(env!("OUT_DIR"), "/broadcast.rs"));

/// Returns the name of a process in every language.
pub(super) fn process_name(process: NodeId) -> &'static str {
    ["Alice", "Bob", "Carol", "Dave"][process_index(process)]
}

/// Returns the name of a message, such as `Alice #1`.
pub(super) fn message_name(id: &BroadcastId) -> String {
    format!("{} #{}", process_name(id.sender), id.sequence)
}

/// Formats the ordering information that follows a message's id.
fn stamp_suffix(stamp: &Stamp) -> String {
    match stamp {
        Stamp::Vector(vector) => format!(" {vector:?}"),
        Stamp::Position(position) => format!(" seq={position}"),
        Stamp::None | Stamp::Proposed(_) | Stamp::Agreed(_) => String::new(),
    }
}

/// Formats an ISIS priority, such as `(2, Bob)`.
pub(super) fn priority_pair(priority: &Priority) -> String {
    format!("({}, {})", priority.number, process_name(priority.proposer))
}
