//! Messages, timers, commands and replies of primary-standby replication.

use faultscope_core::NodeId;
use serde::Serialize;

use super::log::{Position, Record, Write};

/// A message between servers, clients and the manager.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// Submits a client's write.
    Write { write: Write },
    /// The primary acknowledges a write.
    #[message(reply)]
    Written {
        /// The write's ID.
        write: Write,
        /// Whether the client cancelled the wait, so that the write may exist only on the primary.
        is_local: bool,
    },
    /// Asks the primary to stop waiting for standbys to confirm a write.
    Cancel { write: Write },
    /// Requests the client's latest write as applied on this server.
    Read {
        /// The operation ID, echoed in the response.
        op: u64,
    },
    /// Responds to a `Read`.
    #[message(reply)]
    Row {
        op: u64,
        /// The client's latest applied write, if any.
        write: Option<Write>,
    },
    /// Sends log records to a standby.
    Replicate {
        /// The primary's epoch.
        epoch: u32,
        /// The position immediately before the records.
        prev: Position,
        records: Vec<Record>,
    },
    /// Reports a standby's progress.
    #[message(reply)]
    Ack {
        /// The standby's epoch.
        epoch: u32,
        /// The last LSN received.
        written: u64,
        /// The last LSN flushed to disk.
        flushed: u64,
        /// The last LSN visible to reads.
        applied: u64,
    },
    /// Rejects records that do not extend the standby's log.
    #[message(reply)]
    Missing {
        /// The standby's epoch.
        epoch: u32,
        /// The standby's last position that may match the primary's log.
        last: Position,
    },
    /// Requests a full snapshot from the primary.
    Pull,
    /// Returns a full snapshot.
    #[message(reply)]
    Copy {
        /// The primary's epoch.
        epoch: u32,
        /// The primary's entire log.
        records: Vec<Record>,
    },
    /// Checks that the primary is alive.
    Ping {
        /// The manager's epoch.
        epoch: u32,
    },
    /// Responds to a `Ping` or `Promote`.
    #[message(reply)]
    Pong {
        /// The primary's epoch.
        epoch: u32,
    },
    /// Starts an epoch. The recipient fences earlier epochs and reports its log position.
    Ask { epoch: u32 },
    /// Reports a server's log position to the manager.
    #[message(reply)]
    At {
        epoch: u32,
        /// The position of the server's last record.
        last: Position,
    },
    /// Promotes a standby to primary.
    Promote { epoch: u32 },
    /// Announces the current primary.
    Follow {
        /// The sender's epoch.
        epoch: u32,
        /// The primary, or `None` during a failover.
        primary: Option<NodeId>,
    },
}

/// A timer of a server, client or manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// Applies a standby's next record.
    Apply,
    /// Retransmits unconfirmed records.
    Resend,
    /// The primary's deadline for confirmations, after which it falls back to asynchronous replication.
    #[timer(name = "semi-sync timeout")]
    Degrade,
    /// Requests the next snapshot.
    Pull,
    /// Sends the manager's next ping.
    Ping,
    /// The manager's failure detection timeout.
    #[timer(name = "detection timeout")]
    Detect,
    /// Demotes any server that still acts as a former primary.
    Demote,
    /// Retries a client's request.
    #[timer(name = "client retry")]
    Retry,
}

/// A user command to a client or the manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Command {
    /// Issues the client's next write.
    Write,
    /// Reads the client's latest write from a given server.
    Read { at: NodeId },
    /// Stops waiting for standbys to confirm the client's pending write.
    Cancel,
    /// Makes the manager switch from a healthy primary to a standby.
    Handover,
    /// Reissues the write that the client has just cancelled, with the same ID.
    Retry,
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Reply {
    /// The write was acknowledged.
    #[reply(ok)]
    Written { write: Write },
    /// The write is on the primary, but may not be replicated.
    #[reply(info)]
    DoneHere { write: Write },
    /// The read completed.
    #[reply(ok)]
    Found {
        /// The server that responded.
        at: NodeId,
        /// The client's latest write on that server, if any.
        write: Option<Write>,
    },
    /// The cancellation or handover was initiated.
    #[reply(ok)]
    Begun,
    /// The node does not support this command.
    #[reply(fail)]
    WrongRole,
    /// The client's previous operation was not a cancelled write.
    #[reply(fail)]
    NothingToRetry,
}
