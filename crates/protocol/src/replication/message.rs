//! Messages, timers, commands and replies of primary-standby replication.

use faultscope_core::{NodeId, Outcome};
use serde::Serialize;
use strum::IntoStaticStr;

use super::log::{Position, Record, Write};

/// A message between servers, clients and the manager.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
pub enum Message {
    /// Submits a client's write.
    Write {
        /// The write's ID.
        write: Write,
    },
    /// The primary acknowledges a write.
    Written {
        /// The write's ID.
        write: Write,
        /// Whether the client cancelled the wait, so that the write may exist only on the primary.
        is_local: bool,
    },
    /// Asks the primary to stop waiting for standbys to confirm a write.
    Cancel {
        /// The pending write.
        write: Write,
    },
    /// Requests the client's latest write as applied on this server.
    Read {
        /// The operation ID, echoed in the response.
        op: u64,
    },
    /// Responds to a `Read`.
    Row {
        /// The operation ID.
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
        /// The records to append.
        records: Vec<Record>,
    },
    /// Reports a standby's progress.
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
    Missing {
        /// The standby's epoch.
        epoch: u32,
        /// The standby's last position that may match the primary's log.
        last: Position,
    },
    /// Requests a full snapshot from the primary.
    Pull,
    /// Returns a full snapshot.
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
    Pong {
        /// The primary's epoch.
        epoch: u32,
    },
    /// Starts an epoch. The recipient fences earlier epochs and reports its log position.
    Ask {
        /// The new epoch.
        epoch: u32,
    },
    /// Reports a server's log position to the manager.
    At {
        /// The epoch being started.
        epoch: u32,
        /// The position of the server's last record.
        last: Position,
    },
    /// Promotes a standby to primary.
    Promote {
        /// The epoch to lead.
        epoch: u32,
    },
    /// Announces the current primary.
    Follow {
        /// The sender's epoch.
        epoch: u32,
        /// The primary, or `None` during a failover.
        primary: Option<NodeId>,
    },
}

impl faultscope_core::Message for Message {
    fn name(&self) -> &'static str {
        self.into()
    }

    fn is_reply(&self) -> bool {
        matches!(
            self,
            Self::Written { .. }
                | Self::Row { .. }
                | Self::Ack { .. }
                | Self::Missing { .. }
                | Self::Copy { .. }
                | Self::Pong { .. }
                | Self::At { .. }
        )
    }
}

/// A timer of a server, client or manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Timer {
    /// Applies a standby's next record.
    Apply,
    /// Retransmits unconfirmed records.
    Resend,
    /// The primary's deadline for confirmations, after which it falls back to asynchronous replication.
    Degrade,
    /// Requests the next snapshot.
    Pull,
    /// Sends the manager's next ping.
    Ping,
    /// The manager's failure detection timeout.
    Detect,
    /// Demotes any server that still acts as a former primary.
    Demote,
    /// Retries a client's request.
    Retry,
}

impl faultscope_core::Timer for Timer {
    fn name(&self) -> &'static str {
        match self {
            Self::Apply => "apply",
            Self::Resend => "resend",
            Self::Degrade => "semi-sync timeout",
            Self::Pull => "pull",
            Self::Ping => "ping",
            Self::Detect => "detection timeout",
            Self::Demote => "demote",
            Self::Retry => "client retry",
        }
    }
}

/// A user command to a client or the manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "kebab-case")]
pub enum Command {
    /// Issues the client's next write.
    Write,
    /// Reads the client's latest write from a given server.
    Read {
        /// The server to read from.
        at: NodeId,
    },
    /// Stops waiting for standbys to confirm the client's pending write.
    Cancel,
    /// Makes the manager switch from a healthy primary to a standby.
    Handover,
    /// Reissues the write that the client has just cancelled, with the same ID.
    Retry,
}

impl faultscope_core::Command for Command {
    fn name(&self) -> &'static str {
        self.into()
    }
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// The write was acknowledged.
    Written {
        /// The write's ID.
        write: Write,
    },
    /// The write is on the primary, but may not be replicated.
    DoneHere {
        /// The write's ID.
        write: Write,
    },
    /// The read completed.
    Found {
        /// The server that responded.
        at: NodeId,
        /// The client's latest write on that server, if any.
        write: Option<Write>,
    },
    /// The cancellation or handover was initiated.
    Begun,
    /// The node does not support this command.
    WrongRole,
    /// The client's previous operation was not a cancelled write.
    NothingToRetry,
}

impl faultscope_core::Reply for Reply {
    fn outcome(&self) -> Outcome {
        match self {
            Self::Written { .. } | Self::Found { .. } | Self::Begun => Outcome::Ok,
            Self::DoneHere { .. } => Outcome::Info,
            Self::WrongRole | Self::NothingToRetry => Outcome::Fail,
        }
    }
}
