//! Trace events of Multi-Paxos, and the rules that each refers to.

use faultscope_core::NodeId;
use serde::Serialize;

use super::{Ballot, Entry};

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

    fn rules(&self) -> &'static [&'static str] {
        match self {
            Self::BeganBallot { .. } => &["one-phase-1", "phase-1a"],
            Self::Promised { .. } => &["phase-1b", "stable-storage"],
            Self::BecameLeader { .. } | Self::Proposed { .. } => &["steady-state"],
            Self::TookOver { .. } => &["phase-2a-bound"],
            Self::FilledGap { .. } => &["gap-no-op"],
            Self::Accepted { .. } => &["phase-2b", "stable-storage"],
            Self::Refused { .. } => &["nack"],
            Self::Overtaken { .. } => &["one-proposer"],
            Self::TimedOut { .. } => &["silence"],
            Self::Learned { .. } => &["chosen"],
            Self::Suspected { .. } => &["leader-detector"],
            Self::SteppedDown { .. } => &["step-down"],
            Self::Asked { .. } => &["catch-up"],
            Self::ClientRetried { .. } => &["client-retry"],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::BecameLeader { .. })
    }
}
