//! Events that nodes report, and the rules that each one illustrates.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::Rule;
use super::log::{Position, Write};

/// A protocol event reported by a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// A primary acknowledged a write.
    Acknowledged {
        /// The write's ID.
        write: Write,
        /// The number of standbys that had confirmed it.
        standbys: u64,
    },
    /// A primary fell back to asynchronous replication.
    Degraded {
        /// The number of writes that were waiting.
        waiting: u64,
    },
    /// Enough standbys caught up for the primary to resume waiting for them.
    Recovered,
    /// A client cancelled its wait. The write remains in the primary's log.
    DoneHere {
        /// The write's ID.
        write: Write,
    },
    /// A standby truncated records that the primary lacks.
    Rewound {
        /// The number of records removed.
        records: u64,
        /// The primary that it follows.
        primary: NodeId,
    },
    /// A standby rejected records that do not extend its log.
    Refused {
        /// The position immediately before the rejected records.
        prev: Position,
    },
    /// The primary retransmitted records.
    Resent {
        /// The lagging standby.
        standby: NodeId,
    },
    /// A standby retried a snapshot request that timed out.
    PulledAgain,
    /// A snapshot request timed out, so the standby presumed the primary dead and stopped replicating.
    GaveUp {
        /// The primary presumed dead.
        primary: NodeId,
    },
    /// The manager's failure detector timed out.
    Suspected {
        /// The suspected primary.
        primary: NodeId,
    },
    /// A server fenced all earlier epochs.
    Fenced {
        /// The new epoch.
        epoch: u32,
    },
    /// The manager chose a new primary.
    Chose {
        /// The new primary.
        primary: NodeId,
        /// The new epoch.
        epoch: u32,
        /// The number of servers that had reported their position.
        asked: u64,
    },
    /// A standby became primary.
    Promoted {
        /// The epoch that it leads.
        epoch: u32,
    },
    /// A primary stepped down.
    SteppedDown {
        /// The epoch that it now follows.
        epoch: u32,
    },
    /// A client retried after a timeout.
    ClientRetried {
        /// The server that the retry was sent to.
        server: NodeId,
    },
    /// A primary acknowledged a retried write because it already had it, without consulting any standby.
    AlreadyStored {
        /// The write's ID.
        write: Write,
    },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Acknowledged { .. } => "acknowledged",
            Self::Degraded { .. } => "degraded",
            Self::Recovered => "recovered",
            Self::DoneHere { .. } => "done here only",
            Self::Rewound { .. } => "rewound",
            Self::Refused { .. } => "refused",
            Self::Resent { .. } => "resent",
            Self::PulledAgain => "pulled again",
            Self::GaveUp { .. } => "gave up",
            Self::Suspected { .. } => "suspected",
            Self::Fenced { .. } => "fenced",
            Self::Chose { .. } => "chose",
            Self::Promoted { .. } => "promoted",
            Self::SteppedDown { .. } => "stepped down",
            Self::ClientRetried { .. } => "client retried",
            Self::AlreadyStored { .. } => "already stored",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Acknowledged { .. } => cite![Rule::ConfirmLevel, Rule::FlushFirst],
            Self::Degraded { .. } | Self::Recovered => cite![Rule::KeepWaiting],
            Self::DoneHere { .. } => cite![Rule::Cancel],
            Self::Rewound { .. } => cite![Rule::Rewind],
            Self::Refused { .. } => cite![Rule::InOrder],
            Self::Resent { .. } => cite![Rule::Resend],
            Self::PulledAgain | Self::GaveUp { .. } => cite![Rule::PullAgain],
            Self::Suspected { .. } => cite![Rule::Detect],
            Self::Fenced { .. } | Self::SteppedDown { .. } => cite![Rule::Fence],
            Self::Chose { .. } => cite![Rule::Newest],
            Self::Promoted { .. } => cite![Rule::OwnEpoch],
            Self::ClientRetried { .. } => cite![Rule::ClientRetry],
            Self::AlreadyStored { .. } => cite![Rule::RetryWaits],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Acknowledged { .. } | Self::AlreadyStored { .. } | Self::Promoted { .. })
    }
}
