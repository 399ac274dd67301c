//! Bounding boxes and point distances of marks, used by hit tests and layout checks.

use crate::icon::ICON_BOX;
use crate::{ArcSweep, Mark, Point, Rect, Segment, Shape, Style, arc_sweep};

impl Mark {
    /// Returns the bounding box, including the stroke but not the halo.
    #[must_use]
    pub fn bounds(&self) -> Rect {
        self.shape.bounds().inflated(self.half_stroke())
    }

    /// Returns the distance in pixels from `point` to the painted area, or 0 inside it.
    #[must_use]
    pub fn distance(&self, point: Point) -> f64 {
        (shape_distance(&self.shape, &self.style, point) - self.half_stroke()).max(0.0)
    }

    /// Returns how far the stroke extends beyond the shape. Text is never stroked.
    fn half_stroke(&self) -> f64 {
        match self.shape {
            Shape::Text(_) => 0.0,
            _ => self.style.stroke_width() / 2.0,
        }
    }
}

impl Shape {
    /// Returns the bounding box, ignoring any stroke.
    #[must_use]
    pub fn bounds(&self) -> Rect {
        match self {
            Self::Circle { center, radius } | Self::Diamond { center, radius } => {
                Rect::from_center(*center, 2.0 * radius, 2.0 * radius)
            }
            Self::Arc { center, radius, start, sweep } => arc_bounds(*center, *radius, *start, *sweep),
            Self::Rect { rect, .. } => *rect,
            Self::Line { from, to } => Rect::from_corners(*from, *to),
            Self::Arrowhead { tip, direction, length, width } => {
                points_bounds(&Self::arrowhead_corners(*tip, *direction, *length, *width))
            }
            Self::Path(segments) => path_bounds(segments),
            Self::Text(text) => text.bounds(),
            Self::Glyph { at, size, .. } => glyph_box(*at, *size),
        }
    }
}

/// Returns the bounding box of an arc's endpoints and the axis extremes that it passes.
fn arc_bounds(center: Point, radius: f64, start: f64, sweep: f64) -> Rect {
    let sweep = match arc_sweep(sweep) {
        ArcSweep::Nothing => return Rect::from_center(center, 0.0, 0.0),
        ArcSweep::Whole => return Rect::from_center(center, 2.0 * radius, 2.0 * radius),
        ArcSweep::Part(sweep) => sweep,
    };
    let mut bounds = Rect::from_corners(center.polar(radius, start), center.polar(radius, start + sweep));
    for quarter in 0..4 {
        let turn = f64::from(quarter) / 4.0;
        let offset = turn - start;
        if offset - offset.floor() <= sweep {
            let extreme = center.polar(radius, turn);
            bounds = bounds.union(Rect::from_corners(extreme, extreme));
        }
    }
    bounds
}

fn points_bounds(points: &[Point]) -> Rect {
    let boxes = points.iter().map(|point| Rect::from_corners(*point, *point));
    boxes.reduce(Rect::union).unwrap_or_default()
}

fn path_bounds(segments: &[Segment]) -> Rect {
    let mut bounds: Option<Rect> = None;
    flatten(segments, |from, to| {
        let edge = Rect::from_corners(from, to);
        bounds = Some(bounds.map_or(edge, |bounds| bounds.union(edge)));
    });
    bounds.unwrap_or_default()
}

/// Returns the area that an icon occupies, which is smaller than its nominal box.
fn glyph_box(at: Point, size: f64) -> Rect {
    const OCCUPIED_SIZE: f64 = 13.0;
    Rect::from_center(at, size * OCCUPIED_SIZE / ICON_BOX, size * OCCUPIED_SIZE / ICON_BOX)
}

/// Returns the distance to a shape, ignoring the stroke, or 0 inside a solid shape.
fn shape_distance(shape: &Shape, style: &Style, point: Point) -> f64 {
    let solid = style.is_solid();
    match shape {
        Shape::Circle { center, radius } => {
            let outside = point.distance(*center) - radius;
            if solid { outside.max(0.0) } else { outside.abs() }
        }
        Shape::Diamond { center, radius } => {
            polygon_distance(&Shape::diamond_corners(*center, *radius), solid, point)
        }
        Shape::Arc { center, radius, start, sweep } => arc_distance(*center, *radius, *start, *sweep, point),
        Shape::Rect { rect, .. } => polygon_distance(&rect.corners(), solid, point),
        Shape::Line { from, to } => edge_distance(*from, *to, point),
        Shape::Arrowhead { tip, direction, length, width } => {
            polygon_distance(&Shape::arrowhead_corners(*tip, *direction, *length, *width), true, point)
        }
        Shape::Path(segments) => path_distance(segments, solid, point),
        Shape::Text(text) => polygon_distance(&text.bounds().corners(), true, point),
        Shape::Glyph { at, size, .. } => polygon_distance(&glyph_box(*at, *size).corners(), true, point),
    }
}

fn arc_distance(center: Point, radius: f64, start: f64, sweep: f64, point: Point) -> f64 {
    let to_edge = (point.distance(center) - radius).abs();
    match arc_sweep(sweep) {
        ArcSweep::Nothing => f64::INFINITY,
        ArcSweep::Whole => to_edge,
        ArcSweep::Part(sweep) => {
            let offset = center.turn_to(point) - start;
            if offset - offset.floor() <= sweep {
                to_edge
            } else {
                let ends = [center.polar(radius, start), center.polar(radius, start + sweep)];
                point.distance(ends[0]).min(point.distance(ends[1]))
            }
        }
    }
}

fn polygon_distance(corners: &[Point], solid: bool, point: Point) -> f64 {
    let mut outline = OutlineDistance::new(point);
    let after = corners.iter().skip(1).chain(corners.first());
    for (from, to) in corners.iter().zip(after) {
        outline.add_edge(*from, *to);
    }
    outline.distance(solid)
}

/// Returns the distance to a path. Filling implicitly closes an open path, so the hit test does too.
fn path_distance(segments: &[Segment], solid: bool, point: Point) -> f64 {
    let mut outline = OutlineDistance::new(point);
    let (mut start, mut last) = (None, None);
    flatten(segments, |from, to| {
        if last != Some(from) {
            outline.close_subpath(last, start);
            start = Some(from);
        }
        last = Some(to);
        outline.add_edge(from, to);
    });
    outline.close_subpath(last, start);
    outline.distance(solid)
}

/// Accumulates a point's distance to an outline and the outline's winding number around it.
struct OutlineDistance {
    point: Point,
    edge_distance: f64,
    winding: i32,
}

impl OutlineDistance {
    fn new(point: Point) -> Self {
        Self { point, edge_distance: f64::INFINITY, winding: 0 }
    }

    fn add_edge(&mut self, from: Point, to: Point) {
        self.edge_distance = self.edge_distance.min(edge_distance(from, to, self.point));
        self.winding += crossing(from, to, self.point);
    }

    /// Adds the implicit closing edge, which bounds the interior but is not painted.
    fn close_subpath(&mut self, end: Option<Point>, start: Option<Point>) {
        if let (Some(end), Some(start)) = (end, start) {
            self.winding += crossing(end, start, self.point);
        }
    }

    fn distance(&self, solid: bool) -> f64 {
        if solid && self.winding != 0 { 0.0 } else { self.edge_distance }
    }
}

/// Returns 1 if the edge crosses the ray to the right of `point` downwards, -1 if upwards, and 0 otherwise.
fn crossing(from: Point, to: Point, point: Point) -> i32 {
    let side = (to.x - from.x) * (point.y - from.y) - (to.y - from.y) * (point.x - from.x);
    if from.y <= point.y && to.y > point.y && side > 0.0 {
        1
    } else if from.y > point.y && to.y <= point.y && side < 0.0 {
        -1
    } else {
        0
    }
}

/// Returns the distance in pixels from `point` to the straight edge between `from` and `to`.
#[must_use]
pub fn edge_distance(from: Point, to: Point, point: Point) -> f64 {
    let (vector, to_point) = (to - from, point - from);
    let length_squared = vector.x * vector.x + vector.y * vector.y;
    let fraction = if length_squared > 0.0 {
        (to_point.x * vector.x + to_point.y * vector.y) / length_squared
    } else {
        0.0
    };
    point.distance(from.lerp(to, fraction.clamp(0.0, 1.0)))
}

/// Calls `edge` for each edge of a path, approximating each curve with eight lines.
pub fn flatten(segments: &[Segment], mut edge: impl FnMut(Point, Point)) {
    let (mut start, mut at) = (Point::default(), Point::default());
    for segment in segments {
        match *segment {
            Segment::Move(to) => {
                start = to;
                at = to;
            }
            Segment::Line(to) => {
                edge(at, to);
                at = to;
            }
            Segment::Cubic(first, second, to) => {
                let begin = at;
                for step in 1..=8 {
                    let next = eval_cubic([begin, first, second, to], f64::from(step) / 8.0);
                    edge(at, next);
                    at = next;
                }
            }
            Segment::Close => {
                edge(at, start);
                at = start;
            }
        }
    }
}

/// Evaluates a cubic Bézier curve with De Casteljau's algorithm.
fn eval_cubic([a, b, c, d]: [Point; 4], t: f64) -> Point {
    let (ab, bc, cd) = (a.lerp(b, t), b.lerp(c, t), c.lerp(d, t));
    ab.lerp(bc, t).lerp(bc.lerp(cd, t), t)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ColorToken, HitTarget, Layer};

    fn mark(shape: Shape, style: Style) -> Mark {
        Mark {
            shape,
            style,
            hit_target: HitTarget::None,
            layer: Layer::Nodes,
            identity: crate::Identity::default(),
            groups: 0,
        }
    }

    fn check_distance(shape: Shape, style: Style, point: (f64, f64), expected: f64) {
        let actual = mark(shape.clone(), style).distance(Point::new(point.0, point.1));
        assert!((actual - expected).abs() < 1e-9, "{shape:?} at {point:?}: {actual}, not {expected}");
    }

    #[test]
    fn only_filled_circle_has_an_interior() {
        let circle = Shape::Circle { center: Point::new(0.0, 0.0), radius: 10.0 };
        check_distance(circle.clone(), Style::fill(ColorToken::Ink), (3.0, 0.0), 0.0);
        check_distance(circle.clone(), Style::fill(ColorToken::Ink), (0.0, 15.0), 5.0);
        check_distance(circle.clone(), Style::stroke(ColorToken::Ink, 2.0), (3.0, 0.0), 6.0);
        check_distance(circle, Style::stroke(ColorToken::Ink, 2.0), (10.5, 0.0), 0.0);
    }

    #[test]
    fn arc_distance_respects_sweep() {
        let arc = Shape::Arc { center: Point::default(), radius: 10.0, start: 0.0, sweep: 0.25 };
        let style = Style::stroke(ColorToken::Ink, 0.0);
        let half = 0.5_f64.sqrt() * 12.0;
        check_distance(arc.clone(), style, (half, -half), 2.0);
        check_distance(arc.clone(), style, (-10.0, 0.0), 200.0_f64.sqrt());
        let bounds = mark(arc, style).bounds();
        assert_eq!(bounds, Rect::new(0.0, -10.0, 10.0, 10.0));
    }

    #[test]
    fn arc_bounds_include_axis_extremes() {
        let arc = Shape::Arc { center: Point::default(), radius: 10.0, start: 0.9, sweep: 0.5 };
        let bounds = mark(arc, Style::stroke(ColorToken::Ink, 2.0)).bounds();
        assert!((bounds.y - -11.0).abs() < 1e-9 && (bounds.right() - 11.0).abs() < 1e-9);
        assert!(bounds.bottom() < 10.0);
    }

    #[test]
    fn filled_open_path_has_an_interior() {
        let corner = |x, y| Point::new(x, y);
        let open = Shape::Path(vec![
            Segment::Move(corner(0.0, 0.0)),
            Segment::Line(corner(10.0, 0.0)),
            Segment::Line(corner(10.0, 10.0)),
            Segment::Line(corner(0.0, 10.0)),
        ]);
        check_distance(open.clone(), Style::fill(ColorToken::Ink), (2.0, 5.0), 0.0);
        check_distance(open.clone(), Style::stroke(ColorToken::Ink, 0.0), (2.0, 5.0), 5.0);
        check_distance(open.clone(), Style::fill(ColorToken::Ink), (13.0, 14.0), 5.0);
        assert_eq!(mark(open, Style::fill(ColorToken::Ink)).bounds(), Rect::new(0.0, 0.0, 10.0, 10.0));
    }

    #[test]
    fn curve_bounds_exclude_control_points() {
        let path = Shape::Path(vec![
            Segment::Move(Point::new(0.0, 0.0)),
            Segment::Cubic(Point::new(0.0, 40.0), Point::new(10.0, 40.0), Point::new(10.0, 0.0)),
        ]);
        let bounds = mark(path, Style::fill(ColorToken::Ink)).bounds();
        assert_eq!((bounds.height, bounds.width), (30.0, 10.0));
    }

    #[test]
    fn lines_and_diamonds_measure_to_their_edges() {
        let line = Shape::Line { from: Point::default(), to: Point::new(10.0, 0.0) };
        check_distance(line.clone(), Style::stroke(ColorToken::Ink, 2.0), (5.0, 5.0), 4.0);
        check_distance(line, Style::stroke(ColorToken::Ink, 0.0), (13.0, 4.0), 5.0);
        let diamond = Shape::Diamond { center: Point::default(), radius: 7.0 };
        check_distance(diamond.clone(), Style::fill(ColorToken::Ink), (3.0, 3.0), 0.0);
        check_distance(diamond, Style::fill(ColorToken::Ink), (0.0, 10.0), 3.0);
    }

    #[test]
    fn empty_shapes_are_infinitely_far() {
        let arc = Shape::Arc { center: Point::default(), radius: 10.0, start: 0.0, sweep: 0.0 };
        assert_eq!(
            mark(arc, Style::stroke(ColorToken::Ink, 2.0)).distance(Point::new(0.0, -10.0)),
            f64::INFINITY
        );
        assert_eq!(
            mark(Shape::Path(vec![]), Style::fill(ColorToken::Ink)).distance(Point::default()),
            f64::INFINITY
        );
    }
}
