//! Draws the buttons of timers and other moves.

use faultscope_lab::diagram::{Diagram, font};
use faultscope_scene::{ColorToken, HitTarget, Icon, Identity, Layer, Point, Rect, Shape, Style};

use super::MoveButton;
use super::space::{Space, Wish};

/// The height of a button, and the width of one without a text, in pixels.
const SIZE: f64 = 28.0;
/// The width that an icon adds to a text, in pixels.
const ICON_WIDTH: f64 = 16.0;
/// The distance within which a button clearly belongs to a node, in pixels.
const REACH: f64 = 24.0;

/// Draws a button on the outer side of its node, where few messages pass.
pub(super) fn draw(diagram: &mut Diagram<'_>, space: &mut Space, button: &MoveButton, may_omit_text: bool) {
    let Some(node) = diagram.placement(button.node) else { return };
    let body = node.bounds;
    let outwards = body.center() - diagram.middle_of_nodes();
    let side = if outwards.x > body.width { 0.5 } else { -0.5 };
    // A button between two boxes could belong to either, so it goes above or below.
    let mut others = diagram.placements.iter().filter(|other| other.id != node.id);
    let is_beside =
        node.is_round || others.all(|it| it.bounds.y > body.bottom() || it.bounds.bottom() < body.y);
    let is_in_menu = !button.is_timer && diagram.options.selected == Some(node.id);
    let place = |width: f64| {
        let at =
            |center| Wish { bounds: Rect::from_center(center, width, SIZE), along: Point::new(1.0, 0.0) };
        if is_in_menu {
            // The first goes to the left of the node's lower edge, and the second to the right.
            let left = at(body.at(0.5, 1.0) + Point::new(-width / 2.0 - 2.0, 4.0));
            let is_first = space.cover(left) == space.ideal(left);
            return space.cover(if is_first {
                left
            } else {
                at(left.bounds.center() + Point::new(width + 4.0, 0.0))
            });
        }
        if node.has_roof
            && let Some(corner) = space.nearest(at(body.at(1.0, 0.0) + Point::new(-width / 2.0, 0.0)), &[])
        {
            return corner;
        }
        let (offset, along) = match is_beside {
            true => (Point::new(side * (body.width + width), 0.0), Point::default()),
            false => (Point::new(0.0, 6.0_f64.copysign(outwards.y)), Point::new(0.0, 1.0)),
        };
        let wish = Wish { bounds: Rect::from_center(body.center() + offset, width, SIZE), along };
        let adjacent = space.find(wish).filter(|place| place.intersects(body.inflated(REACH / 2.0)));
        adjacent.or_else(|| space.nearest(wish, &[])).unwrap_or_else(|| space.cover(wish))
    };
    let font = font::CAPTION.middle();
    let icon_width = if button.is_timer { ICON_WIDTH } else { 0.0 };
    let full = place((font.width_of(&button.text) + icon_width + 12.0).max(SIZE));
    let is_cramped = !diagram.is_wide() || !full.intersects(body.inflated(REACH));
    let has_text = !(may_omit_text && is_cramped);
    let rect = if has_text { full } else { place(SIZE) };
    space.take(rect);
    // A menu, or a button that found no free place, hides what it covers.
    diagram.scene.retain(&|mark| !matches!(&mark.shape, Shape::Text(text) if text.bounds().intersects(rect)));
    diagram.occupied.push((rect, Some(button.node)));
    diagram.hotspot(button.node, rect, button.hotspot.clone());

    let (fill, ink) = match button.is_lit {
        true => (ColorToken::Accent, ColorToken::OnAccent),
        false if diagram.is_hovered(rect) => (ColorToken::WashStrong, ColorToken::Ink),
        false => (ColorToken::Wash, ColorToken::Ink),
    };
    if !rect.intersects(body.inflated(REACH / 2.0)) {
        let style = Style::stroke(ColorToken::Accent, 1.0).faded(0.5);
        diagram.scene.pen(Layer::Links, HitTarget::None).line(body.center(), rect.center(), style);
    }
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::None);
    pen.identify(Identity::named((button.node, &button.text)));
    // A wash is translucent.
    pen.rect(rect, 6.0, Style::fill(ColorToken::Sheet));
    pen.rect(rect, 6.0, Style::fill(fill).with_stroke(ColorToken::Accent, 1.0));
    if button.is_lit {
        pen.rect(rect.inflated(2.0), 8.0, Style::stroke(ColorToken::Accent, 4.0).faded(0.25));
    }
    if button.is_timer {
        pen.glyph(
            Icon::Clock,
            rect.at(0.0, 0.5) + Point::new(SIZE / 2.0, 0.0),
            18.0,
            Style::stroke(ink, 1.5),
        );
    }
    if has_text {
        let at = rect.center() + Point::new(0.6 * icon_width, 3.8);
        pen.text(at, button.text.clone(), font, Style::fill(ink));
    }
}
