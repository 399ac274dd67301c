//! Node appearance and the incident timeline chart.
//!
//! A host is tinted by its service, has a dashed edge until its replica is ready, and has an amber ring while
//! the monitor blames it. The chart shows the duration of each stage of the last incident.

use faultscope_framework::lab::appearance::{Edge, NodeAppearance, ScreenClass, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::units::format_seconds;
use faultscope_protocol::incident::{
    Console, ConsoleEvent, Customer, Host, Incident, IncidentNode, MONITOR_ID, Monitor, Phase, Replica,
    Service,
};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style, TextStyle};

use super::state::{self, monitor};
use super::{Node, World, strings};

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    match node.machine() {
        Some(IncidentNode::Balancer(_)) => {
            NodeAppearance { role: strings::BALANCER.get(lang).to_owned(), ..NodeAppearance::default() }
        }
        Some(IncidentNode::Monitor(monitor)) => monitor_appearance(node, monitor, lang),
        Some(IncidentNode::Host(host)) => host_appearance(world, node, host, lang),
        Some(IncidentNode::Customer(customer)) => customer_appearance(customer, lang),
        Some(IncidentNode::Console(console)) => console_appearance(console, lang),
        None => NodeAppearance::default(),
    }
}

const fn tint(service: Service) -> u64 {
    match service {
        Service::Shop => 1,
        Service::Stock => 2,
    }
}

fn monitor_appearance(node: Node<'_>, monitor: &Monitor, lang: Lang) -> NodeAppearance {
    let blamed = monitor.incident.host.filter(|_| monitor.incident.recovered_us == 0);
    let (remark, severity) = match blamed {
        Some(host) => (strings::BLAMES.fill(lang, &[("host", &host.to_string())]), Severity::Danger),
        None if monitor.incident.is_open() && monitor.incident.recovered_us > 0 => {
            (strings::SHORT.get(lang).to_owned(), Severity::Warn)
        }
        None if monitor.incident.is_open() => (strings::ALERT.get(lang).to_owned(), Severity::Warn),
        None => (strings::WELL.get(lang).to_owned(), Severity::Normal),
    };
    let role = if node.params().is_some_and(|params| params.console.is_some()) {
        strings::MONITOR
    } else {
        strings::CONTROLLER
    };
    NodeAppearance { role: role.get(lang).to_owned(), remark, severity, ..NodeAppearance::default() }
}

fn host_appearance(world: World<'_>, node: Node<'_>, host: &Host, lang: Lang) -> NodeAppearance {
    let Some(replica) = host.replica else {
        return NodeAppearance { role: strings::FREE.get(lang).to_owned(), ..NodeAppearance::default() };
    };
    let is_blamed = monitor(world).is_some_and(|monitor| {
        monitor.incident.host == Some(node.id)
            && monitor.incident.is_open()
            && monitor.incident.recovered_us == 0
    });
    let (remark, severity) = match replica {
        _ if host.hangs => (strings::HANGS.get(lang).to_owned(), Severity::Danger),
        Replica { phase: Phase::Waiting, crashes, .. } => {
            (strings::CRASHED.fill(lang, &[("count", &crashes.to_string())]), Severity::Danger)
        }
        Replica { phase: Phase::Starting, .. } => (strings::STARTS.get(lang).to_owned(), Severity::Warn),
        Replica { phase: Phase::Ready, .. } => (String::new(), Severity::Normal),
    };
    let version = replica.job.version;
    NodeAppearance {
        epoch: tint(replica.job.service),
        epoch_label: if version > 1 { format!("v{version}") } else { String::new() },
        edge: if replica.is_ready() { Edge::Plain } else { Edge::Tentative },
        role: strings::service_name(replica.job.service).get(lang).to_owned(),
        remark,
        severity,
        timer_arc: Some(if replica.phase == Phase::Waiting { "back-off" } else { "start" }),
        is_blocked: is_blamed,
        ..NodeAppearance::default()
    }
}

fn customer_appearance(customer: &Customer, lang: Lang) -> NodeAppearance {
    let (remark, severity) = match customer.failed {
        0 => (String::new(), Severity::Normal),
        count => (strings::FAILED.fill(lang, &[("count", &count.to_string())]), Severity::Danger),
    };
    // No lesson question asks about past failures, so they need not be hidden.
    NodeAppearance {
        role: strings::CUSTOMER.get(lang).to_owned(),
        remark,
        severity,
        remark_is_input: true,
        ..NodeAppearance::default()
    }
}

fn console_appearance(console: &Console, lang: Lang) -> NodeAppearance {
    let newest = console.lines.iter().rfind(|line| line.news.is_alert() || line.news == ConsoleEvent::Over);
    let remark = newest.map_or_else(String::new, |line| strings::console_event(&line.news, lang));
    let is_alert = newest.is_some_and(|line| line.news.is_alert());
    let severity = if is_alert { Severity::Warn } else { Severity::Normal };
    NodeAppearance {
        role: strings::ON_CALL.get(lang).to_owned(),
        remark,
        severity,
        ..NodeAppearance::default()
    }
}

// Incident timeline chart.

const ROW_HEIGHT: f64 = 17.0;
/// The height reserved for the chart.
pub(super) const CHART_HEIGHT: f64 = 5.0 * ROW_HEIGHT + 12.0;
/// The total width of the bars when no area is reserved below the diagram.
const BARS_WIDTH: f64 = 84.0;
const LABEL_STYLE: TextStyle = TextStyle::sans(11.0);
const TITLE_STYLE: TextStyle = TextStyle::sans(11.0).bold();

/// Formats a duration, truncated to hundredths of a second.
fn format_duration(us: u64) -> String {
    format_seconds(us / 10_000 * 10_000)
}

/// Returns the duration of each completed stage, followed by the time spent in the current one.
fn durations_so_far(incident: &Incident, now_us: u64) -> Vec<u64> {
    let mut durations: Vec<u64> =
        state::stage_durations(incident).into_iter().map_while(|duration_us| duration_us).collect();
    if durations.len() < 4 {
        let until_us = incident.last_healthy_us + durations.iter().sum::<u64>();
        durations.push(now_us.saturating_sub(until_us));
    }
    durations
}

