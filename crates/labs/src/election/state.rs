//! Node state as shown in traces and in the inspector.
//!
//! `role` is leader, follower, candidate or service. A node is not shown as leader until its epoch is
//! durable, because until then it has announced nothing and a crash could undo the election.

use faultscope_core::NodeId;
use faultscope_protocol::election::{
    Bully, Candidate, CandidatePhase, Election, LeaderView, RandomMaxNode, Ring, Stable,
};
use serde_json::{Map, Value, json};

use super::{Node, World};
use crate::lock::coordination;

/// Returns a participant's view of the leader, ignoring leadership that is not durable yet. Returns `None`
/// for crashed nodes and coordination servers.
pub(super) fn leader_view(node: Node<'_>) -> Option<LeaderView> {
    let machine = node.machine()?;
    let view = machine.leader_view()?;
    let is_writing = matches!(machine, Election::Bully(_)) && node.pending_writes().any(|write| write.force);
    if !view.is_leader || !is_writing {
        return Some(view);
    }
    let epoch = node.durable().and_then(|stable| stable.epoch).unwrap_or(0);
    Some(LeaderView { epoch, leader: None, is_leader: false })
}

/// Returns the servers that take part in the election.
pub(super) fn participants(world: World<'_>) -> impl Iterator<Item = Node<'_>> {
    world.servers().filter(|node| node.role() == faultscope_protocol::election::PARTICIPANT)
}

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
            merge(coordination::server_state(server));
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
        "heard": random_max.heard.iter().map(|(id, number)| (id.to_string(), json!(number))).collect::<Map<_, _>>(),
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
    if let (Value::Object(map), Value::Object(client)) =
        (&mut state, coordination::client_state(&candidate.client))
    {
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

/// The largest number range for which the tie probability is computed.
const MAX_NUMBER_RANGE: u32 = 10_000;

/// Returns the probability, in parts per million, that the maximum of `nodes` uniform samples from 1 to
/// `numbers` is not unique: 1 − Σₘ (n/M)((m−1)/M)^(n−1).
pub(super) fn tie_ppm(nodes: u16, numbers: u32) -> Option<u32> {
    if nodes == 0 || numbers == 0 || numbers > MAX_NUMBER_RANGE {
        return None;
    }
    // Use only multiplication, so that the result is identical on every platform.
    let power = |base: f64| {
        let (mut result, mut square, mut exponent) = (1.0, base, u32::from(nodes) - 1);
        while exponent > 0 {
            if exponent % 2 == 1 {
                result *= square;
            }
            square *= square;
            exponent /= 2;
        }
        result
    };
    let max = f64::from(numbers);
    let unique_max: f64 = (0..numbers).map(|below| power(f64::from(below) / max)).sum();
    let probability = 1.0 - f64::from(nodes) / max * unique_max;
    Some((probability * 1_000_000.0 + 0.5) as u32)
}

/// Returns the highest epoch known to any participant.
pub(super) fn timeline_epoch(world: World<'_>) -> u64 {
    participants(world).filter_map(leader_view).map(|view| u64::from(view.epoch)).max().unwrap_or(0)
}

/// Returns the live nodes that consider themselves leader, with their epochs.
pub(super) fn leaders(world: World<'_>) -> impl Iterator<Item = (NodeId, u32)> {
    participants(world).filter_map(|node| {
        let view = leader_view(node).filter(|view| view.is_leader)?;
        Some((node.id, view.epoch))
    })
}
