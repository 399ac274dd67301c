//! The dotted arrow on which the messages of one link wait.
//!
//! The *direct* arrow follows the link's route, a little to one side, so that the arrow in the opposite direction has
//! room. The layout may bend it to make room for cards. For tests against rectangles, it is approximated by a polyline.

use faultscope_core::NodeId;
use faultscope_lab::diagram::{Diagram, NodePlacement};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Scene, Style};

use crate::render::diagram::halos::touches;
use crate::render::diagram::route::Route;

/// The distance of an arrow from the middle of its link, in pixels, if the nodes are large discs.
const LANE_OFFSET: f64 = 22.0;
/// The length and width of the head, in pixels.
const HEAD_SIZE: f32 = 9.0;
/// The least distance by which an arrow passes inside the edge of its card, in pixels.
pub(super) const MIN_INSET: f64 = 10.0;
/// The number of straight pieces by which an arrow is approximated.
const PIECES: usize = 12;

/// A route without the ends that a crown, a caption or a button would hide.
#[derive(Clone, Copy, Debug)]
pub(super) struct Arrow {
    route: Route,
    /// The fraction of the route at which the arrow starts.
    start: f64,
    /// The fraction of the route at which it ends.
    end: f64,
    /// The polyline from its start to its head.
    points: [Point; PIECES + 1],
    pub(super) bounds: Rect,
    /// The distance of its middle from that of the direct arrow, in pixels.
    pub(super) bend: f64,
}

impl Arrow {
    /// Returns the direct arrow from one node to another, if both are drawn and it would not seem to end at a third.
    pub(super) fn of(diagram: &Diagram<'_>, (from, to): (NodeId, NodeId)) -> Option<Self> {
        let arrow = Self::along(diagram, Route::between(diagram, from, to)?.lane(LANE_OFFSET))?;
        let is_third_box = |node: &NodePlacement| {
            let is_box = !node.is_round && !node.has_roof;
            is_box && node.id != from && node.id != to && !diagram.source.hidden_nodes.contains(&node.id)
        };
        let enters_third_box = diagram
            .placements
            .iter()
            .any(|node| is_third_box(node) && arrow.enters(node.bounds.inflated(-4.0)));
        if enters_third_box { None } else { Some(arrow) }
    }

    /// Returns whether any part of the whole route lies in `rect`.
    fn enters(&self, rect: Rect) -> bool {
        sample_fractions().any(|fraction| rect.contains(self.route.at(fraction)))
    }

    /// Returns the arrow whose middle lies `distance` pixels further to its [side](Self::side).
    pub(super) fn bent(&self, diagram: &Diagram<'_>, distance: f64) -> Option<Self> {
        Some(Self { bend: self.bend + distance, ..Self::along(diagram, self.route.bent(distance))? })
    }

    /// Returns the arrow from the first to the last point of `route` that no text or chip covers.
    fn along(diagram: &Diagram<'_>, route: Route) -> Option<Self> {
        let is_clear =
            |&fraction: &f64| diagram.is_uncovered(Rect::from_center(route.at(fraction), 6.0, 6.0));
        let mut clear = sample_fractions().filter(is_clear);
        let start = clear.next()?;
        let end = clear.next_back()?;
        let points: [Point; PIECES + 1] =
            std::array::from_fn(|index| route.at(start + (end - start) * index as f64 / PIECES as f64));
        let bounds = points.iter().map(|&at| Rect::from_center(at, 1.0, 1.0)).reduce(Rect::union)?;
        Some(Self { route, start, end, points, bounds, bend: 0.0 })
    }

    /// Returns the point at a fraction of the whole route.
    pub(super) fn at(&self, fraction: f64) -> Point {
        self.route.at(fraction.max(self.start).min(self.end))
    }

    /// Returns the unit vector that points away from the opposite arrow.
    pub(super) fn side(&self) -> Point {
        self.route.side()
    }

    pub(super) fn crosses(&self, rect: Rect) -> bool {
        self.bounds.intersects(rect) && self.points.windows(2).any(|ends| touches(ends[0], ends[1], rect))
    }

    /// Returns whether the arrow passes well inside `card`, which hides neither its start nor its head.
    pub(super) fn carries(&self, card: Rect) -> bool {
        !card.contains(self.points[0])
            && !card.inflated(f64::from(HEAD_SIZE) - 1.0).contains(self.points[PIECES])
            && self.crosses(card.inflated(1.0 - MIN_INSET))
    }

    pub(super) fn draw(&self, scene: &mut Scene, (from, to): (NodeId, NodeId), color: ColorToken) {
        let mut pen = scene.pen(Layer::Links, HitTarget::Link(from.code(), to.code()));
        self.route.draw(&mut pen, self.start..self.end, Style::stroke(color, 1.6).dashed(1.5, 5.0).rounded());
        pen.arrowhead(self.points[PIECES - 1], self.points[PIECES], HEAD_SIZE, HEAD_SIZE, Style::fill(color));
    }
}

/// Returns the fractions at which a route is tested for obstacles.
fn sample_fractions() -> impl DoubleEndedIterator<Item = f64> {
    (1..40).map(|step| f64::from(step) / 40.0)
}
