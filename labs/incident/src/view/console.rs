//! The on-call console, which shows only the delayed and incomplete telemetry that has reached it.
//!
//! Its log says that a call failed, but not to which host. Finding that out from the metrics is the exercise.

use faultscope_core::{elapsed_us, signed_us};
use faultscope_lab::on_call_console::MetricReading;
use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{self, ConsoleEvent, IncidentNode, Replica, ReplicaPhase};

use super::appearance::caller_name;
use crate::{World, strings};

/// The time for which a logged call failure counts as current, in microseconds.
pub(super) const FAILURE_WINDOW_US: u64 = 2_000_000;

/// Returns the id and state of the console, if there is one and it is running.
pub(super) fn find(world: World<'_>) -> Option<(NodeId, &incident::Console)> {
    world.clients().find_map(|node| match node.machine()? {
        IncidentNode::Console(console) => Some((node.id, console)),
        _ => None,
    })
}

/// Returns the caller and callee of each call that was recently logged as failed.
pub(super) fn failed_calls(
    console: &incident::Console,
    now_us: u64,
) -> impl Iterator<Item = (NodeId, NodeId)> {
    let recent = console
        .lines
        .iter()
        .filter(move |line| elapsed_us(line.written_us, signed_us(now_us)) <= FAILURE_WINDOW_US);
    recent.filter_map(|line| match line.event {
        ConsoleEvent::CallFailed(callee) => Some((line.from, callee)),
        _ => None,
    })
}

/// Describes a host's entry in a report.
pub(super) fn health(has_responded: bool, replica: Option<Replica>, lang: Lang) -> (String, Severity) {
    match replica {
        _ if !has_responded => (strings::CHECK_FAILS.get(lang).to_owned(), Severity::Danger),
        Some(Replica { phase: ReplicaPhase::Starting, .. }) => {
            (strings::STARTING.get(lang).to_owned(), Severity::Warn)
        }
        Some(Replica { crashes: crashes @ 1.., .. }) => {
            (fill!(strings::CRASHES, lang, count = crashes), Severity::Danger)
        }
        _ => (strings::CHECK_PASSES.get(lang).to_owned(), Severity::Normal),
    }
}

/// Returns the dashboard's latest values as text, which is also what a screen reader gets.
pub(super) fn gauges(
    world: World<'_>,
    console: &incident::Console,
    wording: Wording<'_>,
) -> Vec<MetricReading> {
    let lang = wording.lang;
    let Some((received_us, report)) = &console.report else { return Vec::new() };
    let gauge = |name: String, value: String, severity| MetricReading {
        name,
        value,
        received_us: *received_us,
        severity,
    };
    let severity = if report.failed > 0 { Severity::Danger } else { Severity::Normal };
    let mut gauges = vec![gauge(
        strings::REQUESTS.get(lang).to_owned(),
        fill!(strings::OF_REQUESTS, lang, failed = report.failed, all = report.ok + report.failed),
        severity,
    )];
    for &(host, has_responded, replica) in &report.hosts {
        let (mut status, severity) = health(has_responded, replica, lang);
        let calls = failed_calls(console, world.now_us()).filter(|(_, callee)| *callee == host);
        let callers: Vec<String> =
            calls.map(|(caller, _)| wording.value(&caller_name(world, caller, lang))).collect();
        if !callers.is_empty() {
            status = fill!(strings::FAILING_CALLERS, lang, status, callers = callers.join(", "));
        }
        gauges.push(gauge(
            format!("{} {}", strings::replica_name(replica, lang), wording.value(&host)),
            status,
            severity,
        ));
    }
    gauges
}
