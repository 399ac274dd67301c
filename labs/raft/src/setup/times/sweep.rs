//! Finds who wins term 1 for every timeout in one server's range.
//!
//! While each server gets its inputs in the same order, every time is a linear function of that timeout. The timeouts with one
//! order therefore form an interval, and bisection finds every boundary to the microsecond, however narrow the interval.
//!
//! For `100-300`, the search runs 100 and 300. If their orders differ, it runs 200, and compares that with 100 first. It thus
//! moves from low to high, and starts a new [`Interval`] wherever the winner changes.

use std::ops::RangeInclusive;
use std::rc::Rc;

use faultscope_practice::Text;

use super::cluster::{Cluster, Extent};
use super::race::Race;

/// The number of runs in one slice of the work.
const RUNS_PER_SLICE: usize = 8;

/// A timeout, and the run of term 1 with it.
#[derive(Clone)]
struct Sample {
    timeout_us: u64,
    race: Rc<Race>,
}

/// Timeouts with one winner.
#[derive(Clone)]
pub(super) struct Interval {
    /// In microseconds. Each end but those of the whole range belongs to the neighbour too.
    pub(super) timeouts_us: RangeInclusive<u64>,
    /// The winner's row, unless nobody wins term 1.
    pub(super) winner: Option<usize>,
}

/// A search from the low end of a range to the high one.
#[derive(Clone)]
pub(super) struct Sweep {
    /// The timeout up to which the winners are known.
    reached: Sample,
    /// The higher timeouts that have been run, the lowest last.
    ahead: Vec<Sample>,
    intervals: Vec<Interval>,
}

impl Sweep {
    pub(super) fn new(cluster: &Cluster, range_us: RangeInclusive<u64>) -> Result<Self, Text> {
        let reached = sample(cluster, *range_us.start())?;
        let first = Interval {
            timeouts_us: reached.timeout_us..=reached.timeout_us,
            winner: reached.race.first_winner(),
        };
        Ok(Self { reached, ahead: vec![sample(cluster, *range_us.end())?], intervals: vec![first] })
    }

    /// Returns the intervals in order, once the search has ended.
    pub(super) fn intervals(&self) -> Option<&[Interval]> {
        self.ahead.is_empty().then_some(&self.intervals)
    }

    /// Does a slice of the work.
    pub(super) fn resume(&mut self, cluster: &Cluster) -> Result<(), Text> {
        let mut runs = 0;
        while let Some(next) = self.ahead.pop() {
            let is_adjacent = next.timeout_us - self.reached.timeout_us <= 1;
            if is_adjacent || next.race.has_same_order(&self.reached.race) {
                self.extend_to(&next);
                self.reached = next;
                continue;
            }
            let middle_us = self.reached.timeout_us.midpoint(next.timeout_us);
            self.ahead.push(next);
            self.ahead.push(sample(cluster, middle_us)?);
            runs += 1;
            if runs == RUNS_PER_SLICE {
                break;
            }
        }
        Ok(())
    }

    /// Extends the intervals to a sample, before which the winner cannot change unnoticed.
    fn extend_to(&mut self, Sample { timeout_us, race }: &Sample) {
        let winner = race.first_winner();
        if self.intervals.last().is_some_and(|last| last.winner != winner) {
            // If the winner changes between 139,999 and 140,000 µs, the boundary is the rounder number: events coincide
            // there, so it is a sum of typed times.
            let reached_us = self.reached.timeout_us;
            let boundary_us = if reached_us.is_multiple_of(10) { reached_us } else { *timeout_us };
            self.change_winner(boundary_us, winner);
        }
        if let Some(last) = self.intervals.last_mut() {
            last.timeouts_us = *last.timeouts_us.start()..=*timeout_us;
        }
        // As in `change_winner`, an interval of one instant is dropped at the high end of the range.
        if self.ahead.is_empty() && self.intervals.len() > 1 {
            self.intervals.pop_if(|last| last.timeouts_us.start() == timeout_us);
        }
    }

    /// Ends the last interval at `boundary_us`, and continues with one for `winner`.
    fn change_winner(&mut self, boundary_us: u64, winner: Option<usize>) {
        let Some(last) = self.intervals.last_mut() else { return };
        let start_us = *last.timeouts_us.start();
        last.timeouts_us = start_us..=boundary_us;
        // An interval of one instant is dropped, because its winner depends on how the simulator orders simultaneous events.
        if start_us == boundary_us {
            self.intervals.pop();
        }
        // The interval before a dropped one may have the same winner, and then continues.
        if self.intervals.last().is_none_or(|last| last.winner != winner) {
            self.intervals.push(Interval { timeouts_us: boundary_us..=boundary_us, winner });
        }
    }
}

fn sample(cluster: &Cluster, timeout_us: u64) -> Result<Sample, Text> {
    Ok(Sample { timeout_us, race: Rc::new(cluster.race(timeout_us, Extent::FirstTerm)?) })
}
