//! Complete states, on which transitions run the nodes' machines and the monitors.

use faultscope_core::NodeId;

use super::bounds::{Bounds, DiskModel};
use super::probe::Probe;
use super::transition::Transition;
use crate::action::Action;
use crate::monitor::{Property, PropertyKind};
use crate::node::EffectList;
use crate::run::SimState;
use crate::world::{ReadSet, Step, World};

/// A world with frozen time, and its monitors.
#[derive(Clone)]
pub(super) struct State {
    pub(super) world: World,
    pub(super) monitors: Vec<TracedMonitor>,
}

/// A property, with a record of what its monitor has depended on.
#[derive(Clone)]
pub(super) struct TracedMonitor {
    /// The position among the root's monitors.
    pub(super) index: usize,
    pub(super) property: Property,
    /// The parts of the world that the monitor has read.
    pub(super) reads: ReadSet,
    pub(super) probe: Probe,
    /// A copy that observes the steps as `probe` alters them. Its reads count too.
    pub(super) copy: Option<Property>,
}

/// The details of the latest transition, and buffers reused between transitions.
#[derive(Default)]
pub(super) struct TransitionDetails {
    step: Step,
    effects: EffectList,
    /// The actions applied, in order: forced choices, the transition itself, then write completions. Each has
    /// the number of steps that preceded it at that instant.
    pub(super) actions: Vec<(Action, u32)>,
    /// The machine's nondeterministic choices, each with its number of alternatives.
    pub(super) choices: Vec<(u32, u32)>,
    /// Whether a machine read its clock.
    pub(super) reads_clock: bool,
    /// Whether a machine drew a random delay.
    pub(super) draws_delay: bool,
    /// Whether a machine sent, wrote or replied.
    pub(super) has_effects: bool,
}

impl State {
    /// Builds the root state and returns it with the actions applied to prepare it.
    pub(super) fn root(sim_state: SimState, bounds: &Bounds) -> (Self, Vec<(Action, u32)>) {
        let is_checked = |property: &Property| {
            property.kind != PropertyKind::Eventually && bounds.includes_property(property.id)
        };
        let mut parts = Vec::new();
        for property in sim_state.properties.into_iter().filter(is_checked) {
            property.split_into(&sim_state.world, &mut parts);
        }
        let checked = parts.into_iter().enumerate();
        let monitors = checked.map(|(index, property)| TracedMonitor::new(index, property, Probe::NONE));
        let mut state = Self { world: sim_state.world, monitors: monitors.collect() };
        let mut details = TransitionDetails::default();
        if !state.world.is_manual() {
            state.apply_action(&Action::Manual, &mut details);
        }
        state.world.begin_search();
        state.flush_replies(&mut details);
        let ids: Vec<NodeId> = state.world.nodes().map(|node| node.id).collect();
        for id in ids {
            state.flush_writes(id, bounds.disks, &mut details);
        }
        (state, details.actions)
    }

    /// Returns the state after `actions` and the replies that they cause.
    pub(super) fn after(&self, actions: &[Action]) -> Self {
        let (mut state, mut details) = (self.clone(), TransitionDetails::default());
        for action in actions {
            state.apply_action(action, &mut details);
            state.flush_replies(&mut details);
        }
        state
    }

    /// Applies a transition and its immediate consequences. The machine's first choices have the results `picks`, and
    /// any further ones 0.
    pub(super) fn apply(
        &mut self,
        transition: Transition,
        picks: &[u32],
        disks: DiskModel,
        details: &mut TransitionDetails,
    ) {
        details.actions.clear();
        details.choices.clear();
        details.reads_clock = false;
        details.draws_delay = false;
        details.has_effects = false;
        let action = transition.action(&self.world);
        let Some(node) = transition.node() else { return self.apply_action(&action, details) };
        let fixed_by_run = self.world.node(node).map_or(0, |node| node.forced_choices.len());
        for &value in picks {
            self.apply_action(&Action::Pick { node, value }, details);
        }
        self.apply_action(&action, details);
        self.flush_replies(details);
        self.flush_writes(node, disks, details);
        let log = self.world.take_choice_log(node);
        // A choice that was fixed before the search began has no alternatives.
        details.choices.extend(log.choices.into_iter().skip(fixed_by_run));
        details.reads_clock = log.reads_clock;
        details.draws_delay = log.draws_delay;
    }

    fn apply_action(&mut self, action: &Action, details: &mut TransitionDetails) {
        let played = self.world.steps_at(self.world.now_us());
        details.actions.push((action.clone(), played));
        self.world.apply_search_action(action, &mut details.step, &mut details.effects);
        self.observe(details);
    }

    /// Completes a node's pending writes if the disk model makes them immediate.
    fn flush_writes(&mut self, node: NodeId, disks: DiskModel, details: &mut TransitionDetails) {
        while disks == DiskModel::Immediate && self.world.has_pending_write(node) {
            self.apply_action(&Action::FinishWrite(node), details);
            self.flush_replies(details);
        }
    }

    fn flush_replies(&mut self, details: &mut TransitionDetails) {
        while self.world.emit_pending_reply(&mut details.step, &mut details.effects) {
            details.has_effects = true;
            self.observe(details);
        }
    }

    fn observe(&mut self, details: &mut TransitionDetails) {
        let step = &details.step;
        details.has_effects |= !step.sent.is_empty() || step.writes > 0;
        let mut altered: Option<(Probe, Step)> = None;
        for monitor in &mut self.monitors {
            if monitor.property.server.is_some_and(|server| step.node != Some(server)) {
                continue;
            }
            self.world.take_reads();
            monitor.property.observe(&self.world, step);
            if let Some(copy) = &mut monitor.copy {
                altered.take_if(|(probe, _)| *probe != monitor.probe);
                let (_, step) = altered.get_or_insert_with(|| (monitor.probe, monitor.probe.alter(step)));
                self.world.read_at(step.at_us, |world| copy.observe(world, step));
            }
            monitor.reads = monitor.reads.union(self.world.take_reads());
        }
    }
}

impl TracedMonitor {
    /// Starts an empty record, with a copy if `probe` alters anything.
    pub(super) fn new(index: usize, property: Property, probe: Probe) -> Self {
        let copy = (probe != Probe::NONE).then(|| property.clone());
        Self { index, property, reads: ReadSet::default(), probe, copy }
    }
}
