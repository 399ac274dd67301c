//! Layout and reduced-detail drawing that keep a thousand nodes readable and fast.
//!
//! Detail decreases in steps: side labels are dropped above nine nodes; names, arcs and badges when a disc is
//! too small for its name; and outlines when it is only a dot. Marks are grouped by style so that a painter
//! can batch them into one path.

use faultscope_core::NodeId;
use faultscope_core::collections::{sort, sort_by_key};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style};
use faultscope_sim::{InFlightMessage, Node, Status, World};

use super::messages::MessagePath;
use crate::lab::Variant;
use crate::lab::appearance::{
    Diagram, Edge, MAX_RIM, MIN_LABELED_RADIUS, NodeAppearance, NodePlacement, Side,
};

/// The radius below which a disc has no outline, in pixels.
const MIN_OUTLINED_RADIUS: f64 = 4.0;
/// The radius of a disc as a fraction of the grid pitch.
const RADIUS_PER_PITCH: f64 = 0.36;
/// The in-flight count above which messages are drawn as dots with short tails instead of full paths.
pub(super) const MAX_DETAILED_MESSAGES: usize = 200;
/// The length of a message's tail, in pixels.
const TAIL_LENGTH: f64 = 10.0;

/// Lays nodes out in one grid per zone.
pub(super) fn layout_grid(diagram: &mut Diagram<'_>, area: Rect, nodes: &[(NodeId, u16)]) {
    let mut zones: Vec<u16> = nodes.iter().map(|(_, zone)| *zone).collect();
    sort(&mut zones);
    zones.dedup();
    let gap = if zones.len() > 1 { 24.0 } else { 0.0 };
    let width = area.width - gap * (zones.len() as f64 - 1.0);
    let mut x = area.x;
    diagram.center = area.center();
    for zone in zones {
        let ids: Vec<NodeId> = nodes.iter().filter(|(_, other)| *other == zone).map(|(id, _)| *id).collect();
        let zone_width = width * ids.len() as f64 / nodes.len().max(1) as f64;
        layout_rows(diagram, Rect::new(x, area.y, zone_width, area.height), &ids);
        x += zone_width + gap;
    }
    // Use the same radius in every zone.
    let min = diagram.placements.iter().map(|placement| placement.radius).fold(f64::INFINITY, f64::min);
    for placement in &mut diagram.placements {
        placement.radius = min;
    }
}

fn layout_rows(diagram: &mut Diagram<'_>, area: Rect, ids: &[NodeId]) {
    let count = ids.len().max(1) as f64;
    let columns = (count * area.width / area.height.max(1.0)).sqrt().ceil().max(1.0);
    let lines = (count / columns).ceil();
    let (pitch_x, pitch_y) = (area.width / columns, area.height / lines);
    let radius = disc_radius(pitch_x.min(pitch_y));
    for (index, &id) in ids.iter().enumerate() {
        let (row, column) = ((index as f64 / columns).floor(), index as f64 % columns);
        let center = Point::new(area.x + (column + 0.5) * pitch_x, area.y + (row + 0.5) * pitch_y);
        diagram.placements.push(NodePlacement { id, center, radius, side: Side::Hidden });
    }
}

/// Returns the disc radius for a grid pitch, large enough for a name if the timer arc also fits.
fn disc_radius(pitch: f64) -> f64 {
    let labeled_radius = pitch / 2.0 - MAX_RIM - 1.0;
    if labeled_radius >= MIN_LABELED_RADIUS {
        labeled_radius.min(22.0)
    } else {
        (pitch * RADIUS_PER_PITCH).clamp(1.5, MIN_LABELED_RADIUS - 0.5)
    }
}

/// The style of an unlabelled disc.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct DiscStyle {
    is_blocked: bool,
    is_down: bool,
    fill: ColorToken,
    edge: ColorToken,
    ring: u8,
}

impl DiscStyle {
    fn new(node: &Node, appearance: &NodeAppearance) -> Self {
        let is_down = matches!(node.status, Status::Down | Status::Absent);
        let (fill, edge) = match appearance.epoch {
            _ if is_down => (ColorToken::NodeDown, ColorToken::Danger),
            0 => (ColorToken::Sheet, ColorToken::Control),
            epoch => (ColorToken::Epoch(epoch), ColorToken::EpochInk(epoch)),
        };
        let ring = match appearance.edge {
            _ if is_down => 0,
            Edge::Plain => 0,
            Edge::Thick => 1,
            Edge::Tentative => 2,
        };
        Self { is_blocked: appearance.is_blocked && !is_down, is_down, fill, edge, ring }
    }
}

/// Draws discs that are too small for a name.
pub(super) fn draw_discs(diagram: &mut Diagram<'_>, variant: &dyn Variant, world: &World) {
    let lang = diagram.options.lang;
    let mut discs: Vec<(DiscStyle, NodePlacement)> = Vec::with_capacity(diagram.placements.len());
    for placement in &diagram.placements {
        if let Some(node) = world.node(placement.id) {
            discs.push((DiscStyle::new(node, &variant.appearance(world, node, lang)), *placement));
        }
    }
    sort_by_key(&mut discs, |(disc_style, placement)| (*disc_style, placement.id));
    let has_outline = diagram.placements.iter().all(|placement| placement.radius >= MIN_OUTLINED_RADIUS);
    let mut circles = |layer: Layer, style: &dyn Fn(&DiscStyle) -> Option<(f64, Style)>| {
        for (disc_style, placement) in &discs {
            if let Some((margin, style)) = style(disc_style) {
                let target = HitTarget::Node(placement.id.code());
                diagram.scene.pen(layer, target).circle(placement.center, placement.radius + margin, style);
            }
        }
    };
    circles(Layer::Nodes, &|disc_style| disc_style.is_blocked.then(|| (3.5, Style::fill(ColorToken::Warn))));
    circles(Layer::Nodes, &|disc_style| (disc_style.ring == 1).then(|| (2.0, Style::fill(ColorToken::Ink))));
    // Draw the outline as a larger disc underneath, because two fills are cheaper than a fill and a stroke.
    circles(Layer::Nodes, &|disc_style| (disc_style.ring != 2).then(|| (0.5, Style::fill(disc_style.edge))));
    if has_outline {
        circles(Layer::Nodes, &|disc_style| {
            Some((if disc_style.is_down { -1.0 } else { -0.5 }, Style::fill(disc_style.fill)))
        });
        circles(Layer::Nodes, &|disc_style| {
            (disc_style.ring == 2).then(|| (0.0, Style::stroke(disc_style.edge, 1.0).dashed(3.0, 2.0)))
        });
    }
}

/// Draws messages batched by type: first all tails, then all dots.
pub(super) fn draw_messages(diagram: &mut Diagram<'_>, in_flight: &[(&InFlightMessage, MessagePath, u8)]) {
    let is_small = diagram.placements.first().is_some_and(|index| index.radius < MIN_LABELED_RADIUS);
    let (tail, radius) = if is_small { (TAIL_LENGTH * 0.7, 2.5) } else { (TAIL_LENGTH, 4.0) };
    let mut order: Vec<(u8, bool, usize)> = in_flight
        .iter()
        .enumerate()
        .map(|(index, (message, _, kind))| (*kind, message.body.is_reply(), index))
        .collect();
    sort(&mut order);
    for &(kind, _, index) in &order {
        let (message, path, _) = &in_flight[index];
        let at = path.position();
        let begin = path.tail_start(tail);
        let style = Style::stroke(ColorToken::Kind(kind), 1.25);
        diagram.scene.pen(Layer::Messages, HitTarget::Message(message.id)).line(begin, at, style);
    }
    for &(kind, is_reply, index) in &order {
        let (message, path, _) = &in_flight[index];
        let at = path.position();
        let style = match is_reply {
            true => Style::stroke(ColorToken::Kind(kind), 1.5),
            false => Style::fill(ColorToken::Kind(kind)),
        };
        let mut pen = diagram.scene.pen(Layer::Strips, HitTarget::Message(message.id));
        match ColorToken::kind_is_diamond(kind) {
            true => pen.diamond(at, radius * 1.2, style),
            false => pen.circle(at, radius, style),
        };
        if diagram.options.selected_message == Some(message.id) {
            let mut pen = diagram.scene.pen(Layer::Selection, HitTarget::Message(message.id));
            pen.circle(at, 13.0, Style::stroke(ColorToken::Accent, 2.0));
        }
    }
}

#[cfg(test)]
mod tests {
    use faultscope_scene::{Scene, Shape, out_of_view, overlaps};

    use super::*;
    use crate::examples::benchmark::{LARGE_CLUSTER_LAB, LARGE_CLUSTER_VARIANT, cluster_with_size};
    use crate::lab::appearance::{RenderOptions, ScreenClass};
    use crate::render::diagram::render;

    const VIEWPORTS: [(ScreenClass, f64, f64); 3] = [
        (ScreenClass::Desktop, 760.0, 520.0),
        (ScreenClass::Tablet, 560.0, 440.0),
        (ScreenClass::Phone, 390.0, 408.0),
    ];

    fn render_cluster(count: u16, (class, width, height): (ScreenClass, f64, f64)) -> (Scene, usize) {
        let mut run = cluster_with_size(count);
        run.play_until(60_000, u64::MAX);
        let world = &run.head().world;
        let options = RenderOptions { width, height, class, now_us: 60_000, ..RenderOptions::default() };
        (
            render(&LARGE_CLUSTER_LAB, LARGE_CLUSTER_VARIANT, world, &options),
            world.messages_in_flight().count(),
        )
    }

    fn discs(scene: &Scene) -> Vec<(u16, Point, f64)> {
        let mut discs: Vec<(u16, Point, f64)> = Vec::new();
        for mark in scene.layer(Layer::Nodes) {
            if let (HitTarget::Node(code), Shape::Circle { center, radius }) = (mark.hit_target, &mark.shape)
            {
                match discs.iter_mut().find(|(known, ..)| *known == code) {
                    Some(disc) => disc.2 = disc.2.max(*radius),
                    None => discs.push((code, *center, *radius)),
                }
            }
        }
        discs
    }

    #[test]
    fn ten_to_a_thousand_nodes_stay_readable() {
        for viewport in VIEWPORTS {
            for count in [10, 16, 24, 28, 34, 40, 100, 300, 1_000] {
                let (scene, _) = render_cluster(count, viewport);
                let context = format!("{count} nodes on {:?}", viewport.0);
                assert_eq!(out_of_view(&scene), [] as [String; 0], "{context}");
                assert_eq!(overlaps(&scene), [], "{context}");
                let discs = discs(&scene);
                assert_eq!(discs.len(), usize::from(count), "{context}");
                for (one, (code, center, radius)) in discs.iter().enumerate() {
                    let is_apart = |(_, other, other_radius): &(u16, Point, f64)| {
                        center.distance(*other) > radius + other_radius
                    };
                    assert!(discs[one + 1..].iter().all(is_apart), "{context}: {code} touches another");
                }
                for mark in scene.marks() {
                    if let Shape::Text(text) = &mark.shape {
                        assert!(text.text_style.size >= 11.0, "{context}: {text:?}");
                    }
                }
            }
        }
    }

    #[test]
    fn detail_decreases_with_cluster_size() {
        let texts = |count, viewport| {
            let (scene, _) = render_cluster(count, viewport);
            let texts = scene.marks().filter(|mark| matches!(mark.shape, Shape::Text(_))).count();
            let arcs = scene.marks().filter(|mark| matches!(mark.shape, Shape::Arc { .. })).count();
            (texts, arcs)
        };
        let [desk, _, phone] = VIEWPORTS;
        assert!(texts(24, desk).0 >= 24 && texts(24, desk).1 >= 24, "names and arcs");
        assert!(texts(18, phone).0 >= 18, "names");
        assert_eq!(texts(1_000, desk), (0, 0), "only discs should remain");
    }

    #[test]
    fn hit_test_finds_nearest_node() {
        let (scene, _) = render_cluster(1_000, VIEWPORTS[2]);
        for (code, center, _) in discs(&scene) {
            let beside = Point::new(center.x + 1.0, center.y + 1.0);
            let nodes_alone = {
                let mut scene = scene.clone();
                let mut lengths = [0; Layer::ALL.len()];
                lengths[Layer::Nodes as usize] = scene.layer(Layer::Nodes).len();
                scene.truncate_layers(lengths);
                scene
            };
            assert_eq!(nodes_alone.hit_test(beside, 22.0), Some(HitTarget::Node(code)));
        }
    }

    #[test]
    fn all_messages_are_drawn_and_batched_by_style() {
        let (scene, in_flight) = render_cluster(1_000, VIEWPORTS[0]);
        assert!(in_flight > 1_900, "{in_flight}");
        let dots = scene.layer(Layer::Strips);
        assert_eq!(dots.len(), in_flight);
        assert_eq!(scene.layer(Layer::Messages).len(), in_flight, "each message should have a tail");
        let changes =
            scene.marks().zip(scene.marks().skip(1)).filter(|(one, next)| one.style != next.style).count();
        assert!(changes < 60, "{changes} changes of style");
    }
}
