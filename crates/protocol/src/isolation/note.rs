//! Trace events. Those of the database form a complete history of reads, writes, commits and aborts.

use faultscope_core::{CitedRules, cite};
use serde::Serialize;

use super::params::Rule;
use super::statement::{AbortReason, Response, Statement, TxnId, Version};

/// A trace event. All but [`Note::Acknowledged`] come from the database, in execution order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// The first statement of a transaction arrived.
    Began {
        /// The transaction.
        txn: TxnId,
    },
    /// A transaction took its snapshot.
    Snapshot {
        /// The transaction.
        txn: TxnId,
        /// The timestamp of the last commit that the snapshot includes.
        snapshot_ts: u64,
    },
    /// A read completed.
    Read {
        /// The reader.
        txn: TxnId,
        /// The version returned for each key.
        versions: Vec<Version>,
    },
    /// An update completed.
    Wrote {
        /// The writer.
        txn: TxnId,
        /// The uncommitted version.
        version: Version,
    },
    /// A statement started to wait for a lock.
    Waiting {
        /// The waiting transaction.
        txn: TxnId,
        /// The waiting statement.
        statement: Statement,
        /// The first transaction that holds the lock, or is ahead in its queue.
        blocker: TxnId,
    },
    /// SSI recorded a read-write dependency.
    Conflict {
        /// The transaction that read a version.
        reader: TxnId,
        /// The concurrent transaction that replaced it.
        writer: TxnId,
    },
    /// SSI found the dependencies `reader` → `pivot` → `writer`, of which `writer` committed first.
    Doomed {
        /// The victim, which can no longer commit: `pivot`, or `reader` if `pivot` has committed.
        txn: TxnId,
        /// The transaction that missed a write of the pivot. It may equal `writer`.
        reader: TxnId,
        /// The transaction in the middle.
        pivot: TxnId,
        /// The transaction whose write the pivot missed.
        writer: TxnId,
    },
    /// The wait-for graph has a cycle.
    Deadlock {
        /// Each transaction waits for the next, and the last for the first, which closed the cycle.
        cycle: Vec<TxnId>,
    },
    /// A transaction committed.
    Committed {
        /// The transaction.
        txn: TxnId,
        /// The position in commit order, starting at 1. Read-only transactions count too.
        commit_ts: u64,
    },
    /// A transaction aborted.
    Aborted {
        /// The transaction.
        txn: TxnId,
        /// The cause.
        reason: AbortReason,
        /// The statement that was running or waiting, if any.
        statement: Option<Statement>,
    },
    /// The database restarted.
    Recovered {
        /// The timestamp of the last durable commit.
        commit_ts: u64,
        /// Each session's latest transaction and its timestamp, if it committed. This includes any commit whose
        /// write survived the crash but whose note did not.
        committed: Vec<(TxnId, u64)>,
    },
    /// A session learned how its transaction ended.
    Acknowledged {
        /// The transaction.
        txn: TxnId,
        /// The commit timestamp, or `None` after an abort.
        commit_ts: Option<u64>,
    },
}

impl Note {
    /// Returns the transaction and the response, if the note is the outcome of a statement.
    pub fn response(&self) -> Option<(TxnId, Response)> {
        Some(match *self {
            Self::Read { txn, ref versions } => {
                (txn, Response::Rows(versions.iter().map(|version| version.value).collect()))
            }
            Self::Wrote { txn, .. } => (txn, Response::Updated),
            Self::Waiting { txn, .. } => (txn, Response::Waiting),
            Self::Committed { txn, commit_ts } => (txn, Response::Committed(commit_ts)),
            Self::Aborted { txn, reason, statement: Some(_) } => (txn, Response::Aborted(reason)),
            _ => return None,
        })
    }
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Began { .. } => "began",
            Self::Snapshot { .. } => "snapshot",
            Self::Read { .. } => "read",
            Self::Wrote { .. } => "wrote",
            Self::Waiting { .. } => "waiting",
            Self::Conflict { .. } => "conflict",
            Self::Doomed { .. } => "doomed",
            Self::Deadlock { .. } => "deadlock",
            Self::Committed { .. } => "committed",
            Self::Aborted { .. } => "aborted",
            Self::Recovered { .. } => "recovered",
            Self::Acknowledged { .. } => "acknowledged",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Began { .. } | Self::Acknowledged { .. } => CitedRules::NONE,
            Self::Snapshot { .. } => cite![Rule::Snapshot],
            Self::Read { .. } => cite![Rule::ReadCommitted],
            Self::Wrote { .. } | Self::Waiting { .. } => cite![Rule::Lock],
            Self::Conflict { .. } | Self::Doomed { .. } => cite![Rule::DangerousStructure],
            Self::Deadlock { .. } => cite![Rule::ResolveDeadlocks],
            Self::Committed { .. } | Self::Recovered { .. } => cite![Rule::ForceCommit],
            Self::Aborted { reason, .. } => match reason {
                AbortReason::ConcurrentUpdate => cite![Rule::FirstUpdaterWins],
                AbortReason::Dependencies => cite![Rule::DangerousStructure],
                AbortReason::Deadlock | AbortReason::WaitDie | AbortReason::WoundWait => {
                    cite![Rule::ResolveDeadlocks]
                }
                AbortReason::Rollback | AbortReason::Disconnected | AbortReason::Crash => {
                    cite![Rule::Rollback]
                }
            },
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Committed { .. } | Self::Aborted { .. })
    }
}
