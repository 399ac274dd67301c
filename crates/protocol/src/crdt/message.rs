//! The messages, timers and replies of a replica.

use std::sync::Arc;

use faultscope_core::Outcome;
use serde::Serialize;
use strum::IntoStaticStr;

use super::operation::{Operation, Refusal};
use super::state::State;
use super::version::{Tag, VersionVector};

/// A message between replicas. State-based types use the first two, and operation-based types the others.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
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
    Repair { operations: Vec<Arc<Operation>> },
}

impl faultscope_core::Message for Message {
    fn name(&self) -> &'static str {
        self.into()
    }

    fn is_reply(&self) -> bool {
        matches!(self, Self::Repair { .. })
    }
}

/// A timer of a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Timer {
    /// Start a round of anti-entropy.
    Sync,
    /// Make the next automatic edit.
    Edit,
}

impl faultscope_core::Timer for Timer {
    fn name(&self) -> &'static str {
        match self {
            Self::Sync => "sync",
            Self::Edit => "next edit",
        }
    }
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Reply {
    /// The edit is durable on this replica.
    Edited(Tag),
    /// The edit had no effect.
    Refused(Refusal),
    /// The automatic edits have started or stopped.
    Switched,
}

impl faultscope_core::Reply for Reply {
    fn outcome(&self) -> Outcome {
        match self {
            Self::Edited(_) | Self::Switched => Outcome::Ok,
            Self::Refused(_) => Outcome::Fail,
        }
    }
}
