//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::multi::{
    Acceptor, BySlot, Client, Command, Entry, Learner, LogReplica, MultiPaxosNode, Proposer, Stable, Vote,
    key_name,
};
use faultscope_protocol::paxos::{Ballot, LEARNER, PROPOSER};

use crate::multi::Node;
use crate::multi::query::durable_acceptor_state;
use crate::query::role_key;

const MAX_LISTED_SLOTS: usize = 24;

/// Returns a node's state as JSON fields.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let value = match node.machine() {
        Some(MultiPaxosNode::Proposer(proposer)) => proposer_state(node, proposer),
        Some(MultiPaxosNode::Acceptor(acceptor)) => acceptor_state(node, acceptor),
        Some(MultiPaxosNode::Learner(learner)) => replica_state(&learner.replica, Some(learner)),
        Some(MultiPaxosNode::Client(client)) => client_state(client),
        None => node.durable().map_or_else(|| json!({}), |stable| disk_state(node, stable)),
    };
    merge_fields([json!({ "role": role_key(&node) }), value])
}

fn proposer_state(node: Node<'_>, proposer: &Proposer) -> Value {
    let proposer_fields = json!({
        "phase": proposer.phase,
        "ballot": (proposer.ballot.round > 0).then_some(proposer.ballot),
        "round": proposer.round,
        "leader": proposer.presumed_leader(node.id),
        "live_proposers": proposer.up.iter().collect::<Vec<_>>(),
        "promises": proposer.promises.keys().collect::<Vec<_>>(),
        "next_slot": proposer.next_slot,
        "open": proposer.proposals.keys().collect::<Vec<_>>(),
        "waiting": proposer.waiting.len() as u64,
    });
    merge_fields([replica_state(&proposer.replica, None), proposer_fields]).into()
}

fn replica_state(replica: &LogReplica, learner: Option<&Learner>) -> Value {
    let keys: Map<String, Value> =
        replica.keys.iter().map(|(&key, value)| (key_name(key), json!(value))).collect();
    json!({
        "first_unchosen_slot": replica.first_unchosen_slot,
        "log": log_json(&replica.log),
        "keys": keys,
        "open": learner.map_or(json!([]), |learner| json!(learner.open.keys().collect::<Vec<_>>())),
    })
}

fn log_json(log: &BySlot<Entry>) -> Value {
    let newest = log.iter().rev().take(MAX_LISTED_SLOTS);
    newest.map(|(slot, &entry)| (slot.to_string(), entry_json(entry))).collect::<Map<_, _>>().into()
}

fn acceptor_state(node: Node<'_>, acceptor: &Acceptor) -> Value {
    let (promised, accepted) =
        durable_acceptor_state(node).unwrap_or((acceptor.promised, &acceptor.accepted));
    accepted_json(promised, accepted)
}

fn accepted_json(promised: Option<Ballot>, accepted: &BySlot<Vote>) -> Value {
    let slots: Map<String, Value> = accepted
        .iter()
        .rev()
        .take(MAX_LISTED_SLOTS)
        .map(|(slot, vote)| {
            (slot.to_string(), json!({ "ballot": vote.ballot, "value": entry_json(vote.entry) }))
        })
        .collect();
    json!({ "promised": promised, "accepted": slots })
}

/// Returns `noop`, or the command's client, id and operation.
fn entry_json(entry: Entry) -> Value {
    match entry {
        Entry::Noop => json!("noop"),
        Entry::Command { client, op, body: Command::Read { key } } => {
            json!({ "client": client, "op": op, "read": key_name(key) })
        }
        Entry::Command { client, op, body: Command::Write { key, value } } => {
            json!({ "client": client, "op": op, "write": key_name(key), "value": value })
        }
    }
}

fn client_state(client: &Client) -> Value {
    json!({
        "pending": client.call.map(|call| call.op),
        "attempts": client.call.map(|call| call.attempts),
        "queue": client.queue.len() as u64,
    })
}

fn disk_state(node: Node<'_>, stable: &Stable) -> Value {
    match node.role() {
        PROPOSER => json!({ "round": stable.round, "log": log_json(&stable.log.entries()) }),
        LEARNER => json!({ "log": log_json(&stable.log.entries()) }),
        _ => accepted_json(stable.promised, &stable.accepted),
    }
}
