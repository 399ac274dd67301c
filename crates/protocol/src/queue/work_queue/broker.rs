//! The broker, which queues messages in arrival order and delivers them to workers.

use faultscope_core::collections::{PersistentMap, VecMap, VecSet};
use faultscope_core::{Input, NodeId};

use super::super::log::RecordId;
use super::message::{Message, Note, Reply, Timer};
use super::{NodeEffects, Rule, Stable, WorkQueueNode};

/// A message in the queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct QueuedMessage {
    /// The message ID, unique within the run.
    pub stamp: RecordId,
    /// The payload.
    pub value: u32,
    /// The delivery count, including deliveries that were never processed.
    pub deliveries: u32,
}

/// The connection of a worker.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Channel {
    /// The worker's sequence number for this connection.
    pub connection: u32,
    /// The queue positions of its unacknowledged messages.
    pub unacked: VecSet<u64>,
}

/// The broker's queue and its connections to workers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Broker {
    /// All messages by queue position, including unacknowledged deliveries.
    pub items: PersistentMap<u64, QueuedMessage>,
    /// The position for the next published message.
    pub next: u64,
    /// The open connections, by worker.
    pub channels: VecMap<NodeId, Channel>,
    /// The highest connection number seen from each worker, open or closed.
    pub newest: VecMap<NodeId, u32>,
    /// The number of messages dropped at the delivery limit.
    pub dropped: u64,
    /// The arrival time of each message ID, if deduplication is enabled.
    pub seen_ids: PersistentMap<RecordId, i64>,
}

impl Broker {
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        fx.set_timer(Timer::Heartbeat, fx.params().heartbeat_us);
        let Stable::Broker(items, next) = stable else { return Self::default() };
        fx.note(Note::Restored { count: items.len() as u64 });
        let mut broker = Self { items, next, ..Self::default() };
        if fx.params().duplicates_us > 0 {
            // The IDs of processed messages are lost, and the window restarts for the rest.
            let now_us = fx.now_us();
            broker.seen_ids.extend(broker.items.values().map(|item| (item.stamp, now_us)));
        }
        broker
    }

    pub(super) fn handle(&mut self, input: Input<WorkQueueNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::Publish { stamp, value } } => {
                if self.check_duplicate(stamp, fx) {
                    fx.note(Note::Duplicate { value });
                    return fx.send(from, Message::Confirm { stamp });
                }
                self.items.insert(self.next, QueuedMessage { stamp, value, deliveries: 0 });
                self.next += 1;
                self.persist(fx.params().is_enabled(Rule::Confirm), fx);
                if fx.params().is_enabled(Rule::Confirm) {
                    fx.send(from, Message::Confirm { stamp });
                }
                self.deliver(fx);
            }
            Input::Message { from, body: Message::Consume { connection } } => {
                self.on_consume(from, connection, fx);
            }
            Input::Message { from, body: Message::Ack { place: position, stamp } } => {
                self.on_ack(from, position, stamp, fx);
            }
            Input::Message { .. } => {}
            Input::Timer(Timer::Session(worker)) => self.close_channel(worker, fx),
            Input::Timer(Timer::Idle) => fx.persist_forced(self.stable()),
            Input::Timer(_) => self.retransmit(fx),
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    /// Returns whether the ID was seen within the deduplication window, recording it if not.
    fn check_duplicate(&mut self, stamp: RecordId, fx: &mut NodeEffects<'_>) -> bool {
        let window_us = fx.params().duplicates_us;
        if window_us == 0 {
            return false;
        }
        let now_us = fx.now_us();
        let is_duplicate =
            self.seen_ids.get(&stamp).is_some_and(|at_us| now_us < at_us.saturating_add_unsigned(window_us));
        if !is_duplicate {
            self.seen_ids.insert(stamp, now_us);
        }
        is_duplicate
    }

    fn stable(&self) -> Stable {
        Stable::Broker(self.items.clone(), self.next)
    }

    /// Persists the queue. With `idle_us` set, an unforced write waits for the broker to go idle, which never
    /// happens under steady load.
    fn persist(&self, force: bool, fx: &mut NodeEffects<'_>) {
        match fx.params().idle_us {
            idle_us if !force && idle_us > 0 => fx.set_timer(Timer::Idle, idle_us),
            _ => fx.persist(self.stable(), force),
        }
    }

    fn on_consume(&mut self, worker: NodeId, connection: u32, fx: &mut NodeEffects<'_>) {
        let is_open = self.channels.get(&worker).is_some_and(|channel| channel.connection == connection);
        if !is_open && self.newest.get(&worker).is_some_and(|newest| connection <= *newest) {
            return fx.send(worker, Message::Close { connection });
        }
        if !is_open {
            self.close_channel(worker, fx);
            self.newest.insert(worker, connection);
            self.channels.insert(worker, Channel { connection, unacked: VecSet::new() });
        }
        fx.set_timer(Timer::Session(worker), fx.params().session_us);
        self.deliver(fx);
    }

    /// Closes a worker's connection and requeues its messages, dropping those over the delivery limit.
    fn close_channel(&mut self, worker: NodeId, fx: &mut NodeEffects<'_>) {
        let Some(channel) = self.channels.remove(&worker) else { return };
        fx.cancel_timer(Timer::Session(worker));
        let limit = fx.params().delivery_limit;
        for position in &channel.unacked {
            let exceeds_limit = |item: &&QueuedMessage| limit > 0 && item.deliveries > limit;
            if let Some(&QueuedMessage { stamp, value, deliveries }) =
                self.items.get(position).filter(exceeds_limit)
            {
                self.items.remove(position);
                self.dropped += 1;
                fx.note(Note::Dropped { stamp, value, times: deliveries });
            }
        }
        if !channel.unacked.is_empty() {
            self.persist(false, fx);
            fx.note(Note::Requeued { worker, count: channel.unacked.len() as u64 });
        }
        self.deliver(fx);
    }

    /// Delivers ready messages, oldest first, each to the least loaded worker.
    fn deliver(&mut self, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        let is_ready =
            |position: &u64| self.channels.values().all(|channel| !channel.unacked.contains(position));
        let ready: Vec<u64> =
            self.items.keys().copied().filter(is_ready).take(usize::from(params.prefetch)).collect();
        for position in ready {
            let available =
                self.channels.iter_mut().filter(|(_, it)| it.unacked.len() < usize::from(params.prefetch));
            let Some((&worker, channel)) = available.min_by_key(|(_, it)| it.unacked.len()) else { return };
            let Some(item) = self.items.get_mut(&position) else { continue };
            item.deliveries += 1;
            let QueuedMessage { stamp, value, deliveries } = *item;
            fx.send(worker, Message::Deliver { place: position, stamp, value, times: deliveries });
            if params.is_enabled(Rule::Acknowledge) {
                channel.unacked.insert(position);
            } else {
                self.items.remove(&position);
                self.persist(false, fx);
                fx.note(Note::Removed { stamp, value, worker });
            }
        }
    }

    fn on_ack(&mut self, worker: NodeId, position: u64, stamp: RecordId, fx: &mut NodeEffects<'_>) {
        let Some(channel) = self.channels.get_mut(&worker).filter(|it| it.unacked.contains(&position)) else {
            return;
        };
        if self.items.get(&position).is_some_and(|item| item.stamp == stamp) {
            channel.unacked.remove(&position);
            if let Some(item) = self.items.remove(&position) {
                fx.note(Note::Removed { stamp, value: item.value, worker });
            }
            self.persist(false, fx);
            self.deliver(fx);
        }
    }

    fn retransmit(&self, fx: &mut NodeEffects<'_>) {
        for (&worker, channel) in &self.channels {
            for &position in &channel.unacked {
                if let Some(&QueuedMessage { stamp, value, deliveries }) = self.items.get(&position) {
                    fx.send(worker, Message::Deliver { place: position, stamp, value, times: deliveries });
                }
            }
        }
        fx.set_timer(Timer::Heartbeat, fx.params().heartbeat_us);
    }
}
