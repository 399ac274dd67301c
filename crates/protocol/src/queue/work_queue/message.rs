//! Messages (named as in RabbitMQ), timers, commands, replies and notes of the work queue.

use faultscope_core::NodeId;
use serde::Serialize;

use super::super::log::RecordId;
use super::Rule;

/// A message to or from the broker. `stamp` is a message ID, `place` a queue position and `times` a delivery
/// count.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "the fields are described on the enum")]
pub enum Message {
    /// Enqueues a persistent message.
    Publish { stamp: RecordId, value: u32 },
    /// Confirms that a message is durable.
    #[message(reply)]
    Confirm { stamp: RecordId },
    /// Opens the connection with this sequence number. Repeating it serves as the worker's heartbeat.
    Consume { connection: u32 },
    /// Delivers a message to a worker.
    Deliver { place: u64, stamp: RecordId, value: u32, times: u32 },
    /// Acknowledges that a message was processed.
    #[message(reply)]
    Ack { place: u64, stamp: RecordId },
    /// Notifies a worker that its connection is closed.
    #[message(reply)]
    Close { connection: u32 },
}

/// A timer of a work queue node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// Sends a worker's heartbeat, or retransmits the broker's unacknowledged deliveries.
    Heartbeat,
    /// The session timeout of a worker.
    #[timer(name = "worker session")]
    Session(NodeId),
    /// Retries unconfirmed publishes.
    #[timer(name = "request timeout")]
    Request,
    /// Completes the message that a worker is processing.
    Work,
    /// Flushes the queue once the broker is idle.
    Idle,
}

/// A user command to a publisher.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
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

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// Every message was confirmed, or merely sent if confirms are disabled.
    #[reply(ok)]
    Published,
    /// The node is not a publisher.
    #[reply(fail)]
    WrongRole,
}

/// A protocol event reported by a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "the fields match those of the messages")]
pub enum Note {
    /// The broker restarted and recovered `count` messages from disk.
    #[note(cites(Confirm))]
    Restored { count: u64 },
    /// A disconnected worker's messages were requeued.
    #[note(cites(Requeue))]
    Requeued { worker: NodeId, count: u64 },
    /// The broker removed a message after its acknowledgement, or on delivery with auto-ack.
    #[note(decision, cites(Acknowledge))]
    Removed { stamp: RecordId, value: u32, worker: NodeId },
    /// A message exceeded the delivery limit.
    #[note(decision, cites(DeliveryLimit))]
    Dropped { stamp: RecordId, value: u32, times: u32 },
    /// A worker finished processing a message.
    Processed { stamp: RecordId, value: u32, times: u32 },
    /// A poison message crashed a worker that held `held` messages, including that one.
    Poisoned { value: u32, held: u64 },
    /// The broker discarded a duplicate publish.
    #[note(cites(DuplicateWindow))]
    Duplicate { value: u32 },
}
