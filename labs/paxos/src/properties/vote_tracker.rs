//! Vote counting shared by the single-decree and Multi-Paxos acceptance trackers.

use std::hash::Hash;

use faultscope_lab::prelude::*;

/// The votes and chosen values of a run, by instance or log slot. Clones share structure, because monitors
/// are cloned into every snapshot.
#[derive(Clone, Hash)]
pub(crate) struct VoteTracker<V: Ord, C> {
    /// The acceptors of each vote, as a bit set indexed by node number. Votes for a chosen value can change
    /// nothing, so they are not counted further.
    votes: PersistentMap<(u64, V), u64>,
    /// The first value chosen in each instance.
    chosen: PersistentMap<u64, C>,
}

impl<V: Ord, C> Default for VoteTracker<V, C> {
    fn default() -> Self {
        Self { votes: PersistentMap::new(), chosen: PersistentMap::new() }
    }
}

/// A vote that has a majority as of the current step.
pub(crate) struct ChosenVote<V, C> {
    /// The instance or log slot.
    pub(crate) instance: u64,
    /// The vote that has the majority.
    pub(crate) vote: V,
    /// The different value that was chosen earlier in this instance, if any.
    pub(crate) previous: Option<C>,
}

impl<V: Ord + Copy, C: Copy + PartialEq> VoteTracker<V, C> {
    /// Returns the first value chosen in an instance.
    pub(crate) fn chosen(&self, instance: u64) -> Option<C> {
        self.chosen.get(&instance).copied()
    }

    /// Records an acceptor's `(instance, vote, value)` acceptances. Returns one that has a majority,
    /// preferring one that conflicts with an earlier choice.
    pub(crate) fn record(
        &mut self,
        votes: impl Iterator<Item = (u64, V, C)>,
        acceptor: NodeId,
        is_majority: impl Fn(usize) -> bool,
    ) -> Option<ChosenVote<V, C>> {
        let mut choice = None;
        for (instance, vote, value) in votes {
            if self.chosen(instance) == Some(value) {
                continue;
            }
            let previous = self.votes.get(&(instance, vote)).copied().unwrap_or(0);
            let voters = previous | 1 << (acceptor.number() % 64);
            if voters == previous {
                continue;
            }
            self.votes.insert((instance, vote), voters);
            if !is_majority(voters.count_ones() as usize) {
                continue;
            }
            let previous = self.chosen(instance);
            if previous.is_none() {
                self.chosen.insert(instance, value);
                self.votes.remove(&(instance, vote));
            }
            if choice.is_none() || previous.is_some() {
                choice = Some(ChosenVote { instance, vote, previous });
            }
        }
        choice
    }
}
