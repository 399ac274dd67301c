//! The result of judging a stored run.

use crate::Value;
use crate::isolation::Dependency;
use crate::workload::transactions::Model;

/// The result of judging a stored run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Judgment {
    /// Anomalies that make the run invalid, at most one of each kind.
    pub anomalies: Vec<Anomaly>,
    /// Anomalies that Maelstrom accepts by default, at most one of each kind.
    pub warnings: Vec<Anomaly>,
    /// The reason why the run cannot pass even without an anomaly.
    pub obstacle: Option<Obstacle>,
    /// The line from which reads were assumed to be final, if the file has neither marks nor times.
    pub assumed_final_line: Option<u64>,
}

impl Judgment {
    /// Returns whether the run is valid, or `None` if that is unknown.
    pub fn is_valid(&self) -> Option<bool> {
        if self.anomalies.is_empty() { self.obstacle.is_none().then_some(true) } else { Some(false) }
    }

    pub(super) fn reject(&mut self, anomaly: Anomaly) {
        anomaly.add_to(&mut self.anomalies);
    }

    pub(super) fn warn(&mut self, anomaly: Anomaly) {
        anomaly.add_to(&mut self.warnings);
    }

    /// Records an impossible read that Maelstrom overlooks. The two weakest models are defined only by the phenomena
    /// that they forbid, so under them it is a warning.
    pub(super) fn add_invalid_read(&mut self, anomaly: Anomaly, model: Model) {
        if model >= Model::SnapshotIsolation { self.reject(anomaly) } else { self.warn(anomaly) }
    }
}

/// A reason why a run without anomalies is not known to be valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// The history ends before the run does.
    Truncated,
    /// No operation with this function succeeded.
    NoSuccess(&'static str),
    /// The final reads or polls are missing.
    NoFinalReads,
    /// No successful read of the same object begins after the addition on this line.
    Unread(u64),
    /// The final read on this line did not succeed.
    FailedFinalRead(u64),
    /// The successful poll on this line has no result, as the final polls in Maelstrom's `history.edn` do not.
    OmittedResult(u64),
    /// The checker reached its limit on work.
    TooLarge,
}

impl Obstacle {
    /// Returns the name in JSON.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Truncated => "truncated",
            Self::NoSuccess(_) => "no-success",
            Self::NoFinalReads | Self::Unread(_) => "no-final-reads",
            Self::FailedFinalRead(_) => "failed-final-read",
            Self::OmittedResult(_) => "omitted-result",
            Self::TooLarge => "too-large",
        }
    }
}

/// Something that a correct system does not do, and the operations that show it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Anomaly {
    /// What is wrong.
    pub kind: AnomalyKind,
    /// The indices of the operations.
    pub operations: Vec<usize>,
    /// The values that the kind's documentation names.
    pub details: Vec<(&'static str, Value)>,
    /// In a cycle, why each operation precedes the next: a dependency on a key, or else real-time order.
    pub cycle: Vec<Option<(Dependency, Value)>>,
    /// Whether the cycle has writes whose order no read shows, but whose opposite order also violates the model.
    pub is_inferred: bool,
}

impl Anomaly {
    pub(super) fn new(kind: AnomalyKind, operations: &[usize]) -> Self {
        Self {
            kind,
            operations: operations.to_vec(),
            details: Vec::new(),
            cycle: Vec::new(),
            is_inferred: false,
        }
    }

    pub(super) fn with(mut self, name: &'static str, value: Value) -> Self {
        self.details.push((name, value));
        self
    }

    fn add_to(self, anomalies: &mut Vec<Self>) {
        if anomalies.iter().all(|other| other.kind != self.kind) {
            anomalies.push(self);
        }
    }
}

/// The kinds of [`Anomaly`]. Words in code font name its details.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnomalyKind {
    /// A request did not succeed.
    Unavailable,
    /// A reply has `value` instead of the `payload` of its request.
    WrongEcho,
    /// An `id` was generated twice.
    DuplicateId,
    /// A final read lacks `count` acknowledged elements, the first of which is `value`.
    LostElement,
    /// A read has a `value` that nobody had added.
    UnexpectedElement,
    /// A read has a `value` whose addition failed.
    FailedElement,
    /// A read has a `value` twice.
    DuplicateElement,
    /// A counter's `value` is not from `min` to `max`, the range of the additions so far.
    OutOfBounds,
    /// A final `value` is not the acknowledged `sum` plus some additions of unknown outcome.
    ImpossibleSum,
    /// Two final reads of a counter returned `other_value` and `value`.
    Diverged,
    /// A read of `key` returned a `value` that nobody wrote.
    GarbageRead,
    /// A read of `key` returned a `value` whose write failed.
    AbortedRead,
    /// An `offset` of `key` holds both `value` and `other_value`.
    InconsistentOffsets,
    /// A `value` of `key` is at both `offset` and `other_offset`.
    DuplicateMessage,
    /// A producer's send to `key` got an `offset` below its earlier `other_offset`.
    NonmonotonicSend,
    /// A consumer of `key` received an `offset` that is not above its earlier `other_offset`.
    NonmonotonicPoll,
    /// A consumer of `key` skipped `other_offset`, which holds `other_value`, to reach `offset`.
    PollSkip,
    /// A `value` that was acknowledged at an `offset` of `key` was never polled, although the later `other_offset` was.
    LostWrite,
    /// No poll reached a `value` that was acknowledged at an `offset` of `key`.
    Unseen,
    /// A reply does not have the reads and writes of its `request`.
    AlteredTransaction,
    /// A read of `key` returned a `value` that its writer later replaced with `other_value`.
    IntermediateRead,
    /// A read of `key` returned a `value` that contradicts the `other_value` in its own transaction.
    InternalRead,
    /// Two transactions read the same `value` of `key` and both overwrote it.
    LostUpdate,
    /// Two reads of the list `key` have `value` and `other_value` at the same position.
    IncompatibleOrder,
    /// The list `key` has `value`, but not after `other_value`, which the same transaction appended first.
    MisplacedAppend,
    /// Transactions form a cycle with this name, such as `G1c`.
    Cycle(&'static str),
}

impl AnomalyKind {
    /// Returns the name in reports.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Unavailable => "unavailable",
            Self::WrongEcho => "wrong-echo",
            Self::DuplicateId => "duplicate-id",
            Self::LostElement => "lost-element",
            Self::UnexpectedElement => "unexpected-element",
            Self::FailedElement => "failed-element",
            Self::DuplicateElement => "duplicate-element",
            Self::OutOfBounds => "out-of-bounds",
            Self::ImpossibleSum => "impossible-sum",
            Self::Diverged => "diverged",
            Self::GarbageRead => "garbage-read",
            Self::AbortedRead => "G1a",
            Self::InconsistentOffsets => "inconsistent-offsets",
            Self::DuplicateMessage => "duplicate",
            Self::NonmonotonicSend => "nonmonotonic-send",
            Self::NonmonotonicPoll => "nonmonotonic-poll",
            Self::PollSkip => "poll-skip",
            Self::LostWrite => "lost-write",
            Self::Unseen => "unseen",
            Self::AlteredTransaction => "altered-transaction",
            Self::IntermediateRead => "G1b",
            Self::InternalRead => "internal",
            Self::LostUpdate => "lost-update",
            Self::IncompatibleOrder => "incompatible-order",
            Self::MisplacedAppend => "misplaced-append",
            Self::Cycle(name) => name,
        }
    }
}
