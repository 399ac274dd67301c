//! The result of one task, and the scoring rule.

use std::fmt;
use std::iter::Sum;

use faultscope_practice::Text;
use faultscope_program_check::FaultLevel;

use crate::strings;

/// A score, in steps of half a point.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Points {
    halves: u32,
}

impl Points {
    /// Creates a whole number of points.
    pub const fn whole(points: usize) -> Self {
        Self { halves: 2 * points as u32 }
    }

    /// Returns the value of a right answer in a zero-based attempt: one point in the first, and half in any other.
    pub const fn for_attempt(attempt: usize) -> Self {
        Self { halves: if attempt == 0 { 2 } else { 1 } }
    }

    /// Returns the number of points.
    pub fn as_f64(self) -> f64 {
        f64::from(self.halves) / 2.0
    }

    /// Returns the score as a percentage of `max`, rounded to the nearest whole number.
    pub fn percent_of(self, max: Self) -> u32 {
        (100 * self.halves + max.halves / 2) / max.halves.max(1)
    }
}

impl Sum for Points {
    fn sum<I: Iterator<Item = Self>>(points: I) -> Self {
        Self { halves: points.map(|points| points.halves).sum() }
    }
}

impl fmt::Display for Points {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.halves / 2, if self.halves.is_multiple_of(2) { "" } else { ".5" })
    }
}

/// How a task's latest attempt ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// There is no attempt.
    Unanswered,
    /// The answer is right.
    Right,
    /// The answer is wrong, or the student viewed the solution.
    Wrong,
    /// The attempt cannot be replayed: it comes from another student or another version of the site.
    Unverified,
}

/// The result of one task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// How the latest attempt ended.
    pub status: Status,
    /// The score.
    pub points: Points,
    /// The reason, in one line.
    pub reason: Text,
    /// The fault level and seed under which a program failed.
    pub failing_run: Option<(FaultLevel, u64)>,
}

impl Mark {
    pub(crate) const fn right(attempt: usize, reason: Text) -> Self {
        Self { status: Status::Right, points: Points::for_attempt(attempt), reason, failing_run: None }
    }

    pub(crate) const fn zero(status: Status, reason: Text) -> Self {
        Self { status, points: Points::whole(0), reason, failing_run: None }
    }

    pub(crate) fn mismatch() -> Self {
        Self::zero(Status::Unverified, faultscope_practice::text!(strings::MISMATCH))
    }
}

/// The grading of one task. Each call does a bounded part of it, and the last returns the mark.
pub(crate) type Job = Box<dyn FnMut() -> Option<Mark> + Send + Sync>;

pub(crate) fn finished(mark: Mark) -> Job {
    let mut mark = Some(mark);
    Box::new(move || mark.take())
}
