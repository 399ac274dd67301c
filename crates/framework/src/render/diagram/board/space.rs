//! Finds free places for cards and buttons.

use faultscope_core::NodeId;
use faultscope_lab::diagram::Diagram;
use faultscope_lab::interaction::HotspotKind;
use faultscope_scene::{Point, Rect};

/// The smallest distance between two cards or buttons, in pixels.
pub(super) const GAP: f64 = 4.0;
/// The distance within which a place is near to its wish, in pixels.
pub(super) const MAX_DISTANCE: f64 = 60.0;
/// The distance between the rows in which a place is sought, in pixels.
const ROW_PITCH: f64 = 3.0;

/// The areas that are in use.
#[derive(Clone)]
pub(super) struct Space {
    view: Rect,
    /// Discs, texts, data, controls, cards and buttons.
    taken: Vec<Rect>,
    /// The number of those areas that the lab has drawn.
    lab_count: usize,
    /// The other nodes, whose empty parts are the last resort.
    bodies: Vec<Rect>,
}

/// The place that a card or button would like.
#[derive(Clone, Copy)]
pub(super) struct Wish {
    /// The ideal bounds.
    pub(super) bounds: Rect,
    /// The unit vector along which a displacement counts only half, or zero.
    pub(super) along: Point,
}

impl Wish {
    /// Returns how far `place` is from the ideal, in pixels.
    pub(super) fn distance(self, place: Rect) -> f64 {
        let offset = place.center() - self.bounds.center();
        (offset - self.along * (0.5 * (offset.x * self.along.x + offset.y * self.along.y))).length()
    }
}

impl Space {
    pub(super) fn new(diagram: &Diagram<'_>, hidden: &[NodeId]) -> Self {
        let mut taken = Vec::from_iter(diagram.occupied.iter().map(|(rect, _)| rect.inflated(1.0)));
        // A hotspot would take the taps of a card on top of it.
        let hotspots = diagram.hotspots.iter();
        let hotspots = hotspots.filter(|it| matches!(it.kind, HotspotKind::Control | HotspotKind::Gesture));
        taken.extend(hotspots.map(|it| it.bounds));
        let mut bodies = Vec::new();
        for node in diagram.placements.iter().filter(|it| !hidden.contains(&it.id)) {
            let list = if node.is_round { &mut taken } else { &mut bodies };
            list.push(node.bounds.inflated(2.0));
        }
        Self { view: diagram.scene.viewport().inflated(-GAP), lab_count: taken.len(), taken, bodies }
    }

    /// Returns the free place that is nearest to the wish. It lies on a node only if no other is near.
    pub(super) fn find(&self, wish: Wish) -> Option<Rect> {
        self.nearest(wish, &self.bodies)
            .filter(|it| wish.distance(*it) <= MAX_DISTANCE)
            .or_else(|| self.nearest(wish, &[]))
    }

    /// Returns the nearest place that covers no card or button, whatever else it covers.
    pub(super) fn cover(&self, wish: Wish) -> Rect {
        let own = Self { taken: self.taken[self.lab_count..].to_vec(), ..self.clone() };
        own.nearest(wish, &[]).unwrap_or_else(|| self.ideal(wish))
    }

    /// Returns whether `place` lies on a node.
    pub(super) fn is_on_node(&self, place: Rect) -> bool {
        self.bodies.iter().any(|body| body.inflated(-1.0).intersects(place))
    }

    /// Returns the ideal place, moved into view, whether or not it is free.
    pub(super) fn ideal(&self, wish: Wish) -> Rect {
        wish.bounds.moved_into(self.view)
    }

    pub(super) fn take(&mut self, place: Rect) {
        self.taken.push(place.inflated(GAP));
    }

    /// Returns the nearest place that is not taken and covers none of `bodies`.
    ///
    /// Tries rows ever further above and below the wish. In each, the best place is the ideal one or touches an obstacle.
    pub(super) fn nearest(&self, wish: Wish, bodies: &[Rect]) -> Option<Rect> {
        let (ideal, view) = (self.ideal(wish), self.view.inflated(0.01));
        let (mut best, mut best_distance) = (None, f64::INFINITY);
        let mut obstacles: Vec<Rect> = Vec::new();
        for index in 1..(2.0 * view.height / ROW_PITCH) as u32 {
            let shift = f64::from(index / 2) * ROW_PITCH;
            if shift > 2.0 * best_distance {
                break;
            }
            let row = Rect { y: ideal.y + if index.is_multiple_of(2) { shift } else { -shift }, ..ideal };
            obstacles.clear();
            obstacles.extend(
                self.taken.iter().chain(bodies).filter(|it| it.y < row.bottom() && row.y < it.bottom()),
            );
            let beside = obstacles.iter().flat_map(|it| [it.x - row.width - 0.01, it.right() + 0.01]);
            for place in beside.chain([row.x]).map(|x| Rect { x, ..row }) {
                let distance = wish.distance(place);
                if distance < best_distance
                    && view.contains_rect(place)
                    && !obstacles.iter().any(|it| it.x < place.right() && place.x < it.right())
                {
                    (best, best_distance) = (Some(place), distance);
                }
            }
        }
        best
    }
}
