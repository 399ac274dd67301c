//! Notes emitted by sagas, and the rules each one cites.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::{Order, Rule, StepAction};

/// An observable protocol event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Note {
    /// The order service logged a new order.
    Began { order: Order },
    /// The order service resumed an order after a crash.
    Resumed { order: Order },
    /// The order service began a rollback because `by` rejected its step or, if `None`, the try phase timed
    /// out.
    TurnedBack { order: Order, by: Option<NodeId> },
    /// All services reserved, so the order will be confirmed.
    AllReserved { order: Order },
    /// An order completed or finished rolling back.
    Ended { order: Order, is_done: bool },
    /// A service performed an action. `amount` is the balance change it applied, reserved or released.
    Acted { order: Order, act: StepAction, amount: i32 },
    /// A service rejected its step for lack of funds or stock.
    Refused { order: Order },
    /// A service answered a duplicate request without executing it again.
    Repeated { order: Order, act: StepAction },
    /// A service received Cancel without having reserved.
    EmptyCancel { order: Order },
    /// A service received Try for an order that was already cancelled.
    LateTry { order: Order },
    /// A compensation or cancellation failed.
    Failed { order: Order },
    /// The order service began a rollback because the step at `service` timed out.
    StepTimedOut { order: Order, service: NodeId },
    /// A service was asked to compensate a step that it has not executed.
    EmptyCompensation { order: Order },
    /// A service received a step that it had already rejected or compensated.
    LateStep { order: Order },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Began { .. } => "began",
            Self::Resumed { .. } => "resumed",
            Self::TurnedBack { .. } => "turned back",
            Self::AllReserved { .. } => "all reserved",
            Self::Ended { .. } => "ended",
            Self::Acted { act, .. } => match act {
                StepAction::Execute | StepAction::Publish => "executed",
                StepAction::Compensate => "compensated",
                StepAction::Try => "reserved",
                StepAction::Confirm => "confirmed",
                StepAction::Cancel => "cancelled",
            },
            Self::Refused { .. } => "refused",
            Self::Repeated { .. } => "repeated",
            Self::EmptyCancel { .. } => "empty cancel",
            Self::LateTry { .. } => "late try",
            Self::Failed { .. } => "failed",
            Self::StepTimedOut { .. } => "step timed out",
            Self::EmptyCompensation { .. } => "empty compensation",
            Self::LateStep { .. } => "late step",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Began { .. } => cite![Rule::LogOrder],
            Self::Resumed { .. } => cite![Rule::Resume],
            Self::TurnedBack { by: None, .. } => cite![Rule::TryTimeout, Rule::LogDecision],
            Self::TurnedBack { .. } | Self::AllReserved { .. } => cite![Rule::LogDecision],
            Self::Ended { .. } => cite![Rule::Ended],
            Self::Acted { act, .. } => match act {
                StepAction::Execute | StepAction::Publish => cite![Rule::Transaction, Rule::Outbox],
                StepAction::Compensate => cite![Rule::Compensation, Rule::RetryCompensation],
                StepAction::Try => cite![Rule::Try],
                StepAction::Confirm => cite![Rule::Confirm],
                StepAction::Cancel => cite![Rule::Cancel],
            },
            Self::Refused { .. } => cite![Rule::Refusal],
            Self::Repeated { .. } => cite![Rule::Idempotence],
            Self::EmptyCancel { .. } => cite![Rule::EmptyCancel],
            Self::LateTry { .. } => cite![Rule::LateTry],
            Self::Failed { .. } => cite![Rule::RetryCompensation],
            Self::StepTimedOut { .. } => cite![Rule::StepTimeout, Rule::LogDecision],
            Self::EmptyCompensation { .. } | Self::LateStep { .. } => cite![Rule::LateStep],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(
            self,
            Self::TurnedBack { .. }
                | Self::StepTimedOut { .. }
                | Self::AllReserved { .. }
                | Self::Ended { .. }
        )
    }
}
