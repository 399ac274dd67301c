//! Arithmetic on wall-clock readings.
//!
//! A reading is an `i64` in microseconds. A correct clock reads 0 when the run starts, so one that was set back may be
//! negative. Virtual times and durations are `u64`.

/// The largest magnitude of a reading, about 9,000 years. A sum of 31 readings cannot overflow.
pub const MAX_READING_US: i64 = 1 << 58;

/// Converts a virtual time or a duration to a signed one of at most [`MAX_READING_US`].
pub fn signed_us(time_us: u64) -> i64 {
    time_us.min(MAX_READING_US.unsigned_abs()).cast_signed()
}

/// Returns the time from one reading until another, or 0 if the second is not later.
pub const fn elapsed_us(from_us: i64, until_us: i64) -> u64 {
    if until_us > from_us { until_us.abs_diff(from_us) } else { 0 }
}
