//! Member state as JSON for traces and the inspector, and queries on the global state.

use faultscope_core::NodeId;
use faultscope_core::collections::VecSet;
use faultscope_framework::lab::merge_fields;
use faultscope_protocol::detector::{DetectionMethod, Member, Note, Peer, PeerStatus};
use faultscope_sim::{Payload, Status, Step, StepKind};
use serde_json::{Map, Value, json};

use super::{Node, World};

/// Returns a member's state as JSON fields.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let Some(member) = node.machine() else {
        let generation = node.durable().map_or(0, |stable| stable.boot_count);
        return Map::from_iter([("life".to_owned(), json!(generation))]);
    };
    let method = node.params().map(|params| params.method).unwrap_or_default();
    let by_peer = |metric: fn(&Peer) -> u32| -> Map<String, Value> {
        member.peers.iter().map(|(id, peer)| (id.to_string(), json!(metric(peer)))).collect()
    };
    let value = json!({
        "life": member.generation,
        "hangs": member.hangs,
        "unplugged": member.is_unplugged,
        "trusts": peers_with_status(member, PeerStatus::Trusted),
        "suspects": peers_with_status(member, PeerStatus::Suspected),
        "mistakes": member.peers.values().map(|peer| peer.mistakes).sum::<u32>(),
        "lives": by_peer(|peer| peer.generation),
    });
    let method_fields = match method {
        DetectionMethod::Heartbeat => json!({}),
        DetectionMethod::Ping => json!({ "missed": by_peer(|peer| peer.checks.count_ones()) }),
        DetectionMethod::Phi => json!({ "phi_tenths": by_peer(|peer| peer.arrivals.phi / 100) }),
        DetectionMethod::Swim => json!({
            "faulty": peers_with_status(member, PeerStatus::Faulty),
            "incarnation": member.swim.incarnation,
            "doubts": member.swim.health,
            "asks": member.swim.probe.map(|probe| probe.target),
        }),
    };
    merge_fields([value, method_fields])
}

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

/// Returns the number of suspected members.
pub(super) fn suspected_count(world: World<'_>) -> u64 {
    let mut suspects = VecSet::new();
    for id in healthy_members(world).flat_map(|(_, member)| suspected_or_faulty_peers(member)) {
        suspects.insert(id);
    }
    world.servers().filter(|node| suspects.contains(&node.id)).count() as u64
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
