//! The balancer, which routes each request to a shop replica and retries on another if it fails.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};

use super::message::{ConsoleEvent, Message, Reply, Service, Timer};
use super::note::Note;
use super::{IncidentNode, NodeEffects, notify_console};
use crate::detector::monitor::{SpanStatus, Trace};

/// The maximum number of traces buffered for the monitor.
const MAX_TRACES: usize = 8;

/// The current attempt at a customer's request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Attempt {
    /// The customer that sent the request.
    pub customer: NodeId,
    /// The customer's request number.
    pub number: u64,
    /// The shop replica handling this attempt.
    pub shop: NodeId,
    /// The hosts that failed earlier attempts.
    pub failed: Vec<NodeId>,
}

/// The load balancer's routing table, outstanding attempts and traffic counters.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Balancer {
    /// The last attempt number assigned.
    pub last_number: u64,
    /// The shop replicas in rotation.
    pub shops: Vec<NodeId>,
    /// The stock replicas in rotation.
    pub stocks: Vec<NodeId>,
    /// The round-robin counter.
    pub turn: u32,
    /// Outstanding attempts, keyed by attempt number.
    pub open: VecMap<u64, Attempt>,
    /// The number of successful requests since the last probe.
    pub ok: u32,
    /// The number of failed requests since the last probe.
    pub failed: u32,
    /// The traces of failed attempts, including those masked by a retry.
    pub traces: Vec<Trace>,
}

impl Balancer {
    pub(super) fn boot(last_number: u64, fx: &NodeEffects<'_>) -> Self {
        let placement = fx.params().initial_placement();
        let hosts_running = |service: Service| {
            placement.iter().filter(|(_, job)| job.service == service).map(|(host, _)| *host).collect()
        };
        Self {
            last_number,
            shops: hosts_running(Service::Shop),
            stocks: hosts_running(Service::Stock),
            ..Self::default()
        }
    }

    pub(super) fn handle(&mut self, input: Input<IncidentNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::Buy { number } } => {
                self.start_attempt(Attempt { customer: from, number, shop: from, failed: Vec::new() }, fx);
            }
            Input::Message { body: Message::Served { number, trace }, .. } => {
                self.complete_attempt(number, trace, fx);
            }
            Input::Timer(Timer::Try(number)) => {
                let timed_out_span = self.open.get(&number).map(|attempt| (attempt.shop, SpanStatus::Silent));
                self.complete_attempt(number, timed_out_span.into_iter().collect(), fx);
            }
            Input::Message { body: Message::Routes { shops, stocks }, .. } => {
                self.shops = shops;
                self.stocks = stocks;
            }
            Input::Message { from, body: Message::Probe { number } } => {
                let (ok, failed) = (std::mem::take(&mut self.ok), std::mem::take(&mut self.failed));
                let traces = std::mem::take(&mut self.traces);
                fx.send(from, Message::Traffic { number, ok, failed, traces });
            }
            Input::Command { op, .. } => fx.reply(op, Reply::Refused),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn start_attempt(&mut self, attempt: Attempt, fx: &mut NodeEffects<'_>) {
        let turn = self.turn as usize;
        self.turn = self.turn.wrapping_add(1);
        // Move to the next stock replica once per cycle of shop replicas, so that every pairing occurs.
        let round = turn.checked_div(self.shops.len()).unwrap_or(0);
        let shop = next_replica(&self.shops, turn, &attempt.failed);
        let Some((shop, stock)) = shop.zip(next_replica(&self.stocks, round, &attempt.failed)) else {
            return self.send_response(&attempt, false, fx);
        };
        self.last_number += 1;
        let number = self.last_number;
        self.open.insert(number, Attempt { shop, ..attempt });
        fx.send(shop, Message::Serve { number, stock });
        fx.set_timer(Timer::Try(number), 2 * fx.params().call_us);
    }

    /// Completes an attempt. The first failed span is the deepest, so it identifies the host to avoid.
    fn complete_attempt(&mut self, number: u64, trace: Trace, fx: &mut NodeEffects<'_>) {
        let Some(mut attempt) = self.open.remove(&number) else { return };
        fx.cancel_timer(Timer::Try(number));
        let Some(&(host, span)) = trace.iter().find(|(_, span)| *span != SpanStatus::Ok) else {
            return self.send_response(&attempt, true, fx);
        };
        if span == SpanStatus::Silent && host == attempt.shop {
            notify_console(ConsoleEvent::CallFailed(host), fx);
        }
        if self.traces.len() < MAX_TRACES {
            self.traces.push(trace);
        }
        attempt.failed.push(host);
        if attempt.failed.len() < fx.params().max_attempts() as usize {
            fx.note(Note::Retried { host });
            self.start_attempt(attempt, fx);
        } else {
            self.send_response(&attempt, false, fx);
        }
    }

    fn send_response(&mut self, attempt: &Attempt, is_ok: bool, fx: &mut NodeEffects<'_>) {
        *(if is_ok { &mut self.ok } else { &mut self.failed }) += 1;
        fx.send(attempt.customer, Message::Bought { number: attempt.number, is_ok });
    }
}

/// Picks a replica in round-robin order, using one in `failed` only as a last resort.
fn next_replica(replicas: &[NodeId], turn: usize, failed: &[NodeId]) -> Option<NodeId> {
    let rotation = || (0..replicas.len()).map(|offset| replicas[(turn + offset) % replicas.len()]);
    rotation().find(|host| !failed.contains(host)).or_else(|| rotation().next())
}
