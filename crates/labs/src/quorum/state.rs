//! Node state as JSON for traces and the inspector, and accessors and formatting shared across the lab.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap as FlatMap;
use faultscope_framework::lab::diagram::{Chip, Tint};
use faultscope_protocol::quorum::{Client, Command, Operation, Phase, Quorum, Record, Records, Version};
use serde_json::{Map, Value, json};

use super::{Node, World};

/// A server's records, by key.
pub(super) type Store = FlatMap<u8, Records>;
/// A server's hinted writes, by intended replica and key.
pub(super) type Hints = FlatMap<(NodeId, u8), Records>;

/// Returns a server's records and hints, from disk if it is down.
pub(super) fn storage(node: Node<'_>) -> Option<(&Store, &Hints)> {
    match node.machine() {
        Some(Quorum::Replica(replica)) => Some((&replica.store, &replica.hints)),
        Some(Quorum::Client(_)) => None,
        None => node.durable().map(|stable| (&stable.store, &stable.hints)),
    }
}

/// Returns the replicas of `key`.
pub(super) fn replicas(world: World<'_>, key: u8) -> impl Iterator<Item = NodeId> {
    let params = world.params();
    params.into_iter().flat_map(move |params| params.replicas_of(key, &world.config().servers))
}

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
        ("answers", json!(call.map(response_count))),
        ("last", json!(client.last.map(|(_, outcome)| outcome))),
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

/// Formats a value as `7`, a cart as `6+7`, siblings as `6 | 7`, and no value as `–`.
pub(super) fn format_value(records: &Records) -> String {
    let siblings: Vec<String> = records.iter().map(|record| format_items(&record.items)).collect();
    if siblings.is_empty() { format_items(&[]) } else { siblings.join(" | ") }
}

/// Formats a cart as `6+7`, or `–` if it is empty.
pub(super) fn format_items(items: &[u32]) -> String {
    let items: Vec<String> = items.iter().map(u32::to_string).collect();
    if items.is_empty() { "–".to_owned() } else { items.join("+") }
}

/// Version numbers from this value up are treated as timestamps in microseconds.
const MIN_TIMESTAMP_US: u64 = 10_000;

/// Returns a version's colour index, which differs between consecutive versions and between two clients'
/// versions of the same number.
pub(super) fn version_epoch(version: &Version) -> u64 {
    let writers = match version {
        Version::Number(_, writer) => u64::from(writer.client.number()),
        Version::Vector(entries) => {
            entries.iter().map(|(writer, count)| u64::from(writer.client.number()) * count).sum()
        }
    };
    version.number().saturating_mul(2) + writers % 2
}

/// Returns the colour index of the newest of `records`, or 0 if there are none.
pub(super) fn newest_epoch(records: &Records) -> u64 {
    records.iter().map(|record| version_epoch(&record.version)).max().unwrap_or(0)
}

/// Returns a value in the colour of its newest version.
pub(super) fn value_chip(records: &Records) -> Chip {
    Chip::new(format_value(records), Tint::Epoch(newest_epoch(records)))
}

/// Formats a colour index as a version number or timestamp.
pub(super) fn epoch_label(epoch: u64) -> String {
    match epoch / 2 {
        0 => String::new(),
        number if number < MIN_TIMESTAMP_US => format!("v{number}"),
        time_us => format!("{}.{}s", time_us / 1_000_000, time_us / 100_000 % 10),
    }
}
