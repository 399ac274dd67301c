//! Ballots, votes and majority counting.

use std::fmt;

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{NodeId, Shaped};
use serde::{Serialize, Serializer};

use super::{Params, Rule};

/// A proposal number (§2.2). Including the proposer's id makes it unique.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, faultscope_core::SerializeDisplay)]
pub struct Ballot {
    /// The round, starting at 1.
    pub round: u32,
    /// The owner of the ballot. Within a round, the higher id wins.
    pub proposer: NodeId,
}

impl fmt::Display for Ballot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.round, self.proposer)
    }
}

/// A proposal: a value and its ballot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Vote {
    /// The ballot in which the value was proposed.
    pub ballot: Ballot,
    /// The proposed value.
    pub value: u32,
}

/// The acceptances that a proposer or learner has received for one instance.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Tally {
    votes: VecMap<Vote, VecSet<NodeId>>,
}

impl Tally {
    /// Records an acceptance. Returns whether the value counts as chosen under the enabled rules.
    pub fn record(&mut self, vote: Vote, acceptor: NodeId, params: &Params) -> bool {
        self.votes.entry(vote).or_default().insert(acceptor);
        let count = if params.is_enabled(Rule::Chosen) {
            self.acceptors_for(vote).count()
        } else {
            self.count_across_ballots(vote.value)
        };
        params.is_majority(count)
    }

    /// Returns the acceptors that accepted this value in this ballot.
    pub fn acceptors_for(&self, vote: Vote) -> impl Iterator<Item = NodeId> + use<'_> {
        self.votes.get(&vote).into_iter().flatten().copied()
    }

    /// Counts the acceptors of `value` across all ballots. This is unsound and only used by the flawed
    /// variant.
    fn count_across_ballots(&self, value: u32) -> usize {
        let matching = self.votes.iter().filter(|(vote, _)| vote.value == value);
        matching.flat_map(|(_, acceptors)| acceptors).collect::<VecSet<_>>().len()
    }
}

/// Serialises as a list, because JSON object keys must be strings.
impl Serialize for Tally {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.votes.iter())
    }
}
