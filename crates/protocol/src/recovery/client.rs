//! A client at a cash machine, which issues one order at a time and retries it until answered.

use std::collections::VecDeque;

use faultscope_core::Input;

use super::message::{Command, Message, Order, Reply, Timer};
use super::{NodeEffects, RecoveryNode, Stable};

/// A client at a cash machine, with its queued orders and the cash it has withdrawn.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// The number of orders issued, which is also the number of the latest.
    pub orders: u32,
    /// The total cash withdrawn.
    pub cash: u32,
    /// Unanswered orders with their operation ids, oldest first. Only the first is in flight.
    pub queue: VecDeque<(u64, Order)>,
}

impl Client {
    pub(super) fn boot(stable: &Stable) -> Self {
        Self { orders: stable.orders, cash: stable.cash, queue: VecDeque::new() }
    }

    pub(super) fn handle(&mut self, input: Input<RecoveryNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body } => {
                let order = match body {
                    Command::Transfer { from, to, amount } => Order::Transfer { from, to, amount },
                    Command::Withdraw { from, amount } => Order::Withdraw { from, amount },
                    Command::Checkpoint => return fx.reply(op, Reply::WrongRole),
                };
                if !fx.node_config().servers.contains(&order.branch()) {
                    return fx.reply(op, Reply::Refused);
                }
                self.queue.push_back((op, order));
                if self.queue.len() == 1 {
                    self.start_next_order(fx);
                }
            }
            Input::Message { from, body: Message::Answer { number, is_done } } if number == self.orders => {
                let Some((op, order)) = self.queue.pop_front_if(|(_, order)| order.branch() == from) else {
                    return;
                };
                fx.cancel_timer(Timer::Retry);
                if let (Order::Withdraw { amount, .. }, true) = (order, is_done) {
                    self.cash += amount;
                    self.persist(fx);
                }
                fx.reply(op, if is_done { Reply::Done { branch: from, number } } else { Reply::Refused });
                self.start_next_order(fx);
            }
            Input::Timer(Timer::Retry) => self.send_order(fx),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    /// Starts the next order under a fresh, persisted number, so that branches can detect duplicates.
    fn start_next_order(&mut self, fx: &mut NodeEffects<'_>) {
        if !self.queue.is_empty() {
            self.orders += 1;
            self.persist(fx);
            self.send_order(fx);
        }
    }

    fn persist(&self, fx: &mut NodeEffects<'_>) {
        fx.persist_forced(Stable { orders: self.orders, cash: self.cash, ..Stable::default() });
    }

    /// Sends the current order. The retry timeout allows for the response to wait for the next checkpoint.
    fn send_order(&self, fx: &mut NodeEffects<'_>) {
        if let Some(&(_, order)) = self.queue.front() {
            fx.send(order.branch(), Message::Order { number: self.orders, order });
            let params = fx.params();
            fx.set_timer(
                Timer::Retry,
                params.interval_us.saturating_add(params.timeout_us.saturating_mul(2)),
            );
        }
    }
}
