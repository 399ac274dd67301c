//! Tracks acknowledged and committed records by observing leaders' responses and high watermarks.

use std::ops::Range;

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{Log, Message, Note, ProduceResult, Record, RecordId, TopicPartition};

use crate::{Step, World, query};

/// A cursor that yields each record once, as the last stable offset passes it.
#[derive(Clone, Default, Hash)]
pub(super) struct LastStableOffsetCursor {
    next: VecMap<TopicPartition, u64>,
}

impl LastStableOffsetCursor {
    /// Returns the records that became stable in this step as `(partition, offset, record)`, excluding
    /// markers and aborted records.
    pub(super) fn observe(&mut self, world: World<'_>, step: Step<'_>) -> Vec<(TopicPartition, u64, Record)> {
        let decided = self.observe_with_aborted(world, step).into_iter();
        decided.filter(|it| it.3).map(|(partition, offset, record, _)| (partition, offset, record)).collect()
    }

    /// Like `observe`, but includes aborted records, for which the final flag is `false`.
    pub(super) fn observe_with_aborted(
        &mut self,
        world: World<'_>,
        step: Step<'_>,
    ) -> Vec<(TopicPartition, u64, Record, bool)> {
        let mut new = Vec::new();
        for (partition, high_watermark) in advanced_partitions(step) {
            let Some(replica) = step
                .node
                .and_then(|id| query::broker(world, id))
                .and_then(|broker| broker.replicas.get(usize::from(partition)))
            else {
                continue;
            };
            let next = self.next.get(&partition).copied().unwrap_or(0);
            // The note has waited for the disk. The replica may be ahead of it, with records that a crash can undo.
            let end = replica.last_stable_offset().min(high_watermark);
            let records = replica.log.iter_from(next).take_while(|(offset, _)| *offset < end);
            let data = records.filter(|(_, record)| record.is_data());
            new.extend(data.map(|(at, record)| (partition, at, *record, !replica.is_aborted(at, record))));
            self.next.insert(partition, next.max(end));
        }
        new
    }
}

/// Returns the partitions whose high watermark advanced in this step, with its new value.
fn advanced_partitions(step: Step<'_>) -> impl Iterator<Item = (TopicPartition, u64)> {
    step.notes().filter_map(|note| match note {
        &Note::Committed { partition, high_watermark } => Some((partition, high_watermark)),
        _ => None,
    })
}

/// Returns the records acknowledged in this step as `(partition, offset, client, ID)`.
pub(crate) fn acknowledged(step: Step<'_>) -> impl Iterator<Item = (TopicPartition, u64, NodeId, RecordId)> {
    step.sent().filter_map(|sent| match *sent.body {
        Message::ProduceResponse { partition, stamp, result: ProduceResult::Stored(offset), .. } => {
            Some((partition, offset, sent.to, stamp))
        }
        _ => None,
    })
}

/// The acknowledged or committed records, which every later leader must have.
#[derive(Clone, Default, Hash)]
pub(super) struct RequiredRecords {
    records: PersistentMap<(TopicPartition, u64), (NodeId, RecordId)>,
    committed: VecMap<TopicPartition, u64>,
    leaders: VecMap<TopicPartition, (u32, NodeId)>,
}

/// A lost record's partition and offset, and the leader that lacks it.
pub(super) type LostRecord = (TopicPartition, u64, NodeId);

impl RequiredRecords {
    /// Returns whether this step exercised the property, and any lost record.
    pub(super) fn observe(&mut self, world: World<'_>, step: Step<'_>) -> (bool, Option<LostRecord>) {
        let (mut is_exercised, mut loss) = (false, None);
        for (partition, offset, client, stamp) in acknowledged(step) {
            self.records.insert((partition, offset), (client, stamp));
            // A deposed leader may still acknowledge after its successor is elected.
            let newer = self.leaders.get(&partition).filter(|(_, leader)| Some(*leader) != step.node);
            loss = loss.or(newer.and_then(|(_, leader)| self.missing_at(world, partition, offset, *leader)));
        }
        let Some(id) = step.node else { return (is_exercised, loss) };
        // A controller that has lost its disk numbers the epochs from the start again.
        let is_wiped = step.changes_disk && matches!(step.action, Some(Action::Wipe(_)));
        if is_wiped && world.servers().next().is_some_and(|controller| controller.id == id) {
            self.leaders.clear();
        }
        let log = |partition: TopicPartition| {
            query::broker(world, id)?.replicas.get(usize::from(partition)).map(|replica| &replica.log)
        };
        for note in step.notes() {
            match *note {
                // A paused broker may resume and assume leadership of a past epoch.
                Note::BecameLeader { partition, epoch }
                    if self.leaders.get(&partition).is_none_or(|(known, _)| epoch > *known) =>
                {
                    self.leaders.insert(partition, (epoch, id));
                    loss = loss.or_else(|| self.first_missing(log(partition)?, partition, 0..u64::MAX, id));
                }
                Note::Committed { partition, high_watermark } => {
                    is_exercised = true;
                    let from = self.committed.get(&partition).copied().unwrap_or(0);
                    let Some(log) = log(partition) else { continue };
                    let last = high_watermark.saturating_sub(1)..high_watermark;
                    loss = loss.or_else(|| self.first_missing(log, partition, last, id));
                    for (offset, record) in
                        log.iter_from(from).take_while(|(offset, _)| *offset < high_watermark)
                    {
                        self.records.insert((partition, offset), (record.client, record.stamp));
                    }
                    self.committed.insert(partition, from.max(high_watermark));
                }
                _ => {}
            }
        }
        (is_exercised, loss)
    }

    fn missing_at(
        &self,
        world: World<'_>,
        partition: TopicPartition,
        offset: u64,
        leader: NodeId,
    ) -> Option<LostRecord> {
        let log = &query::broker(world, leader)?.replicas.get(usize::from(partition))?.log;
        self.first_missing(log, partition, offset..offset + 1, leader)
    }

    /// Returns the first required record in the offset range that `log` lacks.
    fn first_missing(
        &self,
        log: &Log,
        partition: TopicPartition,
        offsets: Range<u64>,
        leader: NodeId,
    ) -> Option<LostRecord> {
        let known = self.records.range((partition, offsets.start)..(partition, offsets.end));
        let is_present = |offset: u64, it: &(NodeId, RecordId)| {
            log.get(offset).is_some_and(|record| (record.client, record.stamp) == *it)
        };
        let mut lost = known.filter(|((_, offset), it)| !is_present(*offset, it));
        lost.next().map(|((_, offset), _)| (partition, *offset, leader))
    }
}
