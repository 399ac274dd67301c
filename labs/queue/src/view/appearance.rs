//! The summary of each node for the space-time diagram, the inspector, pacing and screen readers.

use faultscope_lab::appearance::LogCell;
use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{Broker, Controller, Log, Replica, TransactionState};

use super::{record_state, replica_logs};
use crate::{Node, World, query, strings};

/// Summarises the least healthy partition.
pub(super) fn controller_appearance(controller: &Controller, lang: Lang) -> NodeAppearance {
    let worst = controller.partitions.iter().min_by_key(|it| (it.leader.is_some(), it.isr.len()));
    let (remark, severity) = match worst.filter(|partition| partition.leader.is_some()) {
        None => (strings::LEADERLESS.get(lang).to_owned(), Severity::Danger),
        Some(partition) => {
            let severity = if partition.isr.len() > 1 { Severity::Normal } else { Severity::Warn };
            (fill!(strings::IN_SYNC_COUNT, lang, count = partition.isr.len()), severity)
        }
    };
    NodeAppearance {
        role: strings::CONTROLLER.get(lang).to_owned(),
        remark,
        severity,
        ..NodeAppearance::default()
    }
}

/// Describes the state of the first unfinished transaction, and names its producer if there are several.
pub(super) fn describe_transaction(controller: &Controller, producers: u16, wording: Wording<'_>) -> String {
    let description = controller.transactions.iter().find_map(|(client, transaction)| {
        let state = match transaction.state {
            TransactionState::Empty => return None,
            TransactionState::Ongoing => strings::IS_OPEN,
            TransactionState::PrepareCommit => strings::COMMITS,
            TransactionState::PrepareAbort => strings::ABORTS,
        };
        let state = state.get(wording.lang);
        Some(if producers > 1 { format!("{}: {state}", wording.value(client)) } else { state.to_owned() })
    });
    description.unwrap_or_default()
}

pub(super) fn broker_appearance(
    world: World<'_>,
    node: Node<'_>,
    broker: &Broker,
    lang: Lang,
) -> NodeAppearance {
    let led = broker.replicas.iter().position(|replica| replica.leader == Some(node.id));
    let (role, outline) =
        if led.is_some() { (strings::LEADER, Outline::Thick) } else { (strings::FOLLOWER, Outline::Plain) };
    let (role, index) = (role.get(lang).to_owned(), led.unwrap_or(0));
    let Some(replica) = broker.replicas.get(index) else {
        return NodeAppearance { role, ..NodeAppearance::default() };
    };
    let (remark, severity) = broker_warning(world, node, index, replica, lang);
    let epoch = u64::from(replica.epoch);
    let epoch_label = if epoch > 0 { format!("E{epoch}") } else { String::new() };
    // Logs can be compared side by side only if they belong to the same partition.
    let log = match broker.replicas.len() {
        1 => log_appearance(world, &replica.log, replica.high_watermark),
        _ => NodeAppearance::default(),
    };
    NodeAppearance { role, remark, severity, outline, epoch, epoch_label, ..log }
}

/// Warns about unflushed records or an out-of-sync replica.
fn broker_warning(
    world: World<'_>,
    node: Node<'_>,
    index: usize,
    replica: &Replica,
    lang: Lang,
) -> (String, Severity) {
    let unflushed = query::unflushed(node, index);
    let partition = query::controller(world).and_then(|controller| controller.partitions.get(index));
    let is_in_sync = partition.is_none_or(|partition| partition.isr.contains(&node.id));
    if !is_in_sync && replica.epoch > 0 {
        (strings::OUT_OF_SYNC.get(lang).to_owned(), Severity::Warn)
    } else if unflushed > 0 {
        (fill!(strings::UNFLUSHED, lang, count = unflushed), Severity::Normal)
    } else {
        (String::new(), Severity::Normal)
    }
}

/// Renders the tail of a replica's log of the only partition.
pub(super) fn log_appearance(world: World<'_>, log: &Log, high_watermark: u64) -> NodeAppearance {
    let first = log.end().saturating_sub(MAX_VISIBLE_CELLS as u64);
    let partition = world.params().and_then(|params| params.all_partitions().next());
    let replicas = partition.map_or_else(Vec::new, |partition| replica_logs(world, partition));
    let cells = log.iter_from(first).map(|(offset, record)| LogCell {
        label: strings::record_label(record),
        epoch: u64::from(record.epoch),
        is_tentative: record_state(&replicas, log, offset, record) != ChipState::Stored,
    });
    NodeAppearance {
        cells: cells.collect(),
        earlier_cells: first as usize,
        commit_bar: Some(high_watermark as usize),
        ..NodeAppearance::default()
    }
}
