//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::quorum::{Client, Command, Operation, Phase, Quorum, Record, Records};

use crate::Node;
use crate::query::storage;
use crate::strings::{format_items, format_value};

/// Returns a node's state as JSON.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let role = if node.id.is_client() { "client" } else { "replica" };
    let mut state = Map::from_iter([("role".to_owned(), json!(role))]);
    if let Some(Quorum::Client(client)) = node.machine() {
        client_state(client, &mut state);
    }
    if let Some((store, hints)) = storage(node) {
        for (key, records) in store {
            state.insert(format!("k{key}"), value_json(records));
        }
        let versions = store.iter().map(|(key, records)| {
            (format!("k{key}"), json!(records.iter().map(|record| &record.version).collect::<Vec<_>>()))
        });
        state.insert("versions".to_owned(), Value::Object(versions.collect()));
        let hint = |((owner, key), records): (&(NodeId, u8), &Records)| json!({ "owner": owner, "key": format!("k{key}"), "value": value_json(records) });
        state.insert("hints".to_owned(), hints.iter().map(hint).collect());
    }
    state
}

fn client_state(client: &Client, state: &mut Map<String, Value>) {
    let call = client.call.as_ref();
    let command = call.map(|call| match call.command {
        Command::Read { .. } => "read",
        Command::Write { .. } => "write",
        Command::Add { .. } => "add",
        Command::Delete { .. } => "delete",
    });
    let values = [
        ("command", json!(command)),
        ("phase", json!(call.map(|call| call.phase))),
        ("responses", json!(call.map(response_count))),
        ("last_outcome", json!(client.last.map(|(_, outcome)| outcome))),
        ("queue", json!(client.queue.len() as u64)),
        ("reads", client.reads.iter().map(|read| value_json(&read.records)).collect()),
    ];
    state.extend(values.map(|(key, value)| (key.to_owned(), value)));
}

/// Returns the number of servers that have responded in the operation's current phase.
fn response_count(call: &Operation) -> u64 {
    let servers = if call.phase == Phase::Querying { call.responses.len() } else { call.stored.len() };
    servers as u64
}

/// Encodes one item as a number, siblings as a list, and anything else as a string.
fn value_json(records: &Records) -> Value {
    match &records[..] {
        [Record { items, .. }] if items.len() == 1 => json!(items[0]),
        [] | [_] => json!(format_value(records)),
        _ => records.iter().map(|record| json!(format_items(&record.items))).collect(),
    }
}
