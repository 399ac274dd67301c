//! Shortens a failure by playing only its last rounds.
//!
//! Removing an early action from a run changes every later election, so that the later actions miss their moments, and
//! delta debugging achieves little. The adversary reacts to those changes. As in Hypothesis (MacIver and Donaldson,
//! ECOOP 2020), it is therefore run again with a part of its choices.

use std::ops::Range;

use faultscope_lab::random_stream::RandomStream;

use super::Adversary;

/// The numbers of rounds that are tried.
const LENGTHS: [u64; 6] = [1, 2, 3, 4, 6, 9];
/// The times by which the first round is postponed, in microseconds. Each gives it other timeouts and latencies.
const DELAYS_US: [u64; 8] = [0, 40_000, 130_000, 190_000, 270_000, 340_000, 420_000, 560_000];

/// Some consecutive rounds of a run whose servers report their roles.
pub(in crate::analysis::program) struct Excerpt {
    rounds: Range<u64>,
    delay_us: u64,
    has_interference: bool,
}

impl Excerpt {
    /// Returns excerpts that end with the last of `round_count` rounds, simplest first.
    pub(in crate::analysis::program) fn all(round_count: u64) -> impl Iterator<Item = Self> {
        LENGTHS.into_iter().filter(move |&length| length <= round_count).flat_map(move |length| {
            [false, true].into_iter().flat_map(move |has_interference| {
                DELAYS_US.map(|delay_us| Self {
                    rounds: round_count - length..round_count,
                    delay_us,
                    has_interference,
                })
            })
        })
    }
}

impl Adversary<'_> {
    /// Prepares for the rounds of an excerpt, and returns their numbers.
    pub(super) fn begin_excerpt(&mut self, excerpt: &Excerpt) -> Range<u64> {
        if !excerpt.has_interference {
            self.end_interference();
        }
        self.wait(self.round_trip_us + excerpt.delay_us);
        excerpt.rounds.clone()
    }

    /// Returns whether a round can be played without those before it. The adversary must then recognise the same moments
    /// of an election again.
    pub(super) const fn can_replay_rounds(&self) -> bool {
        self.traffic.has_exact_role_changes()
    }

    /// Makes a round's choices independent of the rounds before it, if it can be replayed.
    pub(super) fn begin_round(&mut self, round: u64) {
        if self.can_replay_rounds() {
            let seed = faultscope_sim::hash_parts(&[self.trial.seed, round], &[]);
            self.draws = RandomStream::new(seed, "round");
            self.interference.draws = Some(RandomStream::new(seed, "interference"));
        }
    }
}
