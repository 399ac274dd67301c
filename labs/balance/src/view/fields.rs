//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{BALANCER, Backend, Balance, Balancer, Client, REGISTRY, SERVER, Server};

use super::history::BalanceHistory;
use crate::query::{self, available_count};
use crate::{Node, World};

/// Returns a node's state as JSON fields.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let value = match node.machine() {
        Some(Balance::Balancer(balancer)) if node.params().is_some_and(|params| params.breaker.is_some()) => {
            let breaker = if balancer.breaker.is_open { "open" } else { "closed" };
            merge_fields([balancer_state(balancer), json!({ "breaker": breaker })]).into()
        }
        Some(Balance::Balancer(balancer)) => balancer_state(balancer),
        Some(Balance::Server(server)) => server_state(server),
        Some(Balance::Registry(registry)) => json!({ "servers": registry.servers }),
        Some(Balance::Client(client)) => client_state(client),
        None => json!({}),
    };
    let limiter =
        query::limiter(node).map_or_else(|| json!({}), |limiter| json!({ "limiter": limiter.kind }));
    merge_fields([json!({ "role": role_name(node) }), value, limiter])
}

/// Returns each server's percentage of recent requests and its consecutive failed checks, the total queue length,
/// and the numbers of requests that the rate limiter has just admitted and rejected.
pub(super) fn summary(world: World<'_>, history: &BalanceHistory) -> Map<String, Value> {
    let (mut share, mut failed_checks, mut waiting) = (Map::new(), Map::new(), 0);
    for node in world.servers().filter(|node| node.role() == SERVER) {
        let streak = query::backend(world, node.id)
            .filter(|backend| backend.is_up)
            .map_or(0, |backend| backend.streak);
        share.insert(
            node.id.to_string(),
            history.share_percent(world, node.id, world.now_us()).unwrap_or(0).into(),
        );
        failed_checks.insert(node.id.to_string(), streak.into());
        if let Some(Balance::Server(server)) = node.machine() {
            waiting += server.queue.len() as u64;
        }
    }
    let latest = history.latest_admissions();
    merge_fields([
        json!({ "share": share, "failed_checks": failed_checks, "waiting": waiting }),
        json!({ "admitted": latest.admitted, "rejected": latest.rejected }),
        capacity(world),
    ])
}

/// Returns the load, what the working servers in rotation can handle, and the nodes that limit that.
pub(super) fn capacity(world: World<'_>) -> Value {
    let (Some((id, balancer)), Some(params)) = (query::active_balancer(world), world.params()) else {
        return json!({});
    };
    let (mut useless, mut workers, mut queued) = (Vec::new(), 0, 0);
    let in_rotation = balancer.backends.iter().filter(|backend| backend.is_available());
    for node in in_rotation.filter_map(|backend| world.node(backend.id)) {
        let answers = query::is_responsive(node) && world.is_connected(id, node.id);
        match node.machine() {
            Some(Balance::Server(server)) if answers && !server.fails => {
                workers += u64::from(params.workers);
                queued += server.queue.len() as u64;
            }
            _ => useless.push(node.id),
        }
    }
    let rate = |node: Node<'_>| match node.machine() {
        Some(Balance::Client(client)) if node.status == Status::Up => u64::from(client.rate),
        _ => 0,
    };
    let load: u64 = world.clients().map(rate).sum();
    let capacity = workers * 1_000_000 / params.service_us.max(1);
    let running = world.servers().chain(world.clients()).filter(|node| node.status == Status::Up);
    let slow: Vec<NodeId> =
        running.filter(|node| node.slow_processor_us().is_some()).map(|node| node.id).collect();
    json!({
        "load": load, "capacity": capacity, "overloaded": load > capacity,
        "queued": queued, "failing_in_rotation": useless, "slow": slow,
    })
}

fn role_name(node: Node<'_>) -> &'static str {
    match node.role() {
        _ if node.id.is_client() => "client",
        BALANCER => "balancer",
        REGISTRY => "registry",
        _ => "server",
    }
}

fn balancer_state(balancer: &Balancer) -> Value {
    let by_server = |metric: fn(&Balancer, &Backend) -> u64| -> Map<String, Value> {
        balancer
            .backends
            .iter()
            .map(|backend| (backend.id.to_string(), json!(metric(balancer, backend))))
            .collect()
    };
    let unavailable = balancer.backends.iter().filter(|backend| !backend.is_available());
    json!({
        "active": balancer.is_active,
        "up": available_count(balancer),
        "unavailable": unavailable.map(|backend| backend.id).collect::<Vec<_>>(),
        "open": by_server(|_, backend| u64::from(backend.open)),
        "share_percent": by_server(share_percent),
        "slow_start_tenths": by_server(|_, backend| u64::from(backend.slow_start_tenths)),
        "retries": balancer.calls.values().filter(|call| call.servers.len() > 1).count() as u64,
        "last_picked": balancer.backends.get(usize::from(balancer.last_picked)).map(|backend| backend.id),
        "consecutive_picks": balancer.consecutive_picks,
        "counters_read": balancer.reads,
    })
}

fn server_state(server: &Server) -> Value {
    json!({
        "in_progress": server.working.len() as u64,
        "queue": server.queue.len() as u64,
        "failing": server.fails || server.hangs,
    })
}

fn client_state(client: &Client) -> Value {
    json!({
        "ok": client.ok,
        "failed": client.failed,
        "open": client.open.len() as u64,
        "users": client.users,
        "rate_per_s": client.rate,
        "address": client.address,
    })
}

/// Returns the percentage of all requests that were forwarded to `backend`.
fn share_percent(balancer: &Balancer, backend: &Backend) -> u64 {
    let total: u64 = balancer.backends.iter().map(|backend| backend.total_requests).sum();
    (backend.total_requests * 100 + total / 2).checked_div(total).unwrap_or(0)
}
