//! Safety and liveness monitors for distributed locks, evaluated after every step.

mod grant_tracker;

use faultscope_lab::prelude::*;
use faultscope_protocol::lock::{LockAttemptId, Message, Note, Phase, Rule, Stable, Variant};

use self::grant_tracker::{GrantTracker, LockEvent};
use super::strings::{evidence, property, setting};
use super::{Node, Step, World, query};

/// Returns the properties that apply to a lock implementation.
pub(super) fn all(protocol: Variant, settings: &Settings) -> Vec<Property> {
    let counter = property::NO_LOST_INCREMENT.always((), no_lost_increment);
    if protocol == Variant::None {
        return vec![counter];
    }
    let waiting = GrantLiveness {
        tracker: GrantTracker::default(),
        timeout_us: grant_timeout_us(settings),
        since_us: None,
    };
    let mut properties = vec![
        property::SERVICE_EXCLUSIVE.always(GrantTracker::default(), service_exclusive),
        counter,
        property::NO_STALE_WRITE.always(StaleWriteState::default(), no_stale_write),
        property::LOCK_GRANTED.eventually_on_request(waiting, lock_granted, |waiting, _| waiting.since_us),
        property::TWO_BELIEVE.sometimes((), two_claim_lock),
    ];
    let has_tokens = matches!(protocol, Variant::Store | Variant::Znode | Variant::Chubby);
    if has_tokens && !settings.disabled_rules().any(|rule| rule == Rule::Fence.id()) {
        properties.push(property::TOKENS_RISE.always(TokenState::default(), tokens_increase));
        properties.push(property::LATE_WRITE_REFUSED.sometimes((), late_write_refused));
    }
    // Polling locks make no fairness guarantee, with or without tokens.
    match protocol {
        Variant::Znode => {
            properties.push(property::FIFO.always(GrantTracker::default(), znodes_in_order));
        }
        Variant::LocalMutex => {
            properties.push(property::FIFO.always(MutexQueues::default(), mutexes_in_order));
        }
        _ => {}
    }
    properties
}

/// Returns the longest acceptable wait for a grant, allowing for retries and for the leases of crashed
/// clients.
pub(super) fn grant_timeout_us(settings: &Settings) -> u64 {
    let number = |key| settings.read_offered(key).unwrap_or(0);
    let expires = !settings.disabled_rules().any(|rule| rule == Rule::Expiry.id());
    let lease_us = if expires { number(setting::TTL_US).saturating_mul(3) } else { 0 };
    let retries_us =
        number(setting::RETRY_US).saturating_add(settings.read(setting::BACKOFF_US).1).saturating_mul(10);
    let session_us = number(setting::SESSION_TIMEOUT_US).max(number(setting::SESSION_LEAST_US));
    let session_us = session_us.saturating_add(number(setting::SESSION_TICK_US)).saturating_mul(3);
    let chubby_us =
        number(setting::GRACE_US).saturating_add(number(setting::LOCK_DELAY_US)).saturating_mul(2);
    let times_us = [lease_us, retries_us, session_us, chubby_us, number(setting::WORK_US).saturating_mul(2)];
    times_us.into_iter().fold(0, u64::saturating_add)
}

fn client_name(owner: LockAttemptId) -> String {
    owner.client.to_string()
}

fn service_exclusive(tracker: &mut GrantTracker, world: World<'_>, step: Step<'_>) -> Observation {
    Observation::most_severe(tracker.observe(world, step).into_iter().map(|event| match event {
        LockEvent::Granted { owner, other: Some(other), .. } => {
            Observation::violated(evidence::ServiceExclusive {
                first: &client_name(other),
                second: &client_name(owner),
            })
        }
        LockEvent::Granted { .. } => Observation::Held,
        LockEvent::Served { .. } => Observation::NotApplicable,
    }))
}

/// Checks the durable counter, since memory may already contain the next write.
fn no_lost_increment(_: &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let is_accepted = |note: &Note| matches!(note, Note::Accepted { .. });
    if !step.notes().any(is_accepted) {
        return Observation::NotApplicable;
    }
    let disk = step.node.and_then(|id| world.node(id)?.durable());
    let Some(Stable::Resource(resource)) = disk else { return Observation::NotApplicable };
    if resource.counter == resource.acknowledged {
        return Observation::Held;
    }
    Observation::violated(evidence::NoLostIncrement {
        node: &resource.last_writer.map(client_name).unwrap_or_default(),
        counter: &resource.counter,
        should: &resource.acknowledged,
    })
}

/// Monitor state tracking the latest grant that the resource has served.
#[derive(Clone, Debug, Default, Hash)]
struct StaleWriteState {
    tracker: GrantTracker,
    latest: Option<(u64, LockAttemptId)>,
}

fn no_stale_write(monitor: &mut StaleWriteState, world: World<'_>, step: Step<'_>) -> Observation {
    let events = monitor.tracker.observe(world, step);
    Observation::most_severe(events.into_iter().map(|event| {
        let LockEvent::Served { owner, is_write } = event else { return Observation::NotApplicable };
        let Some(rank) = monitor.tracker.rank(owner) else { return Observation::NotApplicable };
        match monitor.latest.filter(|&(latest, _)| latest > rank) {
            Some((_, later)) if is_write => Observation::violated(evidence::NoStaleWrite {
                owner: &client_name(owner),
                later: &client_name(later),
            }),
            Some(_) => Observation::NotApplicable,
            None => {
                monitor.latest = Some((rank, owner));
                if is_write { Observation::Held } else { Observation::NotApplicable }
            }
        }
    }))
}

/// Monitor state tracking how long clients have waited without any grant.
#[derive(Clone, Debug, Hash)]
struct GrantLiveness {
    tracker: GrantTracker,
    timeout_us: u64,
    since_us: Option<u64>,
}

fn lock_granted(monitor: &mut GrantLiveness, world: World<'_>, step: Step<'_>) -> Observation {
    let mut events = monitor.tracker.observe(world, step).into_iter();
    let is_granted = events.any(|event| matches!(event, LockEvent::Granted { .. }));
    if is_granted {
        monitor.since_us = None;
    }
    let had_waiter = monitor.since_us.is_some();
    if step.node.is_some_and(NodeId::is_client) {
        let has_waiter = world.clients().any(|node| node.status == Status::Up && is_acquiring(node));
        monitor.since_us = has_waiter.then(|| monitor.since_us.unwrap_or(step.at_us));
    }
    match monitor.since_us {
        _ if is_granted => Observation::Held,
        Some(since_us) if step.at_us.saturating_sub(since_us) > monitor.timeout_us => Observation::Pending,
        None if had_waiter && step.kind == StepKind::Crash => Observation::Withdrawn,
        _ => Observation::NotApplicable,
    }
}

fn is_acquiring(node: Node<'_>) -> bool {
    let phase = query::as_client(node).and_then(|client| Some(client.job.as_ref()?.phase));
    matches!(phase, Some(Phase::Waiting | Phase::SettingExpiry | Phase::Acquiring | Phase::DeletingKey))
}

/// Returns the clients that believe they hold the lock.
fn claimants(world: World<'_>) -> impl Iterator<Item = NodeId> {
    let claims_lock =
        |node: &Node<'_>| query::as_client(*node).is_some_and(|client| client.holding.is_some());
    world.clients().filter(claims_lock).map(|node| node.id)
}

fn two_claim_lock(_: &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let claims_lock = |note: &Note| matches!(note, Note::Acquired { .. } | Note::Safe { .. });
    if !step.notes().any(claims_lock) {
        return Observation::NotApplicable;
    }
    let mut claimants = claimants(world);
    match (claimants.next(), claimants.next()) {
        (Some(first), Some(second)) => {
            Observation::witnessed(evidence::TwoBelieve { first: &first, second: &second })
        }
        _ => Observation::Held,
    }
}

/// Monitor state tracking the highest token issued.
#[derive(Clone, Debug, Default, Hash)]
struct TokenState {
    tracker: GrantTracker,
    highest: Option<u64>,
}

fn tokens_increase(monitor: &mut TokenState, world: World<'_>, step: Step<'_>) -> Observation {
    let events = monitor.tracker.observe(world, step);
    Observation::most_severe(events.into_iter().map(|event| {
        let LockEvent::Granted { owner, token: Some(token), .. } = event else {
            return Observation::NotApplicable;
        };
        let previous = monitor.highest.replace(monitor.highest.unwrap_or(0).max(token));
        match previous.filter(|&previous| previous >= token) {
            Some(previous) => Observation::violated(evidence::TokensRise {
                owner: &client_name(owner),
                token: &token,
                before: &previous,
            }),
            None => Observation::Held,
        }
    }))
}

fn late_write_refused(_: &mut (), _: World<'_>, step: Step<'_>) -> Observation {
    Observation::most_severe(step.notes().map(|note| match note {
        &Note::Fenced { owner, token, highest_token } => Observation::witnessed(evidence::LateWriteRefused {
            owner: &client_name(owner),
            token: &token,
            highest: &highest_token,
        }),
        _ => Observation::NotApplicable,
    }))
}

/// Monitor state listing waiters in arrival order, as (mutex, client, command ID).
#[derive(Clone, Debug, Default, Hash)]
struct MutexQueues {
    waiting: Vec<(NodeId, NodeId, u64)>,
}

fn mutexes_in_order(monitor: &mut MutexQueues, _: World<'_>, step: Step<'_>) -> Observation {
    let Some(id) = step.node else { return Observation::NotApplicable };
    if step.kind == StepKind::Crash {
        monitor.waiting.retain(|&(mutex, ..)| mutex != id);
    }
    if let Some(&Message::Lock { owner }) = step.delivered() {
        monitor.enqueue(id, owner);
    }
    Observation::most_severe(step.notes().map(|note| match note {
        &Note::Granted { owner, .. } => monitor.check_grant(id, owner),
        _ => Observation::NotApplicable,
    }))
}

impl MutexQueues {
    /// Queues a request, replacing the client's entry for any earlier command.
    fn enqueue(&mut self, id: NodeId, LockAttemptId { client, op, .. }: LockAttemptId) {
        self.waiting.retain(|&(mutex, waiter, queued_op)| (mutex, waiter) != (id, client) || queued_op >= op);
        if !self.waiting.iter().any(|&(mutex, waiter, _)| (mutex, waiter) == (id, client)) {
            self.waiting.push((id, client, op));
        }
    }

    fn check_grant(&mut self, id: NodeId, owner: LockAttemptId) -> Observation {
        let first = self.waiting.iter().find(|(mutex, ..)| *mutex == id).copied();
        self.waiting.retain(|&(mutex, client, _)| (mutex, client) != (id, owner.client));
        match first.filter(|(_, client, _)| *client != owner.client) {
            Some((_, first, _)) => {
                Observation::violated(evidence::Fifo { first: &first, second: &client_name(owner) })
            }
            None => Observation::Held,
        }
    }
}

/// Checks that the lock is never granted while an earlier znode exists.
fn znodes_in_order(tracker: &mut GrantTracker, world: World<'_>, step: Step<'_>) -> Observation {
    Observation::most_severe(tracker.observe(world, step).into_iter().map(|event| match event {
        LockEvent::Granted { owner, .. } => match tracker.queued_ahead_of(owner) {
            Some(first) => Observation::violated(evidence::Fifo {
                first: &client_name(first),
                second: &client_name(owner),
            }),
            None => Observation::Held,
        },
        LockEvent::Served { .. } => Observation::NotApplicable,
    }))
}
