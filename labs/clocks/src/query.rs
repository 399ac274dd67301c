//! The happens-before relation of a run, derived from its steps so that it is right even if the clocks are not.

use std::collections::VecDeque;

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::logical::{
    EventKind, MAX_PROCESSES, Message, Note, Timestamp, Vector, process_index,
};

use super::{Step, World};

/// An event and its causal past.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Event {
    pub(super) process: NodeId,
    pub(super) kind: EventKind,
    pub(super) timestamp: Timestamp,
    /// How many events of each process happened before this one, or are this one.
    pub(super) past: Vector,
    /// For a receipt, the number of the send event at the sender.
    pub(super) send: Option<u64>,
}

impl Event {
    /// Returns the 1-based position among the events of its process.
    pub(super) fn number(&self) -> u64 {
        self.past.get(self.process)
    }
}

/// Tracks the causal past of every process and of every message in flight.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Causality {
    pasts: [Vector; MAX_PROCESSES],
    /// For each event that awaits its disk write, the past of the message that it received, or zero.
    unwritten: [VecDeque<Vector>; MAX_PROCESSES],
    /// The past of each send event, by the id that the message and its duplicates share.
    origins: VecMap<u64, Vector>,
    /// The size of `origins` above which delivered messages are next removed from it.
    origin_limit: usize,
}

impl Causality {
    /// Returns the events of `step`. Must be called for every step.
    pub(super) fn observe(&mut self, world: World<'_>, step: Step<'_>) -> Vec<Event> {
        let Some(process) = step.node else { return Vec::new() };
        let index = process_index(process);
        let delivered = step.message.and_then(|id| self.origins.get(&id)).copied().unwrap_or_default();
        if step.writes > 0 {
            self.unwritten[index].push_back(delivered);
        }
        let mut events = Vec::new();
        for note in step.notes() {
            let &Note::Event { kind, timestamp } = note else { continue };
            let received = self.unwritten[index].pop_front().unwrap_or(delivered);
            let past = self.pasts[index].merged(&received).incremented(process);
            self.pasts[index] = past;
            let body = Message::Message { timestamp };
            for sent in step.sent().filter(|sent| *sent.body == body) {
                self.origins.insert(sent.id, past);
            }
            let send = kind.received().and(kind.peer()).map(|from| received.get(from));
            events.push(Event { process, kind, timestamp, past, send });
        }
        if step.kind == StepKind::Crash {
            self.unwritten[index].clear();
        }
        self.forget_delivered(world);
        events
    }

    fn forget_delivered(&mut self, world: World<'_>) {
        if self.origins.len() > self.origin_limit {
            let in_flight: VecSet<u64> = world.messages_in_flight().map(|message| message.id).collect();
            self.origins.retain(|id, _| in_flight.contains(id));
            self.origin_limit = 2 * self.origins.len();
        }
    }
}
