//! Trace events of the election protocols, and the rules that each refers to.

use faultscope_core::NodeId;
use serde::Serialize;

use super::Rule;
use crate::coordination;

/// A trace event of an election.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// The node picked its random number.
    #[note(cites(Draw))]
    Drew {
        /// The number, starting at 1.
        number: u32,
    },
    /// The node picked the owner of the highest known number as leader.
    #[note(cites(GreatestLeads, TiesById))]
    Compared {
        leader: NodeId,
        /// The leader's number.
        number: u32,
    },
    /// The node compared its number with the latest one received, discarding earlier results.
    #[note(cites(LastHeardDecides))]
    Overwrote {
        /// The winner of this comparison.
        leader: NodeId,
    },
    /// The leader timed out, but the algorithm has no re-election.
    #[note(cites(NobodyDrawsAgain))]
    NobodyDraws { leader: NodeId },
    /// Bully: the node started an election.
    #[note(name = "started election", cites(BullyElection))]
    Started { epoch: u32 },
    /// Bully: a higher node responded and took the election over.
    #[note(cites(BullyOk))]
    Yielded {
        /// The higher node.
        to: NodeId,
    },
    /// Bully: the node won because no higher node responded.
    #[note(decision, cites(BullyCoordinator))]
    Highest { epoch: u32 },
    /// Bully: the node restarted and is learning the current epoch.
    #[note(cites(BullyListen))]
    Listening,
    /// Ring: the node sent its own id around.
    #[note(name = "started around", cites(RingStart))]
    StartedRing {
        epoch: u32,
        /// The node's ring id.
        id: u32,
    },
    /// Ring: the node forwarded a larger id.
    #[note(name = "passed on", cites(RingPass))]
    Passed { id: u32 },
    /// Ring: the node discarded a smaller id.
    #[note(cites(RingSwallow))]
    Swallowed { id: u32 },
    /// Ring: the node received its own id and won.
    #[note(decision, cites(RingWon))]
    CameAround {
        /// The node's ring id.
        id: u32,
    },
    /// The node accepted a new leader.
    #[note(cites(NewLeader))]
    Follows { leader: NodeId, epoch: u32 },
    /// The leader's heartbeats timed out.
    #[note(name = "leader silent", cites(LeaderSilent))]
    Silent { leader: NodeId },
    /// The candidate became leader because its znode is the lowest or, in the flawed variant, because it read
    /// "master".
    #[note(decision, cites(ZnodeLowest))]
    Leads {
        /// The epoch derived from the znode.
        epoch: u32,
    },
    /// The candidate set a watch on a znode.
    #[note(cites(ZnodeWatch))]
    Watches {
        /// The name of the znode, which identifies its owner.
        whose: String,
    },
    /// The leader suspended itself because its session may have expired.
    #[note(name = "holds its hand", cites(HoldYourHand))]
    HoldsHand,
    /// A trace event of the coordination service.
    #[note(name = _0.name(), names = coordination::Note::names(), cites = _0.rules())]
    Service(coordination::Note),
}

impl From<coordination::Note> for Note {
    fn from(note: coordination::Note) -> Self {
        Self::Service(note)
    }
}
