//! Redundancy and self-healing properties, checked against the global state after every step.

use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{Command, HOST, MONITOR_ID, Note, OperatorAction, Service, machine_of};

use super::query::{host, responsive_replicas, running_hosts};
use super::strings::{evidence, property, setting};
use super::{Node, Step, World};

/// Returns all properties of the lab.
pub(super) fn all(settings: &Settings) -> Vec<Property> {
    let replicas = u64::from(settings.read(setting::REDUNDANCY) + settings.read(setting::STOCKS));
    let tracker = FaultModelTracker {
        quiet_us: settle_us(settings),
        replicas: replicas as usize,
        ..FaultModelTracker::default()
    };
    vec![
        property::NO_LAST_ONE.always(RedundancyHistory::default(), no_single_point_of_failure),
        property::MASKED.always(tracker.clone(), single_fault_masked),
        property::RIGHT_ONE.always(tracker.clone(), blames_only_faulty),
        property::BACK_TO_N.eventually((), redundancy_restored),
        property::REPAIRED.sometimes(IncidentTimes::default(), repaired),
        property::WRONGLY_BLAMED.sometimes(tracker, blamed_outside_model),
        property::ALL_AT_ONCE.sometimes((), service_outage),
    ]
}

/// Returns the time needed to detect and locate a fault, restart the replica and then move it, and for a customer
/// to give up twice after two call timeouts per replica.
pub(super) fn settle_us(settings: &Settings) -> u64 {
    let checks_us = (4 * u64::from(settings.read(setting::HOLD)) + 4) * settings.read(setting::CHECK_US);
    let replicas = u64::from(settings.read(setting::REDUNDANCY) + settings.read(setting::STOCKS));
    (checks_us + 3 * settings.read(setting::START_US))
        .max(4 * replicas * settings.read(setting::CALL_US))
        .max(MIN_SETTLE_TIME_US)
}

/// A tracker of the last disturbance and of whether it fits the fault model: one host failing after a quiet
/// period.
#[derive(Clone, Default, Hash)]
struct FaultModelTracker {
    quiet_us: u64,
    replicas: usize,
    last_fault_us: Option<u64>,
    is_single_fault: bool,
    /// The machine on which a host crashed, if that was the run's first disturbance.
    machine: Option<u16>,
    /// The number of hung replicas that the tolerated fault accounts for.
    hanging: usize,
}

impl FaultModelTracker {
    fn observe(&mut self, world: World<'_>, step: Step<'_>) {
        if !self.is_disturbance(world, step) {
            return;
        }
        let host = step.node.filter(|id| world.node(*id).is_some_and(|node| node.role() == HOST));
        // A machine failure crashes its hosts in separate steps at the same instant.
        if self.last_fault_us == Some(step.at_us)
            && self.machine.is_some()
            && self.machine == host.map(machine_of)
        {
            return;
        }
        let was_quiet = self.has_settled(step.at_us);
        let is_crash = step.kind == StepKind::Crash;
        self.machine = host.filter(|_| is_crash && self.last_fault_us.is_none()).map(machine_of);
        let hangs = usize::from(step.kind == StepKind::Command);
        let is_host_fault =
            matches!(step.kind, StepKind::Crash | StepKind::Restart | StepKind::Command) && host.is_some();
        let has_enough_hosts = running_hosts(world).count() + usize::from(is_crash) >= self.replicas;
        self.is_single_fault =
            was_quiet && is_host_fault && has_enough_hosts && faulty_replica_count(world) == hangs;
        self.hanging = if self.is_single_fault { hangs } else { 0 };
        self.last_fault_us = Some(step.at_us);
    }

    /// Returns whether `step` injects a fault, applies an operator command or delivers a delayed message.
    fn is_disturbance(&self, world: World<'_>, step: Step<'_>) -> bool {
        let command = step.command();
        let is_late = step.kind == StepKind::Deliver
            && world.last_intervention_us() == step.at_us
            && self.last_fault_us != Some(step.at_us);
        is_late
            || command.is_some_and(|command| !matches!(command, Command::Buy | Command::Watch))
            || step.action.as_ref().is_some_and(|action| !action.is_benign())
    }

    fn has_settled(&self, now_us: u64) -> bool {
        self.last_fault_us.is_none_or(|fault_us| now_us > fault_us + self.quiet_us)
    }

    /// Returns whether the current faults are within the fault model.
    fn is_within_model(&self, world: World<'_>) -> bool {
        let is_host = |id: NodeId| world.node(id).is_some_and(|node| node.role() == HOST);
        let is_tolerated = |fault: &ActiveFault| matches!(*fault, ActiveFault::Down(id) if is_host(id));
        (self.is_single_fault || self.has_settled(world.now_us()))
            && faulty_replica_count(world) <= self.hanging
            && running_hosts(world).count() + 1 >= self.replicas
            && world.active_faults().iter().all(is_tolerated)
    }
}

/// Counts the hosts that have an injected fault, or whose replica hangs or runs the buggy version.
fn faulty_replica_count(world: World<'_>) -> usize {
    let is_faulty = |host: &faultscope_protocol::incident::Host| {
        host.hangs || host.fault.is_some() || host.replica.is_some_and(|replica| replica.job.version > 1)
    };
    running_hosts(world).filter(|(_, host)| is_faulty(host)).count()
}

/// A record of whether redundancy was full before the current instant and before the current step.
#[derive(Clone, Default, Hash)]
struct RedundancyHistory {
    at_us: u64,
    was_full: bool,
    is_full: bool,
    crashes: u32,
}

/// Checks that, at full redundancy, no single crash removes the last replica of a service.
fn no_single_point_of_failure(
    history: &mut RedundancyHistory,
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    if history.at_us != step.at_us {
        *history = RedundancyHistory { at_us: step.at_us, was_full: history.is_full, crashes: 0, ..*history };
    }
    let is_crash = step.kind == StepKind::Crash;
    history.crashes += u32::from(is_crash);
    let Some(params) = world.node(MONITOR_ID).and_then(Node::params) else {
        return Observation::NotApplicable;
    };
    let services = [(Service::Shop, params.shops), (Service::Stock, params.stocks)];
    let counts = services.map(|(service, desired)| (responsive_replicas(world, service), desired as usize));
    history.is_full = counts.iter().all(|(count, desired)| count >= desired);
    let is_unavailable = counts.iter().any(|(count, _)| *count == 0);
    match step.node {
        // Simultaneous crashes are not a single fault.
        Some(host) if is_unavailable && is_crash && history.was_full && history.crashes == 1 => {
            Observation::violated(evidence::NoLastOne { host: &host })
        }
        _ if history.is_full && step.node == Some(MONITOR_ID) && step.kind == StepKind::Timer => {
            Observation::Held
        }
        _ => Observation::NotApplicable,
    }
}

/// Checks that no request fails because one host crashes or hangs.
fn single_fault_masked(tracker: &mut FaultModelTracker, world: World<'_>, step: Step<'_>) -> Observation {
    tracker.observe(world, step);
    let Some(customer) = step.node.filter(|id| id.is_client()) else { return Observation::NotApplicable };
    for note in step.notes() {
        match note {
            Note::Failed { number } if tracker.is_within_model(world) => {
                return Observation::violated(evidence::Masked {
                    customer: &customer,
                    number: &(number % 1_000_000),
                });
            }
            Note::Sold { .. } if tracker.is_within_model(world) => return Observation::Held,
            _ => {}
        }
    }
    Observation::NotApplicable
}

/// Checks that no healthy replica is blamed while the faults are within the fault model.
fn blames_only_faulty(tracker: &mut FaultModelTracker, world: World<'_>, step: Step<'_>) -> Observation {
    tracker.observe(world, step);
    if step.node != Some(MONITOR_ID) || step.kind != StepKind::Timer || !tracker.is_within_model(world) {
        return Observation::NotApplicable;
    }
    match blamed_healthy_host(world, step) {
        Some(host) => Observation::violated(evidence::RightOne { host: &host }),
        None => Observation::Held,
    }
}

/// Detects when a healthy replica is blamed outside the fault model, where `right-one` does not apply.
fn blamed_outside_model(tracker: &mut FaultModelTracker, world: World<'_>, step: Step<'_>) -> Observation {
    tracker.observe(world, step);
    match blamed_healthy_host(world, step).filter(|_| !tracker.is_within_model(world)) {
        Some(host) => {
            let fault = format_duration(tracker.last_fault_us.unwrap_or(0));
            Observation::witnessed(evidence::WronglyBlamed { host: &host, fault: &fault })
        }
        None => Observation::NotApplicable,
    }
}

/// Returns the host that the monitor blames in `step`, if its replica is healthy.
fn blamed_healthy_host(world: World<'_>, step: Step<'_>) -> Option<NodeId> {
    let blamed = step.notes().find_map(|note| match note {
        &Note::Located { host } => Some(host),
        _ => None,
    })?;
    let host = world.node(blamed).and_then(host)?;
    (!host.hangs && host.replica.is_some_and(|replica| replica.job.version == 1)).then_some(blamed)
}

/// Checks that eventually each service has its desired number of responsive replicas.
fn redundancy_restored((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some(params) = step.node.and_then(|id| world.node(id)).and_then(Node::params) else {
        return Observation::NotApplicable;
    };
    let is_full = responsive_replicas(world, Service::Shop) >= params.shops as usize
        && responsive_replicas(world, Service::Stock) >= params.stocks as usize;
    if is_full { Observation::Held } else { Observation::Pending }
}

/// The time of the last action and the milestones of the current incident.
#[derive(Clone, Default, Hash)]
struct IncidentTimes {
    last_action_us: u64,
    /// The time of the last action before the alert.
    began_us: u64,
    milestones_us: [u64; 3],
}

/// Detects when an incident closes with full redundancy restored, and reports its stage durations.
fn repaired(times: &mut IncidentTimes, _: World<'_>, step: Step<'_>) -> Observation {
    let is_remediation =
        |note: &Note| matches!(note, Note::Obeyed { order } if *order != OperatorAction::Dismiss);
    if step.action.is_some() {
        times.last_action_us = step.at_us;
    }
    for note in step.notes() {
        match note {
            Note::Alerted { .. } => {
                times.began_us = times.last_action_us;
                times.milestones_us = [step.at_us, 0, 0];
            }
            Note::Located { .. } if times.milestones_us[1] == 0 => times.milestones_us[1] = step.at_us,
            note if is_remediation(note) => times.milestones_us[1] = step.at_us,
            Note::Recovered => times.milestones_us[2] = step.at_us,
            Note::Whole => {
                let [alerted_us, located_us, recovered_us] = times.milestones_us;
                let elapsed = |from_us: u64, until_us: u64| format_duration(until_us.saturating_sub(from_us));
                return Observation::witnessed(evidence::Repaired {
                    total: &elapsed(times.began_us, step.at_us),
                    detected: &elapsed(times.began_us, alerted_us),
                    located: &elapsed(alerted_us, located_us),
                    recovered: &elapsed(located_us, recovered_us),
                    whole: &elapsed(recovered_us, step.at_us),
                });
            }
            _ => {}
        }
    }
    Observation::NotApplicable
}

/// Detects when a service has no responsive replica.
fn service_outage((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let is_crash = |note: &Note| matches!(note, Note::Crashed { .. });
    if step.kind != StepKind::Crash && !step.notes().any(is_crash) {
        return Observation::NotApplicable;
    }
    match [Service::Shop, Service::Stock].into_iter().any(|service| responsive_replicas(world, service) == 0)
    {
        true => Observation::witnessed(evidence::AllAtOnce),
        false => Observation::NotApplicable,
    }
}
