//! Monitoring properties, checked against the global state.

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::monitor::{AlertKind, Localization, Message, MonitoringNode, Note};

use super::super::properties::LastFault;
use super::strings::{setting, timer_name};
use super::{Node, Step, World};
use crate::strings::{evidence, property};

/// Returns all properties of the monitoring variants.
pub(super) fn all(settings: &Settings) -> Vec<Property> {
    // Allow for the alert to fire and for two group flushes, since it may just miss the first.
    let detection_us = 2 * settings.read(setting::SCRAPE_US)
        + settings.read(setting::SCRAPE_TIMEOUT_US)
        + 2 * settings.read(setting::RULES_US)
        + settings.round_trip_us();
    let alert_us = detection_us
        + settings.read(setting::HOLD_US)
        + settings.read(setting::GROUP_WAIT_US)
        + 2 * settings.read(setting::GROUP_INTERVAL_US);
    let page_deadline_us = alert_us
        .max(settings.read(setting::RESOLVE_US) + settings.read(setting::GROUP_INTERVAL_US))
        + 2 * settings.round_trip_us();
    // Failed requests remain in the trace buffer for a while.
    let blame_deadline_us =
        2 * detection_us + 8 * settings.read(setting::REQUEST_US) + 4 * settings.read(setting::CALL_US);
    let mut properties = vec![
        property::ON_CALL_KNOWS
            .always((page_deadline_us, LastFault::default()), on_call_knows)
            .time_dependent(),
        property::FALSE_ALL_CLEAR.sometimes((), false_all_clear),
        property::THREE_ALARMS.sometimes(Vec::new(), all_alert_kinds),
    ];
    if settings.read(setting::LOCATE) != Localization::None {
        properties.push(
            property::ROOT_CAUSE
                .always((blame_deadline_us, LastFault::default()), root_cause)
                .time_dependent(),
        );
    }
    properties
}

const fn is_service(id: NodeId) -> bool {
    !id.is_client() && id.number() > 2
}

/// Returns whether no fault was injected and no delayed message was in flight for `needed_us`, and the only active
/// faults are crashed nodes.
fn is_steady(world: World<'_>, (needed_us, last_fault): &(u64, LastFault)) -> bool {
    world.now_us() > last_fault.0.max(world.last_delay_us()) + needed_us
        && world.active_faults().iter().all(|fault| matches!(fault, ActiveFault::Down(_)))
}

fn on_call_state(world: World<'_>) -> Option<&faultscope_protocol::detector::monitor::OnCall> {
    let on_call = world.clients().next()?.machine()?;
    if let MonitoringNode::OnCall(on_call) = on_call { Some(on_call) } else { None }
}

/// Checks that the on-call engineer learns by the deadline that a service is dead, or that monitoring is
/// down.
fn on_call_knows(quiet: &mut (u64, LastFault), world: World<'_>, step: Step<'_>) -> Observation {
    quiet.1.observe(&step);
    if !matches!(step.timer, Some(timer_name::GROUP | timer_name::NEXT_SCRAPE | timer_name::NEXT_REQUEST)) {
        return Observation::NotApplicable;
    }
    let dead = |node: &Node<'_>| is_service(node.id) && node.status == Status::Down;
    let Some(dead) = world.servers().find(dead) else { return Observation::Held };
    let notifier_is_up = world.node(NodeId::server(2)).is_some_and(|node| node.status == Status::Up);
    let Some(on_call) = on_call_state(world).filter(|_| notifier_is_up && is_steady(world, quiet)) else {
        return Observation::NotApplicable;
    };
    if on_call.is_monitor_down || on_call.firing.contains(&(AlertKind::Down, dead.id)) {
        return Observation::Held;
    }
    let ms = (world.now_us() - dead.since_us) / 1_000;
    Observation::violated(evidence::OnCallKnows { service: &dead.id, ms: &ms })
}

/// Returns the services that are down or slower than their callers' timeout.
fn faulty_services(world: World<'_>) -> Vec<NodeId> {
    let is_faulty = |node: &Node<'_>| match node.machine() {
        Some(MonitoringNode::Service(service)) => service.is_slow,
        _ => is_service(node.id),
    };
    world.servers().filter(is_faulty).map(|node| node.id).collect()
}

/// Checks that the monitor blames no other service when exactly one is faulty.
fn root_cause(quiet: &mut (u64, LastFault), world: World<'_>, step: Step<'_>) -> Observation {
    quiet.1.observe(&step);
    // Commands slow a service down or change what is scraped, so the evidence is mixed for a while after them.
    if step.command().is_some() {
        quiet.1 = LastFault(step.at_us);
    }
    if step.timer != Some(timer_name::SCRAPE_TIMEOUT) {
        return Observation::NotApplicable;
    }
    let monitor = step.node.and_then(|id| world.node(id)).and_then(Node::machine);
    let Some(MonitoringNode::Monitor(monitor)) = monitor else { return Observation::NotApplicable };
    match (&faulty_services(world)[..], monitor.root_cause) {
        ([], None) => Observation::Held,
        ([service], Some(root_cause)) if is_steady(world, quiet) => {
            if *service == root_cause {
                return Observation::Held;
            }
            Observation::violated(evidence::RootCause { culprit: &root_cause, service: &service })
        }
        _ => Observation::NotApplicable,
    }
}

/// Detects when a page resolves the alert for a service that is still down.
fn false_all_clear((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let paged = step.sent().find_map(|sent| match sent.body {
        Message::Page { firing, is_watched: true, .. } => Some(firing),
        _ => None,
    });
    let Some((paged, on_call)) = paged.zip(on_call_state(world)) else { return Observation::NotApplicable };
    let is_dead = |id: NodeId| world.node(id).is_some_and(|node| node.status == Status::Down);
    let mut resolved =
        on_call.firing.iter().filter(|alert| alert.0 == AlertKind::Down && !paged.contains(alert));
    resolved.find(|(_, id)| is_dead(*id)).map_or(Observation::NotApplicable, |(_, id)| {
        Observation::witnessed(evidence::FalseAllClear { service: &id })
    })
}

/// Triggers once alerts of all three kinds have fired.
fn all_alert_kinds(kinds: &mut Vec<AlertKind>, _: World<'_>, step: Step<'_>) -> Observation {
    for note in step.notes() {
        if let Note::Fires { cause, .. } = *note
            && !kinds.contains(&cause)
        {
            kinds.push(cause);
            if kinds.len() == 3 {
                return Observation::witnessed(evidence::ThreeAlarms);
            }
        }
    }
    Observation::NotApplicable
}
