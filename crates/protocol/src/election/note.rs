//! Trace events of the election protocols, and the rules that each refers to.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::Rule;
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

    fn rules(&self) -> CitedRules {
        match self {
            Self::Drew { .. } => cite![Rule::Draw],
            Self::Compared { .. } => cite![Rule::GreatestLeads, Rule::TiesById],
            Self::Overwrote { .. } => cite![Rule::LastHeardDecides],
            Self::NobodyDraws { .. } => cite![Rule::NobodyDrawsAgain],
            Self::Started { .. } => cite![Rule::BullyElection],
            Self::Yielded { .. } => cite![Rule::BullyOk],
            Self::Highest { .. } => cite![Rule::BullyCoordinator],
            Self::Listening => cite![Rule::BullyListen],
            Self::StartedRing { .. } => cite![Rule::RingStart],
            Self::Passed { .. } => cite![Rule::RingPass],
            Self::Swallowed { .. } => cite![Rule::RingSwallow],
            Self::CameAround { .. } => cite![Rule::RingWon],
            Self::Follows { .. } => cite![Rule::NewLeader],
            Self::Silent { .. } => cite![Rule::LeaderSilent],
            Self::Leads { .. } => cite![Rule::ZnodeLowest],
            Self::Watches { .. } => cite![Rule::ZnodeWatch],
            Self::HoldsHand => cite![Rule::HoldYourHand],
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
