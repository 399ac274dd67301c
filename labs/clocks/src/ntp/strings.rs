//! Localised strings generated from `ntp.i18n`.

use faultscope_lab::fill;
use faultscope_lab::units::format_scaled;
use faultscope_protocol::clocks::ntp::{Command, Correction, Message, Note, Params, Reply};

include!(concat!(env!("OUT_DIR"), "/ntp/ntp.rs"));

/// Formats a time in milliseconds, to at most one decimal and without the unit.
pub(super) fn millis(time_us: i64) -> String {
    let tenths = (time_us.unsigned_abs() + 50) / 100;
    format!("{}{}", if time_us < 0 && tenths > 0 { "−" } else { "" }, format_scaled(tenths, 1))
}

/// Describes a clock that is `offset_us` behind the server's.
pub(super) fn offset(offset_us: i64, lang: faultscope_lab::i18n::Lang) -> String {
    let text = if offset_us > 0 { BEHIND } else { AHEAD };
    if offset_us == 0 { IN_SYNC.get(lang).to_owned() } else { with_millis(text, offset_us.abs(), lang) }
}

/// Fills the placeholder `ms` of `text`.
pub(super) fn with_millis(
    text: faultscope_lab::i18n::LocalizedText,
    time_us: i64,
    lang: faultscope_lab::i18n::Lang,
) -> String {
    fill!(text, lang, ms = millis(time_us))
}
