//! A moment in a run.

/// A cursor position within a run. Positions are ordered as playback visits them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CursorPosition {
    /// The number of steps before the cursor.
    pub step: u64,
    /// The virtual time in microseconds, at or after the last of those steps.
    pub now_us: u64,
}
