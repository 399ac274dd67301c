//! The lock service in each of its forms: Redis servers and mutexes, each with a padlock, or a coordination
//! service with its queue of znodes.

use faultscope_core::elapsed_us;
use faultscope_lab::prelude::*;
use faultscope_lab_shared::coordination::view::{Ensemble, ZOOKEEPER};
use faultscope_protocol::coordination::Timer as ServiceTimer;
use faultscope_protocol::lock::{LOCK_ROOT, Lock, Params, RESOURCE, Timer, Variant};

use super::appearance::client_tint;
use super::chubby;
use crate::{Node, World, query, strings};

pub(super) fn draw(world: World<'_>, params: &Params, diagram: &mut Diagram<'_>, rect: Rect) {
    let servers: Vec<Node<'_>> = world.servers().filter(|node| node.role() != RESOURCE).collect();
    if params.variant.uses_service() {
        return draw_ensemble(world, params, diagram, &servers, rect);
    }
    let count = servers.len();
    let (row, gap) = (rect.centered(340.0 * count as f64, rect.height), if count > 2 { 8.0 } else { 24.0 });
    for (index, &node) in servers.iter().enumerate() {
        let rect = row.column(index, count, gap).centered(250.0, row.height);
        let mut style = NodeStyle { tint: Tint::Neutral, ..diagram.node_style(node.id, NodeShape::Box) };
        if font::TITLE.width_of(&style.name) + 46.0 > rect.width {
            style.name.clear();
        }
        style.status = match query::as_store(node) {
            _ if params.variant == Variant::None => diagram.localize(strings::UNUSED).to_owned(),
            Some(store) if params.variant != Variant::Redlock && count > 1 => {
                let role = if store.is_primary(node.id) { strings::PRIMARY } else { strings::REPLICA };
                if !store.is_primary(node.id) {
                    diagram.link(store.primary, node.id);
                }
                diagram.localize(role).to_owned()
            }
            _ => String::new(),
        };
        let inside = diagram.node(node.id, rect, &style);
        if inside.height >= 24.0 {
            draw_lock(params, diagram, node, inside);
        }
    }
}

/// Draws the padlock of a Redis server or mutex, with its lease or its waiting clients.
fn draw_lock(params: &Params, diagram: &mut Diagram<'_>, node: Node<'_>, mut rect: Rect) {
    let wording = diagram.wording();
    let (lang, wall_us) = (diagram.lang(), node.clock.wall_us(diagram.now_us()));
    let key = query::as_store(node).and_then(|store| store.lock);
    let holder = key.map(|key| key.owner).or_else(|| query::holder_at(node)).map(|owner| owner.client);
    let tint = holder.map_or(Tint::Neutral, client_tint);
    // The server judges expiry by its own wall clock, so the bar empties when that clock jumps.
    let left_us = key.and_then(|key| key.expires_us).map(|expires_us| elapsed_us(wall_us, expires_us));
    let fraction = left_us.map(|left_us| left_us as f64 / params.ttl_us.max(1) as f64);
    let mut widgets = diagram.widgets(node.id);
    if rect.width < 170.0 {
        let bar = rect.take_bottom(8.0);
        draw_padlock(&mut widgets, rect, holder, wording);
        if let Some(fraction) = fraction {
            widgets.bar(bar.inset(0.0, 1.5).translated(Point::new(0.0, 1.5)), fraction, 0.0, tint);
        }
        return;
    }
    draw_padlock(&mut widgets, rect.take_left(54.0), holder, wording);
    rect.take_left(8.0);
    let mut rect = rect.centered(rect.width, 56.0);
    // A server that is not running cannot delete a key whose lease has ended.
    let has_lapsed = node.status != Status::Up && left_us == Some(0);
    let held_by =
        if has_lapsed || query::has_setex_key(node) { strings::KEY_SET_BY } else { strings::HELD_BY };
    let held = match holder {
        Some(holder) => fill!(held_by, wording, client = holder),
        None if node.status != Status::Up => strings::NO_HOLDER.get(lang).to_owned(),
        None => strings::FREE.get(lang).to_owned(),
    };
    let token = key.and_then(|key| key.token).map(|token| strings::token_label(token, lang));
    let full = token.as_ref().map_or_else(|| held.clone(), |token| format!("{held} · {token}"));
    let first_line = if holder.is_some() { rect.take_top(0.4 * rect.height.max(36.0)) } else { rect };
    // The padlock also names the holder.
    widgets.first_fitting(first_line, &[&full, token.as_ref().unwrap_or(&held)], font::BODY, ColorToken::Ink);
    if let Some((left_us, fraction)) = left_us.zip(fraction) {
        let left = fill!(strings::LEASE_LEFT, lang, ms = format_thousands(left_us.div_ceil(1_000)));
        widgets.text(rect.take_bottom(14.0), &left, font::CAPTION, ColorToken::InkSoft);
        widgets.bar(rect.centered(rect.width, 8.0), fraction, 0.0, tint);
    } else if let Some(Lock::Mutex(mutex)) = node.machine() {
        let waiting =
            |client: NodeId| Chip::new(wording.value(&client), client_tint(client)).pending_if(true);
        widgets.chips(rect, &mutex.queue.iter().map(|owner| waiting(owner.client)).collect::<Vec<_>>());
    } else if holder.is_some() {
        widgets.text(rect, strings::NEVER_EXPIRES.get(lang), font::BODY, ColorToken::Warn);
    }
}

fn draw_ensemble(
    world: World<'_>,
    params: &Params,
    diagram: &mut Diagram<'_>,
    servers: &[Node<'_>],
    rect: Rect,
) {
    let wording = diagram.wording();
    let session = |node| Some((node, &query::as_client(node)?.service.as_ref()?.client));
    let service = Ensemble {
        terms: if params.variant == Variant::Chubby { &chubby::TERMS } else { &ZOOKEEPER },
        root: LOCK_ROOT,
        servers: servers.iter().map(|&node| (*node, query::as_server(node))).collect(),
        clients: world.clients().filter_map(session).map(|(node, client)| (node.id, client)).collect(),
        state: query::newest_state(world),
        tint: &client_tint,
        session_timer: |session| json!(Timer::Service(ServiceTimer::Session(session))),
    };
    let head = service.draw(diagram, rect.centered(760.0, rect.height));
    draw_padlock(
        &mut diagram.widgets(None),
        head.inset(3.0, 0.0),
        query::grantees(world).first().copied(),
        wording,
    );
}

/// Draws the largest padlock that fits: closed and in its holder's colour, or open.
fn draw_padlock(widgets: &mut WidgetPainter<'_>, rect: Rect, holder: Option<NodeId>, wording: Wording<'_>) {
    let height = rect.height.min(rect.width / 0.8).min(58.0);
    let mut bounds = rect.centered(0.8 * height, height);
    let body = bounds.take_bottom(0.56 * height);
    let tint = holder.map_or(Tint::Neutral, client_tint);
    let (radius, width) = (0.28 * body.width, (height as f32 / 12.0).max(1.5));
    let stroke = Style::stroke(tint.stroke(), width);
    let center = Point::new(body.center().x, bounds.y + radius + f64::from(width) / 2.0);
    // An open shackle is swung aside on its right leg.
    let (center, free_end) = match holder {
        Some(_) => (center, body.y),
        None => (center - Point::new(0.9 * radius, 0.0), center.y + 1.0),
    };
    let (left, right) = (center - Point::new(radius, 0.0), center + Point::new(radius, 0.0));
    let mut pen = widgets.pen();
    pen.arc(center, radius, 0.75, 0.5, stroke);
    pen.line(left, Point::new(left.x, free_end), stroke).line(right, Point::new(right.x, body.y), stroke);
    pen.rect(body, 4.0, Style::fill(tint.fill()).with_stroke(tint.stroke(), 0.6 * width));
    if let Some(holder) = holder {
        let font = if body.width >= 30.0 { font::TITLE } else { font::CAPTION };
        widgets.first_fitting(body, &[&wording.value(&holder)], font.middle(), ColorToken::Ink);
    }
}
