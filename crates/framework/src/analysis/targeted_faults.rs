//! Random faults that depend on the state of the run.
//!
//! The [`Nemesis`] draws its schedule in advance, so it rarely hits the few milliseconds after a vote, and it
//! leaves no quiet period in which a timeout can expire. This generator simulates the run instead, and injects
//! each fault in response to a step. It sees only the names of notes and messages, and the [`LabFault`]s of each
//! node. The result is an ordinary list of actions.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use faultscope_lab::config_builder::at;
use faultscope_lab::random_stream::RandomStream;
use faultscope_lab::schema::Settings;
use faultscope_lab::{LabFault, Variant};
use faultscope_sim::{
    Action, FaultKind, MessageId, Nemesis, Payload, Run, ScheduledAction, SimConfig, Status, Step,
};

use crate::analysis::assumptions::satisfies_command_constraints;

/// A strategy for timing a run's faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FaultTiming {
    /// A few long faults, one at a time, with quiet periods between them.
    Isolated,
    /// Each fault follows a note, message or reply. Each event name is equally likely to be chosen, however rarely
    /// it occurs.
    AfterEvent,
    /// Each fault hits a server that has just taken over a role, such as a new leader. A role is recognised by
    /// events that only one server causes during a fault-free warm-up.
    AfterTakeover,
}

/// A fault kind of the simulator, or the faults that the lab defines.
#[derive(Clone, Copy, PartialEq, Eq)]
enum InjectedFaultKind {
    Simulator(FaultKind),
    Lab,
}

/// The simulator's fault kinds that can be aimed at one node or at the messages it has just sent.
const TARGETED_KINDS: [FaultKind; 8] = [
    FaultKind::Crash,
    FaultKind::CrashClient,
    FaultKind::Pause,
    FaultKind::Partition,
    FaultKind::OneWayPartition,
    FaultKind::Loss,
    FaultKind::Duplication,
    FaultKind::Latency,
];

/// The kinds that [`FaultTiming::Isolated`] uses besides crashes, weighted by repetition.
const OTHER_LASTING_KINDS: [FaultKind; 5] = [
    FaultKind::Pause,
    FaultKind::Pause,
    FaultKind::Partition,
    FaultKind::OneWayPartition,
    FaultKind::CrashClient,
];

/// The time without faults in which [`FaultTiming::AfterTakeover`] observes the servers, in microseconds.
const WARM_UP_US: u64 = 1_000_000;
/// The number of times that a server must cause an event during the warm-up for it to count as part of its role.
const MIN_ROLE_EVENTS: u64 = 3;

/// The occurrences of one event at one node.
#[derive(Clone, Copy, Default)]
struct EventOccurrences {
    count: u64,
    last_us: u64,
}

/// The step that a fault follows.
struct FaultTrigger {
    at_us: u64,
    node: NodeId,
    /// The sender of the message that the step delivered.
    from: Option<NodeId>,
    sent: Vec<MessageId>,
}

/// A fault that has yet to be repaired.
struct UnrepairedFault {
    victim: NodeId,
    end_us: u64,
    repair: Action,
}

struct FaultInjector<'a> {
    variant: &'a dyn Variant,
    settings: &'a Settings,
    nemesis: &'a Nemesis,
    draws: RandomStream,
    run: Run,
    /// The time up to which the run has been simulated, in microseconds.
    now_us: u64,
    events: VecMap<(&'static str, NodeId), EventOccurrences>,
    /// The outstanding faults, oldest first.
    outstanding: Vec<UnrepairedFault>,
    fault_count: u32,
    /// The number of steps after which no further fault is injected.
    max_steps: u64,
}

/// Generates faults and their repairs, sorted by time. They respect the seed, kinds, window, `max_down` and
/// `max_faults` of `nemesis`, and every repair is within the window. Without a `strategy`, the nemesis draws
/// them. Otherwise at most `max_steps` steps are simulated.
pub(super) fn generate(
    strategy: Option<FaultTiming>,
    (variant, settings): (&dyn Variant, &Settings),
    config: &SimConfig,
    nemesis: &Nemesis,
    max_steps: u64,
) -> Vec<ScheduledAction> {
    let Some(strategy) = strategy else { return nemesis.actions(config) };
    let mut injector = FaultInjector {
        variant,
        settings,
        nemesis,
        draws: RandomStream::new(nemesis.seed, "targeted faults"),
        // Monitors only observe, so the run is the same without them.
        run: Run::new(Arc::new(SimConfig { properties: Vec::new(), ..config.clone() }), Vec::new()),
        now_us: 0,
        events: VecMap::new(),
        outstanding: Vec::new(),
        fault_count: 0,
        max_steps,
    };
    injector.advance(nemesis.window_us.start);
    match strategy {
        FaultTiming::Isolated => injector.inject_isolated(),
        FaultTiming::AfterEvent => injector.inject_after_events(),
        FaultTiming::AfterTakeover => injector.inject_after_takeovers(),
    }
    injector.run.actions().to_vec()
}

/// Returns the names of a step's notes and sent messages, and the name of its kind.
fn event_names(step: &Step) -> impl Iterator<Item = &'static str> {
    let payloads = step.notes.iter().chain(step.sent.iter().map(|sent| &sent.body));
    payloads.map(Payload::name).chain([step.kind.name()])
}

impl FaultInjector<'_> {
    fn inject_isolated(&mut self) {
        let window_us = self.nemesis.window_us.end - self.nemesis.window_us.start;
        while !self.is_finished() {
            let has_lab_faults = !self.lab_fault_victims().is_empty();
            let kind = match self.draws.in_range(0..4) {
                0 | 1 if has_lab_faults => InjectedFaultKind::Lab,
                0..=2 => InjectedFaultKind::Simulator(FaultKind::Crash),
                _ => InjectedFaultKind::Simulator(
                    self.draws.choose(&OTHER_LASTING_KINDS).unwrap_or(FaultKind::Pause),
                ),
            };
            let victims = match kind {
                InjectedFaultKind::Lab => self.lab_fault_victims(),
                InjectedFaultKind::Simulator(FaultKind::CrashClient) => self.run.config().clients.to_vec(),
                InjectedFaultKind::Simulator(_) => self.run.config().servers.to_vec(),
            };
            let duration_us = self.draws.in_range(window_us / 16..window_us / 3).max(1);
            if let Some(node) = self.draws.choose(&victims) {
                let trigger = FaultTrigger { at_us: self.now_us, node, from: None, sent: Vec::new() };
                self.inject(kind, &trigger, duration_us, 1);
            }
            let quiet_us = self.draws.log_uniform(window_us / 256..window_us / 3);
            self.advance(self.now_us + duration_us + quiet_us);
        }
    }

    fn inject_after_events(&mut self) {
        let kinds = self.choose_kinds(&TARGETED_KINDS);
        let max_outstanding = self.draws.in_range(1..4) as usize;
        let timeout_us = self.timeout_us();
        while !self.is_finished() {
            let awaited = self.draws.choose(&self.seen_events());
            let deadline_us = self.now_us + timeout_us / 2;
            let Some(mut trigger) = self.advance_until(deadline_us, |name, _, _| Some(name) == awaited)
            else {
                continue;
            };
            trigger.node = trigger.from.filter(|_| self.draws.one_in(4)).unwrap_or(trigger.node);
            if self.draws.one_in(2) {
                trigger.at_us += self.draws.in_range(0..self.settings.round_trip_us());
            }
            let duration_us = match self.draws.one_in(2) {
                true => self.draws.log_uniform(timeout_us / 512..timeout_us / 4),
                false => self.draws.in_range(timeout_us / 4..2 * timeout_us),
            };
            if let Some(kind) = self.draws.choose(&kinds) {
                self.inject(kind, &trigger, duration_us, max_outstanding);
            }
            let gap_us = self.draws.log_uniform(timeout_us / 64..timeout_us);
            self.advance(self.now_us + gap_us);
        }
    }

    fn inject_after_takeovers(&mut self) {
        self.advance(WARM_UP_US.min(self.nemesis.window_us.end / 2));
        let roles = self.role_events();
        let timeout_us = self.timeout_us();
        let mut kinds = self.choose_kinds(&[FaultKind::Crash, FaultKind::Partition]);
        let uses_lab_faults = kinds.extract_if(.., |kind| *kind == InjectedFaultKind::Lab).count() > 0;
        let mut awaited = Vec::new();
        while !self.is_finished() {
            awaited.clear();
            awaited.extend(roles.iter().copied().filter(|_| self.draws.one_in(2)));
            awaited.extend(self.draws.choose(&roles));
            let victim = self.outstanding.last().map(|fault| fault.victim);
            let deadline_us = self.outstanding.last().map_or(self.now_us + timeout_us, |fault| fault.end_us);
            let found = self.advance_until(deadline_us, |name, node, idle_us| {
                let is_new = victim.is_none_or(|victim| node != victim && idle_us > timeout_us / 2);
                is_new && !node.is_client() && awaited.contains(&name)
            });
            let Some(trigger) = found else { continue };
            let duration_us = match self.draws.one_in(4) {
                true => self.draws.log_uniform(timeout_us / 512..timeout_us / 4),
                false => self.draws.in_range(2 * timeout_us..6 * timeout_us),
            };
            // Sometimes delay the previous fault's repair, so that its victim misses the takeover.
            let overlap_us = if self.draws.one_in(2) { self.draws.in_range(0..timeout_us / 2) } else { 0 };
            self.shorten_outstanding(overlap_us);
            if let Some(kind) = self.draws.choose(&kinds) {
                self.inject(kind, &trigger, duration_us, if overlap_us > 0 { 2 } else { 1 });
            }
            if uses_lab_faults {
                self.inject(
                    InjectedFaultKind::Lab,
                    &FaultTrigger { at_us: self.now_us, ..trigger },
                    duration_us,
                    2,
                );
            }
        }
    }

    /// Returns the protocol's longest timeout, limited so that the window has room for several faults, in
    /// microseconds.
    fn timeout_us(&self) -> u64 {
        self.nemesis.max_timeout_us.min(self.nemesis.window_us.end / 8).max(1_000)
    }

    fn is_finished(&self) -> bool {
        self.now_us >= self.nemesis.window_us.end
            || self.fault_count >= self.nemesis.max_faults
            || self.run.len() >= self.max_steps
    }

    /// Returns a random subset of the tolerated kinds among `candidates` and the lab's faults.
    fn choose_kinds(&mut self, candidates: &[FaultKind]) -> Vec<InjectedFaultKind> {
        let tolerated = candidates.iter().filter(|kind| self.nemesis.kinds.contains(kind));
        let mut all: Vec<InjectedFaultKind> = tolerated.copied().map(InjectedFaultKind::Simulator).collect();
        let first = self.draws.choose(&all);
        all.push(InjectedFaultKind::Lab);
        all.into_iter().filter(|_| self.draws.one_in(2)).chain(first).collect()
    }

    /// Returns the events that identify a role: those that one server has caused repeatedly and no other node has
    /// caused. Falls back to all events if there are none.
    fn role_events(&self) -> Vec<&'static str> {
        let node_count = |name: &str| self.events.keys().filter(|(other, _)| *other == name).count();
        let exclusive = self.events.iter().filter(|((name, node), occurrences)| {
            !node.is_client() && occurrences.count >= MIN_ROLE_EVENTS && node_count(name) == 1
        });
        let names: Vec<&str> = exclusive.map(|((name, _), _)| *name).collect();
        if names.is_empty() { self.seen_events() } else { names }
    }

    fn seen_events(&self) -> Vec<&'static str> {
        let mut names: Vec<&str> = self.events.keys().map(|(name, _)| *name).collect();
        names.dedup();
        names
    }

    fn advance(&mut self, until_us: u64) {
        self.advance_until(until_us, |_, _, _| false);
    }

    /// Simulates until `deadline_us`, the end of the window or an awaited event. `is_awaited` is given the event's
    /// name, its node, and the microseconds since that node last caused it.
    fn advance_until(
        &mut self,
        deadline_us: u64,
        is_awaited: impl Fn(&'static str, NodeId, u64) -> bool,
    ) -> Option<FaultTrigger> {
        let deadline_us = deadline_us.min(self.nemesis.window_us.end);
        let (events, mut found) = (&mut self.events, None);
        let config = self.run.config().clone();
        let may_fail = |id: &NodeId| config.may_fail(*id);
        while found.is_none() && self.run.len() < self.max_steps {
            let played = self.run.play_with_observer(deadline_us, 1, |_, step| {
                let Some(node) = step.node.filter(may_fail) else { return };
                for name in event_names(step) {
                    let occurrences = events.entry((name, node)).or_default();
                    if found.is_none() && is_awaited(name, node, step.at_us - occurrences.last_us) {
                        let sent = step.sent.iter().filter(|sent| may_fail(&sent.to));
                        let ids =
                            sent.map(|sent| MessageId { from: node, to: sent.to, ordinal: sent.ordinal });
                        found = Some(FaultTrigger {
                            at_us: step.at_us,
                            node,
                            from: step.from.filter(may_fail),
                            sent: ids.collect(),
                        });
                    }
                    *occurrences = EventOccurrences { count: occurrences.count + 1, last_us: step.at_us };
                }
            });
            if played == 0 {
                break;
            }
        }
        self.now_us = self.now_us.max(found.as_ref().map_or(deadline_us, |trigger| trigger.at_us));
        let now_us = self.now_us;
        self.outstanding.retain(|fault| fault.end_us > now_us);
        found
    }

    /// Injects a fault just after `trigger`, if it is possible and tolerated. The oldest faults are repaired first
    /// if more than `max_outstanding` would be outstanding.
    fn inject(
        &mut self,
        kind: InjectedFaultKind,
        trigger: &FaultTrigger,
        duration_us: u64,
        max_outstanding: usize,
    ) {
        self.advance(trigger.at_us);
        let at_us = self.now_us + 1;
        if self.is_finished() || at_us >= self.nemesis.window_us.end {
            return;
        }
        let end_us = (at_us + duration_us.max(1)).min(self.nemesis.window_us.end);
        let excess = (self.outstanding.len() + 1).saturating_sub(max_outstanding);
        let Some((fault, repair)) = self.fault(kind, trigger, end_us - at_us, excess) else { return };
        let mut immediate: Vec<Action> = Vec::new();
        if let Some(repair) = repair {
            immediate.extend(self.outstanding.drain(..excess).map(|fault| fault.repair));
            // Healing removes all partitions, so a new one replaces the last.
            let replaced = self.outstanding.extract_if(.., |fault| fault.repair == repair);
            immediate.extend(replaced.map(|fault| fault.repair));
            self.outstanding.push(UnrepairedFault { victim: trigger.node, end_us, repair });
        }
        immediate.push(fault);
        self.schedule(at_us, immediate);
        self.fault_count += 1;
        self.advance(at_us);
    }

    /// Repairs every outstanding fault within `remaining_us`.
    fn shorten_outstanding(&mut self, remaining_us: u64) {
        // Repairs that are due now must take effect before the schedule is replaced.
        self.advance(self.now_us);
        for fault in &mut self.outstanding {
            fault.end_us = fault.end_us.min(self.now_us + remaining_us + 1);
        }
        self.schedule(self.now_us, Vec::new());
    }

    /// Replaces the run's pending actions with `immediate` at `at_us` and the outstanding repairs.
    fn schedule(&mut self, at_us: u64, immediate: Vec<Action>) {
        let repairs = self.outstanding.iter().map(|fault| (fault.end_us, fault.repair.clone()));
        let timed = immediate.into_iter().map(|action| (at_us, action)).chain(repairs);
        self.run.schedule_actions(timed.map(|(at_us, action)| at(at_us, action)).collect());
    }

    /// Returns a fault and its repair, given that the first `excess` outstanding faults are repaired before it.
    fn fault(
        &mut self,
        kind: InjectedFaultKind,
        trigger: &FaultTrigger,
        duration_us: u64,
        excess: usize,
    ) -> Option<(Action, Option<Action>)> {
        let node = trigger.node;
        self.run.head().world.node(node).filter(|node| node.status == Status::Up)?;
        let kind = match kind {
            InjectedFaultKind::Lab => {
                let faults = self.lab_faults(node);
                return self.draws.choose(&faults);
            }
            InjectedFaultKind::Simulator(FaultKind::Crash | FaultKind::CrashClient) if node.is_client() => {
                FaultKind::CrashClient
            }
            InjectedFaultKind::Simulator(FaultKind::CrashClient) => FaultKind::Crash,
            InjectedFaultKind::Simulator(kind) => kind,
        };
        if !self.nemesis.kinds.contains(&kind) {
            return None;
        }
        let is_server_down =
            |fault: &&UnrepairedFault| matches!(fault.repair, Action::Restart(id) if !id.is_client());
        let servers_down = self.outstanding.iter().skip(excess).filter(is_server_down).count();
        // A node that is down or paused would ignore the command that repairs it.
        let awaits_command =
            |fault: &UnrepairedFault| fault.victim == node && matches!(fault.repair, Action::Command { .. });
        let can_stop = !self.outstanding.iter().skip(excess).any(awaits_command);
        Some(match kind {
            FaultKind::Crash if servers_down >= self.nemesis.max_down => return None,
            FaultKind::Crash | FaultKind::CrashClient | FaultKind::Pause if !can_stop => return None,
            FaultKind::Crash | FaultKind::CrashClient => {
                (Action::Crash { node, keep: self.draws.in_range(0..2) as u32 }, Some(Action::Restart(node)))
            }
            FaultKind::Pause => (Action::Pause(node), Some(Action::Resume(node))),
            FaultKind::Partition => (self.partition(node, false)?, Some(Action::Heal)),
            FaultKind::OneWayPartition => (self.partition(node, true)?, Some(Action::Heal)),
            FaultKind::Loss => (Action::Drop(self.draws.choose(&trigger.sent)?), None),
            FaultKind::Duplication => (Action::Duplicate(self.draws.choose(&trigger.sent)?), None),
            _ => (Action::Delay { message: self.draws.choose(&trigger.sent)?, by_us: duration_us }, None),
        })
    }

    /// Separates `victim`, alone or with one other server, from the remaining servers. Clients either reach both
    /// sides or are divided between them.
    fn partition(&mut self, victim: NodeId, one_way: bool) -> Option<Action> {
        let config = self.run.config().clone();
        let mut to: Vec<NodeId> = config.servers.iter().copied().filter(|&id| id != victim).collect();
        let mut from = vec![victim];
        if to.len() > 1 && self.draws.one_in(2) {
            from.push(to.remove(self.draws.in_range(0..to.len() as u64) as usize));
        }
        if to.is_empty() || self.draws.one_in(2) {
            for &client in config.clients.iter().filter(|&&id| id != victim) {
                if self.draws.one_in(2) { from.push(client) } else { to.push(client) }
            }
        }
        let is_split = !to.is_empty();
        if one_way && self.draws.one_in(2) {
            std::mem::swap(&mut from, &mut to);
        }
        is_split.then_some(Action::Partition { from, to, one_way })
    }

    /// Returns the lab's faults of a running node that keep the run within the variant's assumptions, each with
    /// its repair.
    fn lab_faults(&self, id: NodeId) -> Vec<(Action, Option<Action>)> {
        let Some(node) = self.run.head().world.node(id).filter(|node| node.status == Status::Up) else {
            return Vec::new();
        };
        let command =
            |text: &str| Action::Command { node: id, tokens: text.split('.').map(str::to_owned).collect() };
        let to_actions = |fault: LabFault| (command(&fault.command), fault.repair.map(command));
        let is_tolerated = |(fault, _): &(Action, Option<Action>)| {
            let earlier = self.run.actions().iter().map(|scheduled| &scheduled.action);
            satisfies_command_constraints(self.variant, self.settings, &earlier.chain([fault]))
        };
        self.variant
            .lab_faults(node, self.settings)
            .into_iter()
            .map(to_actions)
            .filter(is_tolerated)
            .collect()
    }

    fn lab_fault_victims(&self) -> Vec<NodeId> {
        let ids = self.run.head().world.nodes().map(|node| node.id);
        ids.filter(|&id| !self.lab_faults(id).is_empty()).collect()
    }
}
