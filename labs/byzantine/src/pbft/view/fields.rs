//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::pbft::{PbftNode, Phase, Replica, Slot};

use crate::pbft::{Node, query};

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let state = match query::state(node) {
        Some(PbftNode::Client(client)) => json!({
            "view": client.view,
            "timestamp": client.timestamp,
            "waiting": !client.operations.is_empty(),
            "replies": client.replies,
            "ticket": client.ticket,
        }),
        Some(PbftNode::Replica(replica, traitor)) => json!({
            "traitor": traitor.is_some(),
            "view": replica.view,
            "changing_view": replica.is_changing_view,
            "executed": replica.service.executed,
            "sold": replica.service.sold,
            "checkpoint": replica.low_water_mark(),
            "pending": Value::from_iter(replica.pending.iter().map(ToString::to_string)),
            "slots": Value::from_iter(replica.slots.values().map(|slot| slot_fields(replica, slot))),
            "tactics": traitor.as_ref().map(|traitor| json!({
                "random": traitor.is_random,
                "tell": traitor.peers,
                "votes": traitor.votes,
                "replies": traitor.replies,
                "proofs": traitor.proofs,
            })),
        }),
        None => Value::Null,
    };
    if let Value::Object(fields) = state { fields } else { Map::new() }
}

fn slot_fields(replica: &Replica, slot: &Slot) -> Value {
    let voters = |phase| Vec::from_iter(replica.voters(phase, slot.proposal));
    json!({
        "sequence": slot.proposal.sequence,
        "request": slot.proposal.request.map_or_else(|| "∅".to_owned(), |request| request.to_string()),
        "stage": slot.stage,
        "prepares": voters(Phase::Prepare),
        "commits": voters(Phase::Commit),
    })
}
