//! Localised strings generated from `ring.i18n`, and their formatting helpers.

use faultscope_protocol::ring::placement::Proxy;
use faultscope_protocol::ring::{
    self as protocol, ChangeKind, Command, Item, Message, Note, Params, RejectReason, Reply, key_name,
};

use super::query::MemberStatus;

include!(concat!(env!("OUT_DIR"), "/ring.rs"));

/// Returns the name of the command that causes a change.
pub(super) const fn change_name(kind: ChangeKind) -> &'static str {
    match kind {
        ChangeKind::Join => "join",
        ChangeKind::Add { .. } => "add",
        ChangeKind::Move { .. } => "move",
        ChangeKind::Leave => "leave",
        ChangeKind::Remove => "remove",
        ChangeKind::Split { .. } => "split",
    }
}

/// Returns whether a change is the split of a range.
const fn is_split(kind: &ChangeKind) -> bool {
    matches!(kind, ChangeKind::Split { .. })
}

/// Returns whether an item still has its initial value.
pub(super) const fn is_preloaded(item: &Item) -> bool {
    item.stamp.writer.is_none()
}

/// Describes a batch by its only key or by its size.
fn batch_label(items: &[(u32, Item)]) -> String {
    match items {
        [(key, _)] => key_name(*key),
        _ => format!("×{}", items.len()),
    }
}
