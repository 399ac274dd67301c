//! Messages, timers, commands and replies of the failover protocol.

use faultscope_core::NodeId;
use serde::Serialize;

use super::View;
use crate::replication::{Position, Record, Write};

/// A message between clients, sites and the witness.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// A query for the active site.
    Lookup,
    /// The name server's response to a client's lookup.
    #[message(reply)]
    Address {
        /// The active site.
        site: NodeId,
    },
    /// A client's write request.
    Write { write: Write },
    /// The active site's acknowledgement of a write.
    #[message(reply)]
    Written { write: Write },
    /// The standby's rejection of a write.
    #[message(reply)]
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
        records: Vec<Record>,
    },
    /// The standby's acknowledgement of replicated records.
    #[message(reply)]
    Ack {
        /// The sender's epoch.
        epoch: u32,
        /// The log sequence number up to which the records are durable.
        flushed: u64,
    },
    /// The standby's rejection of records that do not follow on from its log.
    #[message(reply)]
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
    #[message(reply)]
    Active {
        /// The sender's view.
        view: View,
    },
}

/// A timer of a site, the witness or a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The active site's next heartbeat is due.
    #[timer(name = "heartbeat")]
    Beat,
    /// A site times out waiting to hear from its peer.
    #[timer(name = "detection timeout")]
    Detect,
    /// A site retries its request to the witness.
    #[timer(name = "claim again")]
    Claim,
    /// The witness times out waiting for the active site.
    #[timer(name = "decision")]
    Decide,
    /// The service finishes starting.
    #[timer(name = "start of the service")]
    Start,
    /// A client's cached address expires.
    #[timer(name = "TTL")]
    Ttl,
    /// A client retries its write.
    #[timer(name = "client retry")]
    Retry,
}

/// A command for a client or a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// Makes a client issue a write, identified by the client and its next serial.
    Write,
    /// Requests, as an operator, that this site become active regardless of its peer's health.
    Activate,
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Reply {
    /// The write was acknowledged.
    #[reply(ok)]
    Written { write: Write },
    /// The activation was initiated.
    #[reply(ok)]
    Begun,
    /// The command does not apply to this node's role.
    #[reply(fail)]
    WrongRole,
}
