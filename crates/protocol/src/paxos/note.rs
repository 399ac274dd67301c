//! Trace events of single-decree Paxos, and the rules that each refers to.

use faultscope_core::NodeId;
use serde::Serialize;

use super::Rule;
use super::ballot::{Ballot, Vote};

/// A trace event of a Paxos node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
pub enum Note {
    /// A proposer started phase 1.
    #[note(cites(Phase1a))]
    BeganBallot {
        /// The consensus instance.
        instance: u64,
        /// The new ballot.
        ballot: Ballot,
    },
    /// An acceptor promised to reject lower ballots.
    #[note(cites(Phase1b, StableStorage))]
    Promised {
        /// The consensus instance.
        instance: u64,
        /// The promised ballot.
        ballot: Ballot,
        /// The proposal accepted earlier, if any.
        accepted: Option<Vote>,
    },
    /// No promise in the majority reported a value, so the proposer proposed its own.
    #[note(name = "proposed own value", cites(Phase2aFree))]
    ProposedOwn {
        /// The consensus instance.
        instance: u64,
        /// The proposer's ballot.
        ballot: Ballot,
        /// The proposed value.
        value: u32,
    },
    /// A promise in the majority reported an accepted value, so the proposer adopted it.
    #[note(name = "took over value", cites(Phase2aBound))]
    TookOver {
        /// The consensus instance.
        instance: u64,
        /// The proposer's ballot.
        ballot: Ballot,
        /// The reported proposal with the highest ballot.
        vote: Vote,
    },
    /// An acceptor accepted a proposal.
    #[note(cites(Phase2b, StableStorage))]
    Accepted {
        /// The consensus instance.
        instance: u64,
        /// The ballot of the proposal.
        ballot: Ballot,
        /// The accepted value.
        value: u32,
    },
    /// An acceptor rejected a request because it has promised a higher ballot.
    #[note(cites(Nack))]
    Refused {
        /// The consensus instance.
        instance: u64,
        /// The ballot of the request.
        ballot: Ballot,
        /// The higher ballot that the acceptor promised.
        promised: Ballot,
    },
    /// A proposer learned that it was preempted.
    #[note(cites(OneProposer))]
    Overtaken {
        /// The consensus instance.
        instance: u64,
        /// The preempted ballot.
        ballot: Ballot,
        /// The higher ballot that preempted it.
        promised: Ballot,
    },
    /// A proposer timed out waiting for a majority.
    #[note(cites(Silence))]
    TimedOut {
        /// The consensus instance.
        instance: u64,
        /// The abandoned ballot.
        ballot: Ballot,
    },
    /// A proposer or learner counted a majority and learned the chosen value.
    #[note(decision, cites(Chosen))]
    Learned {
        /// The consensus instance.
        instance: u64,
        /// The ballot in which the value was chosen.
        ballot: Ballot,
        /// The chosen value.
        value: u32,
    },
    /// A learner that has seen no majority yet queried the acceptors.
    #[note(cites(LearnerQuery))]
    Asked {
        /// The consensus instance.
        instance: u64,
    },
    /// A client timed out and retried with another proposer.
    #[note(cites(ClientRetry))]
    ClientRetried {
        /// The consensus instance.
        instance: u64,
        /// The recipient of the retry.
        proposer: NodeId,
    },
}
