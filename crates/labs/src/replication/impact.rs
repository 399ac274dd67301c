//! Counts the acknowledged writes that the primary lacks at the end of a run.

use faultscope_core::collections::sort;
use faultscope_framework::lab::impact::{Figure, ImpactMeter};
use faultscope_protocol::replication::{Reply, Write};

use super::{Step, World, state, strings};

#[derive(Default)]
pub(super) struct Meter {
    acknowledged: Vec<Write>,
}

impl ImpactMeter for Meter {
    fn observe(&mut self, _: &faultscope_sim::World, step: &faultscope_sim::Step) {
        if let Some(&Reply::Written { write }) = Step::from(step).reply() {
            self.acknowledged.push(write);
        }
    }

    fn figures(&self, world: &faultscope_sim::World) -> Vec<Figure> {
        let world = World::from(world);
        let Some(log) = state::primary(world).and_then(state::stored_log) else { return Vec::new() };
        let mut logged: Vec<Write> = log.iter().filter_map(|(_, record)| record.write).collect();
        sort(&mut logged);
        let count =
            self.acknowledged.iter().filter(|write| logged.binary_search(write).is_err()).count() as u64;
        vec![Figure {
            id: "writes_lost",
            label: strings::WRITES_LOST,
            count,
            total: self.acknowledged.len() as u64,
        }]
    }
}
