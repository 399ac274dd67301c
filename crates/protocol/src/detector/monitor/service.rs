//! A monitored service, which processes a request, calls the next service on its route and counts the
//! outcome.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};

use super::message::{Command, Message, Reply, SpanStatus, Timer, Trace};
use super::{MonitoringNode, NodeEffects, REQUEST_NUMBERS_PER_BOOT, SHOP};

const CART: NodeId = NodeId::server(4);
const SEARCH: NodeId = NodeId::server(5);
const DATABASE: NodeId = NodeId::server(6);

/// The call chains that user requests cycle through: purchase, search and front page.
pub const ROUTES: [&[NodeId]; 3] = [&[SHOP, CART, DATABASE], &[SHOP, SEARCH, DATABASE], &[SHOP, SEARCH]];

/// The number of recent traces kept for the monitor.
const MAX_TRACES: usize = 6;

/// A request in progress at a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PendingRequest {
    /// The caller and its request number, or `None` for a user request.
    pub from: Option<(NodeId, u64)>,
    /// The index into [`ROUTES`].
    pub route: u8,
}

/// A monitored service, with its requests in progress and its metrics.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Service {
    /// The number of times the service has booted.
    pub generation: u32,
    /// Whether processing takes longer than the callers' timeout.
    pub is_slow: bool,
    /// The last request number assigned.
    pub last_number: u64,
    /// The requests in progress, keyed by local request number.
    pub open: VecMap<u64, PendingRequest>,
    /// The number of successful requests.
    pub ok: u32,
    /// The number of requests whose downstream call failed.
    pub failed: u32,
    /// The most recent traces. Only the shop records them.
    pub traces: Vec<Trace>,
}

impl Service {
    pub(super) fn boot(generation: u32, fx: &mut NodeEffects<'_>) -> Self {
        if fx.id() == SHOP && fx.params().is_automatic {
            fx.set_timer(Timer::User, fx.params().request_us);
        }
        Self { generation, last_number: u64::from(generation) * REQUEST_NUMBERS_PER_BOOT, ..Self::default() }
    }

    pub(super) fn handle(&mut self, input: Input<MonitoringNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::Request { number, route } } => {
                self.start_request(PendingRequest { from: Some((from, number)), route }, fx);
            }
            Input::Message { body: Message::Response { number, trace }, .. } => {
                fx.cancel_timer(Timer::Call(number));
                self.complete_request(number, trace, fx);
            }
            Input::Message { from, body: Message::Scrape { number } } => {
                let Self { generation, ok, failed, .. } = *self;
                fx.send(
                    from,
                    Message::Metrics { number, life: generation, ok, failed, traces: self.traces.clone() },
                );
            }
            Input::Timer(Timer::User) => {
                let route = (self.last_number % ROUTES.len() as u64) as u8;
                self.start_request(PendingRequest { from: None, route }, fx);
                fx.set_timer(Timer::User, fx.params().request_us);
            }
            Input::Timer(Timer::Work(number)) => self.call_next_hop(number, fx),
            Input::Timer(Timer::Call(number)) => {
                let timed_out_span = self.next_hop(number, fx).map(|next| (next, SpanStatus::Silent));
                self.complete_request(number, timed_out_span.into_iter().collect(), fx);
            }
            Input::Command { op, body: body @ (Command::Slow | Command::Usual) } => {
                self.is_slow = body == Command::Slow;
                fx.reply(op, Reply::Done);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::Refused),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn start_request(&mut self, call: PendingRequest, fx: &mut NodeEffects<'_>) {
        self.last_number += 1;
        self.open.insert(self.last_number, call);
        let extra_delay_us = if self.is_slow { 2 * fx.params().call_us } else { 0 };
        fx.set_timer(Timer::Work(self.last_number), fx.params().service_us + extra_delay_us);
    }

    /// Returns the next service on the request's route, if any.
    fn next_hop(&self, number: u64, fx: &NodeEffects<'_>) -> Option<NodeId> {
        let route = ROUTES.get(usize::from(self.open.get(&number)?.route))?;
        let index = route.iter().position(|id| *id == fx.id())?;
        route.get(index + 1).copied()
    }

    fn call_next_hop(&mut self, number: u64, fx: &mut NodeEffects<'_>) {
        let Some(next) = self.next_hop(number, fx) else {
            return self.complete_request(number, Trace::new(), fx);
        };
        let Some(&PendingRequest { route, .. }) = self.open.get(&number) else { return };
        fx.send(next, Message::Request { number, route });
        // The outermost caller needs the longest timeout.
        let timeout_factor = if fx.id() == SHOP { 2 } else { 1 };
        fx.set_timer(Timer::Call(number), timeout_factor * fx.params().call_us);
    }

    /// Completes a request, appending this service's span to the downstream trace.
    fn complete_request(&mut self, number: u64, mut trace: Trace, fx: &mut NodeEffects<'_>) {
        let Some(call) = self.open.remove(&number) else { return };
        let has_failed = trace.iter().any(|(_, span)| *span != SpanStatus::Ok);
        *(if has_failed { &mut self.failed } else { &mut self.ok }) += 1;
        trace.push((fx.id(), if has_failed { SpanStatus::Failed } else { SpanStatus::Ok }));
        match call.from {
            Some((from, number)) => fx.send(from, Message::Response { number, trace }),
            None => {
                self.traces.push(trace);
                let excess = self.traces.len().saturating_sub(MAX_TRACES);
                self.traces.drain(..excess);
            }
        }
    }
}
