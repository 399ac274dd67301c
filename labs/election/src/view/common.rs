//! Drawing helpers shared by all algorithms: colours, the leader's crown and timeout bars.

use faultscope_lab::prelude::*;

use crate::query::{leader_view, participants};
use crate::{Node, World};

/// Returns a participant's own colour. The highest ids, which lead most often, get the most distinct ones.
pub(super) fn own_tint(world: World<'_>, id: NodeId) -> Tint {
    let count = world.params().map_or(0, |params| params.participants);
    Tint::owner(usize::from(count.saturating_sub(id.number())))
}

/// Returns the colour of the node that a participant considers leader.
pub(super) fn leader_tint(world: World<'_>, node: Node<'_>) -> Tint {
    leader_view(node).and_then(|view| view.leader).map_or(Tint::Neutral, |leader| own_tint(world, leader))
}

/// Returns a participant's style, named by its role and coloured by its leader.
pub(super) fn style(world: World<'_>, diagram: &Diagram<'_>, node: Node<'_>, shape: NodeShape) -> NodeStyle {
    NodeStyle {
        tint: leader_tint(world, node),
        subtitle: String::new(),
        ..diagram.node_style(node.id, shape)
    }
}

/// Draws the participants as plain discs, for when there are too many to show in detail.
pub(super) fn draw_as_discs(
    world: World<'_>,
    diagram: &mut Diagram<'_>,
    rect: Rect,
    tint: &dyn Fn(Node<'_>) -> Tint,
) {
    let ids: Vec<NodeId> = participants(world).map(|node| node.id).collect();
    diagram.disc_grid(rect, &ids, Some(&|id| world.node(id).map_or(Tint::Neutral, tint)));
}

/// Draws the largest crown that fits if the node considers itself leader.
pub(super) fn draw_crown(widgets: &mut WidgetPainter<'_>, rect: Rect, style: &NodeStyle) {
    const OUTLINE: [(f64, f64); 7] =
        [(0.1, 1.0), (0.0, 0.2), (0.28, 0.55), (0.5, 0.0), (0.72, 0.55), (1.0, 0.2), (0.9, 1.0)];
    if style.outline == Outline::Thick && rect.height >= 6.0 {
        let bounds = rect.centered(1.4 * rect.height, rect.width / 1.4);
        let paint = Style::fill(style.tint.stroke()).with_stroke(ColorToken::Ink, 1.25).rounded();
        widgets.landing("crown").pen().polyline(&OUTLINE.map(|(x, y)| bounds.at(x, y)), true, paint);
    }
}

/// Draws the time left on the node's timeout, if it is running. The next to expire glows.
pub(super) fn draw_timeout(diagram: &mut Diagram<'_>, node: Node<'_>, rect: Rect, style: &NodeStyle) {
    let Some(countdown) = style.timer_arc.and_then(|name| diagram.countdown(node.id, name)) else { return };
    let is_urgent = countdown.urgency > 0.0;
    if is_urgent {
        let glow = Style::fill(ColorToken::Warn).faded(0.3 * countdown.urgency);
        diagram.widgets(node.id).exact().pen().rect(rect.inflated(3.0), 5.0, glow);
    }
    diagram.widgets(node.id).bar(
        rect,
        countdown.remaining,
        0.0,
        if is_urgent { Tint::Warn } else { style.tint },
    );
}
