//! Shortens a failure by playing only some of its rounds.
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
const DELAYS_US: [u64; 12] =
    [0, 130_000, 270_000, 40_000, 190_000, 340_000, 90_000, 420_000, 230_000, 560_000, 490_000, 650_000];

/// The rounds that a run has played.
#[derive(Clone, Copy, Default)]
pub(crate) struct Rounds {
    /// The number of the round after the last.
    pub(super) end: u64,
    /// The time at which the first began, in microseconds.
    pub(super) start_us: u64,
    /// Whether the program was seen to take snapshots, on which the kind of each round depends.
    pub(super) takes_snapshots: bool,
}

impl Rounds {
    /// Returns the longest wait for a leader in an excerpt. Without requests, it takes more heartbeats to recognise one.
    const fn max_wait_us(self) -> u64 {
        2 * self.start_us
    }
}

/// Some consecutive rounds of a run.
pub(crate) struct Excerpt {
    rounds: Range<u64>,
    /// How they begin. Without it, the excerpt repeats the original run exactly until its rounds end.
    opening: Option<Opening>,
}

/// The start of an excerpt, in place of the requests and rounds that preceded it.
#[derive(Clone, Copy)]
struct Opening {
    /// The longest wait for a leader, in microseconds.
    max_wait_us: u64,
    delay_us: u64,
    has_interference: bool,
    takes_snapshots: bool,
    /// The number of the original run's servers that are left out.
    omitted_servers: u64,
}

impl Excerpt {
    /// Returns the first `length` rounds of any run of the program that has played `known`.
    pub(crate) const fn first_rounds(length: u64, has_interference: bool, known: Rounds) -> Self {
        let opening = Opening {
            max_wait_us: known.max_wait_us(),
            delay_us: 0,
            has_interference,
            takes_snapshots: known.takes_snapshots,
            omitted_servers: 0,
        };
        Self { rounds: 0..length, opening: Some(opening) }
    }

    /// Returns whether everything but the rounds is left out.
    pub(super) const fn has_opening(&self) -> bool {
        self.opening.is_some()
    }

    /// Returns the number of the original run's servers that the excerpt's trial must lack.
    pub(crate) fn omitted_servers(&self) -> u64 {
        self.opening.map_or(0, |opening| opening.omitted_servers)
    }
}

/// A search for the simplest excerpt that still fails.
///
/// Damage may show only in a run's final reads, so bisection first finds the last round that is needed.
pub(crate) struct ExcerptSearch {
    /// The shortest prefix that is known to fail.
    failing: Rounds,
    /// The length of the longest prefix that is taken to pass.
    passing_end: u64,
    /// The untried lengths and openings, with the next one last.
    untried: Vec<(u64, Opening)>,
}

impl ExcerptSearch {
    /// Starts a search, which also tries a cluster without `spare_servers` of the servers.
    pub(crate) fn new(failing: Rounds, spare_servers: u64) -> Self {
        let max_wait_us = failing.max_wait_us();
        let (takes_snapshots, mut untried) = (failing.takes_snapshots, Vec::new());
        // The search may end at any time, so every length is tried before the next delay.
        for delay_us in DELAYS_US {
            for omitted_servers in (spare_servers > 0).then_some(spare_servers).into_iter().chain([0]) {
                for has_interference in [false, true] {
                    let opening =
                        Opening { max_wait_us, delay_us, has_interference, takes_snapshots, omitted_servers };
                    untried.extend(LENGTHS.map(|length| (length, opening)));
                }
            }
        }
        untried.reverse();
        Self { failing, passing_end: 0, untried }
    }

    /// Tests the next excerpt with `fails`. Returns `false` if there is none.
    pub(crate) fn advance(&mut self, fails: impl FnOnce(&Excerpt) -> bool) -> bool {
        let end = self.failing.end;
        if self.passing_end + 1 < end {
            let middle = self.passing_end.midpoint(end);
            match fails(&Excerpt { rounds: 0..middle, opening: None }) {
                true => self.failing.end = middle,
                false => self.passing_end = middle,
            }
            return true;
        }
        self.untried.retain(|(length, _)| *length <= end);
        let Some((length, opening)) = self.untried.pop() else { return false };
        if fails(&Excerpt { rounds: end - length..end, opening: Some(opening) }) {
            let complexity =
                |length: u64, it: Opening| (it.omitted_servers == 0, length, it.has_interference);
            self.untried.retain(|&(other, it)| complexity(other, it) < complexity(length, opening));
        }
        true
    }
}

impl Adversary<'_> {
    /// Waits until requests succeed. An excerpt with its own opening sends none, and only waits for any leader.
    pub(super) fn warm_up(&mut self, excerpt: Option<&Excerpt>) {
        match excerpt.and_then(|excerpt| excerpt.opening) {
            None => self.request_until(&|adversary| adversary.traffic.is_serving()),
            Some(Opening { max_wait_us, .. }) => {
                self.wait_for(max_wait_us, &mut |adversary, _| adversary.traffic.has_leader() == Some(true));
            }
        }
    }

    /// Prepares for the rounds of an excerpt, and returns their numbers.
    pub(super) fn begin_excerpt(&mut self, excerpt: &Excerpt) -> Range<u64> {
        if let Some(opening) = excerpt.opening {
            self.traffic.takes_snapshots = opening.takes_snapshots;
            if !opening.has_interference {
                self.end_interference();
            }
            self.wait(self.round_trip_us + opening.delay_us);
        }
        excerpt.rounds.clone()
    }

    /// Makes a round's choices independent of the rounds before it.
    pub(super) fn begin_round(&mut self, round: u64) {
        let seed = faultscope_sim::hash_parts(&[self.trial.seed, round], &[]);
        self.draws = RandomStream::new(seed, "round");
        self.interference.draws = Some(RandomStream::new(seed, "interference"));
    }
}
