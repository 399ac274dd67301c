//! Failover properties and outage timing, checked against the global state after every step.

use faultscope_lab::prelude::*;
use faultscope_protocol::failover::{Note, Site, View};
use faultscope_protocol::replication::Write;

use super::query::{self, acknowledged_write, site_of};
use super::strings::{evidence, order_label, property};
use super::{Step, World};

/// Returns all properties of the lab.
pub(super) fn all() -> Vec<Property> {
    vec![
        property::ACKNOWLEDGED_SURVIVE.always(DurabilityState::default(), acknowledged_survive),
        property::ONE_ACTIVE.always(VecMap::new(), one_active),
        property::IN_SYNC.eventually((), in_sync),
        property::SERVICE_BACK.sometimes(OutageTimes::default(), service_restored),
        property::BOTH_OPEN.sometimes((), both_accept_writes),
    ]
}

/// Returns the site that took `step`, if it is active.
fn active_site_in<'a>(world: World<'a>, step: Step<'_>) -> Option<(NodeId, &'a Site)> {
    let node = world.node(step.node?)?;
    Some((node.id, site_of(node).filter(|site| site.leading.is_some())?))
}

/// The acknowledged writes, and the latest view in which a site acted as the active one.
#[derive(Clone, Default, Hash)]
struct DurabilityState {
    acknowledged: PersistentSet<Write>,
    latest: Option<View>,
}

/// Checks that every acknowledged write is in the active site's log: on takeover, on restart, and when a
/// deposed site acknowledges late.
fn acknowledged_survive(tracker: &mut DurabilityState, world: World<'_>, step: Step<'_>) -> Observation {
    if let Some(write) = acknowledged_write(step) {
        tracker.acknowledged.insert(write);
        let Some(node) = tracker.latest.and_then(|view| world.node(view.active)) else {
            return Observation::NotApplicable;
        };
        let is_logged = match site_of(node) {
            Some(site) => site.log.contains(write),
            None => node.durable().is_some_and(|disk| disk.log.contains(write)),
        };
        return if is_logged {
            Observation::Held
        } else {
            Observation::violated(evidence::AcknowledgedSurvive {
                site: &node.id,
                count: &1,
                write: &order_label(write),
            })
        };
    }
    let Some((id, site)) = active_site_in(world, step) else { return Observation::NotApplicable };
    let (before, view) = (tracker.latest, Some(site.view));
    tracker.latest = before.max(view);
    let takes_over = view > before && before.is_none_or(|before| before.active != id);
    if !takes_over && (view < before || step.kind != StepKind::Restart) {
        return Observation::NotApplicable;
    }
    let logged: VecSet<Write> = site.log.iter().filter_map(|(_, record)| record.write).collect();
    let mut missing = tracker.acknowledged.iter().filter(|write| !logged.contains(write));
    match missing.next() {
        Some(write) => Observation::violated(evidence::AcknowledgedSurvive {
            site: &id,
            count: &(missing.count() + 1),
            write: &order_label(*write),
        }),
        None => Observation::NotApplicable,
    }
}

/// Checks that each epoch has at most one active site.
fn one_active(active: &mut VecMap<u32, NodeId>, world: World<'_>, step: Step<'_>) -> Observation {
    let Some((id, site)) = active_site_in(world, step) else { return Observation::NotApplicable };
    match *active.entry(site.view.epoch).or_insert(id) {
        first if first == id => Observation::Held,
        first => {
            Observation::violated(evidence::OneActive { epoch: &site.view.epoch, first: &first, second: &id })
        }
    }
}

/// Checks that eventually both sites participate and the standby could take over.
fn in_sync((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    if step.node.is_none_or(NodeId::is_client) {
        return Observation::NotApplicable;
    }
    let view = query::latest_view(world);
    let is_synced =
        |site: &Site| Some(site.view) == view && !site.view.is_alone && site.synced == site.view.epoch;
    let synced = query::sites(world).filter(|(_, site)| is_synced(site)).count();
    if synced == 2 { Observation::Held } else { Observation::Pending }
}

/// The time of the last acknowledgement before an outage, and the recovery milestones reached since.
#[derive(Clone, Default, Hash)]
struct OutageTimes {
    /// The time of each client's last acknowledgement. Clients differ, because a deposed site may still serve
    /// some.
    answered_us: VecMap<NodeId, u64>,
    detected_us: u64,
    decided_us: u64,
    started_us: u64,
}

/// Detects when a site that continues alone serves a client after an outage.
fn service_restored(times: &mut OutageTimes, _: World<'_>, step: Step<'_>) -> Observation {
    // A site that continues alone immediately acknowledges the blocked writes. If there were none, there was
    // no outage.
    let has_waited = || step.notes().any(|note| matches!(note, Note::Acknowledged { .. }));
    for note in step.notes() {
        match note {
            Note::Missed { .. } if times.decided_us == 0 => times.detected_us = step.at_us,
            Note::TakesOver { .. } if times.detected_us > 0 => times.decided_us = step.at_us,
            Note::Alone { .. } if times.detected_us > 0 && has_waited() => {
                times.decided_us = step.at_us;
                times.started_us = step.at_us;
            }
            Note::Started { .. } if times.decided_us > 0 => times.started_us = step.at_us,
            _ => {}
        }
    }
    let Some(client) = acknowledged_write(step).and(step.node) else { return Observation::NotApplicable };
    let OutageTimes { detected_us, decided_us, started_us, .. } = *times;
    // A client that was served after the detection had no outage, so it cannot show a recovery.
    let was_cut_off = times.answered_us.get(&client).is_none_or(|&at_us| at_us <= detected_us);
    if started_us == 0 || !was_cut_off {
        if decided_us == 0 || !was_cut_off {
            times.answered_us.insert(client, step.at_us);
        }
        return Observation::NotApplicable;
    }
    let answered_us =
        times.answered_us.values().copied().filter(|&at_us| at_us <= detected_us).max().unwrap_or(0);
    let elapsed = |from_us: u64, until_us: u64| format_duration(until_us.saturating_sub(from_us));
    Observation::witnessed(evidence::ServiceBack {
        total: &elapsed(answered_us, step.at_us),
        noticed: &elapsed(answered_us, detected_us),
        decided: &elapsed(detected_us, decided_us),
        started: &elapsed(decided_us, started_us),
        found: &elapsed(started_us, step.at_us),
    })
}

/// Detects when both sites accept writes.
fn both_accept_writes((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    if active_site_in(world, step).is_none() {
        return Observation::NotApplicable;
    }
    let accepts_writes = |site: &Site| site.leading.as_ref().is_some_and(|leading| leading.is_started);
    match query::sites(world).filter(|(_, site)| accepts_writes(site)).count() {
        2 => Observation::witnessed(evidence::BothOpen),
        _ => Observation::NotApplicable,
    }
}
