//! Draws the servers, each with its label, what it holds, its latest answer to a client and, for a binary, its
//! latest log line.

use faultscope_lab::diagram::layout::{CircleLabels, CircleSlot};
use faultscope_lab::prelude::*;

use super::history::Observations;
use super::{LINE_HEIGHT, describe, holdings};
use crate::protocol::{PlaygroundNode, abbreviate};
use crate::{Node, World, strings};

/// The largest number of servers on a circle.
pub(super) const MAX_ON_CIRCLE: usize = 9;
/// The `node.show` colour index for red, which follows the eight owner colours.
const RED: u8 = 9;

pub(super) fn draw(world: World<'_>, history: &Observations, diagram: &mut Diagram<'_>, area: Rect) {
    let count = world.servers().len();
    let has_services = world.services().len() > 0;
    let slots = if count > MAX_ON_CIRCLE {
        square_grid(area, count)
    } else if diagram.is_wide() && !has_services {
        layout::circle(area, count, 76.0, CircleLabels::Beside(170.0))
    } else if count <= if diagram.is_short() { 3 } else { 5 } && (!has_services || area.height >= 190.0) {
        let margin = if diagram.is_wide() { 32.0 } else { 0.0 };
        let min_height = if count <= 3 { 240.0 } else { 280.0 };
        let label_height = if area.height >= min_height { 52.0 } else { 32.0 };
        layout::circle(area.inset(margin, 0.0), count, 76.0, CircleLabels::Stacked(label_height))
    } else {
        // A circle would leave no space for the labels.
        layout::grid(area, count, 1.3, 4.0).into_iter().map(stacked_slot).collect()
    };
    for (slot, server) in slots.into_iter().zip(world.servers()) {
        draw_server(server, history, diagram, slot);
    }
}

/// Places the servers as in the `topology` message, so that neighbours are adjacent, if the rows have space.
fn square_grid(area: Rect, count: usize) -> Vec<CircleSlot> {
    let columns = (count - 1).isqrt() + 1;
    let rows = count.div_ceil(columns);
    if area.height < 26.0 * rows as f64 {
        return layout::grid(area, count, 1.0, 2.0).into_iter().map(stacked_slot).collect();
    }
    let slot = |index| {
        let mut cell = area.row(index / columns, rows, 4.0).column(index % columns, columns, 4.0);
        if cell.height >= 56.0 || cell.width < 84.0 {
            return stacked_slot(cell);
        }
        let diameter = cell.height.min(34.0);
        let disc = cell.take_left(diameter + 4.0).centered(diameter, diameter);
        CircleSlot { disc, label: cell, anchor: Anchor::Start }
    };
    (0..count).map(slot).collect()
}

/// Divides a cell into a disc and as many lines below it as leave the disc legible.
fn stacked_slot(cell: Rect) -> CircleSlot {
    let mut cell = cell.centered(cell.width, 56.0 + 2.0 * LINE_HEIGHT);
    let lines = ((cell.height - 28.0) / LINE_HEIGHT).floor().clamp(0.0, 2.0);
    let label = cell.take_bottom(lines * LINE_HEIGHT);
    CircleSlot { disc: cell.centered(cell.height, cell.height), label, anchor: Anchor::Middle }
}

fn draw_server(node: Node<'_>, history: &Observations, diagram: &mut Diagram<'_>, slot: CircleSlot) {
    let server = node.machine().and_then(PlaygroundNode::server);
    let mut style = diagram.node_style(node.id, NodeShape::Disc);
    style.reserves_timer_arc &= slot.disc.width >= 52.0;
    style.tint = match server {
        Some(server) if server.failure().is_some() || server.color == RED => Tint::Danger,
        Some(server) if server.color > 0 => Tint::Owner(server.color),
        _ => Tint::Neutral,
    };
    diagram.node(node.id, slot.disc, &style);
    draw_label(node, history, diagram, slot);
}

fn draw_label(node: Node<'_>, history: &Observations, diagram: &mut Diagram<'_>, slot: CircleSlot) {
    let wording = diagram.wording();
    let (lang, server) = (diagram.lang(), node.machine().and_then(PlaygroundNode::server));
    let (title, title_tint) = match server {
        _ if node.status == Status::Down => (strings::CRASHED.get(lang), Tint::Danger),
        Some(server) if server.failure().is_some() => (strings::STOPPED.get(lang), Tint::Danger),
        _ => (
            diagram.custom_name(node.id).or(server.map(|server| &*server.label)).unwrap_or_default(),
            Tint::Neutral,
        ),
    };
    let is_shown = !diagram.options.masked_nodes.contains(&node.id);
    let uses_stdio = node.params().is_some_and(|params| params.program.uses_stdio());
    let observation = history.latest.get(&node.id).filter(|_| is_shown);
    let logged = history.logged.get(&node.id).filter(|_| is_shown && uses_stdio && title.is_empty());
    let line_count = u8::from(!title.is_empty() || logged.is_some()) + u8::from(observation.is_some());
    let text_height = f64::from(line_count) * LINE_HEIGHT;
    let room = if is_shown { slot.label.height - text_height } else { 0.0 };
    let fields = holdings::fields(node, history, wording, room);
    let height = text_height + fields.iter().map(holdings::Field::height).sum::<f64>();
    let mut lines = slot.label.centered(slot.label.width, height);
    // In a grid, a line halfway between two discs could belong to either.
    if slot.anchor == Anchor::Middle {
        lines.y = if slot.label.y > slot.disc.y { slot.label.y } else { slot.label.bottom() - lines.height };
    }
    if !title.is_empty() {
        diagram.widgets(node.id).text(
            lines.take_top(LINE_HEIGHT),
            title,
            font::TITLE.anchored(slot.anchor),
            title_tint.text(),
        );
    }
    diagram.part("holdings", |diagram| {
        for field in &fields {
            field.draw(&mut diagram.widgets(node.id), lines.take_top(field.height()), slot.anchor);
        }
    });
    let mut widgets = diagram.widgets(node.id);
    if let Some((observation, params)) = observation.zip(node.params()) {
        let ([long, short], tint) = describe(observation, params, wording);
        let (line, font) = (lines.take_top(LINE_HEIGHT), font::BODY.anchored(slot.anchor));
        // Half of a long result would mislead, so only its success is shown.
        let reply = &observation.reply;
        let success = (reply.is_ok() && tint == Tint::Neutral)
            .then(|| format!("{}: ok", reply.request.operation.kind()));
        if widgets.first_fitting(
            line,
            &[&long, &short, success.as_ref().unwrap_or(&short)],
            font,
            tint.text(),
        ) == 0.0
        {
            widgets.text(line, &short, font, tint.text());
        }
    }
    if let Some(text) = logged {
        draw_log_line(&mut widgets, lines, text, slot.anchor);
    }
}

/// Draws as much of the start of a program's log line as fits.
pub(super) fn draw_log_line(widgets: &mut WidgetPainter<'_>, rect: Rect, text: &str, anchor: Anchor) {
    // The toolkit would drop the first words, but the start of a log line says the most.
    let font = font::CAPTION.anchored(anchor);
    let mut prefixes = (12..40).rev().map(|chars| abbreviate(text, chars));
    let fitting = prefixes.find(|prefix| font.width_of(prefix) <= rect.width);
    widgets.text(rect, &fitting.unwrap_or_default(), font, ColorToken::Quiet);
}
