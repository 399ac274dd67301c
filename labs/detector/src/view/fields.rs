//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::{DetectionMethod, Peer, PeerStatus};

use crate::query::{peers_with_status, suspected_or_faulty_peers};
use crate::{Node, World};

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

/// Returns some fields that include `key`. The narrator asks every member whether it hangs, and the others grow with the cluster.
pub(super) fn partial_state(node: Node<'_>, key: &str) -> Map<String, Value> {
    match node.machine() {
        Some(member) if key == "hangs" || key == "unplugged" => {
            merge_fields([json!({ "hangs": member.hangs, "unplugged": member.is_unplugged })])
        }
        _ => state(node),
    }
}

/// Returns the members whose process has stopped, and those that a running member suspects.
pub(super) fn summary(world: World<'_>) -> Map<String, Value> {
    let is_running =
        |node: &Node<'_>| node.status == Status::Up && node.machine().is_some_and(|it| !it.hangs);
    let stopped: Vec<NodeId> = world.servers().filter(|node| !is_running(node)).map(|node| node.id).collect();
    let mut suspected = VecSet::new();
    for id in world.servers().filter(is_running).filter_map(Node::machine).flat_map(suspected_or_faulty_peers)
    {
        suspected.insert(id);
    }
    merge_fields([json!({ "stopped": stopped, "suspected": suspected })])
}
