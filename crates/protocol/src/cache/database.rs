//! The primary and its replica.

use std::collections::VecDeque;

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;

use super::message::{Command, Message, Timer};
use super::note::Note;
use super::params::{Key, PRICE, PRIMARY, Rule, Version};
use super::{NodeEffects, Stable};

/// A read that waits for a connection or runs on one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Query {
    /// The reader.
    pub client: NodeId,
    /// The id of its request.
    pub id: u64,
    /// The row's key.
    pub key: Key,
}

/// A database, which sends its log to its subscribers until they acknowledge it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Database {
    /// The price's version, and what else survives a crash.
    pub stable: Stable,
    /// The writer that holds the row's lock.
    pub lock: Option<NodeId>,
    /// The waiting queries, oldest first. They run even if their readers have given up.
    pub queue: VecDeque<Query>,
    /// The number of queries that may wait.
    pub queue_limit: u32,
    /// The running queries, by serial number.
    pub running: VecMap<u64, Query>,
    next_serial: u64,
    /// The version that each subscriber has acknowledged.
    subscribers: VecMap<NodeId, Version>,
}

impl Database {
    /// The initial limit of the queue. At the default settings, a query at its end waits for 25 s.
    pub const MAX_QUEUE: u32 = 1_000;

    /// Returns the number of waiting and running queries.
    pub fn queries(&self) -> u32 {
        (self.queue.len() + self.running.len()) as u32
    }

    pub(super) fn is_publishing(&self) -> bool {
        self.subscribers.values().any(|&acknowledged| acknowledged < self.stable.version)
    }

    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let (params, id) = (fx.params(), fx.id());
        let followed = if params.is_enabled(Rule::FollowReadCopy) { params.read_copy() } else { PRIMARY };
        let subscribers =
            [params.replica().filter(|_| id == PRIMARY), params.follower().filter(|_| id == followed)];
        let database = Self {
            stable,
            lock: None,
            queue: VecDeque::new(),
            queue_limit: Self::MAX_QUEUE,
            running: VecMap::new(),
            next_serial: 0,
            subscribers: subscribers.into_iter().flatten().map(|subscriber| (subscriber, 0)).collect(),
        };
        database.publish(fx);
        database.schedule_apply(fx);
        database
    }

    pub(super) fn on_command(&mut self, command: Command, fx: &mut NodeEffects<'_>) -> bool {
        match command {
            Command::Next => self.apply(self.stable.version + 1, fx),
            Command::Manual | Command::Automatic => self.schedule_apply(fx),
            Command::Reset => {
                self.lock = None;
                self.apply(self.stable.received, fx);
            }
            Command::Limit { queries } => {
                self.queue_limit = queries;
                while self.queue.len() > queries as usize
                    && let Some(Query { client, id, .. }) = self.queue.pop_front()
                {
                    fx.send(client, Message::Rejected { id });
                }
            }
            _ => return false,
        }
        true
    }

    pub(super) fn on_timer(&mut self, timer: Timer, fx: &mut NodeEffects<'_>) {
        match timer {
            Timer::Apply(version) if self.stable.is_automatic => self.apply(version, fx),
            Timer::Retry(_) => self.publish(fx),
            Timer::Query(serial) => {
                if let Some(query) = self.running.remove(&serial) {
                    self.answer(query, fx);
                }
                if let Some(query) = self.queue.pop_front() {
                    self.start(query, fx);
                }
            }
            _ => {}
        }
    }

    pub(super) fn on_message(&mut self, client: NodeId, message: Message, fx: &mut NodeEffects<'_>) {
        match message {
            Message::Select { id, key } => self.on_select(Query { client, id, key }, fx),
            Message::Update { id } | Message::Commit { id } => self.on_write(client, id, message, fx),
            Message::Log { version } => {
                let is_new = self.stable.receive_log(client, version, fx);
                if is_new {
                    self.schedule_apply(fx);
                }
            }
            Message::LogAck { version } => {
                if let Some(acknowledged) = self.subscribers.get_mut(&client) {
                    *acknowledged = version.max(*acknowledged);
                }
                if !self.is_publishing() {
                    fx.cancel_timer(Timer::Retry(0));
                }
            }
            _ => {}
        }
    }

    fn on_select(&mut self, query: Query, fx: &mut NodeEffects<'_>) {
        if !fx.params().workload.is_open_loop() {
            self.answer(query, fx);
        } else if self.running.len() < fx.params().connections as usize {
            self.start(query, fx);
        } else if self.queue.len() < self.queue_limit as usize {
            self.queue.push_back(query);
        } else {
            fx.send(query.client, Message::Rejected { id: query.id });
        }
    }

    fn start(&mut self, query: Query, fx: &mut NodeEffects<'_>) {
        self.running.insert(self.next_serial, query);
        fx.set_timer(Timer::Query(self.next_serial), fx.params().query_us);
        self.next_serial += 1;
    }

    fn answer(&self, Query { client, id, key }: Query, fx: &mut NodeEffects<'_>) {
        let version = (key <= fx.params().keys).then_some(if key == PRICE { self.stable.version } else { 0 });
        fx.note(Note::Read { client, id, version });
        fx.send(client, Message::Row { id, version });
    }

    /// Handles an update or a commit. One that is not newer than the writer's latest commit is a duplicate.
    fn on_write(&mut self, client: NodeId, id: u64, message: Message, fx: &mut NodeEffects<'_>) {
        let index = client.number().checked_sub(fx.params().readers + 1);
        let Some(latest) = index.and_then(|index| self.stable.commits.get_mut(usize::from(index))) else {
            return;
        };
        if id <= latest.0 {
            return fx.send(client, Message::Done { id: latest.0, version: Some(latest.1) });
        }
        if matches!(message, Message::Update { .. }) {
            let is_granted = *self.lock.get_or_insert(client) == client;
            fx.note(Note::Locked { client, is_granted });
            let reply = if is_granted { Message::Done { id, version: None } } else { Message::Wait { id } };
            return fx.send(client, reply);
        }
        let version = self.stable.version.saturating_add(1);
        *latest = (id, version);
        self.stable.version = version;
        self.lock = self.lock.filter(|&holder| holder != client);
        fx.persist_forced(self.stable);
        fx.note(Note::Committed { client, id, version });
        fx.send(client, Message::Done { id, version: Some(version) });
        self.publish(fx);
    }

    fn schedule_apply(&self, fx: &mut NodeEffects<'_>) {
        if self.stable.is_automatic && self.stable.is_behind() {
            fx.set_timer(Timer::Apply(self.stable.received), fx.params().lag_us);
        }
    }

    fn apply(&mut self, version: Version, fx: &mut NodeEffects<'_>) {
        if version > self.stable.version {
            self.stable.version = version;
            fx.persist_forced(self.stable);
            fx.note(Note::Applied { version });
            self.publish(fx);
        }
    }

    fn publish(&self, fx: &mut NodeEffects<'_>) {
        for (&subscriber, _) in self.subscribers.iter().filter(|(_, known)| **known < self.stable.version) {
            fx.send(subscriber, Message::Log { version: self.stable.version });
            fx.set_timer(Timer::Retry(0), fx.params().retry_us);
        }
    }
}
