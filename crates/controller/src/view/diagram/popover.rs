//! Chooses the position of the selection's popover.
//!
//! The popover is the menu of a selected node or message, its *subject*. It opens on one of the subject's four sides, and is
//! then pushed back inside the diagram if necessary, which may move it over the subject. In these functions, `at` is the
//! subject's centre, `clearance` is the result of [`clearance_around`], and `size` is the popover's width and height.

use faultscope_scene::{HitTarget, Layer, Point, Rect, Scene};

/// The gap between a node's edge and the popover, which clears its arc and selection brackets.
const NODE_GAP_PX: f64 = 30.0;

/// The gap between a message and the popover.
const MESSAGE_GAP_PX: f64 = 26.0;

/// The minimum distance from the diagram's edges.
const EDGE_MARGIN_PX: f64 = 8.0;

/// The cost of covering a square pixel of the subject's own marks. One of any other mark costs 1.
const SUBJECT_OVERLAP_COST: f64 = 4.0;

/// The cost of each pixel by which the popover is too close to its subject. It outweighs any usual overlap.
const SHORTFALL_COST: f64 = 10_000.0;

/// The popover's side relative to the selected item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PopoverSide {
    /// To its right.
    Right,
    /// To its left.
    Left,
    /// Below it.
    Below,
    /// Above it.
    Above,
}

const SIDES: [PopoverSide; 4] =
    [PopoverSide::Right, PopoverSide::Left, PopoverSide::Below, PopoverSide::Above];

/// Returns the horizontal and vertical distances to keep from a subject's centre.
pub fn clearance_around(scene: &Scene, subject: HitTarget) -> Point {
    let gap = if matches!(subject, HitTarget::Node(_)) { NODE_GAP_PX } else { MESSAGE_GAP_PX };
    let body = scene.body_of(subject).unwrap_or_default();
    Point::new(body.width / 2.0 + gap, body.height / 2.0 + gap)
}

/// Returns the popover's top-left corner for a side, clamped to the diagram.
pub fn corner(
    side: PopoverSide,
    at: Point,
    clearance: Point,
    (width, height): (f64, f64),
    scene: &Scene,
) -> Point {
    let (x, y) = match side {
        PopoverSide::Right => (at.x + clearance.x, at.y - height / 2.0),
        PopoverSide::Left => (at.x - clearance.x - width, at.y - height / 2.0),
        PopoverSide::Below => (at.x - width / 2.0, at.y + clearance.y),
        PopoverSide::Above => (at.x - width / 2.0, at.y - clearance.y - height),
    };
    let clamp = |position: f64, length: f64, extent: f64| {
        position.min(extent - EDGE_MARGIN_PX - length).max(EDGE_MARGIN_PX)
    };
    Point::new(clamp(x, width, scene.width), clamp(y, height, scene.height))
}

/// Returns whether the popover fits on a side without covering its subject.
pub fn fits(side: PopoverSide, at: Point, clearance: Point, size: (f64, f64), scene: &Scene) -> bool {
    let corner = corner(side, at, clearance, size, scene);
    let card = Rect::new(corner.x, corner.y, size.0, size.1);
    distance(card, at) + 1.0 >= clearance.x.min(clearance.y)
}

/// Returns the distance from a point to a rectangle, or 0 inside it.
fn distance(rect: Rect, at: Point) -> f64 {
    let nearest = Point::new(at.x.max(rect.x).min(rect.right()), at.y.max(rect.y).min(rect.bottom()));
    nearest.distance(at)
}

/// Returns the side that covers the least of other marks or, if none fits, the least of the subject.
pub fn best_side(
    scene: &Scene,
    subject: HitTarget,
    at: Point,
    clearance: Point,
    size: (f64, f64),
) -> PopoverSide {
    let cost = |side: PopoverSide| {
        let corner = corner(side, at, clearance, size, scene);
        let card = Rect::new(corner.x, corner.y, size.0, size.1);
        let covered: f64 = scene
            .marks()
            .filter(|mark| mark.layer >= Layer::Nodes && mark.style.is_visible())
            .map(|mark| {
                let weight = if mark.hit_target == subject { SUBJECT_OVERLAP_COST } else { 1.0 };
                weight * overlap_area(card, mark.bounds())
            })
            .sum();
        let shortfall = (clearance.x.min(clearance.y) - distance(card, at)).max(0.0);
        covered + shortfall * SHORTFALL_COST
    };
    let costs = SIDES.map(|side| (cost(side), side));
    costs
        .into_iter()
        .min_by(|(one, _), (other, _)| one.total_cmp(other))
        .map_or(PopoverSide::Right, |(_, side)| side)
}

fn overlap_area(a: Rect, b: Rect) -> f64 {
    let width = a.right().min(b.right()) - a.x.max(b.x);
    let height = a.bottom().min(b.bottom()) - a.y.max(b.y);
    width.max(0.0) * height.max(0.0)
}

#[cfg(test)]
mod tests {
    use faultscope_scene::{ColorToken, Style};

    use super::*;

    const CARD: (f64, f64) = (200.0, 180.0);

    fn node_at(at: Point) -> Scene {
        let mut scene = Scene::new(760.0, 520.0, "");
        scene.pen(Layer::Nodes, HitTarget::Node(1)).circle(at, 34.0, Style::fill(ColorToken::Sheet));
        scene
    }

    fn card_at(scene: &Scene, at: Point) -> Rect {
        let clearance = clearance_around(scene, HitTarget::Node(1));
        let side = best_side(scene, HitTarget::Node(1), at, clearance, CARD);
        let corner = corner(side, at, clearance, CARD, scene);
        Rect::new(corner.x, corner.y, CARD.0, CARD.1)
    }

    #[test]
    fn popover_avoids_subject_and_stays_in_bounds() {
        for x in (34..=726).step_by(20) {
            for y in (34..=486).step_by(20) {
                let at = Point::new(f64::from(x), f64::from(y));
                let scene = node_at(at);
                let card = card_at(&scene, at);
                assert!(distance(card, at) >= 34.0 + NODE_GAP_PX - 1.0, "{at:?}: {card:?}");
                assert!(scene.viewport().contains_rect(card), "{at:?}: {card:?}");
            }
        }
    }

    #[test]
    fn popover_picks_side_with_least_overlap() {
        let at = Point::new(380.0, 260.0);
        let mut scene = node_at(at);
        assert!(card_at(&scene, at).x > at.x, "should prefer the right side");
        scene.pen(Layer::Nodes, HitTarget::Node(2)).circle(
            Point::new(520.0, 260.0),
            34.0,
            Style::fill(ColorToken::Sheet),
        );
        assert!(card_at(&scene, at).right() < at.x, "should avoid the node on the right");
    }

    #[test]
    fn side_stops_fitting_near_edge() {
        let scene = node_at(Point::new(380.0, 260.0));
        let clearance = Point::new(64.0, 64.0);
        assert!(fits(PopoverSide::Right, Point::new(480.0, 260.0), clearance, CARD, &scene));
        assert!(!fits(PopoverSide::Right, Point::new(700.0, 260.0), clearance, CARD, &scene));
    }
}
