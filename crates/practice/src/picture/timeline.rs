//! Lays out a space-time diagram. Labels stand above their lane, and stack where they would overlap. A label that
//! an arrow would cross moves below its lane or aside, and the lanes move apart if that is not enough.

use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style};

use super::{Block, ITEM_GAP, Painter};
use crate::figure::{Item, Lane, Timeline};
use crate::text::Localize;

/// The distance between a lane and its labels, in pixels.
const LABEL_DISTANCE: f64 = 9.0;
/// The thickness of a span and the diameter of an instant, in pixels.
const MARK_SIZE: f64 = 8.0;
/// The additional distances between lanes that are tried until no arrow crosses a label, in pixels.
const LANE_SPREADS: [f64; 3] = [0.0, 40.0, 80.0];
/// The shifts along its lane that are tried for a label, in multiples of its width.
const LABEL_SHIFTS: [f64; 7] = [0.0, 0.4, -0.4, 0.7, -0.7, 1.0, -1.0];

/// The places of the lanes, of their labels and of the arrows.
struct Layout {
    lane_ys: Vec<f64>,
    /// The labels of each lane.
    labels: Vec<Vec<Rect>>,
    arrows: Vec<[Point; 2]>,
}

impl Layout {
    fn is_crossed(&self, label: Rect) -> bool {
        let label = label.inflated(2.0);
        self.arrows.iter().any(|&[from, to]| {
            let normal = (to - from).perpendicular();
            let sides =
                label.corners().map(|at| (at.x - from.x) * normal.x + (at.y - from.y) * normal.y > 0.0);
            Rect::from_corners(from, to).inflated(0.1).intersects(label) && sides.contains(&!sides[0])
        })
    }

    /// Moves each label that an arrow crosses to the nearest free place within the width of `area`, if there is one.
    fn avoid_arrows(&mut self, area: Rect) {
        for lane in 0..self.labels.len() {
            for index in 0..self.labels[lane].len() {
                let (label, y) = (self.labels[lane][index], self.lane_ys[lane]);
                if !self.is_crossed(label) {
                    continue;
                }
                let is_free = |place: &Rect| {
                    let mut others = self.labels.iter().flatten().filter(|other| **other != label);
                    (area.x..=area.right() - place.width).contains(&place.x)
                        && self
                            .lane_ys
                            .get(lane + 1)
                            .is_none_or(|next| place.bottom() + LABEL_DISTANCE < *next)
                        && !others.any(|other| other.inflated(2.0).intersects(*place))
                        && !self.is_crossed(*place)
                };
                let mut places = LABEL_SHIFTS.into_iter().flat_map(|shift| {
                    [label.y, y + LABEL_DISTANCE].map(|y| Rect {
                        x: label.x + shift * label.width,
                        y,
                        ..label
                    })
                });
                let place = places.find(is_free);
                self.labels[lane][index] = place.unwrap_or(label);
            }
        }
    }
}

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

    let stacked = Vec::from_iter(timeline.lanes.iter().map(|lane| place_labels(painter, lane, &axis)));
    let lay_out = |spread: f64| {
        let mut layout = Layout { lane_ys: Vec::new(), labels: Vec::new(), arrows: Vec::new() };
        let mut top = area.y;
        for (labels, name) in stacked.iter().zip(&names) {
            let y = top + ITEM_GAP + labels.iter().map(|(_, rect)| -rect.y).fold(name.height / 2.0, f64::max);
            layout.lane_ys.push(y);
            layout.labels.push(labels.iter().map(|(_, rect)| rect.translated(Point::new(0.0, y))).collect());
            top = y + name.height / 2.0 + spread;
        }
        for arrow in &timeline.arrows {
            let ends =
                [arrow.from, arrow.to].map(|(lane, at)| Point::new(axis.x_of(at), layout.lane_ys[lane]));
            layout.arrows.push(ends);
        }
        layout.avoid_arrows(area);
        layout
    };
    let crossed =
        |layout: &Layout| layout.labels.iter().flatten().filter(|it| layout.is_crossed(**it)).count();
    let Some(layout) = LANE_SPREADS.into_iter().map(lay_out).min_by_key(crossed) else { return area.y };

    let mut bottom = area.y;
    for (index, (lane, name)) in timeline.lanes.iter().zip(&names).enumerate() {
        let (y, places) = (layout.lane_ys[index], &layout.labels[index]);
        painter.item(&lane.name, name, Point::new(name_area.center().x, y));
        let blocks = stacked[index].iter().map(|(block, _)| block);
        draw_lane(painter, lane, &Vec::from_iter(blocks.zip(places.iter().copied())), &axis, y);
        bottom = places.iter().map(|place| place.bottom()).fold(y + name.height / 2.0, f64::max);
    }
    // Arrows lie above the labels' boxes, so that one that has to cross a label can still be followed.
    let mut pen = painter.picture.scene.pen(Layer::Strips, HitTarget::None);
    for [from, to] in layout.arrows {
        let (line, fill) = (Style::stroke(ColorToken::InkSoft, 1.5), Style::fill(ColorToken::InkSoft));
        pen.circle(from, 2.5, fill).line(from, to, line).arrowhead(from, to, 9.0, 8.0, fill);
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
fn draw_lane(painter: &mut Painter, lane: &Lane, labels: &[(&Block, Rect)], axis: &Axis, y: f64) {
    let (left, right) = (Point::new(axis.area.x, y), Point::new(axis.area.right(), y));
    painter.pen().line(left, right, Style::stroke(ColorToken::Control, 1.5));
    painter.pen().arrowhead(left, right, 7.0, 7.0, Style::fill(ColorToken::Control));
    for ((start, end, item), (block, rect)) in lane.events.iter().zip(labels) {
        let color = item.tint.stroke();
        let (start_x, end_x) = (axis.x_of(*start), axis.x_of(*end));
        let middle = Point::new(start_x.midpoint(end_x), y);
        // A span does not extend beyond its times, or consecutive spans would seem to overlap.
        let mark = Rect::from_center(middle, (end_x - start_x).max(MARK_SIZE), MARK_SIZE);
        let foot = Rect::from_center(middle, 0.0, 0.0).moved_into(rect.inset(4.0, 0.0)).center();
        painter.pen().line(middle, foot, Style::stroke(color, 1.0));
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

#[cfg(test)]
mod tests {
    use super::*;

    /// Two messages arrive soon after each other, and the later one passes over the earlier one's event.
    #[test]
    fn label_leaves_the_path_of_an_arrow() {
        let label = |x| Rect::new(x, 59.0, 32.0, 32.0);
        let arrow = |from, to| [Point::new(from, 36.0), Point::new(to, 100.0)];
        let mut layout = Layout {
            lane_ys: vec![36.0, 100.0, 164.0],
            labels: vec![Vec::new(), vec![label(100.0), label(476.0), label(534.0)], Vec::new()],
            arrows: vec![arrow(316.0, 550.0), arrow(433.0, 492.0)],
        };
        assert!(layout.is_crossed(label(476.0)));
        layout.avoid_arrows(Rect::new(0.0, 0.0, 580.0, 0.0));
        assert!(!layout.labels[1].iter().any(|label| layout.is_crossed(*label)));
        assert_eq!(layout.labels[1][..2], [label(100.0), Rect { y: 109.0, ..label(476.0) }]);
    }
}
