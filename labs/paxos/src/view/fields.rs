//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::{
    Acceptor, ByInstance, Client, InstanceState, Learner, Paxos, Proposer, Stable, Vote,
};

use crate::Node;
use crate::query::{durable_slots, is_writing, role_key};

/// Returns a node's state as JSON fields.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let value = match node.machine() {
        Some(Paxos::Proposer(proposer)) => proposer_state(proposer),
        Some(Paxos::Acceptor(acceptor)) => acceptor_state(node, acceptor),
        Some(Paxos::Learner(learner)) => learner_state(node, learner),
        Some(Paxos::Client(client)) => client_state(client),
        None => node.durable().map_or_else(|| json!({}), disk_state),
    };
    // A node that has not booted yet has only a role.
    merge_fields([json!({ "role": role_key(&node) }), value])
}

fn proposer_state(proposer: &Proposer) -> Value {
    let newest = proposer.attempts.iter().next_back();
    json!({
        "phase": newest.map_or(json!("idle"), |(_, attempt)| json!(attempt.phase)),
        "instance": newest.map(|(instance, _)| instance),
        "ballot": newest.map(|(_, attempt)| attempt.ballot),
        "round": newest.map(|(_, attempt)| attempt.ballot.round),
        "tries": newest.map(|(_, attempt)| attempt.tries),
        "own_value": newest.map(|(_, attempt)| attempt.own),
        "value": newest.and_then(|(_, attempt)| attempt.value),
        "promises": newest.map_or(json!([]), |(_, attempt)| json!(attempt.promises.keys().collect::<Vec<_>>())),
        "accepted_by": newest.map_or(json!([]), |(_, attempt)| {
            let vote = attempt.value.map(|value| Vote { ballot: attempt.ballot, value });
            json!(vote.map_or(Vec::new(), |vote| attempt.tally.acceptors_for(vote).collect()))
        }),
        "open": proposer.attempts.keys().collect::<Vec<_>>(),
        "learned": learned_json(&proposer.learned),
        "rounds": rounds_json(&proposer.rounds),
    })
}

fn acceptor_state(node: Node<'_>, acceptor: &Acceptor) -> Value {
    let mut state = slots_json(durable_slots(node).unwrap_or(&acceptor.slots));
    if is_writing(node)
        && let (Value::Object(map), Some((instance, slot))) = (&mut state, acceptor.slots.iter().next_back())
    {
        let writing = json!({ "instance": instance, "promised": slot.promised, "accepted": slot.accepted });
        map.insert("pending_write".to_owned(), writing);
    }
    state
}

/// Returns all slots, with the latest instance's fields repeated at the top level.
fn slots_json(slots: &ByInstance<InstanceState>) -> Value {
    let newest = slots.iter().next_back();
    let accepted = newest.and_then(|(_, slot)| slot.accepted);
    let all: Map<String, Value> =
        slots.iter().map(|(instance, slot)| (instance.to_string(), json!(slot))).collect();
    json!({
        "instance": newest.map(|(instance, _)| instance),
        "promised": newest.map(|(_, slot)| slot.promised),
        "ballot": accepted.map(|vote| vote.ballot),
        "value": accepted.map(|vote| vote.value),
        "slots": all,
    })
}

/// Returns a learner's state, omitting values that are not durable yet.
fn learner_state(node: Node<'_>, learner: &Learner) -> Value {
    let durable = node.durable().filter(|_| is_writing(node)).map(|stable| &stable.learned);
    let open: Map<String, Value> =
        learner.open.iter().map(|(instance, tally)| (instance.to_string(), json!(tally))).collect();
    let known = durable.unwrap_or(&learner.learned);
    json!({ "learned": learned_json(known), "open": open })
}

fn client_state(client: &Client) -> Value {
    json!({
        "pending": client.call.map(|call| call.instance),
        "own_value": client.call.map(|call| call.value),
        "attempts": client.call.map(|call| call.attempts),
        "queue": client.queue.len() as u64,
    })
}

fn disk_state(stable: &Stable) -> Value {
    if !stable.slots.is_empty() {
        slots_json(&stable.slots)
    } else if !stable.learned.is_empty() {
        json!({ "learned": learned_json(&stable.learned) })
    } else {
        json!({ "rounds": rounds_json(&stable.rounds) })
    }
}

fn learned_json(learned: &ByInstance<Vote>) -> Value {
    learned
        .iter()
        .map(|(instance, vote)| (instance.to_string(), json!(vote.value)))
        .collect::<Map<_, _>>()
        .into()
}

fn rounds_json(rounds: &ByInstance<u32>) -> Value {
    rounds.iter().map(|(instance, round)| (instance.to_string(), json!(round))).collect::<Map<_, _>>().into()
}
