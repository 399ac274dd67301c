//! Typed reads of the nodes' state, shared by the properties and the view.

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::{Member, Note, PeerStatus};
use faultscope_sim::{Payload, Step};

use super::World;

/// Returns the peers to which `member` assigns the given status.
pub(super) fn peers_with_status(member: &Member, status: PeerStatus) -> Vec<NodeId> {
    member.peers.iter().filter(|(_, peer)| peer.status == status).map(|(id, _)| *id).collect()
}

/// Returns the members that are not crashed, hung or unplugged.
pub(super) fn healthy_members(world: World<'_>) -> impl Iterator<Item = (NodeId, &Member)> {
    let members = world.servers().filter(|node| node.status != Status::Down);
    let members = members.filter_map(|node| Some((node.id, node.machine()?)));
    members.filter(|(_, member)| !member.hangs && !member.is_unplugged)
}

/// Iterates over the peers that `member` suspects or has declared faulty.
pub(super) fn suspected_or_faulty_peers(member: &Member) -> impl Iterator<Item = NodeId> {
    member.peers.iter().filter(|(_, peer)| peer.status != PeerStatus::Trusted).map(|(id, _)| *id)
}

/// Returns whether `step` may have changed who is healthy or whom a member trusts. Members record a note for
/// every status change, so a message or timer without one changes nothing.
pub(super) fn may_change_suspicions(step: &Step) -> bool {
    let is_change =
        |note: &Note| matches!(note, Note::Suspects { .. } | Note::Trusts { .. } | Note::Buried { .. });
    step.notes.iter().filter_map(Payload::get).any(is_change)
        || !matches!(step.kind, StepKind::Deliver | StepKind::Timer | StepKind::Lost)
}
