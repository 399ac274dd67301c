//! Election properties, checked against the global state after every step.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::coordination::strings::timer_name::SESSION_TIMEOUT;
use faultscope_protocol::coordination::{
    Message as ServiceMessage, Note as ServiceNote, SessionId, WatchedChange,
};
use faultscope_protocol::election::{Message, Note};

use super::query::{leader_view, leaders, participants};
use super::strings::{evidence, property};
use super::{Step, World};

/// Returns the lab's properties, including those of the service if `uses_service` is set. If the nodes start idle,
/// no leader is required until an election begins.
pub(super) fn all(uses_service: bool, starts_idle: bool) -> Vec<Property> {
    let mut properties = vec![
        property::ONE_LEADER_AN_EPOCH.always(LeadersByEpoch::default(), one_leader_per_epoch),
        property::SAME_LEADER.always(AdoptedLeaders::default(), same_leader),
        property::LEADER_ELECTED.eventually_on_request(
            LivenessState { is_announced: !uses_service, is_idle: starts_idle },
            leader_elected,
            // The monitor has no grace period.
            |_, _| None,
        ),
        property::TWO_AT_ONCE.sometimes((), concurrent_leaders),
    ];
    if uses_service {
        properties.push(property::WAKES_ONE.always(NotifiedWatchers::default(), no_herd_effect));
        properties.push(property::RENEWAL_EXTENDS.always(IgnoredRenewals::new(), renewal_extends));
    }
    properties
}

/// The first leader observed in each epoch.
#[derive(Clone, Default, Hash)]
struct LeadersByEpoch {
    by_epoch: PersistentMap<u32, NodeId>,
}

/// Checks that each epoch has at most one leader.
fn one_leader_per_epoch(state: &mut LeadersByEpoch, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(id) = step.node else { return Observation::NotApplicable };
    let Some(view) = world.node(id).and_then(leader_view).filter(|view| view.is_leader) else {
        return Observation::NotApplicable;
    };
    match state.by_epoch.get(&view.epoch) {
        Some(&first) if first == id => Observation::NotApplicable,
        Some(&first) => Observation::violated(evidence::OneLeaderAnEpoch {
            epoch: &view.epoch,
            first: &first,
            second: &id,
        }),
        None => {
            state.by_epoch.insert(view.epoch, id);
            Observation::Held
        }
    }
}

/// The first `(node, leader)` adoption in each epoch, and each node's latest `(epoch, leader)`.
#[derive(Clone, Default, Hash)]
struct AdoptedLeaders {
    by_epoch: PersistentMap<u32, (NodeId, NodeId)>,
    last: PersistentMap<NodeId, (u32, NodeId)>,
}

/// Checks that all nodes that know an epoch's leader agree on it.
fn same_leader(state: &mut AdoptedLeaders, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(id) = step.node else { return Observation::NotApplicable };
    let known = world.node(id).and_then(leader_view);
    let Some((epoch, leader)) = known.and_then(|view| Some((view.epoch, view.leader?))) else {
        return Observation::NotApplicable;
    };
    if state.last.get(&id) == Some(&(epoch, leader)) {
        return Observation::NotApplicable;
    }
    state.last.insert(id, (epoch, leader));
    match state.by_epoch.get(&epoch) {
        Some(&(_, first)) if first == leader => Observation::Held,
        Some(&(adopter, first)) => Observation::violated(evidence::SameLeader {
            epoch: &epoch,
            who: &adopter,
            first: &first,
            other: &id,
            second: &leader,
        }),
        None => {
            state.by_epoch.insert(epoch, (id, leader));
            Observation::NotApplicable
        }
    }
}

/// The conditions under which the `leader-elected` monitor expects a leader.
#[derive(Clone, Hash)]
struct LivenessState {
    is_announced: bool,
    /// Whether no election has begun yet.
    is_idle: bool,
}

/// Checks that there is exactly one leader and, if the algorithm announces it, that all live participants
/// know it.
fn leader_elected(state: &mut LivenessState, world: World<'_>, step: Step<'_>) -> Observation {
    state.is_idle &= step.notes.is_empty();
    if step.node.is_none() || state.is_idle {
        return Observation::NotApplicable;
    }
    let mut current_leaders = leaders(world);
    let (Some((leader, _)), None) = (current_leaders.next(), current_leaders.next()) else {
        return Observation::Pending;
    };
    let knows_leader = |node| leader_view(node).is_some_and(|view| view.leader == Some(leader));
    let mut up = participants(world).filter(|node| node.status != Status::Down);
    if state.is_announced && !up.all(knows_leader) {
        return Observation::Pending;
    }
    Observation::Held
}

/// Detects when two running nodes consider themselves leader, regardless of epoch.
fn concurrent_leaders(_: &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let is_up = |id: NodeId| world.node(id).is_some_and(|node| node.status == Status::Up);
    let Some(id) = step.node.filter(|id| is_up(*id)) else { return Observation::NotApplicable };
    let Some(epoch) =
        world.node(id).and_then(leader_view).filter(|view| view.is_leader).map(|view| view.epoch)
    else {
        return Observation::NotApplicable;
    };
    let mut others = leaders(world).filter(|(other, _)| *other != id && is_up(*other));
    others.next().map_or(Observation::NotApplicable, |(other, other_epoch)| {
        Observation::witnessed(evidence::TwoAtOnce {
            first: &id,
            first_epoch: &epoch,
            second: &other,
            second_epoch: &other_epoch,
        })
    })
}

/// The first candidate notified of each znode's deletion.
#[derive(Clone, Default, Hash)]
struct NotifiedWatchers {
    by_znode: PersistentMap<String, NodeId>,
}

/// Checks that deleting a znode notifies at most one candidate.
fn no_herd_effect(state: &mut NotifiedWatchers, _: World<'_>, step: Step<'_>) -> Observation {
    let notes = step.notes();
    let mut observation = Observation::NotApplicable;
    for note in notes {
        // Setting a watch already exercises the property.
        if let Note::Watches { .. } = note {
            observation = Observation::Held;
        }
        let Note::Service(ServiceNote::WatchFired { client, path, change: WatchedChange::Deleted, .. }) =
            note
        else {
            continue;
        };
        observation = match state.by_znode.get(path) {
            Some(first) if first == client => Observation::Held,
            Some(first) => {
                return Observation::violated(evidence::WakesOne {
                    znode: &path,
                    first: &first,
                    second: &client,
                });
            }
            None => {
                state.by_znode.insert(path.clone(), *client);
                Observation::Held
            }
        };
    }
    observation
}

/// When a server last acknowledged a ping without restarting the session's timeout, in microseconds.
type IgnoredRenewals = VecMap<(NodeId, SessionId), u64>;

/// Checks that no server expires a session within one timeout of acknowledging its renewal.
///
/// A renewal that restarted the timeout is exempt, because a fast clock or a timer that fires early is a fault.
fn renewal_extends(ignored: &mut IgnoredRenewals, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(server) = step.node.and_then(|id| world.node(id)) else { return Observation::NotApplicable };
    let timeout_us = server.params().map_or(0, |params| params.service.session_timeout_us);
    ignored.retain(|_, renewed_us| step.at_us.saturating_sub(*renewed_us) < timeout_us);
    for note in step.notes() {
        if let Note::Service(ServiceNote::SessionExpired { session, client }) = note
            && let Some(renewed_us) = ignored.get(&(server.id, *session))
        {
            return Observation::violated(evidence::RenewalExtends {
                server: &server.id,
                client,
                elapsed_ms: &(step.at_us.saturating_sub(*renewed_us) / 1_000),
                timeout_ms: &(timeout_us / 1_000),
            });
        }
    }
    let Some(Message::Service(ServiceMessage::Ping { session, .. })) = step.delivered() else {
        return Observation::NotApplicable;
    };
    if !step.sent().any(|sent| matches!(sent.body, Message::Service(ServiceMessage::Pong { .. }))) {
        return Observation::NotApplicable;
    }
    if server.timers().any(|timer| timer.set_us >= step.at_us && server.timer_name(timer) == SESSION_TIMEOUT)
    {
        return Observation::Held;
    }
    ignored.insert((server.id, *session), step.at_us);
    Observation::NotApplicable
}
