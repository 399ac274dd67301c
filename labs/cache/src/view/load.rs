//! An open-loop workload: the cache's entries, the requests that wait at each server, and the queue of the database.

use faultscope_lab::diagram::{Chart, Series, TimeAxis};
use faultscope_lab::prelude::*;
use faultscope_protocol::cache::{
    ABSENT_KEYS, CACHE, Content, Database, Operation, Params, Remedy, Store, Workload,
};

use super::history::{SAMPLE_COUNT, Trace, sample_us};
use super::values::Cached;
use crate::strings::{self, command_name, view as text};
use crate::{Node, World, query};

/// The most products whose entries are drawn one by one.
const MAX_DRAWN_KEYS: u32 = 24;
/// The limit that the button sets. A query at the end of such a queue finishes before the default timeout.
const SHORT_QUEUE: u32 = 30;

pub(super) fn draw(diagram: &mut Diagram<'_>, world: World<'_>, params: &Params, trace: &Trace) {
    let (mut area, is_short) = (diagram.area(), diagram.is_short());
    if diagram.options.exercise_verbs.is_none() && !diagram.is_hidden("modes") {
        let buttons = area.take_bottom(30.0).take_bottom(26.0);
        diagram.part("modes", |diagram| draw_remedies(diagram, buttons, world, params));
    }
    // The nodes do not depend on the buttons, so that they stay in place.
    let (height, gap) = (diagram.area().height, if is_short { 8.0 } else { 22.0 });
    let box_height = (0.15 * height).max(52.0);
    let cache = area.take_top(box_height);
    area.take_top(gap);
    let apps = area.take_top(box_height);
    area.take_top(gap);
    let mut databases = area.take_top((0.2 * height).max(56.0));
    area.take_top(gap / 2.0);
    draw_cache(diagram, cache, world, params);
    for (index, node) in world.clients().enumerate() {
        let rect = apps.column(index, world.clients().len(), 8.0);
        draw_app(diagram, rect, world, node, params.read_copy());
        diagram.route(CACHE, node.id, vertical(cache, rect));
        diagram.route(node.id, params.read_copy(), vertical(rect, databases));
    }
    let others =
        Vec::from_iter(world.servers().filter(|node| ![CACHE, params.read_copy()].contains(&node.id)));
    let side = databases.take_right(if others.is_empty() { 0.0 } else { 84.0 }).take_right(78.0);
    for (index, node) in others.iter().enumerate() {
        let style = diagram.node_style(node.id, NodeShape::Box);
        diagram.node(node.id, side.row(index, others.len(), 4.0), &style);
    }
    draw_database(diagram, databases, world, params);
    draw_charts(diagram, area, world, params, trace);
}

/// Draws how many requests wait for a cache that cannot answer, for the holder of a lease, or else for the database.
fn draw_app(diagram: &mut Diagram<'_>, rect: Rect, world: World<'_>, node: Node<'_>, database: NodeId) {
    let style = NodeStyle { icon: Some(Icon::Server), ..diagram.node_style(node.id, NodeShape::Box) };
    let wording = diagram.wording();
    let (mut inside, lang) = (diagram.node(node.id, rect, &style), diagram.lang());
    let Some(app) = query::app(node) else { return };
    let queries = app.requests.values().filter(|it| app.operation(it) == Operation::Read).count();
    let blocked = app.requests.values().filter(|it| it.is_blocked).count();
    let has_cache =
        world.is_connected(node.id, CACHE) && world.node(CACHE).is_some_and(|it| it.status == Status::Up);
    let (template, count) = match blocked {
        _ if !has_cache => (text::WAITING, app.requests.len()),
        0 => (text::WAIT_FOR_DATABASE, queries),
        _ => (text::WAIT_FOR_LEASE, blocked),
    };
    if queries > 0 {
        diagram.stream(node.id, database, 1.0 + queries.min(9) as f32, ColorToken::Warn);
    }
    let (full, brief) = (fill!(template, wording, count), fill!(text::WAITING, lang, count));
    let choices: &[&str] = if count == 0 { &[&brief] } else { &[&full, &brief] };
    let mut widgets = diagram.widgets(node.id);
    widgets.first_fitting(inside.take_bottom(16.0), choices, font::CAPTION, ColorToken::InkSoft);
    draw_waiting(&mut widgets.exact(), inside.inset(0.0, 1.0), blocked);
}

/// Draws as many of `count` waiting requests as fit, from the right.
fn draw_waiting(widgets: &mut WidgetPainter<'_>, rect: Rect, count: usize) {
    let rows = (rect.height / 16.0).clamp(1.0, 3.0) as usize;
    let pitch = (rect.height / rows as f64).max(1.0);
    for index in (0..count.min(rows * (rect.width / pitch) as usize)).filter(|_| pitch >= 8.0) {
        let offset = Point::new(-((index / rows) as f64 + 0.5), (index % rows) as f64 + 0.5) * pitch;
        let dot = Style::fill(ColorToken::WarnFill).with_stroke(ColorToken::Warn, 1.25);
        widgets.pen().circle(rect.at(1.0, 0.0) + offset, 0.38 * pitch, dot);
    }
}

/// Returns the straight path from the bottom of `upper` to the top of `lower`, through the narrower one's middle.
fn vertical(upper: Rect, lower: Rect) -> [Point; 4] {
    let x = if upper.width < lower.width { upper } else { lower }.center().x;
    [0.0, 0.3, 0.7, 1.0].map(|share| Point::new(x, upper.bottom()).lerp(Point::new(x, lower.y), share))
}

fn draw_cache(diagram: &mut Diagram<'_>, rect: Rect, world: World<'_>, params: &Params) {
    let (store, lang) = (query::store(world), diagram.lang());
    let remedy = store.map(|store| store.remedy).filter(|&remedy| remedy != Remedy::None);
    let remedy = remedy.or(params.strategy.has_leases().then_some(Remedy::Leases));
    let status = remedy.map(|remedy| fill!(text::WITH_REMEDY, lang, remedy = strings::remedy(&remedy, lang)));
    let style = diagram.node_style(CACHE, NodeShape::Box);
    let style = NodeStyle { icon: Some(Icon::Key), status: status.unwrap_or_default(), ..style };
    let mut inside = diagram.node(CACHE, rect, &style);
    let Some(store) = store else { return };
    let now_us =
        world.node(CACHE).map_or(0, |node| node.clock.wall_us(diagram.now_us()) - node.clock.offset_us);
    let mut widgets = diagram.widgets(CACHE);
    let entry = |key: &str, chip: Chip| Chip { label: format!("{key}: {}", chip.label), ..chip };
    let chips = match params.workload {
        Workload::ManyKeys if params.keys <= MAX_DRAWN_KEYS => {
            return draw_lifetimes(&mut widgets, inside, store, params, now_us);
        }
        Workload::ManyKeys => {
            let count = store.entries.values().filter(|it| matches!(it.content, Content::Value(_))).count();
            let total = format_thousands(params.keys.into());
            let line = fill!(text::KEYS_CACHED, lang, count = format_thousands(count as u64), total);
            widgets.text(inside.take_right(150.0), &line, font::BODY.end(), ColorToken::InkSoft);
            let share = count as f64 / f64::from(params.keys);
            return widgets.bar(inside.centered(inside.width, 14.0), share, 0.0, Tint::owner(0));
        }
        Workload::MissingKeys => Vec::from_iter((params.keys + 1..=params.keys + ABSENT_KEYS).map(|key| {
            let chip = match store.content(key) {
                Some(Content::Value(_)) => Chip::new(text::NOT_FOUND.get(lang), Tint::owner(0)),
                Some(Content::Lease(_)) => Cached::Lease.chip(lang),
                None => Cached::Empty.chip(lang),
            };
            if inside.width >= 420.0 { entry(&format!("#{key}"), chip) } else { chip }
        })),
        _ => vec![entry(text::PRICE.get(lang), Cached::of(world).chip(lang))],
    };
    for (index, chip) in chips.iter().enumerate() {
        let cell = inside.centered(inside.width, 26.0).column(index, ABSENT_KEYS as usize, 6.0);
        widgets.chip(cell.centered(cell.width, 26.0), chip);
    }
}

/// Draws each product's entry as a bar of the time that it has left.
fn draw_lifetimes(widgets: &mut WidgetPainter<'_>, rect: Rect, store: &Store, params: &Params, now_us: i64) {
    for key in 1..=params.keys {
        let mut cell = rect.column(key as usize - 1, params.keys as usize, 4.0);
        let Some(entry) = store.entries.get(&key).filter(|it| matches!(it.content, Content::Value(_))) else {
            widgets.pen().rect(cell, 2.0, Style::stroke(ColorToken::Warn, 1.0).dashed(3.0, 3.0));
            continue;
        };
        let share =
            entry.expires_us.map_or(1.0, |at_us| (at_us - now_us) as f64 / params.ttl_us.max(1) as f64);
        let tint = Tint::owner(0);
        widgets.pen().rect(cell, 2.0, Style::stroke(tint.stroke(), 1.0).with_fill(tint.fill()));
        let left = cell.take_bottom(cell.height * share.clamp(0.0, 1.0));
        widgets.nested(key).exact().pen().rect(left, 2.0, Style::fill(tint.stroke()));
    }
}

/// Draws the queue from right to left, and the connections to its right.
fn draw_database(diagram: &mut Diagram<'_>, rect: Rect, world: World<'_>, params: &Params) {
    let (id, lang) = (params.read_copy(), diagram.lang());
    let database = query::database(world, id);
    let queued = database.map_or(0, |database| database.queue.len());
    let tint = if queued > 0 { Tint::Warn } else { Tint::Neutral };
    let count = format_thousands(queued as u64);
    let status = match database.map(|database| database.queue_limit) {
        Some(limit) if limit < Database::MAX_QUEUE => fill!(text::QUEUED_OF, lang, count, limit),
        _ => fill!(text::QUEUED, lang, count),
    };
    let style = diagram.node_style(id, NodeShape::Box);
    let style = NodeStyle { icon: Some(Icon::Cylinder), status, status_tint: tint, tint, ..style };
    let mut queue = diagram.node(id, rect, &style);
    let Some(database) = database else { return };
    let mut widgets = diagram.widgets(id).exact();
    let slots = params.connections as usize;
    let mut connections = queue.take_right((30.0 * slots as f64).min(0.4 * queue.width));
    if queue.height >= 50.0 {
        queue.take_bottom(19.0);
        let (caption, label) =
            (connections.take_bottom(19.0).take_bottom(15.0), fill!(text::CONNECTIONS, lang, count = slots));
        widgets.first_fitting(caption, &[&label], font::CAPTION.middle(), ColorToken::InkSoft);
    }
    for index in 0..slots {
        let cell = connections.column(index, slots, 3.0);
        widgets.pen().rect(cell, 3.0, Style::stroke(ColorToken::Control, 1.0).dashed(3.0, 2.0));
        if index < database.running.len() {
            let radius = 0.36 * cell.width.min(cell.height);
            widgets.pen().circle(cell.center(), radius, Style::fill(ColorToken::InkSoft));
        }
    }
    queue.take_right(8.0);
    widgets.pen().rect(queue, 4.0, Style::fill(ColorToken::Sunk));
    draw_waiting(&mut widgets, queue, queued);
}

fn draw_charts(diagram: &mut Diagram<'_>, rect: Rect, world: World<'_>, params: &Params, trace: &Trace) {
    let (lang, wording) = (diagram.lang(), diagram.wording());
    let span_us = SAMPLE_COUNT as u64 * sample_us(params);
    let (axis, span) = (TimeAxis::sliding(diagram.now_us(), span_us), format_duration(span_us));
    let samples = || trace.samples.iter().enumerate();
    let queries = Vec::from_iter(samples().map(|(_, it)| (it.start_us, u64::from(it.queries))));
    let hits = Vec::from_iter(
        samples().filter_map(|(index, it)| Some((it.start_us, trace.hit_percent_before(index + 1)?.into()))),
    );
    let hit_percent = query::store(world).and_then(|_| trace.hit_percent());
    let hit_rate = hit_percent.map_or_else(|| "–".to_owned(), |percent| format!("{percent}%"));
    // Single keys cause bursts, whereas many keys keep the database busy.
    let (figure, caption) = match query::database(world, params.read_copy()) {
        database if params.workload != Workload::HotKey => {
            (database.map_or(0, Database::queries), text::QUERIES_NOW)
        }
        _ if diagram.is_wide() => (trace.burst, text::QUERIES_IN_BURST),
        _ => (trace.burst, text::IN_BURST),
    };
    let charts = [
        (format_thousands(figure.into()), caption, text::QUERIES, &queries, 20, Tint::Warn),
        (hit_rate, text::OF_READS_HIT, text::HIT_RATE, &hits, 100, Tint::owner(0)),
    ];
    for (index, (figure, caption, title, points, min_top, tint)) in charts.into_iter().enumerate() {
        let mut cell = rect.column(index, 2, 16.0);
        let headline = cell.take_top(if cell.height >= 110.0 { 36.0 } else { 22.0 });
        let mut widgets = diagram.widgets(None).named(index);
        widgets.headline(headline, &figure, &wording.text(caption), Tint::Neutral);
        let series = &[Series { label: "", tint, points }];
        let title = &fill!(title, lang, span);
        widgets.chart(cell, &Chart { title, axis, series, min_top, threshold: None, events: &[] });
    }
}

/// Draws a button for each remedy. Pressing one again turns it off.
fn draw_remedies(diagram: &mut Diagram<'_>, rect: Rect, world: World<'_>, params: &Params) {
    let (lang, database) = (diagram.lang(), params.read_copy());
    let current = query::store(world).map(|store| store.remedy);
    let toggle = |remedy, id: &str| {
        let is_on = current == Some(remedy);
        let command = format!("{}.{}", command_name::REMEDY, if is_on { "none" } else { id });
        (strings::remedy(&remedy, lang), is_on, CACHE, command)
    };
    let is_limited = query::database(world, database).is_some_and(|it| it.queue_limit < Database::MAX_QUEUE);
    let limit =
        format!("{}.{}", command_name::LIMIT, if is_limited { Database::MAX_QUEUE } else { SHORT_QUEUE });
    let mut buttons = vec![toggle(Remedy::NotFound, "not-found")];
    // A button that would change nothing is left out.
    buttons.extend((!params.strategy.has_leases()).then(|| toggle(Remedy::Leases, "leases")));
    buttons.extend((params.ttl_us > 0).then(|| toggle(Remedy::Jitter, "jitter")));
    buttons.push((text::SHORT_QUEUE.get(lang).to_owned(), is_limited, database, limit));
    let mut row = rect.centered(150.0 * buttons.len() as f64, rect.height);
    let width_of = |label: &str| font::CAPTION.bold().width_of(label) + 9.0;
    let scale = row.width / buttons.iter().map(|(label, ..)| width_of(label)).sum::<f64>();
    for (label, is_on, id, command) in buttons {
        let name = fill!(if is_on { text::TURN_OFF } else { text::TURN_ON }, lang, label);
        let hotspot =
            diagram.require_running(id).map(|()| Hotspot::new(name, Interaction::command(id, &command)));
        diagram.button(None, row.take_left(scale * width_of(&label)).inset(1.5, 0.0), &label, is_on, hotspot);
    }
}
