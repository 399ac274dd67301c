//! Trace events of single-decree Paxos, and the rules that each refers to.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::Rule;
use super::ballot::{Ballot, Vote};

/// A trace event of a Paxos node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// A proposer started phase 1.
    BeganBallot {
        /// The consensus instance.
        instance: u64,
        /// The new ballot.
        ballot: Ballot,
    },
    /// An acceptor promised to reject lower ballots.
    Promised {
        /// The consensus instance.
        instance: u64,
        /// The promised ballot.
        ballot: Ballot,
        /// The proposal accepted earlier, if any.
        accepted: Option<Vote>,
    },
    /// No promise in the majority reported a value, so the proposer proposed its own.
    ProposedOwn {
        /// The consensus instance.
        instance: u64,
        /// The proposer's ballot.
        ballot: Ballot,
        /// The proposed value.
        value: u32,
    },
    /// A promise in the majority reported an accepted value, so the proposer adopted it.
    TookOver {
        /// The consensus instance.
        instance: u64,
        /// The proposer's ballot.
        ballot: Ballot,
        /// The reported proposal with the highest ballot.
        vote: Vote,
    },
    /// An acceptor accepted a proposal.
    Accepted {
        /// The consensus instance.
        instance: u64,
        /// The ballot of the proposal.
        ballot: Ballot,
        /// The accepted value.
        value: u32,
    },
    /// An acceptor rejected a request because it has promised a higher ballot.
    Refused {
        /// The consensus instance.
        instance: u64,
        /// The ballot of the request.
        ballot: Ballot,
        /// The higher ballot that the acceptor promised.
        promised: Ballot,
    },
    /// A proposer learned that it was preempted.
    Overtaken {
        /// The consensus instance.
        instance: u64,
        /// The preempted ballot.
        ballot: Ballot,
        /// The higher ballot that preempted it.
        promised: Ballot,
    },
    /// A proposer timed out waiting for a majority.
    TimedOut {
        /// The consensus instance.
        instance: u64,
        /// The abandoned ballot.
        ballot: Ballot,
    },
    /// A proposer or learner counted a majority and learned the chosen value.
    Learned {
        /// The consensus instance.
        instance: u64,
        /// The ballot in which the value was chosen.
        ballot: Ballot,
        /// The chosen value.
        value: u32,
    },
    /// A learner that has seen no majority yet queried the acceptors.
    Asked {
        /// The consensus instance.
        instance: u64,
    },
    /// A client timed out and retried with another proposer.
    ClientRetried {
        /// The consensus instance.
        instance: u64,
        /// The recipient of the retry.
        proposer: NodeId,
    },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::BeganBallot { .. } => "began ballot",
            Self::Promised { .. } => "promised",
            Self::ProposedOwn { .. } => "proposed own value",
            Self::TookOver { .. } => "took over value",
            Self::Accepted { .. } => "accepted",
            Self::Refused { .. } => "refused",
            Self::Overtaken { .. } => "overtaken",
            Self::TimedOut { .. } => "timed out",
            Self::Learned { .. } => "learned",
            Self::Asked { .. } => "asked",
            Self::ClientRetried { .. } => "client retried",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::BeganBallot { .. } => cite![Rule::Phase1a],
            Self::Promised { .. } => cite![Rule::Phase1b, Rule::StableStorage],
            Self::ProposedOwn { .. } => cite![Rule::Phase2aFree],
            Self::TookOver { .. } => cite![Rule::Phase2aBound],
            Self::Accepted { .. } => cite![Rule::Phase2b, Rule::StableStorage],
            Self::Refused { .. } => cite![Rule::Nack],
            Self::Overtaken { .. } => cite![Rule::OneProposer],
            Self::TimedOut { .. } => cite![Rule::Silence],
            Self::Learned { .. } => cite![Rule::Chosen],
            Self::Asked { .. } => cite![Rule::LearnerQuery],
            Self::ClientRetried { .. } => cite![Rule::ClientRetry],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Learned { .. })
    }
}
