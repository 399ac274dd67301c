//! Draws the space-time diagram: axis, lanes, partitions, messages, markers and playhead, in that order.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecSet, sort_by_key};
use faultscope_lab::Lab;
use faultscope_lab::appearance::Outline;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::units::{format_millis, format_thousands};
use faultscope_scene::{ColorToken, HitTarget, Icon, Layer, Point, Rect, Scene, Style, TextStyle};
use faultscope_sim::Status;

use super::canvas::Canvas;
use super::cone::CausalCone;
use super::frontier::{self, CutFrontier};
use super::labels::Labels;
use super::lanes::{LanePlacement, LaneRow, place_lanes, total_height};
use super::model::{
    EventMarker, Intervention, InterventionEffect, Lane, LaneSegment, MarkKind, SpacetimeChart,
};
use super::{SpacetimeOptions, TimeWindow, arrows, x_within};
use crate::run::session::Session;
use crate::strings;

/// The x coordinate of lane names, in pixels.
const NAME_X: f64 = 16.0;
const NAME_FONT: TextStyle = TextStyle::sans(12.0).bold();
/// The smallest margin to the left of the lanes, in pixels.
const LEFT_MARGIN: f64 = 56.0;
/// The margin to the right of the lanes, in pixels.
pub(super) const RIGHT_MARGIN: f64 = 16.0;
/// Height of a row of the legend, and of the row of faults, in pixels.
const ROW_HEIGHT: f64 = 20.0;
/// Height of the axis under the lanes, in pixels.
const AXIS_HEIGHT: f64 = 32.0;
/// The lane count at which lanes are packed more tightly.
const COMPACT_LANE_COUNT: usize = 8;

/// Returns the x coordinate at which the lanes start, after the longest node name.
pub(super) fn lanes_left(session: &Session, lang: Lang) -> f64 {
    let end_of = |id| NAME_X + NAME_FONT.width_of(&session.node_name(id, lang)) + 8.0;
    session.run().head().world.nodes().map(|node| end_of(node.id)).fold(LEFT_MARGIN, f64::max)
}

pub(super) fn scene(
    session: &Session,
    chart: &SpacetimeChart,
    cone: Option<&CausalCone>,
    options: &SpacetimeOptions,
    frontier: Option<&CutFrontier>,
) -> Scene {
    let left = lanes_left(session, options.lang);
    let width = options.width.max(left + RIGHT_MARGIN + 80.0);
    let kinds = message_kinds(session.lab(), chart);
    let legend = Legend::new(&kinds, width);
    // A message that was delivered by hand can span the whole width, and needs height to slope.
    let was_manual = session.run().actions().iter().any(|it| it.action == faultscope_sim::Action::Automatic);
    let full_pitch = if was_manual || session.world().is_manual() { 72.0 } else { 24.0 };
    let pitch = if chart.lanes.len() < COMPACT_LANE_COUNT { full_pitch } else { 15.0 };
    let top = 8.0 + ROW_HEIGHT * legend.rows as f64 + ROW_HEIGHT;
    let rows = chart.lanes.iter().map(|lane| LaneRow { nodes: vec![lane.node] }).collect();
    let rows = place_lanes(rows, pitch);
    let height = top + total_height(&rows) + AXIS_HEIGHT;
    let mut canvas = Canvas {
        scene: Scene::new(width, height, title(session, chart, options)),
        window: chart.window,
        until_us: chart.window.until_us,
        lab: session.lab(),
        rows: &rows,
        partitions: &chart.partitions,
        left,
        right: width - RIGHT_MARGIN,
        top,
    };
    let mut labels = Labels::new(canvas.scene.viewport());
    legend.draw(&mut canvas, &mut labels);
    draw_axis(&mut canvas, &mut labels);
    draw_lane_names(&mut canvas, &mut labels, session, options.lang);
    let focus = options.cone_step.zip(cone);
    if let Some((step, cone)) = focus {
        shade_cone(&mut canvas, session, cone, step);
    }
    for lane in &chart.lanes {
        draw_lane(&mut canvas, lane);
    }
    draw_partitions(&mut canvas, chart);
    draw_faults(&mut canvas, &mut labels, &chart.interventions);
    arrows::draw(&mut canvas, &mut labels, &chart.arrows, |arrow| {
        focus.map_or(1.0, |focus| arrows::opacity(arrow, focus))
    });
    draw_marks(&mut canvas, &mut labels, &chart.marks);
    for lane in &chart.lanes {
        label_epochs(&mut canvas, &mut labels, lane);
    }
    if let Some(playhead_us) = options.playhead_us {
        draw_playhead(&mut canvas, playhead_us);
    }
    if let Some(frontier) = frontier {
        frontier::draw(&mut canvas, frontier, &frontier.evaluate(session));
    }
    canvas.scene
}

fn title(session: &Session, chart: &SpacetimeChart, options: &SpacetimeOptions) -> String {
    window_title(session, chart.window, options.lang)
}

pub(super) fn window_title(session: &Session, window: TimeWindow, lang: Lang) -> String {
    fill!(
        strings::SPACETIME_LABEL,
        lang,
        lab = session.lab().title.get(lang),
        variant = session.variant().info().id,
        from = format_millis(window.from_us),
        until = format_millis(window.until_us)
    )
}

/// Returns a step's time, or `u64::MAX` if it has not been simulated.
pub(super) fn step_time_us(session: &Session, step: u64) -> u64 {
    let offset = (step as usize).checked_sub(1);
    offset.and_then(|offset| session.run().index().get(offset)).map_or(u64::MAX, |entry| entry.at_us)
}

/// Returns `(name, colour, is_reply)` for each message type in the window, in the lab's order.
fn message_kinds(lab: &'static Lab, chart: &SpacetimeChart) -> Vec<(&'static str, u8, bool)> {
    let seen: VecSet<(&str, bool)> =
        chart.arrows.iter().map(|arrow| (arrow.body.name(), arrow.body.is_reply())).collect();
    let known = lab
        .kinds
        .iter()
        .flat_map(|kind| [(kind.name, kind.color_index, false), (kind.name, kind.color_index, true)]);
    known.filter(|&(name, _, is_reply)| seen.contains(&(name, is_reply))).collect()
}

/// The legend of message types above the lanes.
struct Legend {
    /// `(name, colour, is_reply, x in pixels, row)` for each entry.
    entries: Vec<(&'static str, u8, bool, f64, usize)>,
    rows: usize,
}

impl Legend {
    const SAMPLE_LENGTH: f64 = 22.0;
    const FONT: TextStyle = TextStyle::sans(11.0);

    fn new(kinds: &[(&'static str, u8, bool)], width: f64) -> Self {
        let mut x = LEFT_MARGIN;
        let mut row = 0;
        let mut entries = Vec::new();
        for &(name, color, is_reply) in kinds {
            let extent = Self::SAMPLE_LENGTH + 6.0 + Self::FONT.width_of(name) + 18.0;
            if x > LEFT_MARGIN && x + extent - 18.0 > width - RIGHT_MARGIN {
                x = LEFT_MARGIN;
                row += 1;
            }
            entries.push((name, color, is_reply, x, row));
            x += extent;
        }
        let rows = if entries.is_empty() { 0 } else { row + 1 };
        Self { entries, rows }
    }

    fn draw(&self, canvas: &mut Canvas<'_>, labels: &mut Labels) {
        for &(name, color, is_reply, x, row) in &self.entries {
            let y = 8.0 + ROW_HEIGHT * row as f64 + ROW_HEIGHT / 2.0;
            let start = Point::new(x, y - 0.5);
            let end = Point::new(x + Self::SAMPLE_LENGTH, y - 0.5);
            let line = Style::stroke(ColorToken::Kind(color), 1.25);
            let line = if is_reply { line.dashed(4.0, 2.5) } else { line };
            let mut pen = canvas.scene.pen(Layer::Strips, HitTarget::None);
            pen.line(start, end, line).arrowhead(start, end, 7.0, 5.6, Style::fill(ColorToken::Kind(color)));
            let at = Point::new(end.x + 6.0, y + 3.5);
            labels.try_draw(&mut canvas.scene, &[at], name, Self::FONT, ColorToken::InkSoft, HitTarget::None);
        }
    }
}

/// Draws the time axis with its ticks and unit.
pub(super) fn draw_axis(canvas: &mut Canvas<'_>, labels: &mut Labels) {
    let area = canvas.area();
    let base = area.bottom() + 4.0;
    let font = TextStyle::sans(11.0).middle();
    if area.x > NAME_X {
        let unit = Point::new(NAME_X, base + 16.0);
        labels.try_draw(
            &mut canvas.scene,
            &[unit],
            "ms",
            TextStyle::sans(11.0),
            ColorToken::Quiet,
            HitTarget::None,
        );
    }
    let spacing_us = tick_interval_us(canvas.window, area.width);
    let first = canvas.window.from_us.div_ceil(spacing_us);
    for number in first..=canvas.window.until_us / spacing_us {
        let at_us = number * spacing_us;
        let x = canvas.x(at_us);
        canvas.scene.pen(Layer::Links, HitTarget::None).line(
            Point::new(x, base),
            Point::new(x, base + 4.0),
            Style::stroke(ColorToken::Rule, 1.0),
        );
        let text = format_tick(at_us, spacing_us);
        let at = Point::new(x, base + 16.0);
        labels.try_draw(&mut canvas.scene, &[at], &text, font, ColorToken::Quiet, HitTarget::None);
    }
}

/// Returns a tick interval of 1, 2 or 5 times a power of ten that keeps labels at least 70 pixels apart.
fn tick_interval_us(window: TimeWindow, width: f64) -> u64 {
    let length_us = window.until_us - window.from_us;
    let min_us = (length_us as f64 * 70.0 / width.max(1.0)) as u64;
    let mut unit_us = 1;
    loop {
        for factor in [1, 2, 5] {
            if unit_us * factor >= min_us {
                return unit_us * factor;
            }
        }
        if unit_us > u64::MAX / 100 {
            return unit_us;
        }
        unit_us *= 10;
    }
}

/// Formats a time in milliseconds, with the precision that the tick interval needs.
fn format_tick(at_us: u64, spacing_us: u64) -> String {
    let decimals = match spacing_us {
        1000.. => 0,
        100.. => 1,
        10.. => 2,
        _ => 3,
    };
    let part = format!("{:03}", at_us % 1000);
    let dot = if decimals == 0 { "" } else { "." };
    format!("{}{dot}{}", format_thousands(at_us / 1000), &part[..decimals])
}

/// Shades each lane up to its last step in the causal past and, more faintly, from its first step in the
/// causal future.
pub(super) fn shade_cone(canvas: &mut Canvas<'_>, session: &Session, cone: &CausalCone, step: u64) {
    let area = canvas.area();
    let entries = session.run().index();
    let node_of = |step: u64| entries.get(step as usize - 1).and_then(faultscope_sim::IndexEntry::node);
    for placement in canvas.rows {
        let is_here = |step: &&u64| node_of(**step).is_some_and(|node| placement.row.nodes.contains(&node));
        let last = cone.past.iter().chain([&step]).filter(is_here).max().copied();
        let first = cone.future.iter().filter(is_here).min().copied();
        let mut pen = canvas.scene.pen(Layer::Links, HitTarget::None);
        let mut cover = |from: f64, until: f64, color: ColorToken| {
            let rect = Rect::new(from, area.y + placement.top, until - from, placement.height);
            if rect.width > 0.0 {
                pen.rect(rect, 0.0, Style::fill(color));
            }
        };
        let x = |step: u64| x_within(canvas.window, (canvas.left, canvas.right), step_time_us(session, step));
        if let Some(last) = last {
            cover(area.x, x(last).min(area.right()), ColorToken::WashStrong);
        }
        if let Some(first) = first {
            cover(x(first).max(area.x), area.right(), ColorToken::Wash);
        }
    }
}

fn draw_lane_names(canvas: &mut Canvas<'_>, labels: &mut Labels, session: &Session, lang: Lang) {
    for placement in canvas.rows {
        let Some(&node) = placement.row.nodes.first() else { continue };
        let at = Point::new(NAME_X, canvas.top + placement.middle() + 4.0);
        let name = session.node_name(node, lang);
        let target = HitTarget::Node(node.code());
        labels.try_draw(&mut canvas.scene, &[at], &name, NAME_FONT, ColorToken::Ink, target);
    }
}

/// Draws a lane's centre line and, unless the lane is shared, its segments.
pub(super) fn draw_lane(canvas: &mut Canvas<'_>, lane: &Lane) {
    let Some(placement) = canvas.row(lane.node).cloned() else { return };
    let y = canvas.top + placement.middle();
    let area = canvas.area();
    canvas.scene.pen(Layer::Links, HitTarget::Node(lane.node.code())).line(
        Point::new(area.x, y),
        Point::new(area.right(), y),
        Style::stroke(ColorToken::Hair, 1.0),
    );
    if placement.row.nodes.len() == 1 {
        for segment in &lane.segments {
            draw_segment(canvas, lane.node, segment, &placement);
        }
    }
}

/// Returns a band's height, which is larger for leaders and nodes that are down.
fn thickness(segment: &LaneSegment, height: f64) -> f64 {
    let thickness: f64 = match (segment.status, segment.outline) {
        (Status::Down, _) if height >= 17.0 => 10.0,
        (Status::Down, _) | (_, Outline::Thick) => 7.0,
        _ => 3.0,
    };
    thickness.min(height / 2.0)
}

fn draw_segment(canvas: &mut Canvas<'_>, id: NodeId, segment: &LaneSegment, placement: &LanePlacement) {
    let area = canvas.area();
    let y = canvas.top + placement.middle();
    let x = canvas.x(segment.from_us).max(area.x);
    let end = canvas.x(segment.until_us).min(area.right());
    if segment.status == Status::Absent || end <= x {
        return;
    }
    let height = thickness(segment, placement.height);
    let rect = Rect::new(x, y - height / 2.0, end - x, height);
    let width = if segment.outline == Outline::Thick { 1.0 } else { 0.75 };
    let epoch =
        Style::fill(ColorToken::Epoch(segment.epoch)).with_stroke(ColorToken::EpochInk(segment.epoch), width);
    let style = match (segment.status, segment.outline) {
        (Status::Down, _) => Style { width: 1.0, ..Style::down() },
        (Status::Paused, _) => {
            Style::fill(ColorToken::WarnWash).with_stroke(ColorToken::Warn, 1.0).dashed(2.0, 3.0)
        }
        (_, Outline::Tentative) => epoch.dashed(4.0, 3.0),
        _ => epoch,
    };
    canvas.scene.pen(Layer::Partitions, HitTarget::Node(id.code())).rect(rect, 0.0, style);
    if segment.status == Status::Paused && end - x > 14.0 {
        let style = Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Warn, 1.5);
        let mut pen = canvas.scene.pen(Layer::Strips, HitTarget::Node(id.code()));
        pen.glyph(Icon::Frozen, Point::new(x + 6.0, y), 11.0, style);
    }
}

/// Labels each epoch above the start of its band.
pub(super) fn label_epochs(canvas: &mut Canvas<'_>, labels: &mut Labels, lane: &Lane) {
    let Some(placement) = canvas.row(lane.node) else { return };
    if placement.height < 17.0 || placement.row.nodes.len() > 1 {
        return;
    }
    let y = canvas.top + placement.middle();
    let area = canvas.area();
    let font = TextStyle::sans(11.0).bold();
    let mut last_label: Option<&str> = None;
    for segment in lane.segments.iter().filter(|segment| segment.status == Status::Up) {
        let text = segment.epoch_label.as_str();
        let x = canvas.x(segment.from_us).max(area.x);
        let extent = canvas.x(segment.until_us).min(area.right()) - x;
        if text.is_empty() || last_label == Some(text) || extent < 8.0 {
            continue;
        }
        let up = y - if segment.outline == Outline::Thick { 5.5 } else { 3.5 };
        let candidates: Vec<Point> = [3.0, 10.0, 18.0].map(|dx| Point::new(x + dx, up)).to_vec();
        let target = HitTarget::Node(lane.node.code());
        let color = ColorToken::EpochInk(segment.epoch);
        if labels.try_draw(&mut canvas.scene, &candidates, text, font, color, target) {
            last_label = Some(text);
        }
    }
}

pub(super) fn draw_partitions(canvas: &mut Canvas<'_>, chart: &SpacetimeChart) {
    let area = canvas.area();
    let style = Style::stroke(ColorToken::Danger, 1.5);
    for (partition, until_us) in &chart.partitions {
        let start = canvas.x(partition.since_us).max(area.x);
        let end = until_us.map_or(area.right(), |until_us| canvas.x(until_us)).min(area.right());
        if end <= start {
            continue;
        }
        for y in canvas.partition_boundaries(partition) {
            let mut pen = canvas.scene.pen(Layer::Partitions, HitTarget::Partition(partition.id));
            pen.line(Point::new(start, y), Point::new(end, y), style.dashed(6.0, 4.0));
            if partition.since_us >= canvas.window.from_us {
                pen.line(Point::new(start, y - 5.0), Point::new(start, y + 5.0), style);
            }
            if until_us.is_some_and(|until_us| until_us <= canvas.window.until_us) {
                pen.line(Point::new(end, y - 5.0), Point::new(end, y + 5.0), style);
            }
        }
    }
}

/// Draws a pointer above the lanes for each intervention, with a label if it fits.
pub(super) fn draw_faults(canvas: &mut Canvas<'_>, labels: &mut Labels, faults: &[Intervention]) {
    let area = canvas.area();
    let base = area.y - 1.0;
    let window = canvas.window;
    let faults =
        || faults.iter().filter(move |fault| (window.from_us..=window.until_us).contains(&fault.at_us));
    for fault in faults() {
        let x = canvas.x(fault.at_us);
        labels.reserve(Rect::from_center(Point::new(x, base - 4.0), 8.0, 8.0));
    }
    for fault in faults() {
        let color = match fault.effect {
            InterventionEffect::Harmful => ColorToken::Danger,
            InterventionEffect::Repair => ColorToken::Ok,
            InterventionEffect::Neutral => ColorToken::Warn,
        };
        let x = canvas.x(fault.at_us);
        let target = fault.node.map_or(HitTarget::None, |node| HitTarget::Node(node.code()));
        let tip = Point::new(x, base);
        let below = fault.node.and_then(|node| canvas.lane_y(node)).unwrap_or(area.bottom());
        canvas
            .scene
            .pen(Layer::Links, target)
            .line(tip, Point::new(x, below), Style::stroke(color, 1.0).dashed(1.0, 3.0))
            .arrowhead(Point::new(x, base - 8.0), tip, 7.0, 7.0, Style::fill(color));
        let font = TextStyle::sans(11.0);
        let width = font.width_of(&fault.label);
        let candidates = [Point::new(x + 7.0, base - 1.5), Point::new(x - 7.0 - width, base - 1.5)];
        labels.try_draw(&mut canvas.scene, &candidates, &fault.label, font, color, target);
    }
}

pub(super) fn draw_marks(canvas: &mut Canvas<'_>, labels: &mut Labels, marks: &[EventMarker]) {
    let window = canvas.window;
    // Draw the most important markers last, so that they are on top.
    let mut marks: Vec<&EventMarker> =
        marks.iter().filter(|mark| (window.from_us..=window.until_us).contains(&mark.at_us)).collect();
    sort_by_key(&mut marks, |mark| mark.kind);
    for mark in marks {
        let Some(y) = canvas.lane_y(mark.node) else { continue };
        let at = Point::new(canvas.x(mark.at_us), y);
        let target = HitTarget::Node(mark.node.code());
        let mut pen = canvas.scene.pen(Layer::Strips, target);
        let size = match mark.kind {
            MarkKind::Step => {
                let style = Style::stroke(ColorToken::Quiet, 1.0);
                pen.line(Point::new(at.x, y - 3.5), Point::new(at.x, y + 3.5), style);
                continue;
            }
            MarkKind::Note => {
                pen.glyph(Icon::Star, at, 9.0, star_style(ColorToken::InkSoft));
                9.0
            }
            MarkKind::Decision => {
                pen.glyph(Icon::Star, at, 14.0, star_style(ColorToken::Ink));
                12.0
            }
            MarkKind::Crash => {
                arrows::draw_cross(canvas, at, 4.0, 1.0, target);
                10.0
            }
            MarkKind::Violation => {
                pen.circle(at, 6.5, Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Danger, 1.5));
                arrows::draw_cross(canvas, at, 2.8, 1.0, target);
                14.0
            }
        };
        labels.reserve(Rect::from_center(at, size, size));
    }
}

/// Returns the filled and outlined style of a star marker.
fn star_style(color: ColorToken) -> Style {
    Style::fill(color).with_stroke(color, 0.75)
}

fn draw_playhead(canvas: &mut Canvas<'_>, at_us: u64) {
    let area = canvas.area();
    let x = canvas.x(at_us);
    if x < area.x || x > area.right() {
        return;
    }
    let foot = Point::new(x, area.bottom() + 4.0);
    canvas
        .scene
        .pen(Layer::Selection, HitTarget::None)
        .line(Point::new(x, area.y), foot, Style::stroke(ColorToken::Accent, 1.5))
        .arrowhead(Point::new(x, foot.y + 8.0), foot, 8.0, 10.0, Style::fill(ColorToken::Accent));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ticks_fall_on_round_times() {
        let window = |from_us, until_us| TimeWindow { from_us, until_us };
        assert_eq!(tick_interval_us(window(0, 400_000), 1000.0), 50_000);
        assert_eq!(tick_interval_us(window(0, 1_000), 1000.0), 100);
        assert_eq!(tick_interval_us(window(0, 10), 1000.0), 1);
        assert!(tick_interval_us(window(0, u64::MAX), 100.0) > u64::MAX / 100);
        assert_eq!(format_tick(1_250_000, 50_000), "1,250");
        assert_eq!(format_tick(1_250, 50), "1.25");
        assert_eq!(format_tick(1_500, 100), "1.5");
    }
}
