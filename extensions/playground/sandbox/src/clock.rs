//! The wall clock and the monotonic clock that a program sees.

/// A reading of a node's wall clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ClockReading {
    /// The time in microseconds, which is negative if the clock was set back far enough.
    pub wall_us: i64,
    /// The part of `wall_us` that comes from setting the clock.
    pub offset_us: i64,
}

impl From<u64> for ClockReading {
    /// Returns the reading of a clock that was never set.
    fn from(now_us: u64) -> Self {
        Self { wall_us: now_us.try_into().unwrap_or(i64::MAX), offset_us: 0 }
    }
}

impl ClockReading {
    /// Returns the monotonic time in microseconds, which setting the wall clock does not affect.
    pub(crate) fn monotonic_us(self) -> u64 {
        self.wall_us.saturating_sub(self.offset_us).try_into().unwrap_or(0)
    }
}
