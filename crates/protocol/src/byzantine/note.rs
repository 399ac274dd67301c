//! The generals' trace events.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::message::{InstanceId, Order};
use super::params::Rule;

/// A trace event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// The commander started an instance.
    Ordered {
        /// The new instance.
        instance: InstanceId,
        /// The order, or `None` if the commander is a traitor.
        order: Option<Order>,
    },
    /// A loyal lieutenant passed this order on.
    Relayed(Order),
    /// A traitor changed or withheld a message.
    Lied {
        /// The recipient.
        to: NodeId,
        /// What it sent instead, if anything.
        order: Option<Order>,
    },
    /// A lieutenant ignored this sender's message, because a signature was invalid.
    ForgeryRejected(NodeId),
    /// A lieutenant ignored this sender's message, because its round had ended.
    TooLate(NodeId),
    /// A loyal lieutenant reached the end of the last round.
    Decided {
        /// The instance.
        instance: InstanceId,
        /// The order that it obeys.
        order: Order,
        /// Whether it chose among signed orders, instead of taking a majority.
        is_signed: bool,
    },
    /// The commander reached the end of the last round.
    Ended(InstanceId),
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Ordered { .. } => "ordered",
            Self::Relayed(_) => "relayed",
            Self::Lied { .. } => "lied",
            Self::ForgeryRejected(_) => "forgery rejected",
            Self::TooLate(_) => "too late",
            Self::Decided { .. } => "decided",
            Self::Ended(_) => "ended",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Ordered { .. } | Self::Lied { .. } | Self::Ended(_) => CitedRules::NONE,
            Self::Relayed(_) => cite![Rule::Relay],
            Self::ForgeryRejected(_) => cite![Rule::VerifySignatures],
            Self::TooLate(_) => cite![Rule::RoundDeadline],
            Self::Decided { is_signed: false, .. } => cite![Rule::Majority],
            Self::Decided { is_signed: true, .. } => cite![Rule::Choice],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Decided { .. })
    }
}
