//! A client, which makes one request at a time and retries it until a replica serves it.

use faultscope_core::{Input, NodeId};

use super::message::{Command, Message, Note, Operation, Reply, Timer, Write};
use super::params::{CLIENTS, Guarantee, Key, REPLICAS, Rule, Versions};
use super::{Fx, Sessions};

const MAX_QUEUED_REQUESTS: usize = 16;
/// The wait after a refusal, which is multiplied by the number of attempts up to the retry interval.
const BACKOFF_US: u64 = 10_000;

/// A request in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Request {
    /// The replica being tried.
    pub replica: NodeId,
    /// The read or write.
    pub operation: Operation,
    attempt: u8,
    /// The replicas that have answered a read, and their merged answers.
    has_answered: [bool; 3],
    versions: Versions,
}

/// The state of a client. Its session survives a crash, as a cookie would.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Client {
    /// The latest versions that the session has read.
    pub reads: Versions,
    /// The latest versions that the session has written.
    pub writes: Versions,
    /// The result of the latest read.
    pub result: Option<Versions>,
    /// The number of completed requests, which identifies the pending one.
    pub completed: u64,
    /// The request in progress.
    pub pending: Option<Request>,
    queue: Vec<(NodeId, Operation)>,
}

impl Client {
    pub(super) fn handle(&mut self, input: Input<Sessions>, fx: &mut Fx<'_>) {
        match input {
            Input::Command { op, body: Command::Request { replica, operation } } => {
                let reply = self.submit(replica, operation, fx);
                fx.reply(op, reply);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::WrongNode),
            Input::Timer(Timer::NextRequest) => {
                let (replica, operation) = random_request(fx);
                self.start(replica, operation, fx);
            }
            Input::Timer(_) => self.retry(fx),
            Input::Message { from, body } => self.on_response(from, body, fx),
        }
    }

    fn submit(&mut self, replica: NodeId, operation: Operation, fx: &mut Fx<'_>) -> Reply {
        match operation {
            Operation::Write(key) if key.writer() != fx.id() => return Reply::NotTheWriter,
            _ if self.queue.len() >= MAX_QUEUED_REQUESTS => return Reply::Busy,
            _ if self.pending.is_some() => self.queue.push((replica, operation)),
            _ => self.start(replica, operation, fx),
        }
        Reply::Accepted
    }

    /// Sends the pending request, or else starts or schedules the next.
    pub(super) fn proceed(&mut self, fx: &mut Fx<'_>) {
        if let Some(pending) = self.pending {
            fx.send(pending.replica, self.message(pending, fx));
            fx.set_timer(Timer::Retry, fx.params().retry_us);
        } else if !self.queue.is_empty() {
            let (replica, operation) = self.queue.remove(0);
            self.start(replica, operation, fx);
        } else if fx.params().is_automatic {
            let delay_us = fx.delay_us("think time", 20_000..120_000);
            fx.set_timer(Timer::NextRequest, delay_us);
        }
    }

    fn start(&mut self, replica: NodeId, operation: Operation, fx: &mut Fx<'_>) {
        self.pending = Some(Request {
            replica,
            operation,
            attempt: 0,
            has_answered: [false; 3],
            versions: Versions::default(),
        });
        fx.cancel_timer(Timer::NextRequest);
        fx.persist_forced(Some(Sessions::Client(self.clone())));
        fx.note(match operation {
            Operation::Read(guarantee) => {
                Note::ReadStarted { guarantee: guarantee.unwrap_or(fx.params().guarantee) }
            }
            Operation::Write(key) => Note::WriteStarted { key, version: self.next_version(key) },
        });
        self.proceed(fx);
    }

    const fn next_version(&self, key: Key) -> u32 {
        self.writes.get(key).saturating_add(1)
    }

    fn message(&self, Request { operation, attempt, .. }: Request, fx: &Fx<'_>) -> Message {
        let (request, params) = (self.completed, fx.params());
        match operation {
            Operation::Read(guarantee) => {
                let guarantee = guarantee.unwrap_or(params.guarantee);
                let required = self.required(
                    guarantee.includes(Guarantee::Own) && params.is_enabled(Rule::ReadYourWrites),
                    guarantee.includes(Guarantee::Monotonic) && params.is_enabled(Rule::MonotonicReads),
                );
                Message::Read { request, attempt, guarantee, required }
            }
            Operation::Write(key) => {
                let dependencies = self.required(
                    params.is_enabled(Rule::MonotonicWrites),
                    params.is_enabled(Rule::WritesFollowReads),
                );
                Message::Write {
                    request,
                    attempt,
                    write: Write { key, version: self.next_version(key), dependencies },
                }
            }
        }
    }

    fn required(&self, needs_writes: bool, needs_reads: bool) -> Versions {
        let mut required = if needs_writes { self.writes } else { Versions::default() };
        if needs_reads {
            required.merge(self.reads);
        }
        required
    }

    fn retry(&mut self, fx: &mut Fx<'_>) {
        let Some(pending) = &mut self.pending else { return };
        pending.attempt = pending.attempt.saturating_add(1);
        // After its first answer, a strong read waits for each remaining replica in turn.
        if !fx.params().is_sticky && !pending.has_answered.contains(&true) {
            pending.replica = REPLICAS[usize::from(pending.replica.number()) % REPLICAS.len()];
        }
        self.proceed(fx);
    }

    fn on_response(&mut self, from: NodeId, response: Message, fx: &mut Fx<'_>) {
        let (Some(pending), Some(index)) = (&mut self.pending, REPLICAS.iter().position(|&id| id == from))
        else {
            return;
        };
        let note = match (response, pending.operation) {
            (Message::Behind { request }, _) if request == self.completed && from == pending.replica => {
                let delay_us = BACKOFF_US * (u64::from(pending.attempt) + 1);
                return fx.set_timer(Timer::Retry, delay_us.min(fx.params().retry_us));
            }
            (Message::Value { request, versions }, Operation::Read(guarantee))
                if request == self.completed && !pending.has_answered[index] =>
            {
                let guarantee = guarantee.unwrap_or(fx.params().guarantee);
                pending.has_answered[index] = true;
                pending.versions.merge(versions);
                if guarantee == Guarantee::Strong
                    && fx.params().is_enabled(Rule::CheckFreshness)
                    && let Some(next) = pending.has_answered.iter().position(|has_answered| !has_answered)
                {
                    pending.replica = REPLICAS[next];
                    return self.proceed(fx);
                }
                self.reads.merge(pending.versions);
                self.result = Some(pending.versions);
                Note::ReadDone { guarantee, versions: pending.versions }
            }
            (Message::Written { request }, Operation::Write(key)) if request == self.completed => {
                let version = self.next_version(key);
                self.writes.raise(key, version);
                Note::WriteDone { key, version }
            }
            _ => return,
        };
        self.pending = None;
        self.completed += 1;
        fx.cancel_timer(Timer::Retry);
        fx.persist_forced(Some(Sessions::Client(self.clone())));
        fx.note(note);
        self.proceed(fx);
    }
}

fn random_request(fx: &mut Fx<'_>) -> (NodeId, Operation) {
    let local = CLIENTS.iter().position(|&id| id == fx.id()).filter(|_| fx.params().is_sticky);
    let replica = REPLICAS[local.unwrap_or_else(|| fx.choose("replica", 3) as usize)];
    let key = Key::ALL[fx.choose("key", 3) as usize];
    (replica, if key.writer() == fx.id() { Operation::Write(key) } else { Operation::Read(None) })
}
