//! A node's state as traces print it and the inspector shows it, and what the lab asks of the world.

use faultscope_protocol::NodeId;
use faultscope_protocol::balance::{BALANCER, Backend, Balance, Balancer, Client, REGISTRY, Server};
use faultscope_sim::{Node, World};
use serde_json::{Map, Value, json};

use crate::lab::fields;

/// The state of a node.
pub(super) fn state(node: &Node) -> Map<String, Value> {
    let value = match node.machine::<Balance>() {
        Some(Balance::Balancer(balancer)) => balancer_state(balancer),
        Some(Balance::Server(server)) => server_state(server),
        Some(Balance::Registry(registry)) => json!({ "servers": registry.servers }),
        Some(Balance::Client(client)) => client_state(client),
        None => json!({}),
    };
    fields([json!({ "role": role_word(node) }), value])
}

fn role_word(node: &Node) -> &'static str {
    match node.role() {
        _ if node.id.is_client() => "client",
        BALANCER => "balancer",
        REGISTRY => "registry",
        _ => "server",
    }
}

fn balancer_state(balancer: &Balancer) -> Value {
    let by_server = |tell: fn(&Balancer, &Backend) -> u64| -> Map<String, Value> {
        balancer.backends.iter().map(|it| (it.id.to_string(), json!(tell(balancer, it)))).collect()
    };
    let out = balancer.backends.iter().filter(|backend| !backend.is_available());
    json!({
        "active": balancer.is_active,
        "up": available(balancer),
        "out": out.map(|backend| backend.id).collect::<Vec<_>>(),
        "open": by_server(|_, backend| u64::from(backend.open)),
        "share": by_server(share),
        "warmth": by_server(|_, backend| u64::from(backend.warmth)),
        "retries": balancer.calls.values().filter(|call| call.servers.len() > 1).count() as u64,
        "last": balancer.backends.get(usize::from(balancer.turn)).map(|backend| backend.id),
        "row": balancer.row,
        "reads": balancer.reads,
    })
}

fn server_state(server: &Server) -> Value {
    json!({
        "working": server.working.len() as u64,
        "queue": server.queue.len() as u64,
        "fails": server.fails || server.hangs,
    })
}

fn client_state(client: &Client) -> Value {
    json!({
        "ok": client.ok,
        "failed": client.failed,
        "open": client.open.len() as u64,
        "users": client.users,
        "rate": client.rate,
        "address": client.address,
    })
}

/// How many servers may be given requests.
pub(super) fn available(balancer: &Balancer) -> u64 {
    balancer.backends.iter().filter(|backend| backend.is_available()).count() as u64
}

/// Which part of all requests a server was given, in per cent.
pub(super) fn share(balancer: &Balancer, backend: &Backend) -> u64 {
    let all: u64 = balancer.backends.iter().map(|backend| backend.given).sum();
    (backend.given * 100 + all / 2).checked_div(all).unwrap_or(0)
}

/// The balancer that has the address, if it is up.
pub(super) fn active(world: &World) -> Option<(NodeId, &Balancer)> {
    let balancers = world.servers().filter_map(|node| match node.machine::<Balance>()? {
        Balance::Balancer(balancer) => Some((node.id, balancer)),
        _ => None,
    });
    balancers.into_iter().find(|(_, balancer)| balancer.is_active)
}
