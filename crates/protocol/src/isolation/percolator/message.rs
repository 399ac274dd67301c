//! Messages, timers, commands and notes. A transaction is identified by its start timestamp.

use faultscope_core::{CitedRules, NodeId, Shaped, cite};
use serde::Serialize;

use super::params::Rule;

/// An entry of the `lock` column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Lock {
    /// The start timestamp of the transaction that holds the lock.
    pub start_ts: u64,
    /// The row that decides whether that transaction commits.
    pub primary: NodeId,
}

/// What a row knows of a transaction that does not hold its lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum TransactionStatus {
    /// The row has its write record.
    Committed { commit_ts: u64 },
    /// The row has never had its write record.
    RolledBack,
    /// Its write record, if there was one, has been garbage-collected.
    Unknown,
}

/// How a transaction ended, as its client sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// Asks the oracle for a timestamp.
    GetTimestamp {
        /// The client's incarnation and its number for the request.
        request: (u64, u64),
    },
    /// The oracle's response.
    #[message(reply)]
    Timestamp {
        /// The client's incarnation and its number for the request.
        request: (u64, u64),
        /// A timestamp greater than all earlier ones.
        ts: u64,
    },
    /// Reads the latest version committed before the transaction started.
    Get { start_ts: u64 },
    /// The version that was read.
    #[message(reply)]
    Value {
        start_ts: u64,
        /// The balance, in dollars.
        balance: u64,
    },
    /// The row is locked by a transaction that may commit before the reader's timestamp.
    #[message(reply)]
    Locked { start_ts: u64, lock: Lock },
    /// The version to read has been garbage-collected.
    #[message(reply)]
    TooOld { start_ts: u64 },
    /// Locks the row and stores a balance that is not yet visible.
    Prewrite {
        lock: Lock,
        /// The balance, in dollars.
        balance: u64,
    },
    /// The transaction holds the lock.
    #[message(reply)]
    PrewriteOk { start_ts: u64 },
    /// The prewrite was rejected.
    #[message(reply)]
    Conflict { start_ts: u64 },
    /// Replaces the transaction's lock with a write record.
    Commit {
        start_ts: u64,
        commit_ts: u64,
        /// Whether the row is the transaction's primary.
        is_primary: bool,
    },
    /// Removes the transaction's lock, if it still holds one.
    Cleanup { start_ts: u64 },
    /// The response to `Commit` and `Cleanup`.
    #[message(reply)]
    Status {
        start_ts: u64,
        /// What the row knows of the transaction.
        status: TransactionStatus,
    },
}

/// A client's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The next automatic transaction is due.
    NextTransaction,
    /// A request has had no response.
    Retry,
    /// A reader has waited long enough for a lock.
    LockTimeout,
}

/// A command to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
pub enum Command {
    /// Runs the next stage of its transfer, starting one if necessary.
    Next,
    /// Runs a read-only transaction.
    Read,
}

/// The immediate response to a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
pub enum Reply {
    /// The client has started the work.
    #[reply(ok)]
    Started,
    /// The client must first finish its stage or transaction.
    #[reply(fail)]
    Busy,
    /// The node runs no transactions.
    #[reply(fail)]
    NotAClient,
}

/// A trace event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// A client has read both rows.
    SnapshotRead {
        start_ts: u64,
        /// Bob's and Joe's balances, in dollars.
        balances: [u64; 2],
    },
    /// A reader waits for a lock.
    #[note(cites(WaitForLocks))]
    Blocked { lock: Lock },
    /// A row stored a lock and its data.
    #[note(cites(PrewriteConflict))]
    Prewritten {
        lock: Lock,
        /// The balance, in dollars.
        balance: u64,
    },
    /// A row stored a write record.
    #[note(decision = *is_primary, cites(PrimaryFirst, CheckPrimaryLock))]
    WriteRecorded {
        start_ts: u64,
        commit_ts: u64,
        /// Whether the row is the transaction's primary.
        is_primary: bool,
    },
    /// A row rolled a transaction back.
    #[note(cites(CleanUpLocks, RememberRollback))]
    LockRemoved { start_ts: u64 },
    /// A reader found that a lock's transaction has committed at its primary.
    #[note(cites(CleanUpLocks))]
    RollingForward { start_ts: u64 },
    /// A client finished a transaction.
    #[note(cites = ending_rules(*ending))]
    Ended { start_ts: u64, ending: Ending },
}

/// Returns the rules behind the end of a transaction.
fn ending_rules(ending: Ending) -> CitedRules {
    if ending == Ending::Conflict { cite![Rule::PrewriteConflict] } else { CitedRules::NONE }
}
