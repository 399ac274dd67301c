//! The history that the log diagram needs: recently acknowledged, lost and processed records.

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{
    Command, Message, Note, ProduceResult, Queue, Record, Reply, TopicPartition,
};

use crate::properties::record_tracker;
use crate::{Node, Step, World, query};

/// The number of acknowledged records that are checked against a new leader's log.
const MAX_ACKNOWLEDGED: usize = 48;
/// The number of lost records, and of processed records per consumer, that are kept.
const MAX_SHOWN: usize = 6;

/// Whether a record's producer knows of its acknowledgement.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Receipt {
    /// The producer had crashed or given up before the acknowledgement was sent.
    Unawaited,
    /// The acknowledgement has been sent to a producer that is waiting for it.
    Sent,
    /// The producer considers the record stored.
    Received,
}

/// A record that a leader has acknowledged, or that was sent with `acks=0`.
#[derive(Clone, Copy)]
pub(super) struct AcknowledgedRecord {
    pub(super) partition: TopicPartition,
    /// The offset in the acknowledgement, or `None` with `acks=0`.
    pub(super) offset: Option<u64>,
    pub(super) record: Record,
    pub(super) receipt: Receipt,
}

impl AcknowledgedRecord {
    /// Returns whether `other` is a replica of this record.
    pub(super) fn matches(&self, other: &Record) -> bool {
        (self.record.client, self.record.stamp) == (other.client, other.stamp)
    }
}

/// A record that a consumer has processed.
#[derive(Clone, Copy)]
pub(super) struct ProcessedRecord {
    pub(super) partition: TopicPartition,
    pub(super) producer: NodeId,
    pub(super) value: u32,
    /// Whether the group had already moved past its offset.
    pub(super) is_repeat: bool,
}

/// The recently acknowledged, lost and processed records. Each list is ordered oldest first.
#[derive(Clone, Default)]
pub(crate) struct QueueHistory {
    pub(super) acknowledged: Vec<AcknowledgedRecord>,
    /// The acknowledged records that a later leader lacked.
    pub(super) lost: Vec<AcknowledgedRecord>,
    pub(super) processed: VecMap<NodeId, Vec<ProcessedRecord>>,
    /// The consumers whose last poll returned no records.
    pub(super) starved: Vec<NodeId>,
    /// The leader, producer and value of the last record received, if it was a duplicate.
    pub(super) duplicate: Option<(NodeId, NodeId, u32)>,
    /// The offset after the highest one processed in each partition since the last rewind.
    processed_end: VecMap<TopicPartition, u64>,
}

impl QueueHistory {
    fn acknowledge(&mut self, mut entry: AcknowledgedRecord) {
        if let Some(index) = self.acknowledged.iter().position(|known| known.matches(&entry.record)) {
            entry.receipt = entry.receipt.max(self.acknowledged.remove(index).receipt);
        }
        self.acknowledged.push_bounded(entry, MAX_ACKNOWLEDGED);
    }

    /// Marks as lost the acknowledged records that the partition's leader lacks.
    fn find_losses(&mut self, world: World<'_>, partition: TopicPartition) {
        let Some(leader) = query::leader_replica(world, partition) else { return };
        let lost = &mut self.lost;
        self.acknowledged.retain(|entry| {
            let Some(offset) = entry.offset.filter(|_| entry.partition == partition) else { return true };
            let is_present = leader.log.get(offset).is_some_and(|record| entry.matches(record));
            if !is_present {
                lost.push_bounded(*entry, MAX_SHOWN);
            }
            is_present
        });
    }
}

impl History<Queue> for QueueHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(id) = step.node else { return };
        for (partition, offset, client, stamp) in record_tracker::acknowledged(step) {
            let Some(replica) = query::replica(world, id, partition) else { continue };
            let record = replica.log.get(offset).filter(|it| (it.client, it.stamp) == (client, stamp));
            let Some(&record) = record else { continue };
            let receipt = match world.node(client).and_then(Node::machine) {
                Some(Queue::Producer(producer)) if producer.unacked.iter().any(|it| it.stamp == stamp) => {
                    Receipt::Sent
                }
                _ => Receipt::Unawaited,
            };
            self.acknowledge(AcknowledgedRecord { partition, offset: Some(offset), record, receipt });
            // A deposed leader may still acknowledge after its successor is elected.
            if query::leader_replica(world, partition).is_some_and(|leader| leader.epoch > replica.epoch) {
                self.find_losses(world, partition);
            }
        }
        if let Some(&Message::ProduceResponse { stamp, result: ProduceResult::Stored(_), .. }) =
            step.delivered()
        {
            for entry in self.acknowledged.iter_mut().chain(&mut self.lost) {
                if (entry.record.client, entry.record.stamp, entry.receipt) == (id, stamp, Receipt::Sent) {
                    entry.receipt = Receipt::Received;
                }
            }
        }
        if let Some(Message::Produce { .. }) = step.delivered() {
            self.duplicate = None;
        }
        if step.command().is_some() || step.reply().is_some() {
            self.starved.retain(|&consumer| consumer != id);
        }
        if matches!(step.reply(), Some(Reply::Processed { count: 0 })) {
            self.starved.push(id);
        }
        if let Some(Command::Seek { .. }) = step.command() {
            self.processed_end = VecMap::new();
            self.processed.remove(&id);
        }
        for note in step.notes() {
            match *note {
                Note::BecameLeader { partition, .. } => self.find_losses(world, partition),
                Note::Duplicate { client, value, .. } => self.duplicate = Some((id, client, value)),
                Note::SentOff { .. } => {
                    for sent in step.sent() {
                        if let Message::Produce { partition, record, .. } = *sent.body {
                            self.acknowledge(AcknowledgedRecord {
                                partition,
                                offset: None,
                                record,
                                receipt: Receipt::Received,
                            });
                        }
                    }
                }
                Note::Processed { partition, offset, client, value } => {
                    let end = self.processed_end.entry(partition).or_insert(0);
                    let entry =
                        ProcessedRecord { partition, producer: client, value, is_repeat: offset < *end };
                    *end = (*end).max(offset.saturating_add(1));
                    self.processed.entry(id).or_default().push_bounded(entry, MAX_SHOWN);
                }
                _ => {}
            }
        }
    }
}
