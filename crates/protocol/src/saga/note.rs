//! Notes emitted by sagas, and the rules each one cites.

use faultscope_core::NodeId;
use serde::Serialize;

use super::{Order, StepAction};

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

    fn rules(&self) -> &'static [&'static str] {
        match self {
            Self::Began { .. } => &["log-order"],
            Self::Resumed { .. } => &["resume"],
            Self::TurnedBack { by: None, .. } => &["try-timeout", "log-decision"],
            Self::TurnedBack { .. } | Self::AllReserved { .. } => &["log-decision"],
            Self::Ended { .. } => &["ended"],
            Self::Acted { act, .. } => match act {
                StepAction::Execute | StepAction::Publish => &["transaction", "outbox"],
                StepAction::Compensate => &["compensation", "retry-compensation"],
                StepAction::Try => &["try"],
                StepAction::Confirm => &["confirm"],
                StepAction::Cancel => &["cancel"],
            },
            Self::Refused { .. } => &["refusal"],
            Self::Repeated { .. } => &["idempotence"],
            Self::EmptyCancel { .. } => &["empty-cancel"],
            Self::LateTry { .. } => &["late-try"],
            Self::Failed { .. } => &["retry-compensation"],
            Self::StepTimedOut { .. } => &["step-timeout", "log-decision"],
            Self::EmptyCompensation { .. } | Self::LateStep { .. } => &["late-step"],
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
