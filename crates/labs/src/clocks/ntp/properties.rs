//! The monitors, which judge each completed exchange.

use faultscope_framework::lab::prelude::*;
use faultscope_protocol::clocks::ntp::SERVER;

use super::strings::millis;
use super::{Step, World, query};
use crate::clocks::strings::{evidence, property};

pub(super) fn all() -> Vec<Property> {
    vec![
        property::OFFSET_ERROR.always((), offset_error),
        property::NONNEGATIVE_DURATION.always((), nonnegative_duration),
    ]
}

fn offset_error((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some((node, found)) = step.node.zip(query::measurement(step)) else {
        return Observation::NotApplicable;
    };
    let true_offset_us = query::wall_us(world, SERVER, step.at_us) - found.sample.t4_us;
    if query::is_within_bound(world, found, true_offset_us) {
        return Observation::Held;
    }
    Observation::violated(evidence::OffsetError {
        node: &node,
        error: &millis((found.offset_us - true_offset_us).abs()),
        bound: &millis(found.sample.delay_us() / 2),
    })
}

fn nonnegative_duration((): &mut (), _: World<'_>, step: Step<'_>) -> Observation {
    let Some((node, found)) = step.node.zip(query::measurement(step)) else {
        return Observation::NotApplicable;
    };
    if found.duration_us >= 0 {
        return Observation::Held;
    }
    Observation::violated(evidence::NonnegativeDuration { node: &node, duration: &millis(found.duration_us) })
}
