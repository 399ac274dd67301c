//! The space that a node or a panel takes, as a rounded rectangle. The border of a partition has to avoid it.

use faultscope_scene::{Point, Rect};

/// The radius of the corners of a footprint that is not round, in pixels.
const CORNER_RADIUS: f64 = 8.0;

/// The space that a node or a panel takes: all points within `radius` pixels of `core`.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Footprint {
    core: Rect,
    radius: f64,
}

impl Footprint {
    /// Creates the footprint that fills `bounds`. If it `is_round`, it is a disc, or has semicircular ends.
    pub(super) fn new(bounds: Rect, is_round: bool) -> Self {
        let max_radius = bounds.width.min(bounds.height) / 2.0;
        let radius = if is_round { max_radius } else { max_radius.min(CORNER_RADIUS) };
        Self { core: bounds.inflated(-radius), radius }
    }

    pub(super) fn bounds(&self) -> Rect {
        self.core.inflated(self.radius)
    }

    /// Returns the distance to `point`, in pixels. It is negative inside, down to `-radius`.
    pub(super) fn distance(&self, point: Point) -> f64 {
        let Self { core, radius } = *self;
        let nearest =
            Point::new(point.x.max(core.x).min(core.right()), point.y.max(core.y).min(core.bottom()));
        point.distance(nearest) - radius
    }

    /// Returns how far the footprint extends in the direction of the unit vector `normal`: the largest dot product of
    /// `normal` with one of its points. For `(1, 0)`, that is the x coordinate of its right edge.
    pub(super) fn reach(&self, normal: Point) -> f64 {
        let far_end = |component: f64| if component > 0.0 { 1.0 } else { 0.0 };
        let corner = self.core.at(far_end(normal.x), far_end(normal.y));
        dot(corner, normal) + self.radius
    }
}

/// Returns the dot product of two vectors.
pub(super) fn dot(a: Point, b: Point) -> f64 {
    a.x * b.x + a.y * b.y
}
