//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::{DetectionMethod, Peer, PeerStatus};

use crate::Node;
use crate::query::peers_with_status;

/// Returns a member's state as JSON fields.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let Some(member) = node.machine() else {
        let generation = node.durable().map_or(0, |stable| stable.boot_count);
        return Map::from_iter([("generation".to_owned(), json!(generation))]);
    };
    let method = node.params().map(|params| params.method).unwrap_or_default();
    let by_peer = |metric: fn(&Peer) -> u32| -> Map<String, Value> {
        member.peers.iter().map(|(id, peer)| (id.to_string(), json!(metric(peer)))).collect()
    };
    let value = json!({
        "generation": member.generation,
        "hangs": member.hangs,
        "unplugged": member.is_unplugged,
        "trusts": peers_with_status(member, PeerStatus::Trusted),
        "suspects": peers_with_status(member, PeerStatus::Suspected),
        "mistakes": member.peers.values().map(|peer| peer.mistakes).sum::<u32>(),
        "peer_generations": by_peer(|peer| peer.generation),
    });
    let method_fields = match method {
        DetectionMethod::Heartbeat => json!({}),
        DetectionMethod::Ping => json!({ "missed_pings": by_peer(|peer| peer.checks.count_ones()) }),
        DetectionMethod::Phi => json!({ "phi_tenths": by_peer(|peer| peer.arrivals.phi / 100) }),
        DetectionMethod::Swim => json!({
            "faulty": peers_with_status(member, PeerStatus::Faulty),
            "incarnation": member.swim.incarnation,
            "local_health": member.swim.health,
            "probe_target": member.swim.probe.map(|probe| probe.target),
        }),
    };
    merge_fields([value, method_fields])
}
