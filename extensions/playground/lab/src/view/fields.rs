//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;

use super::reports::{status_of, voters};
use crate::Node;
use crate::protocol::{Challenge, PlaygroundNode, parse_for_display};

/// Returns whether a node has the JavaScript API, and so a label and a state.
fn has_node_api(node: Node<'_>) -> bool {
    let params = node.params().filter(|_| !node.id.is_client());
    params.is_some_and(|params| !params.program.uses_stdio() && params.service_at(node.id).is_none())
}

/// Returns a node's fields, without the program's own state, which may need a replay.
pub(super) fn cheap_state(node: Node<'_>) -> Map<String, Value> {
    let mut fields = Map::new();
    match node.machine() {
        Some(PlaygroundNode::Client(client)) => {
            fields.insert("pending".to_owned(), client.pending.len().into());
        }
        Some(PlaygroundNode::Server(server)) => {
            if let Some(params) = node.params().filter(|params| params.challenge == Challenge::Raft) {
                let status = status_of(node);
                let votes = voters(node).into_iter().map(|id| Value::from(params.name_of(id)));
                fields.insert("role".to_owned(), status.map_or(Value::Null, |it| it.role.name().into()));
                fields.insert("term".to_owned(), status.map_or(Value::Null, |it| it.term.into()));
                fields.insert("votes".to_owned(), votes.collect());
            }
            match has_node_api(node) {
                true => fields.insert("label".to_owned(), json!(server.label)),
                false => fields.insert("stderr".to_owned(), json!(server.log)),
            };
            fields
                .insert("error".to_owned(), json!(server.failure().map(|failure| failure.kind.to_string())));
        }
        Some(PlaygroundNode::Service(service)) => {
            fields.insert("requests".to_owned(), service.requests.into());
            fields.insert("stale_reads".to_owned(), service.stale_reads.into());
        }
        None => {}
    }
    let stored = if node.machine().is_some() { node.newest_stable() } else { node.durable() };
    let stored = stored.and_then(Option::as_deref);
    if has_node_api(node) || stored.is_some() {
        fields.insert("stored".to_owned(), stored.map_or(Value::Null, parse_for_display));
    }
    fields
}

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let server = node.machine().and_then(PlaygroundNode::server).filter(|_| has_node_api(node));
    let state =
        server.map(|server| server.process.state_json().as_deref().map_or(Value::Null, parse_for_display));
    let state = state.or_else(|| {
        let store = node.machine()?.service()?.newest();
        let entries =
            store.entries.iter().map(|(key, (_, value))| (key.to_string(), parse_for_display(value)));
        Some(Value::Object(entries.collect()))
    });
    state.map(|state| ("state".to_owned(), state)).into_iter().chain(cheap_state(node)).collect()
}
