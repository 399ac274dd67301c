//! The client, which submits one order at a time and retries until it learns the outcome, even across
//! crashes.

use faultscope_core::Input;

use super::message::{Command, Message, Reply, Timer};
use super::{NodeEffects, ORDER_SERVICE, Order, Saga};

/// A client's state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Client {
    /// Sequence number of the latest order.
    pub last: u32,
    /// Number of trips booked and not yet returned for a refund.
    pub trips: u32,
    /// The order awaiting its outcome, if any.
    pub open: Option<Order>,
    /// The command that started the open order; `None` after a crash.
    op: Option<u64>,
    /// Queued commands, as (command ID, whether it is a return).
    waiting: Vec<(u64, bool)>,
}

impl Client {
    pub(super) fn resume(&mut self, fx: &mut NodeEffects<'_>) {
        self.send_begin(fx);
    }

    pub(super) fn handle(&mut self, input: Input<Saga>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { body: Message::Ended { order, is_done }, .. } if self.open == Some(order) => {
                self.on_outcome(order, is_done, fx);
            }
            Input::Timer(Timer::Retry(order)) if self.open == Some(order) => self.send_begin(fx),
            Input::Command { op, body: body @ (Command::Book | Command::Return) } => {
                self.waiting.push((op, body == Command::Return));
                self.start_next_order(fx);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn start_next_order(&mut self, fx: &mut NodeEffects<'_>) {
        while self.open.is_none() && !self.waiting.is_empty() {
            let (op, is_return) = self.waiting.remove(0);
            if is_return && self.trips == 0 {
                fx.reply(op, Reply::NoTrip);
                continue;
            }
            self.last += 1;
            self.open = Some(Order { client: fx.id(), number: self.last, is_return });
            self.op = Some(op);
            fx.persist_forced(self.to_stable());
            self.send_begin(fx);
        }
    }

    fn send_begin(&self, fx: &mut NodeEffects<'_>) {
        if let Some(order) = self.open {
            fx.send(ORDER_SERVICE, Message::Begin { order });
            fx.set_timer(Timer::Retry(order), fx.params().retry_us);
        }
    }

    fn on_outcome(&mut self, order: Order, is_done: bool, fx: &mut NodeEffects<'_>) {
        self.open = None;
        if is_done {
            self.trips = if order.is_return { self.trips.saturating_sub(1) } else { self.trips + 1 };
        }
        // Unforced: if the write is lost, the client retries and receives the same outcome.
        fx.persist_lazily(self.to_stable());
        fx.cancel_timer(Timer::Retry(order));
        if let Some(op) = self.op.take() {
            fx.reply(op, if is_done { Reply::Done } else { Reply::Undone });
        }
        self.start_next_order(fx);
    }

    /// Returns the state to persist. Commands are omitted because their callers do not survive a crash.
    fn to_stable(&self) -> Option<Saga> {
        Some(Saga::Client(Self { op: None, waiting: Vec::new(), ..self.clone() }))
    }
}
