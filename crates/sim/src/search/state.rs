//! Search states and their transitions.

use std::hash::Hasher;
use std::sync::Arc;

use faultscope_core::NodeId;

use super::bounds::{Bounds, DiskModel};
use super::permuted_hashes::PermutedHashes;
use super::symmetry::{Permutations, SymmetryOffReason};
use crate::action::Action;
use crate::hash::StableHasher;
use crate::monitor::{MonitorStatus, Property, PropertyKind};
use crate::names::Evidence;
use crate::network::MessageId;
use crate::node::{EffectList, Node, Status};
use crate::run::SimState;
use crate::type_erasure::InterchangeableNodes;
use crate::world::{MessageDigest, Step, World};

/// A world with frozen time, its monitors and the budgets used so far.
#[derive(Clone)]
pub(super) struct State {
    world: World,
    properties: Vec<HashedProperty>,
    budget_used: BudgetUsage,
    /// The canonical hash of each node. A successor rehashes only the node that changed.
    node_hashes: Vec<u64>,
    message_digests: Vec<MessageDigest>,
    /// The hashes under every permutation, if symmetry reduction is enabled.
    permuted_hashes: Option<PermutedHashes>,
    /// The estimated heap bytes not shared with the parent state.
    unshared_heap_bytes: u32,
    /// Whether the last transition changed a property's status or satisfied its premise for the first time.
    pub(super) has_property_update: bool,
}

/// A property, shared with the parent state until it changes.
#[derive(Clone)]
struct HashedProperty {
    property: Arc<Property>,
    /// The hash of the monitor's state and the status.
    hash: u64,
}

impl HashedProperty {
    fn new(property: Property) -> Self {
        Self { hash: property_hash(&property), property: Arc::new(property) }
    }

    /// Rehashes the property, and shares it with `before` again if it is unchanged. Returns whether it
    /// changed.
    fn rehash(&mut self, before: &Self) -> bool {
        if Arc::ptr_eq(&self.property, &before.property) {
            return false;
        }
        self.hash = property_hash(&self.property);
        // A monitor without state keeps its hash when its premise first holds, which must not be forgotten.
        let is_same = self.hash == before.hash
            && self.property.status == before.property.status
            && (self.property.premise_count > 0) == (before.property.premise_count > 0);
        if is_same {
            self.property = before.property.clone();
        }
        !is_same
    }
}

/// The budget that a transition is charged to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum BudgetKind {
    Crash,
    Drop,
    Duplicate,
    Pause,
    Timer,
    Command,
}

/// The number of transitions on a path that were charged to each budget, indexed by [`BudgetKind`].
type BudgetUsage = [u32; 6];

fn budgets(bounds: &Bounds) -> [Option<u32>; 6] {
    [bounds.crashes, bounds.drops, bounds.duplicates, bounds.pauses, bounds.timers, bounds.commands]
}

/// An enabled transition.
struct Transition {
    action: Action,
    budget: Option<BudgetKind>,
}

/// The details of the latest transition, and buffers reused between transitions.
#[derive(Default)]
pub(super) struct TransitionDetails {
    step: Step,
    effects: EffectList,
    /// The actions applied, in order: forced choices, the transition itself, then write completions. Each has
    /// the number of steps that preceded it at that instant.
    pub(super) actions: Vec<(Action, u32)>,
    /// Whether the transition was a no-op delivery.
    pub(super) is_no_op: bool,
    /// Whether a machine read its clock.
    pub(super) reads_clock: bool,
    has_effects: bool,
}

/// A cursor over the successors of a state.
pub(super) struct Successors<'a> {
    parent: &'a State,
    bounds: &'a Bounds,
    transitions: Vec<Transition>,
    cursor: usize,
    ordinal: u32,
    /// The results to force for the machine's choices, in order.
    forced_choices: Vec<u32>,
}

impl State {
    /// Builds the root state and returns it with the actions applied to prepare it.
    pub(super) fn root(
        sim_state: SimState,
        bounds: &Bounds,
        scratch: &mut TransitionDetails,
    ) -> (Self, Vec<(Action, u32)>) {
        let is_checked = |property: &Property| {
            property.kind != PropertyKind::Eventually && bounds.includes_property(property.id)
        };
        let mut state = Self {
            world: sim_state.world,
            properties: sim_state
                .properties
                .into_iter()
                .filter(is_checked)
                .map(HashedProperty::new)
                .collect(),
            budget_used: BudgetUsage::default(),
            node_hashes: Vec::new(),
            message_digests: Vec::new(),
            permuted_hashes: None,
            unshared_heap_bytes: 0,
            has_property_update: false,
        };
        scratch.reset();
        if !state.world.is_manual() {
            state.apply_action(&Action::Manual, scratch);
        }
        state.world.begin_search();
        state.flush_replies(scratch);
        let ids: Vec<NodeId> = state.world.nodes().map(|node| node.id).collect();
        for &id in &ids {
            state.flush_writes(id, bounds, scratch);
        }
        state.node_hashes = state.world.node_arcs().map(|node| node_hash(node, &state.world)).collect();
        state.world.update_message_digests(&mut state.message_digests);
        for hashed in &mut state.properties {
            hashed.hash = property_hash(&hashed.property);
        }
        state.has_property_update = false;
        (state, scratch.actions.clone())
    }

    /// Returns the node permutations that are valid from this state.
    pub(super) fn permutations(
        &self,
        declared: Option<&InterchangeableNodes>,
        bounds: &Bounds,
    ) -> Result<Permutations, SymmetryOffReason> {
        Permutations::new(
            declared,
            &self.world,
            self.properties.iter().map(|hashed| &*hashed.property),
            bounds,
        )
    }

    /// Treats states that differ only by these permutations as equal from this state on.
    pub(super) fn set_permutations(&mut self, permutations: Arc<Permutations>) {
        let mut hashes = PermutedHashes::new(permutations);
        for (index, node) in self.world.node_arcs().enumerate() {
            hashes.set_node(index, node, &self.world);
        }
        for (index, hashed) in self.properties.iter().enumerate() {
            hashes.set_property(index, &hashed.property);
        }
        hashes.update_messages_and_commands(&self.world);
        self.permuted_hashes = Some(hashes);
    }

    /// Recomputes the permuted hashes of whatever changed since `before`.
    pub(super) fn update_permuted_hashes(&mut self, before: &Self) {
        let Some(hashes) = &mut self.permuted_hashes else { return };
        for (index, (current, previous)) in self.world.node_arcs().zip(before.world.node_arcs()).enumerate() {
            if !Arc::ptr_eq(current, previous) {
                hashes.set_node(index, current, &self.world);
            }
        }
        for (index, (current, previous)) in self.properties.iter().zip(&before.properties).enumerate() {
            if !Arc::ptr_eq(&current.property, &previous.property) {
                hashes.set_property(index, &current.property);
            }
        }
        hashes.update_messages_and_commands(&self.world);
    }

    /// Returns a cursor over the successors.
    pub(super) fn expand<'a>(&'a self, bounds: &'a Bounds) -> Successors<'a> {
        let transitions = self.transitions(bounds);
        Successors { parent: self, bounds, transitions, cursor: 0, ordinal: 0, forced_choices: Vec::new() }
    }

    /// Returns the state's hash; with symmetry reduction, the minimum over all permutations.
    pub(super) fn hash(&self, bounds: &Bounds) -> u64 {
        match &self.permuted_hashes {
            Some(hashes) => {
                let mut hasher = StableHasher::new(hashes.min_hash(&self.world));
                self.hash_budget_usage(bounds, &mut hasher);
                hasher.finish()
            }
            None => self.unpermuted_hash(bounds),
        }
    }

    /// Returns the state's hash without symmetry reduction.
    pub(super) fn unpermuted_hash(&self, bounds: &Bounds) -> u64 {
        let mut hasher = StableHasher::new(0);
        for &node in &self.node_hashes {
            hasher.write_word(node);
        }
        hasher.write_word(self.world.messages_hash(&self.message_digests));
        self.world.hash_commands(&mut hasher);
        for hashed in &self.properties {
            hasher.write_word(hashed.hash);
        }
        self.hash_budget_usage(bounds, &mut hasher);
        hasher.finish()
    }

    fn hash_budget_usage(&self, bounds: &Bounds, hasher: &mut StableHasher) {
        for (spent, budget) in self.budget_used.iter().zip(budgets(bounds)) {
            // Usage of an unlimited budget must not distinguish states.
            hasher.write_word(budget.map_or(0, |_| u64::from(*spent)));
        }
    }

    /// Returns the state after `actions` and their immediate consequences, without charging budgets.
    pub(super) fn after(&self, actions: &[Action]) -> Self {
        let (mut state, mut scratch) = (self.clone(), TransitionDetails::default());
        for action in actions {
            state.apply_action(action, &mut scratch);
            state.flush_replies(&mut scratch);
        }
        state.rehash(self);
        state.update_permuted_hashes(self);
        state
    }

    /// Estimates the bytes not shared with other states.
    pub(super) fn unshared_bytes(&self) -> u32 {
        let messages = self.world.message_slot_count() * World::MESSAGE_SLOT_BYTES;
        let nodes = self.node_hashes.len() * 2 * size_of::<u64>();
        let digests = self.message_digests.capacity() * size_of::<MessageDigest>();
        let properties = self.properties.capacity() * size_of::<HashedProperty>();
        let hashes = self.permuted_hashes.as_ref().map_or(0, PermutedHashes::unshared_bytes);
        let all = size_of::<Self>() + messages + nodes + digests + properties + hashes;
        // Add 25% for allocator overhead.
        (all as u32).saturating_add(self.unshared_heap_bytes) / 4 * 5
    }

    pub(super) fn message_count(&self) -> usize {
        self.world.in_flight_count()
    }

    /// Returns a property's evidence, if it has triggered.
    pub(super) fn evidence(&self, id: &str) -> Option<Evidence> {
        let hashed = self.properties.iter().find(|hashed| hashed.property.id == id)?;
        property_evidence(&hashed.property)
    }

    /// Returns the properties that have triggered since `before`.
    pub(super) fn newly_triggered<'a>(
        &'a self,
        before: &'a Self,
    ) -> impl Iterator<Item = (&'static str, Evidence)> + 'a {
        let pairs = before.properties.iter().zip(&self.properties);
        pairs
            .filter(|(before, _)| before.property.status == MonitorStatus::Undecided)
            .filter_map(|(_, after)| Some((after.property.id, property_evidence(&after.property)?)))
    }

    /// Returns whether a property's premise held on the path to this state.
    pub(super) fn premise_held(&self, id: &str) -> bool {
        self.properties.iter().any(|hashed| hashed.property.id == id && hashed.property.premise_count > 0)
    }

    /// Returns the properties whose monitors exceeded their work limit.
    pub(super) fn limit_exceeded_ids(&self) -> impl Iterator<Item = &'static str> {
        let properties = self.properties.iter().map(|hashed| &hashed.property);
        properties.filter(|property| property.is_limit_exceeded()).map(|property| property.id)
    }

    fn transitions(&self, bounds: &Bounds) -> Vec<Transition> {
        let budgets = budgets(bounds);
        let has_budget = |budget: BudgetKind| {
            budgets[budget as usize].is_none_or(|max| self.budget_used[budget as usize] < max)
        };
        let mut transitions = Vec::new();
        let mut push = |action: Action, budget: Option<BudgetKind>| {
            if budget.is_none_or(has_budget) {
                transitions.push(Transition { action, budget });
            }
        };
        for (id, is_up) in self.world.deliverable_messages(&self.message_digests) {
            if is_up {
                push(Action::Deliver(id), None);
            }
            push(Action::Drop(id), Some(BudgetKind::Drop));
            push(Action::Duplicate(id), Some(BudgetKind::Duplicate));
        }
        let down = self.world.nodes().filter(|node| node.status == Status::Down).count();
        let may_crash = down < bounds.max_down as usize;
        for node in self.world.nodes() {
            self.node_transitions(node, may_crash, &mut push);
        }
        transitions
    }

    fn node_transitions(
        &self,
        node: &Node,
        may_crash: bool,
        push: &mut impl FnMut(Action, Option<BudgetKind>),
    ) {
        let id = node.id;
        if node.status == Status::Up {
            for index in 0..node.timers().len() as u32 {
                push(Action::Fire { node: id, index }, Some(BudgetKind::Timer));
            }
            if node.pending_writes().len() > 0 {
                push(Action::FinishWrite(id), None);
            }
            if self.world.is_ready_for_workload(node) {
                push(Action::Load(id), Some(BudgetKind::Command));
            }
            push(Action::Pause(id), Some(BudgetKind::Pause));
        }
        match node.status {
            Status::Up | Status::Paused if may_crash => {
                for keep in 0..=node.pending_writes().len() as u32 {
                    push(Action::Crash { node: id, keep }, Some(BudgetKind::Crash));
                }
            }
            Status::Down => push(Action::Restart(id), None),
            _ => {}
        }
        if node.status == Status::Paused {
            push(Action::Resume(id), None);
        }
    }

    /// Applies a transition and its immediate consequences. Returns the nondeterministic choices made, each
    /// with its number of alternatives.
    fn apply_transition(
        &mut self,
        transition: &Transition,
        forced_choices: &[u32],
        bounds: &Bounds,
        scratch: &mut TransitionDetails,
    ) -> Vec<(u32, u32)> {
        scratch.reset();
        self.has_property_update = false;
        if let Some(budget) = transition.budget {
            self.budget_used[budget as usize] += 1;
        }
        let node = affected_node(&transition.action);
        if let Some(node) = node {
            for &value in forced_choices {
                self.apply_action(&Action::Pick { node, value }, scratch);
            }
        }
        self.apply_action(&transition.action, scratch);
        let Some(node) = node else { return Vec::new() };
        self.flush_replies(scratch);
        self.flush_writes(node, bounds, scratch);
        let (choices_made, reads_clock) = self.world.take_choice_log(node);
        scratch.reads_clock = reads_clock;
        choices_made
    }

    fn apply_action(&mut self, action: &Action, scratch: &mut TransitionDetails) {
        let played = self.world.steps_at(self.world.now_us());
        scratch.actions.push((action.clone(), played));
        self.world.apply_search_action(action, &mut scratch.step, &mut scratch.effects);
        self.observe(scratch);
    }

    /// Completes a node's pending writes if the disk model makes them immediate.
    fn flush_writes(&mut self, node: NodeId, bounds: &Bounds, scratch: &mut TransitionDetails) {
        while bounds.disks == DiskModel::Immediate && self.world.has_pending_write(node) {
            self.apply_action(&Action::FinishWrite(node), scratch);
            self.flush_replies(scratch);
        }
    }

    fn flush_replies(&mut self, scratch: &mut TransitionDetails) {
        while self.world.emit_pending_reply(&mut scratch.step, &mut scratch.effects) {
            scratch.has_effects = true;
            self.observe(scratch);
        }
    }

    fn observe(&mut self, scratch: &mut TransitionDetails) {
        let step = &scratch.step;
        scratch.has_effects |= !step.sent.is_empty() || step.writes > 0;
        for hashed in &mut self.properties {
            let property = Arc::make_mut(&mut hashed.property);
            let (was_undecided, premise_had_held) =
                (property.status == MonitorStatus::Undecided, property.premise_count > 0);
            property.observe(&self.world, step);
            self.has_property_update |= was_undecided && property.status != MonitorStatus::Undecided;
            self.has_property_update |= !premise_had_held && property.premise_count > 0;
        }
    }

    /// Rehashes whatever changed since `before`.
    fn rehash(&mut self, before: &Self) {
        self.unshared_heap_bytes = 0;
        let nodes = self.world.node_arcs().zip(before.world.node_arcs()).zip(&mut self.node_hashes);
        for ((current, previous), hash) in nodes {
            if !Arc::ptr_eq(current, previous) {
                *hash = node_hash(current, &self.world);
                self.unshared_heap_bytes += current.estimated_bytes();
            }
        }
        for (current, previous) in self.properties.iter_mut().zip(&before.properties) {
            if current.rehash(previous) {
                self.unshared_heap_bytes += MONITOR_BYTES;
            }
        }
        self.unshared_heap_bytes += BODY_BYTES * self.world.update_message_digests(&mut self.message_digests);
    }

    /// Returns whether a delivery had no effect other than consuming the message.
    fn is_no_op(&self, before: &Self, transition: &Transition, scratch: &TransitionDetails) -> bool {
        let Action::Deliver(MessageId { to, .. }) = transition.action else { return false };
        let timers_set = |state: &Self| state.world.node(to).map(|node| node.next_generation);
        !scratch.has_effects
            && !self.world.is_fifo()
            && self.node_hashes == before.node_hashes
            && timers_set(self) == timers_set(before)
            && self
                .properties
                .iter()
                .zip(&before.properties)
                .all(|(current, previous)| current.hash == previous.hash)
    }
}

// Heap sizes cannot be measured through trait objects, so these estimates were fitted to the labs' process
// memory.

/// The estimated size of a monitor's state, in bytes.
const MONITOR_BYTES: u32 = 3_072;
/// The estimated size of a message body, in bytes.
const BODY_BYTES: u32 = 192;

fn property_hash(property: &Property) -> u64 {
    let mut hasher = StableHasher::new(0);
    property.hash_into(&mut hasher);
    hasher.finish()
}

fn node_hash(node: &Node, world: &World) -> u64 {
    let mut hasher = StableHasher::new(u64::from(node.id.code()));
    node.hash_canonical(world.overdue_by_us(), &mut hasher);
    hasher.finish()
}

fn property_evidence(property: &Property) -> Option<Evidence> {
    match &property.status {
        MonitorStatus::Triggered { evidence, .. } => Some(evidence.clone()),
        _ => None,
    }
}

/// Returns the node whose state machine the action may run.
fn affected_node(action: &Action) -> Option<NodeId> {
    match action {
        Action::Deliver(id) => Some(id.to),
        action => action.node(),
    }
}

impl TransitionDetails {
    fn reset(&mut self) {
        self.actions.clear();
        self.is_no_op = false;
        self.reads_clock = false;
        self.has_effects = false;
    }
}

impl Successors<'_> {
    /// Returns the next successor and its ordinal, leaving the transition's details in `scratch`.
    pub(super) fn next(&mut self, scratch: &mut TransitionDetails) -> Option<(u32, State)> {
        loop {
            let transition = self.transitions.get(self.cursor)?;
            let mut next = self.parent.clone();
            let choices_made = next.apply_transition(transition, &self.forced_choices, self.bounds, scratch);
            if choices_made.len() > self.forced_choices.len() {
                // The machine made choices that were not forced. Retry with all of them explicit.
                self.forced_choices = choices_made.iter().map(|&(pick, _)| pick).collect();
                continue;
            }
            next.rehash(self.parent);
            scratch.is_no_op = next.is_no_op(self.parent, transition, scratch);
            let ordinal = self.ordinal;
            self.ordinal += 1;
            self.advance(choices_made);
            return Some((ordinal, next));
        }
    }

    /// Advances to the next combination of choices, varying the last one fastest, and then to the next
    /// transition.
    fn advance(&mut self, mut choices_made: Vec<(u32, u32)>) {
        while let Some((pick, alternatives)) = choices_made.pop() {
            if pick + 1 < alternatives {
                self.forced_choices = choices_made.iter().map(|&(pick, _)| pick).chain([pick + 1]).collect();
                return;
            }
        }
        self.forced_choices.clear();
        self.cursor += 1;
    }
}
