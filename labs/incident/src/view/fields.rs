//! Node state as JSON fields, for traces and the inspector.

use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{
    BALANCER, BALANCER_ID, CONSOLE, HOST, Host, IncidentMilestones, IncidentNode, MONITOR, MONITOR_ID,
    Monitor, Service, ServiceVersion, Stable,
};

use super::history::IncidentHistory;
use crate::query::{balancer, monitor, purchases, responsive_hosts, responsive_replicas, stage_durations};
use crate::{Node, World};

/// Returns a node's state as JSON fields.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let value = match node.machine() {
        Some(IncidentNode::Balancer(balancer)) => json!({
            "role": "balancer",
            "shops": balancer.shops,
            "stocks": balancer.stocks,
            "open": balancer.open.len() as u64,
        }),
        Some(IncidentNode::Monitor(monitor)) => monitor_state(monitor),
        Some(IncidentNode::Host(host)) => host_state(host),
        Some(IncidentNode::Customer(customer)) => json!({
            "role": "customer", "open": customer.open.len() as u64, "ok": customer.ok, "failed": customer.failed,
        }),
        Some(IncidentNode::Console(console)) => json!({
            "role": "console",
            "entries": console.lines,
            "alerted": console.lines.iter().any(|line| line.event.is_alert()),
            "pending_actions": console.pending_actions.len() as u64,
            "dismissed": console.is_dismissed,
        }),
        None => match node.durable() {
            Some(Stable { job: Some(job), .. }) => json!({ "role": service_name(*job) }),
            _ => json!({ "role": role_name(node) }),
        },
    };
    merge_fields([value])
}

/// Returns the outcomes of all purchases, the number of replicas of each service that respond, and the results of
/// the latest incident if it is over.
pub(super) fn summary(world: World<'_>, history: &IncidentHistory) -> Map<String, Value> {
    let (served, failed) = purchases(world);
    let [shop, stock] =
        [Service::Shop, Service::Stock].map(|service| responsive_replicas(world, service) as u64);
    let figures = history.timeline.closed().map(|incident| incident.figures);
    merge_fields([
        json!({
            "served": served,
            "failed": failed,
            "is_failing": history.recent_purchases(world.now_us()).1 > 0,
            "ready": { "shop": shop, "stock": stock },
            "postmortem": {
                "number": figures.map(|figures| figures.number),
                "detect_us": figures.and_then(|figures| figures.detect_us),
                "recover_us": figures.and_then(|figures| figures.recover_us),
                "failed": figures.map(|figures| figures.failed),
            },
        }),
        reachability(world),
    ])
}

fn is_silent(world: World<'_>, node: Node<'_>, to: NodeId) -> bool {
    node.status != Status::Up || !world.is_connected(node.id, to)
}

/// Returns the customers that are not running, or cannot reach the balancer.
pub(super) fn silent_customers(world: World<'_>) -> impl Iterator<Item = NodeId> {
    let customers = world.clients().filter(|node| node.role() != CONSOLE);
    customers.filter(move |node| is_silent(world, *node, BALANCER_ID)).map(|node| node.id)
}

/// Returns the replicas through which a purchase can succeed, and the hosts and customers that cannot take part.
fn reachability(world: World<'_>) -> Value {
    let usable = |service, callers: &[NodeId]| -> Vec<NodeId> {
        let is_routed = |id: &NodeId| {
            balancer(world).is_some_and(|it| {
                if service == Service::Shop { it.shops.contains(id) } else { it.stocks.contains(id) }
            })
        };
        let is_reached = |id: &NodeId| callers.iter().any(|caller| world.is_connected(*caller, *id));
        responsive_hosts(world, service).filter(is_routed).filter(is_reached).collect()
    };
    let shops = usable(Service::Shop, &[BALANCER_ID]);
    let stocks = usable(Service::Stock, &shops);
    let hosts = world.servers().filter(|node| node.role() == HOST && is_silent(world, *node, MONITOR_ID));
    let hosts: Vec<NodeId> = hosts.map(|node| node.id).collect();
    let suspect = monitor(world).and_then(|it| it.incident.host);
    json!({
        "is_suspect_silent": suspect.is_some_and(|id| hosts.contains(&id)),
        "shops": shops,
        "stocks": stocks,
        "silent_hosts": hosts,
        "silent_customers": silent_customers(world).collect::<Vec<_>>(),
    })
}

/// Returns the role shown for a node that is not running.
fn role_name(node: Node<'_>) -> &'static str {
    match node.role() {
        BALANCER => "balancer",
        MONITOR => "monitor",
        HOST => "free",
        CONSOLE => "console",
        _ => "customer",
    }
}

const fn service_name(job: ServiceVersion) -> &'static str {
    match job.service {
        Service::Shop => "shop",
        Service::Stock => "stock",
    }
}

fn host_state(host: &Host) -> Value {
    let Some(replica) = host.replica else { return json!({ "role": "free" }) };
    json!({
        "role": service_name(replica.job),
        "version": replica.job.version,
        "phase": replica.phase,
        "hangs": host.hangs,
        "crashes": replica.crashes,
        "open": host.open.len() as u64,
    })
}

/// Returns the name of the stage that an incident has reached.
const fn stage_name(incident: &IncidentMilestones) -> &'static str {
    match incident {
        IncidentMilestones { alerted_us: None, .. } => "healthy",
        IncidentMilestones { located_us: None, .. } => "alerted",
        IncidentMilestones { recovered_us: None, .. } => "located",
        IncidentMilestones { restored_us: None, .. } => "recovered",
        _ => "restored",
    }
}

fn monitor_state(monitor: &Monitor) -> Value {
    let [detect_us, locate_us, recover_us, restore_us] = stage_durations(&monitor.incident);
    let silent = monitor.hosts.iter().filter(|(_, status)| status.missed > 0).map(|(host, _)| *host);
    json!({
        "role": "monitor",
        "incident": stage_name(&monitor.incident),
        "suspected_host": monitor.incident.host,
        "unresponsive_hosts": silent.collect::<Vec<_>>(),
        "bad_checks": monitor.bad_checks,
        "detect_us": detect_us,
        "locate_us": locate_us,
        "recover_us": recover_us,
        "restore_us": restore_us,
    })
}
