//! The parameters of a clock, and the rules by which it advances.

use faultscope_core::{NodeId, params, rules};
use serde::Serialize;

use super::timestamp::{MAX_PROCESSES, Timestamp, Vector};

rules! {
    /// The rules of logical clocks.
    switchable {
        Increment = "increment",
        Maximum = "maximum",
        PersistClock = "persist-clock",
    }
    descriptive {
        PhysicalTime = "physical-time",
        MaximumOffset = "maximum-offset",
        CounterOverflow = "counter-overflow",
    }
}

/// The kind of clock that timestamps events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ClockKind {
    /// One counter.
    Lamport,
    /// One counter per process.
    Vector,
    /// The largest known physical time, and a counter.
    Hybrid,
    /// The physical clock alone.
    Wall,
}

/// What a hybrid clock does with a timestamp that is more than the maximum offset ahead of its physical clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum FuturePolicy {
    /// Adopts it.
    Accept,
    /// Reports an error, even if the timestamp is the clock's own.
    Refuse,
    /// Discards the message without an error. The process's own events continue.
    Ignore,
}

/// What a hybrid clock does when its counter would exceed the maximum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum OverflowPolicy {
    /// Adds a millisecond to the time and resets the counter.
    Carry,
    /// Reports an error.
    Refuse,
}

/// The reason why a hybrid clock issued no timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ClockError {
    /// The timestamp would exceed the maximum offset.
    TooFarAhead {
        /// Its lead over the physical clock, in milliseconds.
        ahead_ms: u64,
    },
    /// The counter would exceed its maximum.
    Overflow,
}

params! {
    /// Parameters shared by all processes.
    pub struct Params for Rule {
        /// The kind of clock.
        clock: ClockKind = ClockKind::Vector,
        /// Whether processes create events without being commanded to.
        is_automatic: bool = true,
        /// The half-open range of times between a process's automatic events, in microseconds.
        interval_us: (u64, u64) = (20_000, 60_000),
        /// How far a hybrid timestamp may be ahead of the physical clock, in microseconds.
        max_offset_us: u64 = 500_000,
        /// What happens beyond `max_offset_us`.
        future: FuturePolicy = FuturePolicy::Accept,
        /// The largest counter of a hybrid timestamp.
        max_counter: u32 = 65_535,
        /// What happens beyond `max_counter`.
        overflow: OverflowPolicy = OverflowPolicy::Carry,
    }
}

impl Params {
    /// Returns the value of a clock before its first event, in a system of that many `processes`.
    pub fn initial_timestamp(&self, processes: usize) -> Timestamp {
        let vector = Vector::new(&[0; MAX_PROCESSES][..processes.min(MAX_PROCESSES)]);
        match self.clock {
            ClockKind::Lamport => Timestamp::Lamport(0),
            ClockKind::Vector => Timestamp::Vector { lamport: 0, vector },
            ClockKind::Hybrid => Timestamp::Hybrid { time_ms: 0, counter: 0 },
            ClockKind::Wall => Timestamp::Wall(0),
        }
    }

    /// Returns the timestamp that follows `previous` at `process`, whose physical clock reads `wall_us`.
    /// `received` is the message's timestamp if the event is a receipt.
    ///
    /// # Errors
    /// Returns [`ClockError`] if a hybrid clock's policies forbid the timestamp.
    pub fn next_timestamp(
        &self,
        process: NodeId,
        previous: Timestamp,
        received: Option<Timestamp>,
        wall_us: i64,
    ) -> Result<Timestamp, ClockError> {
        let received = received.filter(|_| self.is_enabled(Rule::Maximum));
        let other = received.unwrap_or(previous);
        let increments = self.is_enabled(Rule::Increment);
        let lamport = previous.lamport().max(other.lamport()).unwrap_or(0) + u64::from(increments);
        Ok(match previous {
            Timestamp::Lamport(_) => Timestamp::Lamport(lamport),
            Timestamp::Vector { vector, .. } => {
                let merged = vector.merged(&other.vector().unwrap_or_default());
                Timestamp::Vector {
                    lamport,
                    vector: if increments { merged.incremented(process) } else { merged },
                }
            }
            Timestamp::Hybrid { time_ms, counter } => {
                let received = received.and_then(|timestamp| timestamp.hybrid());
                self.next_hybrid((time_ms, counter), received, wall_us.div_euclid(1000))?
            }
            Timestamp::Wall(_) => Timestamp::Wall(wall_us),
        })
    }

    /// Applies the rules of Kulkarni et al., whose cases amount to incrementing the larger pair unless the physical
    /// clock has passed it.
    fn next_hybrid(
        &self,
        previous: (i64, u32),
        received: Option<(i64, u32)>,
        wall_ms: i64,
    ) -> Result<Timestamp, ClockError> {
        // No event has the initial value, so it must not hold back a physical clock that reads less.
        let previous = if previous == (0, 0) && wall_ms < 0 { (i64::MIN, 0) } else { previous };
        let first_of = |time_ms| Timestamp::Hybrid { time_ms, counter: u32::from(time_ms == 0) };
        let (time_ms, counter) = previous.max(received.unwrap_or(previous));
        let checked_ms = match self.future {
            FuturePolicy::Accept => None,
            FuturePolicy::Refuse => Some(time_ms),
            FuturePolicy::Ignore => received.map(|(time_ms, _)| time_ms),
        };
        let ahead_ms = checked_ms.map_or(0, |time_ms| time_ms.max(wall_ms).abs_diff(wall_ms));
        if ahead_ms > self.max_offset_us / 1000 {
            Err(ClockError::TooFarAhead { ahead_ms })
        } else if wall_ms > time_ms {
            Ok(first_of(wall_ms))
        } else if counter < self.max_counter {
            Ok(Timestamp::Hybrid { time_ms, counter: counter + u32::from(self.is_enabled(Rule::Increment)) })
        } else if self.overflow == OverflowPolicy::Carry {
            Ok(first_of(time_ms + 1))
        } else {
            Err(ClockError::Overflow)
        }
    }
}
