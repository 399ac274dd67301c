//! Draws the buttons of timers and other moves.
//!
//! A button stands beside its node if there is room, and a timer may shrink to a bare clock to find some. The buttons
//! that appear when a node is selected form its *menu*, along its lower edge.

use faultscope_lab::diagram::{Diagram, NodePlacement, font};
use faultscope_scene::{ColorToken, HitTarget, Icon, Identity, Layer, Pen, Point, Rect, Style};

use super::space::{REACH, Space, Wish};
use super::{MoveButton, remove_texts};

/// The height of a button, and the width of one without a text, in pixels.
const SIZE: f64 = 28.0;
/// The width that an icon adds to a text, in pixels.
const ICON_WIDTH: f64 = 16.0;

/// Returns the preferred place of a button of this width: the outer side of its node, where few messages pass.
fn wish(diagram: &Diagram<'_>, node: &NodePlacement, width: f64) -> Wish {
    let body = node.bounds;
    let outwards = body.center() - diagram.middle_of_nodes();
    let side = if outwards.x > body.width { 0.5 } else { -0.5 };
    // A button between two boxes could belong to either, so it goes above or below.
    let mut others = diagram.placements.iter().filter(|other| other.id != node.id);
    let is_beside =
        node.is_round || others.all(|other| other.bounds.y > body.bottom() || other.bounds.bottom() < body.y);
    let (offset, along) = if node.has_roof {
        // At the right end of the top edge.
        (Point::new(body.width - width, -body.height) * 0.5, Point::new(1.0, 0.0))
    } else if is_beside {
        (Point::new(side * (body.width + width), 0.0), Point::default())
    } else {
        (Point::new(0.0, 6.0_f64.copysign(outwards.y)), Point::new(0.0, 1.0))
    };
    Wish { bounds: Rect::from_center(body.center() + offset, width, SIZE), along }
}

fn full_width(button: &MoveButton) -> f64 {
    let text_width = font::CAPTION.width_of(&button.text).max(SIZE / 1.5);
    let icon_width = if button.is_timer { ICON_WIDTH } else { 0.0 };
    text_width + 12.0 + icon_width
}

/// Draws a button beside its node. Returns whether there was room.
pub(super) fn draw_beside(
    diagram: &mut Diagram<'_>,
    space: &mut Space,
    button: &MoveButton,
    may_omit_text: bool,
) -> bool {
    let Some(node) = diagram.placement(button.node) else { return false };
    let mut place = None;
    if diagram.is_wide() || !may_omit_text {
        place = space.beside(&node, wish(diagram, &node, full_width(button)));
    }
    if place.is_none() && may_omit_text {
        place = clock_place(diagram, space, &node);
    }
    let Some(place) = place else { return false };
    draw(diagram, space, button, node.bounds, place);
    true
}

/// Returns a place for a clock beside its node, or else near enough to be joined to it by a line.
fn clock_place(diagram: &Diagram<'_>, space: &Space, node: &NodePlacement) -> Option<Rect> {
    let wish = wish(diagram, node, SIZE);
    if let Some(place) = space.beside(node, wish) {
        return Some(place);
    }
    let place = space.anywhere(wish);
    let is_near = place.intersects(node.bounds.inflated(2.0 * SIZE));
    (is_near && space.is_free(place)).then_some(place)
}

/// Draws one clock for a node's different timers. A tap selects the node, whose menu names them.
pub(super) fn draw_menu_clock(diagram: &mut Diagram<'_>, space: &mut Space, first: &MoveButton) {
    let Some(node) = diagram.placement(first.node) else { return };
    if let Some(place) = clock_place(diagram, space, &node) {
        let clock = MoveButton { text: String::new(), is_lit: false, ..first.clone() };
        draw(diagram, space, &clock, node.bounds, place);
    }
}

/// Draws a button in the menu of its node if that is selected, and otherwise as near to it as possible.
pub(super) fn draw_anywhere(diagram: &mut Diagram<'_>, space: &mut Space, button: &MoveButton) {
    let Some(node) = diagram.placement(button.node) else { return };
    let width = full_width(button);
    let place = if diagram.options.selected == Some(node.id) {
        menu_place(space, &node, width)
    } else {
        space.anywhere(wish(diagram, &node, width))
    };
    draw(diagram, space, button, node.bounds, place);
}

/// Returns the place of the next button in a node's menu: on the left of its lower edge, or else on the right.
fn menu_place(space: &Space, node: &NodePlacement, width: f64) -> Rect {
    let [left, right] = [-0.5, 0.5].map(|side| {
        let center = node.bounds.at(0.5, 1.0) + Point::new(side * (width + 4.0), 4.0);
        Wish { bounds: Rect::from_center(center, width, SIZE), along: Point::new(1.0, 0.0) }
    });
    let is_left_free = space.cover(left) == space.ideal(left);
    let wish = if is_left_free { left } else { right };
    let place = space.cover(wish);
    // If a card has pushed the button up, it would cover the node's own text.
    if place.y >= space.ideal(wish).y { place } else { space.anywhere(wish) }
}

/// Draws a button at `rect`. One with an empty text makes no move, but is a part of its node.
fn draw(diagram: &mut Diagram<'_>, space: &mut Space, button: &MoveButton, body: Rect, rect: Rect) {
    space.take(rect);
    remove_texts(diagram, rect);
    diagram.occupied.push((rect, Some(button.node)));
    let target = if button.text.is_empty() {
        HitTarget::Node(button.node.code())
    } else {
        diagram.hotspot(button.node, rect, button.hotspot.clone());
        HitTarget::None
    };

    let (fill, ink) = if button.is_lit {
        (ColorToken::Accent, ColorToken::OnAccent)
    } else if diagram.is_hovered(rect) {
        (ColorToken::WashStrong, ColorToken::Ink)
    } else {
        (ColorToken::Wash, ColorToken::Ink)
    };
    // A line shows to which node a distant button belongs.
    if !rect.intersects(body.inflated(REACH)) {
        let style = Style::stroke(ColorToken::Accent, 1.0).faded(0.5);
        diagram.scene.pen(Layer::Links, HitTarget::None).line(body.center(), rect.center(), style);
    }
    paint(&mut diagram.scene.pen(Layer::Labels, target), button, rect, fill, ink);
}

/// Paints a button's body, its clock if it is a timer, and its text if `rect` has room for one.
fn paint(pen: &mut Pen<'_>, button: &MoveButton, rect: Rect, fill: ColorToken, ink: ColorToken) {
    pen.identify(Identity::named((button.node, &button.text)));
    // The fill may be translucent, so it needs an opaque background.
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
    if rect.width > SIZE {
        let at = rect.center() + Point::new(if button.is_timer { 0.6 * ICON_WIDTH } else { 0.0 }, 3.8);
        pen.text(at, button.text.clone(), font::CAPTION.middle(), Style::fill(ink));
    }
}
