//! Counts the failed requests of a run, including those that `rate` and `users` generate.

use faultscope_framework::lab::impact::{Figure, ImpactMeter};
use faultscope_protocol::balance::{Note, Status};

use super::{Step, strings};

#[derive(Default)]
pub(super) struct Meter {
    completed: u64,
    failed: u64,
}

impl ImpactMeter for Meter {
    fn observe(&mut self, _: &faultscope_sim::World, step: &faultscope_sim::Step) {
        for note in Step::from(step).notes() {
            let has_failed = match note {
                Note::Ended { status, .. } => *status != Status::Ok,
                _ => continue,
            };
            self.completed += 1;
            self.failed += u64::from(has_failed);
        }
    }

    fn figures(&self, _: &faultscope_sim::World) -> Vec<Figure> {
        vec![Figure {
            id: "requests_failed",
            label: strings::REQUESTS_FAILED,
            count: self.failed,
            total: self.completed,
        }]
    }
}
