//! Trace events. Those of the database form a complete history of reads, writes, commits and aborts.

use faultscope_core::{CitedRules, cite};
use serde::Serialize;

use super::params::Rule;
use super::statement::{AbortReason, Response, Statement, TxnId, Version};

/// A trace event. All but [`Note::Acknowledged`] come from the database, in execution order.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// The first statement of a transaction arrived.
    Began { txn: TxnId },
    /// A transaction took its snapshot.
    #[note(cites(Snapshot))]
    Snapshot {
        txn: TxnId,
        /// The timestamp of the last commit that the snapshot includes.
        snapshot_ts: u64,
    },
    /// A read completed.
    #[note(cites(ReadCommitted))]
    Read {
        /// The reader.
        txn: TxnId,
        /// The version returned for each key.
        versions: Vec<Version>,
    },
    /// An update completed.
    #[note(cites(Lock))]
    Wrote {
        /// The writer.
        txn: TxnId,
        /// The uncommitted version.
        version: Version,
    },
    /// A statement started to wait for a lock.
    #[note(cites(Lock))]
    Waiting {
        txn: TxnId,
        statement: Statement,
        /// The first transaction that holds the lock, or is ahead in its queue.
        blocker: TxnId,
    },
    /// SSI recorded a read-write dependency.
    #[note(cites(DangerousStructure))]
    Conflict {
        /// The transaction that read a version.
        reader: TxnId,
        /// The concurrent transaction that replaced it.
        writer: TxnId,
    },
    /// SSI found the dependencies `reader` → `pivot` → `writer`, of which `writer` committed first.
    #[note(cites(DangerousStructure))]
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
    #[note(cites(ResolveDeadlocks))]
    Deadlock {
        /// Each transaction waits for the next, and the last for the first, which closed the cycle.
        cycle: Vec<TxnId>,
    },
    /// A transaction committed.
    #[note(decision, cites(ForceCommit))]
    Committed {
        txn: TxnId,
        /// The position in commit order, starting at 1. Read-only transactions count too.
        commit_ts: u64,
    },
    /// A transaction aborted.
    #[note(decision, cites = abort_rules(*reason))]
    Aborted {
        txn: TxnId,
        reason: AbortReason,
        /// The statement that was running or waiting, if any.
        statement: Option<Statement>,
    },
    /// The database restarted.
    #[note(cites(ForceCommit))]
    Recovered {
        /// The timestamp of the last durable commit.
        commit_ts: u64,
        /// Each session's latest transaction and its timestamp, if it committed. This includes any commit whose
        /// write survived the crash but whose note did not.
        committed: Vec<(TxnId, u64)>,
    },
    /// A session learned how its transaction ended.
    Acknowledged {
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

/// Returns the rules behind an abort.
fn abort_rules(reason: AbortReason) -> CitedRules {
    match reason {
        AbortReason::ConcurrentUpdate => cite![Rule::FirstUpdaterWins],
        AbortReason::Dependencies => cite![Rule::DangerousStructure],
        AbortReason::Deadlock | AbortReason::WaitDie | AbortReason::WoundWait => {
            cite![Rule::ResolveDeadlocks]
        }
        AbortReason::Rollback | AbortReason::Disconnected | AbortReason::Crash => cite![Rule::Rollback],
    }
}
