//! The order service, which logs each order and its outcome.
//!
//! With orchestration and TCC it also drives the steps; otherwise the services do.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::message::{Message, Reply, StepAction, StepResult, Timer};
use super::note::Note;
use super::{CoordinationStyle, NodeEffects, Order, Rule, Saga};

/// The progress of one order.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Progress {
    /// The action currently being requested.
    pub action: StepAction,
    /// Services that have not yet completed the action, in request order.
    pub pending: Vec<NodeId>,
}

/// The order service's state, persisted as its saga log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct OrderService {
    /// The orders in progress.
    pub open: VecMap<Order, Progress>,
    /// The last outcome sent to each client, as (order number, whether it succeeded).
    pub last_outcomes: VecMap<NodeId, (u32, bool)>,
}

impl OrderService {
    /// Resumes logged orders after a crash. Steps completed since the last write are requested again and
    /// deduplicated.
    pub(super) fn resume(&mut self, fx: &mut NodeEffects<'_>) {
        if !fx.params().is_enabled(Rule::Resume) {
            return;
        }
        for (order, Progress { action, pending }) in self.open.clone() {
            fx.note(Note::Resumed { order });
            if action == StepAction::Compensate && pending.is_empty() {
                // The first step was rejected just before the crash, so there is nothing to compensate.
                self.finish(order, false, fx);
            } else {
                self.start_action(order, fx);
            }
        }
    }

    pub(super) fn handle(&mut self, input: Input<Saga>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Retry(order)) => self.retry(order, fx),
            Input::Timer(Timer::TryTimeout(order)) => self.begin_rollback(order, None, fx),
            Input::Timer(Timer::StepTimeout(order)) => self.on_step_timeout(order, fx),
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Begin { order } => self.on_begin(order, fx),
            Message::Done { order, act: action } => {
                self.on_response(order, action, from, StepResult::Done, fx);
            }
            Message::Refused { order, act: action } => {
                self.on_response(order, action, from, StepResult::Refused, fx);
            }
            Message::Ack { order } => {
                self.on_response(order, StepAction::Publish, from, StepResult::Done, fx);
            }
            Message::StepDone { order } | Message::StepUndone { order } => {
                if self.open.contains_key(&order) {
                    self.finish(order, matches!(body, Message::StepDone { .. }), fx);
                }
                fx.send(from, Message::Ack { order });
            }
            // Failed compensations are retried on the timer.
            _ => {}
        }
    }

    fn on_begin(&mut self, order: Order, fx: &mut NodeEffects<'_>) {
        match self.last_outcomes.get(&order.client) {
            Some(&(number, is_done)) if number == order.number => {
                return fx.send(order.client, Message::Ended { order, is_done });
            }
            Some(&(number, _)) if number > order.number => return,
            _ if self.open.contains_key(&order) => return,
            _ => {}
        }
        let mut pending = fx.params().steps(order);
        let action = match fx.params().style {
            CoordinationStyle::Orchestrated => StepAction::Execute,
            CoordinationStyle::Tcc => StepAction::Try,
            CoordinationStyle::Choreographed | CoordinationStyle::Outbox => {
                pending.truncate(1);
                StepAction::Publish
            }
        };
        self.open.insert(order, Progress { action, pending });
        self.persist(fx.params().is_enabled(Rule::LogOrder), fx);
        fx.note(Note::Began { order });
        self.start_action(order, fx);
    }

    fn persist(&self, force: bool, fx: &mut NodeEffects<'_>) {
        fx.persist(Some(Saga::Orders(self.clone())), force);
    }

    /// Requests the current action, and restarts the step timeout if it has one.
    fn start_action(&self, order: Order, fx: &mut NodeEffects<'_>) {
        self.send_requests(order, fx);
        match (fx.params().step_timeout_us, self.open.get(&order)) {
            (Some(timeout_us), Some(Progress { action: StepAction::Execute, .. })) => {
                fx.set_timer(Timer::StepTimeout(order), timeout_us);
            }
            _ => cancel_step_timeout(order, fx),
        }
    }

    /// Sends the current action to the next service, or to all pending services if it is parallel.
    fn send_requests(&self, order: Order, fx: &mut NodeEffects<'_>) {
        let Some(Progress { action, pending }) = self.open.get(&order) else { return };
        let steps = fx.params().steps(order);
        for &to in pending.iter().take(if action.is_parallel() { pending.len() } else { 1 }) {
            let step = steps.iter().position(|&step| step == to).map_or(0, |index| index as u8 + 1);
            fx.send(to, action.to_message(order, step));
        }
        let params = fx.params();
        match action {
            StepAction::Try => fx.set_timer(Timer::TryTimeout(order), params.try_timeout_us),
            StepAction::Publish if pending.is_empty() || !params.is_enabled(Rule::Outbox) => {}
            _ => fx.set_timer(Timer::Retry(order), params.retry_us),
        }
    }

    fn retry(&self, order: Order, fx: &mut NodeEffects<'_>) {
        let is_rollback = self.open.get(&order).is_some_and(|progress| progress.action.is_rollback());
        if !is_rollback || fx.params().is_enabled(Rule::RetryCompensation) {
            self.send_requests(order, fx);
        }
    }

    fn on_response(
        &mut self,
        order: Order,
        action: StepAction,
        from: NodeId,
        result: StepResult,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(progress) = self.open.get_mut(&order).filter(|progress| progress.action == action) else {
            return;
        };
        let Some(index) = progress.pending.iter().position(|&pending| pending == from) else { return };
        if result == StepResult::Refused {
            // After a crash, the log may still list steps that succeeded before this one was requested. They must
            // be compensated too.
            if action == StepAction::Execute {
                progress.pending.drain(..index);
            }
            return self.begin_rollback(order, Some(from), fx);
        }
        progress.pending.remove(index);
        match action {
            _ if !progress.pending.is_empty() => {
                // A step that times out is compensated with those before it, so the write is forced before
                // the next step is requested.
                self.persist(action == StepAction::Execute && fx.params().step_timeout_us.is_some(), fx);
                if !action.is_parallel() {
                    self.start_action(order, fx);
                }
            }
            StepAction::Execute | StepAction::Confirm | StepAction::Compensate | StepAction::Cancel => {
                self.finish(order, !action.is_rollback(), fx);
            }
            StepAction::Try => {
                fx.cancel_timer(Timer::TryTimeout(order));
                self.decide(order, StepAction::Confirm, Note::AllReserved { order }, fx);
            }
            StepAction::Publish => {
                fx.cancel_timer(Timer::Retry(order));
                if fx.params().style == CoordinationStyle::Outbox {
                    // The remaining steps cannot be rejected, so success is certain.
                    self.send_outcome(order, true, fx);
                } else {
                    self.persist(false, fx);
                }
            }
        }
    }

    /// Starts a rollback that includes the pending step, because that step may still take effect.
    fn on_step_timeout(&mut self, order: Order, fx: &mut NodeEffects<'_>) {
        let Some(Progress { action: StepAction::Execute, pending }) = self.open.get_mut(&order) else {
            return;
        };
        let Some(&service) = pending.first() else { return };
        pending.remove(0);
        self.decide(order, StepAction::Compensate, Note::StepTimedOut { order, service }, fx);
    }

    /// Starts a rollback: compensations in reverse order, or cancellations in parallel.
    fn begin_rollback(&mut self, order: Order, by: Option<NodeId>, fx: &mut NodeEffects<'_>) {
        let action = match self.open.get(&order) {
            Some(Progress { action: StepAction::Execute, .. }) => StepAction::Compensate,
            Some(Progress { action: StepAction::Try, .. }) => StepAction::Cancel,
            _ => return,
        };
        fx.cancel_timer(Timer::TryTimeout(order));
        self.decide(order, action, Note::TurnedBack { order, by }, fx);
    }

    fn decide(&mut self, order: Order, action: StepAction, note: Note, fx: &mut NodeEffects<'_>) {
        let Some(progress) = self.open.get_mut(&order) else { return };
        let mut pending = fx.params().steps(order);
        if action == StepAction::Compensate {
            pending.truncate(pending.len() - progress.pending.len());
            pending.reverse();
        }
        let is_finished = pending.is_empty();
        *progress = Progress { action, pending };
        self.persist(fx.params().is_enabled(Rule::LogDecision), fx);
        fx.note(note);
        if is_finished {
            return self.finish(order, false, fx);
        }
        self.start_action(order, fx);
    }

    fn finish(&mut self, order: Order, is_done: bool, fx: &mut NodeEffects<'_>) {
        self.open.remove(&order);
        fx.cancel_timer(Timer::Retry(order));
        cancel_step_timeout(order, fx);
        // With an outbox, the client already has the outcome and may have placed later orders.
        if self.last_outcomes.get(&order.client).is_some_and(|&(number, _)| number >= order.number) {
            self.persist(true, fx);
        } else {
            self.send_outcome(order, is_done, fx);
        }
        fx.note(Note::Ended { order, is_done });
    }

    fn send_outcome(&mut self, order: Order, is_done: bool, fx: &mut NodeEffects<'_>) {
        self.last_outcomes.insert(order.client, (order.number, is_done));
        self.persist(true, fx);
        fx.send(order.client, Message::Ended { order, is_done });
    }
}

fn cancel_step_timeout(order: Order, fx: &mut NodeEffects<'_>) {
    if fx.params().step_timeout_us.is_some() {
        fx.cancel_timer(Timer::StepTimeout(order));
    }
}
