//! Messages (named as in Kafka), timers, commands and replies of the replicated log.

use std::hash::{Hash, Hasher};

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

use super::log::{Record, RecordId};
use super::topic::{Partition, TopicPartition};

/// The last known leader and leader epoch of each partition.
pub type Leaders = Vec<(Option<NodeId>, u32)>;

/// A number that ties a response to its request, where acting on an earlier response would do harm.
///
/// It is the operation for which a restarted producer requests an ID, or the member epoch of a rejected commit that
/// precedes processing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CorrelationId(pub Option<u64>);

/// Hashes nothing for `None`, so that other runs keep their published fingerprints.
impl Hash for CorrelationId {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if let Some(op) = self.0 {
            op.hash(state);
        }
    }
}

/// The producer epoch by which a request names its transaction before KIP-890, or `None` since then.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SharedEpoch(pub Option<u32>);

/// Hashes nothing for `None`, so that other runs keep their published fingerprints.
impl Hash for SharedEpoch {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if let Some(epoch) = self.0 {
            epoch.hash(state);
        }
    }
}

/// The result of a produce request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "snake_case")]
pub enum ProduceResult {
    /// The record is stored at this offset on as many replicas as `acks` requires.
    Stored(u64),
    /// Fewer replicas are in sync than `min.insync.replicas`.
    NotEnoughReplicas,
    /// Earlier records from this producer are missing. They may still be in flight.
    OutOfOrderSequence,
    /// Earlier records from this producer are missing even though they were acknowledged.
    UnknownProducerId,
    /// A newer epoch of the same producer is known.
    InvalidProducerEpoch,
    /// A transient disk error.
    KafkaStorageError,
}

/// A Kafka request or response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are named after Kafka's")]
pub enum Message {
    /// Registers a newly started broker with the controller.
    BrokerRegistration { incarnation: u32 },
    /// Renews a broker's session and reports its metadata version.
    BrokerHeartbeat { incarnation: u32, version: u32 },
    /// Proposes a new ISR, with each broker's incarnation.
    AlterPartition { partition: TopicPartition, epoch: u32, version: u32, isr: Vec<(NodeId, u32)> },
    /// Sends the metadata of all partitions to one incarnation of a broker.
    PartitionChange { incarnation: u32, version: u32, partitions: Vec<Partition> },
    /// Requests records starting at `offset`. A follower includes the epoch of its last record.
    Fetch { partition: TopicPartition, epoch: u32, offset: u64, last_epoch: u32, incarnation: u32 },
    /// Returns the records in `offset..end` with their offsets, or the point at which the logs diverge.
    #[message(reply)]
    FetchResponse {
        partition: TopicPartition,
        epoch: u32,
        offset: u64,
        end: u64,
        records: Vec<(u64, Record)>,
        high_watermark: u64,
        diverging: Option<(u32, u64)>,
    },
    /// Appends a record. `is_first` is set if all the producer's earlier records for the partition are
    /// acknowledged.
    Produce { partition: TopicPartition, record: Record, is_first: bool },
    /// Acknowledges or rejects a record.
    #[message(reply)]
    ProduceResponse { partition: TopicPartition, stamp: RecordId, epoch: u32, result: ProduceResult },
    /// Requests the partition leaders.
    Metadata,
    /// Returns the partition leaders. Also sent when a client mistakes the broker for a leader.
    #[message(reply)]
    MetadataResponse { leaders: Leaders },
    /// Requests a producer ID and epoch, aborting any transaction that an earlier instance left open.
    InitProducerId {
        #[serde(skip)]
        correlation_id: CorrelationId,
    },
    /// Returns the producer ID and epoch.
    #[message(reply)]
    InitProducerIdResponse {
        producer: u32,
        epoch: u32,
        #[serde(skip)]
        correlation_id: CorrelationId,
    },
    /// Registers the partitions that a transaction will write to.
    AddPartitionsToTxn { epoch: u32, attempt: RecordId, partitions: Vec<TopicPartition> },
    /// Confirms that the partitions are registered.
    #[message(reply)]
    AddPartitionsToTxnResponse { attempt: RecordId },
    /// Requests a transaction's commit or abort. `attempt` stands for Kafka's epoch of one transaction. If
    /// transactions share an epoch, the request ends whichever is open, and `attempt` only selects the response.
    EndTxn {
        attempt: RecordId,
        is_commit: bool,
        #[serde(skip)]
        shared_epoch: SharedEpoch,
    },
    /// Returns the transaction's outcome and the producer's next epoch.
    #[message(reply)]
    EndTxnResponse { attempt: RecordId, is_commit: bool, epoch: u32 },
    /// Instructs a partition leader to append a commit or abort marker.
    WriteTxnMarkers { partition: TopicPartition, marker: Record },
    /// Confirms that all in-sync replicas have the marker.
    #[message(reply)]
    WriteTxnMarkersResponse { partition: TopicPartition, client: NodeId, sequence: u32 },
    /// Renews a member's session and lists the partitions it owns. Epoch 0 joins the group.
    ConsumerGroupHeartbeat { epoch: u32, owned: Vec<TopicPartition>, is_leaving: bool },
    /// Returns the member's assignment with committed offsets. Epoch 0 means that it has been removed from
    /// the group.
    #[message(reply)]
    ConsumerGroupHeartbeatResponse { epoch: u32, partitions: Vec<(TopicPartition, Option<u64>)> },
    /// Commits a member's offset for a partition.
    OffsetCommit { epoch: u32, partition: TopicPartition, offset: u64 },
    /// Accepts or rejects an offset commit.
    #[message(reply)]
    OffsetCommitResponse {
        partition: TopicPartition,
        offset: u64,
        is_ok: bool,
        #[serde(skip)]
        correlation_id: CorrelationId,
    },
}

/// A timer of a queue node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// Sends a broker's next heartbeat.
    Heartbeat,
    /// The session timeout of a broker.
    #[timer(name = "broker session")]
    Session(NodeId),
    /// Retries a follower's fetch for a partition.
    Fetch(TopicPartition),
    /// The deadline for a follower to catch up in a partition.
    #[timer(name = "replica lag")]
    Lag(TopicPartition, NodeId),
    /// A client's request timeout.
    #[timer(name = "request timeout")]
    Request,
    /// A producer's delivery timeout, which aborts its transaction.
    #[timer(name = "delivery timeout")]
    Delivery,
    /// The coordinator's timeout for a producer's open transaction.
    #[timer(name = "transaction timeout")]
    Transaction(NodeId),
    /// Retries unacknowledged transaction markers.
    Markers,
    /// Sends a consumer's next group heartbeat.
    GroupHeartbeat,
    /// The session timeout of a group member.
    GroupSession(NodeId),
    /// Ends a poll that has received no records.
    Poll,
    /// The deadline for the application's next poll.
    PollInterval,
    /// Completes the record that a consumer is processing.
    Work,
}

/// A user command to a producer or consumer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
pub enum Command {
    /// Produces records with consecutive values, in one transaction if transactions are enabled.
    Send {
        /// The first value.
        value: u32,
        /// The number of records.
        count: u32,
    },
    /// Produces records in a transaction, then aborts it.
    Abort {
        /// The first value.
        value: u32,
        /// The number of records.
        count: u32,
    },
    /// Fetches and processes a consumer's next batch.
    Poll,
    /// Resets a consumer's application state and repositions it in every partition that it owns.
    Seek {
        /// The next offset to fetch.
        offset: u64,
    },
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Reply {
    /// The records are stored to the extent that `acks` requires.
    #[reply(ok)]
    Stored,
    /// The transaction committed.
    #[reply(ok)]
    Committed,
    /// The transaction aborted, so none of its records takes effect.
    #[reply(fail)]
    Aborted,
    /// The poll completed.
    #[reply(ok)]
    Processed { count: u32 },
    /// The seek completed.
    #[reply(ok)]
    Sought,
    /// The node does not support this command.
    #[reply(fail)]
    WrongRole,
}
