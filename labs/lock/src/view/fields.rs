//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::coordination::view::server_state;
use faultscope_protocol::lock::{
    Client, LocalMutex, Lock, LockKey, MUTEX, RESOURCE, Resource, SERVICE, Stable, Store, Variant,
};

use crate::Node;
use crate::query::{as_store, lock_variant, queued_clients, znode_holder};

pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let value = match (node.machine(), node.durable()) {
        (Some(Lock::Resource(resource)), _) | (None, Some(Stable::Resource(resource))) => {
            resource_state(resource)
        }
        (Some(Lock::Store(store)), _) | (None, Some(Stable::Store(store))) => store_state(store),
        (Some(Lock::Mutex(mutex)), _) => mutex_state(mutex),
        (Some(Lock::Client(client)), _) => client_state(node.id, client),
        (Some(Lock::Service(server)), _) => {
            let mut state = server_state(server);
            state["holder"] = json!(znode_holder(&server.state));
            state["queue"] = json!(queued_clients(&server.state));
            state
        }
        (None, Some(Stable::Service(stable))) if !node.id.is_client() => json!({
            "zxid": stable.state.zxid,
            "holder": znode_holder(&stable.state),
            "queue": queued_clients(&stable.state),
        }),
        (None, Some(Stable::Service(stable))) => json!({ "incarnation": stable.incarnation }),
        (None, _) => json!({}),
    };
    merge_fields([json!({ "role": role_name(node) }), value])
}

/// Returns the node's role as named in traces.
fn role_name(node: Node<'_>) -> &'static str {
    match node.role() {
        _ if node.id.is_client() => "client",
        RESOURCE => "resource",
        MUTEX => "mutex",
        SERVICE => "server",
        _ if lock_variant(node) == Some(Variant::Redlock) => "master",
        _ => match as_store(node) {
            Some(store) if store.is_primary(node.id) => "primary",
            _ => "replica",
        },
    }
}

fn resource_state(resource: &Resource) -> Value {
    let applied = resource
        .applied
        .iter()
        .map(|(client, (op, value))| (client.to_string(), json!({ "op": op, "value": value })));
    json!({
        "counter": resource.counter,
        "acknowledged": resource.acknowledged,
        "lost_updates": resource.acknowledged.saturating_sub(resource.counter),
        "highest_token": resource.highest_token,
        "last_writer": resource.last_writer.map(|owner| owner.client),
        "applied": applied.collect::<Map<_, _>>(),
    })
}

fn store_state(store: &Store) -> Value {
    json!({
        "holder": store.lock.map(|key| key.owner.client),
        "owner": store.lock.map(|key| key.owner.to_string()),
        "token": store.lock.and_then(|key: LockKey| key.token),
        "expires_us": store.lock.and_then(|key| key.expires_us),
        "next_token": store.next_token,
        "epoch": store.epoch,
        "primary": store.primary,
        "offset": store.offset,
    })
}

fn mutex_state(mutex: &LocalMutex) -> Value {
    json!({
        "holder": mutex.holder.map(|owner| owner.client),
        "owner": mutex.holder.map(|owner| owner.to_string()),
        "queue": mutex.queue.iter().map(|owner| owner.client).collect::<Vec<_>>(),
    })
}

fn client_state(id: NodeId, client: &Client) -> Value {
    let job = client.job.as_ref();
    let mut state = json!({
        "holds_lock": client.holding.is_some(),
        "phase": job.map_or(json!("idle"), |job| json!(job.phase)),
        "owner": client.owner(id).map(|owner| owner.to_string()),
        "op": job.map(|job| job.op),
        "attempt": job.map(|job| job.attempt),
        "token": client.token,
        "value_read": job.map(|job| job.read),
        "granted_by": job.map(|job| &job.granted),
        "denied_by": job.map(|job| &job.denied),
        "increments": client.done,
        "waiting": client.queue.len() as u64,
        "primary": client.primary,
    });
    if let Some(service) = &client.service {
        state =
            merge_fields([state, faultscope_lab_shared::coordination::view::client_state(&service.client)])
                .into();
        state["service_step"] = json!(service.step);
        state["znode"] = json!(service.znode);
        state["watching"] = json!(service.watching);
        state["in_jeopardy"] = json!(service.in_jeopardy.is_some());
    }
    state
}
