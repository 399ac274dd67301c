//! Checkpointing and rollback recovery, modelled as bank branches that transfer money and lose unsaved state
//! in a crash.
//!
//! [`CheckpointMethod`] selects one of three protocols: two-phase coordinated checkpointing (Koo and Toueg,
//! "Checkpointing and Rollback-Recovery for Distributed Systems", 1987), non-blocking snapshots with markers
//! (Chandy and Lamport, "Distributed Snapshots", 1985), or pessimistic message logging (Elnozahy et al., "A
//! Survey of Rollback-Recovery Protocols", 2002, §4). Without the rule `together`, branches checkpoint
//! independently and suffer the domino effect (Randell, "System Structure for Software Fault Tolerance",
//! 1975).
//!
//! Provided that durable writes survive, a permanent checkpoint is never undone, a branch that has received
//! an orphan message also rolls back, and no client receives a response that a rollback could invalidate.
//!
//! Unlike in the papers, only the first branch initiates checkpoints, and all branches take part whether or
//! not they are affected.

mod account;
mod branch;
mod client;
mod message;
mod note;

pub use account::{Account, Checkpoint, Event, ProcessedOrder, TransferTotals};
pub use branch::{BankBranch, BranchStorage, CheckpointRound, SnapshotInProgress};
pub use client::Client;
use faultscope_core::{Effects, Input, Protocol, params, rules};
pub use message::{CheckpointReport, Command, Message, Order, Reply, Timer};
pub use note::Note;
use serde::Serialize;

/// The initial balance of each branch.
pub const OPENING_BALANCE: u32 = 100;

rules! {
    /// The rules of checkpointing, followed by those of rollback.
    switchable {
        Together = "together",
        Silence = "silence",
        MarkerFirst = "marker-first",
        ChannelState = "channel-state",
        LogFirst = "log-first",
        OutputCommit = "output-commit",
        UndoOrphans = "undo-orphans",
        DropUndone = "drop-undone",
    }
    descriptive {
        Permanent = "permanent",
        Restart = "restart",
        Replay = "replay",
    }
}

/// The checkpointing protocol.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum CheckpointMethod {
    /// Coordinated in two phases, between which no application messages are sent.
    #[default]
    TwoPhase,
    /// Coordinated by markers that separate earlier from later messages, without blocking.
    Markers,
    /// Independent checkpoints, plus a log of every message.
    Log,
}

params! {
    /// Parameters shared by all nodes of a run. Durations are in microseconds of the node's local clock.
    pub struct Params for Rule {
        /// The checkpointing protocol.
        method: CheckpointMethod = CheckpointMethod::TwoPhase,
        /// The number of branches over which the client workload is spread.
        branches: u16 = 3,
        /// The interval between checkpoints.
        interval_us: u64 = 100_000,
        /// Whether a timer starts checkpoints. Otherwise only a command does.
        is_periodic: bool = true,
        /// The timeout for retransmitting a message or aborting a checkpoint.
        timeout_us: u64 = 50_000,
    }
}

impl Params {
    /// Returns whether checkpoints are coordinated rather than independent.
    pub fn is_coordinated(&self) -> bool {
        self.method != CheckpointMethod::Log && self.is_enabled(Rule::Together)
    }
}

/// Durable state. Branches and clients use only their own fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// Branch: checkpoints, log and rollback metadata.
    pub saved: BranchStorage,
    /// Client: the number of orders issued.
    pub orders: u32,
    /// Client: the total cash withdrawn.
    pub cash: u32,
}

/// The state machine of a node, by role.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum RecoveryNode {
    /// A branch, which holds an account.
    Branch(Box<BankBranch>),
    /// A client at a cash machine. It represents the outside world, which cannot be rolled back.
    Client(Client),
}

type NodeEffects<'a> = Effects<'a, RecoveryNode>;

impl Protocol for RecoveryNode {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        if fx.id().is_client() {
            Self::Client(Client::boot(&stable))
        } else {
            Self::Branch(Box::new(BankBranch::boot(stable.saved, fx)))
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match self {
            Self::Branch(branch) => branch.handle(input, fx),
            Self::Client(client) => client.handle(input, fx),
        }
    }
}
