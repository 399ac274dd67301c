//! The view, whose diagram shows the services' call graph, the monitor's table, and the path of an alert to the
//! on-call engineer. A monitor that follows traces is drawn below the services' error logs, for comparison.
//!
//! A lesson can hide the `cause`, so that a slow service looks like any other.

mod appearance;
mod fields;
mod history;
mod logs;
mod table;

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::monitor::{
    Alert, AlertKind, Localization, Message, MonitoringNode, Rule, SHOP, SpanStatus,
};

use self::appearance::{CART_ID, DATABASE_ID, MONITOR_ID, NOTIFIER_ID, SEARCH_ID, name};
use self::fields::state;
use self::history::MonitorHistory;
use self::table::StatusTable;
use super::model::MonitorModel;
use super::strings::{self, alert_title, command, command_name};
use super::{Node, World};
use crate::strings::property;
use crate::view::heal;

/// The calls between services, from caller to callee.
const CALLS: [(NodeId, NodeId); 4] =
    [(SHOP, CART_ID), (SHOP, SEARCH_ID), (CART_ID, DATABASE_ID), (SEARCH_ID, DATABASE_ID)];

impl LabView for MonitorModel {
    type History = MonitorHistory;

    const FORMATTERS: Formatters<MonitoringNode> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<MonitoringNode> = state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["table", "cause"];
    const ANSWER_PARTS: &'static [&'static str] = &["outcome"];
    const EPOCH_LABEL: fn(u64) -> String = |epoch| format!("{epoch} !");

    fn summary(&self, world: World<'_>, _: &MonitorHistory, _: &Settings) -> Map<String, Value> {
        fields::summary(world)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        name(node.id).get(lang).to_owned()
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        let counted = |text: LocalizedText, count: usize| fill!(text, lang, count);
        let alerts = |count: usize, is_monitor_down: bool| match count {
            _ if is_monitor_down => (wording.text(strings::MONITOR_SILENT), Severity::Danger),
            0 => (strings::NO_ALERTS.get(lang).to_owned(), Severity::Normal),
            _ => (counted(strings::ALERTS_FIRING, count), Severity::Danger),
        };
        let (remark, severity) = match node.machine() {
            Some(MonitoringNode::Monitor(monitor)) => match monitor.root_cause {
                Some(id) => {
                    (fill!(strings::ROOT_CAUSE_IS, wording, service = name(id).get(lang)), Severity::Danger)
                }
                None => alerts(monitor.alarms.values().filter(|is_firing| **is_firing).count(), false),
            },
            Some(MonitoringNode::Notifier(notifier)) => {
                alerts(notifier.firing.len(), notifier.is_monitor_down)
            }
            Some(MonitoringNode::OnCall(on_call)) => alerts(on_call.firing.len(), on_call.is_monitor_down),
            Some(MonitoringNode::Service(service)) => match service.failed {
                _ if service.is_slow => (strings::IS_SLOW.get(lang).to_owned(), Severity::Danger),
                0 => (counted(strings::SERVED, service.ok as usize), Severity::Normal),
                failed => (counted(strings::FAILED, failed as usize), Severity::Warn),
            },
            None => (String::new(), Severity::Normal),
        };
        NodeAppearance {
            role: name(node.id).get(lang).to_owned(),
            remark,
            // The counts are the evidence for the lessons' questions, not their answers.
            remark_is_input: true,
            severity,
            ..NodeAppearance::default()
        }
    }

    fn draw(&self, world: World<'_>, history: &MonitorHistory, diagram: &mut Diagram<'_>) {
        let mut rest = diagram.area();
        let is_landscape = rest.width > 1.25 * rest.height && rest.width >= 480.0;
        let is_running = |&id: &NodeId| world.node(id).is_some_and(|node| node.status == Status::Up);
        let count = [SHOP, CART_ID, SEARCH_ID, DATABASE_ID].into_iter().filter(is_running).count();
        let headline = fill!(strings::HEADLINE, diagram.lang(), count);
        diagram.optional_headline(&mut rest, &headline, Tint::Neutral);
        let has_logs = world.params().is_some_and(|params| {
            params.locate == Localization::Trace && params.is_enabled(Rule::TraceCalls)
        });
        let is_compact = diagram.is_short() || (has_logs && !is_landscape);
        let gap = if is_compact { 14.0 } else { 30.0 };
        if is_landscape {
            let services = rest.take_left(0.34 * rest.width);
            rest.take_left(if diagram.is_wide() { 44.0 } else { 16.0 });
            draw_services(world, diagram, services, true);
        } else {
            draw_services(world, diagram, rest.take_top(0.24 * rest.height), false);
            rest.take_top(gap);
        }
        let mut pipeline = rest.take_bottom(if is_compact { 56.0 } else { 86.0 });
        rest.take_bottom(gap);
        // If the logs and the table do not both fit, the logs appear only while a lesson is about them, or
        // has not introduced the table. They then take its place.
        let has_room = rest.height >= 212.0 && !diagram.is_hidden("table");
        if has_logs && (has_room || diagram.is_lit("logs") || diagram.is_hidden("table")) {
            let rect =
                rest.take_top(if has_room { (0.38 * rest.height).max(86.0) } else { rest.height - 30.0 });
            rest.take_top(if is_compact { 6.0 } else { 14.0 });
            diagram.part("logs", |diagram| logs::draw(history, diagram, rect));
        }
        draw_monitor(world, history, diagram, rest);
        let notifier = pipeline.take_left((0.28 * pipeline.width).max(112.0));
        pipeline.take_left((0.2 * pipeline.width).min(80.0));
        draw_notifier(diagram, notifier);
        diagram.link(MONITOR_ID, NOTIFIER_ID);
        for node in world.clients() {
            draw_on_call(world, diagram, pipeline, node);
            diagram.link(NOTIFIER_ID, node.id);
        }
    }

    /// Labels pages, and updates that carry an alert which is new to the notifier. Refreshes, calls and scrapes are
    /// background traffic.
    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let known = match machine(world, sent.to) {
            Some(MonitoringNode::Notifier(notifier)) => &notifier.firing[..],
            Some(MonitoringNode::OnCall(on_call)) => &on_call.firing[..],
            _ => &[],
        };
        let news = |firing: &[Alert]| {
            firing.iter().find(|alert| !known.contains(alert)).map(|alert| alert_chip(*alert, wording))
        };
        let labeled = |payload| MessageStyle {
            payload,
            ..MessageStyle::labeled(strings::message(sent.body, false, wording))
        };
        match sent.body {
            Message::Page { firing, is_watched, .. } => labeled(news(firing).or_else(|| {
                (*is_watched && firing.len() < known.len())
                    .then(|| Chip::new(strings::RESOLVED.get(wording.lang), Tint::Ok))
            })),
            Message::Alarms { firing, .. } => {
                news(firing).map_or_else(MessageStyle::background, |chip| labeled(Some(chip)))
            }
            _ => MessageStyle::background(),
        }
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let is_slow = |node: &Node<'_>| matches!(node.machine(), Some(MonitoringNode::Service(service)) if service.is_slow);
        let cart = world.node(CART_ID).filter(|cart| !is_slow(cart)).map(|cart| cart.id);
        vec![
            Control::crash("crash-database", strings::CRASH_DATABASE, &world, Some(DATABASE_ID)),
            Control::command("slow-cart", strings::SLOW_CART, &world, cart, command_name::SLOW),
            Control::crash("crash-monitor", strings::CRASH_MONITOR, &world, Some(MONITOR_ID)),
            heal(&world, world.servers().filter(is_slow).map(|node| (node.id, command_name::USUAL))),
        ]
    }

    /// Returns the number of firing alerts.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let notifier = world.node(NOTIFIER_ID).and_then(Node::machine);
        if let Some(MonitoringNode::Notifier(notifier)) = notifier { notifier.firing.len() as u64 } else { 0 }
    }
}

/// Draws the call graph from top to bottom or from left to right. Calls that failed in the shop's last three
/// requests, one for each route, are red.
fn draw_services(world: World<'_>, diagram: &mut Diagram<'_>, rect: Rect, is_vertical: bool) {
    let wording = diagram.wording();
    let title = if is_vertical { diagram.localize(strings::SERVICES) } else { "" };
    let inside = diagram.widgets(None).zone(rect, title, Tint::Neutral);
    let tiers: [&[NodeId]; 3] = [&[SHOP], &[CART_ID, SEARCH_ID], &[DATABASE_ID]];
    for (depth, ids) in tiers.into_iter().enumerate() {
        for (index, &id) in ids.iter().enumerate() {
            let rect = match is_vertical {
                true => inside.row(depth, 3, 40.0).column(index, ids.len(), 12.0).centered(130.0, 64.0),
                false => inside.column(depth, 3, 20.0).row(index, ids.len(), 6.0).centered(130.0, 56.0),
            };
            let icon = if id == DATABASE_ID { Icon::Cylinder } else { Icon::Server };
            let is_slow =
                matches!(machine(world, id), Some(MonitoringNode::Service(service)) if service.is_slow);
            let shows_cause = !diagram.is_hidden("cause");
            let tint = if is_slow && shows_cause { Tint::Danger } else { Tint::Neutral };
            let mut style = NodeStyle { icon: Some(icon), tint, ..diagram.node_style(id, NodeShape::Box) };
            if !shows_cause {
                style.status = String::new();
                style.status_tint = Tint::Neutral;
            }
            draw_with_status(diagram, id, rect, style);
        }
    }
    let traces = match machine(world, SHOP) {
        Some(MonitoringNode::Service(shop)) => &shop.traces[..],
        _ => &[],
    };
    for (caller, callee) in CALLS {
        let mut calls = traces.iter().rev().take(3).flat_map(|trace| trace.windows(2));
        let has_failed =
            calls.any(|spans| (spans[1].0, spans[0].0) == (caller, callee) && spans[0].1 != SpanStatus::Ok);
        let is_calling = world.node(caller).is_some_and(|node| node.status == Status::Up);
        let style = match has_failed {
            _ if !is_calling => Style::stroke(ColorToken::Link, 1.25),
            true => Style::stroke(ColorToken::Danger, 3.0).dashed(6.0, 4.0),
            false => Style::stroke(Tint::owner(0).fill(), 7.0),
        };
        diagram.styled_link(caller, callee, style);
        let (text, lang) =
            (if has_failed { strings::CALL_FAILED } else { strings::CALLS_SERVICE }, diagram.lang());
        if is_calling {
            diagram.describe(caller, || fill!(text, wording, service = name(callee).get(lang)));
        }
    }
}

fn machine(world: World<'_>, id: NodeId) -> Option<&MonitoringNode> {
    world.node(id).and_then(Node::machine)
}

/// Draws a box whose status goes below its header if there is space.
fn draw_with_status(diagram: &mut Diagram<'_>, id: NodeId, rect: Rect, mut style: NodeStyle) {
    let status = if rect.height >= 50.0 { std::mem::take(&mut style.status) } else { String::new() };
    let inside = diagram.node(id, rect, &style);
    diagram.widgets(id).text(inside, &status, font::BODY, style.status_tint.text());
}

fn draw_monitor(world: World<'_>, history: &MonitorHistory, diagram: &mut Diagram<'_>, rect: Rect) {
    let mut style = NodeStyle { icon: Some(Icon::Eye), ..diagram.node_style(MONITOR_ID, NodeShape::Box) };
    let (Some(MonitoringNode::Monitor(monitor)), Some(params)) = (machine(world, MONITOR_ID), world.params())
    else {
        diagram.node(MONITOR_ID, rect, &style);
        return;
    };
    let is_healthy = |id: &NodeId| matches!(machine(world, *id), Some(MonitoringNode::Service(service)) if !service.is_slow);
    if let Some(id) =
        monitor.root_cause.filter(is_healthy).filter(|_| diagram.is_violated(property::ROOT_CAUSE))
    {
        style.status =
            fill!(strings::WRONG_ROOT_CAUSE, diagram.wording(), service = diagram.localize(name(id)));
    }
    let inside = diagram.node(MONITOR_ID, rect, &style);
    if inside.height > 0.0 {
        let table = StatusTable { monitor, params, history, wording: diagram.wording() };
        diagram.part("table", |diagram| table.draw(&mut diagram.widgets(MONITOR_ID), inside));
    }
}

fn draw_notifier(diagram: &mut Diagram<'_>, rect: Rect) {
    let style = NodeStyle { icon: Some(Icon::FanOut), ..diagram.node_style(NOTIFIER_ID, NodeShape::Box) };
    draw_with_status(diagram, NOTIFIER_ID, rect, style);
}

/// Draws the alerts of the last page, and marks an outage that they omit.
fn draw_on_call(world: World<'_>, diagram: &mut Diagram<'_>, rect: Rect, node: Node<'_>) {
    let wording = diagram.wording();
    let (lang, mut style) = (diagram.lang(), diagram.node_style(node.id, NodeShape::Box));
    if rect.width < 260.0 {
        diagram.localize(strings::ON_CALL_SHORT).clone_into(&mut style.name);
    }
    let Some(MonitoringNode::OnCall(on_call)) = node.machine() else {
        diagram.node(node.id, rect, &style);
        return;
    };
    let is_unreported = |id: &NodeId| {
        world.node(*id).is_some_and(|service| service.status == Status::Down)
            && !on_call.firing.contains(&(AlertKind::Down, *id))
    };
    let is_missed =
        !on_call.is_monitor_down && [SHOP, CART_ID, SEARCH_ID, DATABASE_ID].iter().any(is_unreported);
    if is_missed && !diagram.is_masked("outcome") {
        let (status, tint) = match diagram.violated_at_us(property::ON_CALL_KNOWS) {
            Some(_) => (strings::OUTAGE_MISSED, Tint::Danger),
            None => (strings::UNAWARE, Tint::Warn),
        };
        style.status = status.get(lang).to_owned();
        style.status_tint = tint;
        style.tint = tint;
    }
    let inside = diagram.node(node.id, rect, &style);
    let chips: Vec<Chip> = on_call.firing.iter().map(|alert| alert_chip(*alert, wording)).collect();
    diagram.widgets(node.id).chips(inside, &chips);
}

fn alert_chip((kind, id): Alert, wording: Wording<'_>) -> Chip {
    Chip::new(
        fill!(
            strings::ALERT_ON,
            wording,
            service = name(id).get(wording.lang),
            alert = alert_title(kind).get(wording.lang)
        ),
        Tint::Danger,
    )
}
