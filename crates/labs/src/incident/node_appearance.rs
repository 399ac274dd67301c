//! The names and one-line summaries of the nodes.

use faultscope_framework::lab::appearance::{NodeAppearance, Outline, Severity};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_protocol::incident::{
    BALANCER, CONSOLE, Console, ConsoleEvent, HOST, Host, HostFault, IncidentNode, MONITOR, Monitor, Params,
    Replica, ReplicaPhase, Rule, ServiceVersion,
};

use super::{Node, strings};

/// Returns a node's constant name. The service on a host can change, so that is its role instead.
pub(super) fn name(node: Node<'_>) -> LocalizedText {
    match node.role() {
        BALANCER => strings::LOAD_BALANCER,
        MONITOR => strings::MONITOR,
        HOST => strings::HOST,
        CONSOLE => strings::ON_CALL,
        _ => strings::CUSTOMER,
    }
}

/// Returns the service and version that a host runs, from disk if it is down.
pub(super) fn job(node: Node<'_>) -> Option<ServiceVersion> {
    match node.machine() {
        Some(IncidentNode::Host(host)) => host.replica.map(|replica| replica.job),
        _ => node.durable()?.job,
    }
}

pub(super) fn appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    let counted = |text: LocalizedText, count: u32| text.fill(lang, &[("count", &count.to_string())]);
    let (remark, severity) = match node.machine().zip(node.params()) {
        Some((IncidentNode::Balancer(_), params)) => {
            let policy = if params.is_enabled(Rule::Retry) { strings::RETRIES } else { strings::NO_RETRIES };
            (policy.get(lang).to_owned(), Severity::Normal)
        }
        Some((IncidentNode::Monitor(monitor), params)) => monitor_status(monitor, params, lang),
        Some((IncidentNode::Host(host), _)) => host_status(host, lang),
        Some((IncidentNode::Customer(customer), _)) => match customer.failed {
            0 => (counted(strings::SUCCEEDED, customer.ok), Severity::Normal),
            failed => (counted(strings::FAILED, failed), Severity::Danger),
        },
        Some((IncidentNode::Console(console), _)) if is_paged(console) => {
            (strings::PAGED.get(lang).to_owned(), Severity::Danger)
        }
        _ => (String::new(), Severity::Normal),
    };
    let role = match job(node) {
        Some(job) => strings::job_name(&job, lang),
        None if node.role() == HOST => strings::SPARE.get(lang).to_owned(),
        None => name(node).get(lang).to_owned(),
    };
    let is_unready = matches!(node.machine(), Some(IncidentNode::Host(host)) if !host.replica.is_some_and(|replica| replica.is_ready()));
    NodeAppearance {
        outline: if is_unready { Outline::Tentative } else { Outline::Plain },
        role,
        remark,
        severity,
        // No lesson question asks about these counts, so the remark need not be hidden during one.
        remark_is_input: true,
        ..NodeAppearance::default()
    }
}

/// Returns whether the console's latest alert has been neither resolved nor dismissed.
fn is_paged(console: &Console) -> bool {
    let newest = console.lines.iter().rfind(|line| line.news.is_alert() || line.news == ConsoleEvent::Over);
    !console.is_dismissed && newest.is_some_and(|line| line.news.is_alert())
}

fn monitor_status(monitor: &Monitor, params: &Params, lang: Lang) -> (String, Severity) {
    match monitor.bad_checks {
        _ if monitor.incident.is_open() => (strings::INCIDENT_OPEN.get(lang).to_owned(), Severity::Danger),
        0 => (strings::ALL_HEALTHY.get(lang).to_owned(), Severity::Normal),
        count => {
            let values = [("count", &*count.to_string()), ("limit", &*params.hold.to_string())];
            (strings::BAD_CHECKS.fill(lang, &values), Severity::Warn)
        }
    }
}

fn host_status(host: &Host, lang: Lang) -> (String, Severity) {
    let (text, severity) = match (host.fault, host.replica) {
        (Some(HostFault::Halt), _) => (strings::HALTED, Severity::Danger),
        (Some(HostFault::Block(node)), _) => {
            return (strings::BLOCKS.fill(lang, &[("node", &node.to_string())]), Severity::Danger);
        }
        (_, None) => return (String::new(), Severity::Normal),
        _ if host.hangs => (strings::HUNG, Severity::Danger),
        (_, Some(Replica { phase: ReplicaPhase::Waiting, crashes, .. })) => {
            return (strings::CRASHES.fill(lang, &[("count", &crashes.to_string())]), Severity::Danger);
        }
        (_, Some(Replica { phase: ReplicaPhase::Starting, .. })) => (strings::STARTING, Severity::Warn),
        _ => (strings::READY, Severity::Normal),
    };
    (text.get(lang).to_owned(), severity)
}
