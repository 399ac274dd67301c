//! Node appearance and the incident timeline chart.
//!
//! A host is tinted by its service, has a dashed edge until its replica is ready, and has an amber ring while
//! the monitor blames it. The chart shows the duration of each stage of the last incident.

use faultscope_framework::lab::appearance::{Diagram, Edge, NodeAppearance, ScreenClass, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::units::format_seconds;
use faultscope_protocol::incident::{
    Console, ConsoleEvent, Customer, Host, Incident, IncidentNode, MONITOR_ID, Monitor, Phase, Replica,
    Service,
};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style, TextStyle};

use super::state::{self, monitor};
use super::{Node, World, strings};

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    match node.machine() {
        Some(IncidentNode::Balancer(_)) => {
            NodeAppearance { role: strings::BALANCER.get(lang).to_owned(), ..NodeAppearance::default() }
        }
        Some(IncidentNode::Monitor(monitor)) => monitor_appearance(node, monitor, lang),
        Some(IncidentNode::Host(host)) => host_appearance(world, node, host, lang),
        Some(IncidentNode::Customer(customer)) => customer_appearance(customer, lang),
        Some(IncidentNode::Console(console)) => console_appearance(console, lang),
        None => NodeAppearance::default(),
    }
}

const fn tint(service: Service) -> u64 {
    match service {
        Service::Shop => 1,
        Service::Stock => 2,
    }
}

fn monitor_appearance(node: Node<'_>, monitor: &Monitor, lang: Lang) -> NodeAppearance {
    let blamed = monitor.incident.host.filter(|_| monitor.incident.recovered_us == 0);
    let (remark, severity) = match blamed {
        Some(host) => (strings::BLAMES.fill(lang, &[("host", &host.to_string())]), Severity::Danger),
        None if monitor.incident.is_open() && monitor.incident.recovered_us > 0 => {
            (strings::SHORT.get(lang).to_owned(), Severity::Warn)
        }
        None if monitor.incident.is_open() => (strings::ALERT.get(lang).to_owned(), Severity::Warn),
        None => (strings::WELL.get(lang).to_owned(), Severity::Normal),
    };
    let role = if node.params().is_some_and(|params| params.console.is_some()) {
        strings::MONITOR
    } else {
        strings::CONTROLLER
    };
    NodeAppearance { role: role.get(lang).to_owned(), remark, severity, ..NodeAppearance::default() }
}

fn host_appearance(world: World<'_>, node: Node<'_>, host: &Host, lang: Lang) -> NodeAppearance {
    let Some(replica) = host.replica else {
        return NodeAppearance { role: strings::FREE.get(lang).to_owned(), ..NodeAppearance::default() };
    };
    let is_blamed = monitor(world).is_some_and(|monitor| {
        monitor.incident.host == Some(node.id)
            && monitor.incident.is_open()
            && monitor.incident.recovered_us == 0
    });
    let (remark, severity) = match replica {
        _ if host.hangs => (strings::HANGS.get(lang).to_owned(), Severity::Danger),
        Replica { phase: Phase::Waiting, crashes, .. } => {
            (strings::CRASHED.fill(lang, &[("count", &crashes.to_string())]), Severity::Danger)
        }
        Replica { phase: Phase::Starting, .. } => (strings::STARTS.get(lang).to_owned(), Severity::Warn),
        Replica { phase: Phase::Ready, .. } => (String::new(), Severity::Normal),
    };
    let version = replica.job.version;
    NodeAppearance {
        epoch: tint(replica.job.service),
        epoch_label: if version > 1 { format!("v{version}") } else { String::new() },
        edge: if replica.is_ready() { Edge::Plain } else { Edge::Tentative },
        role: strings::service_name(replica.job.service).get(lang).to_owned(),
        remark,
        severity,
        timer_arc: Some(if replica.phase == Phase::Waiting { "back-off" } else { "start" }),
        is_blocked: is_blamed,
        ..NodeAppearance::default()
    }
}

fn customer_appearance(customer: &Customer, lang: Lang) -> NodeAppearance {
    let (remark, severity) = match customer.failed {
        0 => (String::new(), Severity::Normal),
        count => (strings::FAILED.fill(lang, &[("count", &count.to_string())]), Severity::Danger),
    };
    // No lesson question asks about past failures, so they need not be hidden.
    NodeAppearance {
        role: strings::CUSTOMER.get(lang).to_owned(),
        remark,
        severity,
        remark_is_input: true,
        ..NodeAppearance::default()
    }
}

fn console_appearance(console: &Console, lang: Lang) -> NodeAppearance {
    let newest = console.lines.iter().rfind(|line| line.news.is_alert() || line.news == ConsoleEvent::Over);
    let remark = newest.map_or_else(String::new, |line| strings::console_event(&line.news, lang));
    let is_alert = newest.is_some_and(|line| line.news.is_alert());
    let severity = if is_alert { Severity::Warn } else { Severity::Normal };
    NodeAppearance {
        role: strings::ON_CALL.get(lang).to_owned(),
        remark,
        severity,
        ..NodeAppearance::default()
    }
}

// Incident timeline chart.

const ROW_HEIGHT: f64 = 17.0;
/// The height reserved for the chart.
pub(super) const CHART_HEIGHT: f64 = 5.0 * ROW_HEIGHT + 12.0;
/// The total width of the bars when no area is reserved below the diagram.
const BARS_WIDTH: f64 = 84.0;
const LABEL_STYLE: TextStyle = TextStyle::sans(11.0);
const TITLE_STYLE: TextStyle = TextStyle::sans(11.0).bold();

/// Formats a duration, truncated to hundredths of a second.
fn format_duration(us: u64) -> String {
    format_seconds(us / 10_000 * 10_000)
}

/// Returns the duration of each completed stage, followed by the time spent in the current one.
fn durations_so_far(incident: &Incident, now_us: u64) -> Vec<u64> {
    let mut durations: Vec<u64> =
        state::stage_durations(incident).into_iter().map_while(|duration_us| duration_us).collect();
    if durations.len() < 4 {
        let until_us = incident.last_healthy_us + durations.iter().sum::<u64>();
        durations.push(now_us.saturating_sub(until_us));
    }
    durations
}

/// Draws the stages of the last incident as a waterfall chart.
pub(super) fn draw_incident_chart(world: World<'_>, diagram: &mut Diagram<'_>) {
    let Some(incident) = monitor(world).map(|monitor| &monitor.incident) else { return };
    if incident.alerted_us == 0
        || diagram.options.class == ScreenClass::Miniature
        || diagram.options.is_question_open
    {
        return;
    }
    let clock = world
        .node(MONITOR_ID)
        .map_or(diagram.options.now_us, |node| node.clock.wall_us(diagram.options.now_us));
    let durations = durations_so_far(incident, clock);
    let total_us: u64 = durations.iter().sum();
    // The total is a lower bound while the incident is open. Afterwards it is an upper bound, because the
    // fault occurred at an unknown time after the last healthy check.
    let prefix = if incident.is_open() { "> " } else { "≤ " };
    let title = format!("{} {prefix}{}", diagram.localize(strings::INCIDENT), format_duration(total_us));
    let names = [strings::TO_DETECT, strings::TO_LOCATE, strings::TO_RECOVER, strings::TO_N]
        .map(|name| diagram.localize(name));
    let label_width = names.iter().map(|name| LABEL_STYLE.width_of(name)).fold(0.0, f64::max) + 10.0;
    let (corner, bars_width) = match diagram.bottom_area {
        Some(area) => (Point::new(area.x + 12.0, area.y + 4.0), area.width - label_width - 80.0),
        None => match free_corner(diagram, label_width + BARS_WIDTH + 44.0) {
            Some(corner) => (corner, BARS_WIDTH),
            None => return draw_summary_line(diagram, &title, &durations),
        },
    };
    diagram.draw_label(
        Point::new(corner.x, corner.y + 12.0),
        &title,
        TITLE_STYLE,
        ColorToken::Ink,
        HitTarget::None,
    );
    let mut from_us = 0;
    for (row, (duration_us, name)) in durations.into_iter().zip(names).enumerate() {
        let top = corner.y + ROW_HEIGHT * (row as f64 + 1.0);
        diagram.draw_label(
            Point::new(corner.x, top + 12.0),
            name,
            LABEL_STYLE,
            ColorToken::InkSoft,
            HitTarget::None,
        );
        let to_x = |us: u64| corner.x + label_width + bars_width * us as f64 / total_us.max(1) as f64;
        let (left, right) = (to_x(from_us), to_x(from_us + duration_us));
        let epoch = row as u64 + 3;
        let style = Style::fill(ColorToken::Epoch(epoch)).with_stroke(ColorToken::EpochInk(epoch), 1.0);
        let rect = Rect::new(left, top + 3.0, (right - left).max(1.0), ROW_HEIGHT - 6.0);
        diagram.scene.pen(Layer::Strips, HitTarget::None).rect(rect, 1.0, style);
        let position = Point::new(corner.x + label_width + bars_width + 6.0, top + 12.0);
        let prefix = if row == 0 { "≤ " } else { "" };
        diagram.draw_label(
            position,
            &format!("{prefix}{}", format_duration(duration_us)),
            LABEL_STYLE,
            ColorToken::Ink,
            HitTarget::None,
        );
        from_us += duration_us;
    }
    // Mark the operator's actions.
    for (at_us, action) in &incident.actions {
        let after_us = at_us.saturating_sub(incident.last_healthy_us).min(total_us);
        let x = corner.x + label_width + bars_width * after_us as f64 / total_us.max(1) as f64;
        let (from, until) = (Point::new(x, corner.y + 3.0), Point::new(x, corner.y + ROW_HEIGHT * 5.0 - 4.0));
        diagram.scene.pen(Layer::Strips, HitTarget::None).line(
            from,
            until,
            Style::stroke(ColorToken::Accent, 2.0),
        );
        if diagram.bottom_area.is_none() {
            continue;
        }
        let label = strings::operator_action(action, diagram.options.lang);
        let candidates = [
            Point::new(x + 5.0, corner.y + 12.0),
            Point::new(x - LABEL_STYLE.width_of(&label) - 5.0, corner.y + 12.0),
        ];
        diagram.try_draw_label(&candidates, &label, LABEL_STYLE, ColorToken::Ink, HitTarget::None);
    }
    diagram.reserve(Rect::new(corner.x - 4.0, corner.y, label_width + bars_width + 52.0, ROW_HEIGHT * 5.0));
}

/// Draws the stage durations as a one-line sum, for when the chart does not fit.
fn draw_summary_line(diagram: &mut Diagram<'_>, title: &str, durations: &[u64]) {
    let summands: Vec<String> =
        durations.iter().map(|duration_us| format_duration(*duration_us).replace(" s", "")).collect();
    let line =
        if summands.len() > 1 { format!("{title} = {}", summands.join(" + ")) } else { title.to_owned() };
    let (right, bottom) =
        (diagram.options.width - TITLE_STYLE.width_of(&line) - 8.0, diagram.options.height - 6.0);
    let candidates =
        [Point::new(8.0, 14.0), Point::new(right, 14.0), Point::new(8.0, bottom), Point::new(right, bottom)];
    diagram.try_draw_label(&candidates, &line, TITLE_STYLE, ColorToken::Ink, HitTarget::None);
}

/// Returns the top-left point of the first free corner.
fn free_corner(diagram: &Diagram<'_>, width: f64) -> Option<Point> {
    let height = ROW_HEIGHT * 5.0;
    let (right, bottom) = (diagram.options.width - width - 10.0, diagram.options.height - height - 8.0);
    let candidates =
        [Point::new(10.0, 6.0), Point::new(right, 6.0), Point::new(10.0, bottom), Point::new(right, bottom)];
    candidates.into_iter().find(|at| diagram.is_free(Rect::new(at.x - 4.0, at.y, width + 8.0, height)))
}
