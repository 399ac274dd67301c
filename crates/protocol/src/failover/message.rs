//! Messages, timers, commands and replies of the failover protocol.

use faultscope_core::{NodeId, Outcome};
use serde::Serialize;
use strum::IntoStaticStr;

use super::View;
use crate::replication::{Position, Record, Write};

/// A message between clients, sites and the witness.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
pub enum Message {
    /// A query for the active site.
    Lookup,
    /// The name server's response to a client's lookup.
    Address {
        /// The active site.
        site: NodeId,
    },
    /// A client's write request.
    Write {
        /// The write to append.
        write: Write,
    },
    /// The active site's acknowledgement of a write.
    Written {
        /// The acknowledged write.
        write: Write,
    },
    /// The standby's rejection of a write.
    NotActive,
    /// Log records from the active site. Without records it serves as a heartbeat.
    Replicate {
        /// The sender's view.
        view: View,
        /// The end of the sender's log when the view began. The standby is in sync once it reaches this
        /// point.
        since: u64,
        /// The log position that precedes `records`.
        prev: Position,
        /// The records to append.
        records: Vec<Record>,
    },
    /// The standby's acknowledgement of replicated records.
    Ack {
        /// The sender's epoch.
        epoch: u32,
        /// The log sequence number up to which the records are durable.
        flushed: u64,
    },
    /// The standby's rejection of records that do not follow on from its log.
    Missing {
        /// The sender's epoch.
        epoch: u32,
        /// The standby's last position at which the logs may agree.
        last: Position,
    },
    /// A site's request to the witness to continue without its peer.
    Claim {
        /// The sender's epoch.
        epoch: u32,
        /// Whether the sender has every acknowledged write.
        is_up_to_date: bool,
        /// Whether an operator requested the switch, rather than a timeout.
        is_planned: bool,
    },
    /// The witness's probe of an active site that the standby suspects.
    StillThere {
        /// The witness's epoch.
        epoch: u32,
    },
    /// The active site's request to the witness to readmit the standby.
    Rejoin {
        /// The sender's epoch.
        epoch: u32,
    },
    /// An announcement of the latest view.
    Active {
        /// The sender's view.
        view: View,
    },
}

impl faultscope_core::Message for Message {
    fn name(&self) -> &'static str {
        self.into()
    }

    fn is_reply(&self) -> bool {
        matches!(
            self,
            Self::Address { .. }
                | Self::Written { .. }
                | Self::NotActive
                | Self::Ack { .. }
                | Self::Missing { .. }
                | Self::Active { .. }
        )
    }
}

/// A timer of a site, the witness or a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Timer {
    /// The active site's next heartbeat is due.
    Beat,
    /// A site times out waiting to hear from its peer.
    Detect,
    /// A site retries its request to the witness.
    Claim,
    /// The witness times out waiting for the active site.
    Decide,
    /// The service finishes starting.
    Start,
    /// A client's cached address expires.
    Ttl,
    /// A client retries its write.
    Retry,
}

impl faultscope_core::Timer for Timer {
    fn name(&self) -> &'static str {
        match self {
            Self::Beat => "heartbeat",
            Self::Detect => "detection timeout",
            Self::Claim => "claim again",
            Self::Decide => "decision",
            Self::Start => "start of the service",
            Self::Ttl => "TTL",
            Self::Retry => "client retry",
        }
    }
}

/// A command for a client or a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "kebab-case")]
pub enum Command {
    /// Makes a client issue a write, identified by the client and its next serial.
    Write,
    /// Requests, as an operator, that this site become active regardless of its peer's health.
    Activate,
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
        /// The acknowledged write.
        write: Write,
    },
    /// The activation was initiated.
    Begun,
    /// The command does not apply to this node's role.
    WrongRole,
}

impl faultscope_core::Reply for Reply {
    fn outcome(&self) -> Outcome {
        match self {
            Self::Written { .. } | Self::Begun => Outcome::Ok,
            Self::WrongRole => Outcome::Fail,
        }
    }
}
