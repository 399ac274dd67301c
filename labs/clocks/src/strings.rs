//! Localised strings generated from `clocks.i18n`, and their formatting helpers.

use faultscope_core::NodeId;
use faultscope_protocol::clocks::logical::{
    Command, EventKind, FuturePolicy, MAX_PROCESSES, Message, Note, OverflowPolicy, Params, Reply,
    process_index,
};

include!(concat!(env!("OUT_DIR"), "/clocks.rs"));

/// Returns the letter that names a process in every language.
pub(super) fn process_name(process: NodeId) -> &'static str {
    ["A", "B", "C", "D"][process_index(process)]
}
