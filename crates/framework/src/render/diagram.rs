//! Renders the main diagram. The lab draws its nodes and data with [`crate::lab::diagram`]; this module moves
//! dragged nodes, adds links, partitions, messages and the selection, and scales the result.

mod drag;
mod enclosure;
mod legend;
mod messages;
mod motion;
mod partitions;
mod pills;
mod route;
#[cfg(test)]
mod tests;

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_scene::{ColorToken, HitTarget, Identity, Layer, Point, Rect, Scene, Shape, Style};
use faultscope_sim::{Node, SimState, World};
pub use legend::{LegendEntry, legend};
pub use motion::{MOVEMENT_US, Motion, SETTLING_US};

use self::route::Route;
use crate::lab::appearance::{RenderOptions, ScreenClass};
use crate::lab::diagram::{Diagram, DiagramInputs, MAX_SIZE, MIN_DASHBOARD_SIZE, MIN_SIZE};
use crate::lab::interaction::PlacedHotspot;
use crate::lab::schema::Settings;
use crate::lab::{Lab, Variant};
use crate::run::focus::Focus;
use crate::run::session::{NodeName, Session};

/// The state of a run at one step, and the lab that draws it.
#[derive(Clone, Copy)]
pub struct Frame<'a> {
    /// The lab being run.
    pub lab: &'a Lab,
    /// The variant being run.
    pub variant: &'a dyn Variant,
    /// The run's settings.
    pub settings: &'a Settings,
    /// The world, properties and recorded history.
    pub state: &'a SimState,
    /// The names that a lesson's author gave to nodes.
    pub custom_names: &'a [NodeName],
    /// The messages that a lesson step moves to the foreground or the background.
    pub focus: &'a Focus,
}

impl<'a> From<&'a Session> for Frame<'a> {
    fn from(session: &'a Session) -> Self {
        Self {
            lab: session.lab(),
            variant: session.variant(),
            settings: session.settings(),
            state: session.state(),
            custom_names: session.custom_names(),
            focus: session.focus(),
        }
    }
}

/// The size at which a preview is laid out before it is scaled down.
const PREVIEW_LAYOUT_SIZE: (f64, f64) = (680.0, 430.0);

/// The distance from a node or message to the middle of its outline, in pixels.
const OUTLINE_OFFSET_PX: f64 = 4.0;

/// Renders the diagram at the session's cursor.
pub fn render(session: &Session, options: &RenderOptions) -> Scene {
    render_into(Scene::default(), session.into(), options)
}

/// Renders the diagram of `frame`, reusing the allocations of `scene`.
pub fn render_into(scene: Scene, frame: Frame<'_>, options: &RenderOptions) -> Scene {
    render_with_hotspots(scene, frame, options).0
}

/// Returns the interactive parts of the diagram at the session's cursor.
pub fn hotspots(session: &Session, options: &RenderOptions) -> Vec<PlacedHotspot> {
    render_with_hotspots(Scene::default(), session.into(), options).1
}

/// Renders like [`render_into`], and also returns the interactive parts.
pub fn render_with_hotspots(
    mut scene: Scene,
    frame: Frame<'_>,
    options: &RenderOptions,
) -> (Scene, Vec<PlacedHotspot>) {
    let Frame { lab, variant, settings, state, custom_names, focus } = frame;
    let (world, lang, zoom) = (&state.world, options.lang, zoom(options));
    let layout = RenderOptions {
        width: options.width / zoom,
        height: options.height / zoom,
        hovered: options.hovered.map(|at| at * (1.0 / zoom)),
        ..options.clone()
    };
    scene.clear();
    (scene.width, scene.height) = (layout.width, layout.height);
    scene.label = format!("{}, {}", lab.title.get(lang), variant.info().id);
    let custom_names: Vec<_> = custom_names.iter().map(|it| (it.node, it.name.get(lang))).collect();
    let source = DiagramInputs {
        world,
        properties: &state.properties,
        settings,
        name: &|node| variant.node_name(world, node, lang),
        custom_names: &custom_names,
        appearance: &|node| variant.appearance(world, node, lang),
    };
    let mut diagram = Diagram::new(scene, source, &layout);
    variant.draw(state, &mut diagram);
    sort_by_key(&mut diagram.placements, |placement| placement.id);
    diagram.add_badges_of_small_discs();
    if !options.is_dashboard {
        diagram.add_missing_names();
        drag::apply(&mut diagram);
        draw_links(&mut diagram, world);
        let barriers = partitions::draw(&mut diagram, world);
        messages::draw(&mut diagram, variant, focus, world, &barriers);
        draw_selection(&mut diagram);
    }
    let Diagram { mut scene, mut hotspots, .. } = diagram;
    hide_masked_data(&mut scene, &options.masked_nodes);
    scene.remove_overlapping_texts();
    if zoom != 1.0 {
        scene.marks_mut().for_each(|mark| mark.transform(zoom, Point::default()));
        (scene.width, scene.height) = (options.width, options.height);
        for PlacedHotspot { bounds, .. } in &mut hotspots {
            *bounds = Rect::from_center(bounds.center() * zoom, bounds.width * zoom, bounds.height * zoom);
        }
    }
    (scene, hotspots)
}

/// Highlights a node or message of a rendered diagram with an outline. Does nothing if it is not drawn.
pub fn outline(scene: &mut Scene, target: HitTarget) {
    let Some(body) = scene.body_of(target) else { return };
    let is_box = scene.layer(Layer::Nodes).iter().find(|mark| mark.hit_target == target);
    let is_box = is_box.is_some_and(|mark| !matches!(mark.shape, Shape::Circle { .. }));
    let outline = body.inflated(OUTLINE_OFFSET_PX);
    let corner = if is_box { 2.0 * OUTLINE_OFFSET_PX } else { outline.height / 2.0 };
    let identity =
        if matches!(target, HitTarget::Node(_)) { Identity::named(target) } else { Identity::EXACT };
    // The outline lies under labels, so that it covers no text.
    let style = Style::stroke(ColorToken::Accent, 7.0).faded(0.45);
    scene.pen(Layer::Links, HitTarget::None).identify(identity).rect(outline, corner, style);
}

/// Returns the style in which the diagram draws a node's body at the session's cursor, or `None` if it is not
/// drawn. Only the lab's view knows it, so this renders the whole diagram.
pub fn node_body_style(session: &Session, id: NodeId) -> Option<Style> {
    let (width, height) = PREVIEW_LAYOUT_SIZE;
    let options = RenderOptions { width, height, now_us: session.now_us(), ..RenderOptions::default() };
    let scene = render(session, &options);
    let marks = scene.layer(Layer::Nodes).iter().filter(|mark| mark.hit_target == HitTarget::Node(id.code()));
    marks.map(|mark| mark.style).find(|style| style.stroke.is_some())
}

/// Returns the factor by which the picture is scaled after layout.
fn zoom(options: &RenderOptions) -> f64 {
    let ratio = |(width, height): (f64, f64)| (options.width / width).min(options.height / height).max(0.01);
    match options.class {
        ScreenClass::Miniature => ratio(PREVIEW_LAYOUT_SIZE),
        _ => ratio(if options.is_dashboard { MIN_DASHBOARD_SIZE } else { MIN_SIZE })
            .min(ratio(MAX_SIZE).max(1.0)),
    }
}

/// Removes the text of masked nodes, except for their names.
fn hide_masked_data(scene: &mut Scene, masked: &[NodeId]) {
    for target in masked.iter().map(|id| HitTarget::Node(id.code())) {
        scene.retain(&|mark| {
            mark.hit_target != target || mark.layer == Layer::Nodes || !matches!(mark.shape, Shape::Text(_))
        });
    }
}

fn draw_links(diagram: &mut Diagram<'_>, world: &World) {
    for (from, to, style) in std::mem::take(&mut diagram.links) {
        let Some(route) = Route::between(diagram, from, to) else { continue };
        let is_marked = style.width < 3.0 && is_altered(world, from, to);
        let style = if is_marked { Style::stroke(ColorToken::Warn, 1.0).dashed(2.0, 4.0) } else { style };
        let mut pen = diagram.scene.pen(Layer::Links, HitTarget::Link(from.code(), to.code()));
        // With a name, a link that takes the place of another swings over even if its colour changes.
        route.draw(pen.identify(Identity::named("link")), 0.0..1.0, style);
    }
    for (from, to) in std::mem::take(&mut diagram.unanswered) {
        // Requests across a partition end at its line, which needs no further mark.
        let route = Route::between(diagram, from, to).filter(|_| !world.is_partitioned(from, to));
        let Some(route) = route else { continue };
        let at = Rect::from_center(route.at(1.0), 18.0, 18.0).moved_into(diagram.scene.viewport()).center();
        messages::paint_cross(&mut diagram.scene.pen(Layer::Labels, HitTarget::None), at, 1.0);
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

/// Draws brackets at the corners of the selected node.
fn draw_selection(diagram: &mut Diagram<'_>) {
    let Some(placement) = diagram.options.selected.and_then(|id| diagram.placement(id)) else { return };
    let bounds = placement.bounds.inflated(5.0);
    let mut pen = diagram.scene.pen(Layer::Selection, HitTarget::Node(placement.id.code()));
    for corner in bounds.corners() {
        let inwards = bounds.center() - corner;
        let (x, y) = (inwards.x.clamp(-9.0, 9.0), inwards.y.clamp(-9.0, 9.0));
        let points = [corner + Point::new(x, 0.0), corner, corner + Point::new(0.0, y)];
        pen.polyline(&points, false, Style::stroke(ColorToken::Accent, 2.0));
    }
}
