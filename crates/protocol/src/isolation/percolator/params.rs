//! The nodes, initial data, rules and parameters.

use faultscope_core::{NodeId, params};

faultscope_core::rules! {
    /// The rules of Percolator's reads, commits and lock clean-up.
    switchable {
        WaitForLocks = "wait-for-locks",
        PrewriteConflict = "prewrite-conflict",
        PrimaryFirst = "primary-first",
        CheckPrimaryLock = "check-primary-lock",
        CleanUpLocks = "clean-up-locks",
        RememberRollback = "remember-rollback",
    }
    descriptive {}
}

/// The servers of Bob's and Joe's rows. Every pair of balances is in this order.
pub const ROWS: [NodeId; 2] = [NodeId::server(1), NodeId::server(2)];
/// The timestamp oracle.
pub const ORACLE: NodeId = NodeId::server(3);
/// The clients. They have server ids because they coordinate commits, and every fault must be able to hit them.
pub const CLIENTS: [NodeId; 2] = [NodeId::server(4), NodeId::server(5)];
/// The initial balances, in dollars.
pub const INITIAL_BALANCES: [u64; 2] = [10, 2];
/// The commit timestamp of the initial balances.
pub const INITIAL_COMMIT_TS: u64 = 6;

/// A step of a transfer. A read-only transaction has only the first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    /// Gets the start timestamp and reads both rows.
    Read,
    /// Locks the payer's row and stores its new balance.
    PrewritePrimary,
    /// Locks the payee's row and stores its new balance.
    PrewriteSecondary,
    /// Replaces the primary lock with a write record, which is the commit point.
    CommitPrimary,
    /// Replaces the secondary lock with a write record.
    CommitSecondary,
}

params! {
    /// The parameters of a run.
    pub struct Params for Rule {
        /// Whether clients run random transactions, instead of one stage per command.
        is_automatic: bool = true,
        /// How long a reader waits for a lock before it reads again and, if the lock remains, cleans it up.
        lock_timeout_us: u64 = 80_000,
        /// The time after which an unanswered request is sent again.
        retry_us: u64 = 0,
    }
}

impl Params {
    /// Returns the stages of a transfer in the order in which they run.
    pub const fn stages(&self) -> [Stage; 5] {
        let (first, second) = match self.is_enabled(Rule::PrimaryFirst) {
            true => (Stage::CommitPrimary, Stage::CommitSecondary),
            false => (Stage::CommitSecondary, Stage::CommitPrimary),
        };
        [Stage::Read, Stage::PrewritePrimary, Stage::PrewriteSecondary, first, second]
    }
}
