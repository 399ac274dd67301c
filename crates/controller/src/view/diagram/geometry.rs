//! Positions and hit targets in a painted diagram.
//!
//! Every mark of a scene has a [`HitTarget`], which names the node, message or partition that it depicts. These functions
//! find the target at a pointer's position, and the position of a target.

use faultscope_core::NodeId;
use faultscope_lab::interaction::{HotspotKind, PlacedHotspot};
use faultscope_scene::{
    ColorToken, HitTarget, Identity, Layer, MarkRole, Point, Rect, Scene, Style, TextStyle,
};

use crate::actions;
use crate::intent::Selection;

/// The width and height to which a finger's target is enlarged.
pub(super) const MIN_TOUCH_TARGET_PX: f64 = 44.0;
const TOUCH_HIT_RADIUS_PX: f64 = MIN_TOUCH_TARGET_PX / 2.0;
const MOUSE_HIT_RADIUS_PX: f64 = 8.0;
/// The distance within which a message or partition takes a press from a hotspot.
const COVERING_RADIUS_PX: f64 = 4.0;
/// A node that is both wider and higher than this cannot be dragged.
const MAX_HANDLE_PX: f64 = 130.0;

/// Returns what a pointer at a scene position points at.
///
/// A finger covers a small node and its surroundings, so a touch selects the nearest such node in preference to the
/// messages, labels and badges on top of it. A touch inside a large node still selects that node.
pub fn target_at(scene: &Scene, at: Point, is_touch: bool) -> HitTarget {
    if !is_touch {
        return scene.hit_test(at, MOUSE_HIT_RADIUS_PX).unwrap_or_default();
    }
    let hit = scene.hit_test(at, TOUCH_HIT_RADIUS_PX).unwrap_or_default();
    if is_message_card(scene, hit) {
        // A card is large enough for a finger, and a tap beside it must not deliver it.
        return target_at(scene, at, false);
    }
    let owner = owning_subject(hit);
    let is_inside_large_node = matches!(owner, HitTarget::Node(_))
        && scene.body_of(owner).is_some_and(|body| !is_smaller_than_finger(body) && body.contains(at));
    if is_inside_large_node {
        return hit;
    }
    nearest_small_node(scene, at).unwrap_or(hit)
}

/// Returns whether the target is a message that is drawn as a card, as in a puzzle, rather than as a dot.
fn is_message_card(scene: &Scene, target: HitTarget) -> bool {
    matches!(target, HitTarget::Message(_))
        && scene.layer(Layer::Labels).iter().any(|mark| {
            let is_named = mark.identity.name != 0;
            mark.hit_target == target && is_named && matches!(mark.identity.role, MarkRole::Message(..))
        })
}

fn is_smaller_than_finger(body: Rect) -> bool {
    body.width.max(body.height) < MIN_TOUCH_TARGET_PX
}

/// Returns the nearest small node whose centre a finger covers.
fn nearest_small_node(scene: &Scene, at: Point) -> Option<HitTarget> {
    let mut nearest = None;
    let mut nearest_distance = TOUCH_HIT_RADIUS_PX;
    for (id, center) in node_centers(scene) {
        let node = HitTarget::Node(id.code());
        let distance = center.distance(at);
        if distance < nearest_distance && scene.body_of(node).is_some_and(is_smaller_than_finger) {
            nearest = Some(node);
            nearest_distance = distance;
        }
    }
    nearest
}

/// Maps a part of a node to the node itself.
pub fn owning_subject(subject: HitTarget) -> HitTarget {
    match subject {
        HitTarget::Part { node, .. } => HitTarget::Node(node),
        other => other,
    }
}

/// Returns the selection for a subject, or `None` if it is not selectable.
pub fn selection_of(subject: HitTarget) -> Option<Selection> {
    match owning_subject(subject) {
        HitTarget::Node(code) => NodeId::from_code(code).map(Selection::Node),
        HitTarget::Message(number) => Some(Selection::Message(number)),
        _ => None,
    }
}

/// Returns the subject that a selection refers to, if any.
pub fn subject_of(selection: Selection) -> Option<HitTarget> {
    match selection {
        Selection::Nothing => None,
        Selection::Node(node) => Some(HitTarget::Node(node.code())),
        Selection::Message(number) => Some(HitTarget::Message(number)),
    }
}

/// Returns the centre of every node in the scene, which is that of its first mark.
pub fn node_centers(scene: &Scene) -> Vec<(NodeId, Point)> {
    let mut positions: Vec<(NodeId, Point)> = Vec::new();
    for mark in scene.layer(Layer::Nodes) {
        if let HitTarget::Node(code) = mark.hit_target
            && let Some(node) = NodeId::from_code(code)
            && positions.iter().all(|(other, _)| *other != node)
        {
            positions.push((node, mark.bounds().center()));
        }
    }
    positions
}

/// Returns the centre of a node or message.
pub fn center_of(scene: &Scene, subject: HitTarget) -> Option<Point> {
    scene.body_of(subject).map(Rect::center)
}

/// Returns the node that a drag from `at` pulls, and its centre. A node that is drawn as a large panel cannot be
/// dragged, so that a swipe can start on it.
pub(super) fn dragged_node(scene: &Scene, at: Point, is_touch: bool) -> Option<(NodeId, Point)> {
    let subject = owning_subject(target_at(scene, at, is_touch));
    let Selection::Node(node) = selection_of(subject)? else { return None };
    let body = scene.body_of(subject).filter(|body| body.width.min(body.height) <= MAX_HANDLE_PX)?;
    body.inflated(MOUSE_HIT_RADIUS_PX).contains(at).then(|| (node, body.center()))
}

/// Draws a node's drag from its centre: a dashed line and a circle, with `label` once a release would isolate it.
pub(super) fn draw_node_drag(scene: &mut Scene, from: Point, to: Point, label: Option<String>) {
    let color = if label.is_some() { ColorToken::Danger } else { ColorToken::InkSoft };
    let mut pen = scene.pen(Layer::Selection, HitTarget::None);
    pen.identify(Identity::EXACT).line(from, to, Style::stroke(color, 1.5).dashed(2.0, 5.0));
    pen.circle(to, TOUCH_HIT_RADIUS_PX, Style::stroke(color, 2.0).dashed(8.0, 6.0));
    if let Some(label) = label {
        draw_tooltip(scene, to, &label);
    }
}

/// Says what a tap or a release at `at` would do.
pub(super) fn draw_tooltip(scene: &mut Scene, at: Point, label: &str) {
    let font = TextStyle::sans(13.0).middle();
    // The label is above the finger, which would hide it, or below if there is no room.
    let is_near_top = at.y < 50.0;
    let center = at + Point::new(0.0, if is_near_top { 38.0 } else { -38.0 });
    let place = Rect::from_center(center, font.width_of(label) + 10.0, 24.0).moved_into(scene.viewport());
    let mut pen = scene.pen(Layer::Selection, HitTarget::None);
    pen.identify(Identity::EXACT).rect(place, 5.0, Style::fill(ColorToken::Ink));
    pen.text(place.center() + Point::new(0.0, 4.5), label.to_owned(), font, Style::fill(ColorToken::Sheet));
}

/// Outlines a hotspot that is hovered or has the focus. Unless it is drawn as a control, a tooltip near `at` names it.
pub(super) fn draw_hotspot(scene: &mut Scene, placed: &PlacedHotspot, at: Point) {
    let bounds = placed.bounds;
    let stroke = |width: f64| Style::stroke(ColorToken::Accent, width as f32);
    let mut pen = scene.pen(Layer::Selection, HitTarget::None);
    pen.identify(Identity::EXACT);
    if let HotspotKind::Band(inner_fraction) = placed.kind {
        // One thick stroke along the middle of the band fills it.
        let outer_radius = bounds.width / 2.0;
        let middle_radius = outer_radius * inner_fraction.midpoint(1.0);
        let thickness = outer_radius * (1.0 - inner_fraction);
        pen.circle(bounds.center(), middle_radius, stroke(thickness).faded(0.18));
    } else {
        pen.rect(bounds.inflated(1.0), 6.0, stroke(2.0).faded(0.6));
    }
    if placed.kind != HotspotKind::Control {
        draw_tooltip(scene, at, &placed.hotspot.label);
    }
}

/// Returns whether a pointer near a hotspot is on something else: a message, a partition, or a node that does not contain the
/// hotspot.
pub(super) fn is_covered(scene: &Scene, placed: &PlacedHotspot, at: Point, is_touch: bool) -> bool {
    if let Some(HitTarget::Message(_) | HitTarget::Partition(_)) = scene.hit_test(at, COVERING_RADIUS_PX) {
        return true;
    }
    for (id, center) in node_centers(scene) {
        let Some(body) = scene.body_of(HitTarget::Node(id.code())) else { continue };
        let is_round = body.width == body.height;
        let is_on_node = if is_round {
            // A small node is enlarged for a finger, but not at the expense of its own hotspots.
            let min_radius = if is_touch && placed.owner != Some(id) { TOUCH_HIT_RADIUS_PX } else { 0.0 };
            center.distance(at) < min_radius.max(body.width / 2.0)
        } else {
            body.contains(at)
        };
        if is_on_node && !body.inflated(1.0).contains_rect(placed.bounds) {
            return true;
        }
    }
    false
}

/// Draws the partition line being dragged, labelled with the nodes that it would isolate.
pub(super) fn draw_partition_line(
    scene: &mut Scene,
    from: Point,
    to: Point,
    nodes: &[(NodeId, Point)],
    display_id: &dyn Fn(NodeId) -> String,
) {
    let style = Style::stroke(ColorToken::Danger, 2.0).dashed(8.0, 6.0);
    let end_bar = from.direction(to).perpendicular() * 6.0;
    let cut_off = match actions::partition_along(from, to, nodes) {
        Some(faultscope_sim::Action::Partition { from, .. }) => {
            from.into_iter().map(display_id).collect::<Vec<_>>().join(" ")
        }
        _ => String::new(),
    };
    let mut pen = scene.pen(Layer::Selection, HitTarget::None);
    pen.identify(Identity::EXACT).line(from, to, style);
    for end in [from, to] {
        pen.line(end + end_bar, end - end_bar, Style::stroke(ColorToken::Danger, 2.0));
    }
    if !cut_off.is_empty() {
        let at = Point::new(to.x, to.y - 24.0);
        let text_style = TextStyle::sans(12.0).bold().middle();
        pen.text(
            at,
            format!("✂ {cut_off}"),
            text_style,
            Style::fill(ColorToken::Danger).with_halo(ColorToken::Sheet),
        );
    }
}

#[cfg(test)]
mod tests {
    use faultscope_scene::Shape;

    use super::*;

    fn scene() -> Scene {
        let mut scene = Scene::new(200.0, 100.0, "two nodes");
        for (node, x) in [(NodeId::server(1), 40.0), (NodeId::client(1), 160.0)] {
            let style = Style::fill(ColorToken::Epoch(1));
            let subject = HitTarget::Node(node.code());
            scene.pen(Layer::Nodes, subject).circle(Point::new(x, 50.0), 30.0, style).circle(
                Point::new(x + 20.0, 30.0),
                12.0,
                style,
            );
        }
        scene.pen(Layer::Messages, HitTarget::Message(7)).dot(Point::new(100.0, 50.0), 6, false);
        scene
    }

    #[test]
    fn node_center_is_its_first_circle() {
        let expected =
            vec![(NodeId::server(1), Point::new(40.0, 50.0)), (NodeId::client(1), Point::new(160.0, 50.0))];
        assert_eq!(node_centers(&scene()), expected);
    }

    #[test]
    fn touch_selects_the_nearest_small_node() {
        let mut scene = scene();
        let style = Style::fill(ColorToken::Sheet);
        for (code, x) in [(2, 74.0), (3, 88.0)] {
            scene.pen(Layer::Nodes, HitTarget::Node(code)).circle(Point::new(x, 50.0), 10.0, style);
        }
        // The second node covers a part of the first, and the message lies just beside the second.
        for (x, mouse, touch) in [
            (80.0, HitTarget::Node(3), HitTarget::Node(2)),
            (100.0, HitTarget::Message(7), HitTarget::Node(3)),
            (62.0, HitTarget::Node(1), HitTarget::Node(1)),
        ] {
            let at = Point::new(x, 50.0);
            assert_eq!([false, true].map(|is_touch| target_at(&scene, at, is_touch)), [mouse, touch], "{x}");
        }
    }

    #[test]
    fn finds_center_by_subject() {
        let scene = scene();
        assert_eq!(center_of(&scene, HitTarget::Message(7)), Some(Point::new(100.0, 50.0)));
        assert_eq!(center_of(&scene, HitTarget::Node(1)), Some(Point::new(40.0, 50.0)));
        assert_eq!(center_of(&scene, HitTarget::Message(8)), None);
        assert_eq!(center_of(&scene, HitTarget::Link(1, 2)), None);
    }

    #[test]
    fn node_parts_select_their_node() {
        let node = NodeId::client(2);
        let part = HitTarget::Part { node: node.code(), part: 4 };
        assert_eq!(selection_of(part), Some(Selection::Node(node)));
        assert_eq!(selection_of(HitTarget::Message(3)), Some(Selection::Message(3)));
        for subject in [HitTarget::None, HitTarget::Link(1, 2), HitTarget::Partition(1), HitTarget::Node(0)] {
            assert_eq!(selection_of(subject), None);
        }
    }

    #[test]
    fn partition_line_lists_isolated_nodes() {
        let mut scene = scene();
        let positions = node_centers(&scene);
        draw_partition_line(&mut scene, Point::new(100.0, 0.0), Point::new(100.0, 99.0), &positions, &|id| {
            id.to_string()
        });
        let has_label = scene.layer(Layer::Selection).iter().any(
            |mark| matches!(&mark.shape, Shape::Text(text) if text.content == "✂ n1" || text.content == "✂ c1"),
        );
        assert!(has_label);
    }
}
