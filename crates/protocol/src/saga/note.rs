//! Notes emitted by sagas, and the rules each one cites.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::{Order, Rule, StepAction};

/// An observable protocol event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Note {
    /// The order service logged a new order.
    #[note(cites(LogOrder))]
    Began { order: Order },
    /// The order service resumed an order after a crash.
    #[note(cites(Resume))]
    Resumed { order: Order },
    /// The order service began a rollback because `by` rejected its step or, if `None`, the try phase timed
    /// out.
    #[note(decision, cites = turn_back_rules(*by))]
    TurnedBack { order: Order, by: Option<NodeId> },
    /// All services reserved, so the order will be confirmed.
    #[note(decision, cites(LogDecision))]
    AllReserved { order: Order },
    /// An order completed or finished rolling back.
    #[note(decision, cites(Ended))]
    Ended { order: Order, is_done: bool },
    /// A service performed an action. `amount` is the balance change it applied, reserved or released.
    #[note(name = action_name(*act), cites = action_rules(*act))]
    #[note(names = ["executed", "compensated", "reserved", "confirmed", "cancelled"])]
    Acted { order: Order, act: StepAction, amount: i32 },
    /// A service rejected its step for lack of funds or stock.
    #[note(cites(Refusal))]
    Refused { order: Order },
    /// A service answered a duplicate request without executing it again.
    #[note(cites(Idempotence))]
    Repeated { order: Order, act: StepAction },
    /// A service received Cancel without having reserved.
    #[note(cites(EmptyCancel))]
    EmptyCancel { order: Order },
    /// A service received Try for an order that was already cancelled.
    #[note(cites(LateTry))]
    LateTry { order: Order },
    /// A compensation or cancellation failed.
    #[note(cites(RetryCompensation))]
    Failed { order: Order },
    /// The order service began a rollback because the step at `service` timed out.
    #[note(decision, cites(StepTimeout, LogDecision))]
    StepTimedOut { order: Order, service: NodeId },
    /// A service was asked to compensate a step that it has not executed.
    #[note(cites(LateStep))]
    EmptyCompensation { order: Order },
    /// A service received a step that it had already rejected or compensated.
    #[note(cites(LateStep))]
    LateStep { order: Order },
}

/// Returns the rules behind a rollback that the service `by`, or else a timeout, caused.
fn turn_back_rules(by: Option<NodeId>) -> CitedRules {
    match by {
        None => cite![Rule::TryTimeout, Rule::LogDecision],
        Some(_) => cite![Rule::LogDecision],
    }
}

/// Returns the name of the note for a performed action.
fn action_name(act: StepAction) -> &'static str {
    match act {
        StepAction::Execute | StepAction::Publish => "executed",
        StepAction::Compensate => "compensated",
        StepAction::Try => "reserved",
        StepAction::Confirm => "confirmed",
        StepAction::Cancel => "cancelled",
    }
}

/// Returns the rules by which a service performs an action.
fn action_rules(act: StepAction) -> CitedRules {
    match act {
        StepAction::Execute | StepAction::Publish => cite![Rule::Transaction, Rule::Outbox],
        StepAction::Compensate => cite![Rule::Compensation, Rule::RetryCompensation],
        StepAction::Try => cite![Rule::Try],
        StepAction::Confirm => cite![Rule::Confirm],
        StepAction::Cancel => cite![Rule::Cancel],
    }
}
