//! A replicated log with producers and consumer groups, modelled on Apache Kafka 4.
//!
//! A topic is divided into partitions, each a log that one broker leads and the others replicate. The
//! *in-sync replicas* (ISR) are those that keep up with the leader. A record is *committed*, and becomes
//! readable, once all of them have it; the *high watermark* is the offset after the last such record.
//! `acks=all` therefore waits for the current ISR, which may be the leader alone.
//!
//! A broker acknowledges after appending to the page cache, so a crash can lose unflushed records. A
//! restarted broker may lack records that it acknowledged, which restricts the brokers that can safely lead
//! (KIP-966).
//!
//! Simplifications: a single node with synchronous writes acts as controller, group coordinator and
//! transaction coordinator. In Kafka the first is a Raft quorum, and the others keep their state in
//! replicated topics. Subscriptions are a setting, and a record's value determines its partition; in Kafka
//! the application chooses both.
//!
//! Sources: Kafka documentation, "Design"; KIP-101, KIP-360, KIP-848, KIP-890, KIP-903 and KIP-966;
//! measurements of librdkafka 2.16.0.

mod broker;
mod consumer;
mod controller;
mod log;
mod message;
mod note;
mod producer;
mod topic;
pub mod work_queue;

pub use broker::{Broker, Follower, MAX_POLL_RECORDS, ProducerState, Replica};
pub use consumer::{AppState, Batch, Consumer, Phase};
pub use controller::group::{Group, Member};
pub use controller::transaction::{Transaction, TransactionState};
pub use controller::{Controller, Registration};
use faultscope_core::{Effects, Input, NodeId, Protocol, params, rules};
pub use log::{Log, Record, RecordId, RecordKind};
pub use message::{Command, CorrelationId, Leaders, Message, ProduceResult, Reply, SharedEpoch, Timer};
pub use note::{ElectionReason, Note};
pub use producer::{PendingRecord, PendingSend, Producer, SendPhase};
use serde::Serialize;
pub use topic::{Partition, TOPICS, TopicPartition};

/// The role of the controller in [`faultscope_core::NodeConfig::role`]: the first server.
pub const CONTROLLER: u8 = 1;
/// The role of a broker.
pub const BROKER: u8 = 2;
/// The role of a producer client.
pub const PRODUCER: u8 = 3;
/// The role of a consumer client.
pub const CONSUMER: u8 = 4;

rules! {
    /// The rules of replication, consumer groups and transactions.
    switchable {
        HighWatermark = "high-watermark",
        MinIsr = "min-isr",
        IsrShrinks = "isr-shrinks",
        EligibleLeader = "eligible-leader",
        TruncateByEpoch = "truncate-by-epoch",
        MemberEpoch = "member-epoch",
        CommitIsRetried = "commit-is-retried",
        EpochPerTransaction = "epoch-per-transaction",
        AtomicCommit = "atomic-commit",
    }
    descriptive {
        Elect = "elect",
        UncleanElection = "unclean-election",
        IsrGrows = "isr-grows",
        Fence = "fence",
        Restart = "restart",
        Deduplicate = "deduplicate",
        Rebalance = "rebalance",
        PollInterval = "poll-interval",
    }
}

/// The replicas that must store a record before it is acknowledged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Acks {
    /// All in-sync replicas.
    #[default]
    All,
    /// The leader only.
    One,
    /// None: the producer does not wait for a response.
    Zero,
}

params! {
    /// Parameters shared by all nodes of a run. Durations are in microseconds of the node's local clock.
    pub struct Params for Rule {
        /// The number of brokers. Each replicates every partition.
        brokers: u16 = 3,
        /// The number of topics.
        topics: u8 = 1,
        /// The total number of partitions across all topics.
        partitions: u8 = 1,
        /// Whether each consumer subscribes to one topic, assigned round-robin, instead of all topics.
        one_topic_each: bool = false,
        /// The number of producers, which are the first clients. The remaining clients form one consumer group.
        producers: u16 = 1,
        /// The replicas that must store a record before it is acknowledged (`acks`).
        acks: Acks = Acks::All,
        /// The minimum ISR size for writes with `acks=all` (`min.insync.replicas`).
        min_isr: u8 = 2,
        /// Whether a replica that may lack committed records can be elected (`unclean.leader.election.enable`).
        unclean: bool = false,
        /// Whether brokers flush each record before acknowledging or serving it (`log.flush.interval.messages=1`).
        flushes: bool = false,
        /// Whether producers number their records so that leaders can discard duplicates (`enable.idempotence`).
        idempotence: bool = true,
        /// The maximum number of records in flight per producer (`max.in.flight.requests.per.connection`).
        in_flight: u8 = 5,
        /// The number of extra requests prepared ahead of sending (`queue.buffering.backpressure.threshold` in
        /// librdkafka). A rejected record is retried after them. With 0 it is retried first, as in the Java
        /// client.
        prepared_requests: u8 = 0,
        /// The record value that a leader rejects once with a retriable error; 0 for none.
        rejected_value: u32 = 0,
        /// Whether producers have a `transactional.id`.
        transactions: bool = false,
        /// Whether records of open and aborted transactions are hidden from consumers
        /// (`isolation.level=read_committed`).
        read_committed: bool = false,
        /// Whether a consumer without a committed offset starts at the high watermark (`auto.offset.reset=latest`).
        from_latest: bool = false,
        /// The point at which consumers commit offsets.
        commits: CommitMode = CommitMode::After,
        /// The heartbeat interval of brokers (`broker.heartbeat.interval.ms`) and consumers (`heartbeat.interval.ms`).
        heartbeat_us: u64 = 60_000,
        /// The session timeout of brokers (`broker.session.timeout.ms`) and consumers (`session.timeout.ms`).
        session_us: u64 = 250_000,
        /// The time that a follower may lag before it is removed from the ISR (`replica.lag.time.max.ms`).
        lag_us: u64 = 200_000,
        /// The retry timeout for fetch requests.
        fetch_us: u64 = 60_000,
        /// The time before an unanswered request is retried (`request.timeout.ms`).
        request_us: u64 = 50_000,
        /// The time after which a producer aborts its unfinished transaction (`delivery.timeout.ms`).
        delivery_us: u64 = 400_000,
        /// The time after which the coordinator aborts an open transaction (`transaction.timeout.ms`).
        transaction_us: u64 = 1_000_000,
        /// The time without a poll after which a consumer leaves its group (`max.poll.interval.ms`).
        poll_interval_us: u64 = 500_000,
        /// The time that a consumer spends processing one record.
        work_us: u64 = 5_000,
    }
}

impl Params {
    /// Returns the node that acts as controller and as both coordinators.
    pub fn controller(&self) -> NodeId {
        NodeId::server(1)
    }

    /// Returns the brokers in order, starting at n2.
    pub fn brokers(&self) -> impl DoubleEndedIterator<Item = NodeId> + use<> {
        (2..self.brokers.saturating_add(2)).map(NodeId::server)
    }

    /// Returns whether `id` is a producer.
    pub const fn is_producer(&self, id: NodeId) -> bool {
        id.is_client() && id.number() <= self.producers
    }

    /// Returns the partitions of all topics.
    pub fn all_partitions(&self) -> impl Iterator<Item = TopicPartition> + use<> {
        let topics = self.topics;
        (0..self.partitions).map(move |index| TopicPartition::new(index, topics))
    }

    /// Returns the partition for a record with the given value.
    pub fn partition_of(&self, value: u32) -> TopicPartition {
        TopicPartition::new((value % u32::from(self.partitions.max(1))) as u8, self.topics)
    }

    /// Returns the topic that `consumer` subscribes to, or `None` if it subscribes to all.
    pub fn subscribed_topic(&self, consumer: NodeId) -> Option<u8> {
        let index = consumer.number().saturating_sub(self.producers + 1);
        self.one_topic_each.then(|| (index % u16::from(self.topics)) as u8)
    }

    /// Returns whether `consumer` subscribes to the topic of `partition`.
    pub fn subscribes(&self, consumer: NodeId, partition: TopicPartition) -> bool {
        self.subscribed_topic(consumer).is_none_or(|topic| topic == partition.topic())
    }

    /// Returns the leader of `partition` at the start of a run.
    pub fn initial_leader(&self, partition: TopicPartition) -> Option<NodeId> {
        self.brokers().nth(usize::from(partition) % usize::from(self.brokers.max(1)))
    }

    /// Returns the minimum ISR size for `acks=all`, capped at the number of brokers.
    pub fn min_isr(&self) -> usize {
        usize::from(u16::from(self.min_isr).min(self.brokers))
    }

    /// Returns the metadata that clients start with.
    fn initial_leaders(&self) -> Leaders {
        self.all_partitions().map(|partition| (self.initial_leader(partition), 1)).collect()
    }
}

/// The point at which a consumer commits its offset.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum CommitMode {
    /// After processing: at-least-once delivery.
    #[default]
    After,
    /// Before processing: at-most-once delivery.
    Before,
    /// Atomically with each record's result: exactly-once processing.
    Together,
}

/// The durable state of a node, by role. Producers have none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Stable {
    /// An unwritten or wiped disk.
    #[default]
    Blank,
    /// The controller's entire state.
    Controller(Box<Controller>),
    /// A broker's incarnation and logs.
    Broker {
        /// The boot count.
        incarnation: u32,
        /// Each partition's log, with its high watermark at the time of writing.
        logs: Vec<(Log, u64)>,
    },
    /// A consumer's application state.
    Consumer(AppState),
}

/// The state machine of one node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Queue {
    /// The controller and both coordinators.
    Controller(Box<Controller>),
    /// A broker, which replicates every partition.
    Broker(Broker),
    /// A client that appends records.
    Producer(Producer),
    /// A member of the consumer group.
    Consumer(Consumer),
}

type NodeEffects<'a> = Effects<'a, Queue>;

impl Protocol for Queue {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        match fx.node_config().role {
            _ if fx.params().is_producer(fx.id()) => Self::Producer(Producer::boot(fx)),
            _ if fx.id().is_client() => Self::Consumer(Consumer::boot(stable, fx)),
            BROKER => Self::Broker(Broker::boot(stable, fx)),
            _ => Self::Controller(Box::new(Controller::boot(stable, fx))),
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match (self, input) {
            (Self::Controller(controller), input) => controller.handle(input, fx),
            (Self::Broker(broker), input) => broker.handle(input, fx),
            (Self::Producer(producer), input) => producer.handle(input, fx),
            (Self::Consumer(consumer), input) => consumer.handle(input, fx),
        }
    }

    fn unshared_bytes(&self, later: &Self) -> usize {
        let (Self::Broker(broker), Self::Broker(later)) = (self, later) else { return 0 };
        let replicas = broker.replicas.iter().zip(&later.replicas);
        // Count the records twice, because the durable state holds another version of each log's tail.
        replicas
            .map(|(replica, later)| size_of_val(replica) + 2 * replica.log.unshared_bytes(&later.log))
            .sum()
    }
}

/// Merges leader metadata, preferring higher epochs. Returns whether anything changed.
fn merge_leaders(known: &mut Leaders, received: &[(Option<NodeId>, u32)]) -> bool {
    let mut changed = false;
    for (known, received) in known.iter_mut().zip(received).filter(|(known, received)| received.1 > known.1) {
        *known = *received;
        changed = true;
    }
    changed
}

/// Returns the next broker to query for metadata, in round-robin order.
fn next_broker(request_count: &mut u32, fx: &NodeEffects<'_>) -> Option<NodeId> {
    *request_count = request_count.wrapping_add(1);
    let params = fx.params();
    params.brokers().nth(*request_count as usize % usize::from(params.brokers.max(1)))
}
