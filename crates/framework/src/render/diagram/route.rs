//! The path between two nodes, which their link and their messages follow.
//!
//! A lab may choose a route itself. Otherwise, two discs are joined by a straight line, and other nodes by the
//! [curve](curved) that passes behind the fewest others. A place on a route is given as a *fraction*: the parameter of
//! its Bézier curve, which is 0 at the sender and 1 at the receiver.

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_lab::diagram::{Diagram, NodePlacement};
use faultscope_scene::{Pen, Point, Rect, Segment, Style};
use faultscope_sim::InFlightMessage;

/// The node count above which routes ignore obstacles, to keep frames cheap.
const MAX_ROUTED_NODES: usize = 40;
/// The width of a tail where it meets its message, in pixels.
const TAIL_WIDTH: f64 = 9.0;
/// The distance from a node to the control points of a route to itself, in pixels.
const LOOP_REACH: f64 = 30.0;
/// The distance from its nodes to the control points of a detour, in pixels.
const DETOUR_REACH: f64 = 44.0;
/// The vertical gap between two nodes from which a vertical route is preferred, whatever the horizontal gap, in pixels.
const ROOMY_VERTICAL_GAP: f64 = 36.0;
/// The largest sideways shift of a straight route, as a share of the narrower node's width.
const MAX_STRAIGHT_SHIFT_SHARE: f64 = 0.28;
/// The largest sideways shift of a curved route, in pixels.
const MAX_CURVED_SHIFT: f64 = 8.0;
/// The height above which a box is taken to hold lanes, in pixels.
const TALL_BOX_HEIGHT: f64 = 250.0;

const UP: Point = Point::new(0.0, -1.0);
const RIGHT: Point = Point::new(1.0, 0.0);

/// A cubic Bézier curve from the edge of one node to the edge of another.
#[derive(Clone, Copy, Debug)]
pub(super) struct Route {
    /// The start, the two control points and the end.
    points: [Point; 4],
    pub(super) is_straight: bool,
    /// The bodies of the sender and the receiver.
    pub(super) ends: [Rect; 2],
}

impl Route {
    /// Returns the path that the lab has chosen for a message, or else the route between its nodes.
    pub(super) fn of_message(diagram: &Diagram<'_>, message: &InFlightMessage) -> Option<Self> {
        let Some(&(_, ends)) = diagram.message_paths.iter().find(|(id, _)| *id == message.id) else {
            return Self::between(diagram, message.from, message.to);
        };
        let points = line(ends[0], ends[1]);
        Some(Self { points, is_straight: true, ends: ends.map(|end| Rect::from_center(end, 8.0, 8.0)) })
    }

    /// Returns the route from one node to another, if both are drawn.
    pub(super) fn between(diagram: &Diagram<'_>, from: NodeId, to: NodeId) -> Option<Self> {
        let find = |id| {
            let index = diagram.placements.binary_search_by_key(&id, |placement| placement.id).ok()?;
            diagram.placements.get(index).copied()
        };
        // Unless the lab has a route for each direction, both get the same curve. It is therefore always planned from the node
        // with the lower id.
        let one = find(from.min(to))?;
        let other = find(from.max(to))?;
        let directed = |wanted| diagram.routes.iter().find(|(ends, _)| *ends == wanted);
        let chosen = directed((from, to)).or_else(|| directed((to, from)));
        let is_straight = chosen.is_none() && one.is_round && other.is_round && from != to;
        let mut points = match chosen {
            Some((_, points)) => *points,
            None if is_straight => straight(one, other),
            None => curved(diagram, one, other),
        };
        let mut ends = [one.bounds, other.bounds];
        if from > to {
            points.reverse();
            ends.reverse();
        }
        Some(Self { points, is_straight, ends })
    }

    /// Extends a route between close neighbours into both of them, so that it is `length` pixels long.
    pub(super) fn at_least(self, length: f64) -> Self {
        let [start, first, second, end] = self.points;
        if start.distance(first) + first.distance(second) + second.distance(end) >= length {
            return self;
        }
        let [from, to] = if self.span() > 1.0 { [start, end] } else { self.ends.map(Rect::center) };
        let middle = self.at(0.5);
        let half = from.direction(to) * (length / 2.0);
        Self { points: line(middle - half, middle + half), is_straight: true, ..self }
    }

    /// Moves the control points into `area` if the route leaves it. Moving only the points outside would make a corner.
    pub(super) fn within(self, area: Rect) -> Self {
        if (1..8).all(|eighths| area.contains(self.at(f64::from(eighths) / 8.0))) {
            return self;
        }
        Self { points: self.points.map(|point| moved_into(point, area)), is_straight: false, ..self }
    }

    /// Moves the route sideways by up to `offset` pixels, so that it is apart from that in the opposite direction.
    pub(super) fn lane(self, offset: f64) -> Self {
        let limit = if self.is_straight {
            MAX_STRAIGHT_SHIFT_SHARE * self.ends[0].width.min(self.ends[1].width)
        } else {
            MAX_CURVED_SHIFT
        };
        let shift = self.side() * offset.min(limit);
        Self { points: self.points.map(|point| point + shift), ..self }
    }

    /// Moves the middle of the route sideways by `distance` pixels.
    pub(super) fn bent(self, distance: f64) -> Self {
        let [start, first, second, end] = self.points;
        // The middle of a cubic curve moves three quarters as far as its two inner control points.
        let shift = self.side() * (distance / 0.75);
        Self {
            points: [start, first + shift, second + shift, end],
            is_straight: self.is_straight && distance == 0.0,
            ..self
        }
    }

    /// Returns the unit vector at a right angle to the line between the ends.
    pub(super) fn side(&self) -> Point {
        self.points[0].direction(self.points[3]).perpendicular()
    }

    /// Returns the point at a fraction of the route.
    pub(super) fn at(&self, fraction: f64) -> Point {
        blossom(self.points, [fraction; 3])
    }

    /// Returns the unit vector along the route at a fraction of it.
    pub(super) fn heading(&self, fraction: f64) -> Point {
        self.at(fraction - 0.01).direction(self.at(fraction + 0.01))
    }

    /// Returns the straight distance between the ends, in pixels.
    pub(super) fn span(&self) -> f64 {
        self.points[0].distance(self.points[3])
    }

    /// Draws the part between two fractions of the route.
    pub(super) fn draw(&self, pen: &mut Pen<'_>, Range { start, end }: Range<f64>, style: Style) {
        if self.is_straight {
            pen.line(self.at(start), self.at(end), style);
        } else {
            let first_control = blossom(self.points, [start, start, end]);
            let second_control = blossom(self.points, [start, end, end]);
            let curve = Segment::Cubic(first_control, second_control, self.at(end));
            pen.path(vec![Segment::Move(self.at(start)), curve], style);
        }
    }

    /// Fills a tail that widens from the start of the route to the fraction `end`.
    pub(super) fn draw_tail(&self, pen: &mut Pen<'_>, end: f64, style: Style) {
        // Returns a control point of the route up to `end`, moved to either edge of the tail. `share` is how far along
        // the tail it lies, and so how much of the full width the tail has there.
        let edges = |parameters: [f64; 3], share: f64| {
            let heading = self.heading(share * end);
            let middle = blossom(self.points, parameters);
            let half = heading.perpendicular() * (share * TAIL_WIDTH / 2.0);
            (middle + half, middle - half)
        };
        let start = self.points[0];
        let (head_out, head_back) = edges([end; 3], 1.0);
        if self.is_straight {
            pen.polyline(&[start, head_out, head_back], true, style);
            return;
        }
        // The outline runs out along one edge of the tail, and back along the other.
        let (first_out, first_back) = edges([0.0, 0.0, end], 1.0 / 3.0);
        let (second_out, second_back) = edges([0.0, end, end], 2.0 / 3.0);
        let outline = vec![
            Segment::Move(start),
            Segment::Cubic(first_out, second_out, head_out),
            Segment::Line(head_back),
            Segment::Cubic(second_back, first_back, start),
        ];
        pen.path(outline, style);
    }
}

/// Evaluates de Casteljau's algorithm with one parameter per level (Ramshaw 1987, "Blossoming").
///
/// The parameters `[t, t, t]` give the point of the curve at `t`. The part of the curve from `s` to `t` is itself a
/// cubic curve, whose control points are given by `[s, s, t]` and `[s, t, t]`.
fn blossom([a, b, c, d]: [Point; 4], [first, second, third]: [f64; 3]) -> Point {
    let ab = a.lerp(b, first);
    let bc = b.lerp(c, first);
    let cd = c.lerp(d, first);
    let abc = ab.lerp(bc, second);
    let bcd = bc.lerp(cd, second);
    abc.lerp(bcd, third)
}

/// Returns the straight line between the rims of two discs.
fn straight(one: NodePlacement, other: NodePlacement) -> [Point; 4] {
    let rim = |from: Rect, to: Rect| from.center().towards(to.center(), from.width / 2.0 + 1.0);
    line(rim(one.bounds, other.bounds), rim(other.bounds, one.bounds))
}

/// Returns a straight line as a cubic curve.
fn line(start: Point, end: Point) -> [Point; 4] {
    [start, start.lerp(end, 1.0 / 3.0), start.lerp(end, 2.0 / 3.0), end]
}

/// Returns the first of the [`candidate_curves`] that passes behind the fewest other nodes. The route from a node to
/// itself is a loop from its top to its right side.
fn curved(diagram: &Diagram<'_>, one: NodePlacement, other: NodePlacement) -> [Point; 4] {
    let ends = CurveEnds { one, other, view: diagram.scene.viewport().inset(7.0, 7.0) };
    if one.id == other.id {
        return ends.curve(UP, RIGHT, LOOP_REACH);
    }
    let mut best = straight(one, other);
    let mut least_hidden = usize::MAX;
    for points in candidate_curves(&ends).into_iter().flatten() {
        let hidden = hidden_samples(diagram, points, [one.id, other.id]);
        if hidden < least_hidden {
            best = points;
            least_hidden = hidden;
        }
        if hidden == 0 {
            break;
        }
    }
    best
}

/// The two nodes that a curve joins, and the area in which it must stay.
struct CurveEnds {
    one: NodePlacement,
    other: NodePlacement,
    view: Rect,
}

impl CurveEnds {
    /// Returns the curve between the sides of the nodes that face in these directions. Its control points lie `reach`
    /// pixels in front of those sides.
    fn curve(&self, side_of_one: Point, side_of_other: Point, reach: f64) -> [Point; 4] {
        let start = port(self.one, side_of_one, self.other.bounds.center());
        let end = port(self.other, side_of_other, self.one.bounds.center());
        let points = [start, start + side_of_one * reach, end + side_of_other * reach, end];
        points.map(|point| moved_into(point, self.view))
    }
}

/// Returns the curves that could join two nodes, the preferred one first: those between sides that face each other, if
/// there is a gap between them, and then a detour on either side.
fn candidate_curves(ends: &CurveEnds) -> [Option<[Point; 4]>; 4] {
    let from = ends.one.bounds;
    let to = ends.other.bounds;
    // A gap is negative if the nodes overlap on that axis.
    let gap_x = (to.x - from.right()).max(from.x - to.right());
    let gap_y = (to.y - from.bottom()).max(from.y - to.bottom());
    let offset = to.center() - from.center();
    let towards_x = Point::new(1.0_f64.copysign(offset.x), 0.0);
    let towards_y = Point::new(0.0, 1.0_f64.copysign(offset.y));
    let vertical = (gap_y > 0.0).then(|| ends.curve(towards_y, towards_y * -1.0, gap_y / 2.0));
    let horizontal = (gap_x > 0.0).then(|| ends.curve(towards_x, towards_x * -1.0, gap_x / 2.0));

    let side = if gap_y > gap_x { RIGHT } else { UP };
    let opposite_side = side * -1.0;
    let detour = Some(ends.curve(side, side, DETOUR_REACH));
    let opposite_detour = Some(ends.curve(opposite_side, opposite_side, DETOUR_REACH));
    if gap_y >= gap_x.min(ROOMY_VERTICAL_GAP) {
        [vertical, horizontal, detour, opposite_detour]
    } else {
        [horizontal, vertical, detour, opposite_detour]
    }
}

/// Returns the point of `area` that is nearest to `point`.
fn moved_into(point: Point, area: Rect) -> Point {
    Rect::from_center(point, 0.0, 0.0).moved_into(area).center()
}

/// Returns how many of nine points along a curve lie behind nodes other than its `ends`.
fn hidden_samples(diagram: &Diagram<'_>, points: [Point; 4], ends: [NodeId; 2]) -> usize {
    if diagram.placements.len() > MAX_ROUTED_NODES {
        return 0;
    }
    let is_hidden = |step: &u8| {
        let at = blossom(points, [f64::from(*step) / 10.0; 3]);
        diagram.placements.iter().any(|node| !ends.contains(&node.id) && node.bounds.contains(at))
    };
    (1..10).filter(is_hidden).count()
}

/// Returns the point on the side of a node that faces `direction`, shifted towards `target` so that the routes
/// of a box fan out.
fn port(placement: NodePlacement, direction: Point, target: Point) -> Point {
    let NodePlacement { bounds, is_round, has_roof, .. } = placement;
    let middle = bounds.at(0.5 + direction.x / 2.0, 0.5 + direction.y / 2.0);
    if is_round || (has_roof && direction.y < 0.0) {
        return middle;
    }
    // The shift grows with the target's offset, but stays below 35% of the side's length, and so clear of the corners.
    let shift = |offset: f64, length: f64| 0.35 * length * offset / (offset.abs() + 0.35 * length + 1.0);
    let offset = target - middle;
    if direction.x == 0.0 {
        middle + Point::new(shift(offset.x, bounds.width), 0.0)
    } else if bounds.height > TALL_BOX_HEIGHT && offset.y.abs() < bounds.height / 2.0 - 8.0 {
        // A box this tall holds lanes, so a route enters it level with the other node.
        middle + Point::new(0.0, offset.y)
    } else {
        middle + Point::new(0.0, shift(offset.y, bounds.height))
    }
}
