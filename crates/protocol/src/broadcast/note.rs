//! Notes emitted by broadcast, and the rules each one cites.

use faultscope_core::{CitedRules, cite};
use serde::Serialize;

use super::message::BroadcastId;
use super::params::Rule;

/// What a message in the hold-back queue waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Dependency {
    /// The delivery of this message.
    Message(BroadcastId),
    /// The delivery of the message at this position of the sequencer's order.
    Position(u32),
    /// Its own position from the sequencer, or its final ISIS priority.
    Number,
    /// A majority of processes to relay it.
    Majority,
}

/// An observable protocol event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Note {
    /// The process broadcast a new message.
    Broadcast { id: BroadcastId },
    /// A message entered the hold-back queue and cannot be delivered yet.
    HeldBack { id: BroadcastId, waits_for: Dependency },
    /// The process delivered a message to the application.
    Delivered { id: BroadcastId },
    /// The process resent an unacknowledged message.
    Retransmitted { id: BroadcastId },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Broadcast { .. } => "broadcast",
            Self::HeldBack { .. } => "held back",
            Self::Delivered { .. } => "delivered",
            Self::Retransmitted { .. } => "retransmitted",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Broadcast { .. } => cite![Rule::Broadcast],
            Self::HeldBack { waits_for: Dependency::Majority, .. } => cite![Rule::Majority],
            Self::HeldBack { waits_for: Dependency::Number, .. } => cite![Rule::HoldBack, Rule::SenderWaits],
            Self::HeldBack { .. } => cite![Rule::HoldBack],
            Self::Delivered { .. } => cite![Rule::Deliver, Rule::Deduplicate],
            Self::Retransmitted { .. } => cite![Rule::Retransmit],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Delivered { .. })
    }
}
