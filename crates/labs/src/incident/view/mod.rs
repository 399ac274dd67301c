//! The view, whose diagram shows requests flowing from customers through the load balancer to replicas on two
//! machines, above a chart of their outcomes and the monitor's progress through the four stages.

mod appearance;
mod console;
mod dashboard;
mod fields;
mod history;
mod hosts;
mod panels;

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_framework::lab::appearance::{NodeAppearance, Outline, Severity};
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Chip, Diagram, MessageStyle, NodeShape, NodeStyle, Tint, font};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_framework::lab::on_call_console::{OnCallConsole, OnCallLogEntry};
use faultscope_framework::lab::schema::Settings;
use faultscope_framework::lab::view::{Formatters, LabView, StateFn};
use faultscope_protocol::incident::{
    BALANCER_ID, CONSOLE, IncidentNode, MACHINE_COUNT, Message, Params, Rule, Service, machine_of,
};
use faultscope_scene::{ColorToken, Icon, Point, Rect, Style};
use faultscope_sim::Action;

use self::appearance::{host_status, is_paged, monitor_status, role};
use self::console::{find, gauges};
use self::history::IncidentHistory;
use super::model::IncidentModel;
use super::query::{responsive_hosts, running_hosts};
use super::strings::{self, command, command_name};
use super::{Node, World};

/// The colour of requests.
const TRAFFIC: Tint = Tint::owner(0);

impl LabView for IncidentModel {
    type History = IncidentHistory;

    const FORMATTERS: Formatters<IncidentNode> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<IncidentNode> = fields::state;

    /// Returns the console's contents, or `None` if remediation is automatic.
    fn console(&self, world: World<'_>, lang: Lang) -> Option<OnCallConsole> {
        let (id, console) = find(world)?;
        let received = console.lines.iter().map(|line| OnCallLogEntry {
            written_us: line.written_us,
            received_us: line.received_us,
            is_alert: line.event.is_alert(),
            from: line.from,
            text: strings::console_event(&line.event, lang),
            severity: if line.event.is_alert() { Severity::Danger } else { Severity::Normal },
        });
        let entered = console.entered.iter().map(|(at_us, action)| OnCallLogEntry {
            written_us: *at_us,
            received_us: *at_us,
            is_alert: false,
            from: id,
            text: strings::COMMAND_SENT.fill(lang, &[("command", &strings::operator_action(action, lang))]),
            severity: Severity::Warn,
        });
        let mut lines: Vec<OnCallLogEntry> = received.chain(entered).collect();
        sort_by_key(&mut lines, |line| line.received_us);
        Some(OnCallConsole { gauges: gauges(console, world.now_us(), lang), lines })
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        appearance::name(node).get(lang).to_owned()
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        let counted = |text: LocalizedText, count: u32| text.fill(lang, &[("count", &count.to_string())]);
        let (remark, severity) = match node.machine().zip(node.params()) {
            Some((IncidentNode::Balancer(_), params)) => {
                let policy =
                    if params.is_enabled(Rule::Retry) { strings::RETRIES } else { strings::NO_RETRIES };
                (policy.get(lang).to_owned(), Severity::Normal)
            }
            Some((IncidentNode::Monitor(monitor), params)) => monitor_status(monitor, params, lang),
            Some((IncidentNode::Host(host), _)) => host_status(host, lang),
            Some((IncidentNode::Customer(customer), _)) => match customer.failed {
                0 => (counted(strings::SUCCEEDED, customer.ok), Severity::Normal),
                failed => (counted(strings::FAILED, failed), Severity::Danger),
            },
            Some((IncidentNode::Console(console), _)) if is_paged(console) => {
                (strings::PAGED.get(lang).to_owned(), Severity::Danger)
            }
            _ => (String::new(), Severity::Normal),
        };
        let is_unready = matches!(node.machine(), Some(IncidentNode::Host(host)) if !host.replica.is_some_and(|replica| replica.is_ready()));
        NodeAppearance {
            outline: if is_unready { Outline::Tentative } else { Outline::Plain },
            role: role(node, lang),
            remark,
            severity,
            // No lesson question asks about these counts, so the remark need not be hidden during one.
            remark_is_input: true,
            ..NodeAppearance::default()
        }
    }

    fn draw(&self, world: World<'_>, history: &IncidentHistory, diagram: &mut Diagram<'_>) {
        let Some(params) = world.params() else { return diagram.peers() };
        if diagram.options.is_dashboard {
            return dashboard::draw(world, params, history, diagram);
        }
        let area = diagram.area();
        let layout = if area.width >= 500.0 {
            Layout::landscape(area, params)
        } else {
            Layout::portrait(area, params)
        };
        let customers: Vec<NodeId> =
            world.clients().filter(|node| node.role() != CONSOLE).map(|node| node.id).collect();
        diagram.clients(layout.customers, &customers);
        if let Some(console) = params.console {
            diagram.clients(layout.console, &[console]);
        }
        draw_balancer(diagram, layout.balancer);
        hosts::draw_machines(world, params, history, diagram, layout.machines);
        panels::draw_monitor(world, diagram, layout.monitor);
        panels::draw_replicas(world, params, diagram, layout.replicas);
        panels::draw_requests(history, diagram, layout.chart);
        draw_streams(params, history, diagram);
    }

    /// Labels requests and the monitor's interventions. Health checks and telemetry are background traffic.
    fn message_style(
        &self,
        _: World<'_>,
        _: (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        let style = MessageStyle::labeled(strings::message(message, false));
        let outcome = |is_ok: bool| {
            let tint = if is_ok { TRAFFIC } else { Tint::Danger };
            MessageStyle::default().with_payload(Chip::new(style.label.clone(), tint))
        };
        match message {
            Message::Buy { .. } | Message::Serve { .. } | Message::Reserve { .. } => outcome(true),
            Message::Bought { is_ok, .. } | Message::Reserved { is_ok, .. } => outcome(*is_ok),
            Message::Served { trace, .. } => outcome(strings::failed_host(trace).is_none()),
            Message::Run { job: Some(job) } => {
                style.with_payload(Chip::new(strings::job_name(job, lang), Tint::Neutral))
            }
            Message::Order { order, .. } => {
                style.with_payload(Chip::new(strings::operator_action(order, lang), Tint::Neutral))
            }
            Message::Restart | Message::Page { .. } => style,
            _ => MessageStyle::background(),
        }
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let first = |service| responsive_hosts(world, service).next();
        let hosts_on =
            |machine| running_hosts(world).map(|(id, _)| id).filter(move |id| machine_of(*id) == machine);
        let machine = (0..MACHINE_COUNT).find(|&machine| hosts_on(machine).next().is_some());
        let crashes = machine.into_iter().flat_map(hosts_on).map(|node| Action::Crash { node, keep: 0 });
        vec![
            Control::crash(strings::CRASH_SHOP, &world, first(Service::Shop)),
            Control::command(strings::HANG_STOCK, &world, first(Service::Stock), command_name::HANG),
            Control::button(strings::CRASH_MACHINE, crashes),
            Control::heal(&world),
        ]
    }
}

/// The rectangle allotted to each part of the diagram.
struct Layout {
    customers: Rect,
    console: Rect,
    balancer: Rect,
    machines: Rect,
    monitor: Rect,
    replicas: Rect,
    chart: Rect,
}

impl Layout {
    fn landscape(mut area: Rect, params: &Params) -> Self {
        let (width, height) = (area.width, area.height);
        let console_width = if params.console.is_some() { 68.0 } else { 0.0 };
        let mut bottom = area.take_bottom((0.25 * height).max(80.0));
        area.take_bottom(0.06 * height);
        let mut front = area.take_left(if width >= 620.0 { (0.3 * width).max(210.0) } else { 0.3 * width });
        area.take_left(0.04 * width);
        let chart = bottom.take_left((width - 260.0 - console_width).min(0.42 * width));
        bottom.take_left(0.03 * width);
        let console = bottom.take_right(console_width);
        // The balancer is level with the gap between the machines, through which it reaches the far hosts.
        let mut row = front.centered(front.width, 72.0);
        let replicas = front.take_bottom((0.24 * front.height).max(58.0));
        let (customers, balancer) = if front.width >= 210.0 {
            let customers =
                row.take_left(70.0).translated(Point::new(0.0, (replicas.y - row.bottom()).clamp(0.0, 16.0)));
            (customers, row.take_right((row.width - 28.0).min(150.0)).centered(150.0, 60.0))
        } else {
            front.take_bottom(4.0);
            (front.take_bottom((0.42 * front.height).min(72.0)), front.centered(150.0, 54.0))
        };
        Self {
            customers,
            console: console.inset(3.0, 0.0),
            balancer,
            machines: area,
            monitor: bottom,
            replicas,
            chart,
        }
    }

    fn portrait(mut area: Rect, params: &Params) -> Self {
        let is_tall = area.height >= 400.0;
        let mut top = area.take_top(54.0);
        area.take_top(if is_tall { 14.0 } else { 4.0 });
        let chart = area.take_bottom(if is_tall { 0.16 * area.height + 14.0 } else { 46.0 });
        area.take_bottom(if is_tall { 8.0 } else { 3.0 });
        let mut monitor = area.take_bottom(74.0);
        area.take_bottom(8.0);
        let console = monitor.take_right(if params.console.is_some() { 56.0 } else { 0.0 }).inset(2.0, 0.0);
        let replicas = top.take_right(0.34 * top.width);
        let customers = top.take_left(0.4 * top.width);
        Self { customers, console, balancer: top.inset(10.0, 2.0), machines: area, monitor, replicas, chart }
    }
}

fn draw_balancer(diagram: &mut Diagram<'_>, rect: Rect) {
    let mut style = NodeStyle { icon: Some(Icon::FanOut), ..diagram.node_style(BALANCER_ID, NodeShape::Box) };
    if font::TITLE.width_of(&style.name) + 60.0 > rect.width {
        diagram.localize(strings::BALANCER).clone_into(&mut style.name);
    }
    let policy = std::mem::take(&mut style.status);
    let inside = diagram.node(BALANCER_ID, rect, &style);
    diagram.widgets(BALANCER_ID).first_fitting(inside, &[&policy], font::BODY, ColorToken::InkSoft);
}

/// Returns how long a path or an error report stays visible after its last use, in microseconds.
const fn linger_us(params: &Params) -> u64 {
    12 * params.call_us
}

/// Draws the paths that requests have recently taken: as streams, or in red dashes while their calls fail.
fn draw_streams(params: &Params, history: &IncidentHistory, diagram: &mut Diagram<'_>) {
    let (now_us, width) = (diagram.now_us(), if diagram.is_wide() { 11.0 } else { 7.0 });
    for (&(caller, callee), calls) in &history.calls {
        let timeout_us = match caller {
            _ if caller.is_client() => params.customer_timeout_us(),
            BALANCER_ID => 2 * params.call_us,
            _ => params.call_us,
        };
        let style = match calls.unanswered_since_us {
            _ if now_us > calls.sent_us + linger_us(params) => continue,
            Some(since_us) if now_us >= since_us + timeout_us => {
                Style::stroke(ColorToken::Danger, 3.0).dashed(6.0, 4.0)
            }
            _ => Style::stroke(TRAFFIC.fill(), width),
        };
        diagram.styled_link(caller, callee, style);
    }
}
