//! An adjustable wall clock, and the arithmetic of one NTP exchange.

use faultscope_core::Shaped;
use serde::Serialize;

/// The rate at which a clock is slewed, in parts per million.
pub const SLEW_PPM: i64 = 500;

/// Returns `ppm` parts per million of a duration, rounded towards zero.
fn scale_us(duration_us: i64, ppm: i64) -> i64 {
    duration_us / 1_000_000 * ppm + duration_us % 1_000_000 * ppm / 1_000_000
}

/// A node's clocks, as functions of its hardware counter, [`faultscope_core::Effects::now_us`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Clock {
    /// The oscillator's frequency error in parts per million; positive is fast.
    pub drift_ppm: i64,
    offset_us: i64,
    slew_us: i64,
    adjusted_at_us: i64,
}

impl Clock {
    /// Creates a clock that reads `offset_us` when the counter is 0.
    pub fn new(offset_us: i64, drift_ppm: i64) -> Self {
        Self { drift_ppm, offset_us, ..Self::default() }
    }

    /// Reads the monotonic clock, which drifts but is never adjusted.
    pub fn monotonic_us(self, counter_us: i64) -> i64 {
        counter_us + scale_us(counter_us, self.drift_ppm)
    }

    /// Reads the wall clock.
    pub fn wall_us(self, counter_us: i64) -> i64 {
        self.monotonic_us(counter_us) + self.offset_us - self.remaining_slew_us(counter_us)
    }

    /// Returns the part of the latest slew that has yet to be applied.
    pub fn remaining_slew_us(self, counter_us: i64) -> i64 {
        let elapsed_us = self.monotonic_us(counter_us) - self.monotonic_us(self.adjusted_at_us);
        let limit_us = scale_us(elapsed_us.max(0), SLEW_PPM);
        self.slew_us - self.slew_us.clamp(-limit_us, limit_us)
    }

    /// Abandons any slew in progress, and moves the wall clock by `step_us` at once and by `slew_us` gradually.
    pub(super) fn adjust(&mut self, counter_us: i64, step_us: i64, slew_us: i64) {
        self.offset_us += step_us + slew_us - self.remaining_slew_us(counter_us);
        self.slew_us = slew_us;
        self.adjusted_at_us = counter_us;
    }
}

/// The four timestamps of an exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
pub struct Sample {
    /// When the request was sent, by the client's clock.
    pub t1_us: i64,
    /// When the request was received, by the server's clock.
    pub t2_us: i64,
    /// When the reply was sent, by the server's clock.
    pub t3_us: i64,
    /// When the reply was received, by the client's clock.
    pub t4_us: i64,
}

impl Sample {
    /// Returns the round-trip delay δ, which excludes the server's processing time.
    pub fn delay_us(self) -> i64 {
        (self.t4_us - self.t1_us) - (self.t3_us - self.t2_us)
    }

    /// Returns the estimate θ of how far the server is ahead. The reply is assumed to have taken δ/2 if
    /// `compensates_delay` is set, and otherwise no time.
    pub fn offset_us(self, compensates_delay: bool) -> i64 {
        self.t3_us - self.t4_us + if compensates_delay { self.delay_us() / 2 } else { 0 }
    }
}
