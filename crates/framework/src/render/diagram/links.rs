//! Draws the links that mean something: those that a lab has chosen, and those that an action has altered. A solid
//! line ends at a partition that blocks it.

use faultscope_core::NodeId;
use faultscope_lab::diagram::Diagram;
use faultscope_scene::{ColorToken, HitTarget, Identity, Layer, MarkRole, Style};
use faultscope_sim::{Node, World};

use super::partitions::PartitionShape;
use super::route::Route;

/// The stroke width from which a link is a stream, whose colour has a meaning of its own, in pixels.
const MIN_STREAM_WIDTH: f32 = 3.0;

pub(super) fn draw(diagram: &mut Diagram<'_>, world: &World, barriers: &[PartitionShape]) {
    let altered_style = Style::stroke(ColorToken::Warn, 1.0).dashed(2.0, 4.0);
    let mut links = std::mem::take(&mut diagram.links);
    // A link that an action has altered is drawn even if the lab has not chosen it.
    for node in world.nodes() {
        for to in overridden(world, node) {
            let directions = [(node.id, to), (to, node.id)];
            if !links.iter().any(|&(one, other, ..)| directions.contains(&(one, other))) {
                links.push((node.id, to, altered_style, 0));
            }
        }
    }
    for (from, to, style, groups) in links {
        let Some(route) = Route::between(diagram, from, to) else { continue };
        let is_line = style.width < MIN_STREAM_WIDTH;
        diagram.scene.groups = groups;
        let mut pen = diagram.scene.pen(Layer::Links, HitTarget::Link(from.code(), to.code()));
        // The identity leaves out `to`. If a client switches servers, its only line then moves to the new one instead of
        // fading out and in. So does its only stream.
        let identity = Identity { role: MarkRole::Line, ..Identity::named((from, is_line)) };
        let style = if is_line && is_altered(world, from, to) { altered_style } else { style };
        let barrier = barriers.iter().find(|barrier| barrier.blocks(from, to) && style.dash.is_none());
        let end = barrier.map_or(1.0, |barrier| barrier.crossing(&route));
        route.draw(pen.identify(identity), 0.0..end, style);
    }
    diagram.scene.groups = 0;
}

/// Returns whether either direction of a link differs from the run's settings.
pub(super) fn is_altered(world: &World, from: NodeId, to: NodeId) -> bool {
    let is_overridden =
        |from, to: NodeId| world.node(from).is_some_and(|node| overridden(world, node).any(|end| end == to));
    *world.network() != world.config().network || is_overridden(from, to) || is_overridden(to, from)
}

/// Returns the nodes to which `node` has a link with settings of its own.
fn overridden<'a>(world: &'a World, node: &'a Node) -> impl Iterator<Item = NodeId> + 'a {
    node.link_overrides()
        .filter(move |(_, link)| link.differs_from(&world.config().network))
        .map(|(to, _)| to)
}
