//! The state of Paxos Commit's acceptors and leaders.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecMap, VecSet};
use serde::Serialize;

use crate::commit::message::{AcceptedVotes, Ballot, TransactionId, Vote};
use crate::commit::stable_storage::{CoordinatorDisk, CoordinatorRecord};

/// An acceptor's state for one transaction. A single promise covers all of its instances.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct AcceptorSlot {
    /// The participants, one per Paxos instance.
    pub participants: VecSet<NodeId>,
    /// The highest promised ballot. Lower ballots are rejected.
    pub promised: Ballot,
    /// The accepted votes (persistent).
    pub accepted: AcceptedVotes,
    /// Ballot 0 votes not yet accepted, batched so that one write and one message cover them all.
    pub waiting: VecMap<NodeId, Vote>,
}

impl AcceptorSlot {
    /// Accepts the votes and returns whether any was new.
    pub(super) fn accept(&mut self, ballot: Ballot, values: &VecMap<NodeId, Vote>) -> bool {
        let before = self.accepted.clone();
        self.accepted.extend(values.iter().map(|(&participant, &vote)| (participant, (ballot, vote))));
        self.accepted != before
    }

    /// Accepts the batched ballot 0 votes. A participant never proposes two different votes.
    pub(super) fn accept_waiting(&mut self) -> bool {
        let waiting = std::mem::take(&mut self.waiting);
        self.accept(Ballot::default(), &waiting)
    }
}

/// A leader's state for one transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ProposerState {
    /// The current ballot; 0 until the leader starts its own.
    pub ballot: Ballot,
    /// The highest round seen.
    pub highest_round: u32,
    /// Promises for the current ballot, with the votes each acceptor had accepted.
    pub promises: VecMap<NodeId, AcceptedVotes>,
    /// Whether phase 2a has been sent for the current ballot.
    pub has_proposed: bool,
    /// The latest accepted vote, by participant and then by acceptor.
    pub accepted: VecMap<NodeId, AcceptedVotes>,
}

impl ProposerState {
    pub(super) fn record_accepted(
        &mut self,
        acceptor: NodeId,
        ballot: Ballot,
        values: &VecMap<NodeId, Vote>,
    ) {
        for (&participant, &vote) in values {
            let by_acceptor = self.accepted.entry(participant).or_default();
            let latest = by_acceptor.entry(acceptor).or_insert((ballot, vote));
            *latest = (*latest).max((ballot, vote));
        }
    }

    /// Returns the vote that a majority of acceptors accepted in the same ballot, if any.
    pub(super) fn chosen(&self, participant: NodeId, faults: u16) -> Option<Vote> {
        let by_acceptor = self.accepted.get(&participant)?;
        let has_majority = |proposal: &&(Ballot, Vote)| {
            by_acceptor.values().filter(|other| other == proposal).count() > usize::from(faults)
        };
        by_acceptor.values().find(has_majority).map(|&(_, vote)| vote)
    }
}

/// Rebuilds acceptor state from the log.
pub(super) fn recover_slots(disk: &CoordinatorDisk) -> VecMap<TransactionId, AcceptorSlot> {
    let mut slots: VecMap<TransactionId, AcceptorSlot> = VecMap::new();
    for (_, record) in disk.log.iter() {
        match record {
            CoordinatorRecord::Promised { transaction, participants, ballot, accepted }
            | CoordinatorRecord::Accepted { transaction, participants, ballot, accepted } => {
                let slot = slots.entry(*transaction).or_default();
                slot.participants = participants.clone();
                slot.promised = slot.promised.max(*ballot);
                slot.accepted = accepted.clone();
            }
            _ => {}
        }
    }
    slots.retain(|transaction, _| !disk.forgotten.contains(*transaction));
    slots
}
