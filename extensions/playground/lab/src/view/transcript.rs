//! The requests, server messages and crashes of a run, collected by replaying it.

use std::sync::Arc;

use faultscope_lab::linearizability::{HistoryEvent, history_event};
use faultscope_lab::prelude::*;

use crate::Step;
use crate::properties::kafka::Logs;
use crate::properties::transactions::Transactions;
use crate::protocol::service::StaleRead;
use crate::protocol::{Answer, Message, Note, Request};

/// The start of the lines in which the Raft adapter points to a likely mistake.
const WARNING_PREFIX: &str = "warning: ";
const MAX_WARNINGS: usize = 2;

/// A step number and its time in microseconds.
pub(super) type Moment = (u64, u64);

/// A client's request and what became of it.
pub(super) struct Exchange {
    pub(super) op: u64,
    pub(super) client: NodeId,
    pub(super) msg_id: Option<u64>,
    pub(super) request: Request,
    pub(super) called: Moment,
    pub(super) received: Option<Moment>,
    /// The step in which a server first sent a reply.
    pub(super) answered: Option<Moment>,
    /// The server that sent that reply, or else the one that was asked. They differ if the request was forwarded.
    pub(super) responder: NodeId,
    /// The step in which the client reported the result, and that result.
    pub(super) result: Option<(Moment, Answer)>,
}

impl Exchange {
    pub(super) fn answer(&self) -> Option<&Answer> {
        self.result.as_ref().map(|(_, answer)| answer)
    }

    /// Returns the number of the step in which the client reported the result, or 0.
    pub(super) fn end(&self) -> u64 {
        self.result.as_ref().map_or(0, |((number, _), _)| *number)
    }
}

/// A message that arrived or was lost.
pub(super) struct Transfer {
    pub(super) at: Moment,
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    pub(super) message: Message,
    pub(super) is_lost: bool,
    /// Whether it was held, and an action has delivered it.
    pub(super) is_late: bool,
}

/// A call of `node.applied`.
pub(super) struct Application {
    pub(super) at: Moment,
    pub(super) node: NodeId,
    pub(super) index: u64,
    /// The value as JSON.
    pub(super) value: Arc<str>,
}

/// The events of a run, each list in order.
#[derive(Default)]
pub(super) struct Transcript {
    pub(super) exchanges: Vec<Exchange>,
    /// The messages between servers.
    pub(super) transfers: Vec<Transfer>,
    pub(super) crashes: Vec<(Moment, NodeId)>,
    pub(super) applications: Vec<Application>,
    /// The notes about elections and snapshots.
    pub(super) reports: Vec<(Moment, NodeId, Note)>,
    /// The first log lines that begin with [`WARNING_PREFIX`].
    pub(super) warnings: Vec<(Moment, NodeId, Note)>,
    /// The stale reads, each with the service that answered it.
    pub(super) stale_reads: Vec<(Moment, NodeId, StaleRead)>,
    /// The steps in which a client ignored a message.
    pub(super) ignored: Vec<(Moment, NodeId)>,
    /// The operation id and client of each event in the history that the property checks, if it checks one.
    pub(super) history: Vec<(u64, NodeId, HistoryEvent)>,
    pub(super) logs: Logs,
    pub(super) transactions: Transactions,
    pub(super) last: Moment,
}

impl Transcript {
    /// Replays the steps up to and including `last`.
    pub(super) fn new(run: &Run, property: &Property, last: u64) -> Self {
        let mut transcript = Self::default();
        run.replay_world(last, |_, step| {
            if let (Some(op), Some(node), Some(event)) = (step.op, step.node, history_event(property, step)) {
                transcript.history.push((op, node, event));
            }
            transcript.record(step.into());
        });
        transcript
    }

    fn record(&mut self, step: Step<'_>) {
        let at = (step.number, step.at_us);
        self.last = at;
        self.logs.record(step);
        self.transactions.record(step);
        let Some(node) = step.node else { return };
        if let (Some(&request), Some(op)) = (step.command(), step.op) {
            let request =
                Request { server: step.sent().next().map_or(request.server, |sent| sent.to), ..request };
            let exchange = Exchange {
                op,
                client: node,
                msg_id: step.sent().find_map(|sent| id_in(sent.body, "msg_id")),
                request,
                called: at,
                received: None,
                answered: None,
                responder: request.server,
                result: None,
            };
            self.exchanges.push(exchange);
        }
        if let Some(reply) = step.reply()
            && let Some(exchange) = self.exchanges.iter_mut().rfind(|exchange| step.op == Some(exchange.op))
        {
            exchange.request = reply.request;
            exchange.result = Some((at, reply.answer.clone()));
        }
        if step.kind == StepKind::Crash {
            self.crashes.push((at, node));
        }
        for note in step.notes() {
            match note {
                Note::Ignored => self.ignored.push((at, node)),
                Note::StaleRead { read } => self.stale_reads.push((at, node, read.clone())),
                Note::Applied { index, value, .. } => {
                    self.applications.push(Application { at, node, index: *index, value: value.clone() });
                }
                Note::Logged { text }
                    if text.starts_with(WARNING_PREFIX) && self.warnings.len() < MAX_WARNINGS =>
                {
                    self.warnings.push((at, node, note.clone()));
                }
                Note::BecameLeader { .. } | Note::GotVote { .. } | Note::Restored { .. } => {
                    self.reports.push((at, node, note.clone()));
                }
                _ => {}
            }
        }
        if let (Some(from), Some(message), false) = (step.from, step.message_body(), node.is_client()) {
            let is_lost = step.kind == StepKind::Lost;
            if !from.is_client() {
                let is_late = matches!(step.action, Some(Action::Deliver(_))) && !is_lost;
                self.transfers.push(Transfer {
                    at,
                    from,
                    to: node,
                    message: message.clone(),
                    is_lost,
                    is_late,
                });
            } else if let Some(exchange) = self
                .exchange_of([from, node], id_in(message, "msg_id"), |it| it.received)
                .filter(|_| !is_lost)
            {
                exchange.received.get_or_insert(at);
            }
        }
        for sent in step.sent().filter(|sent| sent.to.is_client()) {
            if let Some(exchange) =
                self.exchange_of([sent.to, node], id_in(sent.body, "in_reply_to"), |it| it.answered)
                && exchange.answered.is_none()
            {
                exchange.answered = Some(at);
                exchange.responder = node;
            }
        }
    }

    /// Returns the exchange that a message belongs to. A client may reuse a `msg_id`, so this prefers the oldest pending
    /// request to `server` that has not reached `stage`.
    fn exchange_of(
        &mut self,
        [client, server]: [NodeId; 2],
        msg_id: Option<u64>,
        stage: fn(&Exchange) -> Option<Moment>,
    ) -> Option<&mut Exchange> {
        let matching = self.exchanges.iter_mut().filter(|it| (it.client, it.msg_id) == (client, msg_id));
        matching.min_by_key(|it| (it.result.is_some(), stage(it).is_some(), it.request.server != server))
    }

    /// Returns the exchange that ended last among those that satisfy `filter`.
    pub(super) fn latest(&self, filter: &dyn Fn(&Exchange) -> bool) -> Option<&Exchange> {
        self.exchanges.iter().filter(|it| it.result.is_some() && filter(it)).max_by_key(|it| it.end())
    }
}

/// Returns the message id in a field of a message's body.
fn id_in(message: &Message, field: &str) -> Option<u64> {
    serde_json::from_str::<Value>(&message.json).ok()?[field].as_u64()
}
