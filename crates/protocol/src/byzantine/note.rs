//! The generals' trace events.

use faultscope_core::{NodeId, cite};
use serde::Serialize;

use super::message::{InstanceId, Order};
use super::params::Rule;

/// A trace event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// The commander started an instance.
    Ordered {
        instance: InstanceId,
        /// The order, or `None` if the commander is a traitor.
        order: Option<Order>,
    },
    /// A loyal lieutenant passed this order on.
    #[note(cites(Relay))]
    Relayed(Order),
    /// A traitor changed or withheld a message.
    Lied {
        to: NodeId,
        /// What it sent instead, if anything.
        order: Option<Order>,
    },
    /// A lieutenant ignored this sender's message, because a signature was invalid.
    #[note(cites(VerifySignatures))]
    ForgeryRejected(NodeId),
    /// A lieutenant ignored this sender's message, because its round had ended.
    #[note(cites(RoundDeadline))]
    TooLate(NodeId),
    /// A loyal lieutenant reached the end of the last round.
    #[note(decision, cites = if *is_signed { cite![Rule::Choice] } else { cite![Rule::Majority] })]
    Decided {
        instance: InstanceId,
        order: Order,
        /// Whether it chose among signed orders, instead of taking a majority.
        is_signed: bool,
    },
    /// The commander reached the end of the last round.
    Ended(InstanceId),
}
