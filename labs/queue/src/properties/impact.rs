//! Counts the records that the consumer group processed in a run, and those that it processed more than once.

use faultscope_lab::impact::ImpactCount;
use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{Note, Params, TopicPartition};

use crate::{Step, World, query, strings};

#[derive(Default)]
pub(crate) struct QueueImpactMeter {
    processed: PersistentSet<(TopicPartition, u64)>,
    repeated: PersistentSet<(TopicPartition, u64)>,
}

impl ImpactMeter for QueueImpactMeter {
    fn observe(&mut self, _: &faultscope_sim::World, step: &faultscope_sim::Step) {
        for note in Step::from(step).notes() {
            if let Note::Processed { partition, offset, .. } = *note
                && !self.processed.insert((partition, offset))
            {
                self.repeated.insert((partition, offset));
            }
        }
    }

    fn figures(&self, world: &faultscope_sim::World) -> Vec<ImpactCount> {
        let world = World::from(world);
        let (processed, repeated) = (self.processed.len() as u64, self.repeated.len() as u64);
        let mut figures = vec![ImpactCount {
            id: "records_reprocessed",
            label: strings::RECORDS_REPROCESSED,
            count: repeated,
            total: processed,
        }];
        let stored = |partition| {
            let replica = query::leader_replica(world, partition)?;
            let records = replica
                .log
                .iter_from(0)
                .filter(|(at, record)| record.is_data() && !replica.is_aborted(*at, record));
            Some(records.map(|(at, _)| self.processed.contains(&(partition, at))).collect::<Vec<bool>>())
        };
        // The number of stored records is unknown while a partition has no leader.
        let logs: Option<Vec<_>> =
            world.params().into_iter().flat_map(Params::all_partitions).map(stored).collect();
        if let Some(records) = logs.map(|logs| logs.concat()) {
            let count = records.iter().filter(|is_processed| **is_processed).count() as u64;
            figures.insert(
                0,
                ImpactCount {
                    id: "records_processed",
                    label: strings::RECORDS_PROCESSED,
                    count,
                    total: records.len() as u64,
                },
            );
        }
        figures
    }
}
