//! A site as a building with racks of servers and its log, in which the orders that a failover would lose or has lost are marked.

use faultscope_lab::prelude::*;
use faultscope_protocol::failover::{SITES, peer_of};
use faultscope_protocol::replication::{Log, Record, Write};

use super::draw_timer;
use super::history::History;
use crate::model::FailoverModel;
use crate::strings::{self, order_label, timer_name};
use crate::{Node, World, query};

/// The thickness of the roof above a site's rectangle, in pixels.
pub(super) const ROOF_HEIGHT: f64 = 6.0;

/// Draws the roof, its cooling units and the ground around `walls`, and racks in `hall`, which are lit while the site runs.
fn draw_building(diagram: &mut Diagram<'_>, node: Node<'_>, walls: Rect, hall: Rect) {
    let mut widgets = diagram.widgets(node.id);
    let mut pen = widgets.pen();
    let outline = Style::fill(ColorToken::Sunk).with_stroke(ColorToken::Control, 1.2);
    let roof = Rect::new(walls.x - 4.0, walls.y - ROOF_HEIGHT + 3.0, walls.width + 8.0, ROOF_HEIGHT);
    let size = (walls.height / 10.0).min(walls.width / 13.0);
    for fraction in [0.1, 0.24, 0.38] {
        let x = walls.at(if node.id == SITES[0] { fraction } else { 1.0 - fraction }, 0.0).x;
        let unit = Rect::new(x - 0.7 * size, roof.y - size, 1.4 * size, size);
        pen.rect(unit, 1.0, outline).circle(unit.center(), 0.3 * size, outline);
    }
    for slab in [roof, Rect { y: walls.bottom() - 3.0, ..roof }] {
        pen.rect(slab, 1.0, Style::fill(ColorToken::InkSoft));
    }
    let light = Style::fill(if node.status == Status::Up { ColorToken::Ok } else { ColorToken::Rule });
    let (racks, shelves) = ((hall.width / 40.0).min(5.0) as usize, (hall.height / 11.0).min(5.0) as usize);
    for index in 0..racks * shelves {
        let server = hall.column(index % racks, racks, 10.0).row(index / racks, shelves, 0.0);
        pen.rect(server, 1.0, outline).circle(server.at(0.82, 0.5), 2.2, light);
        pen.line(server.at(0.14, 0.5), server.at(0.58, 0.5), Style::stroke(ColorToken::Rule, 2.0));
    }
}

pub(super) fn draw_site(
    world: World<'_>,
    history: &History,
    diagram: &mut Diagram<'_>,
    node: Node<'_>,
    rect: Rect,
) {
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    let mut style = diagram.node_style(node.id, NodeShape::Box);
    let summary = FailoverModel.appearance(world, node, diagram.wording());
    let is_split = query::is_split_brain(world);
    style.status = summary.role;
    style.status_tint = if is_split { Tint::Danger } else { Tint::Neutral };
    if is_split {
        style.tint = Tint::Danger;
    }
    let mut inside = diagram.node(node.id, rect, &style);
    let hall = inside.take_top((inside.height - 56.0).min(0.47 * inside.height).max(0.0));
    draw_building(diagram, node, rect, Rect { height: 0.88 * hall.height, ..hall });
    let (Some(log), Some(peer)) = (query::log_of(node), world.node(peer_of(node.id))) else { return };
    let peer_log = query::log_of(peer);
    let shows_losses = !diagram.is_masked("losses");
    let is_active = query::active_site(world).is_some_and(|(id, _)| id == node.id);
    let mut widgets = diagram.widgets(node.id);
    let mut line = inside.take_bottom(if inside.height >= 66.0 { 18.0 } else { 14.0 });
    let mut timer_bar = None;
    if let Some(site) = query::site_of(node).filter(|_| node.status == Status::Up) {
        let is_silent = peer.status != Status::Up || world.is_partitioned(peer.id, node.id);
        let is_timing = |name| node.timers().any(|timer| node.timer_name(timer) == name);
        let wait = if is_timing(timer_name::START_OF_THE_SERVICE) {
            Some((strings::STARTING_SERVICE, timer_name::START_OF_THE_SERVICE))
        } else if is_silent
            && summary.remark.is_empty()
            && !site.view.is_alone
            && is_timing(timer_name::DETECTION_TIMEOUT)
        {
            Some((strings::NO_HEARTBEAT, timer_name::DETECTION_TIMEOUT))
        } else {
            None
        };
        if let Some((text, timer)) = wait {
            let used = widgets.text(line, text.get(lang), font::CAPTION, ColorToken::Warn);
            line.take_left(used + 6.0);
            timer_bar = Some((line, timer));
        } else {
            widgets.text(line, &summary.remark, font::CAPTION, Tint::from(summary.severity).text());
        }
    }
    let mut block = inside.centered(inside.width, 62.0);
    let note = block.take_bottom((block.height - 22.0).clamp(0.0, 26.0));
    let cell_width = cell_width(log, peer_log, block.width);
    let window_to = |end: u64| {
        StripWindow::newest(1..end + 1, block.width, cell_width, &|lsn| label_width(log, peer_log, lsn))
    };
    // The strips are aligned, unless this log would scroll out of view. If its last orders are only here, a
    // failover loses them, so more of it stays.
    let shared = window_to(log.end().max(peer_log.map_or(0, Log::end)));
    let is_prefix = peer_log.is_some_and(|peer_log| peer_log.get(log.end()) == log.get(log.end()));
    let max_empty_slots = if is_prefix { shared.slots - 1 } else { shared.slots / 4 };
    let window = window_to((shared.indices().end - 1).min(log.end() + max_empty_slots));
    let is_lost =
        |record: Record| shows_losses && record.write.is_some_and(|write| history.lost.contains(&write));
    widgets.strip(block, window, &|lsn| {
        let record = log.get(lsn)?;
        let chip = order_chip(record.write?, record.epoch);
        Some(match record.write.is_some_and(|write| history.is_acknowledged(write)) {
            true if is_lost(record) => chip.with_state(ChipState::Lost),
            is_acknowledged => chip.pending_if(!is_acknowledged),
        })
    });
    let extent = |test: &dyn Fn(u64, Record) -> bool| {
        let mut matching =
            window.indices().filter(|&lsn| log.get(lsn).is_some_and(|record| test(lsn, record)));
        let first = matching.next()?;
        Some((window.edge_x(block, first), window.edge_x(block, matching.next_back().unwrap_or(first) + 1)))
    };
    let is_at_risk = |lsn: u64, record: Record| {
        peer_log.and_then(|log| log.get(lsn)) != Some(record)
            && record.write.is_some_and(|write| history.is_acknowledged(write))
    };
    if let Some(extent) = extent(&|_, record| is_lost(record)) {
        let texts = [strings::LOST_LONG.get(lang), strings::LOST_SHORT.get(lang)];
        draw_bracket(&mut widgets, note, extent, &texts, ColorToken::Danger);
    } else if is_active && shows_losses && history.lost_count > 0 {
        let list = fill!(strings::MISSING, lang, orders = list_orders(history));
        let count = fill!(strings::MISSING_COUNT, lang, count = history.lost_count);
        let mut place = note;
        if window.indices().contains(&(history.takeover_lsn + 1)) {
            let x = window.edge_x(block, history.takeover_lsn + 1);
            widgets.marker(block, x, ColorToken::Danger);
            let width = font::BODY.bold().width_of(&list).min(note.width);
            place = Rect { x: x - width / 2.0, width, ..note }.moved_into(note);
        }
        let font = if note.height >= 14.0 { font::BODY } else { font::CAPTION };
        widgets.first_fitting(place, &[&list, &count], font.bold(), ColorToken::Danger);
    } else if let Some(extent) = extent(&is_at_risk) {
        let texts = [strings::AT_RISK_LONG.get(lang), strings::AT_RISK_SHORT.get(lang)];
        draw_bracket(&mut widgets, note, extent, &texts, ColorToken::Warn);
    }
    if let Some((rect, timer)) = timer_bar {
        draw_timer(widgets, rect, node, timer, now_us);
    }
}

/// Returns a cell width that fits the recent orders of both sites, so that their strips are aligned.
fn cell_width(log: &Log, peer_log: Option<&Log>, strip_width: f64) -> f64 {
    let recent = std::iter::once(log).chain(peer_log).flat_map(|log| log.iter().rev().take(12));
    let widths =
        recent.filter_map(|(_, record)| record.write).map(|write| font::BODY.width_of(&order_label(write)));
    widths.fold(if strip_width >= 240.0 { 38.0 } else { 22.0 }, f64::max)
}

/// Returns the width of the wider of the two sites' labels at a log position.
fn label_width(log: &Log, peer_log: Option<&Log>, lsn: u64) -> f64 {
    let writes = std::iter::once(log).chain(peer_log).filter_map(|log| log.get(lsn)?.write);
    writes.map(|write| font::CAPTION.width_of(&order_label(write))).fold(0.0, f64::max)
}

pub(super) fn order_chip(write: Write, epoch: u32) -> Chip {
    Chip::new(order_label(write), Tint::Epoch(epoch.into()))
}

/// Lists the lost orders, abbreviated if there are more than four.
fn list_orders(history: &History) -> String {
    let names: Vec<String> = history.lost.iter().take(4).copied().map(order_label).collect();
    format!("{}{}", names.join(", "), if history.lost_count > 4 { "…" } else { "" })
}

/// Draws a bracket under part of a strip, labelled with the first of `texts` that fits.
fn draw_bracket(
    widgets: &mut WidgetPainter<'_>,
    mut row: Rect,
    (left, right): (f64, f64),
    texts: &[&str],
    color: ColorToken,
) {
    let bracket = row.take_top((row.height - 13.0).clamp(4.0, 9.0));
    let bracket = Rect { x: left + 1.5, width: right - left - 3.0, ..bracket };
    let points = [(0.0, 0.45), (0.0, 0.9), (1.0, 0.9), (1.0, 0.45)].map(|(x, y)| bracket.at(x, y));
    let mut widgets = widgets.nested(("bracket", color));
    widgets.pen().polyline(&points, false, Style::stroke(color, 1.5));
    let font = font::CAPTION.bold().middle();
    if let Some(text) = texts.iter().find(|text| font.width_of(text) <= row.width) {
        let width = font.width_of(text);
        widgets.text(
            Rect { x: bracket.center().x - width / 2.0, width, ..row }.moved_into(row),
            text,
            font,
            color,
        );
    }
}
