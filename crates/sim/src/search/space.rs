//! Computes the successors of compact states: from the caches if possible, and otherwise by rebuilding the complete
//! state and running the transition on it.

use std::sync::Arc;

use faultscope_core::NodeId;

use super::bounds::Bounds;
use super::compact::CompactState;
use super::components::{Components, EnabledTransition, monitor_key_and_hash};
use super::monitor_cache::MonitorCache;
use super::outcomes::{Outcomes, TransitionEffect};
use super::probe::{Probe, untimed_effects};
use super::state::{State, TracedMonitor, TransitionDetails};
use super::symmetry::Permutations;
use super::transition::Transition;
use super::tree::{SearchEdge, SearchTree};
use crate::action::Action;
use crate::hash::stable_hash;
use crate::world::{ReadSet, World};

/// The monitor cache is emptied when it exceeds the memory limit divided by this number.
const MONITOR_CACHE_DIVISOR: u64 = 8;

/// The states that are reachable from a root.
pub(super) struct StateSpace {
    pub(super) bounds: Bounds,
    pub(super) components: Components,
    pub(super) tree: SearchTree,
    /// Whether cached results are used.
    pub(super) uses_cache: bool,
    pub(super) dependencies: Dependencies,
    /// The monitors that ran for the latest successor. The others repeated an earlier result.
    pub(super) observed: Vec<TracedMonitor>,
    outcomes: Outcomes,
    monitor_cache: MonitorCache,
    /// The monitors that can still change a verdict or tell states apart: the index of each, and its server if it has one.
    active_monitors: Vec<(usize, Option<NodeId>)>,
    /// The indices of the monitors that must run for the current successor.
    uncached_monitors: Vec<usize>,
    details: TransitionDetails,
}

/// What the machines and monitors have been found to depend on, beyond the states that a search tells apart.
#[derive(Clone, Default)]
pub(super) struct Dependencies {
    /// Whether a machine has read its clock.
    pub(super) clock: bool,
    /// Whether a machine has used a random delay for more than the duration of a timer.
    pub(super) randomness: bool,
    /// Whether a monitor that does not depend on time has read the messages in flight, or a counter, or any monitor has
    /// reacted to an unavoidable loss. Even a message that no node acts on then matters.
    pub(super) history: bool,
    /// Whether each monitor depends on time.
    pub(super) time: Vec<bool>,
}

/// A cursor over the successors of a state.
#[derive(Default)]
pub(super) struct Expansion {
    /// The state being expanded.
    pub(super) parent: CompactState,
    /// The latest successor.
    pub(super) next: CompactState,
    /// The parent's index in the search tree.
    index: u32,
    /// The remaining transitions, last first.
    enabled: Vec<EnabledTransition>,
    /// The preceding outcome of the current transition.
    previous: Option<u32>,
}

impl Expansion {
    pub(super) const fn is_done(&self) -> bool {
        self.enabled.is_empty()
    }
}

/// How a successor was reached.
#[derive(Clone, Copy, Default)]
pub(super) struct Successor {
    pub(super) edge: SearchEdge,
    /// Whether the transition was a delivery or loss with no effect other than consuming the message.
    pub(super) is_no_op: bool,
}

impl StateSpace {
    /// Creates the space, and a cursor whose parent is the root.
    pub(super) fn new(
        mut root: State,
        bounds: Bounds,
        permutations: Option<Arc<Permutations>>,
    ) -> (Self, Expansion) {
        root.world.record_reads();
        let mut components = Components::new(&root.world, permutations);
        let expansion = Expansion { parent: components.compress(&root), ..Expansion::default() };
        let space = Self {
            components,
            // An action on such a message may affect either copy, depending on their slots.
            uses_cache: !root.world.has_unequal_duplicates(),
            dependencies: Dependencies {
                time: root.monitors.iter().map(|monitor| monitor.property.is_time_dependent).collect(),
                ..Dependencies::default()
            },
            observed: Vec::new(),
            outcomes: Outcomes::default(),
            monitor_cache: MonitorCache::new(root.monitors.len(), bounds.bytes / MONITOR_CACHE_DIVISOR),
            active_monitors: root
                .monitors
                .iter()
                .map(|monitor| monitor.property.server)
                .enumerate()
                .collect(),
            uncached_monitors: Vec::new(),
            details: TransitionDetails::default(),
            tree: SearchTree::new(root, bounds.disks),
            bounds,
        };
        (space, expansion)
    }

    /// Starts to expand `expansion.parent`, which has this index in the search tree.
    pub(super) fn expand(&self, index: u32, expansion: &mut Expansion) {
        expansion.index = index;
        expansion.previous = None;
        self.components.list_transitions(&expansion.parent, &self.bounds, &mut expansion.enabled);
        expansion.enabled.reverse();
    }

    /// Writes the next successor to `expansion.next`, or returns `None` if there are no more.
    pub(super) fn advance(&mut self, expansion: &mut Expansion) -> Option<Successor> {
        let enabled = *expansion.enabled.last()?;
        let Expansion { parent, next, previous, .. } = expansion;
        next.copy_from(parent);
        next.depth += 1;
        if let Some((budget, _)) = enabled.transition.budget(&self.bounds) {
            next.spent[budget] += 1;
        }
        let node = enabled.node.map(|index| parent.nodes[index]);
        // A crash also destroys the messages in the node's inbox, which an outcome does not describe.
        let empties_inbox = matches!(enabled.transition, Transition::Crash { .. })
            && node.is_some_and(|node| self.components.has_queued_inputs(node));
        let is_cacheable = self.uses_cache && !empties_inbox;
        let key = stable_hash(&(enabled.transition, node, parent.commands, *previous));
        let cached = self.outcomes.find(key).filter(|_| is_cacheable);
        self.look_up_monitors(cached, enabled.transition.node(), parent, next);
        let id = match cached {
            Some(id) if self.uncached_monitors.is_empty() => id,
            _ => self.execute(key, enabled, is_cacheable, expansion),
        };
        if is_cacheable {
            self.apply_outcome(id, enabled, &mut expansion.next);
        }
        expansion.previous = self.outcomes.has_next(id).then_some(id);
        if expansion.previous.is_none() {
            expansion.enabled.pop();
        }
        let is_no_op = self.outcomes.get(id).is_ignored
            && !self.dependencies.history
            && self.components.are_monitors_equal(&expansion.parent, &expansion.next);
        self.dependencies.history |= matches!(enabled.transition, Transition::Lose(_)) && !is_no_op;
        Some(Successor { edge: SearchEdge { parent: expansion.index, outcome: id }, is_no_op })
    }

    /// Sets the monitors of `next` whose results are cached, and lists the others. `node` takes the transition.
    fn look_up_monitors(
        &mut self,
        outcome: Option<u32>,
        node: Option<NodeId>,
        parent: &CompactState,
        next: &mut CompactState,
    ) {
        self.observed.clear();
        self.uncached_monitors.clear();
        for &(index, server) in &self.active_monitors {
            let monitor = &mut next.monitors[index];
            let observes_other_node = server.zip(node).is_some_and(|(server, node)| server != node);
            if observes_other_node && self.uses_cache || self.components.is_decided(*monitor) {
                continue;
            }
            match outcome.and_then(|outcome| self.monitor_cache.get(parent, index, outcome)) {
                Some(id) => *monitor = id,
                None => self.uncached_monitors.push(index),
            }
        }
    }

    fn apply_outcome(&self, id: u32, enabled: EnabledTransition, next: &mut CompactState) {
        let outcome = self.outcomes.get(id);
        next.commands = outcome.commands;
        if let Some(index) = enabled.node {
            next.nodes[index] = outcome.node;
        }
        match enabled.transition {
            Transition::Deliver(_) | Transition::Drop(_) | Transition::Lose(_) => {
                next.remove_message(enabled.position);
            }
            Transition::Duplicate(_) => next.duplicate_message(enabled.position),
            _ => {}
        }
        for &message in self.outcomes.sent(id) {
            self.components.send(next, message);
        }
    }

    /// Runs a transition and the uncached monitors on the complete parent state, and returns the outcome's id. Sets
    /// those monitors in the successor, and the rest of it too unless `is_cacheable`.
    fn execute(
        &mut self,
        key: u64,
        enabled: EnabledTransition,
        is_cacheable: bool,
        expansion: &mut Expansion,
    ) -> u32 {
        let Expansion { parent, next, index, previous, .. } = expansion;
        let known = self.outcomes.find(key);
        let mut picks = match (known, *previous) {
            (Some(id), _) => self.outcomes.picks(id),
            (None, Some(previous)) => self.outcomes.next_picks(previous),
            (None, None) => Vec::new(),
        };
        let before = self.tree.rebuild(*index, parent.depth, &self.outcomes, &mut self.details);
        let after = loop {
            let monitors = self.uncached_monitors.iter().map(|&index| {
                let property = before.monitors[index].property.clone();
                let probe = Probe {
                    numbers: self.monitor_cache.is_enabled(index),
                    time: !self.dependencies.time[index],
                };
                TracedMonitor::new(index, property, probe)
            });
            let mut after = State { world: before.world.clone(), monitors: monitors.collect() };
            after.apply(enabled.transition, &picks, self.bounds.disks, &mut self.details);
            if self.details.choices.len() <= picks.len() {
                break after;
            }
            // The machine made choices that were not forced. Retry with all of them explicit.
            picks = self.details.choices.iter().map(|&(pick, _)| pick).collect();
        };
        let repeat = |mut state: State| {
            state.apply(enabled.transition, &picks, self.bounds.disks, &mut TransitionDetails::default());
            state
        };
        self.dependencies.clock |= self.details.reads_clock;
        if let Some(node) = enabled.transition.node().filter(|_| self.details.draws_delay && known.is_none())
        {
            self.dependencies.probe_delays(node, [&before.world, &after.world], &repeat);
        }
        for monitor in &after.monitors {
            self.dependencies.probe_monitor(monitor, before, &repeat, &mut self.monitor_cache);
        }
        let id = known.unwrap_or_else(|| {
            let worlds = [&before.world, &after.world];
            let (outcome, sent) = describe(enabled, parent, worlds, &self.details, &mut self.components);
            self.outcomes.insert(key, outcome, &sent, &self.details.choices)
        });
        if !is_cacheable {
            self.components.compress_world(&after.world, next);
        }
        for monitor in &after.monitors {
            next.monitors[monitor.index] = self.components.monitor_id(monitor.index, &monitor.property);
            if is_cacheable && self.monitor_cache.is_enabled(monitor.index) {
                self.cache_monitor(monitor, id, enabled, parent, next);
            }
            // Only the first example is reported, so other paths need not look for one.
            if self.uses_cache && monitor.property.is_stateless_example() {
                self.active_monitors.retain(|&(index, _)| index != monitor.index);
            }
        }
        self.observed = after.monitors;
        id
    }

    /// Caches a monitor's result.
    fn cache_monitor(
        &mut self,
        monitor: &TracedMonitor,
        outcome: u32,
        enabled: EnabledTransition,
        parent: &CompactState,
        next: &CompactState,
    ) {
        let index = monitor.index;
        // The outcome already determines the state of its own node.
        let reads =
            enabled.node.map_or(monitor.reads, |node| monitor.reads.without_node(node, parent.nodes.len()));
        self.monitor_cache.insert(parent, index, outcome, reads, next.monitors[index]);
    }

    /// Returns the actions from the root through `edge`, each with the number of steps before it at that instant.
    pub(super) fn actions_through(&self, edge: SearchEdge) -> Vec<(Action, u32)> {
        self.tree.actions_through(edge, &self.outcomes)
    }

    /// Returns the size of the tables and caches in bytes.
    pub(super) fn bytes(&self) -> usize {
        self.components.bytes() + self.tree.bytes() + self.outcomes.bytes() + self.monitor_cache.bytes()
    }
}

impl Dependencies {
    /// Checks whether a node does anything else if it draws other delays. `repeat` applies its transition to a state.
    fn probe_delays(&mut self, node: NodeId, [before, after]: [&World; 2], repeat: &dyn Fn(State) -> State) {
        let mut world = before.clone();
        world.draw_longest_delays(node);
        let other = repeat(State { world, monitors: Vec::new() });
        self.randomness |=
            untimed_effects(node, before, after) != untimed_effects(node, before, &other.world);
    }

    /// Records what a monitor depended on in the transition that `repeat` applies, and disables its cache if necessary.
    fn probe_monitor(
        &mut self,
        monitor: &TracedMonitor,
        before: &State,
        repeat: &dyn Fn(State) -> State,
        cache: &mut MonitorCache,
    ) {
        let index = monitor.index;
        if differs_from_copy(monitor) {
            // One copy has tested both alterations. Telling them apart is needed at most twice per monitor.
            let depends_on = |probe| {
                let monitors =
                    vec![TracedMonitor::new(index, before.monitors[index].property.clone(), probe)];
                differs_from_copy(&repeat(State { world: before.world.clone(), monitors }).monitors[0])
            };
            let uses_numbers = depends_on(Probe::NUMBERS);
            if uses_numbers {
                cache.disable(index);
            }
            self.time[index] |= !uses_numbers || depends_on(Probe::TIME);
        }
        self.time[index] |= monitor.reads.contains(ReadSet::TIME);
        self.history |= monitor.reads.contains(ReadSet::HISTORY) && !self.time[index];
    }
}

fn differs_from_copy(monitor: &TracedMonitor) -> bool {
    let key = |property| monitor_key_and_hash(monitor.index, property);
    monitor.copy.as_ref().is_some_and(|copy| key(copy) != key(&monitor.property))
}

/// Returns the outcome of a transition that has just run, and the ids of the messages that it sent.
fn describe(
    enabled: EnabledTransition,
    parent: &CompactState,
    [before, after]: [&World; 2],
    details: &TransitionDetails,
    components: &mut Components,
) -> (TransitionEffect, Vec<u32>) {
    let (transition, commands) = (enabled.transition, components.commands_id(after));
    let mut outcome = TransitionEffect {
        transition,
        node: 0,
        commands,
        is_ignored: matches!(transition, Transition::Lose(_)),
    };
    if let Some((node, index)) = transition.node().and_then(|id| after.node(id)).zip(enabled.node) {
        outcome.node = components.node_id(node, after);
        let sets_timer =
            before.node(node.id).is_some_and(|earlier| earlier.next_generation != node.next_generation);
        outcome.is_ignored = matches!(transition, Transition::Deliver(_))
            && !(details.has_effects || sets_timer || after.is_fifo())
            && components.are_nodes_equal(parent.nodes[index], outcome.node);
    }
    let sent = after.messages_after(before.messages_sent());
    (outcome, sent.into_iter().map(|message| components.message_id(message, after)).collect())
}
