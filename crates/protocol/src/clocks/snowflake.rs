//! Snowflake ids, after Twitter's `IdWorker` (2010): a timestamp, a worker number and a sequence number.
//!
//! An application asks every worker for an id at a fixed interval. Workers never talk to each other, so an id is unique
//! only if its worker never uses a timestamp and sequence number twice.
//!
//! Twitter's worker keeps its last timestamp in memory. [`Rule::PersistBound`] extends that check across restarts.

use std::fmt;

use faultscope_core::{Effects, Input, NodeId, Protocol, Shaped, params, signed_us};
use serde::Serialize;

pub use crate::stepping::Reply;

faultscope_core::rules! {
    /// The three rules that together make a worker's ids increase.
    switchable { CheckClock = "check-clock", PersistBound = "persist-bound", LimitSequence = "limit-sequence", }
    descriptive {}
}

/// The node that asks for ids.
pub const APPLICATION: NodeId = NodeId::client(1);
/// The widths of an id's timestamp, worker number and sequence number, in bits. The sign bit is unused.
pub const FIELD_BITS: [u32; 3] = [41, 10, 12];
/// The largest sequence number that fits in an id.
pub const MAX_SEQUENCE: u16 = (1 << FIELD_BITS[2]) - 1;
/// The number of times that one command makes the application ask.
pub const BATCH_ROUNDS: u8 = 4;

params! {
    /// The parameters of a run.
    pub struct Params for Rule {
        /// The time between two requests to the same worker.
        request_interval_us: u64 = 20_000,
        /// Whether the application asks for ever, rather than [`BATCH_ROUNDS`] times per command.
        is_automatic: bool = true,
        /// How far beyond the current timestamp a worker sets the bound on its disk, rounded up to a millisecond.
        reservation_us: u64 = 100_000,
        /// The largest sequence number in use, at most [`MAX_SEQUENCE`].
        max_sequence: u16 = MAX_SEQUENCE,
        /// Whether worker 2 checks its clock, and worker 3 also persists its bound, even if those rules are disabled.
        /// One run then shows all three designs.
        is_side_by_side: bool = false,
    }
}

impl Params {
    /// Returns whether `worker` applies `rule`.
    pub fn applies(&self, rule: Rule, worker: NodeId) -> bool {
        let is_added = matches!((rule, worker.number()), (Rule::CheckClock, 2..) | (Rule::PersistBound, 3..));
        self.is_enabled(rule) || (self.is_side_by_side && is_added)
    }
}

/// An id, which is ordered like its [number](Self::number) and displayed as `TIMESTAMP·WORKER·SEQUENCE`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Id {
    /// The worker's wall clock, which is negative if it was set back to before the run.
    pub timestamp_ms: i64,
    /// The worker's number, from 1.
    pub worker: u16,
    /// The number that tells apart a worker's ids within one millisecond, from 0.
    pub sequence: u16,
}

impl Id {
    /// Returns the fields as one integer. It fits in 64 bits while the clock is within 69 years of the run's start.
    pub fn number(self) -> i128 {
        let [_, worker_bits, sequence_bits] = FIELD_BITS;
        let prefix = (i128::from(self.timestamp_ms) << worker_bits) | i128::from(self.worker);
        (prefix << sequence_bits) | i128::from(self.sequence)
    }
}

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}·{}·{}", self.timestamp_ms, self.worker, self.sequence)
    }
}

/// A message between the application and a worker.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// Asks for an id.
    GetId,
    /// Delivers an id.
    #[message(reply)]
    NewId { id: Id },
    /// Reports that the worker has no id to give at present.
    #[message(reply)]
    NoId,
}

/// The application's timer.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The next requests are due.
    NextRequest,
}

/// A request from the user.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
pub enum Command {
    /// Asks every worker for an id at the next [`BATCH_ROUNDS`] multiples of the request interval.
    Request,
}

/// A trace event.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// A worker issued an id.
    Issued { id: Id },
    /// A worker reserved the timestamps below a bound.
    #[note(cites(PersistBound))]
    Reserved {
        /// The bound, which is now on disk.
        bound_ms: i64,
    },
    /// A worker refused a request, because its clock is behind a timestamp that it may have used.
    #[note(cites(CheckClock))]
    Refused {
        /// How far the clock must advance before the worker issues ids again.
        behind_ms: u64,
    },
    /// A worker refused a request, because this millisecond has no sequence number left.
    #[note(cites(LimitSequence))]
    Exhausted,
}

/// The state of a worker.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Worker {
    /// The timestamp of the last id or, until the first since a restart, the bound from the disk.
    pub timestamp_ms: Option<i64>,
    /// The next sequence number for that timestamp.
    pub next_sequence: u16,
    /// The bound last written to disk. Every id has a smaller timestamp.
    pub bound_ms: Option<i64>,
}

impl Worker {
    /// Returns the next id, or the reason for a refusal.
    fn next_id(&mut self, fx: &mut Effects<'_, Node>) -> Result<Id, Note> {
        let (params, worker, now_ms) = (fx.params(), fx.id(), fx.now_us().div_euclid(1_000));
        match self.timestamp_ms {
            Some(last_ms) if now_ms < last_ms && params.applies(Rule::CheckClock, worker) => {
                return Err(Note::Refused { behind_ms: last_ms.abs_diff(now_ms) });
            }
            Some(last_ms) if now_ms == last_ms => {}
            _ => {
                self.timestamp_ms = Some(now_ms);
                self.next_sequence = 0;
            }
        }
        if self.next_sequence > params.max_sequence {
            if params.applies(Rule::LimitSequence, worker) {
                return Err(Note::Exhausted);
            }
            self.next_sequence = 0;
        }
        let is_reserved = self.bound_ms.is_some_and(|bound_ms| now_ms < bound_ms);
        if !is_reserved && params.applies(Rule::PersistBound, worker) {
            let bound_ms = now_ms + signed_us(params.reservation_us.div_ceil(1_000));
            self.bound_ms = Some(bound_ms);
            fx.persist_forced(self.bound_ms);
            fx.note(Note::Reserved { bound_ms });
        }
        let id = Id { timestamp_ms: now_ms, worker: worker.number(), sequence: self.next_sequence };
        self.next_sequence += 1;
        Ok(id)
    }
}

/// The state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node {
    /// A server, which issues ids.
    Worker(Worker),
    /// The [`APPLICATION`].
    Application {
        /// The id that arrived last.
        latest: Option<Id>,
        /// How many more times it has been told to ask.
        rounds_left: u8,
    },
}

impl Protocol for Node {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    /// A worker's [bound](Worker::bound_ms).
    type Stable = Option<i64>;

    fn boot(bound_ms: Option<i64>, fx: &mut Effects<'_, Self>) -> Self {
        if fx.id() == APPLICATION {
            if fx.params().is_automatic {
                fx.set_timer(Timer::NextRequest, fx.params().request_interval_us);
            }
            return Self::Application { latest: None, rounds_left: 0 };
        }
        Self::Worker(Worker { timestamp_ms: bound_ms, next_sequence: 0, bound_ms })
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match (self, input) {
            (Self::Application { rounds_left, .. }, Input::Command { op, body: Command::Request }) => {
                let interval_us = fx.params().request_interval_us.max(1);
                let elapsed_us = fx.now_us().rem_euclid(signed_us(interval_us)).unsigned_abs();
                *rounds_left = BATCH_ROUNDS;
                fx.set_timer(Timer::NextRequest, interval_us - elapsed_us);
                fx.reply(op, Reply::Accepted);
            }
            (Self::Worker(_), Input::Command { op, .. }) => fx.reply(op, Reply::Ignored),
            (Self::Application { rounds_left, .. }, Input::Timer(Timer::NextRequest)) => {
                *rounds_left = rounds_left.saturating_sub(1);
                if *rounds_left > 0 || fx.params().is_automatic {
                    fx.set_timer(Timer::NextRequest, fx.params().request_interval_us);
                }
                for worker in fx.node_config().peers() {
                    fx.send(worker, Message::GetId);
                }
            }
            (Self::Application { latest, .. }, Input::Message { body: Message::NewId { id }, .. }) => {
                *latest = Some(id);
            }
            (Self::Worker(worker), Input::Message { from, body: Message::GetId }) => {
                let (note, reply) = match worker.next_id(fx) {
                    Ok(id) => (Note::Issued { id }, Message::NewId { id }),
                    Err(refusal) => (refusal, Message::NoId),
                };
                fx.note(note);
                fx.send(from, reply);
            }
            _ => {}
        }
    }
}
