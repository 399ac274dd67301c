//! Hit testing for mouse and touch input.

use crate::{HitTarget, Mark, Point, Scene};

impl Scene {
    /// Returns the best hit target within `tolerance` pixels of `point`.
    ///
    /// The nearest mark wins, and the topmost one breaks ties. Nodes, messages, parts and keys always beat
    /// links, and beat a partition unless it is nearer by half the tolerance. Use a tolerance of 22 for touch
    /// (a 44-pixel target) and 6 for a mouse.
    #[must_use]
    pub fn hit_test(&self, point: Point, tolerance: f64) -> Option<HitTarget> {
        let mut best: Option<(HitRank, HitTarget)> = None;
        for mark in self.marks().rev().filter(|mark| mark.hit_target != HitTarget::None) {
            let Some(cost) = cost(mark, point, tolerance) else { continue };
            if best.is_none_or(|(best_cost, _)| cost < best_cost) {
                best = Some((cost, mark.hit_target));
            }
        }
        best.map(|(_, hit_target)| hit_target)
    }
}

/// A candidate's sort key: whether it is a link, then its distance in pixels plus any penalty. The lowest wins.
type HitRank = (bool, f64);

/// Returns the mark's rank, or `None` if it is too far away.
fn cost(mark: &Mark, point: Point, tolerance: f64) -> Option<HitRank> {
    let distance = mark.distance(point);
    let cost = match mark.hit_target {
        HitTarget::Link(..) => (true, distance),
        HitTarget::Partition(_) => (false, distance + tolerance / 2.0),
        _ => (false, distance),
    };
    (distance <= tolerance).then_some(cost)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ColorToken, Layer, Style};

    const TOUCH_TOLERANCE: f64 = 22.0;

    /// Builds two linked nodes 200 px apart, with a message and a partition between them.
    fn link_scene() -> Scene {
        let mut scene = Scene::new(300.0, 100.0, "a link");
        let (left, right) = (Point::new(50.0, 50.0), Point::new(250.0, 50.0));
        scene.pen(Layer::Links, HitTarget::Link(1, 2)).line(
            left,
            right,
            Style::stroke(ColorToken::Link, 1.0),
        );
        scene.pen(Layer::Partitions, HitTarget::Partition(1)).line(
            Point::new(190.0, 0.0),
            Point::new(190.0, 100.0),
            Style::stroke(ColorToken::Danger, 2.0),
        );
        scene.pen(Layer::Messages, HitTarget::Message(7)).dot(Point::new(120.0, 50.0), 1, false);
        for (node, at) in [(1, left), (2, right)] {
            scene.pen(Layer::Nodes, HitTarget::Node(node)).circle(
                at,
                34.0,
                Style::fill(ColorToken::Epoch(1)),
            );
        }
        scene
    }

    fn check_hit(x: f64, y: f64, tolerance: f64, expected: Option<HitTarget>) {
        assert_eq!(
            link_scene().hit_test(Point::new(x, y), tolerance),
            expected,
            "at {x}, {y} with tolerance {tolerance}"
        );
    }

    #[test]
    fn nearest_node_or_message_beats_link() {
        check_hit(50.0, 50.0, TOUCH_TOLERANCE, Some(HitTarget::Node(1)));
        check_hit(120.0, 52.0, TOUCH_TOLERANCE, Some(HitTarget::Message(7)));
        check_hit(140.0, 50.0, TOUCH_TOLERANCE, Some(HitTarget::Message(7)));
        check_hit(87.0, 50.0, TOUCH_TOLERANCE, Some(HitTarget::Node(1)));
        check_hit(110.0, 50.0, TOUCH_TOLERANCE, Some(HitTarget::Message(7)));
    }

    #[test]
    fn links_and_partitions_are_hit_when_nothing_else_is_near() {
        check_hit(155.0, 53.0, 6.0, Some(HitTarget::Link(1, 2)));
        check_hit(190.0, 50.0, TOUCH_TOLERANCE, Some(HitTarget::Partition(1)));
        check_hit(190.0, 10.0, TOUCH_TOLERANCE, Some(HitTarget::Partition(1)));
        check_hit(150.0, 95.0, TOUCH_TOLERANCE, None);
    }

    #[test]
    fn tolerance_limits_hit_distance() {
        check_hit(120.0, 75.0, TOUCH_TOLERANCE, Some(HitTarget::Message(7)));
        check_hit(120.0, 75.0, 6.0, None);
    }

    #[test]
    fn topmost_mark_breaks_ties() {
        let mut scene = Scene::new(100.0, 100.0, "");
        let at = Point::new(50.0, 50.0);
        scene.pen(Layer::Strips, HitTarget::Part { node: 1, part: 2 }).circle(
            at,
            5.0,
            Style::fill(ColorToken::Sheet),
        );
        scene.pen(Layer::Nodes, HitTarget::Node(1)).circle(at, 30.0, Style::fill(ColorToken::Sheet));
        scene.pen(Layer::Labels, HitTarget::None).circle(at, 30.0, Style::fill(ColorToken::Sheet));
        assert_eq!(scene.hit_test(at, 0.0), Some(HitTarget::Part { node: 1, part: 2 }));
        assert_eq!(scene.hit_test(Point::new(70.0, 50.0), 0.0), Some(HitTarget::Node(1)));
    }

    #[test]
    fn invisible_mark_can_be_hit() {
        let mut scene = Scene::new(100.0, 100.0, "");
        scene.pen(Layer::Nodes, HitTarget::Node(1)).circle(Point::new(50.0, 50.0), 22.0, Style::default());
        assert_eq!(scene.hit_test(Point::new(60.0, 60.0), 0.0), Some(HitTarget::Node(1)));
        assert_eq!(scene.bounds(), None);
    }
}
