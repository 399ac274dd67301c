//! The monitors of a liveness property and an invariant.

use faultscope_lab::prelude::*;

use super::protocol::{Message, Note};
use super::strings::{evidence, property};
use super::{Step, World};

pub(super) fn all() -> Vec<Property> {
    vec![property::GOES_ON.eventually((), goes_on), property::CAUGHT_ONCE.always(0, caught_once)]
}

/// Losing a ball makes the property pending, and a catch satisfies it.
fn goes_on((): &mut (), _: World<'_>, step: Step<'_>) -> Observation {
    match step.message_body() {
        Some(Message::Ball { .. }) if step.kind == StepKind::Lost => Observation::Pending,
        _ if step.notes.is_empty() => Observation::NotApplicable,
        _ => Observation::Held,
    }
}

/// Throws are numbered consecutively, so one that is not above the `highest` so far has been caught before.
fn caught_once(highest: &mut u64, _: World<'_>, step: Step<'_>) -> Observation {
    let Some(Note::Caught { number }) = step.notes().next() else { return Observation::NotApplicable };
    if number <= highest {
        return Observation::violated(evidence::CaughtOnce { number });
    }
    *highest = *number;
    Observation::Held
}
