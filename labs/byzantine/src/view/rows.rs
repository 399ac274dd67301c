//! The layout for phones and large settings: a row per general, with the traitors' switches, its values and its
//! decision. Traitors' messages travel on the left, and loyal ones on the right.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::COMMANDER;

use super::history::Attempts;
use super::situation::Situation;
use super::{parts, verdict};
use crate::strings;

const GAP: f64 = 6.0;
/// The height of the commander's or a traitor's row, which has no values.
const SHORT_ROW_HEIGHT: f64 = 32.0;

pub(super) fn draw(diagram: &mut Diagram<'_>, situation: Situation<'_>, attempts: &Attempts) {
    let (mut area, params) = (diagram.area(), situation.params);
    let mut header = match diagram.is_wide() {
        true => area.take_left(220.0),
        false => area.take_top(if diagram.is_short() { 44.0 } else { 88.0 }),
    };
    diagram.part("headline", |diagram| verdict::draw(diagram, header.take_top(120.0), situation, attempts));
    if !diagram.is_masked("outcome") && !diagram.has_focus() {
        let text = &diagram.wording().text(verdict::explanation(situation));
        diagram.widgets(None).paragraph(header, text, TextStyle::serif(14.0), ColorToken::InkSoft);
    }
    let margin = (0.2 * area.width - 46.0).clamp(18.0, 70.0);
    area = area.inset(margin, 0.0);
    let tall_rows = situation.loyal_lieutenants().count() as f64;
    let spare = area.height + GAP - f64::from(params.generals) * (SHORT_ROW_HEIGHT + GAP);
    let extra = (spare / tall_rows.max(1.0)).min(90.0);
    let gap = GAP + (spare - extra * tall_rows) / f64::from(params.generals);
    let mut rows = Vec::new();
    for id in situation.generals() {
        let has_values = id != COMMANDER && !params.is_traitor(id);
        let row = area.take_top(SHORT_ROW_HEIGHT + if has_values { extra } else { 0.0 });
        area.take_top(gap);
        draw_row(diagram, row, situation, id, has_values);
        rows.push((id, row));
    }
    for &(from, one) in &rows {
        for &(to, other) in rows.iter().skip(1).filter(|&&(to, _)| to != from) {
            let (side, reach) = if params.is_traitor(from) { (0.0, -margin) } else { (1.0, margin) };
            let (start, end, out) = (one.at(side, 0.5), other.at(side, 0.5), Point::new(1.1 * reach, 0.0));
            diagram.route(from, to, [start, start + out, end + out, end]);
            if let Some(order) =
                situation.sent(from, to).filter(|_| from == COMMANDER || params.is_traitor(from))
            {
                diagram.part(if from == COMMANDER { "orders" } else { "relays" }, |diagram| {
                    diagram.styled_link(from, to, Style::stroke(parts::tint(order).stroke(), 1.5));
                });
            }
        }
    }
}

fn draw_row(
    diagram: &mut Diagram<'_>,
    mut rect: Rect,
    situation: Situation<'_>,
    id: NodeId,
    has_values: bool,
) {
    let wording = diagram.wording();
    let decision = situation.decision(id);
    let mut style = diagram.node_style(id, NodeShape::Box);
    style.tint = decision.map_or(Tint::Neutral, parts::tint);
    if situation.params.is_traitor(id) {
        style.icon = Some(Icon::Mask);
        style.status_tint = Tint::Danger;
        style.status = diagram.localize(strings::VIEW_YOU_TRAITOR).to_owned();
    }
    if !has_values {
        diagram.node(id, rect, &style);
        return;
    }
    let (is_tall, is_sole) = (rect.height >= 63.0, situation.sole_traitor().is_some());
    let width = if is_tall && (is_sole || rect.width >= 400.0) { 82.0 } else { 48.0 };
    for traitor in situation.sources(id).filter(|&from| situation.params.is_traitor(from)) {
        let mut switch = rect.take_left(width).centered(width, 88.0);
        if is_tall && !is_sole {
            let choices = [
                &*wording.value(&parts::name(traitor, diagram.lang())),
                &parts::short_name(traitor, wording),
            ];
            diagram.widgets(None).first_fitting(
                switch.take_top(15.0),
                &choices,
                font::CAPTION.middle(),
                ColorToken::Quiet,
            );
        }
        diagram.part("switches", |diagram| parts::draw_switch(diagram, switch, situation, traitor, id));
        rect.take_left(GAP);
    }
    let has_status = is_tall && rect.width >= 190.0;
    if !has_status {
        style.name = parts::letter(id);
    }
    let mut inside =
        if has_status { diagram.node(id, rect, &style) } else { diagram.data_box(id, rect, style) };
    if !has_status && inside.height > 0.0 {
        let tag = inside.take_right(24.0).centered(20.0, 26.0);
        if let Some(order) = decision {
            parts::draw_tag(&mut diagram.widgets(id), tag, order, "");
            let lang = diagram.lang();
            diagram.describe(id, || parts::decision_text(situation, id, lang));
        }
    }
    diagram.part("values", |diagram| parts::draw_values(diagram, inside, situation, id));
}
