//! The cost of the last disaster: the acknowledged orders that were lost, and the outage by phase.

use faultscope_framework::lab::prelude::*;
use faultscope_protocol::failover::{FailoverMilestones, Rule, Site, peer_of};

use super::history::History;
use crate::failover::{Node, World, query, strings};

/// The completed and current phases of an outage.
pub(super) struct RecoveryPhases {
    /// The duration of each phase so far, in microseconds.
    pub(super) phases_us: Vec<u64>,
    pub(super) is_complete: bool,
}

/// Returns the outage in progress or, if there is none, the last one.
pub(super) fn recovery(world: World<'_>, now_us: u64) -> Option<RecoveryPhases> {
    let waits_for_standby = world.params()?.is_enabled(Rule::BothSites);
    let active = query::active_site(world)
        .filter(|(id, _)| world.node(*id).is_some_and(|node| node.status == Status::Up));
    let candidates = world.servers().filter_map(|node| {
        let site = query::site_of(node).filter(|_| node.status == Status::Up)?;
        let outage = current_outage(world, node, site)?;
        let has_taken_over = outage.started_us != outage.decided_us;
        let is_relevant = match active {
            // While the active site runs alone, an outage seen by the standby does not affect the service.
            // Nor does one that the standby ended before it stepped down.
            Some((id, other))
                if id != node.id
                    && (other.view.is_alone || site.leading.is_none() && outage.decided_us > 0) =>
            {
                false
            }
            // With asynchronous replication, losing the standby interrupts nothing.
            _ => waits_for_standby || site.leading.is_none() || has_taken_over,
        };
        is_relevant.then_some((outage, node.clock.wall_us(now_us)))
    });
    let (outage, local_us) = candidates.max_by_key(|(outage, _)| (outage.heard_us, outage.decided_us))?;
    let mut phases_us: Vec<u64> =
        query::outage_phases(outage).into_iter().map_while(|phase_us| phase_us).collect();
    let is_complete = phases_us.len() == 4;
    if !is_complete {
        let elapsed_us = local_us.saturating_sub(outage.heard_us);
        phases_us.push(elapsed_us.saturating_sub(phases_us.iter().sum()));
    }
    Some(RecoveryPhases { phases_us, is_complete })
}

/// Returns a site's record of an outage. One that the site has not detected yet starts at its last contact.
fn current_outage(world: World<'_>, node: Node<'_>, site: &Site) -> Option<FailoverMilestones> {
    let peer = world.node(peer_of(node.id))?;
    let is_silent =
        matches!(peer.status, Status::Down | Status::Paused) || world.is_partitioned(peer.id, node.id);
    let is_known = site.outage.detected_us > site.heard_us || (site.leading.is_some() && site.view.is_alone);
    if is_silent && !is_known {
        return Some(FailoverMilestones { heard_us: site.heard_us, ..FailoverMilestones::default() });
    }
    (site.outage.detected_us > 0).then_some(site.outage)
}

/// Rounds a duration in microseconds to hundredths of a second.
const fn rounded_us(us: u64) -> u64 {
    us.saturating_add(5_000) / 10_000 * 10_000
}

fn format_duration(us: u64) -> String {
    format_seconds(rounded_us(us))
}

/// Returns the number of lost orders and the length of the outage, as the diagram shows them.
pub(super) fn summary(world: World<'_>, history: &History) -> Map<String, Value> {
    let outage_us = recovery(world, world.now_us()).map_or(0, |outage| outage.phases_us.iter().sum());
    merge_fields([json!({ "lost": history.lost_count, "outage_us": rounded_us(outage_us) })])
}

pub(super) fn draw(world: World<'_>, history: &History, diagram: &mut Diagram<'_>, mut rect: Rect) {
    let (lang, is_wide, is_tall) = (diagram.lang(), diagram.is_wide(), rect.height >= 90.0);
    let recovery = recovery(world, diagram.now_us());
    let lost = if diagram.options.is_question_open && history.lost_count > 0 {
        None
    } else {
        Some(history.lost_count)
    };
    let mut widgets = diagram.widgets(None);
    let mut left = rect.take_left(if is_wide { 0.24 * rect.width } else { 0.5 * rect.width });
    let mut right = rect;
    // On a narrow screen, the phases use the full width below both figures.
    let phases_height = if is_tall { 42.0 } else { 32.0 };
    let mut phases = right.take_bottom(phases_height);
    if !is_wide {
        phases = left.take_bottom(phases_height).union(phases);
    }
    let heading = font::CAPTION.bold();
    let figure_height = if is_tall { 34.0 } else { 17.0 };
    widgets.text(left.take_top(13.0), strings::DATA_LOST.get(lang), heading, ColorToken::InkSoft);
    if let Some(lost) = lost {
        let mut row = left.take_top(if is_wide { 34.0 } else { figure_height });
        let color = if lost > 0 { ColorToken::Danger } else { ColorToken::Ink };
        let used = widgets.value(row, &lost.to_string(), 28.0, Anchor::Start, color);
        row.take_left(used + 4.0);
        let unit = if lost == 1 { strings::ORDER } else { strings::ORDERS };
        widgets.text(row, unit.get(lang), font::BODY, ColorToken::InkSoft);
    }
    widgets.text(right.take_top(13.0), strings::DOWNTIME.get(lang), heading, ColorToken::InkSoft);
    let mut row = right.take_top(figure_height);
    let Some(RecoveryPhases { phases_us, is_complete }) = recovery else {
        widgets.text(row, strings::NO_OUTAGE.get(lang), font::BODY, ColorToken::Quiet);
        return;
    };
    let total_us: u64 = phases_us.iter().sum();
    let color = if is_complete { ColorToken::Ink } else { ColorToken::Warn };
    let used = widgets.value(row, &format_duration(total_us), 28.0, Anchor::Start, color);
    if !is_complete {
        row.take_left(used.max(if is_tall { 84.0 } else { 44.0 }) + 6.0);
        widgets.first_fitting(row, &[strings::AND_COUNTING.get(lang)], font::BODY, color);
    }

    // Each phase gets enough width for its label, and the rest of the width is shared by duration.
    let names = [strings::DETECT, strings::DECIDE, strings::START_UP, strings::REDIRECT];
    let base = (phases.width / 4.0).min(if is_wide { 64.0 } else { 58.0 });
    let shared = phases.width - 4.0 * base;
    for (index, name) in names.into_iter().enumerate() {
        let phase_us = phases_us.get(index).copied();
        let mut cell =
            phases.take_left(base + shared * phase_us.unwrap_or(0) as f64 / total_us.max(1) as f64);
        cell.take_right(3.0);
        let (bar, text) = match phase_us {
            None => (ColorToken::Hair, ColorToken::Quiet),
            Some(_) if !is_complete && index + 1 == phases_us.len() => (ColorToken::Warn, ColorToken::Warn),
            Some(_) => (ColorToken::InkSoft, ColorToken::InkSoft),
        };
        let line_height = (cell.height - 6.0) / 2.0;
        widgets.text(cell.take_top(line_height), name.get(lang), font::CAPTION, text);
        widgets.pen().rect(cell.take_top(6.0).inset(0.0, 0.5), 2.0, Style::fill(bar));
        widgets.text(cell, &phase_us.map_or_else(String::new, format_duration), font::CAPTION, text);
    }
}
