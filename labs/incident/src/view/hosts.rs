//! The machines and their hosts, each with the actual state of its replica and the monitor's diagnosis.

use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{BALANCER_ID, Params, Service, machine_of};

use super::appearance::role;
use super::history::IncidentHistory;
use super::layout::Layout;
use super::{TRAFFIC, linger_us};
use crate::strings::{evidence, timer_name};
use crate::{Node, World, query, strings};

pub(super) fn draw_machines(
    world: World<'_>,
    params: &Params,
    history: &IncidentHistory,
    diagram: &mut Diagram<'_>,
    layout: &Layout,
) {
    for (number, (zone, title_rect)) in (1..).zip(layout.machines) {
        let title = fill!(strings::MACHINE, diagram.lang(), number);
        diagram.part("machines", |diagram| {
            let mut widgets = diagram.widgets(None);
            widgets.zone(zone, "", Tint::Neutral);
            widgets.text(title_rect, &title, font::CAPTION.bold(), ColorToken::InkSoft);
        });
    }
    for &(id, rect) in &layout.hosts {
        if let Some(node) = world.node(id) {
            draw_host(world, params, history, diagram, rect, node);
            let lang = diagram.lang();
            diagram.describe(id, || fill!(strings::MACHINE, lang, number = machine_of(id) + 1));
        }
    }
}

/// Returns whether there has been no incident, and every node is running and connected.
pub(super) fn is_uneventful(world: World<'_>, history: &IncidentHistory) -> bool {
    let is_connected = |id| world.nodes().all(|other| other.id == id || world.is_connected(id, other.id));
    history.timeline.latest.is_none()
        && world.nodes().all(|node| node.status == Status::Up && is_connected(node.id))
}

/// Returns whether the balancer uses only this replica of a service that should have more.
fn is_last_in_rotation(world: World<'_>, params: &Params, id: NodeId) -> bool {
    query::balancer(world).is_some_and(|balancer| {
        (params.shops > 1 && balancer.shops == [id]) || (params.stocks > 1 && balancer.stocks == [id])
    })
}

/// Returns why a ready replica cannot serve purchases, if the routes or a partition prevent it.
fn idle_reason(world: World<'_>, id: NodeId) -> Option<LocalizedText> {
    let balancer = query::balancer(world)?;
    let is_open = |shop| world.is_connected(BALANCER_ID, shop);
    let is_blocked = if balancer.shops.contains(&id) {
        !is_open(id)
    } else if balancer.stocks.contains(&id) {
        !balancer.shops.is_empty()
            && !balancer.shops.iter().any(|&shop| is_open(shop) && world.is_connected(shop, id))
    } else {
        return Some(strings::NOT_ROUTED);
    };
    is_blocked.then_some(strings::PATH_BLOCKED)
}

fn draw_host(
    world: World<'_>,
    params: &Params,
    history: &IncidentHistory,
    diagram: &mut Diagram<'_>,
    rect: Rect,
    node: Node<'_>,
) {
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    let mut style = NodeStyle { icon: Some(Icon::Server), ..diagram.node_style(node.id, NodeShape::Box) };
    style.name = role(node, lang);
    let is_recent = |at_us: u64| now_us <= at_us + linger_us(params);
    let is_up = |id| world.node(id).is_some_and(|node| node.status == Status::Up);
    let mut state = (std::mem::take(&mut style.status), style.status_tint);
    if state.1 == Tint::Neutral && !state.0.is_empty() {
        if history.error_reports_us.get(&node.id).is_some_and(|at_us| is_recent(*at_us)) {
            state = (strings::REPORTS_ERRORS.get(lang).to_owned(), Tint::Warn);
        } else if let Some(reason) = idle_reason(world, node.id) {
            reason.get(lang).clone_into(&mut state.0);
        } else if is_up(BALANCER_ID)
            && history.calls.iter().any(|(&(caller, callee), calls)| {
                callee == node.id
                    && is_up(caller)
                    && world.is_connected(caller, callee)
                    && is_recent(calls.sent_us)
            })
        {
            let is_alone =
                is_last_in_rotation(world, params, node.id) && rect.height >= 50.0 && rect.width >= 132.0;
            if is_alone { strings::ALL_THE_LOAD } else { strings::SERVING }
                .get(lang)
                .clone_into(&mut state.0);
        }
    }
    if state.1 == Tint::Danger {
        style.tint = Tint::Danger;
    }
    let is_compact = rect.height < 50.0;
    let timer = node
        .timers()
        .find(|timer| [timer_name::START, timer_name::BACK_OFF].contains(&node.timer_name(timer)));
    let back_off = timer.filter(|timer| node.timer_name(timer) == timer_name::BACK_OFF).map(|timer| {
        let time = format_seconds(timer.fires_us.saturating_sub(timer.set_us));
        (
            if is_compact { strings::WAITING } else { strings::BACKING_OFF }.fill(lang, &[("time", &time)]),
            Tint::Danger,
        )
    });
    // Lines that do not fit are dropped, so order them by priority: fault, diagnosis, routine state.
    let is_fault = state.1 == Tint::Danger;
    let mut lines: Vec<(String, Tint)> = back_off.into_iter().chain([state]).collect();
    lines.retain(|(text, _)| !text.is_empty() && node.status == Status::Up);
    let mut starts_with_root_cause = false;
    if let Some(Diagnosis { text, tint, is_root_cause }) = diagnosis(world, diagram, node, is_compact) {
        let index = if is_fault { lines.len() } else { 0 };
        lines.insert(index, (text, tint));
        starts_with_root_cause = is_root_cause && index == 0;
    }
    // A routine state must not displace the id.
    let is_shown = |(_, tint): &&(String, Tint)| *tint != Tint::Neutral || rect.width >= 132.0;
    let has_body = rect.height >= 46.0;
    if !has_body && let Some(line) = lines.first().filter(is_shown) {
        ((style.status, style.status_tint), style.icon) = (line.clone(), None);
        // The sentences name the root cause by its id, so a narrow box omits the role instead. A crashed host shows
        // the shorter "down", which may leave room for both.
        let fits_role = node.status == Status::Down && font::TITLE.width_of(&style.name) + 82.0 <= rect.width;
        if rect.width < 150.0 && !fits_role && starts_with_root_cause {
            style.name.clear();
        }
    }
    let is_ready = query::host(node).and_then(|host| host.replica).is_some_and(|replica| replica.is_ready());
    let has_inline_outcomes = is_ready && !has_body && style.status.is_empty() && rect.width >= 108.0;
    if has_inline_outcomes || (node.status != Status::Up && rect.width < 150.0) {
        // The outcomes or the fault's label would otherwise displace the id.
        style.icon = None;
    }
    let mut inside = diagram.node(node.id, rect, &style);
    if let Some(timer) = timer {
        let total_us = timer.fires_us.saturating_sub(timer.set_us).max(1);
        let progress = now_us.saturating_sub(timer.set_us).min(total_us) as f64 / total_us as f64;
        let bar = if inside.height >= 40.0 {
            inside.take_bottom(6.0)
        } else {
            rect.inset(6.0, 2.0).take_bottom(3.0)
        };
        diagram.widgets(node.id).exact().bar(
            bar,
            progress,
            0.0,
            if is_fault { Tint::Danger } else { TRAFFIC },
        );
    }
    let mut widgets = diagram.widgets(node.id);
    let outcomes = history.outcomes.get(&node.id).copied().unwrap_or_default();
    if has_inline_outcomes {
        widgets.outcomes(rect.inset(7.0, 0.0).take_right(34.0).centered(34.0, 12.0), outcomes);
    } else if is_ready && inside.height >= 16.0 * lines.len() as f64 + 11.0 {
        widgets.outcomes(inside.take_bottom(12.0), outcomes);
    }
    if has_body && inside.height < 32.0 {
        // There is room for one row, which a fault and its diagnosis share if they can.
        inside = Rect { y: inside.y.min(rect.bottom() - 21.0), height: 16.0, ..inside };
        if let [(first, _), (second, tint), ..] = &mut lines[..]
            && *tint != Tint::Neutral
        {
            let both = format!("{first} · {second}");
            if font::CAPTION.width_of(&both) <= inside.width {
                *first = both;
            }
        }
    }
    for (text, tint) in lines {
        let (row, fonts) = (inside.take_top(16.0), [font::BODY.bold(), font::BODY, font::CAPTION]);
        let mut fonts = fonts.into_iter().skip(usize::from(tint == Tint::Neutral));
        let font = fonts.find(|font| font.width_of(&text) <= row.width).unwrap_or(font::CAPTION);
        widgets.text(row, &text, font, tint.text());
    }
}

/// A line in a host's box that is not about its actual state.
struct Diagnosis {
    text: String,
    tint: Tint,
    /// Whether the monitor rightly blames the host for the incident.
    is_root_cause: bool,
}

/// Describes what the monitor has concluded about a host, or how it violates an invariant.
fn diagnosis(world: World<'_>, diagram: &Diagram<'_>, node: Node<'_>, is_compact: bool) -> Option<Diagnosis> {
    let (lang, id) = (diagram.lang(), node.id.to_string());
    let names_host = |key| diagram.evidence(key) == Some(&id);
    let is_outage =
        [Service::Shop, Service::Stock].iter().any(|&it| query::responsive_replicas(world, it) == 0);
    if is_outage && node.status == Status::Down && names_host(evidence::no_last_one::HOST) {
        let text = strings::ONLY_REPLICA.get(lang).to_owned();
        return Some(Diagnosis { text, tint: Tint::Danger, is_root_cause: false });
    }
    let monitor = query::monitor(world)?;
    if monitor.incident.is_open() && monitor.incident.host == Some(node.id) {
        let is_repaired = monitor.incident.recovered_us.is_some()
            && query::host(node).is_some_and(|host| !host.hangs && host.fault.is_none())
            && monitor.hosts.get(&node.id).is_some_and(|status| status.missed == 0);
        let is_wrongly_blamed = names_host(evidence::right_one::HOST);
        let verdict = match is_wrongly_blamed {
            true if is_compact => strings::BLAMED,
            true => strings::WRONGLY_BLAMED,
            false if is_repaired => return None,
            false => strings::ROOT_CAUSE,
        };
        let text = verdict.get(lang).to_owned();
        return Some(Diagnosis { text, tint: Tint::Danger, is_root_cause: !is_wrongly_blamed });
    }
    let missed =
        monitor.hosts.get(&node.id).filter(|status| status.missed > 0 && status.replica.is_some())?.missed;
    let text = if is_compact { strings::MISSED } else { strings::MISSED_CHECKS };
    Some(Diagnosis { text: fill!(text, lang, count = missed), tint: Tint::Warn, is_root_cause: false })
}
