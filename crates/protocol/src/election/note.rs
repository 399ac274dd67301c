//! Trace events of the election protocols, and the rules that each refers to.

use faultscope_core::NodeId;
use serde::Serialize;

use crate::coordination;

/// A trace event of an election.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// The node picked its random number.
    Drew {
        /// The number, starting at 1.
        number: u32,
    },
    /// The node picked the owner of the highest known number as leader.
    Compared {
        /// The selected leader.
        leader: NodeId,
        /// The leader's number.
        number: u32,
    },
    /// The node compared its number with the latest one received, discarding earlier results.
    Overwrote {
        /// The winner of this comparison.
        leader: NodeId,
    },
    /// The leader timed out, but the algorithm has no re-election.
    NobodyDraws {
        /// The unresponsive leader.
        leader: NodeId,
    },
    /// Bully: the node started an election.
    Started {
        /// The epoch of the new election.
        epoch: u32,
    },
    /// Bully: a higher node responded and took the election over.
    Yielded {
        /// The higher node.
        to: NodeId,
    },
    /// Bully: the node won because no higher node responded.
    Highest {
        /// The epoch that the node won.
        epoch: u32,
    },
    /// Bully: the node restarted and is learning the current epoch.
    Listening,
    /// Ring: the node sent its own id around.
    StartedRing {
        /// The epoch of the election.
        epoch: u32,
        /// The node's ring id.
        id: u32,
    },
    /// Ring: the node forwarded a larger id.
    Passed {
        /// The forwarded id.
        id: u32,
    },
    /// Ring: the node discarded a smaller id.
    Swallowed {
        /// The discarded id.
        id: u32,
    },
    /// Ring: the node received its own id and won.
    CameAround {
        /// The node's ring id.
        id: u32,
    },
    /// The node accepted a new leader.
    Follows {
        /// The new leader.
        leader: NodeId,
        /// The epoch that the leader won.
        epoch: u32,
    },
    /// The leader's heartbeats timed out.
    Silent {
        /// The unresponsive leader.
        leader: NodeId,
    },
    /// The candidate became leader because its znode is the lowest or, in the flawed variant, because it read
    /// "master".
    Leads {
        /// The epoch derived from the znode.
        epoch: u32,
    },
    /// The candidate set a watch on a znode.
    Watches {
        /// The name of the znode, which identifies its owner.
        whose: String,
    },
    /// The leader suspended itself because its session may have expired.
    HoldsHand,
    /// A trace event of the coordination service.
    Service(coordination::Note),
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Drew { .. } => "drew",
            Self::Compared { .. } => "compared",
            Self::Overwrote { .. } => "overwrote",
            Self::NobodyDraws { .. } => "nobody draws",
            Self::Started { .. } => "started election",
            Self::Yielded { .. } => "yielded",
            Self::Highest { .. } => "highest",
            Self::Listening => "listening",
            Self::StartedRing { .. } => "started around",
            Self::Passed { .. } => "passed on",
            Self::Swallowed { .. } => "swallowed",
            Self::CameAround { .. } => "came around",
            Self::Follows { .. } => "follows",
            Self::Silent { .. } => "leader silent",
            Self::Leads { .. } => "leads",
            Self::Watches { .. } => "watches",
            Self::HoldsHand => "holds its hand",
            Self::Service(note) => note.name(),
        }
    }

    fn rules(&self) -> &'static [&'static str] {
        match self {
            Self::Drew { .. } => &["draw"],
            Self::Compared { .. } => &["greatest-leads", "ties-by-id"],
            Self::Overwrote { .. } => &["last-heard-decides"],
            Self::NobodyDraws { .. } => &["nobody-draws-again"],
            Self::Started { .. } => &["bully-election"],
            Self::Yielded { .. } => &["bully-ok"],
            Self::Highest { .. } => &["bully-coordinator"],
            Self::Listening => &["bully-listen"],
            Self::StartedRing { .. } => &["ring-start"],
            Self::Passed { .. } => &["ring-pass"],
            Self::Swallowed { .. } => &["ring-swallow"],
            Self::CameAround { .. } => &["ring-won"],
            Self::Follows { .. } => &["new-leader"],
            Self::Silent { .. } => &["leader-silent"],
            Self::Leads { .. } => &["znode-lowest"],
            Self::Watches { .. } => &["znode-watch"],
            Self::HoldsHand => &["hold-your-hand"],
            Self::Service(note) => note.rules(),
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Highest { .. } | Self::CameAround { .. } | Self::Leads { .. })
    }
}

impl From<coordination::Note> for Note {
    fn from(note: coordination::Note) -> Self {
        Self::Service(note)
    }
}
