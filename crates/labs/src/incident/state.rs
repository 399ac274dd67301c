//! What the lab reads off a node.

use faultscope_protocol::NodeId;
use faultscope_protocol::incident::{
    BALANCER, CONSOLE, HOST, Host, Incident, Job, MONITOR, Monitor, Phase, Service, Shop, Stable, WATCH,
    hosts,
};
use faultscope_sim::{Node, Status, World};
use serde_json::{Map, Value, json};

use crate::lab::fields;

/// The state of a node.
pub(super) fn state(node: &Node) -> Map<String, Value> {
    let value = match node.machine::<Shop>() {
        Some(Shop::Balancer(balancer)) => json!({
            "role": "balancer",
            "shops": balancer.shops,
            "stocks": balancer.stocks,
            "open": balancer.open.len() as u64,
        }),
        Some(Shop::Monitor(monitor)) => monitor_state(monitor),
        Some(Shop::Host(host)) => host_state(host),
        Some(Shop::Customer(customer)) => json!({
            "role": "customer", "open": customer.open.len() as u64, "ok": customer.ok, "failed": customer.failed,
        }),
        Some(Shop::Console(console)) => json!({
            "role": "console",
            "lines": console.lines,
            "alerted": console.lines.iter().any(|line| line.news.is_alert()),
            "orders": console.orders.len() as u64,
            "dismissed": console.is_dismissed,
        }),
        None => match node.durable::<Stable>() {
            Some(Stable { job: Some(job), .. }) => json!({ "role": service_word(*job) }),
            _ => json!({ "role": role_word(node) }),
        },
    };
    fields([value])
}

/// What a node is before it has started.
fn role_word(node: &Node) -> &'static str {
    match node.role() {
        BALANCER => "balancer",
        MONITOR => "monitor",
        HOST => "free",
        CONSOLE => "console",
        _ => "customer",
    }
}

const fn service_word(job: Job) -> &'static str {
    match job.service {
        Service::Shop => "shop",
        Service::Stock => "stock",
    }
}

fn host_state(host: &Host) -> Value {
    let Some(replica) = host.replica else { return json!({ "role": "free" }) };
    json!({
        "role": service_word(replica.job),
        "version": replica.job.version,
        "phase": replica.phase,
        "hangs": host.hangs,
        "crashes": replica.crashes,
        "open": host.open.len() as u64,
    })
}

/// How far the last incident is.
pub(super) const fn stage(incident: &Incident) -> &'static str {
    match incident {
        Incident { alerted_us: 0, .. } => "well",
        Incident { located_us: 0, .. } => "alerted",
        Incident { recovered_us: 0, .. } => "located",
        Incident { whole_us: 0, .. } => "recovered",
        _ => "whole",
    }
}

fn monitor_state(monitor: &Monitor) -> Value {
    let [detect_us, locate_us, recover_us, replace_us] = parts(&monitor.incident);
    let silent = monitor.hosts.iter().filter(|(_, seen)| seen.missed > 0).map(|(host, _)| *host);
    json!({
        "role": "monitor",
        "incident": stage(&monitor.incident),
        "blamed": monitor.incident.host,
        "silent": silent.collect::<Vec<_>>(),
        "wrong_in_a_row": monitor.bad,
        "detect_us": detect_us,
        "locate_us": locate_us,
        "recover_us": recover_us,
        "back_to_n_us": replace_us,
    })
}

/// The monitor, while it runs.
pub(super) fn monitor(world: &World) -> Option<&Monitor> {
    match world.node(WATCH)?.machine()? {
        Shop::Monitor(monitor) => Some(monitor),
        _ => None,
    }
}

/// A host, while it runs.
pub(super) fn host(node: &Node) -> Option<&Host> {
    match node.machine()? {
        Shop::Host(host) if node.status == Status::Up => Some(host),
        _ => None,
    }
}

/// The hosts that run.
pub(super) fn running(world: &World) -> impl Iterator<Item = (NodeId, &Host)> {
    hosts().filter_map(|id| Some((id, host(world.node(id)?)?)))
}

/// How many replicas of a service answer in truth, whatever the monitor knows.
pub(super) fn answering(world: &World, service: Service) -> usize {
    let answers = |host: &Host| {
        let replica = host.replica.filter(|replica| replica.job.service == service);
        !host.hangs && replica.is_some_and(|replica| replica.phase == Phase::Ready)
    };
    running(world).filter(|(_, host)| answers(host)).count()
}

/// The four parts of an incident, each as long as it took, in microseconds: to notice it, to find the culprit, until no
/// request failed any more, and until all replicas were there again. None for what has not come yet.
pub(super) fn parts(incident: &Incident) -> [Option<u64>; 4] {
    let &Incident { well_us, alerted_us, located_us, recovered_us, whole_us, .. } = incident;
    [(well_us, alerted_us), (alerted_us, located_us), (located_us, recovered_us), (recovered_us, whole_us)]
        .map(|(from_us, until_us)| (until_us > 0).then(|| until_us.saturating_sub(from_us)))
}
