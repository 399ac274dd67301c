//! The area around one side of a partition that no [cut](super::cut) can separate from the other.
//!
//! It is the convex hull of that side's nodes and panels, without the surroundings of all others. Where the two sides are
//! close, its border runs midway between them. The area is sampled on a grid, and its border is traced by marching squares.

use std::cell::RefCell;
use std::rc::Rc;

use faultscope_scene::{Point, Rect, Segment, edge_distance, unit_vector};

use super::footprint::{Footprint, dot};

/// The number of sides of the hull.
const HULL_SIDES: u8 = 32;
/// The distance that the border keeps from the other side if there is room, in pixels.
const CLEARANCE: f64 = 10.0;
/// The smallest distance between two samples, in pixels.
const MIN_PITCH: f64 = 4.0;
/// The number of samples beyond which they lie further apart, which bounds the frame time.
const MAX_SAMPLES: f64 = 8_000.0;
/// The distance from a straight line within which a point of the border is left out, in pixels.
const TOLERANCE: f64 = 0.15;
/// The number of areas that are kept for later frames.
const CACHE_SIZE: usize = 6;

thread_local! {
    /// The latest areas, the newest first.
    static CACHE: RefCell<Vec<(CacheKey, Rc<Enclosure>)>> = const { RefCell::new(Vec::new()) };
}

/// The arguments of [`Enclosure::new`].
#[derive(PartialEq)]
struct CacheKey {
    inside: Vec<Footprint>,
    outside: Vec<Footprint>,
    margin: f64,
    frame: Rect,
}

/// A side of a sample within an area, beyond which the next sample lies outside.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Edge {
    /// The index of the sample.
    sample: usize,
    /// The side, numbered clockwise from [`LEFT`].
    side: usize,
}

/// The first of a sample's four sides.
const LEFT: usize = 0;

/// An area, which may have holes and several pieces.
pub(super) struct Enclosure {
    origin: Point,
    /// The distance between two samples, in pixels.
    pitch: f64,
    columns: usize,
    /// How far each sample lies within the area, in pixels, row by row. Only its sign is exact far from the border. The
    /// outermost samples are negative.
    depths: Vec<f64>,
}

impl Enclosure {
    /// Like [`Enclosure::new`], but reuses the area of a recent frame, because sampling is costly.
    pub(super) fn cached(
        inside: Vec<Footprint>,
        outside: Vec<Footprint>,
        margin: f64,
        frame: Rect,
    ) -> Rc<Self> {
        let key = CacheKey { inside, outside, margin, frame };
        CACHE.with_borrow_mut(|cache| {
            if let Some((_, area)) = cache.iter().find(|(known, _)| *known == key) {
                return Rc::clone(area);
            }
            let area = Rc::new(Self::new(&key.inside, &key.outside, margin, frame));
            cache.insert(0, (key, Rc::clone(&area)));
            cache.truncate(CACHE_SIZE);
            area
        })
    }

    /// Encloses `inside` with a `margin` in pixels, but nothing of `outside` or beyond `frame`.
    fn new(inside: &[Footprint], outside: &[Footprint], margin: f64, frame: Rect) -> Self {
        let bounds = inside.iter().map(Footprint::bounds).reduce(Rect::union);
        let bounds = bounds.and_then(|it| it.inflated(margin).intersection(frame)).unwrap_or_default();
        let pitch = (bounds.area() / MAX_SAMPLES).sqrt().max(MIN_PITCH);
        let [columns, rows] = [bounds.width, bounds.height].map(|length| (length / pitch) as usize + 3);
        let origin = bounds.inflated(pitch / 2.0).at(0.0, 0.0);
        let mut area = Self { origin, pitch, columns, depths: vec![0.0; columns * rows] };
        let mut hull = Vec::new();
        for side in 0..HULL_SIDES {
            let normal = unit_vector(f64::from(side) / f64::from(HULL_SIDES));
            let reach = inside.iter().map(|it| it.reach(normal)).fold(f64::MIN, f64::max);
            let max_reach = Footprint::new(bounds, false).reach(normal);
            hull.push((normal, (reach + margin).min(max_reach)));
        }
        let to_inside = area.distances(inside);
        let to_outside = area.distances(outside);
        let mut in_hull = 0.0_f64;
        for (index, (own, other)) in to_inside.into_iter().zip(to_outside).enumerate() {
            // The depth changes by at most one pitch from sample to sample, so most need not be measured.
            in_hull = if in_hull.abs() > 3.0 * pitch && !index.is_multiple_of(columns) {
                in_hull - pitch.copysign(in_hull)
            } else {
                let at = area.point(index);
                hull.iter().map(|&(normal, reach)| reach - dot(at, normal)).fold(f64::MAX, f64::min)
            };
            area.depths[index] = in_hull.min(other - own.min(CLEARANCE));
        }
        area
    }

    fn point(&self, index: usize) -> Point {
        self.origin + Point::new((index % self.columns) as f64, (index / self.columns) as f64) * self.pitch
    }

    /// Returns the column and row of the sample that is nearest to `point`.
    fn cell(&self, point: Point) -> (usize, usize) {
        let nearest = |offset: f64, count: usize| ((offset / self.pitch + 0.5) as usize).min(count - 1);
        let offset = point - self.origin;
        (nearest(offset.x, self.columns), nearest(offset.y, self.depths.len() / self.columns))
    }

    /// Returns the distance from each sample to the nearest footprint, in pixels, up to one that cannot affect the border.
    fn distances(&self, footprints: &[Footprint]) -> Vec<f64> {
        let limit = CLEARANCE + self.pitch;
        let mut distances = vec![limit; self.depths.len()];
        for footprint in footprints {
            let near = footprint.bounds().inflated(limit);
            let (left, top) = self.cell(near.at(0.0, 0.0));
            let (right, bottom) = self.cell(near.at(1.0, 1.0));
            for row in top..=bottom {
                for column in left..=right {
                    let index = row * self.columns + column;
                    distances[index] = distances[index].min(footprint.distance(self.point(index)));
                }
            }
        }
        distances
    }

    pub(super) fn contains(&self, point: Point) -> bool {
        let (column, row) = self.cell(point);
        self.depths[row * self.columns + column] > 0.0
    }

    /// Returns the border as closed polylines. Those of holes run the other way round, so that it can be filled.
    pub(super) fn border(&self) -> Vec<Segment> {
        let mut segments = Vec::new();
        // Every loop of the border includes the left side of some sample, so only those are recorded.
        let mut is_traced = vec![false; self.depths.len()];
        for sample in 1..self.depths.len() {
            if is_traced[sample] || !self.is_inside(sample) || self.is_inside(sample - 1) {
                continue;
            }
            let start = Edge { sample, side: LEFT };
            let mut corner = self.crossing(start);
            let mut edge = self.next_edge(start);
            segments.push(Segment::Move(corner));
            while edge != start {
                if edge.side == LEFT {
                    is_traced[edge.sample] = true;
                }
                let at = self.crossing(edge);
                edge = self.next_edge(edge);
                if edge_distance(corner, self.crossing(edge), at) > TOLERANCE {
                    corner = at;
                    segments.push(Segment::Line(at));
                }
            }
            segments.push(Segment::Close);
        }
        segments
    }

    fn is_inside(&self, sample: usize) -> bool {
        self.depths[sample] > 0.0
    }

    fn neighbor(&self, sample: usize, side: usize) -> usize {
        [sample - 1, sample - self.columns, sample + 1, sample + self.columns][side]
    }

    /// Returns the point between the two samples of `edge` at which the depth is zero.
    fn crossing(&self, edge: Edge) -> Point {
        let outer = self.neighbor(edge.sample, edge.side);
        let depth = self.depths[edge.sample];
        self.point(edge.sample).lerp(self.point(outer), depth / (depth - self.depths[outer]))
    }

    /// Follows the border clockwise. It turns right, goes straight on, or turns left.
    fn next_edge(&self, Edge { sample, side }: Edge) -> Edge {
        let next_side = (side + 1) % 4;
        let ahead = self.neighbor(sample, next_side);
        if !self.is_inside(ahead) {
            return Edge { sample, side: next_side };
        }
        let diagonal = self.neighbor(ahead, side);
        if self.is_inside(diagonal) {
            Edge { sample: diagonal, side: (side + 3) % 4 }
        } else {
            Edge { sample: ahead, side }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn node_between_the_members_of_a_side_is_a_hole() {
        let centers = [100.0, 200.0, 300.0].map(|x| Point::new(x, 100.0));
        let [left, middle, right] = centers.map(|at| Footprint::new(Rect::from_center(at, 40.0, 40.0), true));
        let frame = Rect::new(0.0, 0.0, 400.0, 200.0);
        let area = Enclosure::new(&[left, right], &[middle], 18.0, frame);
        assert_eq!(centers.map(|at| area.contains(at)), [true, false, true]);
        assert_eq!(area.border().iter().filter(|it| matches!(it, Segment::Close)).count(), 2);
        assert_eq!(Enclosure::new(&[], &[middle], 18.0, frame).border(), []);
    }
}
