//! Node appearance in the diagram, and the table of replication positions.
//!
//! Colour is the epoch, a thick border marks the primary and a dashed border a fenced server. Cells are log
//! records, dashed until flushed, and the bar is the applied position. One write is tracked, and each server
//! shows its progress.

use faultscope_framework::lab::appearance::{Cell, Edge, MAX_VISIBLE_CELLS, NodeAppearance, ScreenClass, Severity};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_protocol::replication::{
    Client, Log, Manager, Replication, ReplicationMode, SERVER, Server, Write,
};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style, TextStyle};

use super::state::{self, as_server, flushed_lsn, format_epoch, tracked_write};
use super::{Node, World, strings};

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    match node.machine() {
        Some(Replication::Server(server)) => server_appearance(world, node, server, lang),
        Some(Replication::Manager(manager)) => manager_appearance(manager, lang),
        Some(Replication::Client(client)) => client_appearance(client, lang),
        None => node.durable().map_or_else(NodeAppearance::default, |disk| {
            let bar = Some(disk.log.end() as usize);
            NodeAppearance { commit_bar: bar, ..log_appearance(&disk.log, disk.epoch, disk.log.end()) }
        }),
    }
}

/// Renders the tail of a log and the epoch colour.
fn log_appearance(log: &Log, epoch: u32, flushed: u64) -> NodeAppearance {
    let mut newest: Vec<(u64, Cell)> = (log.iter().rev().take(MAX_VISIBLE_CELLS))
        .map(|(lsn, record)| {
            let label = state::record_label(record);
            (lsn, Cell { label, epoch: record.epoch.into(), is_tentative: lsn > flushed })
        })
        .collect();
    newest.reverse();
    let (lsns, cells): (Vec<u64>, Vec<Cell>) = newest.into_iter().unzip();
    NodeAppearance {
        epoch: epoch.into(),
        epoch_label: format_epoch(epoch),
        earlier_cells: lsns.first().map_or(0, |first| *first as usize - 1),
        log_indices: Some(lsns),
        cells,
        ..NodeAppearance::default()
    }
}

fn server_appearance(world: World<'_>, node: Node<'_>, server: &Server, lang: Lang) -> NodeAppearance {
    let (edge, role) = match (&server.leading, server.primary) {
        (Some(_), _) => (Edge::Thick, strings::PRIMARY),
        (None, None) => (Edge::Tentative, strings::FENCED),
        (None, Some(_)) => (Edge::Plain, strings::STANDBY),
    };
    let params = node.params();
    let is_blocked = server.leading.as_ref().is_some_and(|leading| {
        let availability = state::standby_availability(world, node);
        !leading.is_degraded
            && !leading.waiting.is_empty()
            && availability.is_some_and(|(needed, up)| up < needed)
    });
    let (remark, severity) = remark(world, node, server, lang);
    let timer_arc = match server.leading {
        Some(_) => Some("semi-sync timeout"),
        None if params.is_some_and(|params| params.mode == ReplicationMode::Pull) => Some("pull"),
        None => Some("apply"),
    };
    NodeAppearance {
        edge,
        role: role.get(lang).to_owned(),
        remark,
        severity,
        commit_bar: Some(state::applied_lsn(node, server) as usize),
        timer_arc,
        is_blocked,
        ..log_appearance(&server.log, server.epoch, flushed_lsn(node))
    }
}

/// Returns a warning about the server, or else its progress on the tracked write.
fn remark(world: World<'_>, node: Node<'_>, server: &Server, lang: Lang) -> (String, Severity) {
    if server.has_given_up {
        return (strings::GAVE_UP.get(lang).to_owned(), Severity::Danger);
    }
    if server.leading.as_ref().is_some_and(|leading| leading.is_degraded) {
        return (strings::ALONE.get(lang).to_owned(), Severity::Warn);
    }
    let Some((write, is_acknowledged)) = tracked_write(world) else {
        return (String::new(), Severity::Normal);
    };
    let name = write.to_string();
    let step = match find_lsn(&server.log, write) {
        Some(lsn) if lsn <= state::applied_lsn(node, server) => strings::APPLIED_WORD,
        Some(lsn) if lsn <= flushed_lsn(node) => strings::FLUSHED_WORD,
        Some(_) => strings::WRITTEN_WORD,
        None if is_acknowledged && server.leading.is_some() => {
            return (strings::LOST.fill(lang, &[("write", &name)]), Severity::Danger);
        }
        None => return (String::new(), Severity::Normal),
    };
    (strings::WRITE_AT.fill(lang, &[("write", &name), ("step", step.get(lang))]), Severity::Normal)
}

fn find_lsn(log: &Log, write: Write) -> Option<u64> {
    log.iter().rev().find(|(_, record)| record.write == Some(write)).map(|(lsn, _)| lsn)
}

fn manager_appearance(manager: &Manager, lang: Lang) -> NodeAppearance {
    NodeAppearance {
        epoch: manager.epoch.into(),
        epoch_label: format_epoch(manager.epoch),
        role: strings::MANAGER.get(lang).to_owned(),
        remark: manager.primary.map_or_else(|| strings::ASKS.get(lang).to_owned(), |_| String::new()),
        severity: if manager.primary.is_none() { Severity::Warn } else { Severity::Normal },
        timer_arc: Some("detection timeout"),
        ..NodeAppearance::default()
    }
}

fn client_appearance(client: &Client, lang: Lang) -> NodeAppearance {
    if let Some((at, write)) = client.last_read {
        let write = write.map_or_else(|| "–".to_owned(), |write| write.to_string());
        let role = strings::FOUND.fill(lang, &[("at", &at.to_string()), ("write", &write)]);
        return NodeAppearance { role, ..NodeAppearance::default() };
    }
    if let Some(write) = client.cancelled {
        let role = strings::CANCELLED.fill(lang, &[("write", &write.to_string())]);
        return NodeAppearance { role, ..NodeAppearance::default() };
    }
    let role = match (client.call.map(|call| call.write), client.last) {
        (Some(Some(write)), _) => strings::WRITES.fill(lang, &[("write", &write.to_string())]),
        (Some(None), _) => strings::READS.get(lang).to_owned(),
        (None, Some(last)) => strings::DONE.fill(lang, &[("write", &last.write.to_string())]),
        (None, None) => String::new(),
    };
    NodeAppearance { role, ..NodeAppearance::default() }
}

// Position table

const ROW_HEIGHT: f64 = 17.0;
const NAME_COLUMN_WIDTH: f64 = 30.0;
const LABEL: TextStyle = TextStyle::sans(11.0);
const NUMBER: TextStyle = TextStyle::sans(11.0).bold();

/// Returns a standby's actual sent, written, flushed and applied LSNs in the primary's log. A crashed standby
/// has no written or applied position.
fn standby_positions(primary: &Server, standby: Node<'_>) -> [Option<u64>; 4] {
    let sent = primary.leading.as_ref().and_then(|leading| leading.standbys.get(&standby.id));
    let disk = standby.durable().map_or(0, |disk| common_prefix_end(&primary.log, &disk.log));
    let written = as_server(standby).map(|server| common_prefix_end(&primary.log, &server.log));
    // Truncated records remain on disk briefly after they leave memory.
    let disk = written.map_or(disk, |written| disk.min(written));
    let applied = as_server(standby).map(|server| state::applied_lsn(standby, server).min(disk));
    [sent.map(|progress| progress.sent.max(written.unwrap_or(0))), written, Some(disk), applied]
}

/// Returns the last LSN at which two logs agree. Records with the same epoch and LSN are identical.
fn common_prefix_end(ours: &Log, theirs: &Log) -> u64 {
    let mut lsn = ours.end().min(theirs.end());
    while lsn > 0 && ours.get(lsn) != theirs.get(lsn) {
        lsn -= 1;
    }
    lsn
}

