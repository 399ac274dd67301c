//! Properties of the replicated log, checked against global state after every step.

pub(super) mod impact;
pub(super) mod record_tracker;
mod skipped_records;

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{
    Command, Message, Note, Queue, RecordId, Reply, TopicPartition, TransactionState,
};

use self::record_tracker::{LastStableOffsetCursor, RequiredRecords, acknowledged};
use self::skipped_records::{SkipMonitor, none_skipped};
use super::strings::{self, evidence, property, setting};
use super::{Node, Step, World, query};

/// Returns the properties that apply under these settings.
pub(super) fn all(settings: &Settings) -> Vec<Property> {
    let has_transactions = settings.read(setting::TRANSACTIONS);
    let mut all = vec![
        property::COMMITTED_KEPT.always(RequiredRecords::default(), committed_kept),
        property::IN_ORDER.always(OrderMonitor::default(), in_order),
        property::NO_DUPLICATE.always(OrderMonitor::default(), no_duplicate),
    ];
    if !has_transactions {
        // Within a transaction an acknowledged record may still be aborted.
        all.push(property::NO_GAP.always(GapMonitor::default(), no_gap));
    }
    if settings.read(setting::CONSUMERS) > 0 {
        all.extend([
            property::ONE_OWNER.always((), one_owner),
            property::NONE_SKIPPED.always(SkipMonitor::default(), none_skipped),
            property::GROUP_ADVANCES.eventually_on_request(
                ProgressMonitor::default(),
                group_advances,
                behind_since_us,
            ),
            property::PROCESSED_TWICE.sometimes(PersistentSet::default(), processed_twice),
        ]);
    }
    if has_transactions {
        all.extend([
            property::ATOMIC.always(AtomicityMonitor::default(), atomic),
            property::NO_HANGING_TRANSACTION.always((), no_hanging_transaction),
        ]);
        if settings.read(setting::CONSUMERS) > 0 {
            all.push(property::ABORTED_UNREAD.always(Vec::new(), aborted_unread));
        }
    }
    all.push(property::ONE_IN_SYNC.sometimes((), one_in_sync));
    all
}

fn committed_kept(required: &mut RequiredRecords, world: World<'_>, step: Step<'_>) -> Observation {
    match required.observe(world, step) {
        (_, Some((partition, offset, leader))) => Observation::violated(evidence::CommittedKept {
            partition: &partition,
            offset: &offset,
            leader: &leader,
        }),
        (true, None) => Observation::Held,
        (false, None) => Observation::NotApplicable,
    }
}

/// The records seen so far, and the last one per producer and partition.
///
/// A restarted non-transactional producer gets a new ID and counts as a different producer, since its old
/// records may still be in flight and arrive after its new ones.
#[derive(Clone, Default, Hash)]
struct OrderMonitor {
    stable: LastStableOffsetCursor,
    last: VecMap<(TopicPartition, NodeId, u32), (RecordId, u32)>,
    seen: PersistentSet<(TopicPartition, NodeId, RecordId)>,
}

fn in_order(monitor: &mut OrderMonitor, world: World<'_>, step: Step<'_>) -> Observation {
    let new = monitor.stable.observe(world, step);
    Observation::most_severe(new.into_iter().map(|(partition, _, record)| {
        let (key, current) = ((partition, record.client, record.producer), (record.stamp, record.value));
        let is_new = monitor.seen.insert((partition, record.client, record.stamp));
        match monitor.last.get(&key).copied().filter(|last| is_new && last.0 > record.stamp) {
            Some((_, value)) => Observation::violated(evidence::InOrder {
                first: &strings::value_label(record.client, record.value),
                second: &strings::value_label(record.client, value),
                partition: &partition,
            }),
            None => {
                monitor.last.insert(key, current);
                Observation::Held
            }
        }
    }))
}

fn no_duplicate(monitor: &mut OrderMonitor, world: World<'_>, step: Step<'_>) -> Observation {
    let new = monitor.stable.observe(world, step);
    Observation::most_severe(new.into_iter().map(|(partition, offset, record)| {
        if monitor.seen.insert((partition, record.client, record.stamp)) {
            return Observation::Held;
        }
        Observation::violated(evidence::NoDuplicate {
            record: &strings::value_label(record.client, record.value),
            partition: &partition,
            offset: &offset,
        })
    }))
}

/// The records that producers consider stored but that are not yet stable in the log, and those that are.
#[derive(Clone, Default, Hash)]
struct GapMonitor {
    stable: LastStableOffsetCursor,
    expected: VecMap<(TopicPartition, NodeId, RecordId), u32>,
    seen: PersistentSet<(TopicPartition, NodeId, RecordId)>,
}

fn no_gap(monitor: &mut GapMonitor, world: World<'_>, step: Step<'_>) -> Observation {
    let new = monitor.stable.observe(world, step);
    let observation = Observation::most_severe(new.into_iter().map(|(partition, _, record)| {
        let key = (partition, record.client, record.stamp);
        monitor.expected.remove(&key);
        monitor.seen.insert(key);
        match monitor.expected.range((partition, record.client, RecordId::default())..key).next() {
            Some((_, missing)) => Observation::violated(evidence::NoGap {
                record: &strings::value_label(record.client, record.value),
                missing: &strings::value_label(record.client, *missing),
                partition: &partition,
            }),
            None => Observation::Held,
        }
    }));
    for (key, value) in acked_records(world, step).into_iter().chain(fire_and_forget_records(step)) {
        if !monitor.seen.contains(&key) {
            monitor.expected.insert(key, value);
        }
    }
    observation
}

/// Returns the records acknowledged in this step, with their values.
fn acked_records(world: World<'_>, step: Step<'_>) -> Vec<((TopicPartition, NodeId, RecordId), u32)> {
    let value = |partition: TopicPartition, offset: u64| {
        let broker = step.node.and_then(|id| query::broker(world, id));
        let replica = broker.and_then(|broker| broker.replicas.get(usize::from(partition)));
        replica.and_then(|replica| replica.log.get(offset)).map_or(0, |record| record.value)
    };
    let acked = acknowledged(step);
    acked
        .map(|(partition, offset, client, stamp)| ((partition, client, stamp), value(partition, offset)))
        .collect()
}

/// Returns the records sent with `acks=0`, which count as stored immediately.
fn fire_and_forget_records(
    step: Step<'_>,
) -> impl Iterator<Item = ((TopicPartition, NodeId, RecordId), u32)> {
    let is_acks_zero = step.notes().any(|note| matches!(note, Note::SentOff { .. }));
    step.sent().filter(move |_| is_acks_zero).filter_map(|sent| match sent.body {
        Message::Produce { partition, record, .. } => {
            Some(((*partition, record.client, record.stamp), record.value))
        }
        _ => None,
    })
}

/// Checks that the coordinator gives no partition two owners and accepts commits only from the owner.
///
/// The check runs when the coordinator handles a request. Its notes wait for the disk, so they may appear
/// after the partition has been reassigned.
fn one_owner((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some(Queue::Controller(controller)) = step.node.and_then(|id| world.node(id)).and_then(Node::machine)
    else {
        return Observation::NotApplicable;
    };
    let message = step.message_body();
    let (Some(from), Some(message)) = (step.from, message) else { return Observation::NotApplicable };
    let members = &controller.group.members;
    // Assignments and accepted commits are persisted; rejected commits are not.
    let is_accepted = step.writes > 0;
    let claims = |partition: &TopicPartition| match message {
        Message::ConsumerGroupHeartbeat { .. } => {
            members.get(&from).is_some_and(|member| member.held.contains(partition))
        }
        Message::OffsetCommit { partition: committed, .. } => is_accepted && committed == partition,
        _ => false,
    };
    let mut others = members.iter().filter(|(other, _)| **other != from);
    match (others.find(|(_, other)| other.held.iter().any(claims)), message) {
        (Some((owner, _)), _) => Observation::violated(evidence::OneOwner { first: &owner, second: &from }),
        (None, Message::ConsumerGroupHeartbeat { .. } | Message::OffsetCommit { .. }) if is_accepted => {
            Observation::Held
        }
        _ => Observation::NotApplicable,
    }
}

/// The number of rejected commits, without a new record in between, that indicates a livelock. A fault or a
/// rebalance costs each consumer at most one.
const LIVELOCK_REJECTIONS: u32 = 5;

/// The group's progress in each partition, and the number of commits rejected since it last advanced.
#[derive(Clone, Default, Hash)]
struct ProgressMonitor {
    next: VecMap<TopicPartition, u64>,
    rejections: u32,
    /// Whether a rejection was counted since a poll last ended. Retries and duplicates of a commit count once.
    is_counted: bool,
    /// The time of the last intervention as of the latest rejection, in microseconds.
    intervention_us: u64,
    /// The time at which the group last reached a new record, in microseconds.
    advanced_us: u64,
    /// The time at which a poll last ended, in microseconds.
    polled_us: u64,
    is_stuck: bool,
}

/// Checks that the group does not process the same records indefinitely because its commits are rejected.
fn group_advances(monitor: &mut ProgressMonitor, world: World<'_>, step: Step<'_>) -> Observation {
    let was_stuck = monitor.is_stuck;
    let has_polled = matches!(step.reply(), Some(Reply::Processed { .. }));
    if has_polled {
        monitor.is_counted = false;
        monitor.polled_us = step.at_us;
    }
    match step.delivered() {
        Some(Message::OffsetCommitResponse { is_ok: true, .. }) => monitor.rejections = 0,
        Some(Message::OffsetCommitResponse { .. })
            if !monitor.is_counted && monitor.rejections < LIVELOCK_REJECTIONS =>
        {
            monitor.is_counted = true;
            let intervention_us = world.last_intervention_us();
            let is_undisturbed =
                std::mem::replace(&mut monitor.intervention_us, intervention_us) == intervention_us;
            monitor.rejections = if is_undisturbed { monitor.rejections + 1 } else { 1 };
        }
        _ => {}
    }
    for note in step.notes() {
        if let Note::Processed { partition, offset, .. } = *note {
            let next = monitor.next.entry(partition).or_default();
            if offset >= *next {
                *next = offset + 1;
                monitor.rejections = 0;
                monitor.advanced_us = step.at_us;
            }
        }
    }
    // A group that is only slow also has several commits rejected between two new records.
    monitor.is_stuck =
        monitor.rejections >= LIVELOCK_REJECTIONS && step.at_us >= monitor.advanced_us + MIN_SETTLE_TIME_US;
    if monitor.is_stuck {
        Observation::Pending
    } else if was_stuck || has_polled {
        Observation::Held
    } else {
        Observation::NotApplicable
    }
}

/// Returns when the group last reached a new record, if its commits keep failing or a committed record awaits it. A
/// backlog does not count once the consumers have stopped polling, unless a fault or its repair may be the reason.
fn behind_since_us(monitor: &ProgressMonitor, world: World<'_>) -> Option<u64> {
    let has_backlog = |partition| {
        let Some((_, position)) = query::group_position(world, partition) else { return false };
        let mut logs = world.servers().filter_map(|node| query::stored_log(world, node.id, partition));
        logs.any(|(log, high_watermark)| {
            let mut records = log.iter_from(position).take_while(|(offset, _)| *offset < high_watermark);
            records.any(|(_, record)| record.is_data())
        })
    };
    let is_polling = world.live_commands().any(|pending| pending.body.get() == Some(&Command::Poll));
    let idle_us = world.now_us().saturating_sub(monitor.polled_us.max(world.last_intervention_us()));
    let has_stopped = !is_polling && idle_us >= MIN_SETTLE_TIME_US && world.active_faults().is_empty();
    let is_held_up = !has_stopped && world.params()?.all_partitions().any(has_backlog);
    (monitor.rejections >= LIVELOCK_REJECTIONS || is_held_up).then_some(monitor.advanced_us)
}

fn processed_twice(
    done: &mut PersistentSet<(TopicPartition, u64)>,
    _: World<'_>,
    step: Step<'_>,
) -> Observation {
    Observation::most_severe(step.notes().map(|note| match *note {
        Note::Processed { partition, offset, client, value } if !done.insert((partition, offset)) => {
            Observation::witnessed(evidence::ProcessedTwice { record: &strings::value_label(client, value) })
        }
        _ => Observation::NotApplicable,
    }))
}

/// The partition in which each transaction was first decided and whether it committed there, keyed by
/// producer, epoch and command.
#[derive(Clone, Default, Hash)]
struct AtomicityMonitor {
    stable: LastStableOffsetCursor,
    outcomes: PersistentMap<(NodeId, u32, u64), (TopicPartition, bool)>,
}

/// Checks that a transaction commits in all of its partitions or in none.
fn atomic(monitor: &mut AtomicityMonitor, world: World<'_>, step: Step<'_>) -> Observation {
    let new = monitor.stable.observe_with_aborted(world, step);
    Observation::most_severe(new.into_iter().map(|(partition, _, record, is_committed)| {
        let transaction = (record.client, record.producer_epoch, record.stamp.op);
        let Some(&(other, was_committed)) = monitor.outcomes.get(&transaction) else {
            monitor.outcomes.insert(transaction, (partition, is_committed));
            return Observation::NotApplicable;
        };
        let (read, aborted) = if is_committed { (partition, other) } else { (other, partition) };
        match is_committed == was_committed {
            true if partition == other => Observation::NotApplicable,
            true => Observation::Held,
            false => Observation::violated(evidence::Atomic {
                client: &record.client,
                read: &read,
                aborted: &aborted,
            }),
        }
    }))
}

/// Checks that no log has an open transaction that the coordinator considers finished, since it would never
/// end.
fn no_hanging_transaction((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some(broker) = step.node.and_then(|id| query::broker(world, id)) else {
        return Observation::NotApplicable;
    };
    let Some(controller) = query::controller(world) else { return Observation::NotApplicable };
    let Some(params) = world.params() else {
        return Observation::NotApplicable;
    };
    let current = params.all_partitions().zip(&broker.replicas).zip(&controller.partitions);
    let led = current.filter(|((_, replica), it)| it.leader == step.node && it.epoch == replica.epoch);
    Observation::most_severe(led.flat_map(|((partition, replica), _)| {
        controller.transactions.iter().map(move |(client, transaction)| {
            let open = replica.producers.get(&transaction.producer).and_then(|producer| producer.open);
            match open.map(|offset| (offset, transaction.state)) {
                None => Observation::NotApplicable,
                Some((offset, TransactionState::Empty)) => {
                    Observation::violated(evidence::NoHangingTransaction {
                        client: &client,
                        partition: &partition,
                        offset: &offset,
                    })
                }
                Some(_) => Observation::Held,
            }
        })
    }))
}

/// Checks that no consumer processes a record whose transaction aborts, before or afterwards.
fn aborted_unread(
    undecided: &mut Vec<(TopicPartition, u64)>,
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    let processed = step.notes().filter_map(|note| match *note {
        Note::Processed { partition, offset, .. } => Some((partition, offset)),
        _ => None,
    });
    undecided.extend(processed);
    let mut observation = Observation::NotApplicable;
    undecided.retain(|&(partition, offset)| {
        let Some(replica) = query::leader_replica(world, partition) else { return true };
        let Some(record) = replica.log.get(offset) else { return false };
        if replica.is_aborted(offset, record) {
            let record = strings::value_label(record.client, record.value);
            observation =
                Observation::violated(evidence::AbortedUnread { record: &record, partition: &partition });
            return false;
        }
        let is_decided = replica.last_stable_offset() > offset;
        if is_decided && !matches!(observation, Observation::Violated(_)) {
            observation = Observation::Held;
        }
        !is_decided
    });
    observation
}

/// Detects when a partition's ISR shrinks to the leader alone.
fn one_in_sync((): &mut (), _: World<'_>, step: Step<'_>) -> Observation {
    Observation::most_severe(step.notes().map(|note| match note {
        Note::IsrChanged { partition, isr, has_shrunk: true } if isr.len() == 1 => {
            Observation::witnessed(evidence::OneInSync { partition: &partition, leader: &isr[0] })
        }
        _ => Observation::NotApplicable,
    }))
}
