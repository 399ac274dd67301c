//! The true states of the data along an axis, with a marker for each replica and a row for each recent read.
//!
//! Versions with a gap in their writes were never true. They stand below the axis, at their latest write.

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::sessions::{Guarantee, Key, REPLICAS, Versions};

use super::history::{Read, Recent, TrueState, Verdict, write_count};
use super::nodes;
use crate::sessions::strings;
use crate::sessions::{World, query};

const MARKER_RADIUS: f64 = 8.5;

/// The part of the true history that is in view.
struct Axis<'a> {
    states: &'a [TrueState],
    /// Whether the first column stands for all earlier states too.
    is_truncated: bool,
    /// Whether the states are labelled as scores, instead of by their latest writes.
    has_scores: bool,
    /// The true states, the versions that were never true, and the reads. All have the same columns.
    line: Rect,
    below: Rect,
    reads: Rect,
    columns: usize,
}

impl Axis<'_> {
    /// Returns the column of the first true state that includes all of `versions`.
    fn column_of(&self, versions: Versions) -> usize {
        let found = self.states.iter().position(|state| state.versions.covers(versions));
        found.unwrap_or(self.states.len().saturating_sub(1))
    }

    fn has_gap(&self, versions: Versions) -> bool {
        let column = self.column_of(versions);
        column > 0 && self.states[column].versions != versions
    }

    fn cell(&self, row: Rect, column: usize) -> Rect {
        row.column(column, self.columns, 0.0)
    }

    /// Returns the box for a label in the column of `versions`.
    fn place(&self, row: Rect, versions: Versions, height: f64) -> Rect {
        let cell = self.cell(row, self.column_of(versions));
        cell.centered((cell.width - 6.0).min(if self.has_scores { 52.0 } else { 72.0 }), height)
    }

    /// Returns a score, or else the latest write of a true state.
    fn label(&self, diagram: &Diagram<'_>, versions: Versions) -> String {
        match self.states.iter().find(|state| state.versions == versions).map(|state| state.key) {
            _ if self.has_scores => nodes::versions_text(diagram, versions),
            Some(Some(key)) => format!("{} {}", nodes::key_names(diagram, key).1, versions.get(key)),
            Some(None) => diagram.localize(strings::EMPTY).to_owned(),
            None if self.has_gap(versions) => diagram.localize(strings::GAP).to_owned(),
            None => diagram.localize(strings::EARLIER).to_owned(),
        }
    }

    /// Returns the scores that were never true but that a monotonic `read` may return, if each has a column to itself.
    fn allowed_gaps(&self, read: &Read) -> Vec<Versions> {
        let Some(newest) = self.states.last().map(|state| state.versions) else { return Vec::new() };
        if !self.has_scores || self.is_truncated || read.guarantee != Guarantee::Monotonic {
            return Vec::new();
        }
        let range = |key| read.floor.get(key)..=newest.get(key);
        let scores = range(Key::X).flat_map(|x| range(Key::Y).map(move |y| Versions([x, y, 0])));
        let gaps: Vec<Versions> = scores.filter(|&score| self.has_gap(score)).collect();
        let is_alone = |&gap: &Versions| self.sharing_column(&gaps, gap) == 1;
        if gaps.iter().all(is_alone) { gaps } else { Vec::new() }
    }

    fn sharing_column(&self, all: &[Versions], versions: Versions) -> usize {
        all.iter().filter(|&&other| self.column_of(other) == self.column_of(versions)).count()
    }
}

/// Draws the axis in `area`, which is below the replicas' boxes.
pub(super) fn draw(diagram: &mut Diagram<'_>, mut area: Rect, world: World<'_>, recent: &Recent) {
    let (has_scores, is_short) = (nodes::is_score(diagram, recent.newest), diagram.is_short());
    let mut gutter = area.take_left(if diagram.is_wide() { 146.0 } else { 0.0 });
    area.take_right(8.0);
    area.take_top(if is_short { 24.0 } else { 0.2 * area.height });
    let line = area.take_top(if is_short { 24.0 } else { 32.0 });
    let below = area.take_top(if is_short { 22.0 } else { 34.0 });
    let caption = area.take_bottom(if is_short { 0.0 } else { 20.0 });
    let columns = ((line.width / if has_scores { 38.0 } else { 76.0 }) as usize).clamp(2, 8);
    let states = &recent.states[recent.states.len().saturating_sub(columns)..];
    let is_truncated = states.first().is_some_and(|first| first.key.is_some());
    let axis = Axis { states, is_truncated, has_scores, line, below, reads: area, columns };

    let latest = recent.reads.last();
    let held =
        REPLICAS.map(|id| query::replica(world, id).map(|replica| replica.received).unwrap_or_default());
    let mut gaps = Vec::new();
    if let Some(read) = latest.filter(|read| read.guarantee != Guarantee::Eventual) {
        gaps = axis.allowed_gaps(read);
        diagram.part("allowed", |diagram| draw_allowed(diagram, &axis, caption, read));
    }
    gutter.take_right(4.0);
    diagram.part("states", |diagram| {
        let (title, detail) = match has_scores {
            true => (strings::TRUE_SCORE, strings::VISITORS_FIRST),
            false => (strings::TRUE_ORDER, strings::OLDEST_FIRST),
        };
        let (title, detail) = (diagram.localize(title), diagram.localize(detail));
        draw_row_title(diagram, Rect { y: line.y, height: line.height, ..gutter }, title, detail);
        draw_states(diagram, &axis);
    });
    diagram.part("markers", |diagram| draw_markers(diagram, &axis, held, gaps));

    let rows = ((area.height / 36.0) as usize).clamp(1, 3);
    let shown = &recent.reads[recent.reads.len().saturating_sub(rows)..];
    for (index, read) in shown.iter().enumerate() {
        let row = area.row(index, rows, 0.0);
        let is_latest = index + 1 == shown.len();
        let part = if is_latest { "latest" } else { "reads" };
        // Red is never dimmed, so an earlier anomaly would compete with the subject of a beat.
        let alarm = if is_latest || !diagram.has_focus() { Tint::Danger } else { Tint::Neutral };
        diagram.part("reads", |diagram| {
            diagram.part(part, |diagram| draw_read(diagram, &axis, row, gutter, read, alarm));
        });
    }
}

fn draw_row_title(diagram: &mut Diagram<'_>, rect: Rect, title: &str, detail: &str) {
    let (mut widgets, mut rect) = (diagram.widgets(None), rect.centered(rect.width, 32.0));
    widgets.first_fitting(rect.take_top(16.0), &[title], font::TITLE, ColorToken::Ink);
    widgets.first_fitting(rect, &[detail], font::CAPTION, ColorToken::InkSoft);
}

/// Shades what the guarantee of `read` allows. A consistent prefix excludes everything below the axis.
fn draw_allowed(diagram: &mut Diagram<'_>, axis: &Axis<'_>, caption: Rect, read: &Read) {
    let first = axis.cell(axis.line, axis.column_of(read.floor));
    let last = axis.cell(axis.line, axis.states.len().saturating_sub(1));
    let band = |top, bottom| Rect::from_corners(Point::new(first.x, top), Point::new(last.right(), bottom));
    let (top, style) = (axis.line.y - 3.0, Style::fill(ColorToken::OkFill).faded(0.7));
    let text = fill!(
        strings::ALLOWS,
        diagram.lang(),
        name = strings::guarantee_name(&read.guarantee, diagram.lang())
    );
    let mut widgets = diagram.widgets(None).behind();
    if read.guarantee.includes(Guarantee::Prefix) {
        widgets.pen().rect(band(top, axis.line.bottom() + 3.0), 8.0, style);
        widgets.pen().rect(band(axis.reads.y, caption.bottom()), 8.0, style);
    } else {
        widgets.pen().rect(band(top, caption.bottom()), 8.0, style);
    }
    let width = font::BODY.bold().width_of(&text);
    let rect = Rect { x: last.right() - width - 6.0, width, ..caption }.moved_into(caption);
    diagram.widgets(None).text(rect, &text, font::BODY.bold().end(), ColorToken::Ok);
}

fn draw_states(diagram: &mut Diagram<'_>, axis: &Axis<'_>) {
    let end = axis.line.at(1.0, 0.5) + Point::new(8.0, 0.0);
    diagram.widgets(None).behind().arrow(axis.line.at(0.0, 0.5), end, ColorToken::Control);
    for (column, state) in axis.states.iter().enumerate() {
        let (rect, number) = (axis.place(axis.line, state.versions, 30.0), write_count(state.versions));
        let is_earlier = column == 0 && axis.is_truncated;
        let label = if is_earlier { "…".to_owned() } else { axis.label(diagram, state.versions) };
        let (color, width) = match column + 1 == axis.states.len() {
            _ if diagram.selection() == [number, nodes::FETCH] => (ColorToken::Accent, 2.5),
            true => (ColorToken::Ink, 2.0),
            false => (ColorToken::Control, 1.0),
        };
        let mut widgets = diagram.widgets(None).named(("state", number));
        widgets.pen().rect(rect, 5.0, Style::fill(ColorToken::Sheet).with_stroke(color, width));
        let fonts = [TextStyle::serif(19.0), TextStyle::serif(15.0), font::BODY, font::CAPTION];
        let mut fonts = fonts.into_iter().skip(if axis.has_scores { 0 } else { 2 });
        if let Some(font) = fonts.find(|font| font.width_of(&label) <= rect.width - 2.0) {
            widgets.text(rect, &label, font.middle(), ColorToken::Ink);
        }
        widgets.reserve(rect);
        if let Some(key) = state.key.filter(|_| !is_earlier) {
            let (key, version) = (nodes::key_names(diagram, key).1, state.versions.get(key).to_string());
            let label = fill!(strings::CHOOSE_WRITE, diagram.lang(), key, version);
            let hotspot = Hotspot::new(label, Interaction::Select(vec![number, nodes::FETCH]));
            diagram.part("buttons", |diagram| diagram.hotspot(None, rect, hotspot));
        }
    }
}

/// Marks what each replica holds, and draws `gaps` and the replicas' own below the axis.
fn draw_markers(diagram: &mut Diagram<'_>, axis: &Axis<'_>, held: [Versions; 3], mut gaps: Vec<Versions>) {
    for versions in held {
        if axis.has_gap(versions) && !gaps.contains(&versions) {
            gaps.push(versions);
        }
    }
    for (index, &gap) in gaps.iter().enumerate() {
        if axis.sharing_column(&gaps[..index], gap) == 0 {
            let is_alone = axis.sharing_column(&gaps, gap) == 1;
            let label = if is_alone { axis.label(diagram, gap) } else { "…".to_owned() };
            let chip = Chip::new(label, Tint::Neutral).with_state(ChipState::Pending);
            let rect = axis.place(axis.below, gap, (axis.below.height - 4.0).min(24.0));
            diagram.widgets(None).named(("gap", gap)).chip(rect, &chip);
        }
    }
    let spot = |versions| (axis.column_of(versions), axis.has_gap(versions));
    for (index, id) in REPLICAS.into_iter().enumerate() {
        let (column, has_gap) = spot(held[index]);
        let count =
            |among: &[Versions]| among.iter().filter(|&&it| spot(it) == (column, has_gap)).count() as f64;
        let (rank, pitch) = (count(&held[..index]), 2.0 * MARKER_RADIUS + 1.0);
        let at = if has_gap {
            axis.cell(axis.below, column).at(0.0, 0.5) - Point::new(0.0, rank * pitch)
        } else {
            let offset = Point::new((rank - (count(&held) - 1.0) / 2.0) * pitch, -MARKER_RADIUS - 2.0);
            axis.cell(axis.line, column).at(0.5, 0.0) + offset
        };
        if let Some(placement) = diagram.placement(id) {
            let (from, bend) =
                (placement.bounds.at(0.5, 1.0), Point::new(at.x, at.y.min(axis.line.y - 10.0)));
            let middle = f64::midpoint(from.y, bend.y - MARKER_RADIUS);
            let curve = Segment::Cubic(Point::new(from.x, middle), Point::new(at.x, middle), bend);
            let path = vec![Segment::Move(from), curve, Segment::Line(at)];
            diagram.widgets(None).behind().pen().path(path, Style::stroke(ColorToken::Control, 1.25));
        }
        let rect = Rect::from_center(at, 2.0 * MARKER_RADIUS, 2.0 * MARKER_RADIUS);
        let mut widgets = diagram.widgets(None).named(("marker", id));
        widgets.pen().circle(at, MARKER_RADIUS, Style::fill(ColorToken::InkSoft));
        widgets.text(rect, &id.number().to_string(), font::CAPTION.bold().middle(), ColorToken::Sheet);
    }
}

/// Draws a read below the state that it returned, with an arrow from where it was refused or should have been.
fn draw_read(diagram: &mut Diagram<'_>, axis: &Axis<'_>, row: Rect, gutter: Rect, read: &Read, alarm: Tint) {
    let (lang, mut lane) = (diagram.lang(), row.centered(row.width, 48.0));
    let mut above = lane.take_top(if lane.height >= 44.0 { 22.0 } else { 14.0 });
    let name = |id| diagram.name(id);
    let source = match read.guarantee {
        Guarantee::Strong if read.result.is_some() => strings::ALL_REPLICAS.get(lang).to_owned(),
        _ => name(read.replica),
    };
    let title = fill!(strings::READS_FROM, lang, name = name(read.client), source);
    let refusal =
        read.refusal.map(|(id, versions)| (fill!(strings::REFUSES, lang, name = name(id)), versions));
    if diagram.is_wide() {
        let rect = Rect { y: lane.center().y - 16.0, height: 32.0, ..gutter };
        draw_row_title(diagram, rect, &title, &strings::guarantee_name(&read.guarantee, lang));
    } else {
        let width = diagram.widgets(None).text(above, &title, font::CAPTION.bold(), ColorToken::Ink);
        above.take_left(width + 8.0);
    }
    let place = |versions| axis.place(lane, versions, 24.0);
    let end = read.result.map(|(versions, _)| place(versions));
    let anomaly = match read.result {
        Some((_, Verdict::MissesOwnWrite)) => Some(place(read.written)),
        Some((_, Verdict::WentBackwards)) => Some(place(read.seen)),
        _ => None,
    };
    if let Some((text, versions)) = &refusal {
        let (start, mut widgets) = (place(*versions).center(), diagram.widgets(None));
        if end.is_none_or(|end| !end.contains(start)) {
            widgets.badge(start, Icon::Cross, ColorToken::Warn);
        }
        if let Some(end) = end.filter(|end| end.x > start.x) {
            widgets.arrow(start + Point::new(12.0, 0.0), end.at(0.0, 0.5), ColorToken::Ok);
        }
        if anomaly.is_none() {
            draw_remark(diagram, above, start.x, text, ColorToken::Warn);
        }
    }
    let Some(((versions, verdict), end)) = read.result.zip(end) else { return };
    let (_, text, tint) = verdict.describe();
    let is_anomaly = tint == Tint::Danger && !diagram.is_masked("outcome");
    let (top, dotted) = (
        Point::new(end.center().x, axis.line.bottom()),
        Style::stroke(ColorToken::Control, 1.0).dashed(1.5, 4.0),
    );
    diagram.widgets(None).behind().pen().line(top, end.at(0.5, 0.0), dotted);
    let label = axis.label(diagram, versions);
    let (fill, ink) = match is_anomaly {
        true => (alarm.fill(), alarm.text()),
        false => (ColorToken::Sheet, ColorToken::Ink),
    };
    let mut widgets = diagram.widgets(None).named(("read", read.number));
    widgets.pen().rect(end, end.height / 2.0, Style::fill(fill).with_stroke(ink, 1.5));
    let fonts = [font::TITLE, font::CAPTION];
    if let Some(font) = fonts.into_iter().find(|font| font.width_of(&label) <= end.width - 2.0) {
        widgets.text(end, &label, font.middle(), ink);
    }
    widgets.reserve(end);
    if is_anomaly {
        let start = anomaly.map_or(end.center(), Rect::center);
        if start.x > end.right() {
            let mut widgets = diagram.widgets(None);
            widgets.pen().circle(start, 3.5, Style::fill(ink));
            widgets.arrow(start, end.at(1.0, 0.5), ink);
        }
        if anomaly.is_some() || refusal.is_none() {
            draw_remark(diagram, above, f64::midpoint(start.x, end.center().x), text.get(lang), ink);
        }
    }
}

/// Draws a few words in `line`, as nearly centred on `x` as they fit.
fn draw_remark(diagram: &mut Diagram<'_>, line: Rect, x: f64, text: &str, color: ColorToken) {
    let font = if diagram.is_wide() && line.height >= 20.0 { font::NOTE } else { font::CAPTION };
    let width = font.width_of(text).min(line.width);
    let rect = Rect { x: x - width / 2.0, width, ..line }.moved_into(line);
    diagram.widgets(None).first_fitting(rect, &[text], font.middle(), color);
}
