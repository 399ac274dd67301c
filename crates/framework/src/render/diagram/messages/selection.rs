//! Marks the messages that the user has selected or points at, with a ring and a label.

use faultscope_lab::diagram::Diagram;
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style};
use faultscope_sim::InFlightMessage;

use super::styled::{BATCHED_RADIUS_PX, StyledMessage, name_of, role_of};
use crate::render::diagram::places;
use crate::render::diagram::tokens::Token;

/// Names a selected or hovered message just above its token, unless that already has the name.
pub(super) fn label_pointed(diagram: &mut Diagram<'_>, styled: &StyledMessage<'_>) {
    let target = HitTarget::Message(styled.message.id);
    let Some(body) = diagram.scene.body_of(target) else { return };
    let token = styled.token();
    let is_drawn_in_full = token.is_some() && body.height > 2.0 * BATCHED_RADIUS_PX;
    if is_drawn_in_full && !styled.style.label.is_empty() && token.is_some_and(|token| !token.needs_caption())
    {
        return;
    }
    let payload = if is_drawn_in_full {
        None
    } else {
        styled.style.payload.as_ref().filter(|chip| !chip.label.is_empty())
    };
    let label = Token::labeled(name_of(styled), payload);
    let view = diagram.scene.viewport();
    let size = label.size();
    let (_, height) = size;
    let offset = Point::new(0.0, body.height.midpoint(height) + 8.0);
    let above = places::at(body.center() - offset, size, view);
    let bounds = if above.intersects(body) { places::at(body.center() + offset, size, view) } else { above };
    label.paint(
        &mut diagram.scene.pen(Layer::Labels, target),
        bounds,
        styled.look(),
        role_of(styled.message),
    );
}

/// Draws a ring around a message if it is selected.
pub(super) fn draw_selection(diagram: &mut Diagram<'_>, message: &InFlightMessage, bounds: Rect) {
    if diagram.options.selected_message == Some(message.id) {
        let ring = bounds.inflated(4.0);
        let mut pen = diagram.scene.pen(Layer::Selection, HitTarget::Message(message.id));
        pen.rect(ring, ring.height / 2.0, Style::stroke(ColorToken::Accent, 2.0));
    }
}
