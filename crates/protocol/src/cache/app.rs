//! An application server: a reader or a writer.

use faultscope_core::collections::VecMap;
use faultscope_core::signed_us;

use super::message::{Command, Message, Timer};
use super::note::Note;
use super::params::{ABSENT_KEYS, CACHE, Key, Operation, PRICE, PRIMARY, Role, Strategy, Version, Workload};
use super::{NodeEffects, Stable, first_id, think_us};

const READER_PROGRAM: &[Operation] = &[Operation::Get, Operation::Read, Operation::Set];
/// The length of a round, in longest think times. Requests begin just after its multiples, so that they overlap.
const ROUND_THINK_TIMES: u64 = 6;

/// An unfinished read or write.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Request {
    /// The key.
    pub key: Key,
    /// The index of the current operation in the server's program.
    pub index: u8,
    /// Whether that operation awaits its reply.
    pub is_pending: bool,
    /// Whether it has been told to wait for a lease or a lock.
    pub is_blocked: bool,
    /// The version that was read or committed.
    pub version: Option<Version>,
    /// The token of the reader's lease.
    pub token: Option<u64>,
}

/// An application server. It has one request at a time, except in an open-loop workload.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct App {
    /// The operations of each request.
    pub program: &'static [Operation],
    /// The unfinished requests. Each has a range of ids, one for each operation, and is listed under the first.
    pub requests: VecMap<u64, Request>,
    /// Whether a request has begun since the server was started or reset.
    pub has_begun: bool,
    pub(super) stable: Stable,
    next_id: u64,
}

impl App {
    pub(super) fn next_operation(&self) -> Option<Operation> {
        match self.requests.first_key_value() {
            Some((_, request)) => (!request.is_pending).then(|| self.operation(request)),
            None => self.program.first().copied(),
        }
    }

    /// Returns the current operation of one of the server's requests.
    pub fn operation(&self, request: &Request) -> Operation {
        self.program[usize::from(request.index)]
    }

    fn is_reader(&self) -> bool {
        self.program == READER_PROGRAM
    }

    pub(super) fn boot(mut stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let params = fx.params();
        let is_reader = params.role(fx.id()) == Role::Reader;
        let program = if is_reader { READER_PROGRAM } else { params.strategy.program() };
        let next_id = first_id(&mut stable, fx);
        schedule_first_arrival(stable.is_automatic, fx);
        Self { program, requests: VecMap::new(), has_begun: false, stable, next_id }
    }

    pub(super) fn on_command(&mut self, command: Command, fx: &mut NodeEffects<'_>) -> bool {
        match command {
            Command::Next => match self.requests.first_key_value() {
                Some((&id, _)) => self.send(id, fx),
                None => self.begin(fx),
            },
            Command::Manual | Command::Automatic => {
                for (&id, _) in self.requests.iter().filter(|(_, request)| !request.is_pending) {
                    self.plan(id, fx);
                }
                schedule_first_arrival(self.stable.is_automatic, fx);
            }
            Command::Reset => {
                while let Some((&id, _)) = self.requests.first_key_value() {
                    self.finish(id, fx);
                }
                self.has_begun = false;
            }
            _ => return false,
        }
        true
    }

    pub(super) fn on_timer(&mut self, timer: Timer, fx: &mut NodeEffects<'_>) {
        match timer {
            Timer::Arrival if fx.params().workload.is_open_loop() => {
                fx.set_timer(Timer::Arrival, interval_us(fx) * fx.node_config().clients.len() as u64);
                self.begin(fx);
            }
            Timer::Arrival if self.requests.is_empty() => self.begin(fx),
            Timer::Next(id) | Timer::Retry(id) => self.send(id, fx),
            Timer::Timeout(id) => self.fail(id, fx),
            _ => {}
        }
    }

    pub(super) fn on_message(&mut self, message: Message, fx: &mut NodeEffects<'_>) {
        let (Message::Hit { id: reply_id, .. }
        | Message::Miss { id: reply_id, .. }
        | Message::Row { id: reply_id, .. }
        | Message::Done { id: reply_id, .. }
        | Message::Wait { id: reply_id }
        | Message::Rejected { id: reply_id }) = message
        else {
            return;
        };
        let is_awaited = |(id, request): &(&u64, &mut Request)| {
            request.is_pending && **id + u64::from(request.index) == reply_id
        };
        let Some((&id, request)) = self.requests.iter_mut().find(is_awaited) else { return };
        request.is_pending = false;
        request.is_blocked = matches!(message, Message::Wait { .. });
        fx.cancel_timer(Timer::Retry(id));
        match message {
            Message::Hit { version, .. } => {
                fx.note(Note::Answered { version });
                return self.finish(id, fx);
            }
            Message::Rejected { .. } => return self.fail(id, fx),
            Message::Wait { .. } if self.stable.is_automatic => {
                return fx.set_timer(Timer::Next(id), fx.params().retry_us);
            }
            Message::Wait { .. } => return self.plan(id, fx),
            Message::Miss { token, .. } => request.token = token,
            Message::Row { version, .. } => {
                request.version = version;
                fx.cancel_timer(Timer::Timeout(id));
                fx.note(Note::Answered { version });
            }
            Message::Done { version, .. } => request.version = version.or(request.version),
            _ => {}
        }
        request.index += 1;
        let (request, is_reader) = (*request, self.is_reader());
        let is_finished = usize::from(request.index) == self.program.len();
        // The user does not wait for a second delete.
        let is_acknowledged = match fx.params().strategy {
            Strategy::DoubleDelete => !is_finished,
            _ => is_finished,
        };
        if let Some(version) = request.version.filter(|_| is_acknowledged && !is_reader) {
            fx.note(Note::Acknowledged { version });
        }
        if is_finished {
            self.finish(id, fx);
        } else if fx.params().workload.is_open_loop() {
            self.send(id, fx);
        } else {
            self.plan(id, fx);
        }
    }

    fn begin(&mut self, fx: &mut NodeEffects<'_>) {
        let (id, keys) = (self.next_id, fx.params().keys);
        let key = match fx.params().workload {
            Workload::ManyKeys => 1 + fx.choose("product", keys),
            Workload::MissingKeys => keys + 1 + fx.choose("absent product", ABSENT_KEYS),
            Workload::Rounds | Workload::OnDemand | Workload::HotKey => PRICE,
        };
        self.next_id = id + self.program.len() as u64;
        self.has_begun = true;
        self.requests.insert(id, Request { key, ..Request::default() });
        if fx.params().workload.is_open_loop() {
            fx.set_timer(Timer::Timeout(id), fx.params().timeout_us);
        } else {
            fx.note(Note::Began);
        }
        self.send(id, fx);
    }

    /// Sends the current operation of a request. A writer repeats it until it gets a reply, and a reader times out.
    fn send(&mut self, first_id: u64, fx: &mut NodeEffects<'_>) {
        let (params, is_reader) = (fx.params(), self.is_reader());
        let Some(request) = self.requests.get_mut(&first_id) else { return };
        let Request { key, index, version, token, .. } = *request;
        let id = first_id + u64::from(index);
        request.is_pending = true;
        match (self.program[usize::from(index)], version) {
            (Operation::Get, _) => fx.send(CACHE, Message::Get { id, key }),
            (Operation::Read, _) => fx.send(params.read_copy(), Message::Select { id, key }),
            (Operation::Set, Some(version)) if !is_reader => fx.send(CACHE, Message::Set { id, version }),
            (Operation::Set, _) => {
                fx.send(CACHE, Message::Fill { id, key, version, token });
                return self.finish(first_id, fx);
            }
            (Operation::Update, _) => fx.send(PRIMARY, Message::Update { id }),
            (Operation::Commit, _) => fx.send(PRIMARY, Message::Commit { id }),
            (Operation::Delete, _) => fx.send(CACHE, Message::Delete { id }),
            (Operation::Apply | Operation::Evict, _) => {}
        }
        if !is_reader {
            fx.set_timer(Timer::Retry(first_id), params.retry_us);
        } else if !params.workload.is_open_loop() {
            fx.set_timer(Timer::Timeout(first_id), params.timeout_us);
        }
    }

    /// Schedules the next operation of a request, or leaves it to the user.
    fn plan(&self, id: u64, fx: &mut NodeEffects<'_>) {
        if !self.stable.is_automatic {
            fx.cancel_timer(Timer::Next(id));
            return fx.cancel_timer(Timer::Timeout(id));
        }
        let Some(request) = self.requests.get(&id) else { return };
        let is_second_delete = fx.params().strategy == Strategy::DoubleDelete
            && (self.operation(request), request.version.is_some()) == (Operation::Delete, true);
        let after_us = if is_second_delete { fx.params().delay_us } else { think_us(fx) };
        fx.set_timer(Timer::Next(id), after_us);
    }

    fn fail(&mut self, id: u64, fx: &mut NodeEffects<'_>) {
        fx.note(Note::Failed);
        self.finish(id, fx);
    }

    fn finish(&mut self, id: u64, fx: &mut NodeEffects<'_>) {
        self.requests.remove(&id);
        for timer in [Timer::Next(id), Timer::Retry(id), Timer::Timeout(id)] {
            fx.cancel_timer(timer);
        }
        if self.stable.is_automatic && fx.params().workload == Workload::Rounds {
            let round_us = ROUND_THINK_TIMES * fx.params().think_us.1.max(1);
            let after_us =
                round_us - fx.now_us().rem_euclid(signed_us(round_us)).unsigned_abs() + think_us(fx);
            fx.set_timer(Timer::Arrival, after_us);
        }
    }
}

/// In an open-loop workload, the servers take turns.
fn schedule_first_arrival(is_automatic: bool, fx: &mut NodeEffects<'_>) {
    let after_us = match fx.params().workload {
        _ if !is_automatic => return fx.cancel_timer(Timer::Arrival),
        Workload::OnDemand => return,
        Workload::Rounds => think_us(fx),
        _ => interval_us(fx) * u64::from(fx.id().number()),
    };
    fx.set_timer(Timer::Arrival, after_us);
}

/// Returns the time between two requests of an open-loop workload, in microseconds.
fn interval_us(fx: &NodeEffects<'_>) -> u64 {
    1_000_000 / u64::from(fx.params().rate_per_s.clamp(1, 1_000_000))
}
