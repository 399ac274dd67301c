//! The dependency or wait-for graph. Whatever involves an uncommitted transaction is dashed.

use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::TxnId;

use super::frame::Frame;
use super::history::StatementResult;
use super::story::tint;
use super::verdict::{Arrow, Verdict};
use crate::query;

pub(super) struct Graph<'a> {
    pub(super) frame: &'a Frame<'a>,
    pub(super) verdict: &'a Verdict,
    /// Whether to omit the verdict, and the colour that marks a cycle.
    pub(super) hides_verdict: bool,
}

impl Graph<'_> {
    pub(super) fn draw(&self, widgets: &mut WidgetPainter<'_>, rect: Rect) {
        let nodes = self.nodes(if rect.height < 110.0 { 4 } else { 9 });
        match nodes[..] {
            [left, right] => self.draw_pair(widgets, rect, [left, right]),
            _ => self.draw_circle(widgets, rect, &nodes),
        }
    }

    /// Chooses at most `limit` transactions: those of the cycle, the latest others, and those yet to begin.
    fn nodes(&self, limit: usize) -> Vec<TxnId> {
        let round = self.frame.round;
        let in_cycle = self.verdict.arrows.iter().filter(|arrow| arrow.is_in_cycle);
        let others = round.transactions.iter().rev().copied();
        let others = others.filter(|&txn| !self.verdict.is_wait_for || round.end_of(txn).is_none());
        let current = self.frame.world.clients().filter_map(query::session);
        let upcoming = current.map(|session| TxnId {
            number: session.txn.number.saturating_add(session.has_ended().into()),
            ..session.txn
        });
        let upcoming =
            upcoming.filter(|txn| round.transactions.iter().all(|other| other.session != txn.session));
        let mut nodes = Vec::new();
        for txn in in_cycle.flat_map(|arrow| [arrow.from, arrow.to]).chain(others).chain(upcoming) {
            if nodes.len() < limit && !nodes.contains(&txn) {
                nodes.push(txn);
            }
        }
        sort_by_key(&mut nodes, |&txn| txn);
        nodes
    }

    /// Draws two transactions side by side, with each arrow's explanation next to it.
    fn draw_pair(&self, widgets: &mut WidgetPainter<'_>, rect: Rect, nodes: [TxnId; 2]) {
        let mut rect = rect.centered(400.0, 200.0);
        let caption_height = if rect.height >= 140.0 { 34.0 } else { 14.0 };
        let captions = [rect.take_top(caption_height), rect.take_bottom(caption_height)];
        let radius = (rect.height / 2.0).min(rect.width / 13.0);
        let span = rect.inset(radius + 6.0, 0.0);
        let centers = [span.at(0.0, 0.5), span.at(1.0, 0.5)];
        for side in 0..2 {
            if let Some(arrow) = self.verdict.arrows.iter().find(|arrow| arrow.from == nodes[side]) {
                self.draw_arrow(
                    widgets,
                    arrow,
                    [centers[side], centers[1 - side]],
                    radius,
                    0.5 * rect.height,
                );
                draw_explanation(widgets, captions[side], arrow);
            }
            self.draw_node(widgets, nodes[side], centers[side], radius);
        }
        if rect.height >= 76.0 {
            self.draw_verdict(widgets, span.centered(span.width - 2.0 * radius - 8.0, 36.0));
        }
    }

    /// Draws the transactions in a circle, beside a list of the arrows.
    fn draw_circle(&self, widgets: &mut WidgetPainter<'_>, mut rect: Rect, nodes: &[TxnId]) {
        if rect.height >= 150.0 {
            self.draw_verdict(widgets, rect.take_bottom(36.0));
        }
        let radius = (rect.height / 5.0).min(if nodes.len() > 5 { 16.0 } else { 21.0 });
        let area = rect.take_left(0.56 * rect.width).inset(radius + 6.0, radius + 1.0);
        let center = |txn| {
            let index = nodes.iter().position(|&other| other == txn)?;
            let unit = Point::new(0.5, 0.5).polar(0.5, index as f64 / nodes.len() as f64);
            // A triangle reaches only three quarters of the way down its circle.
            Some(area.at(unit.x, if nodes.len() == 3 { unit.y / 0.75 } else { unit.y }))
        };
        let mut list = rect.centered(rect.width, 50.0 * self.verdict.arrows.len() as f64);
        for arrow in &self.verdict.arrows {
            if let (Some(from), Some(to)) = (center(arrow.from), center(arrow.to)) {
                let is_mutual =
                    self.verdict.arrows.iter().any(|back| (back.to, back.from) == (arrow.from, arrow.to));
                self.draw_arrow(widgets, arrow, [from, to], radius, if is_mutual { 8.0 } else { 0.0 });
            }
            let [from, to] = [arrow.from, arrow.to].map(|txn| self.frame.story.name(txn));
            let label = format!("{from} → {to} {}", arrow.kind);
            widgets.text(list.take_top(16.0), label.trim_end(), font::BODY.bold(), self.color(arrow));
            if rect.height >= 46.0 * self.verdict.arrows.len() as f64 {
                widgets.paragraph(list.take_top(30.0), &arrow.cause, font::CAPTION, ColorToken::InkSoft);
            }
        }
        for (txn, at) in nodes.iter().filter_map(|&txn| Some((txn, center(txn)?))) {
            self.draw_node(widgets, txn, at, radius);
        }
    }

    fn draw_verdict(&self, widgets: &mut WidgetPainter<'_>, mut rect: Rect) {
        if !self.hides_verdict {
            let Verdict { title, detail, tint, .. } = self.verdict;
            widgets.text(rect.take_top(20.0), title, TextStyle::sans(15.0).bold().middle(), tint.text());
            widgets.first_fitting(rect, &[detail], font::BODY.middle(), ColorToken::InkSoft);
        }
    }

    fn color(&self, arrow: &Arrow) -> ColorToken {
        if arrow.is_in_cycle && !self.hides_verdict { ColorToken::Danger } else { ColorToken::InkSoft }
    }

    fn draw_node(&self, widgets: &mut WidgetPainter<'_>, txn: TxnId, at: Point, radius: f64) {
        let (tint, end) = (tint(txn.session), self.frame.round.end_of(txn));
        let style = match end {
            Some(StatementResult::Committed) => Style::fill(tint.fill()).with_stroke(tint.stroke(), 2.0),
            Some(_) => Style::fill(ColorToken::Sunk).with_stroke(ColorToken::Control, 1.0),
            None => Style::fill(ColorToken::Sheet).with_stroke(tint.stroke(), 2.0).dashed(4.0, 3.0),
        };
        let mut widgets = widgets.nested(txn);
        widgets.pen().circle(at, radius, style);
        let mut inside = Rect::from_center(at, 2.0 * radius, 30.0);
        if let Some(person) = self.frame.story.person(txn.session).filter(|_| radius >= 22.0) {
            widgets.text(inside.take_bottom(14.0), &person, font::CAPTION.middle(), ColorToken::InkSoft);
        }
        let font = if radius >= 22.0 { font::TITLE } else { font::CAPTION };
        let names = [self.frame.story.name(txn), self.frame.story.wording.value(&TxnId::first(txn.session))];
        widgets.first_fitting(inside, &[&names[0], &names[1]], font.middle(), ColorToken::Ink);
        if matches!(end, Some(StatementResult::Aborted(_))) {
            widgets.badge(at.polar(radius + 3.0, 0.125), Icon::Cross, ColorToken::Danger);
        }
    }

    /// Draws an arrow between two nodes, with its control points `bend` pixels to the left of the direct line.
    fn draw_arrow(
        &self,
        widgets: &mut WidgetPainter<'_>,
        arrow: &Arrow,
        [from, to]: [Point; 2],
        radius: f64,
        bend: f64,
    ) {
        let direction = from.direction(to);
        let offset = Point::new(direction.y, -direction.x) * bend;
        let start = from.towards(from.lerp(to, 0.25) + offset, radius);
        let tip = to.towards(from.lerp(to, 0.75) + offset, radius + 2.0);
        let control = |fraction| from.towards(to, radius).lerp(to.towards(from, radius), fraction) + offset;
        let is_committed = |txn| self.frame.round.end_of(txn) == Some(&StatementResult::Committed);
        let mut style = Style::stroke(self.color(arrow), if arrow.is_in_cycle { 2.2 } else { 1.4 });
        if !(is_committed(arrow.from) && is_committed(arrow.to)) {
            style = style.dashed(6.0, 4.0);
        }
        let curve = Segment::Cubic(control(0.25), control(0.75), tip.towards(control(0.75), 6.0));
        widgets.pen().path(vec![Segment::Move(start), curve], style);
        widgets.pen().arrowhead(control(0.75), tip, 10.0, 9.0, Style::fill(self.color(arrow)));
    }
}

fn draw_explanation(widgets: &mut WidgetPainter<'_>, mut rect: Rect, arrow: &Arrow) {
    if rect.height >= 30.0 || arrow.cause.is_empty() {
        widgets.text(rect.take_top(18.0), &arrow.meaning, font::BODY.bold().middle(), ColorToken::Ink);
    }
    if !arrow.cause.is_empty() {
        let full = format!("{} · {}", arrow.kind, arrow.cause);
        widgets.first_fitting(
            rect,
            &[full.trim_start_matches(" · "), &arrow.cause, arrow.kind],
            font::CAPTION.middle(),
            ColorToken::InkSoft,
        );
    }
}
