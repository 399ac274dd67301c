//! The inputs and outputs of a process.

use faultscope_core::{CitedRules, NodeId, Shaped, cite};
use serde::Serialize;

use super::clock::Rule;
use super::timestamp::Timestamp;

/// A message between processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
pub enum Message {
    /// An application message, whose content does not matter to the clocks.
    Message {
        /// The timestamp of the send event.
        timestamp: Timestamp,
    },
}

/// The timer for the next automatic event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
#[timer(name = "next event")]
pub struct Timer;

/// A request for an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Command {
    /// Performs a local event.
    Event,
    /// Sends a message.
    Send { to: NodeId },
}

/// The response to a [`Command`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Reply {
    /// The event happened.
    #[reply(ok)]
    Done { timestamp: Timestamp },
    /// The clock reported an error, so the event did not happen.
    #[reply(fail)]
    Refused,
}

/// What a process does in an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum EventKind {
    /// It involves no other process.
    Local,
    /// It sends a message.
    Send { to: NodeId },
    /// It receives a message.
    Receive {
        /// The sender.
        from: NodeId,
        /// The timestamp of the send event.
        sent: Timestamp,
    },
}

impl EventKind {
    /// Returns the other process of a send or receipt.
    pub const fn peer(&self) -> Option<NodeId> {
        match *self {
            Self::Local => None,
            Self::Send { to: peer } | Self::Receive { from: peer, .. } => Some(peer),
        }
    }

    /// Returns the timestamp of the message that was received, if any.
    pub const fn received(&self) -> Option<Timestamp> {
        match *self {
            Self::Receive { sent, .. } => Some(sent),
            _ => None,
        }
    }
}

/// A trace event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// An event happened.
    // Only a receipt establishes an order between the events of different processes.
    #[note(name = event_name(*kind), decision = matches!(kind, EventKind::Receive { .. }))]
    #[note(names = ["local event", "sent", "received"])]
    #[note(cites = event_rules(*kind, timestamp))]
    Event {
        /// What the process did.
        kind: EventKind,
        timestamp: Timestamp,
    },
    /// An event failed with an error because its timestamp would exceed the maximum offset.
    #[note(cites(MaximumOffset))]
    Refused {
        /// What the process tried to do.
        kind: EventKind,
        /// The timestamp's lead over the physical clock, in milliseconds.
        ahead_ms: u64,
    },
    /// A message was discarded without an error because its timestamp exceeds the maximum offset.
    #[note(cites(MaximumOffset))]
    Ignored {
        /// The receipt that did not happen.
        kind: EventKind,
        /// The timestamp's lead over the physical clock, in milliseconds.
        ahead_ms: u64,
    },
    /// An event failed with an error because the counter is at its maximum.
    #[note(cites(CounterOverflow))]
    Overflowed {
        /// What the process tried to do.
        kind: EventKind,
    },
}

/// Returns the name of the note for an event.
fn event_name(kind: EventKind) -> &'static str {
    match kind {
        EventKind::Local => "local event",
        EventKind::Send { .. } => "sent",
        EventKind::Receive { .. } => "received",
    }
}

/// Returns the rules that gave an event its timestamp.
fn event_rules(kind: EventKind, timestamp: &Timestamp) -> CitedRules {
    match (kind, timestamp) {
        (_, Timestamp::Wall(_) | Timestamp::Hybrid { counter: 0, .. }) => cite![Rule::PhysicalTime],
        (EventKind::Receive { .. }, _) => cite![Rule::Maximum, Rule::Increment],
        _ => cite![Rule::Increment, Rule::PersistClock],
    }
}
