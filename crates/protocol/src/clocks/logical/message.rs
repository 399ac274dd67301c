//! The inputs and outputs of a process.

use faultscope_core::{CitedRules, NodeId, Outcome, cite};
use serde::Serialize;

use super::clock::Rule;
use super::timestamp::Timestamp;

/// A message between processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Message {
    /// An application message, whose content does not matter to the clocks.
    Message {
        /// The timestamp of the send event.
        timestamp: Timestamp,
    },
}

impl faultscope_core::Message for Message {
    fn name(&self) -> &'static str {
        "Message"
    }

    fn is_reply(&self) -> bool {
        false
    }
}

/// The timer for the next automatic event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Timer;

impl faultscope_core::Timer for Timer {
    fn name(&self) -> &'static str {
        "next event"
    }
}

/// A request for an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// Performs a local event.
    Event,
    /// Sends a message.
    Send {
        /// The recipient.
        to: NodeId,
    },
}

impl faultscope_core::Command for Command {
    fn name(&self) -> &'static str {
        match self {
            Self::Event => "event",
            Self::Send { .. } => "send",
        }
    }
}

/// The response to a [`Command`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Reply {
    /// The event happened.
    Done {
        /// The event's timestamp.
        timestamp: Timestamp,
    },
    /// The clock reported an error, so the event did not happen.
    Refused,
}

impl faultscope_core::Reply for Reply {
    fn outcome(&self) -> Outcome {
        match self {
            Self::Done { .. } => Outcome::Ok,
            Self::Refused => Outcome::Fail,
        }
    }
}

/// What a process does in an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum EventKind {
    /// It involves no other process.
    Local,
    /// It sends a message.
    Send {
        /// The recipient.
        to: NodeId,
    },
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// An event happened.
    Event {
        /// What the process did.
        kind: EventKind,
        /// The event's timestamp.
        timestamp: Timestamp,
    },
    /// An event failed with an error because its timestamp would exceed the maximum offset.
    Refused {
        /// What the process tried to do.
        kind: EventKind,
        /// The timestamp's lead over the physical clock, in milliseconds.
        ahead_ms: u64,
    },
    /// A message was discarded without an error because its timestamp exceeds the maximum offset.
    Ignored {
        /// The receipt that did not happen.
        kind: EventKind,
        /// The timestamp's lead over the physical clock, in milliseconds.
        ahead_ms: u64,
    },
    /// An event failed with an error because the counter is at its maximum.
    Overflowed {
        /// What the process tried to do.
        kind: EventKind,
    },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Event { kind: EventKind::Local, .. } => "local event",
            Self::Event { kind: EventKind::Send { .. }, .. } => "sent",
            Self::Event { kind: EventKind::Receive { .. }, .. } => "received",
            Self::Refused { .. } => "refused",
            Self::Ignored { .. } => "ignored",
            Self::Overflowed { .. } => "overflowed",
        }
    }

    /// Only a receipt establishes an order between the events of different processes.
    fn is_decision(&self) -> bool {
        matches!(self, Self::Event { kind: EventKind::Receive { .. }, .. })
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Event { timestamp: Timestamp::Wall(_) | Timestamp::Hybrid { counter: 0, .. }, .. } => {
                cite![Rule::PhysicalTime]
            }
            Self::Event { kind: EventKind::Receive { .. }, .. } => cite![Rule::Maximum, Rule::Increment],
            Self::Event { .. } => cite![Rule::Increment, Rule::PersistClock],
            Self::Refused { .. } | Self::Ignored { .. } => cite![Rule::MaximumOffset],
            Self::Overflowed { .. } => cite![Rule::CounterOverflow],
        }
    }
}
