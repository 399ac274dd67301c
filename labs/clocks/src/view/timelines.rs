//! The processes' timelines, with their events and messages.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::logical::{EventKind, process_index};

use super::focus::{Focus, is_violation};
use super::layout::{Layout, Placed};
use super::regions::CONCURRENT;
use super::stamp::{CELL_HEIGHT, draw_vector, scalar, vector_width};
use crate::{World, strings};

/// Adds what `draw` draws to the part `timelines` if a lesson lights all of `processes`.
fn on_timelines<'a>(diagram: &mut Diagram<'a>, processes: &[NodeId], draw: impl FnOnce(&mut Diagram<'a>)) {
    if processes.iter().all(|&process| diagram.is_node_lit(process)) {
        diagram.part("timelines", draw);
    } else {
        draw(diagram);
    }
}

/// Marks a path along timelines and messages that ends at the latest event.
pub(super) fn draw_path(diagram: &mut Diagram<'_>, layout: &Layout<'_>) {
    let path = std::iter::successors(layout.events().next_back(), |later| {
        layout.events().rfind(|(entry, _)| entry.happened_before(later.0))
    });
    let points: Vec<Point> = path.map(|placed| layout.marker(placed).center()).collect();
    if points.len() > 1 {
        let style = Style::stroke(ColorToken::Accent, 12.0).faded(0.3);
        diagram.widgets(None).behind().pen().polyline(&points, false, style);
    }
}

pub(super) fn draw_processes(
    diagram: &mut Diagram<'_>,
    layout: &Layout<'_>,
    world: World<'_>,
    shows_time: bool,
) {
    let size = if layout.is_spacious { 46.0 } else { 28.0 };
    let offset = if layout.is_vertical && !shows_time { -18.0 } else { -34.0 };
    for node in world.servers() {
        let (tint, center) = (Tint::owner(process_index(node.id)), layout.on_line(node.id, offset));
        let start = layout.on_line(node.id, if layout.is_vertical { -4.0 } else { offset + size / 2.0 });
        on_timelines(diagram, &[node.id], |diagram| {
            diagram.widgets(None).behind().arrow(
                start,
                layout.on_line(node.id, layout.length),
                tint.stroke(),
            );
        });
        let style =
            NodeStyle { tint, reserves_timer_arc: false, ..diagram.node_style(node.id, NodeShape::Disc) };
        diagram.node(node.id, Rect::from_center(center, size, size), &style);
        if shows_time {
            let text = match node.clock.wall_us(diagram.now_us()).div_euclid(1000) {
                wall_ms @ -999_999..=999_999 => format!("{wall_ms} ms"),
                wall_ms => format!("{} s", wall_ms.div_euclid(1000)),
            };
            let rect = Rect::from_center(center + Point::new(0.0, size / 2.0 + 8.0), 66.0, 14.0);
            diagram.widgets(node.id).exact().text(rect, &text, font::CAPTION.middle(), ColorToken::InkSoft);
        }
    }
}

/// Returns the point just outside `rect` in the direction of `target`.
fn edge(rect: Rect, target: Point) -> Point {
    let direction = rect.center().direction(target);
    let reach = (rect.width / direction.x.abs()).min(rect.height / direction.y.abs()).min(rect.width);
    rect.center().towards(target, reach / 2.0 + 1.0)
}

/// Returns a point beside an event that a straight arrow would cross, and so would seem to start from.
fn detour(layout: &Layout<'_>, start: Rect, end: Rect) -> Option<Point> {
    let across = |rect: Rect| if layout.is_vertical { rect.center().x } else { rect.center().y };
    layout.entries.iter().find_map(|&placed| {
        let rect = layout.marker(placed).inflated(6.0);
        let fraction = (across(rect) - across(start)) / (across(end) - across(start));
        let crossing = start.center().lerp(end.center(), fraction);
        let sides =
            [0.0, 1.0].map(|side| if layout.is_vertical { rect.at(0.5, side) } else { rect.at(side, 0.5) });
        let nearest = sides.into_iter().min_by_key(|side| side.distance(crossing) as u32);
        nearest.filter(|_| (0.1..0.9).contains(&fraction) && rect.contains(crossing))
    })
}

/// Returns the ends of the line of a send whose message was lost. It stops short of the recipient's events.
fn lost_line(layout: &Layout<'_>, send: Placed<'_>) -> Option<(Point, Point)> {
    let to = send.0.event.kind.peer().filter(|_| send.0.is_lost)?;
    let (start, target) = (layout.marker(send), layout.on_line(to, send.1 + 16.0));
    let end = target.towards(start.center(), 0.35 * layout.lane_width());
    Some((edge(start, end), end))
}

/// Draws an arrow for each receipt and a cross for each loss, and sets the paths of the messages that have not arrived.
pub(super) fn draw_messages(diagram: &mut Diagram<'_>, layout: &Layout<'_>) {
    for &(entry, offset) in &layout.entries {
        let EventKind::Receive { from, .. } = entry.event.kind else { continue };
        let send = layout.events().find(|(other, _)| other.is_send_of(&entry.event));
        let color = match send {
            Some((send, _)) if entry.rejection.is_some() || is_violation(diagram, send, entry) => {
                ColorToken::Danger
            }
            Some(_) => ColorToken::Ink,
            None => ColorToken::Control,
        };
        let start =
            send.map_or(Rect::from_center(layout.on_line(from, 0.0), 1.0, 1.0), |send| layout.marker(send));
        let end = layout.marker((entry, offset));
        on_timelines(diagram, &[from, entry.event.process], |diagram| {
            let mut widgets = diagram.widgets(None).behind().named(("message", entry.id));
            let bend = detour(layout, start, end);
            let mut tail = edge(start, bend.unwrap_or(end.center()));
            if let Some(bend) = bend {
                widgets.pen().line(tail, bend, Style::stroke(color, 1.5));
                tail = bend;
            }
            widgets.arrow(tail, edge(end, tail), color);
        });
    }
    for send in layout.events() {
        let Some((start, end)) = lost_line(layout, send) else { continue };
        on_timelines(diagram, &[send.0.event.process], |diagram| {
            let mut widgets = diagram.widgets(None).behind().named(("lost", send.0.id));
            widgets.pen().line(start, end, Style::stroke(ColorToken::Danger, 1.5).dashed(4.0, 3.0));
            widgets.icon(Rect::from_center(end, 16.0, 16.0), Icon::Cross, ColorToken::Danger);
        });
    }
    diagram.message_paths(&|message| {
        let send = layout.events().find(|(entry, _)| {
            (entry.event.process, entry.event.kind, entry.at_us)
                == (message.from, EventKind::Send { to: message.to }, message.sent_us)
        });
        // The fading cross of a fresh loss must cover the lasting one, or two messages would seem lost.
        let own = layout.events().find(|(entry, _)| entry.message == Some(message.id));
        if let Some((start, end)) = own.and_then(|send| lost_line(layout, send)) {
            return Some((end.towards(start, 1.0), end));
        }
        let end = layout.on_line(message.to, layout.next_offset());
        let start = send.map_or(layout.on_line(message.from, 0.0), |send| edge(layout.marker(send), end));
        Some((start, end))
    });
}

pub(super) fn draw_events(diagram: &mut Diagram<'_>, layout: &Layout<'_>, focus: Option<Focus<'_>>) {
    let wording = diagram.wording();
    for &placed in &layout.entries {
        let is_selected = focus.is_some_and(|focus| focus.selected.0.id == placed.0.id);
        on_timelines(diagram, &[placed.0.event.process], |diagram| {
            draw_event(diagram, layout, placed, Style::stroke(ColorToken::Ink, 1.5), is_selected);
            let (event, lang) = (&placed.0.event, diagram.lang());
            diagram.describe(event.process, || {
                let text = match event.kind {
                    EventKind::Send { .. } => strings::DESCRIBED_SEND,
                    EventKind::Receive { .. } => strings::DESCRIBED_RECEIPT,
                    EventKind::Local => strings::DESCRIBED_LOCAL,
                };
                let peer = event.kind.peer().map_or("", strings::process_name);
                let stamp = placed
                    .0
                    .rejection
                    .map_or_else(|| event.timestamp.to_string(), |it| it.get(lang).to_owned());
                fill!(text, wording, peer; stamp)
            });
        });
    }
    if let Some(focus) = focus {
        diagram.part("pair", |diagram| draw_rings(diagram, layout, focus));
    }
}

/// Rings and names the events that are compared.
fn draw_rings(diagram: &mut Diagram<'_>, layout: &Layout<'_>, Focus { selected, compared }: Focus<'_>) {
    let is_wrong = compared.is_some_and(|compared| is_violation(diagram, compared.0, selected.0));
    for (placed, color) in [(Some(selected), ColorToken::Accent), (compared, CONCURRENT)] {
        let Some(placed) = placed else { continue };
        let (ring, name) = (layout.marker(placed).inflated(3.0), diagram.wording().value(&placed.0.name()));
        let color = if is_wrong { ColorToken::Danger } else { color };
        let corner =
            if layout.inline_vector(placed.0.event.timestamp).is_some() { 5.0 } else { ring.height / 2.0 };
        let width = font::BODY.bold().width_of(&name);
        let (x, y) = ((ring.width + width) / 2.0 + 3.0, if layout.is_vertical { 0.0 } else { 10.0 });
        let sides = [x, -x].map(|x| Rect::from_center(ring.center() + Point::new(x, y), width, 14.0));
        let label = sides.into_iter().find(|&rect| diagram.is_free(rect));
        let mut widgets = diagram.widgets(None).named(("ring", placed.0.id));
        widgets.pen().rect(ring, corner, Style::stroke(color, 2.0));
        if let Some(label) = label {
            widgets.text(label, &name, font::BODY.bold(), color);
        }
    }
}

fn draw_event(
    diagram: &mut Diagram<'_>,
    layout: &Layout<'_>,
    placed: Placed<'_>,
    outline: Style,
    is_selected: bool,
) {
    let (entry, rect, lang) = (placed.0, layout.marker(placed), diagram.lang());
    let (timestamp, process) = (entry.event.timestamp, entry.event.process);
    let mut widgets = diagram.widgets(None).named(("event", entry.id));
    widgets.reserve(rect);
    if let Some(vector) = layout.inline_vector(timestamp) {
        draw_vector(&mut widgets, rect, vector, vector);
    } else if let Some(rejection) = entry.rejection {
        widgets.pen().rect(
            rect,
            4.0,
            Style::stroke(ColorToken::Danger, 1.5).with_fill(ColorToken::DangerFill),
        );
        let mut inside = rect.inset(3.0, 0.0);
        widgets.icon(inside.take_left(13.0), Icon::Cross, ColorToken::Danger);
        widgets.text(inside, rejection.get(lang), font::BODY.middle(), ColorToken::Ink);
    } else {
        let (fill, ink) = if is_selected {
            (ColorToken::Ink, ColorToken::Sheet)
        } else {
            (ColorToken::Sheet, ColorToken::Ink)
        };
        widgets.pen().rect(rect, rect.height / 2.0, outline.with_fill(fill));
        widgets.text(rect, &scalar(timestamp).to_string(), font::TITLE.middle(), ink);
    }
    if !layout.has_labels() {
        return;
    }
    // The label goes on the side that the event's message does not use.
    let is_below = layout.is_spacious
        && entry.event.kind.peer().map_or(process_index(process) > 0, |peer| peer < process);
    let center =
        rect.center() + Point::new(0.0, (rect.height / 2.0 + 14.0) * if is_below { 1.0 } else { -1.0 });
    if let Some(vector) = timestamp.vector() {
        draw_vector(
            &mut widgets,
            Rect::from_center(center, vector_width(vector), CELL_HEIGHT).moved_into(layout.area),
            vector,
            vector,
        );
    } else if timestamp.hybrid().is_some() {
        let text = fill!(strings::CLOCK_READING, lang, time = entry.wall_ms());
        widgets.text(
            Rect::from_center(center, 70.0, 14.0),
            &text,
            font::CAPTION.middle(),
            ColorToken::InkSoft,
        );
    }
}

/// Draws the send and the receipt that a gesture would add.
pub(super) fn draw_preview(diagram: &mut Diagram<'_>, layout: &Layout<'_>, ends: [Placed<'_>; 2]) {
    let [start, end] = ends.map(|placed| layout.marker(placed));
    diagram.widgets(None).exact().arrow(
        edge(start, end.center()),
        edge(end, start.center()),
        ColorToken::Accent,
    );
    for placed in ends {
        draw_event(diagram, layout, placed, Style::stroke(ColorToken::Accent, 1.5).dashed(4.0, 3.0), false);
    }
}
