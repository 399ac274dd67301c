//! A global record of accepted and chosen entries, built from the acceptors' messages and from acceptances
//! that a crash left on disk unannounced.

use faultscope_protocol::paxos::multi::{Entry, Message, Vote};
use faultscope_sim::StepKind;

use crate::multi::{Step, World};
use crate::properties::vote_tracker::{self, VoteTracker};

/// The votes and chosen entries of a run, by slot.
#[derive(Clone, Default, Hash)]
pub(super) struct AcceptanceTracker(VoteTracker<Vote, Entry>);

/// An entry chosen in the current step.
pub(super) type ChosenEntry = vote_tracker::ChosenVote<Vote, Entry>;

impl AcceptanceTracker {
    /// Records the acceptances in `step` and returns the entry that they chose, if any.
    pub(super) fn observe(&mut self, world: World<'_>, step: Step<'_>) -> Option<ChosenEntry> {
        let is_crash = step.kind == StepKind::Crash;
        let node = step.node.filter(|_| is_crash || !step.sent.is_empty()).and_then(|id| world.node(id))?;
        let params = node.params()?;
        let announced = step.sent().filter_map(|sent| match sent.body {
            &Message::Accepted { slot, ballot, entry } => Some((slot, Vote { ballot, entry })),
            _ => None,
        });
        let disk = node.durable().filter(|_| is_crash);
        let persisted =
            disk.into_iter().flat_map(|disk| disk.accepted.iter()).map(|(slot, &vote)| (slot, vote));
        let votes = announced.chain(persisted).map(|(slot, vote)| (slot, vote, vote.entry));
        self.0.record(votes, node.id, |count| params.is_majority(count))
    }

    /// Returns the first entry chosen in `slot`.
    pub(super) fn chosen(&self, slot: u64) -> Option<Entry> {
        self.0.chosen(slot)
    }
}
