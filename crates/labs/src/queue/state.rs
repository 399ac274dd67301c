//! Node state as JSON for traces and the inspector. A single partition's fields are flattened, so that
//! lessons can refer to `n2.high_watermark`.

use faultscope_core::NodeId;
use faultscope_framework::lab::merge_fields;
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_protocol::queue::{
    AppState, Broker, Consumer, Controller, Log, Partition, Producer, Queue, Replica, Stable, TopicPartition,
};
use faultscope_sim::Status;
use serde_json::{Map, Value, json};

use super::{Node, World, strings};

/// Returns a node's state as JSON, or its durable state if it is down.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let value = match (node.machine(), node.durable()) {
        (Some(Queue::Controller(controller)), _) | (None, Some(Stable::Controller(controller))) => {
            controller_state(node, controller)
        }
        (Some(Queue::Broker(broker)), _) => broker_state(node, broker),
        (None, Some(Stable::Broker { logs, .. })) => {
            let logs = logs.iter().map(|(log, _)| log_json(log));
            partitions_json(node, logs.map(|log| json!({ "log": log })).collect())
        }
        (Some(Queue::Producer(producer)), _) => producer_state(producer),
        (Some(Queue::Consumer(consumer)), _) => consumer_state(consumer),
        (None, Some(Stable::Consumer(app_state))) => {
            json!({ "processed": app_state.count, "sum": app_state.sum })
        }
        (None, _) => json!({}),
    };
    merge_fields([value])
}

/// Returns a single partition's fields directly, or nests several under their names.
fn partitions_json(node: Node<'_>, mut partitions: Vec<Value>) -> Value {
    let Some(params) = node.params().filter(|_| partitions.len() != 1) else {
        return partitions.remove(0);
    };
    let names = params.all_partitions().map(|partition| partition.to_string());
    json!({ "partitions": names.zip(partitions).collect::<Map<_, _>>() })
}

fn log_json(log: &Log) -> Value {
    log.iter_from(0).map(|(_, record)| json!(strings::record_label(record))).collect()
}

fn controller_state(node: Node<'_>, controller: &Controller) -> Value {
    let partition =
        |it: &Partition| json!({ "leader": it.leader, "epoch": it.epoch, "isr": it.isr, "elr": it.elr });
    let mut state = partitions_json(node, controller.partitions.iter().map(partition).collect());
    let fenced = controller.brokers.iter().filter(|(_, it)| it.is_fenced).map(|(broker, _)| broker);
    state["role"] = json!("controller");
    state["fenced"] = json!(fenced.collect::<Vec<_>>());
    let members = controller.group.members.iter();
    state["members"] =
        members.map(|(id, it)| (id.to_string(), json!(it.assigned))).collect::<Map<_, _>>().into();
    let offsets = controller.group.offsets.iter();
    state["offsets"] =
        offsets.map(|(it, offset)| (it.to_string(), json!(offset))).collect::<Map<_, _>>().into();
    let transactions = controller.transactions.iter();
    state["transactions"] =
        transactions.map(|(id, it)| (id.to_string(), json!(it.state))).collect::<Map<_, _>>().into();
    state
}

fn broker_state(node: Node<'_>, broker: &Broker) -> Value {
    let replica = |(index, it): (usize, &Replica)| {
        json!({
            "role": if it.leader == Some(node.id) { "leader" } else { "follower" },
            "epoch": it.epoch,
            "log": log_json(&it.log),
            "high_watermark": it.high_watermark,
            "last_stable": it.last_stable_offset(),
            "unflushed": unflushed(node, index),
            "isr": it.isr,
        })
    };
    let mut state = partitions_json(node, broker.replicas.iter().enumerate().map(replica).collect());
    state["incarnation"] = json!(broker.incarnation);
    state
}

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

fn producer_state(producer: &Producer) -> Value {
    json!({
        "role": "producer",
        "id": producer.id.map(|(id, _)| id),
        "epoch": producer.id.map(|(_, epoch)| epoch),
        "unacknowledged": producer.unacked.iter().map(|it| it.value).collect::<Vec<_>>(),
        "doing": producer.jobs.front().map(|job| job.step),
        "waiting": producer.jobs.len() as u64,
    })
}

fn consumer_state(consumer: &Consumer) -> Value {
    json!({
        "role": "consumer",
        "phase": consumer.phase,
        "epoch": consumer.epoch,
        "owned": consumer.owned.keys().collect::<Vec<_>>(),
        "position": consumer.owned.values().next(),
        "processed": consumer.app_state.count,
        "sum": consumer.app_state.sum,
    })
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
        return Some(StallReason::new(strings::NO_CONTROLLER, &[]));
    }
    let partitions = &controller(world)?.partitions;
    if partitions.iter().any(|partition| partition.leader.is_none()) {
        return Some(StallReason::new(strings::NO_LEADER, &[]));
    }
    let smallest_isr = partitions.iter().map(|partition| partition.isr.len() as u64).min()?;
    (smallest_isr < min_isr)
        .then(|| StallReason::new(strings::TOO_FEW, &[("isr", &smallest_isr), ("min", &min_isr)]))
}
