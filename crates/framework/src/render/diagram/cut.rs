//! A straight line between the two sides of a partition.

use faultscope_scene::{Point, Rect, unit_vector};

use super::enclosure::{Footprint, dot};

/// The number of directions that are tried. A multiple of four includes the horizontal and the vertical.
const DIRECTIONS: u8 = 72;
/// The narrowest gap between the sides through which a cut can pass, in pixels.
const MIN_GAP_PX: f64 = 5.0;
/// The factor by which a slanting cut must be roomier than a level or upright one to be preferred.
const SLANT_PENALTY: f64 = 1.5;

/// The points within `frame` whose dot product with `normal` is less than `offset`.
pub(super) struct Cut {
    /// The unit vector from the inside to the outside.
    normal: Point,
    offset: f64,
    frame: Rect,
}

impl Cut {
    /// Returns the line through the middle of the widest gap between `inside` and `outside`, if there is one.
    pub(super) fn between(inside: &[Footprint], outside: &[Footprint], frame: Rect) -> Option<Self> {
        let reach = |side: &[Footprint], normal| side.iter().map(|it| it.reach(normal)).reduce(f64::max);
        let mut best: Option<(f64, Self)> = None;
        for direction in 0..DIRECTIONS {
            let normal = unit_vector(f64::from(direction) / f64::from(DIRECTIONS));
            let near = reach(inside, normal)?;
            let far = -reach(outside, normal * -1.0)?;
            let is_slanting = !direction.is_multiple_of(DIRECTIONS / 4);
            let score = if is_slanting { (far - near) / SLANT_PENALTY } else { far - near };
            if far - near >= MIN_GAP_PX && best.as_ref().is_none_or(|(best_score, _)| score > *best_score) {
                best = Some((score, Self { normal, offset: near.midpoint(far), frame }));
            }
        }
        best.map(|(_, cut)| cut).filter(|cut| cut.ends().len() == 2)
    }

    pub(super) fn contains(&self, point: Point) -> bool {
        self.depth(point) > 0.0
    }

    /// Returns the points at which the line meets the frame.
    pub(super) fn ends(&self) -> Vec<Point> {
        self.edges().filter_map(|(from, to)| self.crossing(from, to)).collect()
    }

    /// Returns the corners of the inside.
    pub(super) fn corners(&self) -> Vec<Point> {
        let mut corners = Vec::new();
        for (from, to) in self.edges() {
            if self.contains(from) {
                corners.push(from);
            }
            corners.extend(self.crossing(from, to));
        }
        corners
    }

    fn depth(&self, point: Point) -> f64 {
        self.offset - dot(point, self.normal)
    }

    fn edges(&self) -> impl Iterator<Item = (Point, Point)> {
        let corners = self.frame.corners();
        (0..4).map(move |side| (corners[side], corners[(side + 1) % 4]))
    }

    fn crossing(&self, from: Point, to: Point) -> Option<Point> {
        (self.contains(from) != self.contains(to))
            .then(|| from.lerp(to, self.depth(from) / (self.depth(from) - self.depth(to))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cut_runs_midway_unless_the_sides_are_interleaved() {
        let disc = |x| Footprint::new(Rect::from_center(Point::new(x, 100.0), 40.0, 40.0), true);
        let frame = Rect::new(0.0, 0.0, 400.0, 200.0);
        let cut = Cut::between(&[disc(100.0)], &[disc(200.0), disc(300.0)], frame).unwrap();
        assert!(cut.ends().iter().all(|end| (end.x - 150.0).abs() < 1e-6), "{:?}", cut.ends());
        assert!(cut.contains(Point::new(100.0, 100.0)));
        assert!(Cut::between(&[disc(200.0)], &[disc(100.0), disc(300.0)], frame).is_none());
        assert!(Cut::between(&[], &[disc(100.0)], frame).is_none());
    }
}
