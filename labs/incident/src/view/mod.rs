//! The view, whose diagram is a chart of purchases with the four stages of an incident. Below it, requests flow from
//! customers through the load balancer to replicas on two machines. After an incident, it can show a postmortem instead.

mod appearance;
mod chart;
mod console;
mod dashboard;
mod fields;
mod history;
mod hosts;
mod layout;
mod messages;
mod panels;
mod postmortem;
mod timeline;

use faultscope_lab::on_call_console::{OnCallConsole, OnCallLogEntry};
use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{
    BALANCER_ID, HOST, IncidentNode, MACHINE_COUNT, Message, Params, Service, machine_of,
};

use self::appearance::{host_status, is_paged, monitor_status, role};
use self::console::{find, gauges};
use self::history::IncidentHistory;
use self::layout::Layout;
use super::model::IncidentModel;
use super::query::responsive_hosts;
use super::strings::{self, command, command_name};
use super::{Node, World, query};

/// The colour of requests.
const TRAFFIC: Tint = Tint::owner(0);
/// The colour of retries.
const RETRY: Tint = Tint::owner(1);

impl LabView for IncidentModel {
    type History = IncidentHistory;

    const FORMATTERS: Formatters<IncidentNode> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<IncidentNode> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] =
        &["purchases", "replicas", "machines", "streams", "stages", "timeline", "results", "postmortem"];

    /// Returns the console's contents, or `None` if remediation is automatic.
    fn console(&self, world: World<'_>, wording: Wording<'_>) -> Option<OnCallConsole> {
        let (id, console) = find(world)?;
        let received = console.lines.iter().map(|line| OnCallLogEntry {
            written_us: line.written_us,
            received_us: line.received_us,
            is_alert: line.event.is_alert(),
            from: line.from,
            text: strings::console_event(&line.event, wording),
            severity: if line.event.is_alert() { Severity::Danger } else { Severity::Normal },
        });
        let entered = console.entered.iter().map(|(at_us, action)| OnCallLogEntry {
            written_us: *at_us,
            received_us: *at_us,
            is_alert: false,
            from: id,
            text: fill!(strings::COMMAND_SENT, wording; command = strings::operator_action(action, wording)),
            severity: Severity::Warn,
        });
        let mut lines: Vec<OnCallLogEntry> = received.chain(entered).collect();
        sort_by_key(&mut lines, |line| line.received_us);
        let now_us = world.node(id)?.clock.wall_us(world.now_us());
        Some(OnCallConsole { now_us, gauges: gauges(world, console, wording), lines })
    }

    fn summary(&self, world: World<'_>, history: &IncidentHistory, _: &Settings) -> Map<String, Value> {
        fields::summary(world, history)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        appearance::name(node, lang).to_owned()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        let counted = |text: LocalizedText, count: u32| fill!(text, lang, count);
        let (remark, severity) = match node.machine().zip(node.params()) {
            Some((IncidentNode::Balancer(_), params)) => {
                let policy = if params.max_attempts() > 1 { strings::RETRIES } else { strings::NO_RETRIES };
                (policy.get(lang).to_owned(), Severity::Normal)
            }
            Some((IncidentNode::Monitor(monitor), params)) => monitor_status(monitor, params, lang),
            Some((IncidentNode::Host(host), _)) => host_status(world, host, wording),
            Some((IncidentNode::Customer(customer), _)) => match customer.failed {
                // A count of purchases would make each one an event that playback dwells on.
                0 => (strings::NO_FAILURES.get(lang).to_owned(), Severity::Normal),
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
        diagram.encloses_partitions = true;
        if let Some(incident) = postmortem::shown(&history.timeline, diagram) {
            return postmortem::draw(world, incident, history.timeline.previous, diagram);
        }
        let mut layout = Layout::new(diagram.area(), params.console.is_some());
        if hosts::is_uneventful(world, history) {
            layout.shrink_hosts();
        }
        chart::draw(world, history, diagram, layout.chart);
        panels::draw_customers(world, diagram, &layout);
        if let Some(console) = params.console {
            diagram.node(console, layout.console, &diagram.node_style(console, NodeShape::Box));
        }
        draw_balancer(world, diagram, layout.balancer);
        hosts::draw_machines(world, params, history, diagram, &layout);
        panels::draw_monitor(world, history, diagram, layout.monitor);
        diagram.part("replicas", |diagram| panels::draw_replicas(world, diagram, layout.replicas));
        layout.route(diagram);
        let max_width = if layout.is_landscape { 16.0 } else { 12.0 };
        diagram.part("streams", |diagram| draw_streams(params, history, diagram, max_width));
    }

    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        messages::style(world, sent, wording)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let first = |service| responsive_hosts(world, service).next();
        let live = || world.servers().filter(|node| node.role() == HOST && node.status != Status::Down);
        let hosts_on = |machine| live().map(|node| node.id).filter(move |id| machine_of(*id) == machine);
        let machine = (0..MACHINE_COUNT).find(|&machine| hosts_on(machine).next().is_some());
        let crashes = machine.into_iter().flat_map(hosts_on).map(Action::crash);
        // Only a restart ends a hang.
        let hung =
            live().filter(|node| matches!(node.machine(), Some(IncidentNode::Host(host)) if host.hangs));
        let reboots = hung.flat_map(|node| [Action::crash(node.id), Action::Restart(node.id)]);
        vec![
            Control::crash("crash-shop", strings::CRASH_SHOP, &world, first(Service::Shop)),
            Control::command(
                "hang-stock",
                strings::HANG_STOCK,
                &world,
                first(Service::Stock),
                command_name::HANG,
            ),
            Control::button("crash-machine", strings::CRASH_MACHINE, crashes),
            Control::heal_with(world.repair_actions().into_iter().chain(reboots)),
        ]
    }
}

/// Draws the balancer with its policy, and a dot for each request whose response it awaits.
fn draw_balancer(world: World<'_>, diagram: &mut Diagram<'_>, rect: Rect) {
    let mut style = NodeStyle { icon: Some(Icon::FanOut), ..diagram.node_style(BALANCER_ID, NodeShape::Box) };
    let policy = std::mem::take(&mut style.status);
    let mut inside = diagram.node(BALANCER_ID, rect, &style);
    let mut widgets = diagram.widgets(BALANCER_ID);
    widgets.text(inside.take_top(18.0), &policy, font::BODY, ColorToken::InkSoft);
    let mut widgets = widgets.exact();
    let attempts = query::balancer(world).into_iter().flat_map(|balancer| balancer.open.values());
    for attempt in attempts {
        let cell = inside.take_left(14.0);
        if cell.width.min(cell.height) >= 12.0 {
            let tint = if attempt.failed.is_empty() { TRAFFIC } else { RETRY };
            widgets.pen().circle(cell.center(), 5.0, Style::fill(tint.stroke()));
        }
    }
}

/// Returns how long a path or an error report stays visible after its last use, in microseconds.
const fn linger_us(params: &Params) -> u64 {
    12 * params.call_us
}

/// Draws the paths that requests have recently taken: as streams, or in red dashes while their calls fail. A stream
/// that carries all the requests of its tier is `max_width` pixels wide.
fn draw_streams(params: &Params, history: &IncidentHistory, diagram: &mut Diagram<'_>, max_width: f32) {
    let now_us = diagram.now_us();
    let since_us = now_us.saturating_sub(linger_us(params));
    let mut failing = Vec::new();
    for (&(caller, callee), calls) in history.calls.iter().filter(|(_, calls)| calls.sent_us >= since_us) {
        let timeout_us = match caller {
            _ if caller.is_client() => params.customer_timeout_us(),
            BALANCER_ID => 2 * params.call_us,
            _ => params.call_us,
        };
        if calls.unanswered_since_us.is_some_and(|since_us| now_us >= since_us + timeout_us) {
            failing.push((caller, callee));
        } else {
            let width = 4.0 + (max_width - 4.0) * history.share((caller, callee), since_us);
            diagram.stream(caller, callee, width, TRAFFIC.fill());
        }
    }
    // These come last, so that no stream covers them.
    for (caller, callee) in failing {
        diagram.styled_link(caller, callee, Style::stroke(ColorToken::Danger, 3.0).dashed(6.0, 4.0));
        diagram.mark_unanswered(caller, callee);
        let text = diagram.localize(strings::CALLS_UNANSWERED);
        diagram.describe(callee, || text.to_owned());
    }
}
