//! The properties that say what a majority must do, and a minority must not, while a partition or crash lasts.
//!
//! Without them, a program could leave everything to one fixed server, or elect leaders without a vote.

use faultscope_lab::prelude::*;

use super::leader_name;
use crate::protocol::{Answer, Reply};
use crate::strings::evidence;
use crate::{Step, World};

/// The time in which a connected majority must elect one of its members, in microseconds.
const FAILOVER_US: u64 = 5_000_000;
/// The time in which a connected majority must serve requests again, in microseconds. It allows for two elections
/// with timeouts of several seconds.
const SERVICE_US: u64 = 10_000_000;

/// Returns the running servers that `server` can reach, if they all reach each other and no other server, and the
/// request that `step` answers was sent at least `quiet_us` after the last fault or repair.
fn stable_group(world: World<'_>, step: Step<'_>, server: NodeId, quiet_us: u64) -> Option<Vec<NodeId>> {
    let is_clean = |fault: &ActiveFault| matches!(fault, ActiveFault::Down(_) | ActiveFault::Partition(_));
    let is_stable = step.called_us? >= world.last_intervention_us().saturating_add(quiet_us);
    if !is_stable || world.is_manual() || !world.active_faults().iter().all(is_clean) {
        return None;
    }
    let running = || world.servers().filter(|server| server.status == Status::Up).map(|server| server.id);
    let group: Vec<NodeId> = running().filter(|&id| !world.is_partitioned(server, id)).collect();
    let is_closed = group.iter().all(|&member| {
        running().all(|other| {
            let is_outside = !group.contains(&other);
            world.is_partitioned(member, other) == is_outside
                && world.is_partitioned(other, member) == is_outside
        })
    });
    // Only the user can cut off a service, and a program that relies on it cannot be expected to work then.
    let has_services = world.services().all(|service| {
        let is_cut = |&id: &NodeId| !world.is_connected(id, service.id);
        service.status == Status::Up && !group.iter().any(is_cut)
    });
    (is_closed && has_services && group.contains(&server)).then_some(group)
}

fn list(group: &[NodeId]) -> String {
    group.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ")
}

fn is_majority(world: World<'_>, group: &[NodeId]) -> bool {
    2 * group.len() > world.servers().len()
}

/// Checks that a majority that has been stable for [`FAILOVER_US`] names one of its members as leader.
pub(super) fn failover((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some(&Reply { request, answer: Answer::Leader { leader, .. }, .. }) = step.reply() else {
        return Observation::NotApplicable;
    };
    match stable_group(world, step, request.server, FAILOVER_US).filter(|group| is_majority(world, group)) {
        None => Observation::NotApplicable,
        Some(group) if leader.is_some_and(|leader| group.contains(&leader)) => Observation::Held,
        Some(group) => Observation::violated(evidence::Failover {
            servers: &list(&group),
            node: &request.server,
            leader: &leader_name(leader),
        }),
    }
}

/// Checks that a server does not lead a term that began while it was in a minority. Keeps the first term that each
/// server reported from within its minority, with the time of that reply in microseconds.
pub(super) fn elects(
    terms: &mut VecMap<NodeId, (u64, u64)>,
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    let Some(&Reply { request, answer: Answer::Leader { term, leader }, .. }) = step.reply() else {
        return Observation::NotApplicable;
    };
    let node = request.server;
    // Votes that were sent before the partition may still arrive, and so may messages that were reordered.
    let in_flight_us = world.network().latency.max_us().saturating_mul(4);
    if stable_group(world, step, node, in_flight_us).is_none_or(|group| is_majority(world, &group)) {
        return Observation::NotApplicable;
    }
    match terms.get(&node).filter(|(_, at_us)| *at_us > world.last_intervention_us()) {
        Some(&(earlier, at_us))
            if term != earlier && leader == Some(node) && step.called_us >= Some(at_us) =>
        {
            return Observation::violated(evidence::MajorityElects { node: &node, term: &term });
        }
        Some(_) => {}
        None => drop(terms.insert(node, (term, step.at_us))),
    }
    Observation::Held
}

/// A kind of request, on one key or on any.
type RequestClass = (&'static str, Option<u64>);

/// The requests that a majority has not served since the last fault.
#[derive(Clone, Default, Hash)]
pub(super) struct Service {
    /// The time of a kind's latest success, or of the first failed request on a key since its latest success, in
    /// microseconds. A key that nobody has asked for is not unavailable.
    since_us: VecMap<RequestClass, u64>,
    /// The servers at which a class has failed at least [`SERVICE_US`] after that time.
    failures: VecSet<(RequestClass, NodeId)>,
}

/// Checks that no kind of request fails at every server of a stable majority, after [`SERVICE_US`] without a success
/// there. One member suffices, so that followers need not forward requests. The same applies to each key, or a store
/// could give each key to one server, and refuse the keys that it has lost.
pub(super) fn serves(service: &mut Service, world: World<'_>, step: Step<'_>) -> Observation {
    if super::is_fault(step) {
        *service = Service::default();
    }
    let (Some(reply), Some(client)) = (step.reply(), step.node) else { return Observation::NotApplicable };
    let (server, kind) = (reply.request.server, reply.request.operation.kind());
    let is_reachable = world.is_connected(client, server);
    let Some(group) =
        stable_group(world, step, server, 0).filter(|group| is_reachable && is_majority(world, group))
    else {
        return Observation::NotApplicable;
    };
    let key = reply.request.operation.key();
    let classes = [(kind, None), (kind, key)];
    if reply.is_ok() {
        service.since_us.remove(&(kind, key));
        service.since_us.insert((kind, None), step.at_us);
        service.failures.retain(|(class, _)| !classes.contains(class));
        return Observation::Held;
    }
    let called_us = step.called_us.unwrap_or(step.at_us);
    for class in classes {
        let since_us = *service.since_us.entry(class).or_insert(class.1.map_or(0, |_| called_us));
        if called_us >= since_us.max(world.last_intervention_us()) + SERVICE_US {
            service.failures.insert((class, server));
        }
        if group.iter().all(|&member| service.failures.contains(&(class, member))) {
            let operation = class.1.map_or_else(|| kind.to_owned(), |key| format!("“{kind} k{key}”"));
            return Observation::violated(evidence::MajorityServes {
                servers: &list(&group),
                operation: &operation,
            });
        }
    }
    Observation::NotApplicable
}
