//! Trace events of single-decree Paxos, and the rules that each refers to.

use faultscope_core::NodeId;
use serde::Serialize;

use super::Rule;
use super::ballot::{Ballot, Vote};

/// A trace event of a Paxos node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// A proposer started phase 1.
    #[note(cites(Phase1a))]
    BeganBallot { instance: u64, ballot: Ballot },
    /// An acceptor promised to reject lower ballots.
    #[note(cites(Phase1b, StableStorage, SavePromise))]
    Promised {
        instance: u64,
        ballot: Ballot,
        /// The proposal accepted earlier, if any.
        accepted: Option<Vote>,
    },
    /// No promise in the majority reported a value, so the proposer proposed its own.
    #[note(name = "proposed own value", cites(Phase2aFree))]
    ProposedOwn { instance: u64, ballot: Ballot, value: u32 },
    /// A promise in the majority reported an accepted value, so the proposer adopted it.
    #[note(name = "took over value", cites(Phase2aBound))]
    TookOver {
        instance: u64,
        ballot: Ballot,
        /// The reported proposal with the highest ballot.
        vote: Vote,
    },
    /// An acceptor accepted a proposal.
    #[note(cites(Phase2b, StableStorage, RaisePromise))]
    Accepted { instance: u64, ballot: Ballot, value: u32 },
    /// An acceptor rejected a request because it has promised a higher ballot.
    #[note(cites(Nack))]
    Refused {
        instance: u64,
        /// The ballot of the request.
        ballot: Ballot,
        /// The higher ballot that the acceptor promised.
        promised: Ballot,
    },
    /// A proposer learned that it was preempted.
    #[note(cites(OneProposer))]
    Overtaken {
        instance: u64,
        /// The preempted ballot.
        ballot: Ballot,
        /// The higher ballot that preempted it.
        promised: Ballot,
    },
    /// A proposer timed out waiting for a majority.
    #[note(cites(Silence))]
    TimedOut { instance: u64, ballot: Ballot },
    /// A proposer or learner counted a majority and learned the chosen value.
    #[note(decision, cites(Chosen))]
    Learned {
        instance: u64,
        /// The ballot in which the value was chosen.
        ballot: Ballot,
        value: u32,
    },
    /// A learner that has seen no majority yet queried the acceptors.
    #[note(cites(LearnerQuery))]
    Asked { instance: u64 },
    /// A client timed out and retried with another proposer.
    #[note(cites(ClientRetry))]
    ClientRetried { instance: u64, proposer: NodeId },
}
