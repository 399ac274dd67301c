//! Messages, timers, commands and notes. A transaction is identified by its start timestamp.

use faultscope_core::{CitedRules, NodeId, Outcome, cite};
use serde::Serialize;

use super::params::Rule;

/// An entry of the `lock` column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Lock {
    /// The start timestamp of the transaction that holds the lock.
    pub start_ts: u64,
    /// The row that decides whether that transaction commits.
    pub primary: NodeId,
}

/// What a row knows of a transaction that does not hold its lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum TransactionStatus {
    /// The row has its write record.
    Committed {
        /// The transaction's commit timestamp.
        commit_ts: u64,
    },
    /// The row has never had its write record.
    RolledBack,
    /// Its write record, if there was one, has been garbage-collected.
    Unknown,
}

/// How a transaction ended, as its client sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Ending {
    /// It was read-only, and read both rows.
    Read,
    /// It committed.
    Committed,
    /// It aborted because a prewrite was rejected.
    Conflict,
    /// It aborted because another client removed its lock.
    RolledBack,
    /// It aborted because its snapshot had been garbage-collected.
    TooOld,
    /// The client asked for the result of its commit too late to learn it.
    Unknown,
}

/// A request from a client, or its response. Each request to a row is atomic and may be repeated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Message {
    /// Asks the oracle for a timestamp.
    GetTimestamp {
        /// The client's incarnation and its number for the request.
        request: (u64, u64),
    },
    /// The oracle's response.
    Timestamp {
        /// The client's incarnation and its number for the request.
        request: (u64, u64),
        /// A timestamp greater than all earlier ones.
        ts: u64,
    },
    /// Reads the latest version committed before the transaction started.
    Get {
        /// The transaction's start timestamp.
        start_ts: u64,
    },
    /// The version that was read.
    Value {
        /// The transaction's start timestamp.
        start_ts: u64,
        /// The balance, in dollars.
        balance: u64,
    },
    /// The row is locked by a transaction that may commit before the reader's timestamp.
    Locked {
        /// The transaction's start timestamp.
        start_ts: u64,
        /// The lock.
        lock: Lock,
    },
    /// The version to read has been garbage-collected.
    TooOld {
        /// The transaction's start timestamp.
        start_ts: u64,
    },
    /// Locks the row and stores a balance that is not yet visible.
    Prewrite {
        /// The lock.
        lock: Lock,
        /// The balance, in dollars.
        balance: u64,
    },
    /// The transaction holds the lock.
    PrewriteOk {
        /// The transaction's start timestamp.
        start_ts: u64,
    },
    /// The prewrite was rejected.
    Conflict {
        /// The transaction's start timestamp.
        start_ts: u64,
    },
    /// Replaces the transaction's lock with a write record.
    Commit {
        /// The transaction's start timestamp.
        start_ts: u64,
        /// The transaction's commit timestamp.
        commit_ts: u64,
        /// Whether the row is the transaction's primary.
        is_primary: bool,
    },
    /// Removes the transaction's lock, if it still holds one.
    Cleanup {
        /// The transaction's start timestamp.
        start_ts: u64,
    },
    /// The response to `Commit` and `Cleanup`.
    Status {
        /// The transaction's start timestamp.
        start_ts: u64,
        /// What the row knows of the transaction.
        status: TransactionStatus,
    },
}

impl faultscope_core::Message for Message {
    fn name(&self) -> &'static str {
        match self {
            Self::GetTimestamp { .. } => "GetTimestamp",
            Self::Timestamp { .. } => "Timestamp",
            Self::Get { .. } => "Get",
            Self::Value { .. } => "Value",
            Self::Locked { .. } => "Locked",
            Self::TooOld { .. } => "TooOld",
            Self::Prewrite { .. } => "Prewrite",
            Self::PrewriteOk { .. } => "PrewriteOk",
            Self::Conflict { .. } => "Conflict",
            Self::Commit { .. } => "Commit",
            Self::Cleanup { .. } => "Cleanup",
            Self::Status { .. } => "Status",
        }
    }

    fn is_reply(&self) -> bool {
        !matches!(
            self,
            Self::GetTimestamp { .. }
                | Self::Get { .. }
                | Self::Prewrite { .. }
                | Self::Commit { .. }
                | Self::Cleanup { .. }
        )
    }
}

/// A client's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Timer {
    /// The next automatic transaction is due.
    NextTransaction,
    /// A request has had no response.
    Retry,
    /// A reader has waited long enough for a lock.
    LockTimeout,
}

impl faultscope_core::Timer for Timer {
    fn name(&self) -> &'static str {
        match self {
            Self::NextTransaction => "next transaction",
            Self::Retry => "retry",
            Self::LockTimeout => "lock timeout",
        }
    }
}

/// A command to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Command {
    /// Runs the next stage of its transfer, starting one if necessary.
    Next,
    /// Runs a read-only transaction.
    Read,
}

impl faultscope_core::Command for Command {
    fn name(&self) -> &'static str {
        match self {
            Self::Next => "next",
            Self::Read => "read",
        }
    }
}

/// The immediate response to a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Reply {
    /// The client has started the work.
    Started,
    /// The client must first finish its stage or transaction.
    Busy,
    /// The node runs no transactions.
    NotAClient,
}

impl faultscope_core::Reply for Reply {
    fn outcome(&self) -> Outcome {
        if *self == Self::Started { Outcome::Ok } else { Outcome::Fail }
    }
}

/// A trace event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// A client has read both rows.
    SnapshotRead {
        /// The transaction's start timestamp.
        start_ts: u64,
        /// Bob's and Joe's balances, in dollars.
        balances: [u64; 2],
    },
    /// A reader waits for a lock.
    Blocked {
        /// The lock.
        lock: Lock,
    },
    /// A row stored a lock and its data.
    Prewritten {
        /// The lock.
        lock: Lock,
        /// The balance, in dollars.
        balance: u64,
    },
    /// A row stored a write record.
    WriteRecorded {
        /// The transaction's start timestamp.
        start_ts: u64,
        /// The transaction's commit timestamp.
        commit_ts: u64,
        /// Whether the row is the transaction's primary.
        is_primary: bool,
    },
    /// A row rolled a transaction back.
    LockRemoved {
        /// The transaction's start timestamp.
        start_ts: u64,
    },
    /// A reader found that a lock's transaction has committed at its primary.
    RollingForward {
        /// The transaction's start timestamp.
        start_ts: u64,
    },
    /// A client finished a transaction.
    Ended {
        /// The transaction's start timestamp.
        start_ts: u64,
        /// How it ended.
        ending: Ending,
    },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::SnapshotRead { .. } => "snapshot read",
            Self::Blocked { .. } => "blocked",
            Self::Prewritten { .. } => "prewritten",
            Self::WriteRecorded { .. } => "write recorded",
            Self::LockRemoved { .. } => "lock removed",
            Self::RollingForward { .. } => "rolling forward",
            Self::Ended { .. } => "ended",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Blocked { .. } => cite![Rule::WaitForLocks],
            Self::Prewritten { .. } | Self::Ended { ending: Ending::Conflict, .. } => {
                cite![Rule::PrewriteConflict]
            }
            Self::WriteRecorded { .. } => cite![Rule::PrimaryFirst, Rule::CheckPrimaryLock],
            Self::LockRemoved { .. } => cite![Rule::CleanUpLocks, Rule::RememberRollback],
            Self::RollingForward { .. } => cite![Rule::CleanUpLocks],
            Self::SnapshotRead { .. } | Self::Ended { .. } => CitedRules::NONE,
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::WriteRecorded { is_primary: true, .. })
    }
}
