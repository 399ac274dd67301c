//! Node appearance in the diagram. Each version has its own colour, so stale replicas stand out.

use faultscope_core::{NodeId, Outcome};
use faultscope_framework::lab::appearance::{Cell, Edge, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::quorum::{Client, Command, MAX_KEYS, Phase, Quorum, Records};

use super::state::{self, Store, epoch_label, format_value, storage, version_epoch};
use super::{Node, World, strings};

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    match node.machine() {
        Some(Quorum::Client(client)) => client_appearance(node, client, lang),
        _ => replica_appearance(world, node, lang),
    }
}

/// Shows one cell per key and a dashed cell per hint. The node's colour follows its first key.
fn replica_appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let Some((store, hints)) = storage(node) else { return NodeAppearance::default() };
    let shows_keys = store.keys().chain(hints.keys().map(|(_, key)| key)).any(|&key| key > 1);
    let name = |key: u8| if shows_keys { format!("k{key}=") } else { String::new() };
    let own = store
        .iter()
        .map(|(&key, records)| cell(format!("{}{}", name(key), format_value(records)), records, false));
    let hinted = hints.iter().map(|(&(owner, key), records)| {
        cell(format!("{}{} → {owner}", name(key), format_value(records)), records, true)
    });
    let cells: Vec<Cell> = own.chain(hinted).collect();
    let first = store.values().next();
    let epoch = first.map_or(0, newest_epoch);
    let siblings = first.map_or(0, Vec::len);
    // With one key, colour already shows staleness. With several, some cells may be hidden.
    let stale_keys = if shows_keys { stale_key_count(world, node) } else { 0 };
    let (remark, severity) = match stale_keys {
        _ if !hints.is_empty() => (strings::STANDS_IN.get(lang).to_owned(), Severity::Normal),
        0 => (String::new(), Severity::Normal),
        count => (strings::BEHIND.fill(lang, &[("count", &count.to_string())]), Severity::Warn),
    };
    NodeAppearance {
        epoch,
        epoch_label: if siblings > 1 { format!("{siblings}×") } else { epoch_label(epoch) },
        edge: if hints.is_empty() { Edge::Plain } else { Edge::Tentative },
        remark,
        severity,
        cells,
        ..NodeAppearance::default()
    }
}

/// Returns the number of keys for which another replica has a newer version.
fn stale_key_count(world: World<'_>, node: Node<'_>) -> usize {
    let newest_at = |id: NodeId, key: u8| {
        let (store, _) = world.node(id).and_then(storage)?;
        store.get(&key).map(newest_epoch)
    };
    let is_stale = |&key: &u8| {
        let replicas: Vec<NodeId> = state::replicas(world, key).collect();
        let own = newest_at(node.id, key);
        replicas.contains(&node.id) && replicas.iter().any(|&other| newest_at(other, key) > own)
    };
    (1..=MAX_KEYS).filter(is_stale).count()
}

fn cell(label: String, records: &Records, is_tentative: bool) -> Cell {
    Cell { label, epoch: newest_epoch(records), is_tentative }
}

fn newest_epoch(records: &Records) -> u64 {
    records.iter().map(|record| version_epoch(&record.version)).max().unwrap_or(0)
}

/// Shows the client's current operation and recent reads.
fn client_appearance(node: Node<'_>, client: &Client, lang: Lang) -> NodeAppearance {
    let cells =
        client.reads.iter().map(|read| cell(format_value(&read.records), &read.records, false)).collect();
    let (Some(call), Some(params)) = (&client.call, node.params()) else {
        // A successful read is already shown in the cells.
        let (role, remark, severity) = match client.last {
            None | Some((Command::Read { .. }, Outcome::Ok)) => {
                return NodeAppearance { cells, ..NodeAppearance::default() };
            }
            Some((Command::Read { .. }, _)) => (strings::READ, strings::REFUSED, Severity::Danger),
            Some((_, Outcome::Ok)) => (strings::WRITE, strings::DONE, Severity::Normal),
            Some((_, Outcome::Fail)) => (strings::WRITE, strings::REFUSED, Severity::Danger),
            Some((_, Outcome::Info)) => (strings::WRITE, strings::UNKNOWN, Severity::Warn),
        };
        let [role, remark] = [role, remark].map(|text| text.get(lang).to_owned());
        return NodeAppearance { role, remark, severity, cells, ..NodeAppearance::default() };
    };
    let needed = if call.phase == Phase::Querying { params.read_quorum } else { params.write_quorum };
    let role = match call.command {
        Command::Read { .. } => strings::READS,
        Command::Write { .. } | Command::Add { .. } | Command::Delete { .. } => strings::WRITES,
    };
    NodeAppearance {
        role: role.get(lang).to_owned(),
        remark: format!("{}/{needed}", state::response_count(call)),
        severity: Severity::Normal,
        cells,
        timer_arc: Some("timeout"),
        ..NodeAppearance::default()
    }
}

/// Returns the colour index of the newest version on any server.
pub(super) fn timeline_epoch(world: World<'_>) -> u64 {
    let stores = world.servers().filter_map(storage).map(|(store, _)| store);
    stores.flat_map(Store::values).map(newest_epoch).max().unwrap_or(0)
}
