//! A deterministic sequence of random draws for generating trials and questions.

use std::ops::Range;

use faultscope_sim::KeyedRandom;

/// The random stream of one seed and purpose.
pub struct RandomStream {
    seed: u64,
    purpose: &'static str,
    count: u64,
}

impl RandomStream {
    /// Creates a stream that is independent of those for other purposes.
    pub const fn new(seed: u64, purpose: &'static str) -> Self {
        Self { seed, purpose, count: 0 }
    }

    /// Returns a uniform value in `range`, or its start if it is empty.
    pub fn in_range(&mut self, range: Range<u64>) -> u64 {
        self.count += 1;
        KeyedRandom::new(self.seed, self.purpose, 0, self.count).in_range(&range)
    }

    /// Returns a value in `range` such that each power of two is about equally likely.
    pub fn log_uniform(&mut self, range: Range<u64>) -> u64 {
        let start = range.start.max(1);
        let doublings = (range.end.saturating_sub(1) / start).max(1).ilog2();
        let low = start << self.in_range(0..u64::from(doublings) + 1);
        self.in_range(low..range.end.min(low.saturating_mul(2)))
    }

    /// Returns `true` with probability `1 / count`.
    pub fn one_in(&mut self, count: u64) -> bool {
        self.in_range(0..count) == 0
    }

    /// Returns a uniformly chosen item, or `None` if there are none.
    pub fn choose<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        items.get(self.in_range(0..items.len() as u64) as usize).cloned()
    }
}
