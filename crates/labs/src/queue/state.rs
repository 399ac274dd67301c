//! A node's state, as traces print it and the inspector shows it. Where there is one partition its fields stand by
//! themselves, so that stories can say `n2.high_watermark`.

use faultscope_protocol::NodeId;
use faultscope_protocol::queue::{
    Broker, Consumer, Controller, Log, Partition, Producer, Queue, Replica, Setup, Stable, TopicPartition,
};
use faultscope_sim::{Node, Status, World};
use serde_json::{Map, Value, json};

use super::words;
use crate::answered::Cause;
use crate::lab::fields;

/// The state of a node.
pub(super) fn state(node: &Node) -> Map<String, Value> {
    let value = match (node.machine::<Queue>(), node.durable::<Stable>()) {
        (Some(Queue::Controller(controller)), _) | (None, Some(Stable::Controller(controller))) => {
            controller_state(node, controller)
        }
        (Some(Queue::Broker(broker)), _) => broker_state(node, broker),
        (None, Some(Stable::Broker { logs, .. })) => {
            let logs = logs.iter().map(|(log, _)| log_value(log));
            one_or_all(node, logs.map(|log| json!({ "log": log })).collect())
        }
        (Some(Queue::Producer(producer)), _) => producer_state(producer),
        (Some(Queue::Consumer(consumer)), _) => consumer_state(consumer),
        (None, Some(Stable::Consumer(built))) => json!({ "processed": built.count, "sum": built.sum }),
        (None, _) => json!({}),
    };
    fields([value])
}

/// The fields of the only partition, or those of each by its name.
fn one_or_all(node: &Node, mut partitions: Vec<Value>) -> Value {
    let Some(setup) = node.setup::<Setup>().filter(|_| partitions.len() != 1) else {
        return partitions.remove(0);
    };
    let names = setup.all_partitions().map(|partition| partition.to_string());
    json!({ "partitions": names.zip(partitions).collect::<Map<_, _>>() })
}

fn log_value(log: &Log) -> Value {
    log.from(0).map(|(_, record)| json!(words::record_words(record))).collect()
}

fn controller_state(node: &Node, controller: &Controller) -> Value {
    let partition =
        |it: &Partition| json!({ "leader": it.leader, "epoch": it.epoch, "isr": it.isr, "elr": it.elr });
    let mut state = one_or_all(node, controller.partitions.iter().map(partition).collect());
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

fn broker_state(node: &Node, broker: &Broker) -> Value {
    let replica = |(place, it): (usize, &Replica)| {
        json!({
            "role": if it.leader == Some(node.id) { "leader" } else { "follower" },
            "epoch": it.epoch,
            "log": log_value(&it.log),
            "high_watermark": it.high_watermark,
            "last_stable": it.last_stable(),
            "unflushed": unflushed(node, place),
            "isr": it.isr,
        })
    };
    let mut state = one_or_all(node, broker.replicas.iter().enumerate().map(replica).collect());
    state["incarnation"] = json!(broker.incarnation);
    state
}

/// How many records of a partition a crash may take, for they are in the page cache alone.
pub(super) fn unflushed(node: &Node, partition: usize) -> u64 {
    let Some(Queue::Broker(broker)) = node.machine::<Queue>() else { return 0 };
    let end = broker.replicas.get(partition).map_or(0, |replica| replica.log.end());
    let on_disk = match node.durable::<Stable>() {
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
        "unacknowledged": producer.sending.iter().map(|it| it.value).collect::<Vec<_>>(),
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
        "processed": consumer.built.count,
        "sum": consumer.built.sum,
    })
}

/// The controller's state, in memory or on its disk.
pub(super) fn controller(world: &World) -> Option<&Controller> {
    let node = world.servers().next()?;
    match (node.machine::<Queue>(), node.durable::<Stable>()) {
        (Some(Queue::Controller(controller)), _) | (None, Some(Stable::Controller(controller))) => {
            Some(controller)
        }
        _ => None,
    }
}

/// A broker's state, while it is up or stands still.
pub(super) fn broker(world: &World, id: NodeId) -> Option<&Broker> {
    match world.node(id)?.machine::<Queue>() {
        Some(Queue::Broker(broker)) => Some(broker),
        _ => None,
    }
}

/// The replica that leads a partition in the newest epoch of which any replica knows; none where that leader is gone, for who
/// still takes itself for the leader of an older one knows too little.
pub(super) fn leading(world: &World, partition: TopicPartition) -> Option<&Replica> {
    let replicas = world.servers().filter_map(|node| {
        let replica = broker(world, node.id)?.replicas.get(usize::from(partition))?;
        Some((replica, replica.leader == Some(node.id)))
    });
    let (newest, leads) = replicas.max_by_key(|(replica, leads)| (replica.epoch, *leads))?;
    leads.then_some(newest)
}

/// Why producers wait: a partition has no leader, or too few replicas are in sync.
pub(super) fn unanswered(world: &World, min_isr: u64) -> Option<Cause> {
    if world.servers().next()?.status != Status::Up {
        return Some(Cause::new(words::NO_CONTROLLER, &[]));
    }
    let partitions = &controller(world)?.partitions;
    if partitions.iter().any(|partition| partition.leader.is_none()) {
        return Some(Cause::new(words::NO_LEADER, &[]));
    }
    let fewest = partitions.iter().map(|partition| partition.isr.len() as u64).min()?;
    (fewest < min_isr).then(|| Cause::new(words::TOO_FEW, &[("isr", &fewest), ("min", &min_isr)]))
}
