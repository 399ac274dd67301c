//! Ranges of steps within a run.

use crate::run::session::Session;

/// An inclusive range of steps, such as the range covered by an export.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StepRange {
    /// The first step, at least 1.
    pub first: u64,
    /// The last step, inclusive.
    pub last: u64,
}

impl StepRange {
    /// Returns the simulated steps whose times are in `from_us..=until_us`.
    pub fn from_times(session: &Session, from_us: u64, until_us: u64) -> Self {
        let before = from_us.checked_sub(1).map_or(0, |before_us| session.run().steps_until(before_us));
        Self { first: before + 1, last: session.run().steps_until(until_us) }
    }

    /// Clamps the range to the simulated steps.
    pub fn clamp_to(self, session: &Session) -> Self {
        Self { first: self.first.max(1), last: self.last.min(session.len()) }
    }
}

impl From<u64> for StepRange {
    /// Returns the range `1..=last`.
    fn from(last: u64) -> Self {
        Self { first: 1, last }
    }
}
