//! Events that nodes report, and the rules that each one illustrates.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;
use strum::IntoStaticStr;

use super::Rule;
use super::data::{BlockId, Task};

/// A protocol event reported by a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Note {
    /// The input has been replicated to the workers.
    Placed,
    /// The restarted master is waiting for block reports.
    #[strum(serialize = "safe mode")]
    SafeMode,
    /// A job started.
    Began {
        /// The job number.
        turn: u32,
    },
    /// A worker's heartbeat timed out.
    Dead {
        /// The worker presumed dead.
        worker: NodeId,
    },
    /// A map task's output was lost with its worker.
    #[strum(serialize = "lost map")]
    LostMap {
        /// The input block index.
        split: u16,
        /// The worker that held the output.
        worker: NodeId,
    },
    /// An under-replicated block is being copied.
    Copying {
        /// The under-replicated block.
        block: BlockId,
        /// The destination worker.
        to: NodeId,
    },
    /// No live worker holds an input block.
    Missing {
        /// The zero-based input block index.
        split: u16,
    },
    /// A backup attempt started.
    Backup {
        /// The straggling task.
        task: Task,
        /// The worker running the backup.
        worker: NodeId,
    },
    /// A backup attempt finished before the original.
    #[strum(serialize = "backup won")]
    BackupWon {
        /// The completed task.
        task: Task,
        /// The worker that ran the backup.
        worker: NodeId,
    },
    /// A duplicate completion was ignored.
    Late {
        /// The task that was already complete.
        task: Task,
        /// The worker that finished late.
        worker: NodeId,
    },
    /// A partition's complete output was atomically renamed to its final file.
    Renamed {
        /// The partition index.
        part: u16,
    },
    /// A chunk was appended directly to a partition's final file.
    Appended {
        /// The block holding the chunk.
        block: BlockId,
    },
    /// A job completed.
    Finished {
        /// The job number.
        turn: u32,
    },
    /// A map task raised an error because a word could not be unpacked as a key-value pair.
    Raised {
        /// The zero-based input block index.
        split: u16,
    },
    /// A job was aborted because a task reached the failure limit.
    #[strum(serialize = "given up")]
    GivenUp {
        /// The job number.
        turn: u32,
        /// The failing task.
        task: Task,
    },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        self.into()
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Placed => cite![Rule::TwoRacks],
            Self::SafeMode => cite![Rule::SafeMode],
            Self::Began { .. } => cite![Rule::Action, Rule::FlatMap],
            Self::Dead { .. } => cite![Rule::Dead],
            Self::LostMap { .. } => cite![Rule::MapAgain],
            Self::Copying { .. } => cite![Rule::CopyAgain],
            Self::Missing { .. } => cite![Rule::Missing],
            Self::Backup { .. } => cite![Rule::Backup],
            Self::BackupWon { .. } | Self::Late { .. } => cite![Rule::FirstWins],
            Self::Renamed { .. } | Self::Appended { .. } => cite![Rule::AtomicRename],
            Self::Raised { .. } => cite![Rule::Pairs],
            Self::GivenUp { .. } => cite![Rule::GiveUp],
            Self::Finished { .. } => CitedRules::NONE,
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Finished { .. } | Self::GivenUp { .. } | Self::Placed)
    }
}
