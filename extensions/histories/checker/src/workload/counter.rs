//! The checker of the `g-counter` and `pn-counter` workloads.

use std::ops::RangeInclusive;

use faultscope_core::collections::{VecMap, sort};

/// The number of ranges of sums that [`CounterChecker::check_final_reads`] may examine. Subset sum is NP-complete,
/// but the sums of small deltas merge into a few ranges.
const MAX_WORK: usize = 1 << 18;

/// The result of checking the final reads. Indices refer to the slice of reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Convergence {
    /// All reads are the same possible sum.
    Converged,
    /// This read is not the sum of all acknowledged additions and some of those with an unknown outcome.
    Impossible(usize),
    /// All reads are possible sums, but this one differs from the first.
    Diverged(usize),
    /// There are too many possible sums to list.
    Undecided,
}

/// The additions so far. Sums have 128 bits, so they cannot overflow.
#[derive(Clone, Debug, Default, Hash)]
pub struct CounterChecker {
    acknowledged: i128,
    /// The deltas of the additions that are pending or have an unknown outcome, by id.
    uncertain: VecMap<u64, i64>,
    /// The sums of the negative and of the positive deltas that have not failed.
    bounds: [i128; 2],
}

impl CounterChecker {
    /// Records a request to add `delta`. Its outcome is unknown until it is acknowledged or fails.
    pub fn invoke(&mut self, id: u64, delta: i64) {
        self.uncertain.insert(id, delta);
        self.bounds[usize::from(delta > 0)] += i128::from(delta);
    }

    /// Records that the operation `id` took effect. Does nothing unless it is an addition.
    pub fn acknowledge(&mut self, id: u64) {
        self.acknowledged += i128::from(self.uncertain.remove(&id).unwrap_or(0));
    }

    /// Records that the operation `id` will never take effect. Does nothing unless it is an addition.
    pub fn fail(&mut self, id: u64) {
        let delta = self.uncertain.remove(&id).unwrap_or(0);
        self.bounds[usize::from(delta > 0)] -= i128::from(delta);
    }

    /// Returns the sum of the acknowledged additions.
    pub fn acknowledged_sum(&self) -> i128 {
        self.acknowledged
    }

    /// Returns the range of a read, however stale, that counts no addition twice.
    pub fn bounds(&self) -> RangeInclusive<i128> {
        self.bounds[0]..=self.bounds[1]
    }

    /// Checks the values that the servers return once they have had time to converge.
    pub fn check_final_reads(&self, reads: &[i128]) -> Convergence {
        let Some(sums) = self.possible_sums() else { return Convergence::Undecided };
        let impossible = reads.iter().position(|read| {
            sums.get(sums.partition_point(|(_, max)| max < read)).is_none_or(|(min, _)| read < min)
        });
        match (impossible, reads.iter().position(|read| *read != reads[0])) {
            (Some(index), _) => Convergence::Impossible(index),
            (_, Some(index)) => Convergence::Diverged(index),
            _ => Convergence::Converged,
        }
    }

    /// Returns the possible final values as disjoint, ascending, inclusive ranges.
    fn possible_sums(&self) -> Option<Vec<(i128, i128)>> {
        let (mut sums, mut work) = (vec![(self.acknowledged, self.acknowledged)], MAX_WORK);
        for delta in self.uncertain.values().map(|delta| i128::from(*delta)) {
            work = work.checked_sub(sums.len())?;
            sums.extend(sums.clone().into_iter().map(|(min, max)| (min + delta, max + delta)));
            sort(&mut sums);
            sums.dedup_by(|next, kept| {
                let is_adjacent = next.0 <= kept.1 + 1;
                if is_adjacent {
                    kept.1 = kept.1.max(next.1);
                }
                is_adjacent
            });
        }
        Some(sums)
    }
}
