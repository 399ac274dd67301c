//! Messages, timers, commands and replies for sagas.

use faultscope_core::Shaped;
use serde::Serialize;

use super::Order;

/// An action requested of a service for an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum StepAction {
    /// Run a saga step as a local transaction that commits immediately.
    Execute,
    /// Run the step's compensating transaction.
    Compensate,
    /// Reserve the resources the order needs.
    Try,
    /// Consume the reservation.
    Confirm,
    /// Release the reservation.
    Cancel,
    /// Send the order to the first service as an event and wait for the services to run the remaining steps.
    Publish,
}

impl StepAction {
    /// Returns whether the action undoes an earlier one.
    pub const fn is_rollback(self) -> bool {
        matches!(self, Self::Compensate | Self::Cancel)
    }

    /// Returns whether the action is sent to all services at once.
    pub const fn is_parallel(self) -> bool {
        matches!(self, Self::Try | Self::Confirm | Self::Cancel)
    }

    /// Returns the prior state that a non-idempotent service assumes instead of checking its records.
    pub(super) const fn assumed_state(self) -> Option<State> {
        match self {
            Self::Execute | Self::Try | Self::Publish => None,
            Self::Compensate => Some(State::Done),
            Self::Confirm | Self::Cancel => Some(State::Held),
        }
    }

    /// Builds the request for this action. `step` is the 1-based position in the order.
    pub(super) const fn to_message(self, order: Order, step: u8) -> Message {
        match self {
            Self::Execute => Message::Execute { order, step },
            Self::Compensate => Message::Compensate { order, step },
            Self::Try => Message::Try { order },
            Self::Confirm => Message::Confirm { order },
            Self::Cancel => Message::Cancel { order },
            Self::Publish => Message::StepDone { order },
        }
    }
}

/// The state of an order's step at one service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum State {
    /// The resources are reserved.
    Held,
    /// The step has been applied.
    Done,
    /// The step was rejected or undone and will not be applied again.
    Undone,
}

/// A service's response to an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum StepResult {
    /// The action succeeded.
    Done,
    /// The action was rejected permanently.
    Refused,
    /// The action failed but may be retried.
    Failed,
}

/// A message between clients, the order service and the services that run an order's steps.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "the fields are self-explanatory")]
pub enum Message {
    /// A client submits an order.
    Begin { order: Order },
    /// The order service reports the outcome to the client.
    #[message(reply)]
    Ended { order: Order, is_done: bool },
    /// Requests a local transaction.
    Execute { order: Order, step: u8 },
    /// Requests a compensating transaction.
    Compensate { order: Order, step: u8 },
    /// Requests a reservation.
    Try { order: Order },
    /// Confirms a reservation.
    Confirm { order: Order },
    /// Cancels a reservation.
    Cancel { order: Order },
    /// The action succeeded.
    #[message(reply)]
    Done { order: Order, act: StepAction },
    /// The action was rejected permanently.
    #[message(reply)]
    Refused { order: Order, act: StepAction },
    /// The action failed but may be retried.
    #[message(reply)]
    Failed { order: Order, act: StepAction },
    /// An event: the sender's step is done.
    StepDone { order: Order },
    /// An event: the sender's step was rejected or compensated.
    StepUndone { order: Order },
    /// Acknowledges an event, which stops its retries.
    #[message(reply)]
    Ack { order: Order },
}

impl Message {
    /// Returns the order the message belongs to.
    pub const fn order(&self) -> Order {
        match *self {
            Self::Begin { order }
            | Self::Ended { order, .. }
            | Self::Execute { order, .. }
            | Self::Compensate { order, .. }
            | Self::Try { order }
            | Self::Confirm { order }
            | Self::Cancel { order }
            | Self::Done { order, .. }
            | Self::Refused { order, .. }
            | Self::Failed { order, .. }
            | Self::StepDone { order }
            | Self::StepUndone { order }
            | Self::Ack { order } => order,
        }
    }
}

/// A per-order timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// Resend the order's pending request or event.
    Retry(Order),
    /// Not all services have reserved in time.
    TryTimeout(Order),
    /// An orchestrated step has not completed in time.
    StepTimeout(Order),
}

/// A command from the workload or the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// A client books a trip.
    Book,
    /// A client returns a trip for a refund.
    Return,
    /// Reads a service's balance.
    Read,
    /// Sets a seller's remaining stock.
    Places {
        /// Number of seats or rooms available.
        count: u32,
    },
    /// Makes a service fail its next compensations or cancellations.
    Fail {
        /// Number of failures to inject.
        count: u32,
    },
}

/// The result of a [`Command`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// The order succeeded.
    #[reply(ok)]
    Done,
    /// The order was rolled back.
    #[reply(fail)]
    Undone,
    /// The client has no trip to return.
    #[reply(fail)]
    NoTrip,
    /// The service's current balance.
    #[reply(ok)]
    Balance(i32),
    /// The stock or the number of injected failures was set.
    #[reply(ok)]
    Set,
    /// The node's role does not support the command.
    #[reply(fail)]
    WrongRole,
}
