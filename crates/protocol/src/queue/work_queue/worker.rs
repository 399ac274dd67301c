//! The worker, which processes and acknowledges one message at a time.

use std::collections::VecDeque;

use faultscope_core::Input;
use faultscope_core::collections::PersistentSet;

use super::super::log::RecordId;
use super::message::{Message, Note, Reply, Timer};
use super::{NodeEffects, Rule, Stable, WorkQueueNode, broker_id};

/// A worker's connection to the broker and the messages delivered on it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Worker {
    /// The sequence number of the current connection (durable).
    pub connection: u32,
    /// The prefetched messages, oldest first, as `(position, ID, value, delivery count)`.
    pub held: VecDeque<(u64, RecordId, u32, u32)>,
    /// The deliveries processed on this connection, as `(position, ID, delivery count)`. A message published
    /// twice has two positions.
    pub done: PersistentSet<(u64, RecordId, u32)>,
    /// The number of messages processed since boot.
    pub processed: u64,
}

impl Worker {
    pub(super) fn boot(stable: &Stable, fx: &mut NodeEffects<'_>) -> Self {
        let connection = if let Stable::Worker(connection) = stable { *connection } else { 0 };
        let mut worker = Self { connection, ..Self::default() };
        worker.connect(fx);
        worker
    }

    fn connect(&mut self, fx: &mut NodeEffects<'_>) {
        self.connection += 1;
        self.held.clear();
        self.done = PersistentSet::default();
        fx.cancel_timer(Timer::Work);
        fx.persist_forced(Stable::Worker(self.connection));
        self.send_heartbeat(fx);
    }

    fn send_heartbeat(&self, fx: &mut NodeEffects<'_>) {
        fx.send(broker_id(fx), Message::Consume { connection: self.connection });
        fx.set_timer(Timer::Heartbeat, fx.params().heartbeat_us);
    }

    pub(super) fn handle(&mut self, input: Input<WorkQueueNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { body: Message::Deliver { place: position, stamp, value, times }, .. } => {
                if self.done.contains(&(position, stamp, times)) {
                    return fx.send(broker_id(fx), Message::Ack { place: position, stamp });
                }
                if !self.held.iter().any(|it| (it.0, it.1) == (position, stamp)) {
                    self.held.push_back((position, stamp, value, times));
                    if self.held.len() == 1 {
                        fx.set_timer(Timer::Work, fx.params().work_us);
                    }
                }
            }
            Input::Message { body: Message::Close { connection }, .. } if connection == self.connection => {
                self.connect(fx);
            }
            Input::Message { .. } => {}
            Input::Timer(Timer::Work) => self.on_processed(fx),
            Input::Timer(_) => self.send_heartbeat(fx),
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    fn on_processed(&mut self, fx: &mut NodeEffects<'_>) {
        let Some((position, stamp, value, times)) = self.held.pop_front() else { return };
        if value > 0 && value == fx.params().poison {
            // Model a crash and restart by dropping the connection and all prefetched messages.
            fx.note(Note::Poisoned { value, held: self.held.len() as u64 + 1 });
            return self.connect(fx);
        }
        self.processed += 1;
        fx.note(Note::Processed { stamp, value, times });
        if fx.params().is_enabled(Rule::Acknowledge) {
            self.done.insert((position, stamp, times));
            fx.send(broker_id(fx), Message::Ack { place: position, stamp });
        }
        if !self.held.is_empty() {
            fx.set_timer(Timer::Work, fx.params().work_us);
        }
    }
}
