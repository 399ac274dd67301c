//! Localised strings generated from `ring.i18n`, and their formatting helpers.

use faultscope_protocol::ring::placement::Proxy;
use faultscope_protocol::ring::{
    ChangeKind, Command, Item, Message, Note, Params, RejectReason, Reply, key_name, placement,
};

use super::query::MemberStatus;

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
    !is_preloaded(item) && item.value >= Params::MAX_KEYS as u64
}

/// Returns whether an item still has its initial value.
const fn is_preloaded(item: &Item) -> bool {
    item.stamp.writer.is_none()
}

/// Describes a batch by its only key or by its size.
fn batch_label(items: &[(u32, Item)]) -> String {
    match items {
        [(key, _)] => key_name(*key),
        _ => format!("×{}", items.len()),
    }
}
