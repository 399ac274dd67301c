//! Messages, timers, commands and replies.

use serde::Serialize;

use super::params::{Key, Remedy, Version};

/// A message between two nodes. A reply repeats the `id` of its request, which its sender never reuses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// Asks the cache for an entry.
    Get { id: u64, key: Key },
    /// Returns an entry.
    #[message(reply)]
    Hit {
        /// The id of the request.
        id: u64,
        /// The cached version, or `None` if the key is known not to exist.
        version: Option<Version>,
    },
    /// Reports that there is no entry.
    #[message(reply)]
    Miss {
        /// The id of the request.
        id: u64,
        /// The token of the lease, if one was granted.
        token: Option<u64>,
    },
    /// Reads a row.
    Select { id: u64, key: Key },
    /// Returns a row.
    #[message(reply)]
    Row {
        /// The id of the request.
        id: u64,
        /// The row's version, or `None` if it does not exist.
        version: Option<Version>,
    },
    /// Stores what a reader has read. It has no reply.
    Fill {
        /// The id of the request.
        id: u64,
        key: Key,
        /// The row's version, or `None` if it does not exist.
        version: Option<Version>,
        /// The token that the miss returned.
        token: Option<u64>,
    },
    /// Locks the price's row until the writer commits.
    Update { id: u64 },
    /// Creates the next version of the price, once for each `id`.
    Commit { id: u64 },
    /// Stores the price that a writer has committed.
    Set { id: u64, version: Version },
    /// Empties the price's entry.
    Delete { id: u64 },
    /// Acknowledges an update, commit, set or delete.
    #[message(reply)]
    Done {
        /// The id of the request.
        id: u64,
        /// The version that a commit created.
        version: Option<Version>,
    },
    /// Reports that another client holds the key's lease or the row's lock.
    #[message(reply)]
    Wait { id: u64 },
    /// Reports that the database's queue is full.
    #[message(reply)]
    Rejected { id: u64 },
    /// Sends a database's log to the replica or the follower.
    Log {
        /// The last version in it.
        version: Version,
    },
    /// Reports that the log is durable up to a version.
    #[message(reply)]
    LogAck { version: Version },
}

/// A timer of any role. Those of an application server name a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The workload's next request arrives.
    Arrival,
    /// The next operation is due.
    #[timer(name = "next operation")]
    Next(u64),
    /// An operation or the log has no reply yet.
    Retry(u64),
    /// A reader has waited too long.
    Timeout(u64),
    /// The earliest entry or lease expires.
    Expiry,
    /// The query with this serial number has its result.
    Query(u64),
    /// The replica applies the log up to this version.
    Apply(Version),
    /// The step that was scheduled with this delay is due.
    #[timer(name = "scheduled step")]
    Scheduled(u32),
}

/// A command from the user. An open-loop workload ignores the first five.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Command {
    /// Runs the node's next operation, which may begin a request. It waits for the reply to the previous one.
    Next,
    /// Runs [`Self::Next`] later.
    Schedule {
        /// The delay in milliseconds.
        after_ms: u32,
    },
    /// For every node: stops automatic operations, and the expiry of leases, also after a restart.
    Manual,
    /// For every node: resumes them.
    Automatic,
    /// For every node: abandons unfinished work, and empties the cache. The databases keep their rows.
    Reset,
    /// For the cache: drops every entry and lease.
    Evict,
    /// For the cache: loads every product at once.
    Preload,
    /// For the cache: replaces its remedy, until it restarts.
    Remedy { remedy: Remedy },
    /// For a database: limits its queue until it restarts, and rejects the oldest queries beyond the limit.
    Limit {
        /// The number of queries that may wait.
        queries: u32,
    },
}
