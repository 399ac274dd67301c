//! The clients: customers and the on-call console.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::message::{Command, ConsoleEvent, HealthReport, Message, OperatorAction, Reply, Timer};
use super::note::Note;
use super::{BALANCER_ID, IncidentNode, MONITOR_ID, NodeEffects};

/// A client that sends purchases to the balancer and counts their outcomes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Customer {
    /// The number of the most recent request.
    pub last_number: u64,
    /// Outstanding request numbers, mapped to their operation ids.
    pub open: VecMap<u64, u64>,
    /// The number of successful requests.
    pub ok: u32,
    /// The number of requests that failed or timed out.
    pub failed: u32,
}

impl Customer {
    pub(super) fn handle(&mut self, input: Input<IncidentNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body: Command::Buy } => {
                self.last_number += 1;
                self.open.insert(self.last_number, op);
                fx.send(BALANCER_ID, Message::Buy { number: self.last_number });
                fx.set_timer(Timer::Patience(self.last_number), fx.params().customer_timeout_us());
            }
            Input::Message { body: Message::Bought { number, is_ok }, .. } => {
                self.complete_request(number, if is_ok { Reply::Bought } else { Reply::Failed }, fx);
            }
            Input::Timer(Timer::Patience(number)) => self.complete_request(number, Reply::Unanswered, fx),
            Input::Command { op, .. } => fx.reply(op, Reply::Refused),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    /// Completes a request. Late and duplicate responses are ignored.
    fn complete_request(&mut self, number: u64, reply: Reply, fx: &mut NodeEffects<'_>) {
        let Some(op) = self.open.remove(&number) else { return };
        fx.cancel_timer(Timer::Patience(number));
        if reply == Reply::Bought {
            self.ok = self.ok.saturating_add(1);
            fx.note(Note::Sold { number });
        } else {
            self.failed = self.failed.saturating_add(1);
            fx.note(Note::Failed { number });
        }
        fx.reply(op, reply);
    }
}

/// The maximum number of entries that the console keeps.
const MAX_ENTRIES: usize = 12;

/// An alert or log entry received by the console.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ConsoleEntry {
    /// The time of creation on the sender's clock, in microseconds.
    pub written_us: i64,
    /// The time of arrival on the console's clock, in microseconds.
    pub received_us: i64,
    /// The node that sent the entry.
    pub from: NodeId,
    /// The reported event.
    pub event: ConsoleEvent,
}

/// The console's state: received telemetry and pending operator actions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Console {
    /// The sequence number of the latest action.
    pub last_number: u64,
    /// The arrival time of the latest report, and the report.
    pub report: Option<(i64, HealthReport)>,
    /// Alerts and log entries, oldest first. A repeated entry replaces the earlier one.
    pub lines: Vec<ConsoleEntry>,
    /// Unacknowledged actions with their operation ids, keyed by sequence number. Only the first is in flight.
    pub pending_actions: VecMap<u64, (u64, OperatorAction)>,
    /// The operation ids of commands that wait for the next report.
    pub watching: Vec<u64>,
    /// Whether the last alert was dismissed as a false alarm.
    pub is_dismissed: bool,
    /// The most recent operator actions, oldest first, each with the time at which it was entered.
    pub entered: Vec<(i64, OperatorAction)>,
}

impl Console {
    pub(super) fn handle(&mut self, input: Input<IncidentNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { body: Message::Report { report }, .. } => {
                let is_new = self.report.as_ref().is_none_or(|(_, old)| old.written_us < report.written_us);
                if is_new {
                    self.report = Some((fx.now_us(), report));
                    std::mem::take(&mut self.watching).into_iter().for_each(|op| fx.reply(op, Reply::Done));
                }
            }
            Input::Message {
                from,
                body: Message::Page { written_us, event } | Message::Log { written_us, event },
            } => {
                self.lines.retain(|line| (line.from, line.event) != (from, event));
                self.lines.push(ConsoleEntry { written_us, received_us: fx.now_us(), from, event });
                let old = self.lines.len().saturating_sub(MAX_ENTRIES);
                self.lines.drain(..old);
                self.is_dismissed &= !event.is_alert();
            }
            Input::Command { op, body: Command::Watch } => self.watching.push(op),
            Input::Command { op, body: Command::Order(order) } => {
                self.last_number += 1;
                self.pending_actions.insert(self.last_number, (op, order));
                self.entered.push((fx.now_us(), order));
                let old = self.entered.len().saturating_sub(MAX_ENTRIES);
                self.entered.drain(..old);
                if self.pending_actions.len() == 1 {
                    self.send_next_action(fx);
                }
            }
            Input::Message { body: Message::Obeyed { number }, .. } => {
                if let Some((op, order)) = self.pending_actions.remove(&number) {
                    self.is_dismissed |= order == OperatorAction::Dismiss;
                    fx.reply(op, Reply::Done);
                    self.send_next_action(fx);
                }
            }
            Input::Timer(Timer::Order) => self.send_next_action(fx),
            Input::Command { op, .. } => fx.reply(op, Reply::Refused),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    /// Sends the oldest pending action and retries until it is acknowledged.
    fn send_next_action(&self, fx: &mut NodeEffects<'_>) {
        match self.pending_actions.first_key_value() {
            Some((&number, &(_, order))) => {
                fx.send(MONITOR_ID, Message::Order { number, order });
                fx.set_timer(Timer::Order, fx.params().check_us);
            }
            None => fx.cancel_timer(Timer::Order),
        }
    }
}
