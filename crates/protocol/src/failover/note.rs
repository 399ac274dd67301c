//! Trace notes of the failover protocol and the rules that they cite.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::Rule;
use crate::replication::Write;

/// An event reported by a site, the witness or a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// The active site acknowledged a write.
    Acknowledged {
        /// The acknowledged write.
        write: Write,
        /// Whether the write is also durable on the standby.
        is_on_both: bool,
    },
    /// A site timed out waiting to hear from its peer.
    Missed {
        /// The suspected site.
        site: NodeId,
    },
    /// The witness probed the active site before deciding.
    Asked {
        /// The active site.
        site: NodeId,
    },
    /// The witness allowed a site to continue alone.
    Decided {
        /// The site that is active in the new view.
        site: NodeId,
        /// The new epoch.
        epoch: u32,
    },
    /// The standby became active and is starting the service.
    TakesOver {
        /// The new epoch.
        epoch: u32,
    },
    /// The active site continues without the standby.
    Alone {
        /// The new epoch.
        epoch: u32,
    },
    /// The service has started and accepts writes.
    Started {
        /// The current epoch.
        epoch: u32,
    },
    /// The standby caught up and was readmitted.
    Rejoined {
        /// The new epoch.
        epoch: u32,
    },
    /// A site learned that it is no longer active.
    SteppedDown {
        /// The epoch of the newer view.
        epoch: u32,
    },
    /// A site truncated records that the active site does not have.
    Dropped {
        /// The number of records removed.
        records: u64,
        /// The active site.
        active: NodeId,
    },
    /// The active site retransmitted unacknowledged records.
    Resent,
    /// A client's cached address expired.
    AddressExpired,
    /// A client timed out and retried.
    ClientRetried,
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Acknowledged { .. } => "acknowledged",
            Self::Missed { .. } => "missed",
            Self::Asked { .. } => "asked",
            Self::Decided { .. } => "decided",
            Self::TakesOver { .. } => "takes over",
            Self::Alone { .. } => "alone",
            Self::Started { .. } => "started",
            Self::Rejoined { .. } => "rejoined",
            Self::SteppedDown { .. } => "stepped down",
            Self::Dropped { .. } => "dropped",
            Self::Resent => "resent",
            Self::AddressExpired => "address expired",
            Self::ClientRetried => "client retried",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Acknowledged { .. } => cite![Rule::BothSites, Rule::FlushFirst],
            Self::Missed { .. } => cite![Rule::Detect],
            Self::Asked { .. } => cite![Rule::SecondLook],
            Self::Decided { .. } => cite![Rule::AskWitness, Rule::UpToDate],
            Self::TakesOver { .. } | Self::Alone { .. } | Self::SteppedDown { .. } => cite![Rule::NewEpoch],
            Self::Started { .. } => cite![Rule::Start],
            Self::Rejoined { .. } | Self::Dropped { .. } => cite![Rule::Rejoin],
            Self::Resent => cite![Rule::Resend],
            Self::AddressExpired => cite![Rule::LookUpAgain],
            Self::ClientRetried => cite![Rule::ClientRetry],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Acknowledged { .. } | Self::Decided { .. } | Self::Started { .. })
    }
}
