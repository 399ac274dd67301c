//! Load balancing properties, checked against the global state after every step.

mod rate_limit;

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{
    self, BALANCER, Balance, Balancer, HealthChecking, Message, Note, REGISTRY, SERVER, Status,
};
use faultscope_sim::Status as NodeStatus;

use self::rate_limit::{BusiestInterval, over_rate, within_limit};
use super::strings::{evidence, property, setting};
use super::{Node, Step, World, query};

/// Returns all properties of the lab.
pub(super) fn all(settings: &Settings) -> Vec<Property> {
    // Network faults cannot hide a dead server from direct checks, but they can make the registry
    // unreachable.
    let has_registry = settings.read(setting::CHECKS) == HealthChecking::Registry;
    let scope = if has_registry { DisturbingFaults::All } else { DisturbingFaults::Balancers };
    let detected = QuietPeriod { required_us: detection_deadline_us(settings), last_fault_us: None, scope };
    let settled =
        QuietPeriod { required_us: settle_us(settings), last_fault_us: None, scope: DisturbingFaults::All };
    let registered = QuietPeriod { scope: DisturbingFaults::AllButRegistry, ..settled.clone() };
    let mut all = vec![
        property::DOWN_GETS_NONE.always((), no_request_to_down_server),
        property::ANSWERED_ONCE.always(OutstandingRequests::default(), answered_once),
        property::LITTLES_LAW.always(SojournByBalancer::default(), littles_law),
        property::DEAD_LEFT_OUT.always(detected, dead_server_excluded).time_dependent(),
        property::UP_STAYS_UP.always(registered, up_stays_up).time_dependent(),
        property::HEALTHY_ANSWERS.always((settled, Vec::new()), responds_when_healthy).time_dependent(),
        property::ALL_OUT.sometimes((), all_servers_excluded),
        property::BURST.sometimes((), burst),
    ];
    if settings.read(setting::BALANCERS) > 1 {
        all.push(property::TWO_ACTIVE.sometimes((), two_active));
    }
    if settings.read(setting::LIMITER).is_some() {
        all.push(property::WITHIN_LIMIT.always(VecMap::new(), within_limit));
        all.push(property::OVER_RATE.sometimes(BusiestInterval::default(), over_rate));
    }
    all
}

/// Returns the deadline for marking a dead server down: `fall` failed checks, or lease expiry plus registry
/// polling.
fn detection_deadline_us(settings: &Settings) -> u64 {
    let detection_us = match settings.read(setting::CHECKS) {
        HealthChecking::Registry => settings.read(setting::LEASE_US) + 2 * settings.read(setting::FETCH_US),
        _ => {
            u64::from(settings.read(setting::FALL))
                * (settings.read(setting::CHECK_US) + settings.read(setting::CHECK_TIMEOUT_US))
        }
    };
    detection_us + 2 * settings.round_trip_us()
}

/// Returns the time after which a healed fault has no remaining effect.
pub(super) fn settle_us(settings: &Settings) -> u64 {
    let readmission_us = (u64::from(settings.read(setting::RISE)) + 1) * settings.read(setting::CHECK_US)
        + settings.read(setting::EJECT_US);
    let timeouts_us =
        2 * settings.read(setting::CLIENT_TIMEOUT_US) + settings.read(setting::SERVER_TIMEOUT_US);
    // The time to drain full queues with only a sixth of the servers' capacity to spare.
    let drain_us = 6 * u64::from(settings.read(setting::QUEUE)) * settings.read(setting::SERVICE_US)
        / u64::from(settings.read(setting::WORKERS));
    let breaker_us = settings.read(setting::BREAKER).map_or(0, |_| settings.read(setting::BREAKER_OPEN_US));
    (detection_deadline_us(settings) + readmission_us + timeouts_us + drain_us + breaker_us)
        .max(MIN_SETTLE_TIME_US)
}

/// A tracker of whether the run has been free of injected faults for `required_us`.
#[derive(Clone, Hash)]
struct QuietPeriod {
    required_us: u64,
    /// The time of the last relevant fault action, if any.
    last_fault_us: Option<u64>,
    scope: DisturbingFaults,
}

/// The fault actions that restart a quiet period.
#[derive(Clone, Copy, PartialEq, Hash)]
enum DisturbingFaults {
    All,
    /// Only actions on a balancer.
    Balancers,
    /// All actions except crashes and restarts of the registry.
    AllButRegistry,
}

impl QuietPeriod {
    /// Records fault actions. Actions that only choose among normal behaviours do not count.
    fn observe(&mut self, world: World<'_>, step: Step<'_>) {
        let is_crash = matches!(step.action, Some(Action::Crash { .. } | Action::Restart(_)));
        let is_in_scope = || match (self.scope, step.node.and_then(|id| world.node(id))) {
            (DisturbingFaults::Balancers, Some(node)) => node.role() == BALANCER,
            (DisturbingFaults::Balancers, None) => {
                matches!(step.action, Some(Action::Zone { .. } | Action::Restore))
            }
            (DisturbingFaults::AllButRegistry, Some(node)) => node.role() != REGISTRY || !is_crash,
            _ => true,
        };
        // A command that makes a server hang or fail counts as a fault, just like a crash.
        let is_fault =
            matches!(step.command(), Some(balance::Command::Hang | balance::Command::Answer { .. }))
                || step.action.as_ref().is_some_and(|action| !action.is_benign());
        if is_fault && is_in_scope() {
            self.last_fault_us = Some(step.at_us);
        }
    }

    /// Returns whether earlier faults can no longer affect the run.
    fn has_elapsed(&self, world: World<'_>) -> bool {
        let since_us = world.now_us().saturating_sub(self.required_us);
        let Some(fault_us) = self.last_fault_us else { return true };
        fault_us < since_us
            && (self.scope == DisturbingFaults::Balancers
                || world.messages_in_flight().all(|flight| flight.sent_us > since_us))
    }
}

/// Returns the balancer that took `step` and the servers to which it forwarded requests.
fn forwarded_requests<'a>(
    world: World<'a>,
    step: Step<'a>,
) -> Option<(&'a Balancer, impl Iterator<Item = NodeId> + 'a)> {
    let node = world.node(step.node?).filter(|node| node.role() == BALANCER)?;
    let Balance::Balancer(balancer) = node.machine()? else { return None };
    let requests = step.sent().filter(|sent| matches!(sent.body, Message::Request { .. }));
    Some((balancer, requests.map(|sent| sent.to)))
}

/// Checks that no request is sent to a server that is marked down.
fn no_request_to_down_server((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some((balancer, mut servers)) = forwarded_requests(world, step) else {
        return Observation::NotApplicable;
    };
    let Some(server) = servers.next() else { return Observation::NotApplicable };
    let is_available = balancer.backends.iter().any(|backend| backend.id == server && backend.is_available());
    if is_available {
        Observation::Held
    } else {
        Observation::violated(evidence::DownGetsNone { server: &server })
    }
}

/// Outstanding requests, by client and request number.
type OutstandingRequests = Vec<(NodeId, u64)>;

/// Checks that no request completes twice or is dropped by its client.
fn answered_once(open: &mut OutstandingRequests, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(id) = step.node.filter(|id| id.is_client()) else { return Observation::NotApplicable };
    if step.kind == StepKind::Crash {
        open.retain(|(client, _)| *client != id);
        return Observation::NotApplicable;
    }
    let violation =
        |number: u64| Observation::violated(evidence::AnsweredOnce { client: &id, number: &number });
    let mut observation = Observation::NotApplicable;
    for ended in step.notes() {
        let Note::Ended { number, .. } = *ended else { continue };
        let Some(index) = open.iter().position(|entry| *entry == (id, number)) else {
            return violation(number);
        };
        open.swap_remove(index);
        observation = Observation::Held;
    }
    open.extend(step.sent().filter_map(|sent| match sent.body {
        &Message::Request { number, .. } => Some((id, number)),
        _ => None,
    }));
    let client = world.node(id).and_then(Node::machine);
    let Some(Balance::Client(client)) = client else { return observation };
    let mut own = open.iter().filter(|(client, _)| *client == id);
    own.find(|(_, number)| !client.open.contains_key(number))
        .map_or(observation, |&(_, number)| violation(number))
}

/// Sojourn time accounting for each balancer.
#[derive(Clone, Default, Hash)]
struct SojournByBalancer(Vec<(NodeId, SojournTotals)>);

#[derive(Clone, Default, Hash)]
struct SojournTotals {
    at_us: u64,
    /// The balancer's latest count of outstanding requests.
    count: u64,
    /// The integral of that count over time: L · T.
    area_us: u64,
    /// The total sojourn time of completed requests. Adding the outstanding ones gives λ · T · W.
    completed_us: u64,
    open: Vec<(u64, u64)>,
}

/// Checks the balancer's load counters against Little's law, L = λ · W, over the time since it booted.
fn littles_law(sojourns: &mut SojournByBalancer, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(node) = step.node.and_then(|id| world.node(id)).filter(|node| node.role() == BALANCER) else {
        return Observation::NotApplicable;
    };
    let index = sojourns.0.iter().position(|(id, _)| *id == node.id).unwrap_or_else(|| {
        sojourns.0.push((node.id, SojournTotals::default()));
        sojourns.0.len() - 1
    });
    let totals = &mut sojourns.0[index].1;
    let Some(Balance::Balancer(balancer)) = node.machine() else {
        *totals = SojournTotals::default();
        return Observation::NotApplicable;
    };
    totals.area_us += totals.count * (step.at_us - totals.at_us);
    totals.at_us = step.at_us;
    let answered = step.delivered().and_then(|body| match body {
        &Message::Response { number, .. } => Some(number),
        _ => None,
    });
    let timed_out = step.notes().filter_map(|note| match note {
        &Note::TimedOut { number, .. } => Some(number),
        _ => None,
    });
    let mut observation = Observation::NotApplicable;
    for number in answered.into_iter().chain(timed_out) {
        if let Some(index) = totals.open.iter().position(|(entry, _)| *entry == number) {
            totals.completed_us += step.at_us - totals.open.swap_remove(index).1;
            observation = Observation::Held;
        }
    }
    totals.open.extend(step.sent().filter_map(|sent| match sent.body {
        &Message::Request { number, .. } => Some((number, step.at_us)),
        _ => None,
    }));
    totals.count = balancer.backends.iter().map(|backend| u64::from(backend.open)).sum();
    let total_sojourn_us =
        totals.completed_us + totals.open.iter().map(|(_, since_us)| step.at_us - since_us).sum::<u64>();
    if totals.area_us == total_sojourn_us {
        return observation;
    }
    let ms = |us: u64| (us / 1_000).to_string();
    Observation::violated(evidence::LittlesLaw {
        counted: &ms(totals.area_us),
        stayed: &ms(total_sojourn_us),
    })
}

/// Checks that a dead server receives no requests after the detection deadline.
fn dead_server_excluded(quiet: &mut QuietPeriod, world: World<'_>, step: Step<'_>) -> Observation {
    quiet.observe(world, step);
    let Some((_, mut servers)) = forwarded_requests(world, step) else { return Observation::NotApplicable };
    let Some(server) = servers.next().and_then(|id| world.node(id)) else {
        return Observation::NotApplicable;
    };
    if server.status == NodeStatus::Up {
        return Observation::Held;
    }
    let is_server = |id: NodeId| world.node(id).is_some_and(|node| node.role() == SERVER);
    let is_tolerated = |fault: &ActiveFault| match *fault {
        ActiveFault::Down(id) | ActiveFault::Processor(id) | ActiveFault::Clock(id) => is_server(id),
        _ => quiet.scope == DisturbingFaults::Balancers,
    };
    let dead_us = world.now_us() - server.since_us;
    if server.status != NodeStatus::Down
        || dead_us <= quiet.required_us
        || !quiet.has_elapsed(world)
        || !world.active_faults().iter().all(is_tolerated)
    {
        return Observation::NotApplicable;
    }
    let dead_ms = dead_us / 1_000;
    Observation::violated(evidence::DeadLeftOut { server: &server.id, ms: &dead_ms })
}

/// Checks that a server that has long been healthy is not marked down.
///
/// This must also hold across registry crashes, where an empty list would cause every request to be rejected.
fn up_stays_up(quiet: &mut QuietPeriod, world: World<'_>, step: Step<'_>) -> Observation {
    quiet.observe(world, step);
    let marked = step.notes().find_map(|note| match note {
        &Note::MarkedDown { server } => Some(server),
        _ => None,
    });
    match marked {
        Some(server)
            if quiet.has_elapsed(world) && world.active_faults().is_empty() && !has_bad_server(world) =>
        {
            Observation::violated(evidence::UpStaysUp { server: &server })
        }
        _ if forwarded_requests(world, step).is_some_and(|(_, mut servers)| servers.next().is_some()) => {
            Observation::Held
        }
        _ => Observation::NotApplicable,
    }
}

/// Checks that every request gets a response in the absence of faults. Requests in `slow` are exempt.
fn responds_when_healthy(
    (quiet, slow): &mut (QuietPeriod, OutstandingRequests),
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    quiet.observe(world, step);
    let Some(id) = step.node.filter(|id| id.is_client()) else { return Observation::NotApplicable };
    slow.extend(step.sent().filter_map(|sent| match sent.body {
        &Message::Request { number, is_slow: true } => Some((id, number)),
        _ => None,
    }));
    let mut observation = Observation::NotApplicable;
    for note in step.notes() {
        let Note::Ended { number, status } = *note else { continue };
        if let Some(index) = slow.iter().position(|entry| *entry == (id, number)) {
            slow.swap_remove(index);
        } else if matches!(status, Status::Ok | Status::Error | Status::Limited) {
            observation = Observation::Held;
        } else if quiet.has_elapsed(world) && world.active_faults().is_empty() && !has_bad_server(world) {
            return Observation::violated(evidence::HealthyAnswers { client: &id, status: &status.code() });
        }
    }
    observation
}

fn has_bad_server(world: World<'_>) -> bool {
    let machines = world.servers().filter_map(Node::machine);
    machines
        .into_iter()
        .any(|machine| matches!(machine, Balance::Server(server) if server.fails || server.hangs))
}

/// Detects when the balancer has no available server although all are up.
fn all_servers_excluded((): &mut (), world: World<'_>, _: Step<'_>) -> Observation {
    let Some((id, balancer)) = query::active_balancer(world) else { return Observation::NotApplicable };
    let is_up = |id: NodeId| world.node(id).is_some_and(|node| node.status == NodeStatus::Up);
    if query::available_count(balancer) > 0 || !balancer.backends.iter().all(|backend| is_up(backend.id)) {
        return Observation::NotApplicable;
    }
    Observation::witnessed(evidence::AllOut { balancer: &id })
}

/// Detects when two running balancers hold the virtual address.
fn two_active((): &mut (), world: World<'_>, _: Step<'_>) -> Observation {
    let is_active = |node: &Node<'_>| matches!(node.machine(), Some(Balance::Balancer(it)) if it.is_active);
    let mut active = world.servers().filter(is_active);
    match (active.next(), active.next()) {
        (Some(first), Some(second)) => {
            Observation::witnessed(evidence::TwoActive { first: &first.id, second: &second.id })
        }
        _ => Observation::NotApplicable,
    }
}

/// The number of consecutive requests to one server that counts as a burst.
const BURST_LENGTH: u32 = 10;

/// Detects when one server receives a burst although others are available.
fn burst((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some((balancer, mut servers)) = forwarded_requests(world, step) else {
        return Observation::NotApplicable;
    };
    match servers.next() {
        Some(server)
            if balancer.consecutive_picks >= BURST_LENGTH && query::available_count(balancer) > 1 =>
        {
            Observation::witnessed(evidence::Burst { server: &server, count: &balancer.consecutive_picks })
        }
        _ => Observation::NotApplicable,
    }
}
