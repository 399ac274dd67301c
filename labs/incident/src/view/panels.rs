//! The panels around the request flow: the customers, the monitor and the replica counts.

use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{CONSOLE, MONITOR_ID, Service};

use super::history::IncidentHistory;
use super::layout::Layout;
use super::{TRAFFIC, postmortem};
use crate::{World, query, strings};

/// Draws the monitor. Once an incident is over, the button that opens its postmortem replaces the monitor's status.
pub(super) fn draw_monitor(
    world: World<'_>,
    history: &IncidentHistory,
    diagram: &mut Diagram<'_>,
    rect: Rect,
) {
    let selection =
        postmortem::selection(&history.timeline, diagram).filter(|_| !diagram.is_hidden("postmortem"));
    let mut style = NodeStyle { icon: Some(Icon::Eye), ..diagram.node_style(MONITOR_ID, NodeShape::Box) };
    if selection.is_some() {
        style.status.clear();
    }
    diagram.node(MONITOR_ID, rect, &style);
    // The trace goes between the name and the status or button.
    let mut middle = rect.inset(10.0, 3.0);
    middle.take_left(font::TITLE.width_of(&diagram.name(MONITOR_ID)) + 30.0);
    middle.take_right(postmortem::BUTTON_WIDTH.max(font::BODY.width_of(&style.status) + 8.0));
    draw_trace(world, history, diagram, middle);
    let Some(selection) = selection else { return };
    let mut header = rect.inset(4.0, 3.0).take_top(25.0);
    // A crashed or frozen node always shows its status.
    if world.node(MONITOR_ID).is_some_and(|node| node.status != Status::Up) {
        header.take_right(64.0);
    }
    let label = diagram.localize(strings::POSTMORTEM);
    let hotspot = Hotspot::new(label, Interaction::Select(selection));
    let rect = header.take_right(postmortem::BUTTON_WIDTH);
    diagram.part("postmortem", |diagram| diagram.button(Some(MONITOR_ID), rect, label, true, Ok(hotspot)));
}

/// Draws the trace that led the monitor to the root cause. It stays after the repair, so that there is time to read it.
fn draw_trace(world: World<'_>, history: &IncidentHistory, diagram: &mut Diagram<'_>, rect: Rect) {
    let Some((shop, stock)) = history.timeline.latest.as_ref().and_then(|incident| incident.trace) else {
        return;
    };
    let is_up = world.node(MONITOR_ID).is_some_and(|node| node.status == Status::Up);
    if is_up && query::monitor(world).is_some_and(|monitor| monitor.incident.host == Some(stock)) {
        let wording = diagram.wording();
        let long = fill!(strings::FAILED_TRACE, wording, shop, stock);
        let short = fill!(strings::FAILED_TRACE_SHORT, wording, shop, stock);
        diagram.widgets(MONITOR_ID).first_fitting(rect, &[&long, &short], font::CAPTION, ColorToken::Ink);
    }
}

pub(super) fn draw_customers(world: World<'_>, diagram: &mut Diagram<'_>, layout: &Layout) {
    let customers = || world.clients().filter(|node| node.role() != CONSOLE);
    for (index, node) in customers().enumerate() {
        // A wide initial needs the whole row.
        let gap = if diagram.source.custom_names.is_empty() { 1.0 } else { 0.0 };
        let cell = layout.customers.row(index, customers().count(), gap);
        let cell = cell.centered(cell.width, if layout.is_landscape { 58.0 } else { 26.0 });
        let mut style = diagram.node_style(node.id, NodeShape::Disc);
        if node.status != Status::Up || !world.partitions().is_empty() {
            // The narrator now names customers by id, which a disc shows in place of its icon.
            style.icon = None;
        }
        diagram.captioned_disc(node.id, cell, &style);
    }
}

/// Draws the replicas of each service that respond and can be reached, against the desired number.
pub(super) fn draw_replicas(world: World<'_>, diagram: &mut Diagram<'_>, mut rect: Rect) {
    let (lang, wording) = (diagram.lang(), diagram.wording());
    let is_any_cut_off = [Service::Shop, Service::Stock].into_iter().any(|service| {
        query::responsive_hosts(world, service).any(|id| !query::is_reachable(world, service, id))
    });
    let title = if is_any_cut_off { strings::REPLICAS_REACHABLE } else { strings::REPLICAS_READY };
    let mut widgets = diagram.widgets(None);
    widgets.text(rect.take_top(14.0), title.get(lang), font::CAPTION.bold(), ColorToken::InkSoft);
    for (index, service) in [Service::Shop, Service::Stock].into_iter().enumerate() {
        let mut row = rect.row(index, 2, 2.0).centered(rect.width, 30.0);
        let desired = query::desired_replicas(world, service);
        let ready =
            query::responsive_hosts(world, service).filter(|id| query::is_reachable(world, service, *id));
        // A seat too small for its host's id is drawn without one.
        let has_ids = row.height >= 24.0 && row.width - 98.0 >= 24.0 * desired as f64;
        let label = |id: NodeId| if has_ids { wording.value(&id) } else { String::new() };
        let mut votes: Vec<Vote> =
            ready.map(|id| Vote { label: label(id), state: VoteState::Yes, tint: TRAFFIC }).collect();
        let tint = match votes.len() {
            0 => Tint::Danger,
            count if count < desired => Tint::Warn,
            _ => Tint::Neutral,
        };
        // A replica that was replaced while it was cut off is a surplus.
        let count = match votes.len() {
            count if count > desired => format!("{desired} + {}", count - desired),
            count => fill!(strings::COUNT_OF, lang, count, all = desired),
        };
        votes.resize(votes.len().max(desired), Vote::default());
        widgets.text(
            row.take_left(42.0),
            strings::service_name(service).get(lang),
            font::BODY.bold(),
            ColorToken::Ink,
        );
        if row.width >= 90.0 {
            let used = widgets.nested(index).tally(Rect { width: row.width - 50.0, ..row }, &votes, desired);
            row.take_left(used + 4.0);
        }
        widgets.text(
            row,
            &count,
            if tint == Tint::Neutral { font::BODY } else { font::BODY.bold() },
            tint.text(),
        );
    }
}
