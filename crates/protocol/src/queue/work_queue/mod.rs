//! A work queue modelled on RabbitMQ: each message goes to one worker, which acknowledges it after
//! processing.
//!
//! The broker keeps a message until it is acknowledged. A dead worker's messages are requeued at their
//! original positions and redelivered, whether or not processing had begun. A *publisher confirm* guarantees
//! that a message is on disk. Without confirms, marking a message "persistent" does not say when it will be
//! written.
//!
//! As in NATS, the broker can deduplicate messages by ID within a time window. After a restart it remembers
//! only the IDs of messages that are still queued.
//!
//! To model TCP, the broker retransmits each delivery until it is acknowledged, and workers discard the
//! duplicates.
//!
//! Sources: RabbitMQ documentation, "Consumer Acknowledgements and Publisher Confirms", "Queues" and "Quorum
//! Queues" (delivery limit); NATS documentation, "JetStream" and "Message Deduplication"; measurements of
//! RabbitMQ 3.10.8 and NATS 2.9.10.

mod broker;
mod message;
mod publisher;
mod worker;

pub use broker::{Broker, Channel, QueuedMessage};
use faultscope_core::{Effects, Input, NodeId, Protocol, params, rules};
pub use message::{Command, Message, Note, Reply, Timer};
pub use publisher::Publisher;
pub use worker::Worker;

/// The role of the broker in [`faultscope_core::NodeConfig::role`]: the first server.
pub const BROKER: u8 = 1;
/// The role of a worker.
pub const WORKER: u8 = 2;

rules! {
    /// The rules of the work queue.
    switchable {
        Confirm = "confirm",
        Acknowledge = "acknowledge",
    }
    descriptive {
        Requeue = "requeue",
        DeliveryLimit = "delivery-limit",
        DuplicateWindow = "duplicate-window",
    }
}

params! {
    /// Parameters shared by all nodes of a run. Durations are in microseconds of the node's local clock.
    pub struct Params for Rule {
        /// The maximum number of unacknowledged messages per worker (`prefetch`).
        prefetch: u16 = 3,
        /// The number of redeliveries after which a message is dropped (`delivery-limit`); 0 means no limit.
        delivery_limit: u32 = 0,
        /// The deduplication window (`duplicate_window`); 0 disables deduplication.
        duplicates_us: u64 = 0,
        /// The idle time after which the broker writes changes that need no confirm. With 0, each change is
        /// written at once and flushed by the operating system.
        idle_us: u64 = 0,
        /// The message value that crashes any worker that processes it; 0 for none.
        poison: u32 = 0,
        /// The time to process one message.
        work_us: u64 = 20_000,
        /// The interval between worker heartbeats, and between retransmissions of unacknowledged deliveries.
        heartbeat_us: u64 = 60_000,
        /// The time without a heartbeat after which a connection is closed.
        session_us: u64 = 250_000,
        /// The time that a publisher waits for a confirm before retrying.
        request_us: u64 = 100_000,
    }
}

/// The durable state of a node, by role. Publishers have none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Stable {
    /// An unwritten or wiped disk.
    #[default]
    Blank,
    /// The broker's messages by queue position, and the next position.
    Broker(faultscope_core::collections::PersistentMap<u64, QueuedMessage>, u64),
    /// The sequence number of a worker's latest connection.
    Worker(u32),
}

/// The state machine of one node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum WorkQueueNode {
    /// The server that holds the queue.
    Broker(Broker),
    /// A server that processes messages.
    Worker(Worker),
    /// A client that publishes messages.
    Publisher(Publisher),
}

type NodeEffects<'a> = Effects<'a, WorkQueueNode>;

impl Protocol for WorkQueueNode {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        match fx.node_config().role {
            _ if fx.id().is_client() => Self::Publisher(Publisher::default()),
            WORKER => Self::Worker(Worker::boot(&stable, fx)),
            _ => Self::Broker(Broker::boot(stable, fx)),
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match self {
            Self::Broker(broker) => broker.handle(input, fx),
            Self::Worker(worker) => worker.handle(input, fx),
            Self::Publisher(publisher) => publisher.handle(input, fx),
        }
    }
}

fn broker_id(fx: &NodeEffects<'_>) -> NodeId {
    fx.node_config().servers.first().copied().unwrap_or(NodeId::server(1))
}
