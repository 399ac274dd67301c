//! Messages, timers, commands and replies of the `MapReduce` protocol.

use faultscope_core::NodeId;
use faultscope_core::collections::VecSet;
use serde::Serialize;

use super::data::{BlockId, Lines, Task};

/// A message between the master and a worker, or between two workers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// A worker's periodic report of its blocks and tasks.
    Heartbeat {
        /// The worker's incarnation (boot count), or 0 to request one after a restart with an empty disk.
        life: u32,
        /// The heartbeat's sequence number within the incarnation.
        beat: u32,
        rack: u16,
        /// The blocks on the worker's disk.
        blocks: VecSet<BlockId>,
        /// The worker's current job.
        job: u32,
        /// The tasks running on the worker.
        tasks: Vec<Task>,
        /// Whether the worker's reduce task is waiting for map output.
        waits: bool,
    },
    /// Instructs a worker to delete blocks.
    #[message(reply)]
    Drop {
        /// The incarnation and sequence number of the heartbeat being answered. A worker that has sent a
        /// newer one ignores the request.
        beat: (u32, u32),
        /// The blocks to delete.
        blocks: Vec<BlockId>,
    },
    /// Instructs a worker to send a block to another worker.
    Copy { block: BlockId, to: NodeId },
    /// Transfers a block to a worker.
    Block {
        block: BlockId,
        /// The block's contents.
        lines: Lines,
    },
    /// Assigns a map task.
    Map {
        job: u32,
        /// The input block index.
        split: u16,
    },
    /// Reports a completed map task. The output stays on the worker.
    #[message(reply)]
    MapDone {
        job: u32,
        /// The input block index.
        split: u16,
    },
    /// Assigns a reduce task, or updates the map output locations of a running one.
    Reduce {
        job: u32,
        /// The partition index.
        part: u16,
        /// The attempt number, starting at 1.
        attempt: u16,
        /// The worker holding each input block's map output, if any.
        from: Vec<Option<NodeId>>,
    },
    /// Reports a chunk written directly to the final file.
    Append {
        job: u32,
        /// The partition index.
        part: u16,
        /// The block holding the chunk.
        block: BlockId,
    },
    /// Reports a completed reduce task.
    #[message(reply)]
    ReduceDone {
        job: u32,
        /// The partition index.
        part: u16,
        /// The output blocks written.
        blocks: Vec<BlockId>,
        /// The counts, if output is kept in memory.
        counts: Option<Lines>,
    },
    /// Requests one partition of a map task's output.
    Fetch {
        job: u32,
        /// The input block index.
        split: u16,
        /// The partition index.
        part: u16,
    },
    /// Returns one partition of a map task's output.
    #[message(reply)]
    Pairs {
        job: u32,
        /// The input block index.
        split: u16,
        /// The partition index.
        part: u16,
        /// The words, each representing the pair `(word, 1)`.
        words: Lines,
    },
    /// Reports that a map task raised an error.
    #[message(reply)]
    MapFailed {
        job: u32,
        /// The input block index.
        split: u16,
    },
    /// Gives a worker that has lost its boot count an incarnation above its earlier ones.
    #[message(reply)]
    Incarnation {
        /// The new incarnation.
        life: u32,
    },
}

/// A timer of the master or a worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// Starts the next job.
    #[timer(name = "next job")]
    Begin,
    /// Ends the master's wait for block reports.
    SafeMode,
    /// The heartbeat timeout of a worker.
    Silence(NodeId),
    /// Retries unconfirmed block copies.
    Copies,
    /// Starts backups of the tasks that are still running.
    Backup,
    /// Sends the worker's next heartbeat.
    #[timer(name = "heartbeat")]
    Beat,
    /// Completes the map task's current line.
    Map,
    /// Retries unanswered fetches.
    Fetch,
    /// Completes the reduce task's current chunk.
    Reduce,
}

/// A user command to the master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
pub enum Command {
    /// Requests the word counts, which starts a job unless one is running.
    Count,
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// The job completed.
    #[reply(ok)]
    Counted {
        /// The job number.
        turn: u32,
    },
    /// The command was sent to a worker.
    #[reply(fail)]
    WrongRole,
    /// The job was aborted.
    #[reply(fail)]
    GivenUp {
        /// The job number.
        turn: u32,
    },
}
