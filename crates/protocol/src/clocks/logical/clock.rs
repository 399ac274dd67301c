//! The parameters of a clock, and the rules by which it advances.

use faultscope_core::{DisabledRules, NodeId, rules};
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum OverflowPolicy {
    /// Adds a millisecond to the time and resets the counter.
    Carry,
    /// Reports an error.
    Refuse,
}

/// The reason why a hybrid clock issued no timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ClockError {
    /// The timestamp would exceed the maximum offset.
    TooFarAhead {
        /// Its lead over the physical clock, in milliseconds.
        ahead_ms: u64,
    },
    /// The counter would exceed its maximum.
    Overflow,
}

/// Parameters shared by all processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Params {
    /// The kind of clock.
    pub clock: ClockKind,
    /// The disabled rules.
    pub without: DisabledRules,
    /// Whether processes create events without being commanded to.
    pub is_automatic: bool,
    /// The half-open range of times between a process's automatic events, in microseconds.
    pub interval_us: (u64, u64),
    /// How far a hybrid timestamp may be ahead of the physical clock, in microseconds.
    pub max_offset_us: u64,
    /// What happens beyond `max_offset_us`.
    pub future: FuturePolicy,
    /// The largest counter of a hybrid timestamp.
    pub max_counter: u32,
    /// What happens beyond `max_counter`.
    pub overflow: OverflowPolicy,
}

impl Default for Params {
    fn default() -> Self {
        Self::DEFAULT
    }
}

impl Params {
    /// The default parameters, from which the lab's settings take their defaults.
    pub const DEFAULT: Self = Self {
        clock: ClockKind::Vector,
        without: DisabledRules(0),
        is_automatic: true,
        interval_us: (20_000, 60_000),
        max_offset_us: 500_000,
        future: FuturePolicy::Accept,
        max_counter: 65_535,
        overflow: OverflowPolicy::Carry,
    };

    /// Returns whether `rule` is enabled.
    pub const fn is_enabled(&self, rule: Rule) -> bool {
        self.without.is_enabled(rule as u8)
    }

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
        wall_us: u64,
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
                let received = received.and_then(|timestamp| timestamp.hybrid()).unwrap_or_default();
                self.next_hybrid((time_ms, counter), received, wall_us / 1000)?
            }
            Timestamp::Wall(_) => Timestamp::Wall(wall_us),
        })
    }

    /// Applies the rules of Kulkarni et al., whose cases amount to incrementing the larger pair unless the physical
    /// clock has passed it.
    fn next_hybrid(
        &self,
        previous: (u64, u32),
        received: (u64, u32),
        wall_ms: u64,
    ) -> Result<Timestamp, ClockError> {
        let (time_ms, counter) = previous.max(received);
        let ahead_ms = match self.future {
            FuturePolicy::Accept => 0,
            FuturePolicy::Refuse => time_ms.saturating_sub(wall_ms),
            FuturePolicy::Ignore => received.0.saturating_sub(wall_ms),
        };
        if ahead_ms > self.max_offset_us / 1000 {
            Err(ClockError::TooFarAhead { ahead_ms })
        } else if wall_ms > time_ms {
            Ok(Timestamp::Hybrid { time_ms: wall_ms, counter: 0 })
        } else if counter < self.max_counter {
            Ok(Timestamp::Hybrid { time_ms, counter: counter + u32::from(self.is_enabled(Rule::Increment)) })
        } else if self.overflow == OverflowPolicy::Carry {
            Ok(Timestamp::Hybrid { time_ms: time_ms + 1, counter: 0 })
        } else {
            Err(ClockError::Overflow)
        }
    }
}
