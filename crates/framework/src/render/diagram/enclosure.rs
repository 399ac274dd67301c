//! The area around one side of a partition, for when no [cut](super::cut) can separate it from the other side.
//!
//! Take three nodes in a row, of which the outer two are cut off from the middle one. No line separates the sides, so
//! the area is a band around the outer nodes, with a hole for the middle one:
//!
//! ```text
//! +-------------------+
//! |       +---+       |
//! |  n1   |n2 |   n3  |
//! |       +---+       |
//! +-------------------+
//! ```
//!
//! Such a shape is hard to construct directly, so it is found numerically:
//!
//! 1. A [`Grid`] of sample points is laid over the enclosed nodes.
//! 2. Each sample gets a *depth*: its distance from the border, which is positive inside the area and negative outside.
//!    A sample is inside if it lies in the convex [`Hull`] of the enclosed nodes, and is not too close to any other node.
//! 3. The border is the line on which the depth is zero. [`Contour`] traces it.

mod contour;
mod grid;

use std::cell::RefCell;
use std::rc::Rc;

use faultscope_scene::{Point, Rect, Segment, unit_vector};

use self::contour::Contour;
use self::grid::Grid;
use super::footprint::{Footprint, dot};

/// The number of sides of the hull.
const HULL_SIDES: usize = 32;
/// The distance that the border keeps from the other side's nodes if there is room, in pixels.
const CLEARANCE: f64 = 10.0;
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

/// An area, which may have holes and several pieces.
pub(super) struct Enclosure {
    grid: Grid,
    /// The depth of each sample of the grid, in pixels. Far from the border, only its sign is exact. It is negative for
    /// the outermost samples.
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
        let extent = inside.iter().map(Footprint::bounds).reduce(Rect::union);
        let bounds =
            extent.and_then(|extent| extent.inflated(margin).intersection(frame)).unwrap_or_default();
        let grid = Grid::covering(bounds);
        let mut depths = Hull::around(inside, margin, bounds).depths_on(&grid);

        // A footprint that is further from a sample than this cannot affect the border.
        let max_distance = CLEARANCE + grid.pitch;
        let to_inside = grid.distances_to(inside, max_distance);
        let to_outside = grid.distances_to(outside, max_distance);
        for (sample, depth) in depths.iter_mut().enumerate() {
            // Where the sides are too close for the full clearance, this puts the border midway between them.
            let clearance = to_inside[sample].min(CLEARANCE);
            *depth = depth.min(to_outside[sample] - clearance);
        }
        Self { grid, depths }
    }

    pub(super) fn contains(&self, point: Point) -> bool {
        self.depths[self.grid.nearest_sample(point)] > 0.0
    }

    /// Returns the border as closed polylines. Those of holes run the other way round, so that it can be filled.
    pub(super) fn border(&self) -> Vec<Segment> {
        Contour { grid: &self.grid, depths: &self.depths }.trace()
    }
}

/// A convex polygon that approximates the convex hull of some footprints. Its sides face in evenly spaced directions.
struct Hull {
    sides: [HullSide; HULL_SIDES],
}

/// The line of the points whose dot product with `normal` is `offset`.
struct HullSide {
    /// The unit vector that points out of the hull.
    normal: Point,
    offset: f64,
}

impl Hull {
    /// Puts each side `margin` pixels beyond the furthest of `footprints` in its direction, but within `bounds`.
    fn around(footprints: &[Footprint], margin: f64, bounds: Rect) -> Self {
        let limit = Footprint::new(bounds, false);
        let sides = std::array::from_fn(|index| {
            let normal = unit_vector(index as f64 / HULL_SIDES as f64);
            let furthest =
                footprints.iter().map(|footprint| footprint.reach(normal)).fold(f64::MIN, f64::max);
            HullSide { normal, offset: (furthest + margin).min(limit.reach(normal)) }
        });
        Self { sides }
    }

    /// Returns the distance from `point` to the nearest side, in pixels. It is negative outside the hull.
    fn depth_at(&self, point: Point) -> f64 {
        self.sides.iter().map(|side| side.offset - dot(point, side.normal)).fold(f64::MAX, f64::min)
    }

    /// Returns the depth of each sample in the hull. Far from the hull's edge, only its sign is exact.
    fn depths_on(&self, grid: &Grid) -> Vec<f64> {
        let mut depths = Vec::with_capacity(grid.sample_count());
        let mut depth = 0.0_f64;
        for sample in 0..grid.sample_count() {
            let is_far_from_edge = depth.abs() > 3.0 * grid.pitch;
            let starts_row = sample.is_multiple_of(grid.columns);
            if is_far_from_edge && !starts_row {
                // Measuring is costly. The edge can be at most one pitch nearer than it was to the previous sample,
                // so assume that it is, and measure again once it may be close.
                depth -= grid.pitch.copysign(depth);
            } else {
                depth = self.depth_at(grid.point(sample));
            }
            depths.push(depth);
        }
        depths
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
