//! The large layout for one traitor: three generals form a triangle, and with four the traitor is in its centre.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::COMMANDER;

use super::history::Attempts;
use super::situation::Situation;
use super::{parts, verdict};
use crate::strings;

#[derive(Clone, Copy, PartialEq, Eq)]
enum TrianglePosition {
    Top,
    Left,
    Right,
    Center,
}

struct Layout {
    area: Rect,
    traitor: NodeId,
    has_center: bool,
}

impl Layout {
    fn place(&self, id: NodeId) -> TrianglePosition {
        let corners = (1..).map(NodeId::server).filter(|&other| !self.has_center || other != self.traitor);
        let found = corners
            .zip([TrianglePosition::Top, TrianglePosition::Left, TrianglePosition::Right])
            .find(|&(other, _)| other == id);
        found.map_or(TrianglePosition::Center, |(_, place)| place)
    }

    fn body(&self, id: NodeId) -> Rect {
        let area = self.area;
        let center = match self.place(id) {
            TrianglePosition::Top => area.at(0.5, 0.0),
            TrianglePosition::Left => area.at(0.0, 1.0),
            TrianglePosition::Right => area.at(1.0, 1.0),
            TrianglePosition::Center => area.at(0.5, 0.57),
        };
        let tent = Rect::from_center(center, 0.27 * area.width, 0.35 * area.height).moved_into(area);
        if id == self.traitor { tent.centered(area.height / 8.0, area.height / 8.0) } else { tent }
    }

    /// Returns the curve from one general to another, and the centre of its label or switch.
    fn wire(&self, from: NodeId, to: NodeId) -> ([Point; 4], Point) {
        let places = (self.place(from), self.place(to));
        // Positions are given for the left half, and mirrored for the right.
        let is_mirrored = places.0 != TrianglePosition::Left && places.1 != TrianglePosition::Left;
        let at = |rect: Rect, x: f64, y| rect.at(if is_mirrored { 1.0 - x } else { x }, y);
        let (one, other) = (self.body(from), self.body(to));
        let lane = if from == self.traitor {
            0.5
        } else if from < to && to != self.traitor {
            0.73
        } else {
            0.91
        };
        let (start, bend, end) = match places {
            (TrianglePosition::Top, TrianglePosition::Center) => {
                (one.at(0.5, 1.0), self.area.at(0.5, 0.42), other.center())
            }
            (TrianglePosition::Center, TrianglePosition::Top) => {
                (one.center(), self.area.at(0.5, 0.44), other.at(0.5, 1.0))
            }
            (TrianglePosition::Top, _) => {
                (at(one, 0.03, 0.6), at(self.area, 0.11, 0.29), at(other, 0.25, 0.22))
            }
            (_, TrianglePosition::Top) => {
                (at(one, 0.75, 0.23), at(self.area, 0.23, 0.42), at(other, 0.02, 0.76))
            }
            (TrianglePosition::Center, _) => (one.center(), at(self.area, 0.39, 0.82), at(other, 0.98, 0.45)),
            (_, TrianglePosition::Center) => (at(one, 0.88, 0.28), at(self.area, 0.3, 0.62), other.center()),
            (TrianglePosition::Left, _) => (
                one.at(0.97, lane),
                Point::new(self.area.center().x, one.at(0.0, lane).y),
                other.at(0.02, lane),
            ),
            _ => (
                one.at(0.03, lane),
                Point::new(self.area.center().x, other.at(0.0, lane).y),
                other.at(0.98, lane),
            ),
        };
        let port = |id, body: Rect, point| {
            if id == self.traitor { body.center().towards(bend, body.width / 2.0) } else { point }
        };
        let (start, end) = (port(from, one, start), port(to, other, end));
        let label = match places {
            (TrianglePosition::Center, TrianglePosition::Left | TrianglePosition::Right) => {
                at(self.area, 0.39, 0.72)
            }
            _ => start.lerp(end, 0.5).lerp(bend, 0.5),
        };
        ([start, start.lerp(bend, 2.0 / 3.0), end.lerp(bend, 2.0 / 3.0), end], label)
    }
}

pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    situation: Situation<'_>,
    attempts: &Attempts,
    traitor: NodeId,
) {
    let area = diagram.area();
    let layout = Layout { area, traitor, has_center: situation.params.generals > 3 };
    draw_traitor(diagram, &layout, situation);
    for id in situation.generals().filter(|&id| id != traitor) {
        draw_tent(diagram, layout.body(id), situation, id);
    }
    for to in situation.params.lieutenants() {
        for from in situation.sources(to) {
            let part = if from == COMMANDER { "orders" } else { "relays" };
            diagram.part(part, |diagram| draw_wire(diagram, &layout, situation, from, to));
        }
    }
    let mut top = Rect { height: 118.0, ..area };
    diagram.part("headline", |diagram| verdict::draw(diagram, top.take_left(230.0), situation, attempts));
    // A beat's sentence takes the place of the commentary.
    if !diagram.is_masked("outcome") && !diagram.has_focus() {
        diagram.part("attempts", |diagram| {
            verdict::draw_attempts(diagram, top.take_right(230.0), situation, attempts);
        });
        let (rect, size) = match layout.has_center {
            true => (Rect::from_center(area.at(0.5, 0.845), 0.46 * area.width, 18.0), 14.0),
            false => (Rect::from_center(area.at(0.5, 0.58), 0.34 * area.width, 110.0), 15.0),
        };
        let text = &diagram.wording().text(verdict::explanation(situation));
        diagram.widgets(None).paragraph(rect, text, TextStyle::serif(size).middle(), ColorToken::InkSoft);
    }
}

fn draw_tent(diagram: &mut Diagram<'_>, rect: Rect, situation: Situation<'_>, id: NodeId) {
    let (lang, decision) = (diagram.lang(), situation.decision(id));
    let mut style = diagram.node_style(id, NodeShape::Tent);
    style.status.clear();
    style.status_tint = decision.map_or(Tint::Neutral, parts::tint);
    let inside = diagram.node(id, rect, &style);
    if id == COMMANDER {
        diagram.widgets(id).paragraph(
            inside.centered(inside.width, 34.0),
            strings::VIEW_LOYAL_COMMANDER.get(lang),
            font::BODY.middle(),
            ColorToken::InkSoft,
        );
    } else {
        diagram.part("values", |diagram| parts::draw_values(diagram, inside, situation, id));
    }
    // A frozen general shows its fault there instead.
    if let Some(order) = decision.filter(|_| situation.is_up(id)) {
        let base = Rect::from_corners(Point::new(rect.x, inside.bottom() + 3.0), rect.at(1.0, 1.0));
        let text = parts::decision_text(situation, id, lang);
        parts::draw_label(&mut diagram.widgets(id), base, order, &text, TextStyle::sans(15.0).bold());
    }
}

fn draw_traitor(diagram: &mut Diagram<'_>, layout: &Layout, situation: Situation<'_>) {
    let (id, lang) = (layout.traitor, diagram.lang());
    let is_invited = diagram.is_lit("switches") || !(diagram.has_focus() || diagram.is_hidden("switches"));
    let (body, may_choose) =
        (layout.body(id), is_invited && diagram.may_suggest("do") && !diagram.is_masked("choices"));
    diagram.node(id, body, &NodeStyle { icon: Some(Icon::Mask), ..NodeStyle::default() });
    let beside = |x, y| Rect::from_center(body.center() + Point::new(x, y), 130.0, 36.0);
    let (across, down) = (body.width / 2.0 + 66.0, body.height / 2.0 + 22.0);
    let (mut caption, hint) = match layout.place(id) {
        TrianglePosition::Center => (beside(across, -12.0), beside(-across, -12.0)),
        TrianglePosition::Top => (beside(0.0, -down), beside(0.0, down + 6.0)),
        _ => (beside(0.0, down), beside(-across, -24.0)),
    };
    diagram.panel(id, caption);
    let style = NodeStyle { name: parts::name(id, lang), ..NodeStyle::default() };
    diagram.caption(id, caption.take_bottom(18.0), &style, Anchor::Middle);
    let mut widgets = diagram.widgets(id);
    if situation.general(id).is_some() {
        let mut pen = widgets.pen();
        pen.circle(body.center(), body.width / 2.0, Style::fill(ColorToken::Ink));
        pen.glyph(Icon::Mask, body.at(0.5, 0.47), 0.72 * body.width, Style::stroke(ColorToken::Sheet, 1.0));
        pen.arc(body.center(), 0.29 * body.width, 0.4, 0.17, Style::stroke(ColorToken::Sheet, 2.0).rounded());
    }
    let title = TextStyle::sans(14.0).bold().middle();
    widgets.text(caption, strings::VIEW_YOU_TRAITOR.get(lang), title, ColorToken::Danger);
    if may_choose {
        let text = if id == COMMANDER { strings::VIEW_CHOOSE_ORDERS } else { strings::VIEW_CHOOSE_RELAYS };
        widgets.paragraph(hint, text.get(lang), font::TITLE.middle(), ColorToken::Accent);
    }
}

/// Draws an arrow in the colour of the order sent, with the traitor's switch or the order that has arrived.
fn draw_wire(diagram: &mut Diagram<'_>, layout: &Layout, situation: Situation<'_>, from: NodeId, to: NodeId) {
    let ((points, label), area) = (layout.wire(from, to), layout.area);
    let color = situation.sent(from, to).map_or(ColorToken::Link, |order| parts::tint(order).stroke());
    let width = if from == layout.traitor { 3.0 } else { 1.5 };
    diagram.route(from, to, points);
    if from == layout.traitor {
        let rect = Rect::from_center(label, 0.21 * area.width, area.height / 14.0);
        diagram.part("switches", |diagram| parts::draw_switch(diagram, rect, situation, from, to));
    } else if situation.sent(from, to).is_none() {
        return;
    }
    let [start, out, back, end] = points;
    let curve = vec![Segment::Move(start), Segment::Cubic(out, back, end.towards(back, 8.0))];
    let mut widgets = diagram.widgets(None).behind();
    widgets.pen().path(curve, Style::stroke(color, width));
    widgets.pen().arrowhead(back, end, 8.0 + width, 7.0 + width, Style::fill(color));
    let has_room =
        from != layout.traitor && (layout.place(to) != TrianglePosition::Center || from == COMMANDER);
    if let Some(order) = situation.heard(from, to).and(situation.sent(from, to)).filter(|_| has_room) {
        let (rect, text) =
            (Rect::from_center(label, 74.0, area.height / 21.0), strings::order_name(&order, diagram.lang()));
        parts::draw_tag(&mut diagram.widgets(None), rect, order, &text);
    }
}
