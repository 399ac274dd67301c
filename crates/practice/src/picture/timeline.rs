//! Lays out a space-time diagram. Labels stand above their lane, and stack where they would overlap.

use faultscope_scene::{ColorToken, Point, Rect, Style};

use super::{Block, ITEM_GAP, Painter};
use crate::figure::{Item, Lane, Timeline};
use crate::text::Localize;

/// The distance between a lane and its labels, in pixels.
const LABEL_DISTANCE: f64 = 9.0;
/// The thickness of a span and the diameter of an instant, in pixels.
const MARK_SIZE: f64 = 8.0;

/// The time axis that all lanes share.
struct Axis {
    area: Rect,
    /// The space before time 0, in pixels.
    inset: f64,
    last_time: u64,
    unit: Option<&'static str>,
}

impl Axis {
    fn x_of(&self, time: u64) -> f64 {
        self.area.x + self.inset + (self.area.width - 2.5 * self.inset) * time as f64 / self.last_time as f64
    }
}

pub(super) fn draw(painter: &mut Painter, timeline: &Timeline, mut area: Rect) -> f64 {
    let em = f64::from(painter.font_size);
    let names = Vec::from_iter(timeline.lanes.iter().map(|lane| painter.measure(&lane.name, 5.5 * em)));
    let name_area = area.take_left(names.iter().map(|block| block.width).fold(0.0, f64::max) + ITEM_GAP);
    let event_ends = timeline.lanes.iter().flat_map(|lane| &lane.events).map(|(_, end, _)| *end);
    let last_time = event_ends.chain(timeline.arrows.iter().map(|arrow| arrow.to.1)).fold(1, u64::max);
    let axis = Axis { area, inset: em, last_time, unit: timeline.unit };

    let (mut bottom, mut lane_ys) = (area.y, Vec::new());
    for (lane, name) in timeline.lanes.iter().zip(&names) {
        let labels = place_labels(painter, lane, &axis);
        let y = bottom + ITEM_GAP + labels.iter().map(|(_, rect)| -rect.y).fold(name.height / 2.0, f64::max);
        painter.item(&lane.name, name, Point::new(name_area.center().x, y));
        draw_lane(painter, lane, &labels, &axis, y);
        lane_ys.push(y);
        bottom = y + name.height / 2.0;
    }
    for arrow in &timeline.arrows {
        let [from, to] = [arrow.from, arrow.to].map(|(lane, at)| Point::new(axis.x_of(at), lane_ys[lane]));
        let (line, fill) = (Style::stroke(ColorToken::InkSoft, 1.5), Style::fill(ColorToken::InkSoft));
        painter.pen().circle(from, 2.5, fill).line(from, to, line).arrowhead(from, to, 9.0, 8.0, fill);
    }
    bottom
}

/// Places the labels of a lane's events as if the lane were at y = 0.
fn place_labels(painter: &Painter, lane: &Lane, axis: &Axis) -> Vec<(Block, Rect)> {
    let mut labels: Vec<(Block, Rect)> = Vec::new();
    for (start, end, item) in &lane.events {
        let block = measure_event(painter, item, axis.unit, *start, *end);
        let middle = axis.x_of(*start).midpoint(axis.x_of(*end));
        let x = (middle - block.width / 2.0).max(axis.area.x).min(axis.area.right() - block.width);
        let mut rect = Rect::new(x, -LABEL_DISTANCE - block.height, block.width, block.height);
        while let Some((_, other)) = labels.iter().find(|(_, other)| other.inflated(1.0).intersects(rect)) {
            rect.y = other.y - ITEM_GAP - rect.height;
        }
        labels.push((block, rect));
    }
    labels
}

/// Draws a lane's line and events.
fn draw_lane(painter: &mut Painter, lane: &Lane, labels: &[(Block, Rect)], axis: &Axis, y: f64) {
    let (left, right) = (Point::new(axis.area.x, y), Point::new(axis.area.right(), y));
    painter.pen().line(left, right, Style::stroke(ColorToken::Control, 1.5));
    painter.pen().arrowhead(left, right, 7.0, 7.0, Style::fill(ColorToken::Control));
    for ((start, end, item), (block, rect)) in lane.events.iter().zip(labels) {
        let (rect, color) = (rect.translated(Point::new(0.0, y)), item.tint.stroke());
        let (start_x, end_x) = (axis.x_of(*start), axis.x_of(*end));
        let middle = Point::new(start_x.midpoint(end_x), y);
        // A span does not extend beyond its times, or consecutive spans would seem to overlap.
        let mark = Rect::from_center(middle, (end_x - start_x).max(MARK_SIZE), MARK_SIZE);
        painter.pen().line(middle, Point::new(middle.x, rect.bottom()), Style::stroke(color, 1.0));
        painter.pen().rect(mark, MARK_SIZE / 2.0, Style::fill(color));
        painter.item(item, block, rect.center());
    }
}

/// Measures an event's label, with its time on a line of its own if time has a unit.
fn measure_event(painter: &Painter, item: &Item, unit: Option<&str>, start: u64, end: u64) -> Block {
    let mut block = painter.measure(item, 8.0 * f64::from(painter.font_size));
    let Some(unit) = unit else { return block };
    let time = if start == end { format!("{start} {unit}") } else { format!("{start}–{end} {unit}") };
    let time = painter.measure(&Item { text: time.to_text(), is_down: false, ..item.clone() }, f64::MAX);
    block.lines.extend(time.lines);
    let height = super::line_height(block.font) * block.lines.len() as f64 + ITEM_GAP;
    Block { width: block.width.max(time.width), height: block.height.max(height), ..block }
}
