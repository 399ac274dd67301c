//! The ways in which a binary can fail. A program for Node.js shares those that concern its output and its exit.

/// Why a binary stopped. The text is part of a run's fingerprint, so it does not depend on the engine.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, thiserror::Error)]
pub enum Stop {
    /// A panic or fatal error of the language's runtime, with its message and, if known, `(file:line)`.
    #[error("panic: “{0}”")]
    Panic(String),
    /// The program exited with this status. The text is the last line that it logged in that step, or is empty.
    #[error("exit status {0}")]
    Exit(u32, String),
    /// All goroutines wait for each other.
    #[error("deadlock")]
    Deadlock,
    /// The program gave up because it could not start a thread.
    #[error("cannot start a thread")]
    Thread,
    /// The program gave up, with this message, because it could not use a file or the network.
    #[error("no files or network")]
    FileOrNetwork(String),
    /// This line of standard output is not a JSON object.
    #[error("output is not JSON")]
    NotJson(String),
    /// This line of standard output lacks a valid `src`, `dest` or `body`.
    #[error("output is not a message")]
    NotMessage(String),
    /// The program reached the limit on computation for an input without waiting.
    #[error("busy loop")]
    BusyLoop,
    /// Go's runtime kept yielding instead of waiting.
    #[error("the runtime never waits")]
    Spinning,
    /// The memory would exceed [`faultscope_wasi::MAX_MEMORY_BYTES`].
    #[error("out of memory")]
    OutOfMemory,
    /// One step's output, or one line, is too long.
    #[error("too much output")]
    TooMuchOutput,
    /// Calls are nested too deeply.
    #[error("stack overflow")]
    StackOverflow,
    /// The module trapped without a panic. The text is as for [`Stop::Exit`].
    #[error("WebAssembly trap")]
    Trap(String),
    /// The binary is no longer loaded, or the engine could not create an instance.
    #[error("cannot start the program")]
    Unavailable,
    /// This body of a message to the simulator has an unknown type, or lacks a valid field.
    #[error("invalid message to faultscope")]
    InvalidReport(String),
}
