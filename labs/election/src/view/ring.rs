//! The ring: nodes joined by one-way links, around arcs that show how far each id has travelled.

use faultscope_lab::prelude::*;
use faultscope_protocol::election::{Election, Message};

use super::common;
use super::history::{History, IdProgress};
use crate::query::participants;
use crate::{Node, World, strings};

/// The maximum number of nodes for which captions are drawn.
const MAX_CAPTIONED_NODES: usize = 8;
/// The width of a caption, in pixels.
const CAPTION_WIDTH: f64 = 82.0;

pub(super) fn draw(world: World<'_>, history: &History, diagram: &mut Diagram<'_>, area: Rect) {
    let nodes: Vec<Node<'_>> = participants(world).collect();
    let count = nodes.len().max(1) as f64;
    let outer = area.width.min(area.height) / 2.0 - 8.0;
    let diameter = (0.4 * outer).clamp(54.0, 88.0).min(0.8 * std::f64::consts::TAU * outer / (count + 3.0));
    let (center, radius) = (area.center() + Point::new(0.0, 8.0), outer - diameter / 2.0);
    let position = |index: usize| center.polar(radius, index as f64 / count);
    for (index, &node) in nodes.iter().enumerate() {
        let disc = Rect::from_center(position(index), diameter, diameter);
        let subtitle = match node.machine() {
            Some(Election::Ring(ring)) => strings::short_ring_id(ring.id).to_string(),
            _ => String::new(),
        };
        let style = NodeStyle { subtitle, ..common::style(world, diagram, node, NodeShape::Disc) };
        diagram.node(node.id, disc, &style);
        if let Some(countdown) = style.timer_arc.and_then(|name| diagram.countdown(node.id, name)) {
            let radius = diameter / 2.0 - 2.5;
            diagram.part("timers", |diagram| {
                diagram.widgets(node.id).urgent_arc(disc.center(), radius, countdown);
            });
        }
        if let Some(next) = nodes.get((index + 1) % nodes.len()).filter(|next| next.id != node.id) {
            diagram.styled_link(node.id, next.id, Style::stroke(ColorToken::Control, 2.0));
            let tip = position(index + 1).towards(disc.center(), diameter / 2.0 + 1.0);
            let size = (diameter / 6.0) as f32;
            let mut widgets = diagram.widgets(None).behind();
            widgets.pen().arrowhead(disc.center(), tip, size, size, Style::fill(ColorToken::Control));
        }
        let crown = Rect::from_center(disc.at(0.5, 0.0), diameter / 3.0, diameter / 4.0);
        common::draw_crown(&mut diagram.widgets(node.id), crown, &style);
        if nodes.len() <= MAX_CAPTIONED_NODES && area.width >= 460.0 {
            let is_left = disc.center().x < center.x - 1.0;
            let x = if is_left { disc.x - CAPTION_WIDTH - 4.0 } else { disc.right() + 4.0 };
            // Captions at the top and bottom are shifted outwards, away from the links.
            let y = disc.center().y - 20.0 + 14.0 * (disc.center().y - center.y) / radius.max(1.0);
            draw_caption(world, diagram, node, Rect::new(x, y, CAPTION_WIDTH, 40.0), &style, is_left);
        }
    }
    // Messages travel along the chords, so keep the arcs inside the circle tangent to the chords.
    let chord_radius = center.distance(position(0).lerp(position(1), 0.5));
    let inner = (chord_radius - 18.0).min(radius - diameter / 2.0 - 10.0).max(0.3 * radius);
    draw_trails(world, history, diagram, center, inner);
}

/// Draws a node's role above its ring id, if there is space. The id has the same colour as its progress arc.
fn draw_caption(
    world: World<'_>,
    diagram: &mut Diagram<'_>,
    node: Node<'_>,
    mut rect: Rect,
    style: &NodeStyle,
    is_left: bool,
) {
    if !diagram.is_free(rect) {
        return;
    }
    let role = NodeStyle { status: String::new(), ..style.clone() };
    diagram.caption(node.id, rect.take_top(18.0), &role, if is_left { Anchor::End } else { Anchor::Start });
    if !style.subtitle.is_empty() {
        let chip = Chip::new(format!("ID {}", style.subtitle), common::own_tint(world, node.id));
        let bounds = if is_left { rect.take_right(chip.width()) } else { rect.take_left(chip.width()) };
        diagram.widgets(node.id).chip(bounds, &chip);
    }
}

fn draw_trails(world: World<'_>, history: &History, diagram: &mut Diagram<'_>, center: Point, radius: f64) {
    let count = world.servers().len().max(1) as f64;
    let spacing = (0.62 * radius / count).min(16.0);
    for trail in &history.trails {
        let index = f64::from(trail.origin.number().saturating_sub(1));
        let hops = f64::from(trail.hops).max(hops_in_flight(world, history, trail, diagram.now_us()));
        let (lane, start, sweep) = (radius - index * spacing, index / count, hops / count);
        let color = common::own_tint(world, trail.origin).stroke();
        let mut widgets = diagram.widgets(None).exact();
        let mut pen = widgets.pen();
        pen.arc(center, lane, start, sweep, Style::stroke(color, (spacing as f32 / 3.0).max(1.0)));
        if spacing >= 6.0 {
            pen.circle(center.polar(lane, start), spacing / 3.0, Style::fill(color));
            if trail.is_discarded {
                let at = center.polar(lane, start + sweep);
                pen.circle(at, spacing / 2.5, Style::fill(ColorToken::Sheet));
                pen.glyph(Icon::Cross, at, 1.3 * spacing, Style::stroke(color, 2.0));
            }
        }
    }
    let caption = diagram.localize(strings::HIGHEST_ID_WINS_RING);
    let hub = Rect::from_center(center, 1.7 * (radius - count * spacing + spacing / 2.0), 30.0);
    if hub.width >= 64.0 {
        diagram.widgets(None).paragraph(hub, caption, font::CAPTION.middle(), ColorToken::Quiet);
    }
}

/// Returns the fractional number of links that an id in flight has crossed, or 0 if it is not in flight.
fn hops_in_flight(world: World<'_>, history: &History, trail: &IdProgress, now_us: u64) -> f64 {
    let carries_id = |body: &Message| *body == Message::Election { epoch: history.epoch, id: trail.id };
    let message = world.messages_in_flight().find(|message| carries_id(message.body) && !message.held);
    // The arc of an id that will be lost would have to shrink again.
    let is_down = |id| world.node(id).is_some_and(|node| node.status == Status::Down);
    let message =
        message.filter(|message| !world.is_partitioned(message.from, message.to) && !is_down(message.to));
    message.map_or(0.0, |message| {
        let total_us = message.arrives_us.saturating_sub(message.sent_us).max(1);
        f64::from(trail.hops) + now_us.saturating_sub(message.sent_us).min(total_us) as f64 / total_us as f64
    })
}
