//! Notes emitted by a replica, and the rules each one cites.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::operation::{Command, Operation};
use super::params::Rule;
use super::state::Value;
use super::version::{Tag, VersionVector};

/// An observable protocol event, emitted once it is durable. `version` and `value` are those after the event.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Note {
    /// The replica made an edit.
    Edited { operation: Operation, value: Value },
    /// Merging a received state changed the replica's own.
    Merged { from: NodeId, version: VersionVector, value: Value },
    /// Merging an update changed nothing. Gossip that changes nothing has no note.
    Unchanged { from: NodeId },
    /// The replica applied a received operation.
    Applied { tag: Tag, command: Command, value: Value },
    /// An operation arrived before one that happened before it.
    HeldBack { tag: Tag, waits_for: Tag },
    /// The replica ignored an operation that it had already applied.
    Duplicate { tag: Tag },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Edited { .. } => "edited",
            Self::Merged { .. } => "merged",
            Self::Unchanged { .. } => "unchanged",
            Self::Applied { .. } => "applied",
            Self::HeldBack { .. } => "held back",
            Self::Duplicate { .. } => "ignored duplicate",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Edited { .. } => cite![Rule::LocalUpdate],
            Self::Merged { .. } | Self::Unchanged { .. } => cite![Rule::Merge],
            Self::Applied { .. } => cite![Rule::Apply],
            Self::HeldBack { .. } => cite![Rule::CausalDelivery],
            Self::Duplicate { .. } => cite![Rule::Deduplicate],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Merged { .. } | Self::Applied { .. })
    }
}
