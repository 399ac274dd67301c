//! Notes emitted by broadcast, and the rules each one cites.

use faultscope_core::{CitedRules, Shaped, cite};
use serde::Serialize;

use super::message::BroadcastId;
use super::params::Rule;

/// What a message in the hold-back queue waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Note {
    /// The process broadcast a new message.
    #[note(cites(Broadcast))]
    Broadcast { id: BroadcastId },
    /// A message entered the hold-back queue and cannot be delivered yet.
    #[note(cites = hold_back_rules(waits_for))]
    HeldBack { id: BroadcastId, waits_for: Dependency },
    /// The process delivered a message to the application.
    #[note(decision, cites(Deliver, Deduplicate))]
    Delivered { id: BroadcastId },
    /// The process resent an unacknowledged message.
    #[note(cites(Retransmit))]
    Retransmitted { id: BroadcastId },
}

/// Returns the rules that make a message wait for a dependency.
fn hold_back_rules(waits_for: &Dependency) -> CitedRules {
    match waits_for {
        Dependency::Majority => cite![Rule::Majority],
        Dependency::Number => cite![Rule::HoldBack, Rule::SenderWaits],
        _ => cite![Rule::HoldBack],
    }
}
