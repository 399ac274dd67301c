//! Notes emitted by a replica, and the rules each one cites.

use faultscope_core::NodeId;
use serde::Serialize;

use super::operation::{Command, Operation};
use super::params::Rule;
use super::state::Value;
use super::version::{Tag, VersionVector};

/// An observable protocol event, emitted once it is durable. `version` and `value` are those after the event.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Note {
    /// The replica made an edit.
    #[note(cites(LocalUpdate))]
    Edited { operation: Operation, value: Value },
    /// Merging a received state changed the replica's own.
    #[note(decision, cites(Merge))]
    Merged { from: NodeId, version: VersionVector, value: Value },
    /// Merging an update changed nothing. Gossip that changes nothing has no note.
    #[note(cites(Merge))]
    Unchanged { from: NodeId },
    /// The replica applied a received operation.
    #[note(decision, cites(Apply))]
    Applied { tag: Tag, command: Command, value: Value },
    /// An operation arrived before one that happened before it.
    #[note(cites(CausalDelivery))]
    HeldBack { tag: Tag, waits_for: Tag },
    /// The replica ignored an operation that it had already applied.
    #[note(name = "ignored duplicate", cites(Deduplicate))]
    Duplicate { tag: Tag },
}
