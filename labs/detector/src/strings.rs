//! Localised strings generated from `detector.i18n`, and their formatting functions.

use faultscope_protocol::detector::{
    Command, DetectionMethod, MembershipUpdate, Message, Note, Params, PeerStatus, Reply,
};

include!(concat!(env!("OUT_DIR"), "/detector.rs"));

/// Formats membership updates, such as `suspect n3`.
fn format_updates(updates: &[MembershipUpdate]) -> String {
    let status_name = |status| match status {
        PeerStatus::Trusted => "alive",
        PeerStatus::Suspected => "suspect",
        PeerStatus::Faulty => "faulty",
    };
    let formatted = updates.iter().map(|update| format!(" {} {}", status_name(update.status), update.member));
    formatted.collect::<Vec<_>>().join(",")
}
