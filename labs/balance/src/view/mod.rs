//! The view, whose diagram shows clients, the balancer's view of each server, the servers' queues and workers,
//! and charts.
//!
//! Each dot is a request: blue for a first attempt, orange for a retry, purple for a slow request, and hollow once
//! the balancer has abandoned it. The width of a stream is the server's share of recent requests.

mod appearance;
mod fields;
pub(super) mod history;
mod limiter;
mod messages;
mod proxy;
mod server;

use faultscope_lab::diagram::layout::Tier;
use faultscope_lab::diagram::{Chart, Series, TimeAxis};
use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{
    BALANCER, Backend, Balance, Balancer, Command, LimiterKind, Message, REGISTRY, SERVER,
};
use faultscope_sim::Status as NodeStatus;

use self::appearance::{balancer_appearance, counted, server_appearance};
use self::history::{BalanceHistory, MAX_SPAN_US};
use self::limiter::{LIMITER_HEIGHT, draw_admissions};
use self::proxy::{BREAKER_HEIGHT, draw_proxy};
use self::server::{draw_server, draw_server_grid};
use super::model::BalanceModel;
use super::strings::{self, command, setting};
use super::{MAX_LOAD, Node, World, query};

const FIRST_ATTEMPT: Tint = Tint::owner(0);
const RETRY: Tint = Tint::owner(1);
const SLOW: Tint = Tint::owner(3);
/// The width from which requests flow from left to right rather than downwards, in pixels.
const MIN_FLOW_WIDTH: f64 = 490.0;
/// The largest number of servers that are drawn with their queues, as `(in a row, in a column)`.
const MAX_DETAILED_SERVERS: (usize, usize) = (4, 8);
/// The width of a stream that carries all requests, in pixels.
const MAX_STREAM_WIDTH: f32 = 38.0;
/// The change in request rate per second that the load controls make.
const LOAD_STEP: u64 = 20;

impl LabView for BalanceModel {
    type History = BalanceHistory;

    const FORMATTERS: Formatters<Balance> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Balance> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const EPOCH_LABEL: fn(u64) -> String = |epoch| format!("{epoch}↑");
    const PARTS: &'static [&'static str] = &["limiter"];
    const EXTRAS: &'static [Extra] =
        &[("charts", &["retry-storm", "rate-limit", "increase-load", "reduce-load"])];

    fn summary(&self, world: World<'_>, history: &BalanceHistory, _: &Settings) -> Map<String, Value> {
        fields::summary(world, history)
    }

    fn command_obstacle(&self, _: World<'_>, node: Node<'_>, command: &Command) -> Option<LocalizedText> {
        if matches!(command, Command::Limit { .. }) && node.params()?.limiter.is_none() {
            return Some(strings::NO_LIMITER);
        }
        let Balance::Client(client) = node.machine()? else { return None };
        let is_same = match *command {
            Command::Rate { per_second } => per_second == client.rate,
            Command::Users { count } => count == client.users,
            _ => false,
        };
        is_same.then_some(strings::SAME_LOAD)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        role_name(node).get(lang).to_owned()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        let appearance = match node.machine() {
            Some(Balance::Balancer(balancer)) => balancer_appearance(balancer, lang),
            Some(Balance::Server(server)) => server_appearance(world, node, server, lang),
            Some(Balance::Registry(registry)) => {
                counted(strings::LISTED, registry.servers.len() as u64, Severity::Normal, lang)
            }
            Some(Balance::Client(client)) if client.failed > 0 => {
                counted(strings::FAILED, client.failed, Severity::Danger, lang)
            }
            // A count of successes would make every response an event that playback dwells on.
            Some(Balance::Client(_)) => counted(strings::NO_FAILURES, 0, Severity::Normal, lang),
            None => return NodeAppearance::default(),
        };
        NodeAppearance { role: self.node_name(world, node, lang), ..appearance }
    }

    fn draw(&self, world: World<'_>, history: &BalanceHistory, diagram: &mut Diagram<'_>) {
        let Some(params) = world.params() else { return diagram.peers() };
        let mut area = diagram.area();
        let with_role = |role| world.servers().filter(move |node| node.role() == role);
        let servers: Vec<Node<'_>> = with_role(SERVER).collect();
        let proxies: Vec<Node<'_>> = with_role(BALANCER).chain(with_role(REGISTRY)).collect();
        let headline = query::active_balancer(world).map_or_else(String::new, |(_, balancer)| {
            let count = balancer.backends.iter().filter(|it| it.is_available()).count();
            let capacity = fields::capacity(world)["capacity"].as_u64().unwrap_or(0);
            fill!(strings::HEADLINE, diagram.lang(), count, capacity)
        });
        diagram.optional_headline(&mut area, &headline, Tint::Neutral);
        let is_flow = area.width >= MIN_FLOW_WIDTH;
        let is_tiered = !is_flow && (proxies.len() != 1 || world.clients().len() > 2);
        // Three tiers in a short view leave room for either the charts or the messages between the tiers.
        if diagram.is_step_by_step() {
            // Rates mean nothing while time stands still. This row is for the servers' timers.
            area.take_bottom(if is_tiered { 0.0 } else { 24.0 });
        } else if !(is_tiered && diagram.is_short() || diagram.is_omitted("charts")) {
            if params.limiter.is_some() {
                let rect = area.take_bottom((0.27 * area.height).clamp(76.0, 150.0));
                diagram.part("charts", |diagram| draw_admissions(world, history, diagram, rect));
            } else {
                draw_charts(
                    world,
                    history,
                    diagram,
                    area.take_bottom((0.2 * area.height).clamp(66.0, 104.0)),
                );
            }
            area.take_bottom(if diagram.is_short() { 6.0 } else { 14.0 });
        }
        let breaker_height = if params.breaker.is_some() { BREAKER_HEIGHT } else { 0.0 };
        let limiter_height = if params.limiter.is_some() { LIMITER_HEIGHT } else { 0.0 };
        let table_height =
            54.0 + 32.0 * servers.len().min(MAX_DETAILED_SERVERS.1) as f64 + breaker_height + limiter_height;
        let (clients, server_area, mut proxy_area);
        if is_flow {
            let spare = (area.width - 480.0).max(0.0);
            let left = area.take_left((84.0 + 0.1 * spare).min(130.0));
            area.take_left(24.0 + 0.16 * spare);
            proxy_area = area.take_left((170.0 + 0.13 * spare).min(250.0));
            area.take_left(30.0 + 0.33 * spare);
            clients = layout::lanes(left, world.clients().len(), 86.0, 14.0);
            server_area = area;
        } else if !is_tiered {
            // The clients go beside the balancer, which leaves the height for the streams.
            let (server_share, proxy_share) =
                if diagram.is_step_by_step() { (0.36, 0.54) } else { (0.42, 0.68) };
            server_area = area.take_bottom((server_share * (area.height - limiter_height)).min(130.0));
            proxy_area = area.take_top((proxy_share * area.height + 0.25 * limiter_height).min(table_height));
            clients = layout::lanes(proxy_area.take_left(92.0), world.clients().len(), 86.0, 4.0);
            proxy_area.take_left(0.13 * proxy_area.width);
        } else {
            let rows = [
                Tier::new(world.clients().len(), 170.0, 52.0),
                Tier::new(1, 999.0, 112.0),
                Tier::new(1, 999.0, 108.0),
            ];
            let mut rows = layout::tiers(area, &rows, 30.0).into_iter();
            clients = rows.next().unwrap_or_default();
            let &[middle, bottom] = &rows.flatten().collect::<Vec<_>>()[..] else { return };
            proxy_area = middle;
            server_area = bottom;
        }
        for (node, rect) in world.clients().zip(clients) {
            draw_client(world, node, history, diagram, rect);
        }
        let mut ports = Vec::new();
        for (index, &node) in proxies.iter().enumerate().rev() {
            let remaining = index + 1;
            let rect = match (node.role(), is_flow) {
                (REGISTRY, true) => proxy_area.take_bottom(0.3 * proxy_area.height).centered(999.0, 62.0),
                (REGISTRY, false) => {
                    let rect = proxy_area.take_right(0.3 * proxy_area.width);
                    proxy_area.take_right(0.1 * proxy_area.width);
                    rect
                }
                (_, true) => proxy_area
                    .take_bottom(proxy_area.height / remaining as f64)
                    .inset(0.0, 10.0)
                    .centered(999.0, table_height),
                (_, false) => proxy_area
                    .take_right(proxy_area.width / remaining as f64)
                    .inset(if proxies.len() == 2 { 9.0 } else { 4.0 }, 0.0)
                    .centered(270.0, 999.0),
            };
            let rows = draw_proxy(node, params, diagram, rect);
            ports.extend(rows.into_iter().map(|(server, y)| (node.id, server, Point::new(rect.right(), y))));
        }
        if servers.len() > if is_flow { MAX_DETAILED_SERVERS.1 } else { MAX_DETAILED_SERVERS.0 } {
            return draw_server_grid(world, &servers, diagram, server_area);
        }
        let lanes = layout::lanes(
            server_area,
            servers.len(),
            96.0,
            if servers.len() > 3 || diagram.is_short() { 8.0 } else { 26.0 },
        );
        for (index, (&node, lane)) in servers.iter().zip(lanes).enumerate() {
            let rect = if is_flow { lane } else { server_area.column(index, servers.len(), 8.0) };
            draw_server(world, node, history, diagram, rect);
            // Each stream starts at its server's row in the balancer's table.
            for &(balancer, _, start) in ports.iter().filter(|(_, server, _)| is_flow && *server == node.id) {
                let end = rect.at(0.0, 0.5);
                let x = start.x.midpoint(end.x);
                diagram.route(balancer, node.id, [start, Point::new(x, start.y), Point::new(x, end.y), end]);
            }
            draw_streams(world, &proxies, node, history, diagram);
        }
    }

    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        messages::style(world, sent, wording.lang)
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let client = world.clients().next();
        let rate = match client.and_then(Node::machine) {
            Some(Balance::Client(client)) => u64::from(client.rate),
            _ => 0,
        };
        let set_rate = |id, label, new_rate: u64| {
            let client = client.map(|node| node.id).filter(|_| new_rate != rate);
            Control::command(id, label, &world, client, &format!("rate.{new_rate}"))
        };
        let server = world.servers().find(|node| node.role() == SERVER && node.status == NodeStatus::Up);
        let [first, second] = match settings.read(setting::LIMITER) {
            Some(_) => limiter_controls(world, settings),
            None if !settings.read(setting::AUTOMATIC) => {
                let send = |id, label, command| {
                    Control::command(id, label, &world, client.map(|node| node.id), command)
                };
                [
                    send("send-request", command::GET.title, "get.usual"),
                    send("send-burst", strings::SEND_BURST, "burst.30"),
                ]
            }
            None => [
                set_rate("increase-load", strings::INCREASE_LOAD, (rate + LOAD_STEP).min(MAX_LOAD)),
                set_rate("reduce-load", strings::REDUCE_LOAD, rate.saturating_sub(LOAD_STEP)),
            ],
        };
        vec![
            first,
            second,
            Control::crash("crash-server", strings::CRASH_SERVER, &world, server.map(|node| node.id)),
            heal_control(world),
        ]
    }

    /// Returns the number of available servers, so that the timeline's tint changes when one is marked up or
    /// down.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        query::active_balancer(world).map_or(0, |(_, balancer)| query::available_count(balancer))
    }
}

fn role_name(node: Node<'_>) -> LocalizedText {
    match node.role() {
        _ if node.id.is_client() => strings::CLIENT,
        BALANCER => strings::BALANCER,
        REGISTRY => strings::REGISTRY,
        _ => strings::SERVER,
    }
}

/// Returns a *Heal* button that also repairs the servers that hang or answer with errors.
fn heal_control(world: World<'_>) -> Control {
    let faulty = world.servers().filter(
        |node| matches!(node.machine(), Some(Balance::Server(server)) if server.hangs || server.fails),
    );
    let repairs = faulty.map(|node| Action::command(node.id, "answer.normally"));
    Control::heal_with(world.repair_actions().into_iter().chain(repairs))
}

/// Returns the buttons that send more requests than a full bucket admits, and that change to the other limiter.
fn limiter_controls(world: World<'_>, settings: &Settings) -> [Control; 2] {
    let count = (3 * u64::from(settings.read(setting::BUCKET_SIZE))).div_ceil(2).min(MAX_LOAD);
    let (client, balancer) = (world.clients().next().map(|node| node.id), query::active_balancer(world));
    let switch = match balancer.and_then(|(_, balancer)| balancer.limiter).map(|limiter| limiter.kind) {
        Some(LimiterKind::FixedWindow) => "limit.token-bucket",
        _ => "limit.fixed-window",
    };
    [
        Control::command("send-burst", strings::SEND_BURST, &world, client, &format!("burst.{count}")),
        Control::command(
            "switch-limiter",
            strings::SWITCH_LIMITER,
            &world,
            balancer.map(|(id, _)| id),
            switch,
        ),
    ]
}

fn draw_charts(world: World<'_>, history: &BalanceHistory, diagram: &mut Diagram<'_>, mut rect: Rect) {
    let wording = diagram.wording();
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    let traffic = history.traffic(now_us);
    let axis = TimeAxis::sliding(now_us, now_us.clamp(2_000_000, MAX_SPAN_US));
    let label = |&(_, id, is_crash): &(u64, NodeId, bool)| {
        // A box shows its id only if another node has the same role.
        let is_only = |node: &Node<'_>| {
            world
                .servers()
                .chain(world.clients())
                .filter(|other| role_name(*other) == role_name(*node))
                .count()
                == 1
        };
        let node = world
            .node(id)
            .filter(is_only)
            .map_or_else(|| id.to_string(), |node| role_name(node).get(lang).to_owned());
        fill!(if is_crash { strings::CRASHED } else { strings::RESTARTED }, wording, node)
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

fn draw_client(
    world: World<'_>,
    node: Node<'_>,
    history: &BalanceHistory,
    diagram: &mut Diagram<'_>,
    rect: Rect,
) {
    let mut style = diagram.node_style(node.id, NodeShape::Box);
    if rect.height < 50.0 && rect.width < 150.0 {
        style.name.clear();
    }
    let mut inside = diagram.data_box(node.id, rect, style);
    let Some(Balance::Client(client)) = node.machine() else { return };
    if node.status == NodeStatus::Up && (client.rate > 0 || client.users > 0) {
        diagram.stream(node.id, client.address, 15.0, FIRST_ATTEMPT.fill());
        if !world.node(client.address).is_some_and(query::is_responsive) {
            diagram.mark_unanswered(node.id, client.address);
        }
    }
    let lang = diagram.lang();
    let mut widgets = diagram.widgets(node.id);
    let count = |text: LocalizedText, count: u64| fill!(text, lang, count);
    let load = match (client.rate, client.users) {
        load if load == (0, 0) || node.status != NodeStatus::Up => count(strings::SUCCEEDED, client.ok),
        (0, users) => count(strings::USERS, users.into()),
        (rate, _) => count(strings::RATE, rate.into()),
    };
    if inside.height < 30.0 && inside.width < 100.0 {
        // There is space for only one figure, and failures matter more than the load.
        let (text, color) = if client.failed > 0 {
            (count(strings::FAILED, client.failed), ColorToken::Danger)
        } else {
            (load, ColorToken::InkSoft)
        };
        widgets.text(inside, &text, font::BODY, color);
        return;
    }
    let first =
        if inside.height >= 30.0 { inside.take_top(16.0) } else { inside.take_left(inside.width / 2.0) };
    widgets.text(first, &load, font::BODY, ColorToken::InkSoft);
    let color = if client.failed > 0 { ColorToken::Danger } else { ColorToken::InkSoft };
    widgets.text(inside.take_top(16.0), &count(strings::FAILED, client.failed), font::BODY, color);
    widgets.outcomes(inside, history.outcomes.get(&node.id).copied().unwrap_or_default());
}

/// Joins each active balancer to a server by a stream, or by a dotted line if it sends the server nothing.
fn draw_streams(
    world: World<'_>,
    proxies: &[Node<'_>],
    server: Node<'_>,
    history: &BalanceHistory,
    diagram: &mut Diagram<'_>,
) {
    let share = history.share_percent(world, server.id, diagram.now_us()).unwrap_or(0) as f32 / 100.0;
    for node in proxies {
        let Some(Balance::Balancer(balancer @ Balancer { is_active: true, .. })) = node.machine() else {
            continue;
        };
        let backend = balancer.backends.iter().find(|backend| backend.id == server.id);
        if node.status == NodeStatus::Up
            && backend.is_some_and(Backend::is_available)
            && !balancer.breaker.is_open
        {
            diagram.stream(node.id, server.id, 3.0 + (MAX_STREAM_WIDTH - 3.0) * share, FIRST_ATTEMPT.fill());
            if share > 0.0 && !query::is_responsive(server) {
                diagram.mark_unanswered(node.id, server.id);
            }
        } else {
            diagram.styled_link(node.id, server.id, Style::stroke(ColorToken::Quiet, 1.0).dashed(2.0, 4.0));
        }
    }
}
