//! The acknowledged writes and those of them that were lost, which no single node knows.

use faultscope_lab::prelude::*;
use faultscope_protocol::failover::{Failover, View};
use faultscope_protocol::replication::{Log, Write};

use super::recovery::{Order, Recovery};
use crate::{Step, World, query};

/// The number of ranges of consecutive acknowledged writes kept. A client starts a new range only after a crash.
const MAX_RUNS: usize = 128;
/// The number of lost writes that are kept individually. Older ones are only counted.
const MAX_NAMED_LOSSES: usize = 64;

/// The acknowledged writes, and those that the active site lacks.
#[derive(Clone, Debug, Default)]
pub(crate) struct History {
    /// The ranges of consecutive acknowledged writes, as `(first write, last serial number)`.
    acknowledged: Vec<(Write, u32)>,
    pub(super) acknowledged_count: u64,
    /// The latest view in which a site acted as the active one.
    latest: Option<View>,
    /// The number of acknowledged writes that the active site of that view lacks.
    pub(super) lost_count: u64,
    /// The most recent of those writes.
    pub(super) lost: Vec<Write>,
    /// The end of the active site's log when it took over, after which the lost writes are missing.
    pub(super) takeover_lsn: u64,
    pub(super) recovery: Recovery,
}

impl History {
    /// Returns whether a client has received an acknowledgement for `write`.
    pub(super) fn is_acknowledged(&self, write: Write) -> bool {
        let contains = |&(first, last): &(Write, u32)| {
            first.client == write.client && (first.serial..=last).contains(&write.serial)
        };
        self.acknowledged.iter().any(contains)
    }

    /// Returns whether the active site lacks an order whose acknowledgement has reached its client.
    pub(super) fn is_lost(&self, world: World<'_>, order: Order) -> bool {
        self.latest.is_some_and(|view| !order.is_at(world, view.active)) && self.is_acknowledged(order.write)
    }

    fn acknowledge(&mut self, write: Write) {
        self.acknowledged_count += 1;
        let precedes = |(first, last): &&mut (Write, u32)| {
            first.client == write.client && last.checked_add(1) == Some(write.serial)
        };
        if let Some((_, last)) = self.acknowledged.iter_mut().find(precedes) {
            *last = write.serial;
            return;
        }
        self.acknowledged.push_bounded((write, write.serial), MAX_RUNS);
    }

    fn lose(&mut self, write: Write) {
        self.lost.push_bounded(write, MAX_NAMED_LOSSES);
        self.lost_count += 1;
    }

    /// Compares all acknowledged writes with the log of a site that has just become active.
    fn recount(&mut self, log: &Log) {
        let logged: VecSet<Write> = log.iter().filter_map(|(_, record)| record.write).collect();
        self.lost = Vec::new();
        self.lost_count = 0;
        for (first, last) in self.acknowledged.clone() {
            let writes = (first.serial..=last).map(|serial| Write { serial, ..first });
            writes.filter(|write| !logged.contains(write)).for_each(|write| self.lose(write));
        }
    }
}

impl faultscope_sim::History<Failover> for History {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        self.recovery.record(world, step, &self.lost, self.lost_count);
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        if let Some(Failover::Client(client)) = node.machine() {
            let Some(write) = client.last_acknowledged.filter(|&write| !self.is_acknowledged(write)) else {
                return;
            };
            self.acknowledge(write);
            // A deposed site may still acknowledge a write, which is then lost at once.
            let active = self.latest.and_then(|view| query::log_of(world.node(view.active)?));
            if active.is_some_and(|log| !log.contains(write)) {
                self.lose(write);
            }
            return;
        }
        let site = query::site_of(node);
        let Some(site) = site.filter(|site| site.leading.is_some() && Some(site.view) >= self.latest) else {
            return;
        };
        let previous = self.latest.replace(site.view);
        let has_taken_over = previous.is_none_or(|view| view.active != site.view.active);
        if has_taken_over || step.kind == StepKind::Restart {
            let lost_before = self.lost_count;
            self.recount(&site.log);
            // Earlier losses keep their place in the log.
            if has_taken_over && (lost_before == 0 || self.lost_count > lost_before) {
                self.takeover_lsn = site.log.end();
            }
        }
    }
}
