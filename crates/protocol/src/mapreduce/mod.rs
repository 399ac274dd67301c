//! Word count with `MapReduce` over replicated blocks.
//!
//! The *master* (n1) distributes the blocks of the input text to *workers* and maintains their replication
//! factor. A *job* runs one *map task* per block, which splits lines into words and keeps them on its worker,
//! and one *reduce task* per partition, which fetches that partition's words from the mappers and counts
//! them. The counts are written as replicated blocks. With [`OutputDestination::Memory`] they are cached on their
//! workers instead, and a job recomputes only the partitions that were lost.
//!
//! As long as every block is on a live worker, each job produces the same counts as a sequential run,
//! whichever workers crash. A job does not survive a master crash: the master starts a new one after it
//! restarts.

mod data;
mod master;
mod message;
mod note;
mod worker;

use std::sync::Arc;

pub use data::{BlockId, Lines, Task, part_name, partition_for};
use faultscope_core::{Effects, Input, NodeId, Protocol, params, rules};
pub use master::{Attempt, JobResult, Master, TaskState, WorkerInfo};
pub use message::{Command, Message, Reply, Timer};
pub use note::Note;
use serde::Serialize;
pub use worker::{MapTask, ReduceOutput, ReduceTask, Worker};

/// The role of the master, which schedules tasks and places blocks.
pub const MASTER: u8 = 1;
/// The role of a worker, which stores blocks and runs tasks.
pub const WORKER: u8 = 2;

rules! {
    /// The rules of job execution and block replication.
    switchable {
        MapAgain = "map-again",
        AtomicRename = "atomic-rename",
        FlatMap = "flat-map",
        Backup = "backup",
        TwoRacks = "two-racks",
        CopyAgain = "copy-again",
        Pairs = "pairs",
    }
    descriptive {
        Action = "action",
        Dead = "dead",
        FirstWins = "first-wins",
        Missing = "missing",
        SafeMode = "safe-mode",
        GiveUp = "give-up",
    }
}

/// The destination of a job's counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum OutputDestination {
    /// Files, whose blocks are replicated like those of the input.
    #[default]
    Files,
    /// The memory of the worker that ran the reduce task.
    Memory,
}

params! {
    /// Parameters shared by all nodes of a run. Durations are in microseconds of the node's local clock.
    pub struct Params for Rule {
        /// The number of workers, excluding the master (n1).
        workers: u16 = 6,
        /// The number of racks.
        racks: u16 = 2,
        /// The replication factor of each block.
        replicas: u16 = 3,
        /// The number of reduce partitions.
        reducers: u16 = 3,
        /// The destination of the counts.
        output: OutputDestination = OutputDestination::Files,
        /// The number of failures of one task that aborts its job (`spark.task.maxFailures`); 0 means no limit.
        max_failures: u16 = 0,
        /// The number of jobs that the master starts automatically.
        jobs: u32 = 1_000_000,
        /// The delay before each automatic job.
        pause_us: u64 = 200_000,
        /// The time that a map task spends on one line.
        map_us: u64 = 40_000,
        /// The time that a reduce task spends on one chunk of output.
        reduce_us: u64 = 20_000,
        /// The interval between worker heartbeats.
        heartbeat_us: u64 = 100_000,
        /// The time without a heartbeat after which a worker is presumed dead.
        dead_us: u64 = 400_000,
        /// The delay from the most recent task start until running tasks get a backup.
        backup_us: u64 = 150_000,
        /// The retry timeout for fetches and block copies.
        retry_us: u64 = 60_000,
    }
    non_const {
        /// The input text, split into blocks.
        text: Arc<[Lines]> = Arc::new([]),
    }
}

/// The durable state of a node. Each role uses only its own fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// The worker's boot count.
    pub incarnation: u32,
    /// The worker's stored blocks.
    pub blocks: faultscope_core::collections::VecMap<BlockId, Lines>,
    /// The number of jobs that the master has started.
    pub jobs_started: u32,
    /// Whether the master has finished distributing the input.
    pub is_placed: bool,
    /// The master's record of the last completed job.
    pub outcome: JobResult,
}

/// The state machine of one node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum MapReduce {
    /// The master, always n1.
    Master(Master),
    /// A worker, which stores blocks and runs tasks.
    Worker(Worker),
}

type NodeEffects<'a> = Effects<'a, MapReduce>;

const MASTER_ID: NodeId = NodeId::server(1);

impl Protocol for MapReduce {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        match fx.node_config().role {
            MASTER => Self::Master(Master::boot(stable, fx)),
            _ => Self::Worker(Worker::boot(stable, fx)),
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match self {
            Self::Master(master) => master.handle(input, fx),
            Self::Worker(worker) => worker.handle(input, fx),
        }
    }
}
