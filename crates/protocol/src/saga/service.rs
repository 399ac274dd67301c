//! A payment service or seller, which executes and compensates its step of each order idempotently.

use faultscope_core::collections::{PersistentMap, VecMap, VecSet};
use faultscope_core::{Input, NodeId};

use super::message::{Command, Message, Reply, State, StepAction, StepResult, Timer};
use super::note::Note;
use super::{CoordinationStyle, NodeEffects, ORDER_SERVICE, Order, PAYMENT, Rule, Saga};

/// Number of recent account entries kept for display.
const ENTRIES_MAX: usize = 8;

/// One debit or credit on a service's account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct AccountEntry {
    /// The order that caused the change.
    pub order: Order,
    /// The balance change; negative for a debit.
    pub amount: i32,
}

/// An event in the outbox, resent until acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct OutboxEvent {
    /// The node that the event is sent to.
    pub to: NodeId,
    /// True if the step was applied; false if it was rejected or compensated.
    pub is_done: bool,
}

/// A service's state. Each change is persisted in one atomic write.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Service {
    /// The account balance.
    pub balance: i32,
    /// Number of seats or rooms available.
    pub stock: i32,
    /// Whether this is a seller rather than the payment service.
    pub is_seller: bool,
    /// The most recent account entries, oldest first.
    pub entries: Vec<AccountEntry>,
    /// Orders with an active reservation.
    pub holds: VecSet<Order>,
    /// All other known orders, mapped to whether their step is applied.
    pub records: PersistentMap<Order, bool>,
    /// Unacknowledged outgoing events.
    pub outbox: VecMap<Order, OutboxEvent>,
    /// Remaining number of injected rollback failures.
    pub failures: u32,
}

impl Service {
    pub(super) fn new(role: u8, fx: &NodeEffects<'_>) -> Self {
        let params = fx.params();
        let is_seller = role != PAYMENT;
        let is_hotel = fx.id() == NodeId::server(4);
        Self {
            balance: if is_seller { 0 } else { params.money },
            stock: match is_seller {
                true if is_hotel => params.rooms,
                true => params.seats,
                false => 0,
            },
            is_seller,
            entries: Vec::new(),
            holds: VecSet::new(),
            records: PersistentMap::new(),
            outbox: VecMap::new(),
            failures: 0,
        }
    }

    /// Returns the state of this service's step, or `None` if the order is unknown.
    pub fn state(&self, order: Order) -> Option<State> {
        if self.holds.contains(&order) {
            return Some(State::Held);
        }
        self.records.get(&order).map(|&is_applied| if is_applied { State::Done } else { State::Undone })
    }

    pub(super) fn resume(&mut self, fx: &mut NodeEffects<'_>) {
        self.outbox.keys().for_each(|&order| self.publish(order, fx));
    }

    pub(super) fn handle(&mut self, input: Input<Saga>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Retry(order)) => self.publish(order, fx),
            Input::Timer(Timer::TryTimeout(_) | Timer::StepTimeout(_)) => {}
            Input::Command { op, body } => self.on_command(op, body, fx),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        let order = body.order();
        match body {
            Message::Execute { .. } => self.on_request(from, order, StepAction::Execute, fx),
            Message::Compensate { .. } => self.on_request(from, order, StepAction::Compensate, fx),
            Message::Try { .. } => self.on_request(from, order, StepAction::Try, fx),
            Message::Confirm { .. } => self.on_request(from, order, StepAction::Confirm, fx),
            Message::Cancel { .. } => self.on_request(from, order, StepAction::Cancel, fx),
            Message::StepDone { .. } => self.on_step_done(from, order, fx),
            Message::StepUndone { .. } => self.on_step_undone(from, order, fx),
            Message::Ack { .. } if self.outbox.get(&order).is_some_and(|event| event.to == from) => {
                self.outbox.remove(&order);
                fx.cancel_timer(Timer::Retry(order));
                fx.persist_lazily(Some(Saga::Service(self.clone())));
            }
            _ => {}
        }
    }

    fn on_command(&mut self, op: u64, command: Command, fx: &mut NodeEffects<'_>) {
        match command {
            Command::Read => return fx.reply(op, Reply::Balance(self.balance)),
            Command::Places { count } if self.is_seller => self.stock = count as i32,
            Command::Fail { count } => self.failures = count,
            _ => return fx.reply(op, Reply::WrongRole),
        }
        fx.persist_forced(Some(Saga::Service(self.clone())));
        fx.reply(op, Reply::Set);
    }

    // Orchestration and TCC.

    fn on_request(&mut self, from: NodeId, order: Order, action: StepAction, fx: &mut NodeEffects<'_>) {
        let (result, note) = self.apply(order, action, fx);
        self.persist_and_note(note, fx);
        match result {
            Some(StepResult::Done) => fx.send(from, Message::Done { order, act: action }),
            Some(StepResult::Refused) => fx.send(from, Message::Refused { order, act: action }),
            Some(StepResult::Failed) => fx.send(from, Message::Failed { order, act: action }),
            None => {}
        }
    }

    /// Persists any change, including the outbox, then emits `note`.
    fn persist_and_note(&self, note: Note, fx: &mut NodeEffects<'_>) {
        if !matches!(note, Note::Repeated { .. } | Note::LateTry { .. } | Note::LateStep { .. }) {
            fx.persist_forced(Some(Saga::Service(self.clone())));
        }
        fx.note(note);
    }

    // Choreography.

    /// Executes this service's step and notifies the next service, or the previous one on rejection.
    fn on_step_done(&mut self, from: NodeId, order: Order, fx: &mut NodeEffects<'_>) {
        let amount = fx.params().amount(order, fx.id());
        let cannot_reject = fx.params().style == CoordinationStyle::Outbox && from != ORDER_SERVICE;
        if cannot_reject && self.state(order).is_none() && !self.can_fulfill(amount) {
            // Withhold the acknowledgement so that the event is retried.
            return;
        }
        let (result, note) = self.apply(order, StepAction::Execute, fx);
        let (previous, next) = fx.params().neighbors(order, fx.id());
        let is_done = result == Some(StepResult::Done);
        self.enqueue(order, OutboxEvent { to: if is_done { next } else { previous }, is_done }, note, fx);
        // On rejection, the StepUndone event serves as the response.
        if is_done {
            fx.send(from, Message::Ack { order });
        }
    }

    /// Compensates this service's step and notifies the previous service.
    fn on_step_undone(&mut self, from: NodeId, order: Order, fx: &mut NodeEffects<'_>) {
        let (result, note) = self.apply(order, StepAction::Compensate, fx);
        if result != Some(StepResult::Done) {
            // Withhold the acknowledgement so that the event is retried.
            return self.persist_and_note(note, fx);
        }
        let (previous, _) = fx.params().neighbors(order, fx.id());
        self.enqueue(order, OutboxEvent { to: previous, is_done: false }, note, fx);
        fx.send(from, Message::Ack { order });
    }

    /// Persists a change and its event atomically, then sends the event. With the outbox disabled, the event
    /// is sent only once.
    fn enqueue(&mut self, order: Order, event: OutboxEvent, note: Note, fx: &mut NodeEffects<'_>) {
        if matches!(note, Note::Repeated { .. }) {
            self.persist_and_note(note, fx);
        } else if fx.params().is_enabled(Rule::Outbox) {
            self.outbox.insert(order, event);
            self.persist_and_note(note, fx);
            self.publish(order, fx);
        } else {
            self.persist_and_note(note, fx);
            fx.send(event.to, event.to_message(order));
        }
    }

    fn publish(&self, order: Order, fx: &mut NodeEffects<'_>) {
        if let Some(event) = self.outbox.get(&order) {
            fx.send(event.to, event.to_message(order));
            fx.set_timer(Timer::Retry(order), fx.params().retry_us);
        }
    }

    // Accounting.

    /// Applies an action unless the records show it is a duplicate.
    fn apply(
        &mut self,
        order: Order,
        action: StepAction,
        fx: &NodeEffects<'_>,
    ) -> (Option<StepResult>, Note) {
        let params = fx.params();
        let amount = params.amount(order, fx.id());
        let state =
            if params.is_enabled(Rule::Idempotence) { self.state(order) } else { action.assumed_state() };
        let applied = |amount| (Some(StepResult::Done), Note::Acted { order, act: action, amount });
        match (action, state) {
            (StepAction::Execute | StepAction::Try, None) if !self.can_fulfill(amount) => {
                // Without idempotence, this may be a duplicate of a step that stays applied.
                if self.state(order).is_none() {
                    self.records.insert(order, false);
                }
                (Some(StepResult::Refused), Note::Refused { order })
            }
            (StepAction::Compensate, Some(State::Done)) | (StepAction::Cancel, Some(State::Held))
                if self.failures > 0 =>
            {
                self.failures -= 1;
                (Some(StepResult::Failed), Note::Failed { order })
            }
            (StepAction::Execute, None) => {
                self.debit(amount, 1);
                self.credit(amount, 1);
                self.record_entry(order, amount, true);
                applied(amount)
            }
            (StepAction::Compensate, Some(State::Done)) => {
                self.credit(amount, -1);
                self.debit(amount, -1);
                self.record_entry(order, -amount, false);
                applied(-amount)
            }
            (StepAction::Try, None) => {
                self.debit(amount, 1);
                self.holds.insert(order);
                applied(amount)
            }
            (StepAction::Confirm, Some(State::Held)) => {
                self.credit(amount, 1);
                self.holds.remove(&order);
                self.record_entry(order, amount, true);
                applied(amount)
            }
            (StepAction::Cancel, Some(State::Held)) => {
                self.debit(amount, -1);
                self.holds.remove(&order);
                self.records.insert(order, false);
                applied(amount)
            }
            (StepAction::Cancel, None) if !params.is_enabled(Rule::EmptyCancel) => {
                (None, Note::EmptyCancel { order })
            }
            (StepAction::Cancel, None) => {
                if params.is_enabled(Rule::LateTry) {
                    self.records.insert(order, false);
                }
                (Some(StepResult::Done), Note::EmptyCancel { order })
            }
            (StepAction::Try, Some(State::Undone)) => (Some(StepResult::Refused), Note::LateTry { order }),
            // Only a step timeout lets a compensation precede its step.
            (StepAction::Compensate, None) if params.step_timeout_us.is_some() => {
                if params.is_enabled(Rule::LateStep) {
                    self.records.insert(order, false);
                }
                (Some(StepResult::Done), Note::EmptyCompensation { order })
            }
            (StepAction::Execute, Some(State::Undone)) if params.step_timeout_us.is_some() => {
                (Some(StepResult::Refused), Note::LateStep { order })
            }
            (StepAction::Execute, Some(State::Undone)) => {
                (Some(StepResult::Refused), Note::Repeated { order, act: action })
            }
            _ => (Some(StepResult::Done), Note::Repeated { order, act: action }),
        }
    }

    /// Returns whether there are enough funds or stock.
    fn can_fulfill(&self, amount: i32) -> bool {
        if amount < 0 { self.balance + amount >= 0 } else { !self.is_seller || self.stock > 0 }
    }

    /// Deducts the payer's money or the seller's stock, as a reservation does. A `sign` of -1 reverses it.
    fn debit(&mut self, amount: i32, sign: i32) {
        if amount < 0 {
            self.balance += amount * sign;
        } else if self.is_seller {
            self.stock -= sign;
        }
    }

    /// Adds the payee's money, or restocks a refunding seller. A `sign` of -1 reverses it.
    fn credit(&mut self, amount: i32, sign: i32) {
        if amount > 0 {
            self.balance += amount * sign;
        } else if self.is_seller {
            self.stock += sign;
        }
    }

    fn record_entry(&mut self, order: Order, amount: i32, is_applied: bool) {
        self.records.insert(order, is_applied);
        self.entries.push(AccountEntry { order, amount });
        if self.entries.len() > ENTRIES_MAX {
            self.entries.remove(0);
        }
    }
}

impl OutboxEvent {
    const fn to_message(self, order: Order) -> Message {
        if self.is_done { Message::StepDone { order } } else { Message::StepUndone { order } }
    }
}
