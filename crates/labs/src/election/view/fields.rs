//! Node state as JSON fields, for traces and the inspector.

use faultscope_protocol::election::{
    Bully, Candidate, CandidatePhase, Election, LeaderView, RandomMaxNode, Ring, Stable,
};
use serde_json::{Map, Value, json};

use crate::coordination::view::{client_state, server_state};
use crate::election::Node;
use crate::election::query::{leader_view, tie_ppm};

/// Returns a node's state as JSON fields.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let mut state = Map::new();
    let mut merge = |value: Value| {
        if let Value::Object(map) = value {
            state.extend(map);
        }
    };
    match node.machine() {
        Some(Election::Service(server)) => {
            merge(json!({ "role": "service" }));
            merge(server_state(server));
        }
        Some(machine) => {
            merge(leader_view_state(node));
            merge(match machine {
                Election::RandomMax(random_max) => random_max_state(random_max, node),
                Election::Bully(bully) => bully_state(bully),
                Election::Ring(ring) => ring_state(ring),
                Election::Candidate(candidate) => candidate_state(candidate),
                Election::Service(_) => Value::Null,
            });
        }
        None => merge(json!({ "role": null, "disk": node.durable().map(disk_state) })),
    }
    state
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
    let mut state = json!({
        "phase": candidate.step,
        "znode": candidate.znode,
        "watching": candidate.watching,
    });
    if let (Value::Object(map), Value::Object(client)) = (&mut state, client_state(&candidate.client)) {
        map.extend(client);
    }
    state
}

fn disk_state(stable: &Stable) -> Value {
    json!({
        "epoch": stable.epoch,
        "id": stable.ring_id,
        "zxid": stable.service.as_ref().map(|service| service.state.zxid),
    })
}
