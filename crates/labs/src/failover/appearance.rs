//! Node appearance and the outage breakdown chart.
//!
//! The tint is the epoch. The active site has a thick ring, or a dashed edge while starting. Cells are log
//! records, and the bar marks how far both sites have the log, so the records after it would be lost with the
//! active site.

use faultscope_framework::lab::appearance::{
    Cell, Diagram, Edge, MAX_VISIBLE_CELLS, NodeAppearance, ScreenClass, Severity,
};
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

/// Draws the completed phases of the last outage as a waterfall chart, or as a one-line sum if space is
/// short.
pub(super) fn draw_outage_chart(world: World<'_>, diagram: &mut Diagram<'_>) {
    let with_outage = state::sites(world).filter(|(_, site)| site.outage.detected_us > 0);
    let Some((id, site)) = with_outage.max_by_key(|(_, site)| site.outage.detected_us) else { return };
    if diagram.options.class == ScreenClass::Miniature || diagram.options.is_question_open {
        return;
    }
    let target = HitTarget::Node(id.code());
    let phases: Vec<u64> =
        state::outage_phases(site.outage).into_iter().map_while(|phase_us| phase_us).collect();
    let total_us: u64 = phases.iter().sum();
    // The total is a lower bound until a client has been served.
    let prefix = if phases.len() < 4 { "> " } else { "" };
    let title = format!("RTO {prefix}{}", format_duration(total_us));
    let names = [strings::TO_NOTICE, strings::TO_DECIDE, strings::TO_START, strings::TO_FIND]
        .map(|name| diagram.localize(name));
    let label_width = names.iter().map(|name| LABEL_STYLE.width_of(name)).fold(0.0, f64::max) + 8.0;
    let (width, height) = (label_width + BARS_WIDTH + 44.0, ROW_HEIGHT * 5.0);
    let Some(corner) = find_free_area(diagram, width, height) else {
        let summands: Vec<String> =
            phases.iter().map(|phase_us| format_duration(*phase_us).replace(" s", "")).collect();
        let line = if summands.len() > 1 { format!("{title} = {}", summands.join(" + ")) } else { title };
        let (right, bottom) =
            (diagram.options.width - TITLE_STYLE.width_of(&line) - 8.0, diagram.options.height - 6.0);
        let candidates = [
            Point::new(8.0, 14.0),
            Point::new(right, 14.0),
            Point::new(8.0, bottom),
            Point::new(right, bottom),
        ];
        diagram.try_draw_label(&candidates, &line, TITLE_STYLE, ColorToken::Ink, target);
        return;
    };
    diagram.draw_label(Point::new(corner.x, corner.y + 12.0), &title, TITLE_STYLE, ColorToken::Ink, target);
    let (epoch, mut from_us) = (u64::from(site.view.epoch), 0);
    for (row, (phase_us, name)) in phases.into_iter().zip(names).enumerate() {
        let top = corner.y + ROW_HEIGHT * (row as f64 + 1.0);
        diagram.draw_label(Point::new(corner.x, top + 12.0), name, LABEL_STYLE, ColorToken::InkSoft, target);
        let to_x = |us: u64| corner.x + label_width + BARS_WIDTH * us as f64 / total_us.max(1) as f64;
        let (left, right) = (to_x(from_us), to_x(from_us + phase_us));
        let style = Style::fill(ColorToken::Epoch(epoch)).with_stroke(ColorToken::EpochInk(epoch), 1.0);
        let rect = Rect::new(left, top + 3.0, (right - left).max(1.0), ROW_HEIGHT - 6.0);
        diagram.scene.pen(Layer::Strips, target).rect(rect, 1.0, style);
        let position = Point::new(corner.x + label_width + BARS_WIDTH + 6.0, top + 12.0);
        diagram.draw_label(position, &format_duration(phase_us), LABEL_STYLE, ColorToken::Ink, target);
        from_us += phase_us;
    }
    diagram.reserve(Rect::new(corner.x - 4.0, corner.y, width + 8.0, height));
}

/// Returns the top-left point of the first free area: one of the corners, or else the centre.
fn find_free_area(diagram: &Diagram<'_>, width: f64, height: f64) -> Option<Point> {
    let (right, bottom) = (diagram.options.width - width - 10.0, diagram.options.height - height - 8.0);
    let candidates = [
        Point::new(10.0, 6.0),
        Point::new(right, 6.0),
        Point::new(10.0, bottom),
        Point::new(right, bottom),
        Point::new(diagram.center.x - width / 2.0, diagram.center.y - height / 2.0),
    ];
    candidates.into_iter().find(|at| diagram.is_free(Rect::new(at.x - 4.0, at.y, width + 8.0, height)))
}
