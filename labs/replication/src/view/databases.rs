//! The servers, as a row of databases. Each log is a stack that grows upwards, and equal positions are level.

use std::ops::Range;

use faultscope_lab::prelude::*;
use faultscope_protocol::replication::{Log, SERVER, Write};

use super::appearance::{epoch_text, record_name, write_noun};
use super::history::ReplicationHistory;
use crate::{Node, World, query, strings};

/// What all the stacks share.
struct Stacks<'a> {
    history: &'a ReplicationHistory,
    /// The log of the most recently promoted primary.
    primary_log: Option<&'a Log>,
    /// The acknowledged writes to mark as being on no standby.
    at_risk: &'a [Write],
    /// The last LSN of the longest log.
    end: u64,
    /// What the run calls a write.
    noun: &'static str,
}

pub(super) fn draw(
    world: World<'_>,
    history: &ReplicationHistory,
    at_risk: &[Write],
    diagram: &mut Diagram<'_>,
    area: Rect,
) {
    let servers: Vec<Node<'_>> = world.servers().filter(|node| node.role() == SERVER).collect();
    let stacks = Stacks {
        history,
        noun: write_noun(world, diagram.lang()),
        primary_log: history.primary.and_then(|(_, id)| query::stored_log(world.node(id)?)),
        at_risk: if diagram.is_hidden("exposure") { &[] } else { at_risk },
        end: servers.iter().filter_map(|&node| query::stored_log(node)).map(Log::end).max().unwrap_or(0),
    };
    let lang = diagram.lang();
    // Five servers on a phone need the room for their statuses.
    let gap = if area.width < 68.0 * servers.len() as f64 { 4.0 } else { 8.0 };
    for (index, &node) in servers.iter().enumerate() {
        let rect =
            area.column(index, servers.len(), gap).centered((0.21 * area.width).max(130.0), area.height);
        let mut style = diagram.node_style(node.id, NodeShape::Cylinder);
        role_name(node, history).get(lang).clone_into(&mut style.name);
        // A warning would answer the lessons' questions about what this server does next, unless it reports what has
        // already happened.
        let has_stopped = query::as_server(node).is_some_and(|server| server.has_stopped_replication);
        if style.status_tint == Tint::Neutral || (diagram.is_masked("warnings") && !has_stopped) {
            (style.status, style.status_tint) =
                stacks.progress(node, rect.width - 4.0, lang).unwrap_or_default();
        }
        // Where the header has room for only the id or the author's name, the primary states its role below.
        let is_narrow = rect.width < 80.0;
        if style.status.is_empty() && (is_narrow || diagram.custom_name(node.id).is_some()) {
            style.status.clone_from(&style.name);
        }
        if is_narrow {
            style.name.clear();
        }
        let mut inside = diagram.node(node.id, rect, &style);
        // A narrow lid is too flat for text.
        let lid = if rect.width >= 90.0 { Rect { height: 18.0, ..rect } } else { inside.take_top(13.0) };
        let mut ticked_end = 0;
        if let Some(server) = query::as_server(node) {
            let epoch = epoch_text(server.epoch, lang);
            diagram.part("server-epochs", |diagram| {
                diagram.widgets(node.id).text(lid, &epoch, font::CAPTION.middle(), ColorToken::InkSoft);
            });
            let (text, lsn) = match server.leading {
                Some(_) => (strings::ACKNOWLEDGED_UP_TO, history.acknowledged_end(&server.log)),
                None => (strings::APPLIED_UP_TO, query::applied_lsn(node, server)),
            };
            diagram.describe(node.id, || fill!(text, lang, lsn));
            // Otherwise a primary's unacknowledged record would gain a tick when it steps down.
            ticked_end = lsn.min(history.acknowledged_end(&server.log));
        }
        diagram.part("logs", |diagram| stacks.draw(node, ticked_end, diagram, inside));
    }
}

fn role_name(node: Node<'_>, history: &ReplicationHistory) -> LocalizedText {
    let server = query::as_server(node);
    let is_primary = match server {
        Some(server) => server.leading.is_some(),
        None => match node.durable() {
            Some(disk) if disk.epoch == 0 => node.id == NodeId::server(1),
            Some(disk) => disk.primary == Some(node.id),
            // The disk is lost, or the first primary crashed before any write.
            None => history.primary.is_some_and(|(_, id)| [id, NodeId::server(1)].contains(&node.id)),
        },
    };
    let is_replaced = server.is_none() && history.primary.is_some_and(|(_, id)| id != node.id);
    match is_primary {
        true if is_replaced => strings::FORMER_PRIMARY,
        true => strings::PRIMARY,
        false => strings::STANDBY,
    }
}

impl Stacks<'_> {
    /// Returns what a running server has just discarded, or else how far it is behind.
    fn progress(&self, node: Node<'_>, width: f64, lang: Lang) -> Option<(String, Tint)> {
        let (server, primary) = (query::as_server(node)?, self.primary_log?);
        let fits = |text: &str| font::CAPTION.width_of(text) <= width;
        let discarded = self.history.discarded(node.id, primary);
        if !discarded.is_empty() {
            // Elision would keep the numbers, but not what became of them.
            let full = fill!(strings::DISCARDED, lang, writes = strings::format_batch(&discarded));
            let choices = [full.as_str(), strings::DISCARDED_SHORT.get(lang)];
            let fitting = choices.into_iter().find(|text| fits(text));
            let text = fitting.unwrap_or_else(|| strings::DISCARDED_SHORTEST.get(lang)).to_owned();
            return Some((text, Tint::Warn));
        }
        let behind = primary.end() - common_prefix_end(primary, &server.log);
        let unapplied = server.log.end().saturating_sub(query::applied_lsn(node, server));
        let (text, count) = match (behind, unapplied) {
            _ if server.leading.is_some() => return None,
            (0, 0) if fits(strings::UP_TO_DATE.get(lang)) => (strings::UP_TO_DATE, 0),
            (0, 0) => (strings::UP_TO_DATE_SHORT, 0),
            _ if unapplied > behind => (strings::TO_APPLY, unapplied),
            _ => (strings::BEHIND, behind),
        };
        Some((fill!(text, lang, count), if count > 1 { Tint::Warn } else { Tint::Neutral }))
    }

    /// Returns the positions that a stack with this many slots shows.
    fn window(&self, slots: usize) -> Range<u64> {
        let first = self.end.saturating_sub(slots as u64) + 1;
        first..first + slots as u64
    }

    /// Draws a server's newest records, with a tick on those up to the LSN `ticked_end`.
    fn draw(&self, node: Node<'_>, ticked_end: u64, diagram: &mut Diagram<'_>, rect: Rect) {
        let (lang, empty) = (diagram.lang(), Log::default());
        let log = query::stored_log(node).unwrap_or(&empty);
        let slots = ((rect.height / 18.0) as usize).clamp(1, 6);
        let mut widgets = diagram.widgets(node.id);
        for (level, lsn) in self.window(slots).enumerate() {
            let mut slot = rect.row(slots - 1 - level, slots, 3.0);
            let Some(record) = log.get(lsn) else {
                if let Some(last) = log.get(log.end()).filter(|_| level == 0) {
                    let text = fill!(strings::ENDS_AT, lang, record = strings::record_label(last));
                    widgets.text(slot, &text, font::CAPTION.middle(), ColorToken::InkSoft);
                } else if self.primary_log.is_some_and(|primary| lsn <= primary.end()) {
                    widgets.pen().rect(slot, 3.0, Style::stroke(ColorToken::Control, 1.0).dashed(2.0, 3.0));
                }
                continue;
            };
            let is_among = |writes: &[Write]| record.write.is_some_and(|write| writes.contains(&write));
            let mut chip = Chip::new(record_name(record, self.noun, lang), Tint::Epoch(record.epoch.into()));
            if chip.width() + 16.0 > slot.width {
                chip.label = strings::record_label(record);
            }
            let (is_lost, is_at_risk) = (is_among(&self.history.lost), is_among(self.at_risk));
            let chip = match (is_lost, is_at_risk) {
                (true, _) => chip.with_state(ChipState::Lost),
                (_, true) => Chip { tint: Tint::Warn, ..chip }.with_state(ChipState::Emphasized),
                _ => chip.pending_if(lsn > query::flushed_lsn(node)),
            };
            widgets.nested(lsn).chip(slot, &chip);
            let margin = ((slot.width - chip.width()) / 2.0 + 3.0).min(30.0);
            let [left, right] = [slot.take_left(margin), slot.take_right(margin)]
                .map(|end| end.inset(1.0, 1.0).centered(18.0, 18.0));
            if record.write.is_none() || is_lost || margin < 10.0 {
                continue;
            }
            widgets.nested((lsn, "card")).icon(left, Icon::Card, chip.tint.stroke());
            if is_at_risk {
                draw_warning_sign(&mut widgets.nested((lsn, "risk")), right);
            } else if lsn <= ticked_end {
                widgets.nested((lsn, "tick")).icon(right, Icon::Tick, ColorToken::Ok);
            }
        }
    }
}

/// Draws a triangle with an exclamation mark.
fn draw_warning_sign(widgets: &mut WidgetPainter<'_>, rect: Rect) {
    let rect = rect.centered(rect.height, rect.width);
    let mark = Style::stroke(ColorToken::Sheet, 1.6);
    let mut pen = widgets.pen();
    pen.polyline(
        &[rect.at(0.5, 0.05), rect.at(1.0, 0.9), rect.at(0.0, 0.9)],
        true,
        Style::fill(ColorToken::Warn),
    );
    pen.line(rect.at(0.5, 0.35), rect.at(0.5, 0.62), mark).line(rect.at(0.5, 0.7), rect.at(0.5, 0.81), mark);
}

/// Returns the last LSN at which two logs agree. Records with the same epoch and LSN are identical.
fn common_prefix_end(ours: &Log, theirs: &Log) -> u64 {
    let mut lsn = ours.end().min(theirs.end());
    while lsn > 0 && ours.get(lsn) != theirs.get(lsn) {
        lsn -= 1;
    }
    lsn
}
