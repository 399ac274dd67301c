//! A global record of accepted and chosen values, built by observing the acceptors.
//!
//! An acceptance counts when its `Accepted` message is sent, which is after the write is durable, or when a
//! crash leaves it on disk without sending the message. It counts permanently, even if a flawed acceptor
//! later forgets it: a value is chosen once a majority has accepted it in one ballot.

use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::{Message, Paxos, Vote};

use super::vote_tracker::{self, VoteTracker};
use crate::{Step, World};

/// The votes and chosen values of a run, by instance.
#[derive(Clone, Default, Hash)]
pub(super) struct AcceptanceTracker(VoteTracker<Vote, u32>);

/// A value chosen in the current step.
pub(super) type ChosenValue = vote_tracker::ChosenVote<Vote, u32>;

impl AcceptanceTracker {
    /// Records the acceptances in `step` and returns the value that they chose, if any.
    pub(super) fn observe(&mut self, world: World<'_>, step: Step<'_>) -> Option<ChosenValue> {
        let is_crash = step.kind == StepKind::Crash;
        let node = step.node.filter(|_| is_crash || !step.sent.is_empty()).and_then(|id| world.node(id))?;
        let params = node.params()?;
        let announced = step.sent().filter_map(|sent| match sent.body {
            &Message::Accepted { instance, ballot, value } => Some((instance, Vote { ballot, value })),
            _ => None,
        });
        let disk = node.durable().filter(|_| is_crash);
        let slots = disk.into_iter().flat_map(|disk| disk.slots.iter());
        let persisted = slots.filter_map(|(&instance, slot)| Some((instance, slot.accepted?)));
        let votes = announced.chain(persisted).map(|(instance, vote)| (instance, vote, vote.value));
        self.0.record(votes, node.id, |count| params.is_majority(count))
    }

    /// Returns the first value chosen in `instance`.
    pub(super) fn chosen(&self, instance: u64) -> Option<u32> {
        self.0.chosen(instance)
    }
}

/// Returns the server that executed `step` and its state machine, if it is up.
pub(super) fn step_machine<'a>(world: World<'a>, step: Step<'_>) -> Option<(NodeId, &'a Paxos)> {
    let id = step.node.filter(|id| !id.is_client())?;
    Some((id, world.node(id)?.machine()?))
}

/// Returns the message delivered in `step`, if any.
pub(super) fn delivered_message(step: Step<'_>) -> Option<&Message> {
    step.message_body()
}

/// Returns the proposal that a proposer or learner has learned for `instance`.
pub(crate) fn learned_vote(machine: &Paxos, instance: u64) -> Option<Vote> {
    match machine {
        Paxos::Proposer(proposer) => proposer.learned.get(&instance).copied(),
        Paxos::Learner(learner) => learner.learned.get(&instance).copied(),
        Paxos::Acceptor(_) | Paxos::Client(_) => None,
    }
}
