//! Node state as JSON for traces and the inspector, with keys summarised as counts.

use std::sync::Arc;

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::{Client, Items, Operation, Phase, RejectReason, Ring, Store, View};
use serde::Serialize;

use crate::query::{MemberStatus, durable_store};
use crate::{COORDINATOR, Node, strings};

/// Owned keys are listed only in runs with at most this many keys.
const MAX_LISTED_KEYS: u32 = 300;

#[derive(Serialize)]
struct StoreFields {
    role: &'static str,
    view: u64,
    phase: &'static str,
    members: Vec<NodeId>,
    change: Option<String>,
    keys: u64,
    owned_count: u64,
    incoming: u64,
    outgoing: u64,
    sending: VecMap<String, [u32; 2]>,
    writes_pending: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    refused: Option<RejectReason>,
    #[serde(skip_serializing_if = "Option::is_none")]
    queue: Option<Vec<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    owned: Option<Vec<u32>>,
}

#[derive(Serialize)]
struct ClientFields {
    role: &'static str,
    view: u64,
    operation: Option<&'static str>,
    key: Option<u32>,
    target: Option<NodeId>,
    tries: u32,
    missing: Vec<NodeId>,
    queue: u64,
}

/// The fields of a crashed client, or of a server with an unwritten disk.
#[derive(Serialize)]
struct DiskFields {
    role: &'static str,
    boot_count: u64,
    last_serial: u64,
}

/// Returns a node's state as JSON, or its durable state if it is down.
pub(super) fn fields(node: Node<'_>) -> Map<String, Value> {
    let value = match (node.machine(), durable_store(node)) {
        (Some(Ring::Store(store)), _) => {
            serde_json::to_value(store_fields(node, store.view(), store.items(), Some(store)))
        }
        (Some(Ring::Client(client)), _) => serde_json::to_value(client_fields(client)),
        (None, Some(durable)) => {
            serde_json::to_value(store_fields(node, &durable.view, &durable.items, None))
        }
        (None, None) => serde_json::to_value(disk_fields(node)),
    };
    match value {
        Ok(Value::Object(fields)) => fields,
        other => unreachable!("a struct should serialize to an object: {other:?}"),
    }
}

fn disk_fields(node: Node<'_>) -> DiskFields {
    let role = if node.id.is_client() { "client" } else { "server" };
    let durable = node.durable().map(|stable| stable.client).unwrap_or_default();
    DiskFields { role, boot_count: durable.boots, last_serial: durable.clock }
}

fn store_fields(node: Node<'_>, view: &Arc<View>, items: &Items, store: Option<&Store>) -> StoreFields {
    let is_owned = |key: &u32| view.owner(*key) == Some(node.id);
    let params = node.params();
    let lists_keys = params.is_some_and(|params| params.key_count() <= MAX_LISTED_KEYS);
    let queue = store.and_then(Store::coordinator).map(|coordinator| {
        coordinator
            .queue()
            .iter()
            .map(|(kind, node)| format!("{} {node}", strings::change_name(*kind)))
            .collect()
    });
    let is_coordinator = node.role() == COORDINATOR;
    let sending = store.map(Store::outgoing).into_iter().flatten();
    StoreFields {
        role: MemberStatus::in_view(view, node.id, is_coordinator).name(),
        view: view.version(),
        phase: phase_name(view),
        members: view.members().to_vec(),
        change: view.change().map(|change| format!("{} {}", strings::change_name(change.kind), change.node)),
        keys: items.len() as u64,
        owned_count: items.keys().filter(|key| is_owned(key)).count() as u64,
        incoming: incoming_count(view, node.id, items),
        outgoing: store.map_or(0, outgoing_count),
        sending: sending
            .map(|(to, outgoing)| (to.to_string(), [outgoing.acknowledged(), outgoing.total()]))
            .collect(),
        writes_pending: store.map_or(0, Store::writes_pending),
        refused: store.and_then(Store::refused),
        queue,
        owned: lists_keys.then(|| items.keys().copied().filter(is_owned).collect()),
    }
}

/// Returns the number of copies that the node has yet to receive.
fn incoming_count(view: &View, node: NodeId, items: &Items) -> u64 {
    if !view.is_copying() {
        return 0;
    }
    let is_missing = |key: u32| !items.contains_key(&key);
    view.all_transfers().iter().filter(|moved| moved.to == node && is_missing(moved.key)).count() as u64
}

/// Returns the number of copies that the node has yet to hand off.
fn outgoing_count(store: &Store) -> u64 {
    store.outgoing().values().map(|outgoing| outgoing.waiting().len() as u64).sum()
}

fn client_fields(client: &Client) -> ClientFields {
    let call = client.call();
    ClientFields {
        role: "client",
        view: client.view().version(),
        operation: call
            .map(|call| if call.item().is_some() { "put" } else { "get" })
            .or(client.scanning().map(|_| "scan")),
        key: call.map(Operation::key),
        target: call.and_then(Operation::target),
        tries: call.map_or(0, Operation::tries),
        missing: call.map(|call| call.missing().iter().copied().collect()).unwrap_or_default(),
        queue: client.queue().len() as u64,
    }
}

/// Returns the trace name of the current phase.
fn phase_name(view: &View) -> &'static str {
    match view.change().map(|change| change.phase) {
        None => "steady",
        Some(Phase::Copy) => "copy",
        Some(Phase::Switch) => "switch",
        Some(Phase::Move) => "move",
    }
}
