//! Processes that timestamp their events with a Lamport, vector, hybrid or wall clock.
//!
//! An event is a local step, a send or a receipt. Its timestamp is revealed only once it is durable, so a restarted
//! process never issues it again.
//!
//! Sources: Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978); Mattern, "Virtual
//! Time and Global States of Distributed Systems" (1989); Kulkarni et al., "Logical Physical Clocks" (2014).

mod clock;
mod message;
mod timestamp;

pub use clock::{ClockError, ClockKind, FuturePolicy, OverflowPolicy, Params, Rule};
use faultscope_core::{Effects, Input, Protocol};
pub use message::{Command, EventKind, Message, Note, Reply, Timer};
pub use timestamp::{Comparison, MAX_PROCESSES, Timestamp, Vector, process_index};

/// The state machine of one process, which doubles as its durable state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Process {
    /// The timestamp of the latest event.
    pub clock: Timestamp,
}

impl Process {
    /// Timestamps and performs an event, unless the clock forbids it.
    fn perform(&mut self, kind: EventKind, fx: &mut Effects<'_, Self>) -> Reply {
        let params = fx.params();
        // Reading the physical clock would exclude the other kinds from state-space search.
        let wall_us =
            if matches!(params.clock, ClockKind::Hybrid | ClockKind::Wall) { fx.now_us() } else { 0 };
        let note = match params.next_timestamp(fx.id(), self.clock, kind.received(), wall_us) {
            Ok(timestamp) => return self.publish(kind, timestamp, fx),
            Err(ClockError::TooFarAhead { ahead_ms }) if params.future == FuturePolicy::Ignore => {
                Note::Ignored { kind, ahead_ms }
            }
            Err(ClockError::TooFarAhead { ahead_ms }) => Note::Refused { kind, ahead_ms },
            Err(ClockError::Overflow) => Note::Overflowed { kind },
        };
        fx.note(note);
        Reply::Refused
    }

    fn publish(&mut self, kind: EventKind, timestamp: Timestamp, fx: &mut Effects<'_, Self>) -> Reply {
        self.clock = timestamp;
        if fx.params().is_enabled(Rule::PersistClock) {
            fx.persist_forced(Some(*self));
        }
        fx.note(Note::Event { kind, timestamp });
        if let EventKind::Send { to } = kind {
            fx.send(to, Message::Message { timestamp });
        }
        Reply::Done { timestamp }
    }
}

fn schedule_event(fx: &mut Effects<'_, Process>) {
    let &Params { is_automatic, interval_us: (low_us, high_us), .. } = fx.params();
    if is_automatic {
        let after_us = fx.delay_us("interval", low_us..high_us);
        fx.set_timer(Timer, after_us);
    }
}

/// Chooses uniformly among a local event and a send to each peer.
fn random_event(fx: &mut Effects<'_, Process>) -> EventKind {
    let config = fx.node_config();
    let choice = fx.choose("event", config.servers.len() as u32);
    config.peers().nth(choice as usize).map_or(EventKind::Local, |to| EventKind::Send { to })
}

impl Protocol for Process {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Option<Self>;

    fn boot(stable: Option<Self>, fx: &mut Effects<'_, Self>) -> Self {
        schedule_event(fx);
        stable
            .unwrap_or_else(|| Self { clock: fx.params().initial_timestamp(fx.node_config().servers.len()) })
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        let kind = match input {
            Input::Message { from, body: Message::Message { timestamp } } => {
                EventKind::Receive { from, sent: timestamp }
            }
            Input::Command { body: Command::Event, .. } => EventKind::Local,
            Input::Command { body: Command::Send { to }, .. } => EventKind::Send { to },
            Input::Timer(Timer) => {
                schedule_event(fx);
                random_event(fx)
            }
        };
        let reply = self.perform(kind, fx);
        if let Input::Command { op, .. } = input {
            fx.reply(op, reply);
        }
    }
}
