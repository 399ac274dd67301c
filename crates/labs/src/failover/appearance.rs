//! Node appearance and the outage breakdown chart.
//!
//! The tint is the epoch. The active site has a thick ring, or a dashed edge while starting. Cells are log
//! records, and the bar marks how far both sites have the log, so the records after it would be lost with the
//! active site.

use faultscope_framework::lab::appearance::{Cell, Edge, MAX_VISIBLE_CELLS, NodeAppearance, ScreenClass, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::units::format_seconds;
use faultscope_protocol::failover::{Client, Failover, FailoverTrigger, Rule, Site, Witness};
use faultscope_protocol::replication::Log;
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style, TextStyle};

use super::state::{self, format_epoch};
use super::{Node, World, strings};

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    match node.machine() {
        Some(Failover::Site(site)) => site_appearance(world, node, site, lang),
        Some(Failover::Witness(witness)) => witness_appearance(node, witness, lang),
        Some(Failover::Client(client)) => client_appearance(client, lang),
        None => node
            .durable()
            .filter(|_| !node.id.is_client())
            .map_or_else(NodeAppearance::default, |disk| log_appearance(&disk.log, disk.view.epoch, None)),
    }
}

/// Returns the epoch tint and cells for a log.
fn log_appearance(log: &Log, epoch: u32, bar: Option<u64>) -> NodeAppearance {
    let newest = log.iter().rev().take(MAX_VISIBLE_CELLS).map(|(_, record)| Cell {
        label: record.write.map_or_else(String::new, |write| write.to_string()),
        epoch: record.epoch.into(),
        is_tentative: false,
    });
    let mut cells: Vec<Cell> = newest.collect();
    cells.reverse();
    NodeAppearance {
        epoch: epoch.into(),
        epoch_label: format_epoch(epoch),
        earlier_cells: log.end() as usize - cells.len(),
        cells,
        commit_bar: bar.map(|bar| bar as usize),
        ..NodeAppearance::default()
    }
}

fn site_appearance(world: World<'_>, node: Node<'_>, site: &Site, lang: Lang) -> NodeAppearance {
    let (edge, role, arc, bar) = match &site.leading {
        Some(leading) if leading.is_started => {
            (Edge::Thick, strings::ACTIVE, "detection timeout", leading.flushed.unwrap_or(0))
        }
        Some(_) => (Edge::Tentative, strings::STARTING, "start of the service", 0),
        None => (Edge::Plain, strings::STANDBY, "detection timeout", site.matched_lsn),
    };
    let awaited = state::blocking_peer(world, node);
    let lost = if state::active_site(world).is_some_and(|(id, _)| id == node.id) {
        state::lost_writes(world)
    } else {
        Vec::new()
    };
    let (remark, severity) = match (&lost[..], awaited) {
        ([first, rest @ ..], _) => {
            let args = [("write", first.to_string()), ("more", rest.len().to_string())];
            let args = args.each_ref().map(|(name, value)| (*name, value.as_str()));
            let text = if rest.is_empty() { strings::LOST_ONE } else { strings::LOST_MORE };
            (text.fill(lang, &args), Severity::Danger)
        }
        ([], Some(other)) => (strings::WAITS.fill(lang, &[("site", &other.to_string())]), Severity::Warn),
        ([], None) if site.leading.is_some() && site.view.is_alone => {
            (strings::ALONE.get(lang).to_owned(), Severity::Normal)
        }
        _ => (String::new(), Severity::Normal),
    };
    NodeAppearance {
        edge,
        role: role.get(lang).to_owned(),
        remark,
        severity,
        timer_arc: Some(arc),
        is_blocked: awaited.is_some(),
        ..log_appearance(&site.log, site.view.epoch, Some(bar))
    }
}

fn witness_appearance(node: Node<'_>, witness: &Witness, lang: Lang) -> NodeAppearance {
    let has_vote = node.params().is_some_and(|params| {
        params.is_enabled(Rule::AskWitness) && params.decider == FailoverTrigger::Machine
    });
    NodeAppearance {
        epoch: witness.view.epoch.into(),
        epoch_label: format_epoch(witness.view.epoch),
        role: if has_vote { strings::WITNESS } else { strings::NAMES }.get(lang).to_owned(),
        remark: format!("→ {}", witness.view.active),
        timer_arc: Some("decision"),
        ..NodeAppearance::default()
    }
}

fn client_appearance(client: &Client, lang: Lang) -> NodeAppearance {
    let role = match (client.pending, client.site, client.last_acknowledged) {
        (Some(call), Some(site), _) => format!("{} → {site}", call.write),
        (Some(call), None, _) => format!("{} → ?", call.write),
        (None, _, Some(last)) => strings::DONE.fill(lang, &[("write", &last.to_string())]),
        (None, _, None) => String::new(),
    };
    NodeAppearance { role, timer_arc: Some("TTL"), ..NodeAppearance::default() }
}

// Outage breakdown chart.

const ROW_HEIGHT: f64 = 16.0;
/// The total width of the bars.
const BARS_WIDTH: f64 = 84.0;
const LABEL_STYLE: TextStyle = TextStyle::sans(11.0);
const TITLE_STYLE: TextStyle = TextStyle::sans(11.0).bold();

/// Formats a duration, truncated to hundredths of a second.
fn format_duration(us: u64) -> String {
    format_seconds(us / 10_000 * 10_000)
}

