//! The messages, timers and replies of a replica.

use std::sync::Arc;

use serde::Serialize;

use super::operation::{Operation, Refusal};
use super::state::State;
use super::version::{Tag, VersionVector};

/// A message between replicas. State-based types use the first two, and operation-based types the others.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Message {
    /// The sender's state just after an edit.
    Update { state: State },
    /// The sender's state, sent periodically.
    Gossip { state: State },
    /// The sender's latest edit.
    Operation { operation: Operation },
    /// The sender's version, sent periodically. It acknowledges these operations and requests all others.
    Digest { version: VersionVector },
    /// The operations that a digest lacked, in causal order.
    #[message(reply)]
    Repair { operations: Vec<Arc<Operation>> },
}

/// A timer of a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// Start a round of anti-entropy.
    Sync,
    /// Make the next automatic edit.
    #[timer(name = "next edit")]
    Edit,
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "lowercase")]
pub enum Reply {
    /// The edit is durable on this replica.
    #[reply(ok)]
    Edited(Tag),
    /// The edit had no effect.
    #[reply(fail)]
    Refused(Refusal),
    /// The automatic edits have started or stopped.
    #[reply(ok)]
    Switched,
}
