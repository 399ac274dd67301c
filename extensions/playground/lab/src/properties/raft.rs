//! The properties of the Raft challenge, which judge the servers' reports as well as their replies.
//!
//! The source is Figure 3 of Ongaro and Ousterhout (2014).

use faultscope_lab::prelude::*;

use super::{AvailabilityGoal, eventually, same_entries, store};
use crate::protocol::{Note, Operation, RaftPart};
use crate::strings::{evidence, property};
use crate::{Step, World};

/// Returns the properties of a part of Raft. Causes come before their effects.
pub(super) fn all(part: RaftPart) -> Vec<Property> {
    let mut properties = vec![
        property::REPORTED.always((false, false), reported),
        property::ELECTION_SAFETY.always(PersistentMap::default(), election_safety),
    ];
    if part == RaftPart::Elections {
        properties.push(eventually(property::PROGRESS, AvailabilityGoal::of_each(&["leader"])));
    } else {
        properties.push(property::SAME_ENTRIES.always(PersistentMap::default(), same_entries));
        properties.push(property::IN_ORDER.always(VecMap::new(), in_order));
        properties.extend(store());
    }
    properties
}

/// Checks that no request succeeds before the reports that it implies. A silent program would satisfy the other
/// properties of reports.
fn reported((has_leader, has_entry): &mut (bool, bool), _: World<'_>, step: Step<'_>) -> Observation {
    for note in step.notes() {
        *has_leader |= matches!(note, Note::BecameLeader { .. });
        *has_entry |= matches!(note, Note::Applied { .. });
    }
    let Some(reply) = step.reply().filter(|reply| reply.is_ok()) else { return Observation::NotApplicable };
    let call = match reply.request.operation {
        _ if !*has_leader => "node.report",
        Operation::Write { .. } if !*has_entry => "node.applied",
        _ => return Observation::Held,
    };
    Observation::violated(evidence::Reported { node: &reply.request.server, call: &call })
}

/// Checks that at most one server reports that it leads a term. Keeps each term's leader.
fn election_safety(leaders: &mut PersistentMap<u64, NodeId>, _: World<'_>, step: Step<'_>) -> Observation {
    Observation::most_severe(step.notes().map(|note| {
        let (Note::BecameLeader { term }, Some(node)) = (note, step.node) else {
            return Observation::NotApplicable;
        };
        match leaders.get(term) {
            Some(other) if *other != node => {
                return Observation::violated(evidence::ElectionSafety { term, other, node: &node });
            }
            Some(_) => {}
            None => drop(leaders.insert(*term, node)),
        }
        Observation::Held
    }))
}

/// Checks that each entry follows the last one that its server has applied or restored since it started. Keeps the
/// index of that one.
fn in_order(applied: &mut VecMap<NodeId, u64>, _: World<'_>, step: Step<'_>) -> Observation {
    let Some(node) = step.node else { return Observation::NotApplicable };
    let mut observation = Observation::NotApplicable;
    for note in step.notes() {
        match *note {
            Note::Applied { index, .. } => {
                let last = applied.insert(node, index);
                let expected = last.unwrap_or(0).saturating_add(1);
                // Many logs begin with a placeholder at index 0, which a server may apply too.
                if index != expected && (index, last) != (0, None) {
                    return Observation::violated(evidence::InOrder {
                        node: &node,
                        index: &index,
                        expected: &expected,
                    });
                }
                observation = Observation::Held;
            }
            Note::Restored { index } => drop(applied.insert(node, index)),
            _ => {}
        }
    }
    if step.kind == StepKind::Crash {
        applied.remove(&node);
    }
    observation
}
