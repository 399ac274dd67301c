//! The monitors, which judge each completed exchange, and the meter of the clocks' errors.

use faultscope_core::signed_us;
use faultscope_lab::impact::ImpactCount;
use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::ntp::{Correction, SERVER};

use super::strings::{self, millis};
use super::{Step, World, query};
use crate::strings::{evidence, property};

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

/// Reports how far each wall clock is from true time at the end of a run, and how many corrections were refused.
#[derive(Default)]
pub(super) struct ClockMeter {
    measurements: u64,
    refused: u64,
}

impl ImpactMeter for ClockMeter {
    fn observe(&mut self, _: &faultscope_sim::World, step: &faultscope_sim::Step) {
        if let Some(found) = query::measurement(Step::from(step)) {
            self.measurements += 1;
            self.refused += u64::from(found.correction == Correction::Refuse);
        }
    }

    fn figures(&self, _: &faultscope_sim::World) -> Vec<ImpactCount> {
        let refused = ImpactCount {
            id: "corrections_refused",
            label: strings::CORRECTIONS_REFUSED,
            count: self.refused,
            total: self.measurements,
        };
        Vec::from_iter((self.refused > 0).then_some(refused))
    }

    fn clock_errors_us(&self, world: &faultscope_sim::World) -> Vec<(NodeId, i64)> {
        let (world, now_us) = (World::from(world), world.now_us());
        world
            .servers()
            .map(|node| (node.id, query::wall_us(world, node.id, now_us) - signed_us(now_us)))
            .collect()
    }
}
