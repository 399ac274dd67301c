//! Typed reads of the nodes' state, shared by the properties and the view.

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{AppState, Broker, Controller, Log, Queue, Replica, Stable, TopicPartition};

use super::strings::stall;
use super::{Node, World};

/// Returns the number of a partition's records that exist only in the page cache.
pub(super) fn unflushed(node: Node<'_>, partition: usize) -> u64 {
    let Some(Queue::Broker(broker)) = node.machine() else { return 0 };
    let end = broker.replicas.get(partition).map_or(0, |replica| replica.log.end());
    let on_disk = match node.durable() {
        Some(Stable::Broker { logs, .. }) => logs.get(partition).map_or(0, |(log, _)| log.end()),
        _ => 0,
    };
    end.saturating_sub(on_disk)
}

/// Returns the controller's state, from disk if it is down.
pub(super) fn controller(world: World<'_>) -> Option<&Controller> {
    let node = world.servers().next()?;
    match (node.machine(), node.durable()) {
        (Some(Queue::Controller(controller)), _) | (None, Some(Stable::Controller(controller))) => {
            Some(controller)
        }
        _ => None,
    }
}

/// Returns a broker's state if it is running or paused.
pub(super) fn broker(world: World<'_>, id: NodeId) -> Option<&Broker> {
    match world.node(id)?.machine() {
        Some(Queue::Broker(broker)) => Some(broker),
        _ => None,
    }
}

/// Returns a broker's replica of a partition if the broker is running or paused.
pub(super) fn replica(world: World<'_>, id: NodeId, partition: TopicPartition) -> Option<&Replica> {
    broker(world, id)?.replicas.get(usize::from(partition))
}

/// Returns a broker's log of a partition and its high watermark, from disk if the broker is down.
pub(super) fn stored_log(world: World<'_>, id: NodeId, partition: TopicPartition) -> Option<(&Log, u64)> {
    match (replica(world, id, partition), world.node(id)?.durable()) {
        (Some(replica), _) => Some((&replica.log, replica.high_watermark)),
        (None, Some(Stable::Broker { logs, .. })) => {
            logs.get(usize::from(partition)).map(|(log, high_watermark)| (log, *high_watermark))
        }
        _ => None,
    }
}

/// Returns a consumer's results, from disk if it is down.
pub(super) fn app_state(node: Node<'_>) -> Option<&AppState> {
    match (node.machine(), node.durable()) {
        (Some(Queue::Consumer(consumer)), _) => Some(&consumer.app_state),
        (None, Some(Stable::Consumer(app_state))) => Some(app_state),
        _ => None,
    }
}

/// Returns the consumer that reads a partition, if any, and the next offset that the group will process. Returns
/// `None` if there is no group, or it will start at the end of the log.
pub(super) fn group_position(world: World<'_>, partition: TopicPartition) -> Option<(Option<NodeId>, u64)> {
    let params = world.params()?;
    let readers = world.clients().filter_map(|node| {
        let Queue::Consumer(consumer) = node.machine()? else { return None };
        let position = *consumer.owned.get(&partition)?;
        let batch = consumer.batch.as_ref().filter(|batch| batch.partition == partition);
        let next = batch.and_then(|batch| batch.records.front()).map_or(position, |(offset, _)| *offset);
        Some((consumer.epoch, node.id, next))
    });
    if let Some((_, id, next)) = readers.max() {
        // `u64::MAX` stands for "latest" until the first fetch resolves it.
        return (next < u64::MAX).then_some((Some(id), next));
    }
    let has_group = world.clients().any(|node| !params.is_producer(node.id));
    let committed = controller(world)?.group.offsets.get(&partition).copied();
    let saved = world.clients().filter_map(|node| app_state(node)?.offsets.get(&partition).copied()).max();
    committed.max(saved).or((has_group && !params.from_latest).then_some(0)).map(|offset| (None, offset))
}

/// Returns the leader of the newest epoch known to any replica. Returns `None` if that leader is down, since
/// a stale leader's log may be incomplete.
pub(super) fn leader_replica(world: World<'_>, partition: TopicPartition) -> Option<&Replica> {
    let replicas = world.servers().filter_map(|node| {
        let replica = replica(world, node.id, partition)?;
        Some((replica, replica.leader == Some(node.id)))
    });
    let (newest, leads) = replicas.max_by_key(|(replica, leads)| (replica.epoch, *leads))?;
    leads.then_some(newest)
}

/// Explains a stall: the controller is down, a partition has no leader, or an ISR is too small.
pub(super) fn stall_reason(world: World<'_>, min_isr: u64) -> Option<StallReason> {
    if world.servers().next()?.status != Status::Up {
        return Some(stall::NoController.reason());
    }
    let partitions = &controller(world)?.partitions;
    if partitions.iter().any(|partition| partition.leader.is_none()) {
        return Some(stall::NoLeader.reason());
    }
    let smallest_isr = partitions.iter().map(|partition| partition.isr.len() as u64).min()?;
    (smallest_isr < min_isr).then(|| stall::TooFew { isr: &smallest_isr, min: &min_isr }.reason())
}
