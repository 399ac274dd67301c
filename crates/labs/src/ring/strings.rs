//! Localised strings generated from `ring.i18n`, and their formatting helpers.

use faultscope_protocol::ring::{
    ChangeKind, Command, Item, Message, Note, Params, Phase, RejectReason, Reply,
};

use super::MemberStatus;

include!(concat!(env!("OUT_DIR"), "/ring/ring.rs"));

/// Returns the name of the command that causes a change.
pub(super) const fn change_name(kind: ChangeKind) -> &'static str {
    match kind {
        ChangeKind::Join => "join",
        ChangeKind::Leave => "leave",
        ChangeKind::Remove => "remove",
    }
}

/// Returns whether a value appears to have been written manually. Preloaded values and the workload's counter
/// values are smaller.
pub(super) const fn is_manual_write(item: &Item) -> bool {
    item.value >= Params::MAX_KEYS as u64
}

/// Formats a number with commas as thousands separators.
pub(super) fn format_thousands(number: u64) -> String {
    let digits = number.to_string();
    let mut grouped = String::with_capacity(digits.len() + digits.len() / 3);
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            grouped.push(',');
        }
        grouped.push(digit);
    }
    grouped
}
