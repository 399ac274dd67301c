//! The order service: it writes each order down, and knows how it ended. What happens in between it sees to itself, or
//! leaves to the services.

use serde::Serialize;

use super::message::{Act, Answer, Message, Reply, Timer};
use super::note::Note;
use super::{Fx, Order, Rule, Saga, Style};
use crate::ordered::Map;
use crate::{Input, NodeId};

/// How far an order is.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Progress {
    /// What services are asked to do now.
    pub act: Act,
    /// Those that have yet to say that they have done it, in the order in which they are asked.
    pub left: Vec<NodeId>,
}

/// The order service's state, which is also what its disk holds: the log of its sagas.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Orders {
    /// The orders that have not ended.
    pub open: Map<Order, Progress>,
    /// What each client was told last: the number of its order, and whether it is done.
    pub told: Map<NodeId, (u32, bool)>,
}

impl Orders {
    /// Goes on where the log ends. What was done since then is asked for again, and only answered.
    pub(super) fn resume(&mut self, fx: &mut Fx<'_>) {
        if !fx.setup().keeps(Rule::Resume) {
            return;
        }
        for (order, Progress { act, left }) in self.open.clone() {
            fx.note(Note::Resumed { order });
            if act == Act::Compensate && left.is_empty() {
                // The first step was refused, and the crash came between the decision and its end: nobody is left to ask.
                self.finish(order, false, fx);
            } else {
                self.ask(order, fx);
            }
        }
    }

    pub(super) fn handle(&mut self, input: Input<Saga>, fx: &mut Fx<'_>) {
        match input {
            Input::Message { from, body } => self.handle_message(from, body, fx),
            Input::Timer(Timer::Retry(order)) => self.retry(order, fx),
            Input::Timer(Timer::TryTimeout(order)) => self.turn_back(order, None, fx),
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    fn handle_message(&mut self, from: NodeId, body: Message, fx: &mut Fx<'_>) {
        match body {
            Message::Begin { order } => self.begin(order, fx),
            Message::Done { order, act } => self.settle(order, act, from, Answer::Done, fx),
            Message::Refused { order, act } => self.settle(order, act, from, Answer::Refused, fx),
            Message::Ack { order } => self.settle(order, Act::Publish, from, Answer::Done, fx),
            Message::StepDone { order } | Message::StepUndone { order } => {
                if self.open.contains_key(&order) {
                    self.finish(order, matches!(body, Message::StepDone { .. }), fx);
                }
                fx.send(from, Message::Ack { order });
            }
            // A compensation that fails is asked for again when the timer runs out.
            _ => {}
        }
    }

    fn begin(&mut self, order: Order, fx: &mut Fx<'_>) {
        match self.told.get(&order.client) {
            Some(&(number, is_done)) if number == order.number => {
                return fx.send(order.client, Message::Ended { order, is_done });
            }
            Some(&(number, _)) if number > order.number => return,
            _ if self.open.contains_key(&order) => return,
            _ => {}
        }
        let mut left = fx.setup().steps(order);
        let act = match fx.setup().style {
            Style::Orchestrated => Act::Execute,
            Style::Tcc => Act::Try,
            Style::Choreographed | Style::Outbox => {
                left.truncate(1);
                Act::Publish
            }
        };
        self.open.insert(order, Progress { act, left });
        self.write(fx.setup().keeps(Rule::LogOrder), fx);
        fx.note(Note::Began { order });
        self.ask(order, fx);
    }

    fn write(&self, force: bool, fx: &mut Fx<'_>) {
        fx.persist(Some(Saga::Orders(self.clone())), force);
    }

    /// Asks whoever is next, or all at once.
    fn ask(&self, order: Order, fx: &mut Fx<'_>) {
        let Some(Progress { act, left }) = self.open.get(&order) else { return };
        let steps = fx.setup().steps(order);
        for &to in left.iter().take(if act.is_parallel() { left.len() } else { 1 }) {
            let step = steps.iter().position(|&step| step == to).map_or(0, |place| place as u8 + 1);
            fx.send(to, act.message(order, step));
        }
        let setup = fx.setup();
        match act {
            Act::Try => fx.set_timer(Timer::TryTimeout(order), setup.try_timeout_us),
            Act::Publish if left.is_empty() || !setup.keeps(Rule::Outbox) => {}
            _ => fx.set_timer(Timer::Retry(order), setup.retry_us),
        }
    }

    fn retry(&self, order: Order, fx: &mut Fx<'_>) {
        let is_back = self.open.get(&order).is_some_and(|progress| progress.act.is_back());
        if !is_back || fx.setup().keeps(Rule::RetryCompensation) {
            self.ask(order, fx);
        }
    }

    /// A service has answered.
    fn settle(&mut self, order: Order, act: Act, from: NodeId, answer: Answer, fx: &mut Fx<'_>) {
        let Some(progress) = self.open.get_mut(&order).filter(|progress| progress.act == act) else { return };
        let Some(place) = progress.left.iter().position(|&left| left == from) else { return };
        if answer == Answer::Refused {
            return self.turn_back(order, Some(from), fx);
        }
        progress.left.remove(place);
        match act {
            _ if !progress.left.is_empty() => {
                self.write(false, fx);
                if !act.is_parallel() {
                    self.ask(order, fx);
                }
            }
            Act::Execute | Act::Confirm | Act::Compensate | Act::Cancel => {
                self.finish(order, !act.is_back(), fx);
            }
            Act::Try => {
                fx.cancel_timer(Timer::TryTimeout(order));
                self.decide(order, Act::Confirm, Note::AllReserved { order }, fx);
            }
            Act::Publish => {
                fx.cancel_timer(Timer::Retry(order));
                if fx.setup().style == Style::Outbox {
                    // Nobody can refuse any more.
                    self.tell(order, true, fx);
                } else {
                    self.write(false, fx);
                }
            }
        }
    }

    /// Takes back what was done for an order: the last step first, or all at once.
    fn turn_back(&mut self, order: Order, by: Option<NodeId>, fx: &mut Fx<'_>) {
        let act = match self.open.get(&order) {
            Some(Progress { act: Act::Execute, .. }) => Act::Compensate,
            Some(Progress { act: Act::Try, .. }) => Act::Cancel,
            _ => return,
        };
        fx.cancel_timer(Timer::TryTimeout(order));
        self.decide(order, act, Note::TurnedBack { order, by }, fx);
    }

    fn decide(&mut self, order: Order, act: Act, note: Note, fx: &mut Fx<'_>) {
        let Some(progress) = self.open.get_mut(&order) else { return };
        let mut left = fx.setup().steps(order);
        if act == Act::Compensate {
            left.truncate(left.len() - progress.left.len());
            left.reverse();
        }
        let is_over = left.is_empty();
        *progress = Progress { act, left };
        self.write(fx.setup().keeps(Rule::LogDecision), fx);
        fx.note(note);
        if is_over {
            return self.finish(order, false, fx);
        }
        self.ask(order, fx);
    }

    fn finish(&mut self, order: Order, is_done: bool, fx: &mut Fx<'_>) {
        self.open.remove(&order);
        fx.cancel_timer(Timer::Retry(order));
        // With an outbox the client was told long ago, and may be further already.
        if self.told.get(&order.client).is_some_and(|&(number, _)| number >= order.number) {
            self.write(true, fx);
        } else {
            self.tell(order, is_done, fx);
        }
        fx.note(Note::Ended { order, is_done });
    }

    fn tell(&mut self, order: Order, is_done: bool, fx: &mut Fx<'_>) {
        self.told.insert(order.client, (order.number, is_done));
        self.write(true, fx);
        fx.send(order.client, Message::Ended { order, is_done });
    }
}
