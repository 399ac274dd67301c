//! Draws each node as a column whose height is the value that the election compares: its id in the bully
//! algorithm, or its random number, so that a tie is visible.

use faultscope_framework::lab::diagram::{Diagram, NodeShape, NodeStyle, Tint, font};
use faultscope_protocol::election::Variant as Algorithm;
use faultscope_scene::{Anchor, ColorToken, Rect, Style};

use super::common;
use super::history::History;
use crate::election::query::{leader_view, participants};
use crate::election::{Node, World, strings};

/// The smallest distance between two columns, in pixels.
const MIN_PITCH: f64 = 40.0;

pub(super) fn draw(world: World<'_>, history: &History, diagram: &mut Diagram<'_>, mut area: Rect) {
    let nodes: Vec<Node<'_>> = participants(world).collect();
    let pitch = (area.width / nodes.len().max(1) as f64).min(220.0);
    if pitch < MIN_PITCH {
        return common::draw_as_discs(world, diagram, area.inset(0.0, 6.0), &|node| {
            common::leader_tint(world, node)
        });
    }
    let numbers = world.params().filter(|params| params.variant == Algorithm::RandomMax);
    let axis = if numbers.is_some() { strings::HIGHEST_NUMBER_WINS } else { strings::HIGHEST_ID_WINS };
    let (caption, floor) = (diagram.localize(axis), area.take_bottom(20.0));
    let mut widgets = diagram.widgets(None).behind();
    widgets.pen().line(floor.at(0.0, 0.1), floor.at(1.0, 0.1), Style::stroke(ColorToken::Rule, 1.5));
    widgets.text(
        Rect { y: floor.y + 5.0, height: 15.0, ..floor },
        caption,
        font::BODY.middle(),
        ColorToken::Quiet,
    );
    // Leave space for messages that arch over the tallest column. Those between neighbours use the gaps.
    area.take_top(if diagram.is_short() { 14.0 } else { 34.0 });
    let (row, shortest) =
        (area.centered(pitch * nodes.len() as f64, area.height), (0.5 * area.height).min(128.0));
    let width = (pitch - 100.0).clamp(0.8 * pitch.min(100.0), 120.0);
    let spacing = (row.width - width) / nodes.len().saturating_sub(1).max(1) as f64;
    for (index, &node) in nodes.iter().enumerate() {
        let number = history.numbers.get(&node.id).copied();
        let (rank, top_rank) = match numbers {
            Some(params) => (number.unwrap_or(1), params.numbers),
            None => (u32::from(node.id.number()), nodes.len() as u32),
        };
        let fraction = f64::from(rank.saturating_sub(1)) / f64::from(top_rank.saturating_sub(1).max(1));
        let mut slot = Rect { x: row.x + index as f64 * spacing, width, ..row };
        let rect = slot.take_bottom(shortest + fraction * (row.height - shortest));
        draw_column(world, diagram, node, rect, number);
    }
}

fn draw_column(world: World<'_>, diagram: &mut Diagram<'_>, node: Node<'_>, rect: Rect, number: Option<u32>) {
    let style = common::style(world, diagram, node, NodeShape::Box);
    let mut inside = diagram.node(node.id, rect, &NodeStyle { status: String::new(), ..style.clone() });
    let view = leader_view(node);
    let followed = view.and_then(|view| view.leader).filter(|&leader| leader != node.id);
    let lang = diagram.lang();
    let mut widgets = diagram.widgets(node.id);
    if style.tint != Tint::Neutral {
        let panel = Rect { x: rect.x + 4.0, width: rect.width - 8.0, height: inside.height + 2.0, ..inside };
        widgets.pen().rect(panel, 3.0, Style::fill(style.tint.fill()));
    }
    inside.take_top(3.0);
    let is_leader = view.is_some_and(|view| view.is_leader);
    if is_leader {
        let crown = inside.take_top((inside.height - 52.0).min(44.0));
        common::draw_crown(&mut widgets, crown.inset(4.0, 4.0), &style);
    }
    let figure = number.map_or_else(|| node.id.to_string(), |number| number.to_string());
    let color = if view.is_some() { ColorToken::Ink } else { ColorToken::Quiet };
    widgets.value(inside.take_top((inside.height - 26.0).min(36.0)), &figure, 28.0, Anchor::Middle, color);
    let text_row = |row: Rect| Rect { x: rect.x + 3.0, width: rect.width - 6.0, ..row };
    let brief = followed.map_or_else(String::new, |leader| format!("→ {leader}"));
    let status = text_row(inside.take_top(16.0));
    widgets.first_fitting(status, &[&style.status, &brief], font::CAPTION.middle(), style.status_tint.text());
    if number.is_some() {
        // The large label is the random number, so add the id, for which the header may have had no space.
        widgets.text(inside.take_bottom(15.0), &node.id.to_string(), font::TITLE.middle(), ColorToken::Ink);
    } else if let Some(view) = view.filter(|view| view.epoch > 0 && inside.height >= 24.0) {
        let epoch = strings::EPOCH.fill(lang, &[("epoch", &view.epoch.to_string())]);
        let row = text_row(inside.take_bottom(15.0));
        widgets.first_fitting(row, &[&epoch], font::CAPTION.middle(), ColorToken::InkSoft);
    }
    common::draw_timeout(diagram, node, inside.take_top(10.0).inset(4.0, 2.0), &style);
}
