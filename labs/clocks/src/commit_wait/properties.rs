//! The monitor of external consistency.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::commit_wait::Note;

use super::strings::millis;
use super::{Step, World};
use crate::strings::{evidence, property};

pub(super) fn all() -> Vec<Property> {
    vec![property::EXTERNAL_CONSISTENCY.always(None, external_consistency)]
}

/// Checks that a starting transaction's timestamp exceeds `committed_us`, the largest committed so far.
fn external_consistency(committed_us: &mut Option<i64>, _: World<'_>, step: Step<'_>) -> Observation {
    let mut observation = Observation::NotApplicable;
    for note in step.notes() {
        match (note, *committed_us) {
            (&Note::Started { timestamp_us, .. }, Some(earlier_us)) if timestamp_us <= earlier_us => {
                let (earlier, later) = (&millis(earlier_us), &millis(timestamp_us));
                return Observation::violated(evidence::ExternalConsistency { earlier, later });
            }
            (Note::Started { .. }, Some(_)) => observation = Observation::Held,
            (&Note::Committed { timestamp_us }, known_us) => *committed_us = known_us.max(Some(timestamp_us)),
            _ => {}
        }
    }
    observation
}
