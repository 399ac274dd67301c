//! Trace events of Multi-Paxos, and the rules that each refers to.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::{Ballot, Entry, Rule};

/// A trace event of a Multi-Paxos node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// A proposer started phase 1.
    BeganBallot {
        /// The new ballot.
        ballot: Ballot,
        /// The first slot that the ballot covers.
        from_slot: u64,
    },
    /// An acceptor promised to reject lower ballots.
    Promised {
        /// The promised ballot.
        ballot: Ballot,
    },
    /// A proposer collected a majority of promises, so further commands need only phase 2.
    BecameLeader {
        /// The leader's ballot.
        ballot: Ballot,
        /// The slot for the next command.
        next_slot: u64,
    },
    /// The leader proposed a client command.
    Proposed {
        /// The target slot.
        slot: u64,
        /// The proposed entry.
        entry: Entry,
    },
    /// The leader re-proposed an entry reported in a promise.
    TookOver {
        /// The slot of the entry.
        slot: u64,
        /// The ballot in which the entry was accepted.
        ballot: Ballot,
        /// The reported entry.
        entry: Entry,
    },
    /// The leader proposed a no-op for a gap that no promise reported an entry for.
    FilledGap {
        /// The empty slot.
        slot: u64,
    },
    /// An acceptor accepted a proposal.
    Accepted {
        /// The slot of the proposal.
        slot: u64,
        /// The ballot of the proposal.
        ballot: Ballot,
    },
    /// An acceptor rejected a request because it has promised a higher ballot.
    Refused {
        /// The ballot of the request.
        ballot: Ballot,
        /// The higher ballot that the acceptor promised.
        promised: Ballot,
    },
    /// A proposer learned that it was preempted.
    Overtaken {
        /// The preempted ballot.
        ballot: Ballot,
        /// The higher ballot that preempted it.
        promised: Ballot,
    },
    /// A proposer timed out waiting for a majority.
    TimedOut {
        /// The abandoned ballot.
        ballot: Ballot,
    },
    /// A node learned a chosen entry.
    Learned {
        /// The slot of the entry.
        slot: u64,
        /// The chosen entry.
        entry: Entry,
    },
    /// Another proposer's heartbeats timed out.
    Suspected {
        /// The suspected proposer.
        node: NodeId,
    },
    /// A proposer stepped down because a lower-numbered one is alive.
    SteppedDown {
        /// The new leader.
        leader: NodeId,
    },
    /// A node requested missing entries.
    Asked {
        /// The first missing slot.
        slot: u64,
    },
    /// A client timed out and retried with another proposer.
    ClientRetried {
        /// The recipient of the retry.
        proposer: NodeId,
    },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::BeganBallot { .. } => "began ballot",
            Self::Promised { .. } => "promised",
            Self::BecameLeader { .. } => "became leader",
            Self::Proposed { .. } => "proposed",
            Self::TookOver { .. } => "took over value",
            Self::FilledGap { .. } => "filled a gap",
            Self::Accepted { .. } => "accepted",
            Self::Refused { .. } => "refused",
            Self::Overtaken { .. } => "overtaken",
            Self::TimedOut { .. } => "timed out",
            Self::Learned { .. } => "learned",
            Self::Suspected { .. } => "suspected",
            Self::SteppedDown { .. } => "stepped down",
            Self::Asked { .. } => "asked",
            Self::ClientRetried { .. } => "client retried",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::BeganBallot { .. } => cite![Rule::OnePhase1, Rule::Phase1a],
            Self::Promised { .. } => cite![Rule::Phase1b, Rule::StableStorage],
            Self::BecameLeader { .. } | Self::Proposed { .. } => cite![Rule::SteadyState],
            Self::TookOver { .. } => cite![Rule::Phase2aBound],
            Self::FilledGap { .. } => cite![Rule::GapNoOp],
            Self::Accepted { .. } => cite![Rule::Phase2b, Rule::StableStorage],
            Self::Refused { .. } => cite![Rule::Nack],
            Self::Overtaken { .. } => cite![Rule::OneProposer],
            Self::TimedOut { .. } => cite![Rule::Silence],
            Self::Learned { .. } => cite![Rule::Chosen],
            Self::Suspected { .. } => cite![Rule::LeaderDetector],
            Self::SteppedDown { .. } => cite![Rule::StepDown],
            Self::Asked { .. } => cite![Rule::CatchUp],
            Self::ClientRetried { .. } => cite![Rule::ClientRetry],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::BecameLeader { .. })
    }
}
