//! The view, whose diagram shows clients, the balancer's view of each server, the servers' queues and workers,
//! and charts.
//!
//! Each dot is a request: blue for a first attempt, orange for a retry, and hollow once the balancer has
//! abandoned it. The width of a stream is the server's share of recent requests.

mod appearance;
mod fields;
pub(super) mod history;

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::{NodeAppearance, Severity};
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::layout::{self, Tier};
use faultscope_framework::lab::diagram::{
    Chart, Chip, Diagram, MessageStyle, NodeShape, NodeStyle, Series, TimeAxis, Tint, Vote, VoteState,
    WidgetPainter, font,
};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_framework::lab::schema::Settings;
use faultscope_framework::lab::view::{Formatters, LabView, StateFn};
use faultscope_protocol::balance::{
    BALANCER, BREAKER_THRESHOLD_PERCENT, Backend, Balance, Balancer, Breaker, HealthChecking, Job, Message,
    Params, REGISTRY, SERVER, Status,
};
use faultscope_scene::{ColorToken, Icon, Rect, Style};
use faultscope_sim::Status as NodeStatus;

use self::appearance::{balancer_appearance, counted, server_appearance};
use self::history::{BalanceHistory, MAX_SPAN_US};
use super::model::{BalanceModel, MAX_LOAD};
use super::strings::{self, command};
use super::{Node, World, query};

const FIRST_ATTEMPT: Tint = Tint::owner(0);
const RETRY: Tint = Tint::owner(1);
/// The width from which requests flow from left to right rather than downwards, in pixels.
const MIN_FLOW_WIDTH: f64 = 490.0;
/// The largest number of servers that are drawn with their queues, as `(in a row, in a column)`.
const MAX_DETAILED_SERVERS: (usize, usize) = (4, 8);
/// The largest number of dots drawn for a queue or a worker pool. The caption gives the exact count.
const MAX_DOTS: usize = 40;
/// The largest number of messages in flight that are labelled.
const MAX_LABELED_MESSAGES: usize = 6;
/// The height of the circuit breaker's caption and bar, in pixels.
const BREAKER_HEIGHT: f64 = 24.0;

impl LabView for BalanceModel {
    type History = BalanceHistory;

    const FORMATTERS: Formatters<Balance> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Balance> = fields::state;
    const EPOCH_LABEL: fn(u64) -> String = |epoch| format!("{epoch}↑");

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        let name = match node.role() {
            _ if node.id.is_client() => strings::CLIENT,
            BALANCER => strings::BALANCER,
            REGISTRY => strings::REGISTRY,
            _ => strings::SERVER,
        };
        name.get(lang).to_owned()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        let appearance = match node.machine() {
            Some(Balance::Balancer(balancer)) => balancer_appearance(balancer, lang),
            Some(Balance::Server(server)) => server_appearance(world, node, server, lang),
            Some(Balance::Registry(registry)) => {
                counted(strings::LISTED, registry.servers.len() as u64, Severity::Normal, lang)
            }
            Some(Balance::Client(client)) if client.failed > 0 => {
                counted(strings::FAILED, client.failed, Severity::Danger, lang)
            }
            Some(Balance::Client(client)) => counted(strings::SUCCEEDED, client.ok, Severity::Normal, lang),
            None => return NodeAppearance::default(),
        };
        NodeAppearance { role: self.node_name(world, node, lang), ..appearance }
    }

    fn draw(&self, world: World<'_>, history: &BalanceHistory, diagram: &mut Diagram<'_>) {
        let Some(params) = world.params() else { return diagram.peers() };
        let mut area = diagram.area();
        draw_charts(history, diagram, area.take_bottom((0.23 * area.height).clamp(66.0, 120.0)));
        area.take_bottom(if diagram.is_short() { 6.0 } else { 14.0 });
        let with_role = |role| world.servers().filter(move |node| node.role() == role);
        let servers: Vec<Node<'_>> = with_role(SERVER).collect();
        let proxies: Vec<Node<'_>> = with_role(BALANCER).chain(with_role(REGISTRY)).collect();
        let is_flow = area.width >= MIN_FLOW_WIDTH;
        let breaker_height = if params.breaker.is_some() { BREAKER_HEIGHT } else { 0.0 };
        let table_height = 54.0 + 26.0 * servers.len().min(MAX_DETAILED_SERVERS.1) as f64 + breaker_height;
        let (clients, server_area, mut proxy_area);
        if is_flow {
            let columns =
                [Tier::new(1, 112.0, 999.0), Tier::new(1, 250.0, 999.0), Tier::new(1, 300.0, 999.0)];
            let columns = layout::flow(area, &columns, (0.2 * area.width - 80.0).clamp(24.0, 96.0)).concat();
            let &[left, middle, right] = &columns[..] else { return };
            (clients, proxy_area, server_area) =
                (layout::lanes(left, world.clients().len(), 70.0, 30.0), middle, right);
        } else {
            let rows = [
                Tier::new(world.clients().len(), 170.0, 52.0),
                Tier::new(1, 999.0, 112.0),
                Tier::new(1, 999.0, 108.0),
            ];
            let mut rows =
                layout::tiers(area, &rows, if diagram.is_short() { 12.0 } else { 30.0 }).into_iter();
            clients = rows.next().unwrap_or_default();
            let &[middle, bottom] = &rows.flatten().collect::<Vec<_>>()[..] else { return };
            (proxy_area, server_area) = (middle, bottom);
        }
        for (node, rect) in world.clients().zip(clients) {
            draw_client(node, diagram, rect);
        }
        for (index, &node) in proxies.iter().enumerate().rev() {
            let remaining = index + 1;
            let rect = match (node.role(), is_flow) {
                (REGISTRY, true) => proxy_area.take_bottom(0.3 * proxy_area.height).centered(999.0, 62.0),
                (REGISTRY, false) => proxy_area.take_right(0.36 * proxy_area.width).inset(6.0, 0.0),
                (_, true) => proxy_area
                    .take_bottom(proxy_area.height / remaining as f64)
                    .inset(0.0, 10.0)
                    .centered(999.0, table_height),
                (_, false) => proxy_area
                    .take_right(proxy_area.width / remaining as f64)
                    .inset(4.0, 0.0)
                    .centered(270.0, 999.0),
            };
            draw_proxy(node, params, diagram, rect);
        }
        if servers.len() > if is_flow { MAX_DETAILED_SERVERS.1 } else { MAX_DETAILED_SERVERS.0 } {
            return draw_server_grid(world, &servers, diagram, server_area);
        }
        let lanes =
            layout::lanes(server_area, servers.len(), 96.0, if servers.len() > 3 { 8.0 } else { 26.0 });
        for (index, (&node, lane)) in servers.iter().zip(lanes).enumerate() {
            let rect = if is_flow { lane } else { server_area.column(index, servers.len(), 8.0) };
            draw_server(world, node, history, diagram, rect);
            draw_streams(&proxies, node.id, history, diagram);
        }
    }

    fn message_style(
        &self,
        world: World<'_>,
        (from, _): (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        let chip = match *message {
            Message::Request { number, is_slow } => {
                let is_retry =
                    query::pending_request(world, from, number).is_some_and(|call| call.servers.len() > 1);
                match (is_retry, is_slow) {
                    (true, _) => Chip::new(strings::RETRY.get(lang), RETRY),
                    (false, true) => Chip::new(strings::SLOW_REQUEST.get(lang), FIRST_ATTEMPT),
                    (false, false) => Chip::new("GET", FIRST_ATTEMPT),
                }
            }
            Message::Response { status, .. } => Chip::new(
                status.code().to_string(),
                if status == Status::Ok { Tint::Ok } else { Tint::Danger },
            ),
            _ => return MessageStyle::background(),
        };
        // In heavy traffic the labels would cover each other, so messages shrink to coloured dots.
        let is_background = world.messages_in_flight().nth(MAX_LABELED_MESSAGES).is_some();
        MessageStyle { is_background, ..MessageStyle::default() }.with_payload(chip)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let client = world.clients().next();
        let rate = match client.and_then(Node::machine) {
            Some(Balance::Client(client)) => u64::from(client.rate),
            _ => 0,
        };
        let set_rate = |label, new_rate: u64| {
            let client = client.map(|node| node.id).filter(|_| new_rate != rate);
            Control::command(label, &world, client, &format!("rate.{new_rate}"))
        };
        let server = world.servers().find(|node| node.role() == SERVER && node.status == NodeStatus::Up);
        vec![
            set_rate(strings::INCREASE_LOAD, (rate + LOAD_STEP).min(MAX_LOAD)),
            set_rate(strings::REDUCE_LOAD, rate.saturating_sub(LOAD_STEP)),
            Control::crash(strings::CRASH_SERVER, &world, server.map(|node| node.id)),
            Control::heal(&world),
        ]
    }

    /// Returns the number of available servers, so that the timeline's tint changes when one is marked up or
    /// down.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        query::active_balancer(world).map_or(0, |(_, balancer)| query::available_count(balancer))
    }
}

fn draw_charts(history: &BalanceHistory, diagram: &mut Diagram<'_>, mut rect: Rect) {
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    let traffic = history.traffic(now_us);
    let axis = TimeAxis::sliding(now_us, now_us.clamp(2_000_000, MAX_SPAN_US));
    let label = |&(_, id, is_crash): &(u64, NodeId, bool)| {
        (if is_crash { strings::CRASHED } else { strings::RESTARTED })
            .fill(lang, &[("node", &id.to_string())])
    };
    let has_labels = rect.height >= 80.0;
    let labels: Vec<String> =
        history.faults.iter().map(|fault| if has_labels { label(fault) } else { String::new() }).collect();
    let mut events: Vec<(u64, &str)> =
        history.faults.iter().zip(&labels).map(|((at_us, ..), label)| (*at_us, label.as_str())).collect();
    let latency_rect = rect.take_right(0.34 * rect.width);
    rect.take_right(12.0);
    let series = [
        Series { label: strings::LOAD.get(lang), tint: FIRST_ATTEMPT, points: &traffic.requests_per_s },
        Series { label: strings::RETRIES.get(lang), tint: RETRY, points: &traffic.retries_per_s },
        Series { label: strings::SUCCESSES.get(lang), tint: Tint::Ok, points: &traffic.successes_per_s },
    ];
    let title = strings::THROUGHPUT.get(lang);
    let mut widgets = diagram.widgets(None);
    widgets
        .chart(rect, &Chart { title, axis, series: &series, min_top: 20, threshold: None, events: &events });
    events.iter_mut().for_each(|(_, label)| *label = "");
    let series = [Series { label: "", tint: Tint::Neutral, points: &traffic.latency_ms }];
    let title = strings::LATENCY.get(lang);
    widgets.chart(
        latency_rect,
        &Chart { title, axis, series: &series, min_top: 100, threshold: None, events: &events },
    );
}

fn draw_client(node: Node<'_>, diagram: &mut Diagram<'_>, rect: Rect) {
    let mut style = diagram.node_style(node.id, NodeShape::Box);
    if rect.height < 50.0 && rect.width < 150.0 {
        style.name.clear();
    }
    let mut inside = diagram.data_box(node.id, rect, style);
    let Some(Balance::Client(client)) = node.machine() else { return };
    diagram.link(node.id, client.address);
    let lang = diagram.lang();
    let mut widgets = diagram.widgets(node.id);
    let count = |text: LocalizedText, count: u64| text.fill(lang, &[("count", &count.to_string())]);
    let load = match (client.rate, client.users) {
        (0, 0) => count(strings::SUCCEEDED, client.ok),
        (0, users) => count(strings::USERS, users.into()),
        (rate, _) => count(strings::RATE, rate.into()),
    };
    let first =
        if inside.height >= 30.0 { inside.take_top(16.0) } else { inside.take_left(inside.width / 2.0) };
    widgets.text(first, &load, font::BODY, ColorToken::InkSoft);
    let color = if client.failed > 0 { ColorToken::Danger } else { ColorToken::InkSoft };
    widgets.text(inside.take_top(16.0), &count(strings::FAILED, client.failed), font::BODY, color);
}

/// Draws a balancer or the registry.
fn draw_proxy(node: Node<'_>, params: &Params, diagram: &mut Diagram<'_>, rect: Rect) {
    let lang = diagram.lang();
    let mut style = diagram.node_style(node.id, NodeShape::Box);
    let summary = (std::mem::take(&mut style.status), style.status_tint.text());
    (style.icon, style.status_tint) =
        (Some(if node.role() == BALANCER { Icon::FanOut } else { Icon::Eye }), Tint::Neutral);
    if let Some(Balance::Balancer(balancer)) = node.machine() {
        style.status = match balancer.is_active {
            true => strings::algorithm(&params.algorithm, lang),
            false => strings::STANDBY.get(lang).to_owned(),
        };
        params.registry().into_iter().for_each(|registry| diagram.link(node.id, registry));
    }
    let mut inside = diagram.node(node.id, rect, &style);
    let mut widgets = diagram.widgets(node.id);
    if let Some(Balance::Balancer(balancer)) = node.machine()
        && params.breaker.is_some()
        && inside.height >= BREAKER_HEIGHT
    {
        draw_breaker(balancer.breaker, &mut widgets, inside.take_top(BREAKER_HEIGHT), lang);
        if table_columns(balancer, inside).is_none() {
            return;
        }
    }
    match node.machine() {
        Some(Balance::Balancer(balancer)) => match table_columns(balancer, inside) {
            Some(columns) => {
                for column in 0..columns {
                    let (rect, rows) =
                        (inside.column(column, columns, 6.0), balancer.backends.len().div_ceil(columns));
                    draw_table(
                        balancer,
                        column * rows..(column + 1) * rows,
                        params,
                        &mut widgets,
                        rect,
                        lang,
                    );
                }
            }
            None if balancer.is_active => {
                widgets.text(inside, &summary.0, font::TITLE.middle(), summary.1);
            }
            None => {}
        },
        Some(Balance::Registry(registry)) => {
            let chips: Vec<Chip> =
                registry.servers.iter().map(|id| Chip::new(id.to_string(), Tint::Neutral)).collect();
            widgets.chips(inside, &chips);
        }
        _ => {}
    }
}

/// Returns the number of columns in which the table of servers fits, if it does.
fn table_columns(balancer: &Balancer, rect: Rect) -> Option<usize> {
    let max_columns = if rect.width >= 230.0 { 2 } else { 1 };
    (1..=max_columns).find(|&columns| rect.height >= 13.0 * balancer.backends.len().div_ceil(columns) as f64)
}

/// Draws the circuit breaker's state above a bar of its failure ratio, which is marked at the threshold.
fn draw_breaker(breaker: Breaker, widgets: &mut WidgetPainter<'_>, mut rect: Rect, lang: Lang) {
    let (failures, samples) = (breaker.failures(), breaker.samples);
    let (state, tint, color) = match breaker.is_open {
        true => (strings::BREAKER_OPEN, Tint::Danger, ColorToken::Danger),
        false => (strings::BREAKER_CLOSED, Tint::Warn, ColorToken::InkSoft),
    };
    let counts =
        [("state", state.get(lang)), ("failures", &failures.to_string()), ("samples", &samples.to_string())];
    let captions = [&strings::BREAKER_COUNTS.fill(lang, &counts), state.get(lang)];
    widgets.first_fitting(rect.take_top(14.0), &captions, font::CAPTION.bold(), color);
    let bar = rect.inset(0.0, 3.0);
    widgets.bar(bar, f64::from(failures) / f64::from(samples.max(1)), 0.0, tint);
    let threshold = f64::from(BREAKER_THRESHOLD_PERCENT) / 100.0;
    widgets.pen().line(rect.at(threshold, 0.1), rect.at(threshold, 0.9), Style::stroke(ColorToken::Ink, 1.0));
}

/// Draws the balancer's view of the servers in `rows`: their outstanding requests and their health.
fn draw_table(
    balancer: &Balancer,
    rows: Range<usize>,
    params: &Params,
    widgets: &mut WidgetPainter<'_>,
    mut rect: Rect,
    lang: Lang,
) {
    let count = rows.len();
    let columns = |mut row: Rect| {
        let (pointer, name) = (row.take_left(11.0), row.take_left(26.0));
        let open = row.take_left((row.width - 104.0).max(26.0));
        row.take_left(8.0);
        [pointer, name, open, row]
    };
    if rect.height >= 14.0 * (count + 1) as f64 {
        let [pointer, _, open, health] = columns(rect.take_top(15.0));
        let heading = Rect { width: open.right() - pointer.x, ..pointer };
        widgets.first_fitting(
            heading,
            &[strings::OUTSTANDING.get(lang), strings::OPEN.get(lang)],
            font::CAPTION.end(),
            ColorToken::InkSoft,
        );
        let heading = match params.checks {
            HealthChecking::Active | HealthChecking::Both => strings::FAILED_CHECKS,
            HealthChecking::Passive => strings::FAILED_REQUESTS,
            HealthChecking::Registry => strings::CACHED_LIST,
            HealthChecking::None => strings::NO_CHECKS,
        };
        widgets.first_fitting(health, &[heading.get(lang)], font::CAPTION, ColorToken::InkSoft);
    }
    for (index, backend) in balancer.backends.iter().enumerate().skip(rows.start).take(count) {
        let row = rect.row(index - rows.start, count, 0.0);
        let [pointer, name, open, health] = columns(row);
        widgets.pen().line(row.at(0.0, 0.0), row.at(1.0, 0.0), Style::stroke(ColorToken::Hair, 1.0));
        if index == usize::from(balancer.last_picked) {
            widgets.pen().arrowhead(
                pointer.at(0.0, 0.5),
                pointer.at(0.75, 0.5),
                8.0,
                9.0,
                Style::fill(ColorToken::Accent),
            );
        }
        let font = if row.height >= 15.0 { font::TITLE } else { font::CAPTION };
        let color = if backend.is_available() { ColorToken::Ink } else { ColorToken::Quiet };
        widgets.text(name, &backend.id.to_string(), font, color);
        widgets.text(open, &backend.open.to_string(), font.end(), color);
        draw_health(backend, params, widgets, health.centered(health.width, 17.0), lang);
    }
}

/// Draws the failures that count towards taking a server out of rotation, or the reason why it is out.
fn draw_health(backend: &Backend, params: &Params, widgets: &mut WidgetPainter<'_>, rect: Rect, lang: Lang) {
    let (failures, limit) = match (query::exclusion(backend, params), params.checks) {
        (Some(reason), _) => {
            widgets.text(rect, reason.get(lang), font::CAPTION.bold(), ColorToken::Danger);
            return;
        }
        (None, HealthChecking::Active | HealthChecking::Both) => (backend.streak, params.fall),
        (None, HealthChecking::Passive) => (backend.errors, params.max_fails),
        (None, HealthChecking::Registry | HealthChecking::None) => {
            widgets.text(rect, strings::IN_ROTATION.get(lang), font::CAPTION, ColorToken::Ok);
            return;
        }
    };
    if f64::from(limit) * 12.0 + 6.0 > rect.width {
        widgets.text(rect, &format!("{failures}/{limit}"), font::CAPTION, ColorToken::InkSoft);
        return;
    }
    let vote = |index| Vote {
        state: if index < failures { VoteState::No } else { VoteState::Missing },
        ..Vote::default()
    };
    widgets.tally(rect, &(0..limit).map(vote).collect::<Vec<_>>(), limit as usize);
}

/// Joins each active balancer to a server by a stream, or by a dotted line if it sends the server nothing.
fn draw_streams(proxies: &[Node<'_>], server: NodeId, history: &BalanceHistory, diagram: &mut Diagram<'_>) {
    // A route to a dragged node may run along the edge of the view, where a wide stream would be clipped.
    let max_width = if diagram.options.dragged.is_empty() { 30.0 } else { 5.0 };
    let width = 2.0 + (max_width - 2.0) * history.share_percent(server).unwrap_or(0) as f32 / 100.0;
    for node in proxies {
        let Some(Balance::Balancer(balancer @ Balancer { is_active: true, .. })) = node.machine() else {
            continue;
        };
        let is_available =
            balancer.backends.iter().any(|backend| backend.id == server && backend.is_available());
        let style = match is_available && !balancer.breaker.is_open {
            true => Style::stroke(FIRST_ATTEMPT.fill(), width),
            false => Style::stroke(ColorToken::Quiet, 1.0).dashed(2.0, 4.0),
        };
        diagram.styled_link(node.id, server, style);
    }
}

/// Draws many servers as discs: red if out of rotation, amber with a queue, and blue if busy.
fn draw_server_grid(world: World<'_>, servers: &[Node<'_>], diagram: &mut Diagram<'_>, rect: Rect) {
    let ids: Vec<NodeId> = servers.iter().map(|node| node.id).collect();
    let tint = |id| match world.node(id).and_then(Node::machine) {
        _ if query::backend(world, id).is_some_and(|backend| !backend.is_available()) => Tint::Danger,
        Some(Balance::Server(server)) if !server.queue.is_empty() => Tint::Warn,
        Some(Balance::Server(server)) if !server.working.is_empty() => FIRST_ATTEMPT,
        _ => Tint::Neutral,
    };
    diagram.disc_grid(rect, &ids, Some(&tint));
}

fn draw_server(
    world: World<'_>,
    node: Node<'_>,
    history: &BalanceHistory,
    diagram: &mut Diagram<'_>,
    rect: Rect,
) {
    let lang = diagram.lang();
    let mut style = NodeStyle { icon: Some(Icon::Server), ..diagram.node_style(node.id, NodeShape::Box) };
    let is_low = rect.height < 62.0 && rect.width >= 150.0;
    // A low or narrow box has no room for a warning in its header, so the warning goes elsewhere.
    let warning =
        (style.status_tint != Tint::Neutral).then(|| (style.status.clone(), style.status_tint.text()));
    let percent = history.share_percent(node.id).map(|percent| percent.to_string());
    let share = percent.as_ref().map_or_else(String::new, |percent| format!("{percent}%"));
    // The balancer's table refers to servers by id, so omit the role to make room for the request share.
    if is_low || rect.width < 130.0 {
        style.name.clear();
    }
    if is_low {
        style.status.clear();
    } else if warning.is_none() || rect.width < 150.0 {
        let full = percent.map(|percent| strings::SHARE.fill(lang, &[("percent", &percent)]));
        let space = rect.width - font::TITLE.width_of(&style.name) - 50.0;
        style.status =
            full.filter(|full| font::BODY.width_of(full) <= space).unwrap_or_else(|| share.clone());
        style.status_tint = Tint::Neutral;
    }
    let mut inside = diagram.node(node.id, rect, &style);
    let mut widgets = diagram.widgets(node.id);
    let (Some(Balance::Server(server)), Some(params)) = (node.machine(), node.params()) else {
        let is_forwarding =
            query::active_balancer(world).is_some_and(|(_, balancer)| !balancer.breaker.is_open);
        if is_forwarding && query::backend(world, node.id).is_some_and(Backend::is_available) {
            widgets.paragraph(
                inside,
                strings::STILL_IN_ROTATION.get(lang),
                font::BODY.bold(),
                ColorToken::Danger,
            );
        }
        return;
    };
    if is_low {
        if node.status != NodeStatus::Up {
            return;
        }
        inside = rect.inset(6.0, 5.0);
        let mut name = inside.take_left(104.0);
        let header = Rect { height: if rect.height < 42.0 { name.height } else { 20.0 }, ..name };
        widgets.text(header.inset(8.0, 0.0), &share, font::BODY.end(), ColorToken::InkSoft);
        if let Some((text, color)) = warning.as_ref().filter(|_| rect.height >= 46.0) {
            widgets.text(name.take_bottom(14.0).inset(4.0, 0.0), text, font::CAPTION, *color);
        }
    }
    let dot = |job: &Job| {
        let tint = if history.is_retry(job.from, job.number) { RETRY } else { FIRST_ATTEMPT };
        if query::is_abandoned(world, job) {
            Style::stroke(tint.stroke(), 1.25)
        } else {
            Style::fill(tint.stroke())
        }
    };
    let is_stacked = inside.width < 150.0 && inside.height >= 44.0;
    let warning = warning.filter(|_| rect.width < 150.0);
    if let Some((text, color)) = warning.as_ref().filter(|_| !is_stacked) {
        widgets.text(inside.take_bottom(14.0), text, font::CAPTION.end(), *color);
    }
    let (queue, pool) = if is_stacked {
        (inside.row(0, 2, 2.0), inside.row(1, 2, 2.0))
    } else {
        let pool = inside.take_right(inside.width * if params.workers > 8 { 0.6 } else { 0.4 });
        inside.take_right(8.0);
        (inside, pool)
    };
    let (waiting, busy) = (server.queue.len().to_string(), server.working.len().to_string());
    let color = if server.queue.is_empty() { ColorToken::InkSoft } else { ColorToken::Warn };
    let queue = draw_caption(
        &mut widgets,
        queue,
        &[&strings::WAITING.fill(lang, &[("count", &waiting)]), &waiting],
        color,
    );
    let captions = [
        strings::BUSY_OF.fill(lang, &[("count", &busy), ("all", &params.workers.to_string())]),
        strings::BUSY.fill(lang, &[("count", &busy)]),
        format!("{busy}/{}", params.workers),
    ];
    let pool = match warning.filter(|_| is_stacked) {
        Some((text, color)) => draw_caption(&mut widgets, pool, &[&text], color),
        None => {
            draw_caption(&mut widgets, pool, &captions.each_ref().map(String::as_str), ColorToken::InkSoft)
        }
    };
    widgets.pen().rect(queue, 2.0, Style::fill(ColorToken::Sunk).faded(0.6));
    let outline = [(0.0, 0.0), (1.0, 0.0), (1.0, 1.0), (0.0, 1.0)].map(|(x, y)| queue.at(x, y));
    widgets.pen().polyline(&outline, false, Style::stroke(ColorToken::Rule, 1.0));
    for (job, cell) in server.queue.iter().zip(slots(queue.inset(2.0, 1.0), params.queue, 16.0)) {
        widgets.pen().circle(cell.center(), 0.38 * cell.width, dot(job));
    }
    for (index, cell) in slots(pool, params.workers, 26.0).enumerate() {
        if params.workers <= 8 {
            widgets.pen().rect(cell.inset(1.0, 1.0), 2.0, Style::stroke(ColorToken::Control, 1.0));
        }
        if let Some(job) = server.working.get(index) {
            widgets.pen().circle(cell.center(), (0.36 * cell.width).min(6.0), dot(job));
        }
    }
}

/// Draws a caption at the bottom of `rect` if there is room, and returns the rest.
fn draw_caption(
    widgets: &mut WidgetPainter<'_>,
    mut rect: Rect,
    choices: &[&str],
    color: ColorToken,
) -> Rect {
    if rect.height >= 26.0 {
        widgets.first_fitting(rect.take_bottom(14.0), choices, font::CAPTION.end(), color);
    }
    rect.inset(0.0, 1.0)
}

/// Returns square slots for up to `capacity` requests, column by column. The front of the queue is on the right.
fn slots(rect: Rect, capacity: u32, max_size: f64) -> impl Iterator<Item = Rect> {
    let count = (capacity as usize).min(MAX_DOTS);
    let size_for = |rows: usize| {
        (rect.height / rows as f64).min(rect.width / count.div_ceil(rows).max(1) as f64).min(max_size)
    };
    let rows = (2..=6).fold(1, |best, rows| if size_for(rows) > size_for(best) { rows } else { best });
    let size = size_for(rows);
    let top = rect.center().y - size * rows as f64 / 2.0;
    (0..count).map(move |index| {
        Rect::new(
            rect.right() - size * (index / rows + 1) as f64,
            top + size * (index % rows) as f64,
            size,
            size,
        )
    })
}

/// The change in request rate per second that the load controls make.
const LOAD_STEP: u64 = 20;
