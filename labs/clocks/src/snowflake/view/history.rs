//! What has recently happened at each worker.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::snowflake::{Id, Node, Note};
use faultscope_sim::ClockSkew;

use crate::snowflake::query::{RecentIds, worker_index};
use crate::snowflake::{Step, WORKERS, World};

/// The most lines that a diagram shows for one worker.
const MAX_ENTRIES: usize = 12;

/// One line of a worker's list.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Entry {
    Issued(Id),
    Duplicate(Id),
    Refused,
    ClockStepped { by_us: i64 },
    Restarted,
}

/// The recent past of one worker.
#[derive(Clone, Default)]
pub(super) struct WorkerHistory {
    /// The latest entries, the oldest first, each with its position in the whole run.
    pub(super) entries: Vec<(u64, Entry)>,
    pub(super) duplicates: u64,
    pub(super) refusals: u64,
    recent: RecentIds,
    clock: ClockSkew,
}

impl WorkerHistory {
    /// Returns whether one of the entries repeats `id`.
    pub(super) fn repeats(&self, id: Id) -> bool {
        self.entries.iter().any(|&(_, entry)| entry == Entry::Duplicate(id))
    }

    fn push(&mut self, entry: Entry) {
        self.duplicates += u64::from(matches!(entry, Entry::Duplicate(_)));
        self.refusals += u64::from(entry == Entry::Refused);
        let position = self.entries.last().map_or(0, |(position, _)| position + 1);
        self.entries.push_bounded((position, entry), MAX_ENTRIES);
    }
}

/// The recent past of all workers, in order.
#[derive(Clone, Default)]
pub(crate) struct IdHistory {
    pub(super) workers: [WorkerHistory; WORKERS],
}

impl History<Node> for IdHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(node) = step.node.filter(|id| !id.is_client()).and_then(|id| world.node(id)) else { return };
        let worker = &mut self.workers[worker_index(node.id.number())];
        let by_us = node.clock.wall_us(step.at_us) - worker.clock.wall_us(step.at_us);
        worker.clock = node.clock;
        if by_us != 0 {
            worker.push(Entry::ClockStepped { by_us });
        }
        if step.kind == StepKind::Restart {
            worker.push(Entry::Restarted);
        }
        for note in step.notes() {
            let entry = match *note {
                Note::Issued { id } if worker.recent.add(id) == Some(true) => Entry::Duplicate(id),
                Note::Issued { id } => Entry::Issued(id),
                Note::Refused { .. } | Note::Exhausted => Entry::Refused,
                Note::Reserved { .. } => continue,
            };
            worker.push(entry);
        }
    }
}
