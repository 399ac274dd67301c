//! Monitors for freshness, read-your-writes, bounded staleness and the recovery of the hit rate.

use std::collections::VecDeque;

use faultscope_lab::prelude::*;
use faultscope_protocol::cache::{CACHE, Command, Note, PRIMARY, Params, Store, Strategy, Version, Workload};

use super::strings::{evidence, price, property};
use super::{Node, Step, World, query};

/// The number of recent reads and commits whose times are remembered.
const MAX_EVENTS: usize = 64;
/// The share of the last 128 gets that must be hits, in percent.
const RECOVERED_PERCENT: u32 = 80;
/// The time within which the hit rate must regain that share, in microseconds.
const RECOVERY_US: u64 = 60_000_000;

/// Returns the properties that apply to a run. An open-loop workload has no writes, so nothing in it can be stale.
pub(super) fn select(params: &Params) -> Vec<Property> {
    let mut properties = vec![property::EVENTUALLY_FRESH.always(0, eventually_fresh)];
    properties.push(match params.strategy {
        Strategy::Lease | Strategy::Versioned => {
            property::READ_YOUR_WRITES.always(Acknowledged::default(), read_your_writes)
        }
        _ => property::STALE_READ.sometimes(Acknowledged::default(), stale_read),
    });
    if params.ttl_us > 0 && !params.workload.is_open_loop() {
        let delays = Delays { ttl_us: params.ttl_us, ..Delays::default() };
        properties
            .push(property::BOUNDED_STALENESS.always(delays, bounded_staleness).with_snapshot_bytes(3_000));
    }
    if params.workload == Workload::ManyKeys {
        properties.push(property::RECOVERS.always((u128::MAX, 0), recovers));
    }
    properties
}

/// Checks that the cache is empty or current whenever everything has finished. A reset abandons the writes up to the
/// version `abandoned`, so those are not judged.
fn eventually_fresh(abandoned: &mut Version, world: World<'_>, step: Step<'_>) -> Observation {
    if step.command() == Some(&Command::Reset) {
        *abandoned = world.node(PRIMARY).and_then(Node::newest_stable).map_or(0, |it| it.version);
    }
    if !query::is_settled(world) {
        return Observation::NotApplicable;
    }
    let current = query::version(world, PRIMARY);
    match query::store(world).and_then(Store::price) {
        Some(cached) if cached < current && current > *abandoned => {
            let (cached, current) = (&price(cached), &price(current));
            Observation::violated(evidence::EventuallyFresh { cached, current })
        }
        _ => Observation::Held,
    }
}

/// The newest acknowledged version, now and when each reader began its request.
#[derive(Clone, Default, Hash)]
struct Acknowledged {
    newest: Version,
    at_start: VecMap<NodeId, Version>,
}

impl Acknowledged {
    /// Records a step. If it answers a read, returns the version read and the newest one acknowledged before it began.
    fn record(&mut self, step: Step<'_>) -> Option<(Version, Version)> {
        if step.command() == Some(&Command::Reset) {
            *self = Self::default();
        }
        let mut answer = None;
        for note in step.notes() {
            match *note {
                Note::Began => _ = self.at_start.insert(step.node?, self.newest),
                Note::Acknowledged { version } => self.newest = self.newest.max(version),
                Note::Answered { version, .. } => answer = version.zip(self.at_start.remove(&step.node?)),
                _ => {}
            }
        }
        answer
    }
}

fn read_your_writes(acknowledged: &mut Acknowledged, _: World<'_>, step: Step<'_>) -> Observation {
    match acknowledged.record(step) {
        Some((read, written)) if read < written => {
            Observation::violated(evidence::ReadYourWrites { read: &price(read), written: &price(written) })
        }
        Some((_, 1..)) => Observation::Held,
        _ => Observation::NotApplicable,
    }
}

fn stale_read(acknowledged: &mut Acknowledged, _: World<'_>, step: Step<'_>) -> Observation {
    match acknowledged.record(step) {
        Some((read, written)) if read < written => {
            Observation::witnessed(evidence::StaleRead { read: &price(read), written: &price(written) })
        }
        _ => Observation::NotApplicable,
    }
}

/// The terms of the bound on staleness. The lag and the interval are the longest that the run has had so far.
#[derive(Clone, Default, Hash)]
struct Delays {
    ttl_us: u64,
    /// For how long a version had been replaced when a database returned it.
    lag_us: u64,
    /// The time from a read or commit to its set.
    interval_us: u64,
    /// An upper bound on how far the cache's clock has drifted in total, which may lengthen the TTL.
    drift_us: u64,
    /// The time of the previous step, and the magnitude of that clock's drift after it in parts per million.
    previous: (u64, u64),
    /// The recent commits, as their versions and times.
    commits: VecDeque<(Version, u64)>,
    /// The recent reads and commits, as their clients, requests and times.
    sources: VecDeque<(NodeId, u64, u64)>,
}

impl Delays {
    /// Returns for how long `version` has been replaced. If it is older than the recent commits, returns less.
    fn staleness_us(&self, version: Version, now_us: u64) -> u64 {
        self.commits.iter().find(|commit| commit.0 > version).map_or(0, |commit| now_us - commit.1)
    }
}

/// Checks that no hit returns a version that was replaced more than TTL + lag + interval ago.
fn bounded_staleness(delays: &mut Delays, world: World<'_>, step: Step<'_>) -> Observation {
    let (now_us, (previous_us, rate_ppm)) = (step.at_us, delays.previous);
    delays.drift_us += (now_us - previous_us).saturating_mul(rate_ppm).div_ceil(1_000_000);
    delays.previous = (now_us, world.node(CACHE).map_or(0, |node| node.clock.rate_ppm.unsigned_abs().into()));
    let mut observation = Observation::NotApplicable;
    for note in step.notes() {
        match *note {
            Note::Committed { client, id, version } => {
                delays.commits.push_bounded((version, now_us), MAX_EVENTS);
                delays.sources.push_bounded((client, id, now_us), MAX_EVENTS);
            }
            Note::Read { client, id, version: Some(version) } => {
                delays.lag_us = delays.lag_us.max(delays.staleness_us(version, now_us));
                delays.sources.push_bounded((client, id, now_us), MAX_EVENTS);
            }
            Note::Stored { client, id, .. } => {
                let source = delays.sources.iter().find(|it| (it.0, it.1 + 1) == (client, id));
                delays.interval_us = delays.interval_us.max(now_us - source.map_or(0, |source| source.2));
            }
            Note::Hit { version: Some(version), .. } => {
                let stale_us = delays.staleness_us(version, now_us);
                let bound_us = delays.ttl_us + delays.drift_us + delays.lag_us + delays.interval_us;
                if stale_us > bound_us {
                    return Observation::violated(evidence::BoundedStaleness {
                        read: &price(version),
                        age: &format_duration(stale_us),
                        bound: &format_duration(bound_us),
                    });
                }
                observation = Observation::Held;
            }
            _ => {}
        }
    }
    observation
}

/// Checks that the hit rate is not low for a minute without a fault. `hits` has a bit for each of the last 128 gets,
/// and the rate was last high enough at `recovered_us`.
fn recovers((hits, recovered_us): &mut (u128, u64), world: World<'_>, step: Step<'_>) -> Observation {
    let Some(is_hit) = query::is_hit(step) else { return Observation::NotApplicable };
    *hits = *hits << 1 | u128::from(is_hit);
    let percent = 100 * hits.count_ones() / u128::BITS;
    if percent >= RECOVERED_PERCENT {
        *recovered_us = step.at_us;
        return Observation::Held;
    }
    let low_us = step.at_us.saturating_sub(world.last_intervention_us().max(*recovered_us));
    if low_us > RECOVERY_US && world.active_faults().is_empty() {
        return Observation::violated(evidence::Recovers { percent: &percent });
    }
    Observation::NotApplicable
}
