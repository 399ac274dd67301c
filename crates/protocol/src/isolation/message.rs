//! Messages, timers, commands and replies.

use serde::Serialize;

use super::statement::{Response, Statement, TxnId};

/// A message between a session and the database.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// Runs a statement. It is sent until it has a result, and executed once.
    Query {
        txn: TxnId,
        /// The statement's position in the transaction, starting at 0.
        index: u16,
        statement: Statement,
    },
    /// Responds to a query.
    #[message(reply)]
    Result {
        txn: TxnId,
        index: u16,
        /// The result, or that there is none yet.
        response: Response,
    },
    /// Rejects a superseded query: a late duplicate, or one from a session that restarted and reuses an id.
    #[message(reply)]
    Stale {
        /// The rejected id.
        txn: TxnId,
        index: u16,
        /// The session's latest transaction.
        latest: TxnId,
    },
    /// Tells a session that its statement is the next operation of the schedule.
    Turn {
        /// The statement's position in its transaction.
        index: u16,
    },
}

/// A timer of a session or the database.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The next automatic statement is due.
    #[timer(name = "next statement")]
    Next,
    /// The session's query has no result yet.
    Retry,
    /// The transaction has sent no statement for too long.
    #[timer(name = "idle timeout")]
    Idle(TxnId),
}

/// A command from the user. While a statement is outstanding, `Next` and `Abort` wait for its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// Runs the transaction's next statement.
    Next,
    /// Rolls the transaction back.
    Abort,
    /// Runs the first statement of a new transaction, if the previous one has ended.
    Retry,
    /// For every node: stops automatic statements and idle timeouts.
    Manual,
    /// For every node: resumes automatic statements and idle timeouts.
    Automatic,
    /// For every node: abandons the open transactions. The database then restores the initial values in a
    /// transaction of its own, as session 0.
    Reset,
}
