//! Messages (named as in RabbitMQ), timers, commands, replies and notes of the work queue.

use faultscope_core::{CitedRules, NodeId, Outcome, cite};
use serde::Serialize;
use strum::IntoStaticStr;

use super::super::log::RecordId;
use super::Rule;

/// A message to or from the broker. `stamp` is a message ID, `place` a queue position and `times` a delivery
/// count.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
#[expect(missing_docs, reason = "the fields are described on the enum")]
pub enum Message {
    /// Enqueues a persistent message.
    Publish { stamp: RecordId, value: u32 },
    /// Confirms that a message is durable.
    Confirm { stamp: RecordId },
    /// Opens the connection with this sequence number. Repeating it serves as the worker's heartbeat.
    Consume { connection: u32 },
    /// Delivers a message to a worker.
    Deliver { place: u64, stamp: RecordId, value: u32, times: u32 },
    /// Acknowledges that a message was processed.
    Ack { place: u64, stamp: RecordId },
    /// Notifies a worker that its connection is closed.
    Close { connection: u32 },
}

impl faultscope_core::Message for Message {
    fn name(&self) -> &'static str {
        self.into()
    }

    fn is_reply(&self) -> bool {
        matches!(self, Self::Confirm { .. } | Self::Ack { .. } | Self::Close { .. })
    }
}

/// A timer of a work queue node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Timer {
    /// Sends a worker's heartbeat, or retransmits the broker's unacknowledged deliveries.
    Heartbeat,
    /// The session timeout of a worker.
    Session(NodeId),
    /// Retries unconfirmed publishes.
    Request,
    /// Completes the message that a worker is processing.
    Work,
    /// Flushes the queue once the broker is idle.
    Idle,
}

impl faultscope_core::Timer for Timer {
    fn name(&self) -> &'static str {
        match self {
            Self::Heartbeat => "heartbeat",
            Self::Session(_) => "worker session",
            Self::Request => "request timeout",
            Self::Work => "work",
            Self::Idle => "idle",
        }
    }
}

/// A user command to a publisher.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// Publishes messages with consecutive values.
    Publish {
        /// The first value.
        value: u32,
        /// The number of messages.
        count: u32,
    },
}

impl faultscope_core::Command for Command {
    fn name(&self) -> &'static str {
        "publish"
    }
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// Every message was confirmed, or merely sent if confirms are disabled.
    Published,
    /// The node is not a publisher.
    WrongRole,
}

impl faultscope_core::Reply for Reply {
    fn outcome(&self) -> Outcome {
        match self {
            Self::Published => Outcome::Ok,
            Self::WrongRole => Outcome::Fail,
        }
    }
}

/// A protocol event reported by a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
#[expect(missing_docs, reason = "the fields match those of the messages")]
#[strum(serialize_all = "kebab-case")]
pub enum Note {
    /// The broker restarted and recovered `count` messages from disk.
    Restored { count: u64 },
    /// A disconnected worker's messages were requeued.
    Requeued { worker: NodeId, count: u64 },
    /// The broker removed a message after its acknowledgement, or on delivery with auto-ack.
    Removed { stamp: RecordId, value: u32, worker: NodeId },
    /// A message exceeded the delivery limit.
    Dropped { stamp: RecordId, value: u32, times: u32 },
    /// A worker finished processing a message.
    Processed { stamp: RecordId, value: u32, times: u32 },
    /// A poison message crashed a worker that held `held` messages, including that one.
    Poisoned { value: u32, held: u64 },
    /// The broker discarded a duplicate publish.
    Duplicate { value: u32 },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        self.into()
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Restored { .. } => cite![Rule::Confirm],
            Self::Requeued { .. } => cite![Rule::Requeue],
            Self::Removed { .. } => cite![Rule::Acknowledge],
            Self::Dropped { .. } => cite![Rule::DeliveryLimit],
            Self::Duplicate { .. } => cite![Rule::DuplicateWindow],
            Self::Processed { .. } | Self::Poisoned { .. } => CitedRules::NONE,
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Removed { .. } | Self::Dropped { .. })
    }
}
