//! The monitor and controller, which probes hosts, locates faults and reconciles running replicas with the
//! desired state.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::message::{
    Command, ConsoleEvent, HealthReport, Message, OperatorAction, Replica, ReplicaPhase, Reply, Service,
    ServiceVersion, Timer,
};
use super::note::Note;
use super::{
    BALANCER_ID, IncidentNode, NodeEffects, Params, Rule, colocated_replicas, hosts, notify_console,
};
use crate::detector::monitor::{Localization, Trace, locate_root_cause};

/// The number of crashes that counts as a crash loop.
const CRASH_LOOP_THRESHOLD: u32 = 2;
/// The maximum number of operator actions recorded per incident.
const MAX_RECORDED_ACTIONS: usize = 8;

/// The monitor's view of a host.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct HostStatus {
    /// Whether the host has responded, or missed enough checks to count as down, since the monitor booted.
    pub is_known: bool,
    /// Whether a probe is outstanding.
    pub probe_pending: bool,
    /// The number of consecutive missed checks, capped at `Params::hold`.
    pub missed: u32,
    /// The host's last known replica.
    pub replica: Option<Replica>,
    /// Non-zero if the controller has restarted the replica since placing it.
    pub restarts: u32,
    /// Whether the host has been taken out of service.
    pub is_drained: bool,
}

impl HostStatus {
    /// Returns the host's replica unless the host is drained.
    fn active_replica(&self) -> Option<Replica> {
        self.replica.filter(|_| !self.is_drained)
    }

    fn serves(&self, service: Service) -> bool {
        self.active_replica().is_some_and(|replica| replica.is_ready() && replica.job.service == service)
    }
}

/// The milestones of an incident on the monitor's clock, in microseconds. `None` means not reached yet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct IncidentMilestones {
    /// The time of the last healthy check.
    pub last_healthy_us: i64,
    /// The time of the alert, after `Params::hold` consecutive checks found a fault.
    pub alerted_us: Option<i64>,
    /// The time at which the fault was located, or of the operator's last recorded action before recovery.
    pub located_us: Option<i64>,
    /// The time at which requests stopped failing.
    pub recovered_us: Option<i64>,
    /// The time at which full redundancy had lasted for `Params::hold` consecutive checks.
    pub restored_us: Option<i64>,
    /// The host identified as the root cause.
    pub host: Option<NodeId>,
    /// The operator's actions, each with its time.
    pub actions: Vec<(i64, OperatorAction)>,
}

impl IncidentMilestones {
    /// Returns whether the incident has been raised and not yet closed.
    pub const fn is_open(&self) -> bool {
        self.alerted_us.is_some() && self.restored_us.is_none()
    }
}

/// The monitor's state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Monitor {
    /// The number of the latest health check.
    pub number: u64,
    /// The monitor's view of each host.
    pub hosts: VecMap<NodeId, HostStatus>,
    /// The desired state, with one job per replica.
    pub desired: Vec<ServiceVersion>,
    /// The numbers of successful and failed requests that the balancer reported at the last check.
    pub traffic: (u32, u32),
    /// The traces of failed attempts from the last check.
    pub traces: Vec<Trace>,
    /// The number of consecutive checks that found a fault, capped at `Params::hold`.
    pub bad_checks: u32,
    /// The time of the last healthy check.
    pub last_healthy_us: i64,
    /// The number of consecutive healthy checks during the open incident.
    pub good_checks: u32,
    /// The number of checks until another remediation is allowed.
    pub cooldown_checks: u32,
    /// The most recent incident.
    pub incident: IncidentMilestones,
    /// The sequence number of the last operator action applied.
    pub last_action: u64,
    /// The unresponsive host whose alert was dismissed.
    pub muted: Option<NodeId>,
}

impl Monitor {
    pub(super) fn boot(last_number: u64, fx: &mut NodeEffects<'_>) -> Self {
        fx.set_timer(Timer::Check, fx.params().check_us);
        let hosts = hosts().map(|host| (host, HostStatus::default())).collect();
        // Until a check succeeds, a fault may be as old as the run, and at least as old as this process.
        let last_healthy_us = fx.now_us().min(0);
        Self {
            number: last_number,
            hosts,
            last_healthy_us,
            desired: fx.params().desired_jobs(),
            ..Self::default()
        }
    }

    pub(super) fn handle(&mut self, input: Input<IncidentNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Timer(Timer::Check) => self.send_probes(fx),
            Input::Timer(Timer::CheckTimeout) => self.on_check_timeout(fx),
            Input::Message { from, body: Message::Status { number, replica } } if number == self.number => {
                if let Some(status) = self.hosts.get_mut(&from) {
                    status.is_known = true;
                    status.probe_pending = false;
                    status.missed = 0;
                    status.replica = replica;
                }
            }
            Input::Message { body: Message::Traffic { number, ok, failed, traces }, .. }
                if number == self.number =>
            {
                // The balancer resets its counters at each probe, so its answer to a duplicate is nearly empty.
                if (traces.len(), ok + failed) > (self.traces.len(), self.traffic.0 + self.traffic.1) {
                    self.traffic = (ok, failed);
                    self.traces = traces;
                }
            }
            Input::Message { from, body: Message::Order { number, order } } => {
                if number > self.last_action {
                    self.last_action = number;
                    self.apply_action(order, fx);
                }
                fx.send(from, Message::Obeyed { number });
            }
            Input::Command { op, body: Command::Deploy } => {
                let old = ServiceVersion { service: Service::Shop, version: 1 };
                if let Some(job) = self.desired.iter_mut().find(|job| **job == old) {
                    job.version = 2;
                    notify_console(ConsoleEvent::Deployed, fx);
                }
                fx.reply(op, Reply::Done);
            }
            Input::Command { op, body: Command::Inject(host, fault) } => {
                fx.send(host, Message::Inject { fault });
                fx.reply(op, Reply::Done);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::Refused),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn send_probes(&mut self, fx: &mut NodeEffects<'_>) {
        self.number += 1;
        self.traffic = (0, 0);
        self.traces = Vec::new();
        fx.send(BALANCER_ID, Message::Probe { number: self.number });
        for (host, status) in &mut self.hosts {
            status.probe_pending = true;
            fx.send(*host, Message::Probe { number: self.number });
        }
        fx.set_timer(Timer::CheckTimeout, fx.params().check_timeout_us);
        fx.set_timer(Timer::Check, fx.params().check_us);
    }

    /// Evaluates a health check once its timeout has expired.
    fn on_check_timeout(&mut self, fx: &mut NodeEffects<'_>) {
        let hold = fx.params().hold;
        for status in self.hosts.values_mut().filter(|status| status.probe_pending) {
            status.probe_pending = false;
            status.missed = (status.missed + 1).min(hold);
            status.is_known |= status.missed == hold;
        }
        // After booting, wait until the state of every host is known.
        if self.hosts.values().any(|status| !status.is_known) {
            return;
        }
        let root_cause = self.locate_fault(fx);
        if root_cause.is_none() {
            self.bad_checks = 0;
            self.last_healthy_us = fx.now_us();
        } else {
            self.bad_checks = (self.bad_checks + 1).min(hold);
        }
        if self.incident.is_open() {
            self.advance_incident(root_cause, fx);
        } else if let Some(event) =
            root_cause.filter(|_| self.bad_checks == hold).map(|host| self.alert_for(host))
        {
            self.incident = IncidentMilestones {
                last_healthy_us: self.last_healthy_us,
                alerted_us: Some(fx.now_us()),
                ..IncidentMilestones::default()
            };
            fx.note(Note::Alerted { event });
            notify_console(event, fx);
        }
        self.reconcile(fx);
        self.publish(fx);
    }

    /// Returns the likeliest root cause: an unresponsive host, else one in a crash loop, else the one that
    /// failed most requests.
    fn locate_fault(&self, fx: &NodeEffects<'_>) -> Option<NodeId> {
        let occupied =
            || self.hosts.iter().filter_map(|(host, status)| Some((*host, status, status.active_replica()?)));
        let unresponsive =
            occupied().filter(|(host, status, _)| status.missed > 0 && self.muted != Some(*host));
        let unresponsive =
            unresponsive.reduce(|worst, next| if next.1.missed > worst.1.missed { next } else { worst });
        let looping = || occupied().find(|(.., replica)| replica.crashes >= CRASH_LOOP_THRESHOLD);
        if let Some((host, ..)) = unresponsive.or_else(looping) {
            return Some(host);
        }
        let failed = if fx.params().is_enabled(Rule::FollowTraces) {
            locate_root_cause(&self.traces, Localization::Trace)
        } else {
            // Blame the host that reported the error to the balancer.
            let reporters: Vec<Trace> = self
                .traces
                .iter()
                .filter_map(|trace| trace.last().map(|outermost| vec![*outermost]))
                .collect();
            locate_root_cause(&reporters, Localization::Trace)
        };
        failed.filter(|host| occupied().any(|(other, ..)| other == *host))
    }

    /// Chooses the alert to raise. Failed requests take priority because customers notice them.
    fn alert_for(&self, host: NodeId) -> ConsoleEvent {
        match self.hosts.get(&host) {
            _ if self.traffic.1 > 0 => ConsoleEvent::Errors,
            Some(status) if status.missed > 0 => ConsoleEvent::Unresponsive(host),
            Some(HostStatus { replica: Some(replica), .. }) if replica.crashes >= CRASH_LOOP_THRESHOLD => {
                ConsoleEvent::CrashLoop(host)
            }
            _ => ConsoleEvent::Errors,
        }
    }

    fn advance_incident(&mut self, root_cause: Option<NodeId>, fx: &mut NodeEffects<'_>) {
        self.cooldown_checks = self.cooldown_checks.saturating_sub(1);
        let now_us = fx.now_us();
        let is_conclusive = |host: &NodeId| {
            self.hosts.get(host).is_some_and(|status| status.missed == 0 || status.missed == fx.params().hold)
        };
        match root_cause {
            Some(host)
                if self.cooldown_checks == 0 && fx.params().console.is_none() && is_conclusive(&host) =>
            {
                if self.incident.located_us.is_none() {
                    self.incident.located_us = Some(now_us);
                    self.incident.host = Some(host);
                }
                self.incident.recovered_us = None;
                self.cooldown_checks = fx.params().hold;
                fx.note(Note::Located { host });
                self.remediate(host, fx);
            }
            Some(_) => self.incident.recovered_us = None,
            None if self.incident.located_us.is_none() => {
                self.incident = IncidentMilestones::default();
                fx.note(Note::Passed);
                notify_console(ConsoleEvent::Resolved, fx);
            }
            None if self.incident.recovered_us.is_none() => {
                self.incident.recovered_us = Some(now_us);
                fx.note(Note::Recovered);
            }
            None => {}
        }
        // A replica that has just started may fail again.
        let is_good = self.incident.recovered_us.is_some() && self.has_full_redundancy();
        self.good_checks = if is_good { self.good_checks + 1 } else { 0 };
        if self.good_checks == fx.params().hold {
            self.incident.restored_us = Some(now_us);
            self.good_checks = 0;
            fx.note(Note::Whole);
            notify_console(ConsoleEvent::Resolved, fx);
        }
    }

    /// Replaces an unresponsive host. Otherwise restarts the replica, or moves it if a restart has not
    /// helped.
    fn remediate(&mut self, host: NodeId, fx: &mut NodeEffects<'_>) {
        let (hold, replaces) = (fx.params().hold, fx.params().is_enabled(Rule::Replace));
        let has_spare_host = self.hosts.values().any(|status| status.missed == 0 && status.replica.is_none());
        let Some(status) = self.hosts.get_mut(&host) else { return };
        if status.missed > 0 {
            if replaces {
                let unresponsive = self.hosts.values_mut().filter(|status| status.missed == hold);
                unresponsive.for_each(|status| status.replica = None);
            }
        } else if status.restarts > 0 && replaces && has_spare_host {
            status.is_drained = true;
        } else {
            status.restarts = 1;
            // Traces of requests from before the restart must not count as a failure of the restart.
            self.cooldown_checks = self.cooldown_checks.max(checks_until_fresh_traces(fx.params()));
            self.restart(host, fx);
        }
    }

    /// Restarts a replica and takes it out of rotation until it is ready.
    fn restart(&mut self, host: NodeId, fx: &mut NodeEffects<'_>) {
        if let Some(replica) = self.hosts.get_mut(&host).and_then(|status| status.replica.as_mut()) {
            replica.phase = ReplicaPhase::Starting;
        }
        fx.note(Note::Restarted { host });
        fx.send(host, Message::Restart);
    }

    fn apply_action(&mut self, order: OperatorAction, fx: &mut NodeEffects<'_>) {
        fx.note(Note::Obeyed { order });
        let is_open = self.incident.is_open() && self.incident.recovered_us.is_none();
        if is_open && self.incident.actions.len() < MAX_RECORDED_ACTIONS {
            let now_us = fx.now_us();
            self.incident.located_us = Some(now_us);
            self.incident.actions.push((now_us, order));
        }
        match order {
            OperatorAction::Restart(host) => self.restart(host, fx),
            OperatorAction::Drain(host) => {
                if let Some(status) = self.hosts.get_mut(&host) {
                    status.is_drained = true;
                }
            }
            OperatorAction::Rollback => self.desired.iter_mut().for_each(|job| job.version = 1),
            OperatorAction::Add(service) => self.desired.push(ServiceVersion { service, version: 1 }),
            OperatorAction::Dismiss => {
                let unresponsive = self.hosts.iter().filter(|(_, status)| status.missed > 0);
                self.muted = unresponsive.max_by_key(|(_, status)| status.missed).map(|(host, _)| *host);
                self.incident = IncidentMilestones::default();
                self.bad_checks = 0;
            }
        }
        self.reconcile(fx);
        self.publish(fx);
    }

    /// Places missing replicas, and stops a surplus one once enough others are ready.
    fn reconcile(&mut self, fx: &mut NodeEffects<'_>) {
        let mut jobs = self.desired.clone();
        jobs.extend(self.hosts.values().filter_map(HostStatus::active_replica).map(|replica| replica.job));
        faultscope_core::collections::sort(&mut jobs);
        jobs.dedup();
        for job in jobs {
            let count = self.desired.iter().filter(|desired| **desired == job).count();
            let mut placed = self.placement();
            let mut running = placed.values().filter(|other| **other == job).count();
            while running < count
                && let Some(host) = self.find_free_host(job.service, &placed, fx)
            {
                self.assign_job(host, Some(job), fx);
                placed.insert(host, job);
                running += 1;
            }
            let is_serving =
                |host: &NodeId| self.hosts.get(host).is_some_and(|status| status.serves(job.service));
            let stoppable =
                placed.iter().filter(|(host, other)| **other == job && (count == 0 || is_serving(host)));
            let mut stoppable: Vec<NodeId> = stoppable.map(|(host, _)| *host).collect();
            // Stop all replicas of a job that is no longer desired, but at most one surplus replica per check.
            while stoppable.len() > count
                && let Some(host) = stoppable
                    .iter()
                    .copied()
                    .max_by_key(|host| colocated_replicas(*host, job.service, &placed))
            {
                self.assign_job(host, None, fx);
                stoppable.retain(|other| *other != host && count == 0);
            }
        }
        let drained = self.hosts.iter().filter(|(_, status)| status.is_drained && status.replica.is_some());
        for host in drained.map(|(host, _)| *host).collect::<Vec<_>>() {
            fx.send(host, Message::Run { job: None });
        }
    }

    /// Returns the job of each host that is not drained.
    fn placement(&self) -> VecMap<NodeId, ServiceVersion> {
        self.hosts.iter().filter_map(|(host, status)| Some((*host, status.active_replica()?.job))).collect()
    }

    /// Picks an idle, responsive host, using a drained one only as a last resort.
    fn find_free_host(
        &self,
        service: Service,
        placed: &VecMap<NodeId, ServiceVersion>,
        fx: &NodeEffects<'_>,
    ) -> Option<NodeId> {
        let is_free = |host: NodeId, may_be_drained: bool| {
            self.hosts.get(&host).is_some_and(|status| {
                status.missed == 0 && status.replica.is_none() && (may_be_drained || !status.is_drained)
            })
        };
        let pick =
            |may_be_drained| fx.params().pick_host(service, placed, |host| is_free(host, may_be_drained));
        pick(false).or_else(|| pick(true))
    }

    fn assign_job(&mut self, host: NodeId, job: Option<ServiceVersion>, fx: &mut NodeEffects<'_>) {
        if let Some(status) = self.hosts.get_mut(&host) {
            status.replica = job.map(Replica::new);
            status.restarts = 0;
            status.is_drained = false;
        }
        fx.note(job.map_or(Note::Stopped { host }, |job| Note::Placed { job, host }));
        fx.send(host, Message::Run { job });
    }

    fn has_full_redundancy(&self) -> bool {
        let running: Vec<ServiceVersion> = (self.hosts.values())
            .filter(|status| status.missed == 0)
            .filter_map(|status| status.active_replica().filter(Replica::is_ready))
            .map(|replica| replica.job)
            .collect();
        let count =
            |jobs: &[ServiceVersion], job: &ServiceVersion| jobs.iter().filter(|other| *other == job).count();
        self.desired.iter().all(|job| count(&running, job) >= count(&self.desired, job))
    }

    /// Sends the routing table to the balancer and a report to the console.
    fn publish(&self, fx: &mut NodeEffects<'_>) {
        let hosts_serving = |service| {
            self.hosts.iter().filter(|(_, status)| status.serves(service)).map(|(host, _)| *host).collect()
        };
        fx.send(
            BALANCER_ID,
            Message::Routes { shops: hosts_serving(Service::Shop), stocks: hosts_serving(Service::Stock) },
        );
        if let Some(console) = fx.params().console {
            let (ok, failed) = self.traffic;
            let hosts = self.hosts.iter().map(|(host, status)| (*host, status.missed == 0, status.replica));
            let report = HealthReport { written_us: fx.now_us(), ok, failed, hosts: hosts.collect() };
            fx.send(console, Message::Report { report });
        }
    }
}

/// Returns the number of checks after which every trace is of an attempt that began after the current check.
///
/// An attempt takes at most two call timeouts. A check collects traces one check timeout before it is evaluated, and
/// the new routes take at most half of that timeout to reach the balancer.
fn checks_until_fresh_traces(params: &Params) -> u32 {
    let stale_us = 2 * params.call_us + params.check_timeout_us * 3 / 2;
    u32::try_from(stale_us / params.check_us.max(1) + 2).unwrap_or(u32::MAX)
}
