//! The monitor of `none-skipped`: the consumer group processes every record of a partition.

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{Command, Note, Queue, Stable, TopicPartition};

use crate::strings::{self, evidence};
use crate::{Node, Step, World, query};

/// The group's progress, and the records that it has left behind.
#[derive(Clone, Default, Hash)]
pub(super) struct SkipMonitor {
    /// The offset after the last processed record of each partition.
    next: VecMap<TopicPartition, u64>,
    /// The unprocessed records before `next`, in the order in which they were passed.
    passed: Vec<PassedRecord>,
    /// The highest offset to which each consumer has moved its position in a partition.
    sought: VecMap<(NodeId, TopicPartition), u64>,
}

#[derive(Clone, Copy, Hash)]
struct PassedRecord {
    partition: TopicPartition,
    offset: u64,
    producer: NodeId,
    value: u32,
}

/// Checks that the group skips no record. A record that a later one has overtaken is only late for as long as a
/// consumer still has it. The records that a consumer seeks past are left out on purpose.
pub(super) fn none_skipped(monitor: &mut SkipMonitor, world: World<'_>, step: Step<'_>) -> Observation {
    // A crash can keep a record's result and offset on disk but lose the note that announces them.
    let crashed = step.node.filter(|_| step.kind == StepKind::Crash).and_then(|id| world.node(id));
    if let Some(Stable::Consumer(app_state)) = crashed.and_then(Node::durable) {
        for (&partition, &offset) in &app_state.offsets {
            let next = monitor.next.entry(partition).or_default();
            *next = offset.max(*next);
            monitor.passed.retain(|record| record.partition != partition || record.offset + 1 != offset);
        }
    }
    if let (Some(&Command::Seek { offset }), Some(node)) =
        (step.command(), step.node.and_then(|id| world.node(id)))
        && let Some(Queue::Consumer(consumer)) = node.machine()
    {
        for &partition in consumer.owned.keys() {
            let highest = monitor.sought.entry((node.id, partition)).or_default();
            *highest = offset.max(*highest);
        }
    }
    let mut observation = Observation::NotApplicable;
    for note in step.notes() {
        let &Note::Processed { partition, offset, .. } = note else { continue };
        monitor.passed.retain(|record| (record.partition, record.offset) != (partition, offset));
        let next = monitor.next.get(&partition).copied().unwrap_or(0);
        monitor.next.insert(partition, next.max(offset + 1));
        let Some(replica) = query::leader_replica(world, partition) else { continue };
        let sought = step.node.and_then(|id| monitor.sought.get(&(id, partition)));
        let first = sought.map_or(next, |&position| next.max(position));
        for (offset, record) in replica.log.iter_from(first).take_while(|(at, _)| *at < offset) {
            if record.is_data() && !replica.is_aborted(offset, record) {
                monitor.passed.push(PassedRecord {
                    partition,
                    offset,
                    producer: record.client,
                    value: record.value,
                });
            }
        }
        observation = Observation::Held;
    }
    match monitor.passed.iter().find(|record| !world.clients().any(|node| has_record(node, record))) {
        Some(record) => Observation::violated(evidence::NoneSkipped {
            record: &strings::value_label(record.producer, record.value),
            partition: &record.partition,
        }),
        None => observation,
    }
}

/// Returns whether a consumer has yet to process `record` in its batch, or is writing the result.
fn has_record(node: Node<'_>, record: &PassedRecord) -> bool {
    let Some(Queue::Consumer(consumer)) = node.machine() else { return false };
    let batch = consumer.batch.as_ref().filter(|batch| batch.partition == record.partition);
    let is_result = |note: &Note| matches!(*note, Note::Processed { partition, offset, .. } if (partition, offset) == (record.partition, record.offset));
    batch.is_some_and(|batch| batch.records.iter().any(|(offset, _)| *offset == record.offset))
        || node.held_notes().any(is_result)
}
