//! Events that nodes report, and the rules that each one illustrates.

use faultscope_core::NodeId;
use serde::Serialize;

use super::Rule;
use super::data::{BlockId, Task};

/// A protocol event reported by a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// The input has been replicated to the workers.
    #[note(decision, cites(TwoRacks))]
    Placed,
    /// The restarted master is waiting for block reports.
    #[note(cites(SafeMode))]
    SafeMode,
    /// A job started.
    #[note(cites(Action, FlatMap))]
    Began {
        /// The job number.
        turn: u32,
    },
    /// A worker's heartbeat timed out.
    #[note(cites(Dead))]
    Dead { worker: NodeId },
    /// A map task's output was lost with its worker.
    #[note(cites(MapAgain))]
    LostMap {
        /// The input block index.
        split: u16,
        /// The worker that held the output.
        worker: NodeId,
    },
    /// An under-replicated block is being copied.
    #[note(cites(CopyAgain))]
    Copying { block: BlockId, to: NodeId },
    /// No live worker holds an input block.
    #[note(cites(Missing))]
    Missing {
        /// The zero-based input block index.
        split: u16,
    },
    /// A backup attempt started.
    #[note(cites(Backup))]
    Backup { task: Task, worker: NodeId },
    /// A backup attempt finished before the original.
    #[note(cites(FirstWins))]
    BackupWon { task: Task, worker: NodeId },
    /// A duplicate completion was ignored.
    #[note(cites(FirstWins))]
    Late { task: Task, worker: NodeId },
    /// A partition's complete output was atomically renamed to its final file.
    #[note(cites(AtomicRename))]
    Renamed {
        /// The partition index.
        part: u16,
    },
    /// A chunk was appended directly to a partition's final file.
    #[note(cites(AtomicRename))]
    Appended {
        /// The block holding the chunk.
        block: BlockId,
    },
    /// A job completed.
    #[note(decision)]
    Finished {
        /// The job number.
        turn: u32,
    },
    /// A map task raised an error because a word could not be unpacked as a key-value pair.
    #[note(cites(Pairs))]
    Raised {
        /// The zero-based input block index.
        split: u16,
    },
    /// A job was aborted because a task reached the failure limit.
    #[note(decision, cites(GiveUp))]
    GivenUp {
        /// The job number.
        turn: u32,
        task: Task,
    },
}
