//! The outline around one side of a partition whose nodes no straight line separates from the others.
//!
//! Groups of nodes that lie apart are joined by corridors along their links, so that a side is always one shape.

use faultscope_lab::diagram::{Diagram, NodePlacement};
use faultscope_scene::{Pen, Point, Rect, Segment, Style, edge_distance};

use super::route::Route;

/// The largest number of groups that are joined, which bounds the frame time.
const MAX_JOINED_GROUPS: usize = 12;
/// The radius of a corner, in pixels.
const CORNER: f64 = 10.0;
/// The smallest and the largest distance from the middle of a corridor to its sides, in pixels.
const HALF_WIDTHS: (f64, f64) = (6.0, 18.0);
/// The number of straight pieces of a corridor.
const CORRIDOR_PIECES: u8 = 8;
/// The distance between the points at which an edge is tested, in pixels.
const SAMPLE_PITCH: f64 = 3.0;

/// The union of some rectangles and of the corridors between them.
pub(super) struct Enclosure {
    /// The rectangle around each group of nodes, and across the gaps between adjacent groups.
    pub(super) groups: Vec<Rect>,
    corridors: Vec<Corridor>,
    view: Rect,
}

struct Corridor {
    /// The points along its middle.
    spine: Vec<Point>,
    half_width: f64,
}

impl Enclosure {
    /// Encloses the nodes of `side`, and their panels where those overlap no other node.
    pub(super) fn around(diagram: &Diagram<'_>, side: &[NodePlacement]) -> Self {
        let view = diagram.scene.viewport().inset(2.0, 2.0);
        let outsiders = diagram.placements.iter().filter(|placement| !side.contains(placement));
        let outsiders: Vec<Rect> = outsiders.map(|outsider| outsider.bounds).collect();
        let is_crowded = |rect: Rect| outsiders.iter().any(|outsider| outsider.intersects(rect));
        let (mut groups, mut corridors): (Vec<Rect>, _) = (Vec::new(), Vec::new());
        for (index, body) in side.iter().enumerate() {
            let panels = diagram.panels.iter().filter(|(_, owner)| *owner == body.id);
            let with_panels = panels.fold(body.bounds, |bounds, (panel, _)| bounds.union(*panel));
            let enclosed = if is_crowded(with_panels) { body.bounds } else { with_panels };
            let outline = enclosed.inflated(5.0).intersection(view).unwrap_or(body.bounds);
            let can_merge = |known: &&mut Rect| {
                let merged = known.union(outline);
                merged.area() < 2.0 * (known.area() + outline.area()) && !is_crowded(merged)
            };
            if let Some(known) = groups.iter_mut().find(can_merge) {
                *known = known.union(outline);
            } else {
                let bridge =
                    groups.iter().find_map(|known| bridge(*known, outline).filter(|it| !is_crowded(*it)));
                if bridge.is_none() && groups.len() < MAX_JOINED_GROUPS {
                    corridors.extend(Corridor::best(diagram, body, &side[..index], &outsiders));
                }
                groups.push(outline);
                groups.extend(bridge);
            }
        }
        Self { groups, corridors, view }
    }

    pub(super) fn contains(&self, point: Point) -> bool {
        self.depths(point).any(|depth| depth >= 0.0)
    }

    /// Returns how far `point` lies within each group and then each corridor, in pixels. It is negative outside.
    fn depths(&self, point: Point) -> impl Iterator<Item = f64> {
        let in_groups =
            self.groups.iter().map(move |group| -distance_to(group.inflated(-CORNER), point) + CORNER);
        in_groups
            .chain(self.corridors.iter().map(move |corridor| corridor.half_width - corridor.distance(point)))
    }

    pub(super) fn draw(&self, pen: &mut Pen<'_>, style: Style) {
        if self.groups.len() == 1 || self.groups.len() > MAX_JOINED_GROUPS {
            for group in &self.groups {
                pen.rect(*group, CORNER, style);
            }
            return;
        }
        let mut segments = Vec::new();
        for (part, group) in self.groups.iter().enumerate() {
            self.trace(&mut segments, part, &rounded_outline(*group));
        }
        for (part, corridor) in (self.groups.len()..).zip(&self.corridors) {
            self.trace(&mut segments, part, &corridor.side(1.0, self.view));
            self.trace(&mut segments, part, &corridor.side(-1.0, self.view));
        }
        pen.path(segments, style);
    }

    /// Adds the pieces of a polyline, which bounds the part with the given index, that lie within no other part.
    fn trace(&self, segments: &mut Vec<Segment>, part: usize, points: &[Point]) {
        // Where the edges of two parts coincide, only the first is drawn.
        let covers =
            |(other, depth): (usize, f64)| other != part && depth > if other < part { -0.5 } else { 0.5 };
        let mut is_drawing = false;
        for (from, to) in points.iter().zip(&points[1..]) {
            let samples = (from.distance(*to) / SAMPLE_PITCH) as u32 + 1;
            let at = |sample: u32| from.lerp(*to, f64::from(sample) / f64::from(samples));
            for sample in 0..=samples {
                let is_visible = !self.depths(at(sample)).enumerate().any(covers);
                match (is_drawing, is_visible) {
                    (false, true) => segments.push(Segment::Move(at(sample))),
                    (true, false) => segments.push(Segment::Line(at(sample))),
                    (true, true) if sample == samples => segments.push(Segment::Line(*to)),
                    _ => {}
                }
                is_drawing = is_visible;
            }
        }
    }
}

impl Corridor {
    /// Returns the shortest corridor from `body` to one of `others`, preferring those that touch no outsider.
    fn best(
        diagram: &Diagram<'_>,
        body: &NodePlacement,
        others: &[NodePlacement],
        outsiders: &[Rect],
    ) -> Option<Self> {
        let mut best = ((true, f64::INFINITY), None);
        for other in others.iter().rev().take(MAX_JOINED_GROUPS) {
            let Some(route) = Route::between(diagram, body.id, other.id) else { continue };
            let mut spine = vec![body.bounds.center()];
            spine.extend(
                (0..=CORRIDOR_PIECES).map(|piece| route.at(f64::from(piece) / f64::from(CORRIDOR_PIECES))),
            );
            spine.push(other.bounds.center());
            let mut room = [body.bounds, other.bounds]
                .iter()
                .fold(HALF_WIDTHS.1, |room, end| room.min(end.width.min(end.height) / 2.0));
            for point in &spine {
                room = outsiders.iter().fold(room, |room, outsider| room.min(distance_to(*outsider, *point)));
            }
            let cost = (room < HALF_WIDTHS.0, route.span());
            if cost < best.0 {
                best = (cost, Some(Self { spine, half_width: room.max(HALF_WIDTHS.0) }));
            }
        }
        best.1
    }

    /// Returns the distance from the middle of the corridor to `point`.
    fn distance(&self, point: Point) -> f64 {
        let pieces = self.spine.iter().zip(&self.spine[1..]);
        pieces.fold(f64::INFINITY, |nearest, (from, to)| nearest.min(edge_distance(*from, *to, point)))
    }

    /// Returns the points along the side of the corridor that `sign`, 1 or -1, selects, kept within `view`.
    fn side(&self, sign: f64, view: Rect) -> Vec<Point> {
        let last = self.spine.len() - 1;
        let beside = |index: usize| {
            let direction = self.spine[index.saturating_sub(1)].direction(self.spine[(index + 1).min(last)]);
            nearest_point(view, self.spine[index] + direction.perpendicular() * (sign * self.half_width))
        };
        (0..=last).map(beside).collect()
    }
}

/// Returns the rectangle that fills the gap between two adjacent rectangles and overlaps their corners.
fn bridge(one: Rect, other: Rect) -> Option<Rect> {
    const MAX_GAP: f64 = 20.0;
    const REACH: f64 = MAX_GAP + 2.0 * CORNER;
    let across = |x: f64, y: f64| {
        let grown =
            |rect: Rect| Rect::from_center(rect.center(), rect.width + 2.0 * x, rect.height + 2.0 * y);
        grown(one)
            .intersection(grown(other))?
            .intersection(one.union(other))
            .filter(|it| it.width.min(it.height) >= REACH)
    };
    across(REACH, 0.0).or_else(|| across(0.0, REACH)).filter(|_| one.inflated(MAX_GAP).intersects(other))
}

/// Returns the distance from a rectangle to `point`, or 0 within it.
fn distance_to(rect: Rect, point: Point) -> f64 {
    point.distance(nearest_point(rect, point))
}

fn nearest_point(rect: Rect, point: Point) -> Point {
    Point::new(point.x.max(rect.x).min(rect.right()), point.y.max(rect.y).min(rect.bottom()))
}

/// Returns a closed polyline that follows a rectangle with rounded corners, clockwise from its left side.
fn rounded_outline(rect: Rect) -> Vec<Point> {
    let inner = rect.inflated(-CORNER);
    let mut points = Vec::new();
    for (x, y, turn) in [(0.0, 0.0, 0.75), (1.0, 0.0, 0.0), (1.0, 1.0, 0.25), (0.0, 1.0, 0.5)] {
        points.extend((0..=3).map(|third| inner.at(x, y).polar(CORNER, turn + f64::from(third) / 12.0)));
    }
    points.push(points[0]);
    points
}
