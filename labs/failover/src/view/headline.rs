//! The headline: what the last disaster cost or, without one, what a disaster would put at risk.

use faultscope_lab::prelude::*;
use faultscope_protocol::failover::{SITES, peer_of};

use super::history::History;
use super::recovery::serves_without_standby;
use crate::{World, query, strings};

pub(super) fn draw(world: World<'_>, history: &History, diagram: &mut Diagram<'_>, rect: Rect) {
    let (lang, shows_losses) = (diagram.lang(), !diagram.is_masked("losses"));
    let disaster = history.recovery.disaster.as_ref().filter(|it| it.closed_us.is_none());
    let disaster = disaster.filter(|it| it.is_decided() || !serves_without_standby(world));
    let lost = history.lost_count.saturating_sub(disaster.map_or(0, |it| it.earlier_losses));
    // A frozen site still believes that it is active, but takes no order.
    let is_running = |id| world.node(id).is_some_and(|node| node.status == Status::Up);
    let both_serve = query::is_split_brain(world) && SITES.into_iter().all(is_running);
    let (text, count, tint) = match disaster {
        _ if both_serve && lost == 0 => (strings::HEADLINE_SPLIT, 0, Tint::Danger),
        Some(it) if it.is_suspicion() => (strings::HEADLINE_SILENT, 0, Tint::Warn),
        Some(it) if !it.is_decided() || !shows_losses => (strings::HEADLINE_DOWN, 0, Tint::Warn),
        Some(_) if lost > 0 => (strings::HEADLINE_COST, lost, Tint::Danger),
        Some(it) => (strings::HEADLINE_COST, 0, if it.is_over() { Tint::Neutral } else { Tint::Warn }),
        None if !shows_losses => return,
        None if lost > 0 => (strings::HEADLINE_LOST, lost, Tint::Danger),
        None => match SITES.into_iter().filter_map(|site| unreplicated(world, history, site)).max() {
            Some(count @ 1..) => (strings::HEADLINE_AT_RISK, count, Tint::Warn),
            _ if history.acknowledged_count == 0 => (strings::HEADLINE_EMPTY, 0, Tint::Neutral),
            _ => (strings::HEADLINE_SAFE, history.acknowledged_count, Tint::Neutral),
        },
    };
    let noun = strings::write_noun(diagram);
    let orders = fill!(if count == 1 { strings::ONE_ORDER } else { strings::ORDERS }, lang, count, noun);
    let time = format_seconds(disaster.map_or(0, |it| it.outage_us(diagram.now_us())));
    let text = fill!(text, lang, orders, time, noun);
    diagram.widgets(None).exact().headline(rect, &text, "", tint);
}

/// Counts the acknowledged orders at the end of a site's log that the other site has not copied.
fn unreplicated(world: World<'_>, history: &History, site: NodeId) -> Option<u64> {
    let [log, peer_log] = [site, peer_of(site)].map(|id| world.node(id).and_then(query::log_of));
    let tail = log?
        .iter()
        .rev()
        .take_while(|(lsn, _)| peer_log.and_then(|it| it.get(*lsn)) != log.and_then(|it| it.get(*lsn)));
    Some(tail.filter_map(|(_, record)| record.write).filter(|&write| history.is_acknowledged(write)).count()
        as u64)
}
