//! The monitor of the lab's one property.

use faultscope_sim::{Observation, Property, StepKind};

use super::protocol::Message;
use super::strings::property;
use super::{Step, World};

pub(super) fn all() -> Vec<Property> {
    vec![property::GOES_ON.eventually((), observe_progress)]
}

/// Observes liveness: losing a ball makes the property pending, and a catch satisfies it.
fn observe_progress((): &mut (), _: World<'_>, step: Step<'_>) -> Observation {
    match step.message_body() {
        Some(Message::Ball { .. }) if step.kind == StepKind::Lost => Observation::Pending,
        _ if step.notes.is_empty() => Observation::NotApplicable,
        _ => Observation::Held,
    }
}
