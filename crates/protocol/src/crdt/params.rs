//! The data types, rules and parameters of a replica.

use faultscope_core::{DisabledRules, params, rules};

use super::version::Timestamp;

/// The number of its own operations that a replica keeps for others that lack them. It then refuses further edits.
/// State-based types have no such limit.
pub const WINDOW: usize = 32;

/// The number of characters at which a replica refuses to insert. Concurrent insertions can exceed it.
pub const MAX_TEXT_LENGTH: usize = 16;

rules! {
    /// The rules of replicated data types.
    switchable {
        AntiEntropy = "anti-entropy",
        Tombstones = "tombstones",
        CausalDelivery = "causal-delivery",
        Deduplicate = "deduplicate",
        TieBreak = "tie-break",
        ReplicaEntries = "replica-entries",
        CharacterIds = "character-ids",
    }
    descriptive {
        LocalUpdate = "local-update",
        Merge = "merge",
        Apply = "apply",
    }
}

/// The interface of a data type, which determines the commands that it accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Add and remove.
    Set,
    /// Increment and decrement.
    Counter,
    /// Set.
    Register,
    /// Insert and delete.
    Text,
}

/// A data type and its way of resolving conflicts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum DataType {
    /// An observed-remove set: a remove turns the tags that it has seen into tombstones.
    OrSet,
    /// An operation-based observed-remove set. Causal delivery makes tombstones unnecessary.
    OrSetOperations,
    /// A set in which a removed item can never be added again.
    TwoPhaseSet,
    /// A plain set. A version replaces those that it descends from, and concurrent versions merge by union.
    Union,
    /// A plain set. The version with the latest edit replaces the other.
    NewestList,
    /// A PN-Counter, which counts each replica's increments and decrements separately.
    Counter,
    /// One number, merged by maximum.
    MaxCounter,
    /// One number, merged by addition.
    SumCounter,
    /// A last-writer-wins register.
    LwwRegister,
    /// A multi-value register, which keeps all concurrent writes.
    MvRegister,
    /// A replicated growable array (RGA): an insertion names the character that it follows.
    Text,
    /// Text whose operations name an index, which a concurrent edit may shift.
    TextByIndex,
    /// Text in which a character's position is halfway between those of its neighbours.
    TextByHalving,
}

impl DataType {
    /// Returns the type's interface.
    pub const fn kind(self) -> Kind {
        match self {
            Self::OrSet | Self::OrSetOperations | Self::TwoPhaseSet | Self::Union | Self::NewestList => {
                Kind::Set
            }
            Self::Counter | Self::MaxCounter | Self::SumCounter => Kind::Counter,
            Self::LwwRegister | Self::MvRegister => Kind::Register,
            Self::Text | Self::TextByIndex | Self::TextByHalving => Kind::Text,
        }
    }

    /// Returns the type that remains without `rules`, some of which determine what a replica stores.
    #[must_use]
    pub const fn without(self, rules: DisabledRules) -> Self {
        match self {
            Self::Counter if !rules.is_enabled(Rule::ReplicaEntries as u8) => Self::MaxCounter,
            Self::Text if !rules.is_enabled(Rule::CharacterIds as u8) => Self::TextByIndex,
            _ => self,
        }
    }

    /// Returns whether replicas exchange operations instead of states.
    pub const fn is_operation_based(self) -> bool {
        matches!(self, Self::OrSetOperations) || matches!(self.kind(), Kind::Text)
    }
}

params! {
    /// Parameters shared by all replicas. Durations are in microseconds on the local clock.
    pub struct Params for Rule {
        /// The replicated data type, after [`DataType::without`].
        data_type: DataType = DataType::OrSet,
        /// Whether a timestamp is at least the wall-clock time in milliseconds. Otherwise it is a Lamport timestamp.
        uses_wall_clock: bool = false,
        /// Whether replicas edit without a command.
        is_automatic: bool = true,
        /// The half-open range of times between a replica's automatic edits.
        interval_us: (u64, u64) = (200_000, 600_000),
        /// The time between a replica's rounds of anti-entropy.
        sync_us: u64 = 150_000,
    }
}

impl Params {
    /// Returns the default parameters for `data_type`.
    pub const fn new(data_type: DataType) -> Self {
        Self { data_type, uses_wall_clock: matches!(data_type, DataType::NewestList), ..Self::DEFAULT }
    }

    /// Returns whether `first` wins against `second`. Without the tie-break, neither of two equal times does.
    pub(super) fn is_later(&self, first: Timestamp, second: Timestamp) -> bool {
        if self.is_enabled(Rule::TieBreak) { first > second } else { first.time > second.time }
    }
}
