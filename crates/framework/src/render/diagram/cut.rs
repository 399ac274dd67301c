//! A *cut*: a line between the two sides of a partition, which is straight or has as few bends as possible, at most two.
//!
//! The side that will be shaded is the *inside*, and the other the *outside*. For each of [`DIRECTIONS`] directions, a
//! line is moved outwards until the whole inside is just behind it, and the *gap* from there to each outside node is
//! measured:
//!
//! ```text
//!  inside  |<-- gap -->|  outside
//!   n1  n2 |     :     | n3   n4       direction -->
//!               cut
//! ```
//!
//! If all gaps of a direction are wide enough, a straight cut can run through the middle of the narrowest. Otherwise, two
//! or three directions are combined into a bent cut, so that each outside node lies beyond at least one of its pieces.

use faultscope_scene::{Point, Rect, Segment, flatten, unit_vector};

use super::footprint::{Footprint, dot};

/// The number of directions that are tried. A multiple of four includes the horizontal and the vertical.
const DIRECTIONS: usize = 48;
/// The sharpest bend, as a number of steps between directions. It is a right angle.
const MAX_BEND: usize = DIRECTIONS / 4;
/// The number of outside footprints above which no bend is tried, which bounds the frame time.
const MAX_FOOTPRINTS_FOR_BEND: usize = 48;
/// The narrowest gap between the sides through which a cut can pass, in pixels.
const MIN_GAP_PX: f64 = 5.0;
/// The length of the shortest cut, in pixels.
const MIN_LENGTH_PX: f64 = 80.0;
/// The factor by which a slanting cut must be roomier than a level or upright one to be preferred.
const SLANT_PENALTY: f64 = 1.5;
/// The gap below which a straight cut gives way to a bent one with twice the room, in pixels.
const ROOMY_GAP_PX: f64 = 16.0;

/// The points whose dot product with `normal` is less than `offset`.
#[derive(Clone, Copy)]
struct HalfPlane {
    /// The unit vector from the inside to the outside.
    normal: Point,
    offset: f64,
}

impl HalfPlane {
    /// Returns the distance of `point` from the edge, in pixels. It is negative outside.
    fn depth(self, point: Point) -> f64 {
        self.offset - dot(point, self.normal)
    }

    /// Returns the part of a convex polygon that lies inside (the Sutherland-Hodgman algorithm).
    fn clip(self, corners: &[Point]) -> Vec<Point> {
        let mut clipped = Vec::new();
        for (index, &from) in corners.iter().enumerate() {
            let to = corners[(index + 1) % corners.len()];
            let from_depth = self.depth(from);
            let to_depth = self.depth(to);
            if from_depth > 0.0 {
                clipped.push(from);
            }
            if (from_depth > 0.0) != (to_depth > 0.0) {
                clipped.push(from.lerp(to, from_depth / (from_depth - to_depth)));
            }
        }
        clipped
    }
}

/// One direction in which the outside may lie.
struct Direction {
    /// The half-plane that just contains the inside.
    tangent: HalfPlane,
    /// The distance from it to each outside footprint, in pixels. It is negative if they overlap.
    gaps: Vec<f64>,
    is_slanting: bool,
}

impl Direction {
    /// Measures the gaps in the direction with this index, which is less than [`DIRECTIONS`].
    fn new(index: usize, inside: &[Footprint], outside: &[Footprint]) -> Self {
        let normal = unit_vector(index as f64 / DIRECTIONS as f64);
        let offset = inside.iter().map(|footprint| footprint.reach(normal)).fold(f64::NEG_INFINITY, f64::max);
        let near_edge = |footprint: &Footprint| -footprint.reach(normal * -1.0);
        let gaps = outside.iter().map(|footprint| near_edge(footprint) - offset).collect();
        Self {
            tangent: HalfPlane { normal, offset },
            gaps,
            is_slanting: !index.is_multiple_of(DIRECTIONS / 4),
        }
    }

    fn narrowest_gap(&self) -> f64 {
        self.gaps.iter().copied().fold(f64::INFINITY, f64::min)
    }

    /// Returns the narrowest gap that this direction has as one of the `pieces` of a bent cut. Each outside footprint
    /// counts only for the piece that has the widest gap to it. The result is infinite if none counts for this one.
    fn narrowest_gap_among(&self, pieces: &[&Self]) -> f64 {
        let mut narrowest = f64::INFINITY;
        for (footprint, &gap) in self.gaps.iter().enumerate() {
            if pieces.iter().all(|piece| gap >= piece.gaps[footprint]) {
                narrowest = narrowest.min(gap);
            }
        }
        narrowest
    }

    /// Returns how good a line through a gap of this width is.
    fn score(&self, gap: f64) -> f64 {
        if self.is_slanting { gap / SLANT_PENALTY } else { gap }
    }

    /// Returns the half-plane whose edge runs through the middle of a gap of this width.
    fn midway(&self, gap: f64) -> HalfPlane {
        HalfPlane { offset: self.tangent.offset + gap / 2.0, ..self.tangent }
    }
}

/// The part of a frame that lies within one to three half-planes.
pub(super) struct Cut {
    /// One for each straight piece of the line.
    half_planes: Vec<HalfPlane>,
    /// The corners of the convex polygon that is left of the frame.
    corners: Vec<Point>,
}

impl Cut {
    /// Returns the line through the middle of the widest gap between `inside` and `outside`, if there is one.
    pub(super) fn between(inside: &[Footprint], outside: &[Footprint], frame: Rect) -> Option<Self> {
        if inside.is_empty() || outside.is_empty() {
            return None;
        }
        let directions: Vec<Direction> =
            (0..DIRECTIONS).map(|index| Direction::new(index, inside, outside)).collect();
        let (straight, straight_gap) = match find_straight(&directions, frame) {
            Some((gap, cut)) => (Some(cut), gap),
            None => (None, 0.0),
        };
        if straight_gap >= ROOMY_GAP_PX || outside.len() > MAX_FOOTPRINTS_FOR_BEND {
            return straight;
        }
        // One bend must give twice the room of the straight cut. Two bends are the last resort.
        find_bent(with_one_bend(&directions), MIN_GAP_PX.max(2.0 * straight_gap), frame)
            .or(straight)
            .or_else(|| find_bent(with_two_bends(&directions), MIN_GAP_PX, frame))
    }

    /// Returns the part of `frame` within the half-planes, unless its border would not look like a cut. A row of nodes,
    /// for example, leaves room only for stubs.
    fn within(half_planes: Vec<HalfPlane>, frame: Rect) -> Option<Self> {
        let mut corners = frame.corners().to_vec();
        for half_plane in &half_planes {
            corners = half_plane.clip(&corners);
        }
        let cut = Self { half_planes, corners };
        let border = cut.border();
        let mut length = 0.0;
        flatten(&border, |from, to| length += from.distance(to));
        let pieces = border.iter().filter(|segment| matches!(segment, Segment::Move(_))).count();
        (pieces == 1 && length >= MIN_LENGTH_PX).then_some(cut)
    }

    pub(super) fn contains(&self, point: Point) -> bool {
        self.half_planes.iter().all(|half_plane| half_plane.depth(point) > 0.0)
    }

    /// Returns the corners of the inside.
    pub(super) fn corners(&self) -> &[Point] {
        &self.corners
    }

    /// Returns the line, from one edge of the frame to another.
    pub(super) fn border(&self) -> Vec<Segment> {
        let count = self.corners.len();
        // Starting after a side on the frame keeps the line in one piece where the indices wrap around.
        let Some(on_frame) = (0..count).find(|&index| !self.is_on_line(index)) else { return Vec::new() };
        let mut border = Vec::new();
        for index in on_frame + 1..on_frame + count {
            if !self.is_on_line(index) {
                continue;
            }
            let [from, to] = self.side(index);
            if !self.is_on_line(index - 1) {
                border.push(Segment::Move(from));
            }
            border.push(Segment::Line(to));
        }
        border
    }

    /// Returns the ends of a side of the polygon. The index wraps around.
    fn side(&self, index: usize) -> [Point; 2] {
        let count = self.corners.len();
        [self.corners[index % count], self.corners[(index + 1) % count]]
    }

    /// Returns whether a side of the polygon is a piece of the line, and not of the frame.
    fn is_on_line(&self, index: usize) -> bool {
        let ends = self.side(index);
        self.half_planes.iter().any(|half_plane| ends.iter().all(|&end| half_plane.depth(end).abs() < 1e-6))
    }
}

/// Returns the width of the best straight line's gap, in pixels, and that line.
fn find_straight(directions: &[Direction], frame: Rect) -> Option<(f64, Cut)> {
    let mut best = None;
    let mut best_score = 0.0;
    for direction in directions {
        let gap = direction.narrowest_gap();
        let score = direction.score(gap);
        if gap >= MIN_GAP_PX
            && score > best_score
            && let Some(cut) = Cut::within(vec![direction.midway(gap)], frame)
        {
            best = Some((gap, cut));
            best_score = score;
        }
    }
    best
}

/// Returns the directions of the lines with one bend, gentlest first.
fn with_one_bend(directions: &[Direction]) -> impl Iterator<Item = [&Direction; 2]> {
    (1..=MAX_BEND).flat_map(move |bend| {
        (0..DIRECTIONS).map(move |first| [first, first + bend].map(|index| &directions[index % DIRECTIONS]))
    })
}

/// Returns the directions of the lines with two equal bends, gentlest first.
fn with_two_bends(directions: &[Direction]) -> impl Iterator<Item = [&Direction; 3]> {
    (1..=MAX_BEND).flat_map(move |bend| {
        (0..DIRECTIONS).map(move |first| {
            [first, first + bend, first + 2 * bend].map(|index| &directions[index % DIRECTIONS])
        })
    })
}

/// Returns the best of the bent `lines` whose gaps are wider than `min_gap` pixels. Of equally good ones, it is the first.
fn find_bent<'a, const PIECES: usize>(
    lines: impl Iterator<Item = [&'a Direction; PIECES]>,
    min_gap: f64,
    frame: Rect,
) -> Option<Cut> {
    let mut best = None;
    let mut best_score = 0.0;
    for pieces in lines {
        let gaps = pieces.map(|piece| piece.narrowest_gap_among(&pieces));
        let narrowest = gaps.into_iter().fold(f64::INFINITY, f64::min);
        let score = pieces.iter().map(|piece| piece.score(narrowest)).sum();
        let has_needless_piece = gaps.contains(&f64::INFINITY);
        if narrowest <= min_gap || has_needless_piece || score <= best_score {
            continue;
        }
        let half_planes = pieces.iter().zip(gaps).map(|(piece, gap)| piece.midway(gap)).collect();
        if let Some(cut) = Cut::within(half_planes, frame) {
            best = Some(cut);
            best_score = score;
        }
    }
    best
}

#[cfg(test)]
mod tests {
    use super::*;

    const FRAME: Rect = Rect::new(0.0, 0.0, 400.0, 300.0);

    fn disc(x: f64, y: f64) -> Footprint {
        Footprint::new(Rect::from_center(Point::new(x, y), 40.0, 40.0), true)
    }

    #[test]
    fn cut_runs_midway_unless_the_sides_are_interleaved() {
        let [left, middle, right] = [100.0, 200.0, 300.0].map(|x| disc(x, 100.0));
        let cut = Cut::between(&[left], &[middle, right], FRAME).unwrap();
        let is_midway = |end: Point| (end.x - 150.0).abs() < 1e-6;
        assert!(
            matches!(cut.border()[..], [Segment::Move(from), Segment::Line(to)] if is_midway(from) && is_midway(to))
        );
        assert!(cut.contains(Point::new(100.0, 100.0)));
        assert!(Cut::between(&[disc(150.0, 100.0)], &[left, middle], FRAME).is_none());
        assert!(Cut::between(&[], &[left], FRAME).is_none());
    }

    #[test]
    fn cut_bends_once_where_no_straight_line_passes() {
        let cut =
            Cut::between(&[disc(100.0, 200.0)], &[disc(40.0, 100.0), disc(220.0, 260.0)], FRAME).unwrap();
        assert!(matches!(cut.border()[..], [Segment::Move(_), Segment::Line(_), Segment::Line(_)]));
        let places = [(100.0, 200.0), (40.0, 100.0), (220.0, 260.0)];
        assert_eq!(places.map(|(x, y)| cut.contains(Point::new(x, y))), [true, false, false]);
    }
}
