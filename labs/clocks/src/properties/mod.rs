//! Monitors that compare the order of timestamps with happens-before.

pub(super) mod impact;

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::logical::{Comparison, MAX_PROCESSES, Note, Timestamp, process_index};

use super::query::{Causality, Event};
use super::strings::{evidence, property};
use super::{Step, World};

/// How many of each process's latest events a new event is compared with for the strong clock condition.
const RECENT_EVENTS: u64 = 4;

/// Returns the clock condition, and its converse if the variant infers causality from timestamps.
pub(super) fn all(infers_causality: bool) -> Vec<Property> {
    let mut properties = vec![property::CLOCK_CONDITION.always([None; MAX_PROCESSES], clock_condition)];
    if infers_causality {
        properties
            .push(property::STRONG_CLOCK_CONDITION.always(RecentEvents::default(), strong_clock_condition));
    }
    properties
}

/// Checks that an event's timestamp exceeds those of its immediate predecessors. The rest follows by transitivity.
fn clock_condition(
    latest: &mut [Option<Timestamp>; MAX_PROCESSES],
    _: World<'_>,
    step: Step<'_>,
) -> Observation {
    let mut observation = Observation::NotApplicable;
    for note in step.notes() {
        let (Some(process), Note::Event { kind, timestamp }) = (step.node, note) else { continue };
        let previous = step.node.zip(latest[process_index(process)].replace(*timestamp));
        for (first, first_timestamp) in kind.peer().zip(kind.received()).into_iter().chain(previous) {
            if first_timestamp.compare(timestamp) != Comparison::Before {
                return Observation::violated(evidence::ClockCondition {
                    first: &first,
                    first_timestamp: &first_timestamp,
                    second: &process,
                    second_timestamp: timestamp,
                });
            }
            observation = Observation::Held;
        }
    }
    observation
}

#[derive(Clone, Default, Hash)]
struct RecentEvents {
    causality: Causality,
    events: Vec<Event>,
}

/// Checks that of two events with ordered timestamps, the one with the smaller timestamp happened before the other.
fn strong_clock_condition(recent: &mut RecentEvents, world: World<'_>, step: Step<'_>) -> Observation {
    let mut observation = Observation::NotApplicable;
    for event in recent.causality.observe(world, step) {
        for other in recent.events.iter().rev() {
            let (first, second) = match other.timestamp.compare(&event.timestamp) {
                Comparison::Before => (other, &event),
                Comparison::After => (&event, other),
                Comparison::Equal | Comparison::Concurrent => continue,
            };
            if second.past.get(first.process) < first.number() {
                return Observation::violated(evidence::StrongClockCondition {
                    first: &first.process,
                    first_timestamp: &first.timestamp,
                    second: &second.process,
                    second_timestamp: &second.timestamp,
                });
            }
            observation = Observation::Held;
        }
        recent
            .events
            .retain(|old| old.process != event.process || old.number() + RECENT_EVENTS > event.number());
        recent.events.push(event);
    }
    observation
}
