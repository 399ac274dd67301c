//! Measures how far hybrid and wall-clock timestamps are from true time, and counts the events that were rejected.

use faultscope_core::signed_us;
use faultscope_lab::impact::ImpactCount;
use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::logical::{Note, Timestamp};

use crate::{Step, strings};

#[derive(Default)]
pub(crate) struct TimestampMeter {
    attempts: u64,
    refused: u64,
    ignored: u64,
    /// How far each process's latest timestamp was ahead of the true time of its event.
    errors_us: VecMap<NodeId, i64>,
}

impl ImpactMeter for TimestampMeter {
    fn observe(&mut self, _: &faultscope_sim::World, step: &faultscope_sim::Step) {
        let step = Step::from(step);
        let (Some(process), now_us) = (step.node, signed_us(step.at_us)) else { return };
        for note in step.notes() {
            self.attempts += 1;
            match *note {
                Note::Event { timestamp: Timestamp::Hybrid { time_ms, .. }, .. } => {
                    self.errors_us.insert(process, (time_ms - now_us / 1000) * 1000);
                }
                Note::Event { timestamp: Timestamp::Wall(time_us), .. } => {
                    self.errors_us.insert(process, time_us - now_us);
                }
                Note::Event { .. } => {}
                Note::Refused { .. } | Note::Overflowed { .. } => self.refused += 1,
                Note::Ignored { .. } => self.ignored += 1,
            }
        }
    }

    fn figures(&self, _: &faultscope_sim::World) -> Vec<ImpactCount> {
        let total = self.attempts;
        let figures = [
            ImpactCount { id: "events_refused", label: strings::EVENTS_REFUSED, count: self.refused, total },
            ImpactCount { id: "events_ignored", label: strings::EVENTS_IGNORED, count: self.ignored, total },
        ];
        figures.into_iter().filter(|figure| figure.count > 0).collect()
    }

    fn clock_errors_us(&self, _: &faultscope_sim::World) -> Vec<(NodeId, i64)> {
        self.errors_us.iter().map(|(&process, &error_us)| (process, error_us)).collect()
    }
}
