//! The latest disaster in virtual time: its cause, the phases of the outage, and the orders around it.

use faultscope_core::elapsed_us;
use faultscope_lab::prelude::*;
use faultscope_protocol::failover::{Failover, FailoverMilestones, Note, Rule, SITES, Site, peer_of};
use faultscope_protocol::replication::Write;

use crate::{Node, Step, World, query};

/// The number of orders kept from before a disaster, and also from after it.
const MAX_ORDERS: usize = 48;

/// An order that a site has acknowledged.
#[derive(Clone, Copy, Debug)]
pub(super) struct Order {
    pub(super) write: Write,
    pub(super) epoch: u32,
    lsn: u64,
    pub(super) at_us: u64,
}

impl Order {
    /// Returns whether a site has the order in its log.
    pub(super) fn is_at(self, world: World<'_>, site: NodeId) -> bool {
        let record = world.node(site).and_then(query::log_of).and_then(|log| log.get(self.lsn));
        record.is_some_and(|record| record.write == Some(self.write))
    }
}

/// What began an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    SiteFailure(NodeId),
    Partition,
    /// A timeout without a failure, as on a slow link.
    Silence,
    Operator,
}

/// An outage, and the orders that were acknowledged shortly before and after it began.
#[derive(Clone, Debug)]
pub(super) struct Disaster {
    pub(super) cause: Cause,
    pub(super) at_us: u64,
    /// The site that records the outage and, on its clock, its last contact with its peer. `None` if no site is up.
    pub(super) observer: Option<(NodeId, i64)>,
    /// The ends of the completed phases: detection, decision, start-up and redirection.
    pub(super) ends_us: Vec<u64>,
    /// When the sites ceased to record the outage, as they do if its fault is repaired before a failover.
    pub(super) closed_us: Option<u64>,
    pub(super) orders: Vec<Order>,
    /// The number of orders that had been lost already.
    pub(super) earlier_losses: u64,
}

impl Disaster {
    /// Returns whether a site may continue. Only then is it known what is lost.
    pub(super) fn is_decided(&self) -> bool {
        self.ends_us.len() >= 2 || self.closed_us.is_some()
    }

    /// Returns whether a site has only missed its peer's heartbeats, so that the active one may still be serving.
    pub(super) fn is_suspicion(&self) -> bool {
        self.cause == Cause::Silence && !self.is_decided()
    }

    pub(super) fn is_over(&self) -> bool {
        self.ends_us.len() == 4 || self.closed_us.is_some()
    }

    /// Returns the start and end of each phase so far, in microseconds since the disaster.
    pub(super) fn phases_us(&self, now_us: u64) -> Vec<(u64, u64)> {
        let mut start_us = 0;
        let ends_us = self.ends_us.iter().copied().chain([self.closed_us.unwrap_or(now_us)]).take(4);
        let phase = |end_us: u64| {
            let end_us = end_us.saturating_sub(self.at_us).max(start_us);
            (std::mem::replace(&mut start_us, end_us), end_us)
        };
        ends_us.map(phase).collect()
    }

    /// Returns the length of the outage so far, rounded to hundredths of a second.
    pub(super) fn outage_us(&self, now_us: u64) -> u64 {
        self.phases_us(now_us).last().map_or(0, |&(_, end_us)| rounded_us(end_us))
    }
}

/// Rounds a duration in microseconds to hundredths of a second.
pub(super) const fn rounded_us(us: u64) -> u64 {
    us.saturating_add(5_000) / 10_000 * 10_000
}

/// The latest orders and the latest disaster.
#[derive(Clone, Debug, Default)]
pub(super) struct Recovery {
    pub(super) orders: Vec<Order>,
    pub(super) disaster: Option<Disaster>,
    /// The faults that now separate the sites, oldest first, each with the time at which it began.
    faults: Vec<(Cause, u64)>,
}

impl Recovery {
    /// Records a step, before which `lost_count` orders had been lost, the latest of them in `lost`.
    pub(super) fn record(&mut self, world: World<'_>, step: Step<'_>, lost: &[Write], lost_count: u64) {
        self.record_faults(world);
        self.record_outage(world, step, lost, lost_count);
        let Some(site) = step.node.and_then(|id| world.node(id)).and_then(query::site_of) else { return };
        for note in step.notes() {
            let Note::Acknowledged { write, .. } = *note else { continue };
            // A retry is acknowledged again.
            if self.orders.iter().any(|order| order.write == write) {
                continue;
            }
            let found = site.log.iter().rev().find(|(_, record)| record.write == Some(write));
            let Some((lsn, record)) = found else { continue };
            let order = Order { write, epoch: record.epoch, lsn, at_us: world.now_us() };
            self.orders.push_bounded(order, MAX_ORDERS);
            if let Some(disaster) = self.disaster.as_mut().filter(|it| it.orders.len() < 2 * MAX_ORDERS) {
                disaster.orders.push(order);
            }
        }
    }

    fn close_outage(&mut self, now_us: u64) {
        if let Some(disaster) = &mut self.disaster {
            disaster.closed_us.get_or_insert(now_us);
        }
    }

    fn record_faults(&mut self, world: World<'_>) {
        let [one, other] = SITES;
        let failure = |id| (Cause::SiteFailure(id), world.node(id).is_some_and(has_failed));
        let is_partitioned = !world.is_connected(one, other);
        for (cause, is_present) in [(Cause::Partition, is_partitioned), failure(one), failure(other)] {
            if !is_present {
                self.faults.retain(|(known, _)| *known != cause);
            } else if self.faults.iter().all(|(known, _)| *known != cause) {
                self.faults.push((cause, world.now_us()));
            }
        }
    }

    fn record_outage(&mut self, world: World<'_>, step: Step<'_>, lost: &[Write], lost_count: u64) {
        let now_us = world.now_us();
        let (observer, start, ends_us) = match relevant_outage(world) {
            Some((node, outage)) => {
                let local_now_us = node.clock.wall_us(now_us);
                let virtual_us = |local_us: i64| now_us.saturating_sub(elapsed_us(local_us, local_now_us));
                let ends = [outage.detected_us, outage.decided_us, outage.started_us, outage.served_us];
                let mut ends_us: Vec<u64> =
                    ends.into_iter().take_while(|&us| us != 0).map(virtual_us).collect();
                // The site records the end only with its next order, which nobody may be waiting to place.
                if ends_us.len() == 3 && !has_client_to_redirect(world, node.id) {
                    ends_us.push(now_us);
                }
                let detected_us = ends_us.first().copied().unwrap_or(now_us);
                let fault = self.faults.iter().copied().rfind(|&(_, at_us)| at_us <= detected_us);
                let start = match fault {
                    // A healthy site serves until the operator's request is granted.
                    None if outage.heard_us == outage.detected_us => {
                        (Cause::Operator, ends_us.get(1).copied().unwrap_or(detected_us))
                    }
                    _ if outage.heard_us == outage.detected_us => (Cause::Operator, detected_us),
                    Some(fault) => fault,
                    None => (Cause::Silence, virtual_us(outage.heard_us)),
                };
                (Some((node.id, outage.heard_us)), start, ends_us)
            }
            None if SITES.into_iter().filter_map(|id| world.node(id)).all(has_failed) => {
                let is_ongoing = self.disaster.as_ref().is_some_and(|disaster| !disaster.is_over());
                let Some(&fault) = self.faults.last().filter(|_| !is_ongoing) else { return };
                (None, fault, Vec::new())
            }
            None => return self.close_outage(now_us),
        };
        // A deposed site never saw the last outage end, so its record predates the fault that began this one.
        let ended_us = self.disaster.as_ref().and_then(|known| known.ends_us.get(3).copied());
        let (cause, at_us) = match (ended_us, self.faults.last()) {
            (Some(ended_us), Some(&fault))
                if ends_us.len() < 3 && start.1 < ended_us && ended_us <= fault.1 =>
            {
                fault
            }
            _ => start,
        };
        // A site that restarts has forgotten when the outage began, but the outage goes on.
        let is_same_outage = |known: &Disaster| {
            known.at_us == at_us
                || (observer.is_some() && known.observer == observer)
                || (step.kind == StepKind::Restart && !known.is_over())
        };
        match &mut self.disaster {
            Some(known) if is_same_outage(known) => {
                known.closed_us = None;
                if !known.is_over() || ends_us.len() < 3 {
                    // A site dates the phases by its own clock, so a jump would move those that have ended.
                    known.ends_us.truncate(if known.observer == observer { ends_us.len() } else { 0 });
                    let ended = known.ends_us.len();
                    known.ends_us.extend(ends_us.into_iter().skip(ended));
                }
                // Of simultaneous faults, such as the failure of a link and of its site, the last is named.
                if (known.at_us, at_us) == (now_us, now_us) {
                    known.cause = cause;
                }
                known.observer = observer;
            }
            // A site's record of an earlier outage reappears after a fault that it never detected. Its cause and end are unknown.
            _ if ends_us.get(2).is_some_and(|&started_us| started_us < now_us) => self.close_outage(now_us),
            _ if ends_us.len() < 2 && serves_without_standby(world) => self.close_outage(now_us),
            disaster => {
                let orders = self.orders.iter().copied().filter(|it| !lost.contains(&it.write)).collect();
                *disaster = Some(Disaster {
                    cause,
                    at_us,
                    observer,
                    ends_us,
                    closed_us: None,
                    orders,
                    earlier_losses: lost_count,
                });
            }
        }
    }
}

/// Returns whether the active site serves a client whatever becomes of its standby, as with asynchronous replication.
pub(super) fn serves_without_standby(world: World<'_>) -> bool {
    world.params().is_some_and(|params| !params.is_enabled(Rule::BothSites))
        && query::active_site(world).is_some_and(|(id, _)| {
            world.node(id).is_some_and(|node| node.status == Status::Up)
                && world.clients().any(|client| world.is_connected(client.id, id))
        })
}

/// Returns whether a running client awaits an answer, or still caches the address of a site other than `site`.
fn has_client_to_redirect(world: World<'_>, site: NodeId) -> bool {
    world.clients().filter(|node| node.status == Status::Up).any(|node| match node.machine() {
        Some(Failover::Client(client)) => {
            client.pending.is_some() || (client.is_fresh && client.site != Some(site))
        }
        _ => false,
    })
}

fn has_failed(node: Node<'_>) -> bool {
    matches!(node.status, Status::Down | Status::Paused)
}

/// Returns the outage in progress or, if there is none, the last one, with the site that records it.
fn relevant_outage(world: World<'_>) -> Option<(Node<'_>, FailoverMilestones)> {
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
                    && (other.view.is_alone || site.leading.is_none() && outage.decided_us != 0) =>
            {
                false
            }
            // With asynchronous replication, losing the standby interrupts nothing.
            _ => waits_for_standby || site.leading.is_none() || has_taken_over,
        };
        is_relevant.then_some((node, outage))
    });
    candidates.max_by_key(|(_, outage)| (outage.heard_us, outage.decided_us))
}

/// Returns a site's record of an outage. One that the site has not detected yet has only its last contact.
fn current_outage(world: World<'_>, node: Node<'_>, site: &Site) -> Option<FailoverMilestones> {
    let peer = world.node(peer_of(node.id))?;
    let is_silent = has_failed(peer) || world.is_partitioned(peer.id, node.id);
    let is_known = site.has_detected_silence() || (site.leading.is_some() && site.view.is_alone);
    if is_silent && !is_known {
        return Some(FailoverMilestones { heard_us: site.heard_us, ..FailoverMilestones::default() });
    }
    let is_only_requested = site.activation_requested && site.outage.decided_us == 0 && !is_silent;
    (site.outage.detected_us != 0 && !is_only_requested).then_some(site.outage)
}
