//! Trace events of Multi-Paxos, and the rules that each refers to.

use faultscope_core::NodeId;
use serde::Serialize;

use super::{Ballot, Entry, Rule};

/// A trace event of a Multi-Paxos node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// A proposer started phase 1.
    #[note(cites(OnePhase1, Phase1a))]
    BeganBallot {
        ballot: Ballot,
        /// The first slot that the ballot covers.
        from_slot: u64,
    },
    /// An acceptor promised to reject lower ballots.
    #[note(cites(Phase1b, StableStorage))]
    Promised { ballot: Ballot },
    /// A proposer collected a majority of promises, so further commands need only phase 2.
    #[note(decision, cites(SteadyState))]
    BecameLeader {
        ballot: Ballot,
        /// The slot for the next command.
        next_slot: u64,
    },
    /// The leader proposed a client command.
    #[note(cites(SteadyState))]
    Proposed { slot: u64, entry: Entry },
    /// The leader re-proposed an entry reported in a promise.
    #[note(name = "took over value", cites(Phase2aBound))]
    TookOver {
        slot: u64,
        /// The ballot in which the entry was accepted.
        ballot: Ballot,
        entry: Entry,
    },
    /// The leader proposed a no-op for a gap that no promise reported an entry for.
    #[note(name = "filled a gap", cites(GapNoOp))]
    FilledGap { slot: u64 },
    /// An acceptor accepted a proposal.
    #[note(cites(Phase2b, StableStorage))]
    Accepted { slot: u64, ballot: Ballot },
    /// An acceptor rejected a request because it has promised a higher ballot.
    #[note(cites(Nack))]
    Refused {
        /// The ballot of the request.
        ballot: Ballot,
        /// The higher ballot that the acceptor promised.
        promised: Ballot,
    },
    /// A proposer learned that it was preempted.
    #[note(cites(OneProposer))]
    Overtaken {
        /// The preempted ballot.
        ballot: Ballot,
        /// The higher ballot that preempted it.
        promised: Ballot,
    },
    /// A proposer timed out waiting for a majority.
    #[note(cites(Silence))]
    TimedOut { ballot: Ballot },
    /// A node learned a chosen entry.
    #[note(cites(Chosen))]
    Learned { slot: u64, entry: Entry },
    /// Another proposer's heartbeats timed out.
    #[note(cites(LeaderDetector))]
    Suspected { node: NodeId },
    /// A proposer stepped down because a lower-numbered one is alive.
    #[note(cites(StepDown))]
    SteppedDown { leader: NodeId },
    /// A node requested missing entries.
    #[note(cites(CatchUp))]
    Asked {
        /// The first missing slot.
        slot: u64,
    },
    /// A client timed out and retried with another proposer.
    #[note(cites(ClientRetry))]
    ClientRetried { proposer: NodeId },
}
