//! The main diagram: nodes, links, messages, partitions, timer arcs and badges.
//!
//! All labs share one visual vocabulary, so a reader has to learn it only once.

mod large_cluster;
mod layout;
mod legend;
mod messages;
mod nodes;
mod partitions;

use faultscope_core::NodeId;
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Scene, Style};
use faultscope_sim::{Node, World};
pub use legend::{LegendEntry, legend};

use crate::lab::appearance::{Diagram, RenderOptions};
use crate::lab::{Lab, Variant};

/// Renders the diagram of `world`.
pub fn render(lab: &'static Lab, variant: &dyn Variant, world: &World, options: &RenderOptions) -> Scene {
    render_into(Scene::default(), lab, variant, world, options)
}

/// Renders the diagram of `world`, reusing the allocations of `scene`.
pub fn render_into(
    mut scene: Scene,
    lab: &'static Lab,
    variant: &dyn Variant,
    world: &World,
    options: &RenderOptions,
) -> Scene {
    scene.clear();
    (scene.width, scene.height) = (options.width, options.height);
    scene.label = format!("{}, {}", lab.title.get(options.lang), variant.info().id);
    let mut diagram = Diagram {
        options,
        scene,
        placements: Vec::new(),
        center: Point::new(options.width / 2.0, options.height / 2.0),
        center_radius: 0.0,
        side_area: None,
        bottom_area: options.bottom_area(variant.overlay_height()),
        shifts_labels_outward: false,
        has_zones: world.nodes().any(|node| node.zone > 0),
        is_compact: false,
        servers_left: 0.0,
        original_positions: Vec::new(),
        occupied: Vec::new(),
    };
    layout::arrange(&mut diagram, &variant.layout(world), world);
    if diagram.placements.len() <= MAX_NODES_WITH_LINKS {
        draw_links(&mut diagram, variant, world);
    }
    draw_ring_anchors(&mut diagram);
    nodes::draw(&mut diagram, variant, world);
    variant.draw_overlay(world, &mut diagram);
    let partition_lines = partitions::draw(&mut diagram, world);
    messages::draw(&mut diagram, lab, variant, world, &partition_lines);
    diagram.scene.remove_overlapping_texts();
    diagram.scene
}

/// The node count above which links are omitted, because they would hide everything else.
const MAX_NODES_WITH_LINKS: usize = 40;

fn draw_links(diagram: &mut Diagram<'_>, variant: &dyn Variant, world: &World) {
    for (from, to) in variant.links(world) {
        let (Some(start), Some(end)) = (diagram.placement(from), diagram.placement(to)) else { continue };
        let (a, b) = (start.rim_towards(end.center), end.rim_towards(start.center));
        let target = HitTarget::Link(from.code(), to.code());
        let style = match is_altered(world, from, to) {
            true => Style::stroke(ColorToken::Warn, 1.0).dashed(2.0, 4.0),
            false => Style::stroke(ColorToken::Link, 1.0),
        };
        diagram.scene.pen(Layer::Links, target).line(a, b, style);
    }
}

/// Connects dragged nodes to their original positions, which are meaningful in a ring layout.
fn draw_ring_anchors(diagram: &mut Diagram<'_>) {
    for (id, origin) in diagram.original_positions.clone() {
        let Some(placement) = diagram.placement(id) else { continue };
        let style = Style::stroke(ColorToken::Control, 1.0);
        let mut pen = diagram.scene.pen(Layer::Links, HitTarget::Node(id.code()));
        pen.line(origin, placement.center, style).circle(origin, 3.0, Style::fill(ColorToken::Control));
    }
}

/// Returns whether either direction of a link differs from the run's settings.
fn is_altered(world: &World, from: NodeId, to: NodeId) -> bool {
    let network = &world.config().network;
    let is_overridden = |from: NodeId, to: NodeId| {
        let mut overrides = world.node(from).into_iter().flat_map(Node::link_overrides);
        overrides.any(|(end, config)| end == to && config.differs_from(network))
    };
    world.network() != network || is_overridden(from, to) || is_overridden(to, from)
}
