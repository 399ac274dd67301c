//! Finds free places for cards, envelopes and buttons.
//!
//! [`Space`] starts as a list of the rectangles that the lab has drawn on, and grows as the board takes places. A caller
//! states where it would like something to be, as a [`Wish`], and gets the [`nearest`] place that is free.

use faultscope_core::NodeId;
use faultscope_lab::diagram::{Diagram, NodePlacement};
use faultscope_lab::interaction::HotspotKind;
use faultscope_scene::{HitTarget, Mark, Point, Rect, Shape};

use super::arrow::Arrow;

/// The smallest distance between two cards or buttons, in pixels.
pub(super) const GAP: f64 = 4.0;
/// The distance within which a button or envelope clearly belongs to a node, in pixels.
pub(super) const REACH: f64 = 8.0;
/// The distance between the rows in which a place is sought, in pixels.
const ROW_PITCH: f64 = 3.0;

/// The areas that are in use.
#[derive(Clone)]
pub(super) struct Space {
    view: Rect,
    /// Discs, texts, data, controls, cards and buttons.
    pub(super) taken: Vec<Rect>,
    /// The number of those areas that the lab has drawn.
    lab_count: usize,
    /// The nodes. Only its own buttons and envelope may lie on an empty part of one.
    nodes: Vec<NodePlacement>,
    /// The edges of regions, such as a quorum.
    borders: Vec<Rect>,
    /// The cards and envelopes on arrows.
    messages: Vec<Rect>,
}

/// The preferred place of an envelope or button.
#[derive(Clone, Copy)]
pub(super) struct Wish {
    /// The ideal bounds.
    pub(super) bounds: Rect,
    /// The unit vector along which a displacement counts only half, or zero.
    pub(super) along: Point,
}

impl Wish {
    /// Returns how far `place` is from the ideal, in pixels.
    fn distance(self, place: Rect) -> f64 {
        let offset = place.center() - self.bounds.center();
        let distance_along = offset.x * self.along.x + offset.y * self.along.y;
        (offset - self.along * (0.5 * distance_along)).length()
    }
}

impl Space {
    /// Collects the areas that the lab has used. The `hidden` nodes take none.
    pub(super) fn new(diagram: &Diagram<'_>, hidden: &[NodeId]) -> Self {
        let mut taken: Vec<Rect> = diagram.occupied.iter().map(|(rect, _)| rect.inflated(1.0)).collect();
        // A hotspot would take the taps of a card on top of it.
        for hotspot in &diagram.hotspots {
            if matches!(hotspot.kind, HotspotKind::Control | HotspotKind::Gesture) {
                taken.push(hotspot.bounds);
            }
        }
        let nodes: Vec<NodePlacement> =
            diagram.placements.iter().copied().filter(|node| !hidden.contains(&node.id)).collect();
        let mut borders = Vec::new();
        for mark in diagram.scene.marks().filter(|mark| mark.style.is_visible()) {
            let bounds = mark.bounds();
            if is_content(mark, bounds, &nodes) {
                if !taken.iter().any(|area| area.contains_rect(bounds)) {
                    taken.push(bounds);
                }
            } else if is_region_outline(mark) {
                borders.extend(edges_of(bounds));
            }
        }
        for node in nodes.iter().filter(|node| node.is_round) {
            let disc = node.bounds.inflated(2.0);
            // These two form a cross that covers the disc, but not the corners of its bounds.
            taken.extend([disc.inset(0.14 * disc.width, 0.0), disc.inset(0.0, 0.14 * disc.height)]);
        }
        Self {
            view: diagram.scene.viewport().inflated(-GAP),
            lab_count: taken.len(),
            taken,
            nodes,
            borders,
            messages: Vec::new(),
        }
    }

    /// Returns whether `place` is in view and covers nothing.
    pub(super) fn is_free(&self, place: Rect) -> bool {
        self.view.contains_rect(place)
            && !self.nodes.iter().any(|node| !node.is_round && node.bounds.inflated(2.0).intersects(place))
            && !self.taken.iter().rev().chain(&self.borders).any(|area| area.intersects(place))
    }

    /// Returns whether `arrow` is in view, passes under its `own` cards and no others, and meets no node that the `direct` one avoids.
    pub(super) fn allows(&self, arrow: &Arrow, direct: &Arrow, own: &[Rect]) -> bool {
        let suits_card = |card: &Rect| {
            if own.contains(card) { arrow.carries(*card) } else { !arrow.crosses(card.inflated(GAP)) }
        };
        let suits_node = |node: &NodePlacement| {
            // The arrow may graze the edge of a node.
            let core = node.bounds.inflated(-0.15 * node.bounds.width.min(node.bounds.height));
            !arrow.crosses(core) || direct.crosses(core)
        };
        self.view.contains_rect(arrow.bounds)
            && self.messages.iter().all(suits_card)
            && self.nodes.iter().all(suits_node)
    }

    /// Returns the free place nearest to the wish that is within reach of `node` and of no other. It lies on a
    /// box only if it must, but may overlap the bounds of a round or roofed node, whose corners are empty.
    pub(super) fn beside(&self, node: &NodePlacement, wish: Wish) -> Option<Rect> {
        let Rect { width, height, .. } = node.bounds.inflated(REACH - 1.0);
        let area = Rect::from_center(
            node.bounds.center(),
            width + 2.0 * wish.bounds.width,
            height + 2.0 * wish.bounds.height,
        );
        let area = area.intersection(self.view)?;
        let mut obstacles = self.taken.clone();
        let other_nodes = self.nodes.iter().filter(|other| other.id != node.id);
        obstacles.extend(other_nodes.map(|other| other.bounds.inflated(REACH)));
        obstacles.retain(|obstacle| obstacle.intersects(area));
        let maybe_on_node = nearest(wish, area, &obstacles)?;
        if !node.is_round && !node.has_roof {
            obstacles.push(node.bounds.inflated(2.0));
        }
        nearest(wish, area, &obstacles).or(Some(maybe_on_node))
    }

    /// Returns the nearest free place or, in a picture that has none, [covers](Self::cover) a part of it.
    pub(super) fn anywhere(&self, wish: Wish) -> Rect {
        let mut obstacles = self.taken.clone();
        obstacles.extend(self.nodes.iter().map(|node| node.bounds));
        let free = nearest(wish, self.view, &obstacles).or_else(|| nearest(wish, self.view, &self.taken));
        free.unwrap_or_else(|| self.cover(wish))
    }

    /// Returns the nearest place that covers no card or button, whatever else it covers.
    pub(super) fn cover(&self, wish: Wish) -> Rect {
        nearest(wish, self.view, &self.taken[self.lab_count..]).unwrap_or_else(|| self.ideal(wish))
    }

    /// Returns the ideal place, moved into view, whether or not it is free.
    pub(super) fn ideal(&self, wish: Wish) -> Rect {
        wish.bounds.moved_into(self.view)
    }

    pub(super) fn take(&mut self, place: Rect) {
        self.taken.push(place.inflated(GAP));
    }

    /// Frees a place that was [taken](Self::take).
    pub(super) fn release(&mut self, place: Rect) {
        self.taken.retain(|area| *area != place.inflated(GAP));
    }

    /// Takes a place that later arrows must avoid too.
    pub(super) fn take_for_message(&mut self, place: Rect) {
        self.take(place);
        self.messages.push(place);
    }
}

/// Returns whether a mark with these `bounds` is a text, an icon or a datum, which nothing may cover.
fn is_content(mark: &Mark, bounds: Rect, nodes: &[NodePlacement]) -> bool {
    match mark.shape {
        Shape::Text(_) | Shape::Glyph { .. } => true,
        // A shape around a node is its body or a region.
        Shape::Rect { .. } | Shape::Circle { .. } => {
            !nodes.iter().any(|node| bounds.contains(node.bounds.center()))
        }
        _ => false,
    }
}

fn is_region_outline(mark: &Mark) -> bool {
    mark.hit_target == HitTarget::None
        && mark.style.stroke.is_some()
        && matches!(mark.shape, Shape::Rect { .. })
}

/// Returns a thin rectangle along each edge of `rect`.
fn edges_of(rect: Rect) -> [Rect; 4] {
    let [a, b, c, d] = rect.corners();
    [(a, b), (b, c), (c, d), (d, a)].map(|(from, to)| Rect::from_corners(from, to).inflated(0.5))
}

/// Returns the nearest place within `area` that covers none of `taken`.
///
/// Tries rows ever further above and below the wish. In each, the best place is the ideal one or touches an obstacle.
fn nearest(wish: Wish, area: Rect, taken: &[Rect]) -> Option<Rect> {
    let ideal = wish.bounds.moved_into(area);
    let view = area.inflated(0.01);
    let mut best = None;
    let mut best_distance = f64::INFINITY;
    let mut obstacles: Vec<Rect> = Vec::new();
    for index in 1..(2.0 * view.height / ROW_PITCH) as u32 {
        // The rows alternate: the ideal one, one below, one above, two below, and so on.
        let shift = f64::from(index / 2) * ROW_PITCH;
        // A displacement counts at least half, so no row from here on can be nearer.
        if shift > 2.0 * best_distance {
            break;
        }
        let row = Rect { y: ideal.y + if index.is_multiple_of(2) { shift } else { -shift }, ..ideal };
        obstacles.clear();
        obstacles.extend(taken.iter().filter(|rect| rect.y < row.bottom() && row.y < rect.bottom()));
        let beside = obstacles.iter().flat_map(|rect| [rect.x - row.width - 0.01, rect.right() + 0.01]);
        for place in beside.chain([row.x]).map(|x| Rect { x, ..row }) {
            let distance = wish.distance(place);
            if distance < best_distance
                && view.contains_rect(place)
                && !obstacles.iter().any(|rect| rect.x < place.right() && place.x < rect.right())
            {
                best = Some(place);
                best_distance = distance;
            }
        }
    }
    best
}
