//! The reasons why a text cannot be checked.

use crate::Value;

/// The number of characters of the input that an error quotes.
const EXCERPT_CHARS: usize = 40;

/// A reason why a text cannot be checked.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {kind}")]
pub struct ReadError {
    /// The line, counted from 1.
    pub line: u64,
    /// The cause.
    pub kind: ReadErrorKind,
}

/// The kinds of [`ReadError`]. Strings are short excerpts of the input.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadErrorKind {
    /// There is no client operation. The error's line number is meaningless.
    #[error("no client operations")]
    Empty,
    /// The text is not valid EDN or JSON.
    #[error("invalid EDN or JSON: {0}")]
    Syntax(String),
    /// The entry or list that starts on this line is never closed.
    #[error("unclosed entry or list")]
    Unclosed,
    /// The entry that starts on this line has more than 127 levels of nesting.
    #[error("nested too deeply")]
    TooDeep,
    /// The entry or line is not an operation.
    #[error("not an operation: {0}")]
    NotAnOperation(String),
    /// This operation follows text that is neither a timestamp nor one of Jepsen's loggers.
    #[error("unknown text before the operation {0}")]
    Prefix(String),
    /// This field is missing or has an impossible value.
    #[error("missing or invalid field `{0}`")]
    Field(&'static str),
    /// There is no field `key`, but this one seems to hold the key.
    #[error("the field `{0}` should be named `key`")]
    KeyName(&'static str),
    /// The text is a checker's report, such as Jepsen's `results.edn`.
    #[error("a checker's results, not a history")]
    Results,
    /// The operation is a transaction, but not one of `txn-rw-register` or `txn-list-append`.
    #[error("a transaction")]
    Transaction,
    /// The operation has a key, but its workload is checked only as a whole.
    #[error("independent keys")]
    IndependentKeys,
    /// Reads return collections such as this one, although none is ever written.
    #[error("not a register: a read returns {0}")]
    NotARegister(String),
    /// This JSON number is too large to be compared exactly.
    #[error("inexact number {0}")]
    Inexact(String),
    /// The given initial value is malformed or does not suit the history. The error's line number is meaningless.
    #[error("invalid initial value {0}")]
    Initial(String),
    /// This function does not belong to a supported workload, or not to that of the earlier operations.
    #[error("unsupported function {0}")]
    Unsupported(String),
    /// This value has the wrong shape for its function or for the rest of the history.
    #[error("unexpected value {0}")]
    Value(String),
    /// This value cannot occur in the detected workload.
    #[error("unexpected value {0} for the workload")]
    WorkloadValue(String),
    /// A process completes an operation that it has not invoked.
    #[error("completion without an invocation")]
    NotInvoked,
    /// A process invokes an operation while its operation on this line is open.
    #[error("the process's operation on line {0} is still open")]
    StillOpen(u64),
    /// A completion differs in function, key or argument from its invocation on this line.
    #[error("the completion does not match its invocation on line {0}")]
    Mismatch(u64),
}

impl ReadErrorKind {
    pub(crate) fn value(value: &Value) -> Self {
        Self::Value(excerpt(&value.to_string()))
    }

    pub(crate) fn workload_value(value: &Value) -> Self {
        Self::WorkloadValue(excerpt(&value.to_string()))
    }

    pub(crate) fn at(self, line: u64) -> ReadError {
        ReadError { line, kind: self }
    }
}

pub(crate) fn excerpt(text: &str) -> String {
    let line = text.trim_start().lines().next().unwrap_or_default();
    let mut chars = line.chars().map(|ch| if ch.is_control() { ' ' } else { ch });
    let head: String = chars.by_ref().take(EXCERPT_CHARS).collect();
    if chars.next().is_some() { head + "…" } else { head }
}
