//! The names and one-line summaries of the nodes.

use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{
    BALANCER, CONSOLE, Console, ConsoleEvent, HOST, Host, HostFault, IncidentNode, MONITOR, Monitor, Params,
    Replica, ReplicaPhase, ServiceVersion,
};

use crate::{Node, World, query, strings};

/// Returns a node's constant name. A host has none and is known by its id, because the service on it can change.
pub(super) fn name(node: Node<'_>, lang: Lang) -> &'static str {
    match node.role() {
        BALANCER => strings::BALANCER.get(lang),
        MONITOR => strings::MONITOR.get(lang),
        HOST => "",
        CONSOLE => strings::ON_CALL.get(lang),
        _ => strings::CUSTOMER.get(lang),
    }
}

/// Returns the name of a node that calls a host, or its id if it has none.
pub(super) fn caller_name(world: World<'_>, id: NodeId, lang: Lang) -> String {
    let name = world.node(id).map(|node| name(node, lang)).filter(|name| !name.is_empty());
    name.map_or_else(|| id.to_string(), str::to_owned)
}

/// Returns the service that a host runs, or the name of any other node.
pub(super) fn role(node: Node<'_>, lang: Lang) -> String {
    match job(node) {
        Some(job) => strings::job_name(&job, lang),
        None if node.role() == HOST => strings::SPARE.get(lang).to_owned(),
        None => name(node, lang).to_owned(),
    }
}

/// Returns the service and version that a host runs, from disk if it is down.
fn job(node: Node<'_>) -> Option<ServiceVersion> {
    match node.machine() {
        Some(IncidentNode::Host(host)) => host.replica.map(|replica| replica.job),
        _ => node.durable()?.job,
    }
}

/// Returns whether the console's latest alert has been neither resolved nor dismissed.
pub(super) fn is_paged(console: &Console) -> bool {
    let newest =
        console.lines.iter().rfind(|line| line.event.is_alert() || line.event == ConsoleEvent::Resolved);
    !console.is_dismissed && newest.is_some_and(|line| line.event.is_alert())
}

pub(super) fn monitor_status(monitor: &Monitor, params: &Params, lang: Lang) -> (String, Severity) {
    match monitor.bad_checks {
        _ if monitor.incident.is_open() => (strings::INCIDENT_OPEN.get(lang).to_owned(), Severity::Danger),
        // A restarted monitor does not know what a silent host ran, so it replaces replicas without an alert.
        0 if monitor.hosts.values().any(|status| !status.is_known && status.missed > 0) => {
            (strings::AWAITS_HOSTS.get(lang).to_owned(), Severity::Warn)
        }
        0 if query::lacks_replicas(monitor) => (strings::LACKS_REPLICAS.get(lang).to_owned(), Severity::Warn),
        0 => (strings::ALL_HEALTHY.get(lang).to_owned(), Severity::Normal),
        count => (fill!(strings::BAD_CHECKS, lang, count, limit = params.hold), Severity::Warn),
    }
}

pub(super) fn host_status(world: World<'_>, host: &Host, wording: Wording<'_>) -> (String, Severity) {
    let lang = wording.lang;
    let (text, severity) = match (host.fault, host.replica) {
        (Some(HostFault::Halt), _) => (strings::HALTED, Severity::Danger),
        (Some(HostFault::Block(node)), _) => {
            return (
                fill!(strings::BLOCKS, wording, node = caller_name(world, node, lang)),
                Severity::Danger,
            );
        }
        (_, None) => return (String::new(), Severity::Normal),
        _ if host.hangs => (strings::HUNG, Severity::Danger),
        (_, Some(Replica { phase: ReplicaPhase::Waiting, crashes, .. })) => {
            return (fill!(strings::CRASHES, lang, count = crashes), Severity::Danger);
        }
        (_, Some(Replica { phase: ReplicaPhase::Starting, .. })) => (strings::STARTING, Severity::Warn),
        _ => (strings::READY, Severity::Normal),
    };
    (text.get(lang).to_owned(), severity)
}
