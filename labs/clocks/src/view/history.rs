//! The latest events of a run.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::logical::{
    MAX_PROCESSES, Message, Note, Process, Timestamp, Vector, process_index,
};

use crate::query::{Causality, Event};
use crate::{Step, World, strings};

const MAX_ENTRIES: usize = 24;

/// An event, or an attempt at one that the clock rejected.
#[derive(Clone, Copy)]
pub(super) struct Entry {
    /// The 1-based position in the run.
    pub(super) id: u32,
    /// For a rejected attempt, the past is empty and the timestamp is `previous`.
    pub(super) event: Event,
    pub(super) rejection: Option<LocalizedText>,
    /// The process's clock before the event.
    pub(super) previous: Timestamp,
    pub(super) at_us: u64,
    /// The reading of the process's physical clock.
    pub(super) wall_us: i64,
    /// The id of the message that the event sent, until a copy of it is delivered.
    pub(super) message: Option<u64>,
    /// Whether every copy of that message was lost.
    pub(super) is_lost: bool,
}

impl Entry {
    /// Returns a name such as `B2`, for the second event of B.
    pub(super) fn name(&self) -> String {
        format!("{}{}", strings::process_name(self.event.process), self.event.number())
    }

    /// Returns the physical clock's reading in whole milliseconds, as a hybrid clock uses it.
    pub(super) const fn wall_ms(&self) -> i64 {
        self.wall_us.div_euclid(1000)
    }

    pub(super) fn happened_before(&self, other: &Self) -> bool {
        self.id != other.id && self.event.number() <= other.event.past.get(self.event.process)
    }

    pub(super) fn is_concurrent_with(&self, other: &Self) -> bool {
        self.id != other.id && !self.happened_before(other) && !other.happened_before(self)
    }

    /// Returns whether this event sent the message of `receipt`.
    pub(super) fn is_send_of(&self, receipt: &Event) -> bool {
        self.rejection.is_none()
            && receipt.kind.peer() == Some(self.event.process)
            && receipt.kind.received() == Some(self.event.timestamp)
            && receipt.send.is_none_or(|number| number == self.event.number())
    }
}

#[derive(Clone, Default)]
pub(crate) struct EventHistory {
    causality: Causality,
    clocks: [Option<Timestamp>; MAX_PROCESSES],
    /// The oldest is first.
    pub(super) entries: Vec<Entry>,
    /// The number of faults so far, apart from the momentary latency of a message drawn by the user.
    pub(super) faults: u64,
    last_fault_us: Option<u64>,
}

impl History<Process> for EventHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        match step.action {
            None | Some(Action::Command { .. }) => {}
            Some(Action::Restore) => self.faults -= u64::from(self.last_fault_us.take() == Some(step.at_us)),
            Some(_) => {
                self.faults += 1;
                self.last_fault_us = Some(step.at_us);
            }
        }
        if let Some(id) = step.message
            && let Some(send) = self.entries.iter_mut().find(|entry| entry.message == Some(id))
        {
            match step.kind {
                StepKind::Deliver => {
                    send.message = None;
                    send.is_lost = false;
                }
                StepKind::Lost => send.is_lost = world.messages_in_flight().all(|copy| copy.id != id),
                _ => {}
            }
        }
        let mut events = self.causality.observe(world, step).into_iter();
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        let clock = &mut self.clocks[process_index(node.id)];
        if clock.is_none() || step.kind == StepKind::Restart {
            *clock = node.machine().map(|process| process.clock);
        }
        for note in step.notes() {
            let Some(previous) = *clock else { return };
            let (kind, rejection) = match *note {
                Note::Event { kind, .. } => (kind, None),
                Note::Refused { kind, .. } | Note::Overflowed { kind } => (kind, Some(strings::REFUSED)),
                Note::Ignored { kind, .. } => (kind, Some(strings::IGNORED)),
            };
            let attempt =
                Event { process: node.id, kind, timestamp: previous, past: Vector::default(), send: None };
            let event = if rejection.is_none() { events.next() } else { None }.unwrap_or(attempt);
            *clock = Some(event.timestamp);
            let id = self.entries.last().map_or(1, |last| last.id.wrapping_add(1));
            let wall_us = node.clock.wall_us(step.at_us);
            let body = Message::Message { timestamp: event.timestamp };
            let message = step.sent().find(|sent| *sent.body == body).map(|sent| sent.id);
            self.entries.push_bounded(
                Entry { id, event, rejection, previous, at_us: step.at_us, wall_us, message, is_lost: false },
                MAX_ENTRIES,
            );
        }
    }
}
