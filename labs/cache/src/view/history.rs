//! The steps of the current round, and the recent load on the database.

use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};

use faultscope_lab::prelude::*;
use faultscope_protocol::cache::orders::{Faults, Orders};
use faultscope_protocol::cache::{CacheAside, Command, Database, Note, PRIMARY, Params, Store, Workload};

use super::values::Cached;
use crate::{Node, Step, World, query};

const MAX_ENTRIES: usize = 40;
/// The most orders that are counted while the user waits.
pub(super) const MAX_ORDERS: u64 = 2_000;
pub(super) const SAMPLE_COUNT: usize = 150;
/// The number of samples over which a hit rate is averaged.
const RATE_SAMPLES: usize = 5;

/// What the cache, the replica and the primary hold.
pub(super) type Values = [Cached; 3];

/// One numbered step.
#[derive(Clone, Copy)]
pub(super) struct Entry {
    /// The node that took the step.
    pub(super) actor: NodeId,
    /// What happened, or `None` if the node crashed.
    pub(super) note: Option<Note>,
    pub(super) at_us: u64,
    pub(super) after: Values,
}

/// The load during one interval.
#[derive(Clone, Copy, Default)]
pub(super) struct Sample {
    pub(super) start_us: u64,
    /// The most queries that were in the database at once.
    pub(super) queries: u32,
    hits: u32,
    gets: u32,
}

#[derive(Clone, Default)]
pub(crate) struct Trace {
    /// The values before the first entry.
    pub(super) initial: Values,
    pub(super) entries: Vec<Entry>,
    pub(super) samples: VecDeque<Sample>,
    /// The number of queries that the database has accepted since it was last idle.
    pub(super) burst: u32,
    queries: u32,
    /// The orders depend only on the settings, so all copies of the history share them.
    orders: Arc<OnceLock<Option<Orders>>>,
}

pub(super) fn values(world: World<'_>, params: &Params) -> Values {
    let price = |id| Cached::Price(query::served_version(world, id));
    [Cached::of(world), price(params.read_copy()), price(PRIMARY)]
}

/// Returns the interval of a sample, in microseconds. The more keys a cache has, the longer it takes to fill.
pub(super) fn sample_us(params: &Params) -> u64 {
    if params.workload == Workload::ManyKeys { (400 * u64::from(params.keys)).max(20_000) } else { 20_000 }
}

impl Trace {
    /// Returns the possible orders of a round, unless there are too many or the workload has no rounds.
    pub(super) fn orders(&self, params: &Params) -> Option<&Orders> {
        let explore = || Orders::explore(params, Faults::default(), MAX_ORDERS).ok();
        (params.workload == Workload::Rounds).then(|| self.orders.get_or_init(explore).as_ref())?
    }

    /// Returns the share of hits among the gets shortly before the sample at `end`, in percent.
    pub(super) fn hit_percent_before(&self, end: usize) -> Option<u32> {
        let recent = self.samples.range(end.saturating_sub(RATE_SAMPLES)..end);
        let (hits, gets) = recent.fold((0, 0), |sum, it| (sum.0 + it.hits, sum.1 + it.gets));
        (100 * hits).checked_div(gets)
    }

    pub(super) fn hit_percent(&self) -> Option<u32> {
        self.hit_percent_before(self.samples.len())
    }

    fn record_load(&mut self, world: World<'_>, step: Step<'_>, params: &Params) {
        let queries = query::database(world, params.read_copy()).map_or(0, Database::queries);
        if queries > self.queries {
            self.burst = if self.queries == 0 { 1 } else { self.burst.saturating_add(1) };
        }
        self.queries = queries;
        let start_us = step.at_us - step.at_us % sample_us(params);
        if self.samples.back().is_none_or(|sample| sample.start_us != start_us) {
            self.samples.push_bounded(Sample { start_us, ..Sample::default() }, SAMPLE_COUNT);
        }
        let Some(sample) = self.samples.back_mut() else { return };
        sample.queries = sample.queries.max(queries);
        if let Some(is_hit) = query::is_hit(step) {
            sample.hits += u32::from(is_hit);
            sample.gets += 1;
        }
    }

    /// Returns whether the request that `node` has just begun is the first of a new round.
    fn begins_round(&self, world: World<'_>, node: NodeId, params: &Params) -> bool {
        let is_busy = |other: &Node<'_>| other.machine().is_some_and(CacheAside::is_busy);
        params.workload == Workload::Rounds
            && world.node(node).and_then(Node::machine).is_some_and(CacheAside::is_automatic)
            // The race that left an old price stays in view for as long as that price does.
            && query::store(world).and_then(Store::price).is_none_or(|it| it == query::served_version(world, PRIMARY))
            && world.nodes().filter(is_busy).count() == 1
            && self.entries.iter().any(|entry| entry.actor == node)
    }

    fn push(&mut self, entry: Entry) {
        if self.entries.len() == MAX_ENTRIES {
            self.initial = self.entries.remove(0).after;
        }
        self.entries.push(entry);
    }
}

impl History<CacheAside> for Trace {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let (Some(params), Some(node)) = (world.params(), step.node) else { return };
        if params.workload.is_open_loop() {
            return self.record_load(world, step, params);
        }
        if step.command() == Some(&Command::Reset) {
            self.entries.clear();
            self.initial = values(world, params);
            return;
        }
        let entry = |actor, note| Entry { actor, note, at_us: step.at_us, after: values(world, params) };
        for &note in step.notes() {
            match note {
                Note::Began if self.begins_round(world, node, params) => self.entries.clear(),
                // After a reset, the replica catches up with a commit that is no longer shown.
                Note::Applied { .. } if self.entries.is_empty() => {}
                Note::Began | Note::Answered { .. } | Note::Acknowledged { .. } => {}
                _ => self.push(entry(note.client().unwrap_or(node), Some(note))),
            }
        }
        if step.kind == StepKind::Crash {
            self.push(entry(node, None));
        }
        if self.entries.is_empty() {
            self.initial = values(world, params);
        }
    }
}
