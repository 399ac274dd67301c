//! The one-line summary of a member, and its host's fault status.

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::{NodeAppearance, Severity};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_protocol::detector::PeerStatus;
use faultscope_sim::Status;

use super::{Node, strings};

/// The largest number of members that are listed by id rather than counted.
const MAX_LISTED: usize = 3;

pub(super) fn appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    let role = strings::MEMBER.get(lang).to_owned();
    let Some(member) = node.machine() else { return NodeAppearance { role, ..NodeAppearance::default() } };
    let distrusted = member.peers.iter().filter(|(_, peer)| peer.status != PeerStatus::Trusted);
    let suspects: Vec<NodeId> = distrusted.map(|(id, _)| *id).collect();
    let (remark, severity) = match host_fault(node) {
        Some((fault, severity)) => (fault.get(lang).to_owned(), severity),
        None if suspects.is_empty() => (strings::TRUSTS_ALL.get(lang).to_owned(), Severity::Normal),
        None => (list_or_count(&suspects, strings::SUSPECTS, strings::SUSPECTS_MANY, lang), Severity::Warn),
    };
    NodeAppearance { role, remark, severity, ..NodeAppearance::default() }
}

/// Returns the label and severity of the fault on a member's host, if there is one.
pub(super) fn host_fault(node: Node<'_>) -> Option<(LocalizedText, Severity)> {
    match node.machine() {
        None if node.status == Status::Down => Some((strings::CRASHED, Severity::Danger)),
        _ if node.status == Status::Paused => Some((strings::FROZEN, Severity::Warn)),
        Some(member) if member.hangs => Some((strings::HUNG, Severity::Danger)),
        Some(member) if member.is_unplugged => Some((strings::UNPLUGGED, Severity::Danger)),
        _ => None,
    }
}

/// Fills `few` with the ids as `{who}` or, if there are too many, `many` with their `{count}`.
pub(super) fn list_or_count(ids: &[NodeId], few: LocalizedText, many: LocalizedText, lang: Lang) -> String {
    if ids.len() > MAX_LISTED {
        return many.fill(lang, &[("count", &ids.len().to_string())]);
    }
    few.fill(lang, &[("who", &ids.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", "))])
}
