//! Localised strings generated from `commit_wait.i18n`.

use faultscope_lab::units::format_scaled;
use faultscope_protocol::clocks::commit_wait::{Command, Message, Note, Params, Reply};

include!(concat!(env!("OUT_DIR"), "/commit_wait/commit_wait.rs"));

/// Formats a time in milliseconds, without a unit and with at most one decimal.
pub(super) fn millis(time_us: i64) -> String {
    let sign = if time_us <= -100 { "−" } else { "" };
    format!("{sign}{}", format_scaled(time_us.unsigned_abs() / 100, 1))
}
