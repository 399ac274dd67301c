//! The monitors of the interactive consistency conditions, IC1 and IC2.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::{COMMANDER, InstanceId, Note, Order};

use super::strings::{evidence, property};
use super::{Step, World};

/// How many instances a monitor remembers. Only a general that has missed its deadline decides in an older one.
const REMEMBERED_INSTANCES: usize = 8;

/// What a loyal general does in an instance.
type Decision = (InstanceId, NodeId, Order);

pub(super) fn all() -> Vec<Property> {
    vec![property::AGREEMENT.always(Vec::new(), agreement), property::VALIDITY.always(Vec::new(), validity)]
}

/// Returns the loyal lieutenants' decisions in a step. One that has heard nothing when an instance ends retreats.
fn decisions(world: World<'_>, step: Step<'_>) -> Vec<Decision> {
    let mut decisions = Vec::new();
    for note in step.notes() {
        match (*note, step.node, world.params()) {
            (Note::Decided { instance, order, .. }, Some(node), _) => decisions.push((instance, node, order)),
            (Note::Ended(instance), _, Some(params)) => {
                let unaware = world.servers().filter(|node| {
                    !params.is_traitor(node.id)
                        && node.machine().is_some_and(|general| instance.supersedes(general.instance.id))
                });
                decisions.extend(unaware.map(|node| (instance, node.id, Order::Retreat)));
            }
            _ => {}
        }
    }
    decisions
}

fn remember(recent: &mut Vec<Decision>, decision: Decision) {
    recent.truncate(REMEMBERED_INSTANCES - 1);
    recent.insert(0, decision);
}

/// Compares each decision with the first of its instance.
fn agreement(firsts: &mut Vec<Decision>, world: World<'_>, step: Step<'_>) -> Observation {
    Observation::most_severe(decisions(world, step).into_iter().map(|(instance, node, order)| {
        match firsts.iter().find(|(id, ..)| *id == instance) {
            Some(&(_, other, expected)) if order != expected => {
                let (attacker, retreater) =
                    if order == Order::Attack { (&node, &other) } else { (&other, &node) };
                return Observation::violated(evidence::Agreement {
                    instance: &instance.number,
                    attacker,
                    retreater,
                });
            }
            Some(_) => {}
            None => remember(firsts, (instance, node, order)),
        }
        Observation::Held
    }))
}

/// Compares each decision with a loyal commander's order. If the commander is a traitor, any decision is valid.
fn validity(orders: &mut Vec<Decision>, world: World<'_>, step: Step<'_>) -> Observation {
    for note in step.notes() {
        if let Note::Ordered { instance, order: Some(order) } = *note {
            remember(orders, (instance, COMMANDER, order));
        }
    }
    Observation::most_severe(decisions(world, step).into_iter().map(|(instance, node, order)| {
        if orders.iter().any(|&(id, _, given)| id == instance && given != order) {
            Observation::violated(evidence::Validity { instance: &instance.number, lieutenant: &node })
        } else {
            Observation::Held
        }
    }))
}
