//! The outcome of running a program, which the host and the engines both report.

/// Why a run ended. Every state except [`Blocked`](Self::Blocked) is final.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// The program is waiting for input or for time to pass.
    Blocked {
        /// When the wait ends without input. It is later than the time of the run.
        wake_at_us: Option<u64>,
    },
    /// The program exited with this status. A Go program exits with 2 after a panic.
    Exited(u32),
    /// The program used all its fuel.
    OutOfFuel,
    /// The program used all its fuel while yielding to other threads, as Go's runtime does after `signal.Notify`.
    Spinning,
    /// The program needed more than [`MAX_MEMORY_BYTES`](crate::MAX_MEMORY_BYTES), or than the system could provide.
    OutOfMemory,
    /// The program wrote more than [`MAX_OUTPUT_BYTES`](crate::MAX_OUTPUT_BYTES).
    TooMuchOutput,
    /// The program nested its calls too deeply.
    StackOverflow,
    /// An instruction trapped. A Rust program traps after a panic.
    Trapped,
}
