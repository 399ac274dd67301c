//! Seeded random fault injection, shared by all labs.

use std::ops::Range;

use faultscope_core::NodeId;

use crate::SimConfig;
use crate::action::{Action, ActionTime, FaultKind, InboxOrder, NodeAction, ScheduledAction, sort_by_time};
use crate::hash::KeyedRandom;
use crate::network::{Latency, LatencyDistribution, LinkSelector};

/// The configuration of a random fault schedule.
#[derive(Clone, Debug)]
pub struct Nemesis {
    /// The seed of the schedule.
    pub seed: u64,
    /// The fault kinds to choose from. If empty, no faults are generated.
    pub kinds: Vec<FaultKind>,
    /// The interval in which faults may start, in microseconds.
    pub window_us: Range<u64>,
    /// The time between the starts of consecutive faults, in microseconds.
    pub gap_us: Range<u64>,
    /// The duration of a fault, in microseconds.
    pub duration_us: Range<u64>,
    /// The protocol's longest timeout, lease or session, in microseconds. Some pauses and message delays are
    /// made to exceed it; 0 disables those.
    pub max_timeout_us: u64,
    /// The maximum number of servers down at once.
    pub max_down: usize,
    /// The maximum number of faults.
    pub max_faults: u32,
    /// Whether every fault is eventually repaired. If not, faults that outlast the window stay active.
    pub heals: bool,
}

/// The default duration of a fault, in microseconds.
const DEFAULT_DURATION_US: Range<u64> = 20_000..600_000;
const DEFAULT_GAP_US: Range<u64> = 20_000..400_000;
/// One in this many pauses and latency faults outlasts every timeout. The rest stay short, so that there is
/// progress to disrupt.
const LONG_FAULT_ONE_IN: usize = 3;
/// The maximum length of a long fault, as a multiple of the longest timeout. Timeouts can run back to back, as
/// when a grace period follows a session's expiry.
const MAX_TIMEOUT_MULTIPLE: u64 = 3;

impl Nemesis {
    /// Creates a nemesis that starts about five faults per second within `window_us` and repairs them all.
    pub const fn new(seed: u64, kinds: Vec<FaultKind>, window_us: Range<u64>, max_down: usize) -> Self {
        Self {
            seed,
            kinds,
            window_us,
            gap_us: DEFAULT_GAP_US,
            duration_us: DEFAULT_DURATION_US,
            max_timeout_us: 0,
            max_down,
            max_faults: u32::MAX,
            heals: true,
        }
    }

    /// Sets the protocol's longest timeout, in microseconds.
    pub fn with_max_timeout(self, max_timeout_us: u64) -> Self {
        Self { max_timeout_us, ..self }
    }

    /// Sets the mean number of faults per 1,000 seconds.
    pub fn with_rate(mut self, per_thousand_s: u32) -> Self {
        let mean_us = 1_000_000_000 / u64::from(per_thousand_s.max(1));
        self.gap_us = mean_us / 10..mean_us * 19 / 10 + 1;
        self
    }
}

struct FaultGenerator<'a> {
    nemesis: &'a Nemesis,
    config: &'a SimConfig,
    random_counter: u64,
    actions: Vec<ScheduledAction>,
    fault_count: u32,
    /// The kind, target (`None` for the whole network) and end time of each generated fault.
    reservations: Vec<(FaultKind, Option<NodeId>, u64)>,
}

impl Nemesis {
    /// Generates the faults and repairs for a run, sorted by time.
    pub fn actions(&self, config: &SimConfig) -> Vec<ScheduledAction> {
        let mut generator = FaultGenerator {
            nemesis: self,
            config,
            random_counter: 0,
            actions: Vec::new(),
            fault_count: 0,
            reservations: Vec::new(),
        };
        let mut at_us = self.window_us.start + generator.in_range(&self.gap_us);
        while !self.kinds.is_empty() && at_us < self.window_us.end && generator.fault_count < self.max_faults
        {
            let kind = self.kinds[generator.below(self.kinds.len())];
            generator.add_fault(kind, at_us);
            at_us += generator.in_range(&self.gap_us).max(1);
        }
        sort_by_time(&mut generator.actions);
        generator.actions
    }
}

impl FaultGenerator<'_> {
    fn next_random(&mut self) -> KeyedRandom {
        self.random_counter += 1;
        KeyedRandom::new(self.nemesis.seed, "nemesis", 0, self.random_counter)
    }

    fn in_range(&mut self, range: &Range<u64>) -> u64 {
        self.next_random().in_range(range)
    }

    fn below(&mut self, count: usize) -> usize {
        self.next_random().below(count as u32) as usize
    }

    fn choose_node(&mut self, nodes: &[NodeId]) -> Option<NodeId> {
        let index = self.below(nodes.len());
        nodes.get(index).copied()
    }

    /// Schedules a fault and its repair.
    fn schedule_fault(&mut self, at_us: u64, fault: Action, end_us: u64, repair: Action) {
        self.push(at_us, fault);
        if self.nemesis.heals || end_us < self.nemesis.window_us.end {
            self.push(end_us, repair);
        }
    }

    fn push(&mut self, at_us: u64, action: Action) {
        self.actions.push(ScheduledAction { time: ActionTime { at_us, after_steps: 0 }, action });
    }

    /// Reserves a fault kind on a target until `end_us`. Returns `false` if such a fault is already active.
    fn try_reserve(&mut self, kind: FaultKind, node: Option<NodeId>, at_us: u64, end_us: u64) -> bool {
        let is_reserved =
            |&(k, n, until): &(FaultKind, Option<NodeId>, u64)| k == kind && n == node && until >= at_us;
        if self.reservations.iter().any(is_reserved) {
            return false;
        }
        self.reservations.push((kind, node, end_us));
        self.fault_count += 1;
        true
    }

    fn servers_down_at(&self, at_us: u64) -> usize {
        self.reservations
            .iter()
            .filter(|&&(kind, _, until)| kind == FaultKind::Crash && until >= at_us)
            .count()
    }

    fn add_fault(&mut self, kind: FaultKind, at_us: u64) {
        let end_us = at_us + self.in_range(&self.nemesis.duration_us.clone()).max(1);
        match kind {
            FaultKind::Crash => self.crash_server(at_us, end_us),
            FaultKind::CrashClient => {
                let clients = self.config.clients.clone();
                let victim = self.choose_node(&clients);
                self.crash(kind, victim, at_us, end_us);
            }
            FaultKind::LostDisk => self.lose_disk(at_us, end_us),
            FaultKind::Pause => {
                let end_us = self.maybe_long_duration_us(at_us).map_or(end_us, |long_us| at_us + long_us);
                self.pause(at_us, end_us);
            }
            FaultKind::Partition | FaultKind::OneWayPartition => self.partition(kind, at_us, end_us),
            FaultKind::Loss | FaultKind::Duplication | FaultKind::Reordering => {
                self.degrade_links(kind, at_us, end_us);
            }
            FaultKind::Latency => match self.maybe_long_duration_us(end_us) {
                Some(delay_us) => self.delay_link(at_us, end_us, delay_us),
                None => self.slow_links(at_us, end_us),
            },
            FaultKind::SlowDisk => self.slow_disk(at_us, end_us),
            FaultKind::SlowProcessor => self.slow_processor(at_us, end_us),
            FaultKind::Clock => self.skew_clock(at_us, end_us),
        }
    }

    /// Occasionally returns a duration in microseconds that exceeds every timeout, provided that it fits
    /// between `from_us` and the final repair.
    fn maybe_long_duration_us(&mut self, from_us: u64) -> Option<u64> {
        let Nemesis { max_timeout_us, ref window_us, ref duration_us, .. } = *self.nemesis;
        let healed_us = window_us.end.saturating_add(duration_us.end);
        let max_us =
            healed_us.saturating_sub(from_us).min(max_timeout_us.saturating_mul(MAX_TIMEOUT_MULTIPLE));
        if max_timeout_us == 0 || max_us <= max_timeout_us || self.below(LONG_FAULT_ONE_IN) > 0 {
            return None;
        }
        Some(self.in_range(&(max_timeout_us + 1..max_us + 1)))
    }

    /// Assigns a node's inbox order. The order models how the node is implemented, so it is chosen once per
    /// node from a separate random stream.
    fn assign_inbox_order(&mut self, node: NodeId, at_us: u64) {
        let is_assigned = |scheduled: &ScheduledAction| matches!(scheduled.action, Action::SetInboxOrder { node: target, .. } if target == node);
        let random = KeyedRandom::new(self.nemesis.seed, "door", u64::from(node.code()), 0);
        let order = InboxOrder::ALL[random.below(InboxOrder::ALL.len() as u32) as usize];
        if order != InboxOrder::default() && !self.actions.iter().any(is_assigned) {
            self.push(at_us, Action::SetInboxOrder { node, order });
        }
    }

    fn servers(&self) -> std::sync::Arc<[NodeId]> {
        self.config.servers.clone()
    }

    fn random_server(&mut self) -> Option<NodeId> {
        let servers = self.servers();
        self.choose_node(&servers)
    }

    /// Crashes a server, or occasionally a whole zone if that many servers may be down.
    fn crash_server(&mut self, at_us: u64, end_us: u64) {
        let victim = self.random_server();
        let zone = self.maybe_zone();
        let remaining = self.nemesis.max_down.saturating_sub(self.servers_down_at(at_us));
        if let Some(zone) = zone.filter(|zone| self.config.servers_in_zone(*zone).count() <= remaining) {
            return self.crash_zone(zone, at_us, end_us);
        }
        if remaining > 0 {
            self.crash(FaultKind::Crash, victim, at_us, end_us);
        }
    }

    fn crash(&mut self, kind: FaultKind, victim: Option<NodeId>, at_us: u64, end_us: u64) {
        let keep = self.below(3) as u32;
        if let Some(node) = victim.filter(|&node| self.try_reserve(kind, Some(node), at_us, end_us)) {
            self.schedule_fault(at_us, Action::Crash { node, keep }, end_us, Action::Restart(node));
        }
    }

    fn crash_zone(&mut self, zone: u16, at_us: u64, end_us: u64) {
        let servers: Vec<NodeId> = self.config.servers_in_zone(zone).collect();
        let is_reserved = |node: &NodeId| {
            self.reservations.iter().any(|&(kind, victim, until)| {
                kind == FaultKind::Crash && victim == Some(*node) && until >= at_us
            })
        };
        if servers.is_empty() || servers.iter().any(is_reserved) {
            return;
        }
        self.reservations.extend(servers.into_iter().map(|node| (FaultKind::Crash, Some(node), end_us)));
        self.fault_count += 1;
        let node_action = |node_action| Action::Zone { zone, node_action };
        self.schedule_fault(at_us, node_action(NodeAction::Crash), end_us, node_action(NodeAction::Restart));
    }

    /// Returns a random zone with probability 1/4, if there are several.
    fn maybe_zone(&mut self) -> Option<u16> {
        let zones = self.config.nodes.iter().map(|node_spec| node_spec.zone).max().unwrap_or(0) + 1;
        if zones < 2 || self.below(4) > 0 {
            return None;
        }
        // With more zones than nodes, some zones are empty.
        let zone = self.below(usize::from(zones)) as u16;
        self.config.nodes.iter().any(|node_spec| node_spec.zone == zone).then_some(zone)
    }

    fn lose_disk(&mut self, at_us: u64, end_us: u64) {
        let victim = self.random_server().filter(|_| self.servers_down_at(at_us) < self.nemesis.max_down);
        if let Some(node) =
            victim.filter(|&node| self.try_reserve(FaultKind::Crash, Some(node), at_us, end_us))
        {
            self.push(at_us, Action::Wipe(node));
            self.schedule_fault(at_us, Action::Crash { node, keep: 0 }, end_us, Action::Restart(node));
        }
    }

    fn pause(&mut self, at_us: u64, end_us: u64) {
        let all: Vec<NodeId> =
            self.config.servers.iter().chain(self.config.clients.iter()).copied().collect();
        let victim = self.choose_node(&all);
        if let Some(node) =
            victim.filter(|&node| self.try_reserve(FaultKind::Pause, Some(node), at_us, end_us))
        {
            self.assign_inbox_order(node, at_us);
            self.schedule_fault(at_us, Action::Pause(node), end_us, Action::Resume(node));
        }
    }

    fn partition(&mut self, kind: FaultKind, at_us: u64, end_us: u64) {
        let all: Vec<NodeId> =
            self.config.servers.iter().chain(self.config.clients.iter()).copied().collect();
        let one_way = kind == FaultKind::OneWayPartition;
        let zone = self.maybe_zone();
        let (mut from, mut to) = (Vec::new(), Vec::new());
        for &node in &all {
            if self.below(2) == 0 { from.push(node) } else { to.push(node) }
        }
        // Healing removes all partitions, so one-way and two-way partitions must not overlap.
        let is_split = zone.is_some() || (!from.is_empty() && !to.is_empty());
        if is_split && self.try_reserve(FaultKind::Partition, None, at_us, end_us) {
            let fault = match zone {
                Some(zone) => Action::Zone { zone, node_action: NodeAction::Partition { one_way } },
                None => Action::Partition { from, to, one_way },
            };
            self.schedule_fault(at_us, fault, end_us, Action::Heal);
        }
    }

    fn degrade_links(&mut self, kind: FaultKind, at_us: u64, end_us: u64) {
        let fault_ppm = self.in_range(&(10_000..300_000)) as u32;
        let links = LinkSelector::All;
        let set = |probability_ppm| match kind {
            FaultKind::Loss => Action::Loss { links, probability_ppm },
            FaultKind::Duplication => Action::Duplication { links, probability_ppm },
            _ => Action::Reordering { links, probability_ppm },
        };
        let network = &self.config.network;
        let baseline_ppm = match kind {
            FaultKind::Loss => network.loss_ppm,
            FaultKind::Duplication => network.duplicate_ppm,
            _ => network.reorder_ppm,
        };
        if self.try_reserve(kind, None, at_us, end_us) {
            self.schedule_fault(at_us, set(fault_ppm), end_us, set(baseline_ppm));
        }
    }

    fn slow_links(&mut self, at_us: u64, end_us: u64) {
        let baseline = self.config.network.latency.clone();
        let range_us = baseline.range_us.clone();
        let low_us = self.in_range(&(range_us.start..range_us.end.max(range_us.start + 1)));
        let max_us = range_us.end.saturating_mul(8).max(range_us.end + 1);
        let high_us = low_us + self.in_range(&(range_us.end..max_us));
        let distribution = LatencyDistribution::ALL[self.below(LatencyDistribution::ALL.len())];
        if self.try_reserve(FaultKind::Latency, None, at_us, end_us) {
            let set = |latency| Action::Latency { links: LinkSelector::All, latency };
            self.schedule_fault(
                at_us,
                set(Latency { distribution, range_us: low_us..high_us }),
                end_us,
                set(baseline),
            );
        }
    }

    /// Briefly delays one link by `delay_us`, so that its messages arrive after every timeout has expired.
    fn delay_link(&mut self, at_us: u64, end_us: u64, delay_us: u64) {
        let Some(server) = self.random_server() else { return };
        let nodes = self.config.servers.iter().chain(self.config.clients.iter()).copied();
        let others: Vec<NodeId> = nodes.filter(|&node| node != server).collect();
        let Some(other) = self.choose_node(&others) else { return };
        let (from, to) = if self.below(2) == 0 { (server, other) } else { (other, server) };
        if self.try_reserve(FaultKind::Latency, None, at_us, end_us) {
            let set = |latency| Action::Latency { links: LinkSelector::One { from, to }, latency };
            let baseline = self.config.network.latency.clone();
            self.schedule_fault(at_us, set(Latency::uniform(delay_us..delay_us)), end_us, set(baseline));
        }
    }

    fn slow_disk(&mut self, at_us: u64, end_us: u64) {
        let baseline = self.config.disk.force_us.clone();
        let high_us = self.in_range(&(1_000..100_000));
        let victim = self.random_server();
        if let Some(node) =
            victim.filter(|&node| self.try_reserve(FaultKind::SlowDisk, Some(node), at_us, end_us))
        {
            let set =
                |range_us: Range<u64>| Action::Disk { node, low_us: range_us.start, high_us: range_us.end };
            self.schedule_fault(at_us, set(high_us / 4..high_us), end_us, set(baseline));
        }
    }

    fn slow_processor(&mut self, at_us: u64, end_us: u64) {
        let high_us = self.in_range(&(1_000..50_000));
        let victim = self.random_server();
        let reserve =
            |this: &mut Self, node| this.try_reserve(FaultKind::SlowProcessor, Some(node), at_us, end_us);
        if let Some(node) = victim.filter(|&node| reserve(self, node)) {
            self.assign_inbox_order(node, at_us);
            let set = |low_us, high_us| Action::Processor { node, low_us, high_us };
            self.schedule_fault(at_us, set(high_us / 4, high_us), end_us, set(0, 0));
        }
    }

    /// Either gives a server's clock an offset and drift, or steps it.
    fn skew_clock(&mut self, at_us: u64, end_us: u64) {
        let offset_us = self.in_range(&(0..2_000_000)) as i64 - 1_000_000;
        let rate_ppm = self.in_range(&(0..200_000)) as i32 - 100_000;
        let jumps = self.below(2) == 0;
        let victim = self.random_server();
        if let Some(node) =
            victim.filter(|&node| self.try_reserve(FaultKind::Clock, Some(node), at_us, end_us))
        {
            let fault = if jumps {
                Action::StepClock { node, by_us: offset_us }
            } else {
                Action::Clock { node, offset_us, rate_ppm }
            };
            self.schedule_fault(at_us, fault, end_us, Action::Clock { node, offset_us: 0, rate_ppm: 0 });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn crash_recovery_excludes_only_disk_loss() {
        let rest = FaultKind::ALL.iter().filter(|kind| **kind != FaultKind::LostDisk);
        assert!(rest.eq(FaultKind::CRASH_RECOVERY.iter()));
    }
}
