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
use faultscope_core::{DisabledRules, Effects, Input, NodeId, Protocol, rules};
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
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum OutputDestination {
    /// Files, whose blocks are replicated like those of the input.
    #[default]
    Files,
    /// The memory of the worker that ran the reduce task.
    Memory,
}

/// Parameters shared by all nodes of a run. Durations are in microseconds of the node's local clock.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Params {
    /// The disabled rules.
    pub without: DisabledRules,
    /// The input text, split into blocks.
    pub text: Arc<[Lines]>,
    /// The number of workers, excluding the master (n1).
    pub workers: u16,
    /// The number of racks.
    pub racks: u16,
    /// The replication factor of each block.
    pub replicas: u16,
    /// The number of reduce partitions.
    pub reducers: u16,
    /// The destination of the counts.
    pub output: OutputDestination,
    /// The number of failures of one task that aborts its job (`spark.task.maxFailures`); 0 means no limit.
    pub max_failures: u16,
    /// The number of jobs that the master starts automatically.
    pub jobs: u32,
    /// The delay before each automatic job.
    pub pause_us: u64,
    /// The time that a map task spends on one line.
    pub map_us: u64,
    /// The time that a reduce task spends on one chunk of output.
    pub reduce_us: u64,
    /// The interval between worker heartbeats.
    pub heartbeat_us: u64,
    /// The time without a heartbeat after which a worker is presumed dead.
    pub dead_us: u64,
    /// The delay from the most recent task start until running tasks get a backup.
    pub backup_us: u64,
    /// The retry timeout for fetches and block copies.
    pub retry_us: u64,
}

impl Default for Params {
    fn default() -> Self {
        Self {
            without: DisabledRules(0),
            text: Arc::new([]),
            workers: Self::DEFAULT_WORKERS,
            racks: Self::DEFAULT_RACKS,
            replicas: Self::DEFAULT_REPLICAS,
            reducers: Self::DEFAULT_REDUCERS,
            output: Self::DEFAULT_OUTPUT,
            max_failures: Self::DEFAULT_MAX_FAILURES,
            jobs: Self::DEFAULT_JOBS,
            pause_us: Self::DEFAULT_PAUSE_US,
            map_us: Self::DEFAULT_MAP_US,
            reduce_us: Self::DEFAULT_REDUCE_US,
            heartbeat_us: Self::DEFAULT_HEARTBEAT_US,
            dead_us: Self::DEFAULT_DEAD_US,
            backup_us: Self::DEFAULT_BACKUP_US,
            retry_us: Self::DEFAULT_RETRY_US,
        }
    }
}

impl Params {
    /// The default of [`Params::workers`].
    pub const DEFAULT_WORKERS: u16 = 6;
    /// The default of [`Params::racks`].
    pub const DEFAULT_RACKS: u16 = 2;
    /// The default of [`Params::replicas`].
    pub const DEFAULT_REPLICAS: u16 = 3;
    /// The default of [`Params::reducers`].
    pub const DEFAULT_REDUCERS: u16 = 3;
    /// The default of [`Params::output`].
    pub const DEFAULT_OUTPUT: OutputDestination = OutputDestination::Files;
    /// The default of [`Params::max_failures`].
    pub const DEFAULT_MAX_FAILURES: u16 = 0;
    /// The default of [`Params::jobs`].
    pub const DEFAULT_JOBS: u32 = 1_000_000;
    /// The default of [`Params::pause_us`].
    pub const DEFAULT_PAUSE_US: u64 = 200_000;
    /// The default of [`Params::map_us`].
    pub const DEFAULT_MAP_US: u64 = 40_000;
    /// The default of [`Params::reduce_us`].
    pub const DEFAULT_REDUCE_US: u64 = 20_000;
    /// The default of [`Params::heartbeat_us`].
    pub const DEFAULT_HEARTBEAT_US: u64 = 100_000;
    /// The default of [`Params::dead_us`].
    pub const DEFAULT_DEAD_US: u64 = 400_000;
    /// The default of [`Params::backup_us`].
    pub const DEFAULT_BACKUP_US: u64 = 150_000;
    /// The default of [`Params::retry_us`].
    pub const DEFAULT_RETRY_US: u64 = 60_000;

    /// Returns whether `rule` is enabled.
    pub const fn is_enabled(&self, rule: Rule) -> bool {
        self.without.is_enabled(rule as u8)
    }
}

/// The durable state of a node. Each role uses only its own fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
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
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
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
