//! Node state as JSON for traces and the inspector, and queries on the global state.

use faultscope_core::NodeId;
use faultscope_framework::lab::merge_fields;
use faultscope_protocol::incident::{
    BALANCER, CONSOLE, HOST, Host, HostFault, IncidentMilestones, IncidentNode, MONITOR, MONITOR_ID, Monitor,
    Service, ServiceVersion, Stable, hosts,
};
use faultscope_sim::Status;
use serde_json::{Map, Value, json};

use super::{Node, World};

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
            "lines": console.lines,
            "alerted": console.lines.iter().any(|line| line.news.is_alert()),
            "orders": console.pending_actions.len() as u64,
            "dismissed": console.is_dismissed,
        }),
        None => match node.durable() {
            Some(Stable { job: Some(job), .. }) => json!({ "role": service_name(*job) }),
            _ => json!({ "role": role_name(node) }),
        },
    };
    merge_fields([value])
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
pub(super) const fn stage_name(incident: &IncidentMilestones) -> &'static str {
    match incident {
        IncidentMilestones { alerted_us: 0, .. } => "well",
        IncidentMilestones { located_us: 0, .. } => "alerted",
        IncidentMilestones { recovered_us: 0, .. } => "located",
        IncidentMilestones { restored_us: 0, .. } => "recovered",
        _ => "whole",
    }
}

fn monitor_state(monitor: &Monitor) -> Value {
    let [detect_us, locate_us, recover_us, replace_us] = stage_durations(&monitor.incident);
    let silent = monitor.hosts.iter().filter(|(_, status)| status.missed > 0).map(|(host, _)| *host);
    json!({
        "role": "monitor",
        "incident": stage_name(&monitor.incident),
        "blamed": monitor.incident.host,
        "silent": silent.collect::<Vec<_>>(),
        "wrong_in_a_row": monitor.bad_checks,
        "detect_us": detect_us,
        "locate_us": locate_us,
        "recover_us": recover_us,
        "back_to_n_us": replace_us,
    })
}

/// Returns the monitor's state if it is running.
pub(super) fn monitor(world: World<'_>) -> Option<&Monitor> {
    match world.node(MONITOR_ID)?.machine()? {
        IncidentNode::Monitor(monitor) => Some(monitor),
        _ => None,
    }
}

/// Returns the node's state if it is a running host.
pub(super) fn host(node: Node<'_>) -> Option<&Host> {
    match node.machine()? {
        IncidentNode::Host(host) if node.status == Status::Up => Some(host),
        _ => None,
    }
}

/// Returns the running hosts.
pub(super) fn running_hosts(world: World<'_>) -> impl Iterator<Item = (NodeId, &Host)> {
    hosts().filter_map(move |id| Some((id, host(world.node(id)?)?)))
}

/// Returns the hosts whose replica of `service` actually responds, regardless of the monitor's view.
pub(super) fn responsive_hosts(world: World<'_>, service: Service) -> impl Iterator<Item = NodeId> {
    let responds = move |host: &Host| {
        let replica = host.replica.filter(|replica| replica.job.service == service);
        !host.hangs
            && host.fault != Some(HostFault::Halt)
            && replica.is_some_and(|replica| replica.is_ready())
    };
    running_hosts(world).filter(move |(_, host)| responds(host)).map(|(id, _)| id)
}

/// Counts the replicas of `service` that actually respond.
pub(super) fn responsive_replicas(world: World<'_>, service: Service) -> usize {
    responsive_hosts(world, service).count()
}

/// Returns the durations in microseconds of detection, localisation, recovery and restoring redundancy.
///
/// A stage that has not finished is `None`.
pub(super) fn stage_durations(incident: &IncidentMilestones) -> [Option<u64>; 4] {
    let &IncidentMilestones { last_healthy_us, alerted_us, located_us, recovered_us, restored_us, .. } =
        incident;
    [
        (last_healthy_us, alerted_us),
        (alerted_us, located_us),
        (located_us, recovered_us),
        (recovered_us, restored_us),
    ]
    .map(|(from_us, until_us)| (until_us > 0).then(|| until_us.saturating_sub(from_us)))
}
