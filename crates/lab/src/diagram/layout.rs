//! The four layouts, each of which gives every node a rectangle: [`circle`] for equal peers, [`tiers`] for one
//! node that sends requests to several, [`flow`] for work that passes from left to right, and [`lanes`] for rows
//! on a shared axis. [`grid`] is the fallback for large clusters.

use faultscope_scene::{Anchor, Point, Rect, unit_vector};

/// The space for each node's labels in a [`circle`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum CircleLabels {
    /// No labels.
    None,
    /// Outside the circle on the left and right, with this width in pixels.
    Beside(f64),
    /// Above the upper nodes and below the others, with this height in pixels.
    Stacked(f64),
}

/// A node's place in a [`circle`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CircleSlot {
    /// The square for the disc and its timer arc.
    pub disc: Rect,
    /// The space for labels and data, which overlaps no other slot. It may be smaller than requested.
    pub label: Rect,
    /// The alignment that keeps text next to the disc.
    pub anchor: Anchor,
}

/// Places `count` discs of at most `max_diameter` on an ellipse, clockwise from the top.
pub fn circle(area: Rect, count: usize, max_diameter: f64, labels: CircleLabels) -> Vec<CircleSlot> {
    let inner = match labels {
        CircleLabels::None => area,
        CircleLabels::Beside(width) => area.inset(width, 0.0),
        CircleLabels::Stacked(height) => area.inset(8.0, height),
    };
    // A much wider or taller ellipse would no longer read as a circle.
    let inner = inner.centered(1.7 * inner.height, 1.3 * inner.width);
    let units: Vec<Point> = (0..count).map(|index| unit_vector(index as f64 / count as f64)).collect();
    let reach_x = units.iter().fold(0.5, |reach: f64, unit| reach.max(unit.x));
    let bottom = units.iter().fold(-1.0, |bottom: f64, unit| bottom.max(unit.y));
    let center_at = |diameter: f64, unit: Point| {
        let y = if count > 1 { (unit.y + 1.0) / (bottom + 1.0) } else { 0.5 };
        inner.inset(diameter / 2.0, diameter / 2.0).at(0.5 + (unit.x / reach_x).clamp(-1.0, 1.0) / 2.0, y)
    };
    let is_apart = |diameter: f64| {
        let apart = |pair: &[Point]| {
            center_at(diameter, pair[0]).distance(center_at(diameter, pair[1])) >= 1.2 * diameter
        };
        units.windows(2).all(apart)
    };
    let mut diameter = max_diameter.min(inner.width).min(inner.height);
    while diameter > 3.0 && !is_apart(diameter) {
        diameter *= 0.95;
    }
    let discs: Vec<Rect> =
        units.iter().map(|&unit| Rect::from_center(center_at(diameter, unit), diameter, diameter)).collect();
    let mut slots: Vec<CircleSlot> =
        discs.iter().zip(&units).map(|(&disc, &unit)| circle_slot(area, disc, unit, labels)).collect();
    if labels != CircleLabels::None {
        separate_labels(&mut slots, matches!(labels, CircleLabels::Beside(_)));
    }
    slots
}

fn circle_slot(area: Rect, disc: Rect, unit: Point, labels: CircleLabels) -> CircleSlot {
    const GAP: f64 = 6.0;
    let (label, anchor) = match labels {
        CircleLabels::None => (disc.centered(0.0, 0.0), Anchor::Middle),
        CircleLabels::Beside(width) => {
            let is_left = unit.x < -0.01;
            let x = if is_left { disc.x - width } else { disc.right() + GAP };
            let label = Rect::new(x, disc.center().y - 48.0, width - GAP, 96.0);
            (label.moved_into(area), if is_left { Anchor::End } else { Anchor::Start })
        }
        CircleLabels::Stacked(height) => {
            let y = if unit.y < -0.01 { disc.y - height } else { disc.bottom() };
            (Rect::new(disc.center().x - 65.0, y, 130.0, height).moved_into(area), Anchor::Middle)
        }
    };
    CircleSlot { disc, label, anchor }
}

/// Shrinks labels until they overlap neither discs nor each other.
fn separate_labels(slots: &mut [CircleSlot], is_beside: bool) {
    for one in 0..slots.len() {
        for other in (0..slots.len()).filter(|&other| other != one) {
            slots[one].label = largest_part_outside(slots[one].label, slots[other].disc);
        }
    }
    for one in 0..slots.len() {
        for other in 0..one {
            let (a, b) = (slots[one].label, slots[other].label);
            let Some(shared) = a.intersection(b).filter(|shared| shared.area() > 0.0) else { continue };
            // The first label gives up half of the shared part, and the second whatever still overlaps.
            let (half_width, half_height) = (shared.width / 2.0, shared.height / 2.0);
            let boundary = match is_beside || shared.height < shared.width.min(12.0) {
                true => b.translated(Point::new(0.0, half_height.copysign(b.center().y - a.center().y))),
                false => b.translated(Point::new(half_width.copysign(b.center().x - a.center().x), 0.0)),
            };
            slots[one].label = largest_part_outside(a, boundary);
            slots[other].label = largest_part_outside(b, slots[one].label.inflated(1.0));
        }
    }
}

/// Returns the largest rectangle within `rect` that is on one side of `obstacle`.
pub fn largest_part_outside(rect: Rect, obstacle: Rect) -> Rect {
    if !rect.intersects(obstacle) {
        return rect;
    }
    let [mut top, mut bottom, mut left, mut right] = [rect; 4];
    let parts = [
        top.take_top(obstacle.y - rect.y),
        bottom.take_bottom(rect.bottom() - obstacle.bottom()),
        left.take_left(obstacle.x - rect.x),
        right.take_right(rect.right() - obstacle.right()),
    ];
    parts.into_iter().fold(parts[0], |best, part| if part.area() > best.area() { part } else { best })
}

/// One row of [`tiers`] or one column of a [`flow`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Tier {
    /// The number of nodes.
    pub count: usize,
    /// The preferred width of each node, in pixels.
    pub width: f64,
    /// The preferred height of each node, in pixels.
    pub height: f64,
}

impl Tier {
    /// Creates a tier of `count` nodes with a preferred size.
    pub const fn new(count: usize, width: f64, height: f64) -> Self {
        Self { count, width, height }
    }
}

/// Places tiers from top to bottom, at least `min_gap` apart, which leaves space for messages. Nodes are spread
/// evenly across each tier, and shrink in proportion if space is short.
pub fn tiers(area: Rect, tiers: &[Tier], min_gap: f64) -> Vec<Vec<Rect>> {
    let used = || tiers.iter().filter(|tier| tier.count > 0);
    let (gaps, preferred) =
        (used().count().saturating_sub(1) as f64, used().map(|tier| tier.height).sum::<f64>());
    let min_gap = min_gap.min(area.height / (2.0 * gaps + 1.0));
    let scale = ((area.height - gaps * min_gap) / preferred.max(1.0)).min(1.0);
    let gap = ((area.height - scale * preferred) / gaps.max(1.0)).min(3.0 * min_gap);
    let mut rest = area.centered(area.width, scale * preferred + gaps * gap);
    let place = |tier: &Tier| {
        let row = rest.take_top(if tier.count > 0 { scale * tier.height } else { 0.0 });
        rest.take_top(if tier.count > 0 { gap } else { 0.0 });
        (0..tier.count)
            .map(|index| row.column(index, tier.count, 10.0).centered(tier.width, row.height))
            .collect()
    };
    tiers.iter().map(place).collect()
}

/// Places columns from left to right, as [`tiers`] places rows.
pub fn flow(area: Rect, columns: &[Tier], min_gap: f64) -> Vec<Vec<Rect>> {
    let transpose = |rect: Rect| Rect::new(rect.y, rect.x, rect.height, rect.width);
    let rows: Vec<Tier> = columns.iter().map(|tier| Tier::new(tier.count, tier.height, tier.width)).collect();
    let mut placed = tiers(transpose(area), &rows, min_gap);
    placed.iter_mut().flatten().for_each(|rect| *rect = transpose(*rect));
    placed
}

/// Places `count` full-width rows of at most `max_height`, `gap` apart and centred vertically. Split a row into
/// its node and its track with [`Rect::take_left`].
pub fn lanes(area: Rect, count: usize, max_height: f64, gap: f64) -> Vec<Rect> {
    let used = area.centered(area.width, count as f64 * (max_height + gap) - gap);
    (0..count).map(|index| used.row(index, count, gap)).collect()
}

/// Places `count` cells row by row, with about the given ratio of width to height.
pub fn grid(area: Rect, count: usize, aspect: f64, gap: f64) -> Vec<Rect> {
    let size = |columns: usize| {
        (area.width / columns as f64 / aspect).min(area.height / count.div_ceil(columns) as f64)
    };
    let columns =
        (1..=count).fold(1, |best, columns| if size(columns) > size(best) { columns } else { best });
    let cell = |index: usize| {
        area.row(index / columns, count.div_ceil(columns), gap).column(index % columns, columns, gap)
    };
    (0..count).map(cell).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const AREAS: [Rect; 3] = [
        Rect::new(12.0, 12.0, 836.0, 496.0),
        Rect::new(12.0, 12.0, 620.0, 296.0),
        Rect::new(5.0, 9.0, 320.0, 400.0),
    ];

    fn check_disjoint(area: Rect, rects: &[Rect]) {
        for (index, rect) in rects.iter().enumerate().filter(|(_, rect)| rect.area() > 0.0) {
            assert!(area.inflated(0.01).contains_rect(*rect), "{rect:?} leaves {area:?}");
            let shared = |other: &Rect| other.intersection(*rect).map_or(0.0, Rect::area);
            assert!(
                rects[..index].iter().all(|other| shared(other) < 0.01),
                "{rect:?} overlaps in {rects:?}"
            );
        }
    }

    #[test]
    fn circle_labels_overlap_nothing() {
        for (area, count) in AREAS.into_iter().flat_map(|area| (1..=12).map(move |count| (area, count))) {
            for labels in [CircleLabels::Beside(area.width / 4.0), CircleLabels::Stacked(36.0)] {
                let slots = circle(area, count, 90.0, labels);
                let mut rects: Vec<Rect> = slots.iter().map(|slot| slot.label).collect();
                // The corners of the squares around neighbouring discs may overlap.
                rects.extend(slots.iter().map(|slot| slot.disc.inflated(-0.1 * slot.disc.width)));
                check_disjoint(area, &rects);
            }
        }
    }

    #[test]
    fn rectangular_layouts_overlap_nothing() {
        for (area, count) in AREAS.into_iter().flat_map(|area| [0, 1, 3, 40].map(|count| (area, count))) {
            let levels =
                [Tier::new(1, 300.0, 120.0), Tier::new(count, 200.0, 200.0), Tier::new(2, 90.0, 90.0)];
            check_disjoint(area, &tiers(area, &levels, 50.0).concat());
            check_disjoint(area, &flow(area, &levels, 50.0).concat());
            check_disjoint(area, &lanes(area, count, 80.0, 12.0));
            check_disjoint(area, &grid(area, count, 2.0, 6.0));
        }
    }
}
