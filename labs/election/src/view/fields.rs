//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::coordination::view::{client_state, server_state};
use faultscope_protocol::election::{
    Bully, Candidate, CandidatePhase, Election, LeaderView, RandomMaxNode, Ring, Stable,
};

use crate::Node;
use crate::query::{leader_view, tie_ppm};

/// Returns a node's state as JSON fields.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let own_fields = match node.machine() {
        Some(Election::RandomMax(random_max)) => random_max_state(random_max, node),
        Some(Election::Bully(bully)) => bully_state(bully),
        Some(Election::Ring(ring)) => ring_state(ring),
        Some(Election::Candidate(candidate)) => candidate_state(candidate),
        Some(Election::Service(server)) => {
            return merge_fields([json!({ "role": "service" }), server_state(server)]);
        }
        None => return merge_fields([json!({ "role": null, "disk": node.durable().map(disk_state) })]),
    };
    merge_fields([leader_view_state(node), own_fields])
}

fn leader_view_state(node: Node<'_>) -> Value {
    let Some(view) = leader_view(node) else { return Value::Null };
    json!({ "role": role_name(node, view), "leader": view.leader, "epoch": view.epoch })
}

fn role_name(node: Node<'_>, view: LeaderView) -> &'static str {
    let follows = view.leader.is_some_and(|leader| leader != node.id);
    let is_settled = match node.machine() {
        Some(Election::Candidate(candidate)) => candidate.step == CandidatePhase::Following,
        _ => true,
    };
    match view.is_leader {
        true => "leader",
        false if follows && is_settled => "follower",
        false => "candidate",
    }
}

fn random_max_state(random_max: &RandomMaxNode, node: Node<'_>) -> Value {
    let probability = node.params().and_then(|params| tie_ppm(params.participants, params.numbers));
    json!({
        "number": random_max.number,
        "peer_numbers": random_max.heard.iter().map(|(id, number)| (id.to_string(), json!(number))).collect::<Map<_, _>>(),
        "decided": random_max.has_decided,
        "tie_ppm": probability,
    })
}

fn bully_state(bully: &Bully) -> Value {
    json!({ "phase": bully.phase })
}

fn ring_state(ring: &Ring) -> Value {
    json!({ "id": ring.id, "participant": ring.takes_part })
}

fn candidate_state(candidate: &Candidate) -> Value {
    let fields = json!({ "phase": candidate.step, "znode": candidate.znode, "watching": candidate.watching });
    merge_fields([fields, client_state(&candidate.client)]).into()
}

fn disk_state(stable: &Stable) -> Value {
    json!({
        "epoch": stable.epoch,
        "id": stable.ring_id,
        "zxid": stable.service.as_ref().map(|service| service.state.zxid),
    })
}
