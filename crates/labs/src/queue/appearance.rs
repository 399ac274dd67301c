//! Node appearance in the diagram.
//!
//! A broker shows its log. Colour is a record's leader epoch, dashed records are hidden from consumers, and
//! the bar is the high watermark. With several partitions, a broker shows the first one that it leads.

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::{Cell, Edge, MAX_VISIBLE_CELLS, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::queue::{
    AppState, Broker, Consumer, Controller, Log, Params, Phase, Producer, Queue, RecordKind, Replica, Stable,
    TOPICS, TransactionState,
};

use super::{Node, World, state, strings};

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let Some(params) = node.params() else { return NodeAppearance::default() };
    match (node.machine(), node.durable()) {
        (Some(Queue::Controller(controller)), _) => controller_appearance(controller, params, lang),
        (Some(Queue::Broker(broker)), _) => broker_appearance(world, node, broker, params, lang),
        (Some(Queue::Producer(producer)), _) => producer_appearance(node.id, producer, lang),
        (Some(Queue::Consumer(consumer)), _) => consumer_appearance(node.id, consumer, params, lang),
        (None, Some(Stable::Consumer(app_state))) => {
            // Use a cell, since remarks are shown only for running nodes.
            let cell = Cell { label: format!("Σ{}", app_state.sum), ..Cell::default() };
            NodeAppearance { cells: vec![cell], ..NodeAppearance::default() }
        }
        (None, Some(Stable::Broker { logs, .. })) if logs.len() == 1 => {
            log_appearance(&logs[0].0, 0, 0, params)
        }
        _ => NodeAppearance::default(),
    }
}

/// Shows the ISR of a single partition, or the leader of each of several.
fn controller_appearance(controller: &Controller, params: &Params, lang: Lang) -> NodeAppearance {
    let role = strings::CONTROLLER.get(lang).to_owned();
    let cell = |label: String, epoch, is_tentative| Cell { label, epoch, is_tentative };
    let [partition] = &controller.partitions[..] else {
        let cells = params.all_partitions().zip(&controller.partitions).map(|(name, partition)| {
            let leader = partition.leader.map_or_else(|| "–".to_owned(), |leader| leader.to_string());
            // Topic names fill the cell, so leadership is shown only beside the brokers.
            let words = if params.topics > 1 { name.to_string() } else { format!("p{name} {leader}") };
            cell(words, u64::from(partition.epoch), partition.leader.is_none())
        });
        let remark = describe_transaction(controller, lang);
        return NodeAppearance { role, remark, cells: cells.collect(), ..NodeAppearance::default() };
    };
    let epoch = u64::from(partition.epoch);
    let in_sync = partition.isr.iter().map(|broker| cell(broker.to_string(), epoch, false));
    let eligible = partition.elr.iter().map(|broker| cell(broker.to_string(), 0, true));
    let (remark, severity) = match (partition.leader, partition.isr.len()) {
        (None, _) => (strings::LEADERLESS, Severity::Danger),
        (_, 1) => (strings::ONE_IN_SYNC, Severity::Warn),
        _ => (strings::ISR, Severity::Normal),
    };
    NodeAppearance {
        role,
        remark: remark.get(lang).to_owned(),
        severity,
        cells: in_sync.chain(eligible).collect(),
        ..NodeAppearance::default()
    }
}

/// Describes the state of the first unfinished transaction.
fn describe_transaction(controller: &Controller, lang: Lang) -> String {
    let description = controller.transactions.iter().find_map(|(client, transaction)| {
        let template = match transaction.state {
            TransactionState::Empty => return None,
            TransactionState::Ongoing => strings::IS_OPEN,
            TransactionState::PrepareCommit => strings::COMMITS,
            TransactionState::PrepareAbort => strings::ABORTS,
        };
        Some(template.fill(lang, &[("client", &client.to_string())]))
    });
    description.unwrap_or_default()
}

fn broker_appearance(
    world: World<'_>,
    node: Node<'_>,
    broker: &Broker,
    params: &Params,
    lang: Lang,
) -> NodeAppearance {
    let all = params.all_partitions().zip(&broker.replicas);
    let led: Vec<_> = all.filter(|(_, it)| it.leader == Some(node.id)).map(|(name, _)| name).collect();
    let role = match led[..] {
        [] => strings::FOLLOWER.get(lang).to_owned(),
        [name] if params.topics > 1 => strings::LEADS.fill(lang, &[("partition", &name.to_string())]),
        [name, ..] if params.topics > 1 => {
            let more = (led.len() - 1).to_string();
            strings::LEADS_MORE.fill(lang, &[("partition", &name.to_string()), ("more", &more)])
        }
        _ => strings::LEADER.get(lang).to_owned(),
    };
    let edge = if led.is_empty() { Edge::Plain } else { Edge::Thick };
    let index = led.first().copied().map_or(0, usize::from);
    let Some(replica) = broker.replicas.get(index) else {
        return NodeAppearance { role, ..NodeAppearance::default() };
    };
    if broker.replicas.len() > 1 && led.is_empty() {
        return NodeAppearance { role, epoch: u64::from(replica.epoch), ..NodeAppearance::default() };
    }
    let (remark, severity) = broker_warning(world, node, index, replica, lang);
    let epoch = u64::from(replica.epoch);
    let epoch_label = if epoch > 0 { format!("E{epoch}") } else { String::new() };
    let appearance =
        log_appearance(&replica.log, replica.high_watermark, replica.last_stable_offset(), params);
    // Logs can be compared side by side only if they belong to the same partition.
    let log_indices = appearance.log_indices.filter(|_| broker.replicas.len() == 1);
    NodeAppearance { role, remark, severity, edge, epoch, epoch_label, log_indices, ..appearance }
}

/// Warns about unflushed records or an out-of-sync replica.
fn broker_warning(
    world: World<'_>,
    node: Node<'_>,
    index: usize,
    replica: &Replica,
    lang: Lang,
) -> (String, Severity) {
    let unflushed = state::unflushed(node, index);
    let partition = state::controller(world).and_then(|controller| controller.partitions.get(index));
    let is_in_sync = partition.is_none_or(|partition| partition.isr.contains(&node.id));
    if unflushed > 0 {
        let count = unflushed.to_string();
        (strings::UNFLUSHED.fill(lang, &[("count", &count)]), Severity::Warn)
    } else if !is_in_sync && replica.epoch > 0 {
        (strings::OUT_OF_SYNC.get(lang).to_owned(), Severity::Warn)
    } else {
        (String::new(), Severity::Normal)
    }
}

/// Renders the tail of a log, given its high watermark and last stable offset.
fn log_appearance(log: &Log, high_watermark: u64, stable: u64, params: &Params) -> NodeAppearance {
    let first = log.end().saturating_sub(MAX_VISIBLE_CELLS as u64);
    let mut readable = if params.read_committed { stable } else { high_watermark };
    let cells = log.iter_from(first).map(|(offset, record)| {
        let marker = log.transaction_marker(offset, record).filter(|_| params.read_committed);
        if params.read_committed && record.kind == RecordKind::Transactional && marker.is_none() {
            readable = readable.min(offset);
        }
        Cell {
            label: strings::record_label(record),
            epoch: u64::from(record.epoch),
            is_tentative: offset >= readable || marker.is_some_and(|marker| marker.kind == RecordKind::Abort),
        }
    });
    NodeAppearance {
        cells: cells.collect(),
        log_indices: Some((first..log.end()).collect()),
        earlier_cells: first as usize,
        commit_bar: Some(high_watermark as usize),
        ..NodeAppearance::default()
    }
}

/// The number of records that fit beside a client.
const CLIENT_CELLS: usize = 2;

/// Shows the producer's unacknowledged records.
fn producer_appearance(id: NodeId, producer: &Producer, lang: Lang) -> NodeAppearance {
    let cells = producer.unacked.iter().take(CLIENT_CELLS);
    let cell = |value: u32| Cell { label: strings::value_label(id, value), epoch: 0, is_tentative: true };
    NodeAppearance {
        role: strings::PRODUCER.get(lang).to_owned(),
        cells: cells.map(|pending| cell(pending.value)).collect(),
        timer_arc: Some("request timeout"),
        ..NodeAppearance::default()
    }
}

fn consumer_appearance(id: NodeId, consumer: &Consumer, params: &Params, lang: Lang) -> NodeAppearance {
    let batch = consumer.batch.iter().flat_map(|batch| &batch.records).take(CLIENT_CELLS);
    let cell = |label: String| Cell { label, epoch: 0, is_tentative: true };
    let topic = params.subscribed_topic(id).and_then(|topic| TOPICS.get(usize::from(topic)));
    NodeAppearance {
        role: match topic.filter(|_| params.topics > 1) {
            Some(topic) => strings::READS.fill(lang, &[("topic", topic)]),
            None => strings::CONSUMER.get(lang).to_owned(),
        },
        edge: if consumer.owned.is_empty() { Edge::Plain } else { Edge::Thick },
        remark: sum_label(&consumer.app_state, lang),
        cells: batch.map(|(_, record)| cell(strings::record_label(record))).collect(),
        timer_arc: (consumer.phase != Phase::Idle).then_some("poll interval"),
        ..NodeAppearance::default()
    }
}

/// Formats the sum of the values that a consumer has processed.
fn sum_label(app_state: &AppState, lang: Lang) -> String {
    match app_state.count {
        0 => String::new(),
        _ => strings::SUM.fill(lang, &[("sum", &app_state.sum.to_string())]),
    }
}
