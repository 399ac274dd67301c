//! Localised strings generated from `recovery.i18n`, and their formatting helpers.

use faultscope_core::NodeId;
use faultscope_protocol::recovery::{CheckpointMethod, Command, Message, Note, Params, Reply};

include!(concat!(env!("OUT_DIR"), "/recovery.rs"));

/// Returns the letter of a branch: `A` for the first.
pub(super) fn branch_letter(branch: NodeId) -> String {
    ('A'..='Z').nth(usize::from(branch.number().saturating_sub(1))).unwrap_or('?').to_string()
}

/// Formats an amount of money, such as `$20`.
pub(super) fn dollars(amount: u32) -> String {
    format!("${amount}")
}
