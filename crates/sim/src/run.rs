//! A run: the execution determined by a config and a list of scheduled actions.
//!
//! A run stores an index of its steps, periodic snapshots and its latest state (the head). Earlier states are
//! reconstructed by replaying from the nearest snapshot, or from a state that was recently reconstructed.
//!
//! Logs and traces are not stored either, but replayed on demand. The memory that snapshots take is an estimate, which
//! large protocols and monitors refine with `unshared_bytes` and `with_snapshot_bytes`. `crates/catalogue/tests/memory.rs`
//! compares it with the allocator's count. Apart from protocol logs that grow with the run, a million steps take less
//! than 64 MB.

use std::collections::VecDeque;
use std::hash::Hasher;
use std::sync::Arc;

use crate::SimConfig;
use crate::action::{Action, ActionTime, ScheduledAction, sort_by_time};
use crate::hash::StableHasher;
use crate::monitor::{ChangeFilter, Property};
use crate::node::EffectList;
use crate::recent_states::RecentStates;
use crate::recorder::Recorder;
use crate::run_stats::RunStats;
use crate::step_index::{IndexEntry, StepEntries, StepIndex};
use crate::world::{Step, World};

/// The complete simulation state after a step.
#[derive(Clone)]
pub struct SimState {
    /// The world after the step.
    pub world: World,
    /// The properties and their current status.
    pub properties: Vec<Property>,
    /// The statistics so far.
    pub stats: RunStats,
    /// The history recorded for display, if the run has a recorder.
    pub recorder: Option<Box<dyn Recorder>>,
    change_filter: ChangeFilter,
    next_action: usize,
    /// The remaining parts of a compound action.
    pending_parts: VecDeque<Action>,
}

/// The maximum number of snapshots. When it is exceeded, every other one is evicted and the interval doubles.
const MAX_SNAPSHOTS: usize = 512;
/// The memory budget for snapshots, as estimated by [`World::unshared_bytes`]. Exceeding it also evicts every
/// other one. With 16 bytes of index per step, a million-step run stays under 64 MB.
const MAX_SNAPSHOT_BYTES: usize = 40 << 20;
/// The minimum number of steps between snapshots. More frequent snapshots would cost more time than they
/// save.
const MIN_SNAPSHOT_INTERVAL: u64 = 512;
/// The interval, in steps, at which evicted snapshots are freed one at a time. All are freed well before the next
/// eviction.
const FREE_INTERVAL: u64 = 16;
/// The number of replayed steps from which the resulting state is worth caching.
const MIN_CACHED_REPLAY_STEPS: u64 = 8;

/// An execution that supports stepping, seeking and adding actions.
///
/// # Examples
///
/// Crash one of two servers that exchange heartbeats, then go back to the step before the crash:
///
/// ```
/// # mod heartbeat { include!(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/doc/heartbeat.rs")); }
/// use std::sync::Arc;
///
/// use faultscope_core::NodeId;
/// use faultscope_sim::{Action, Run};
///
/// let mut run = Run::new(Arc::new(heartbeat::config()), Vec::new());
/// run.play_until(500_000, u64::MAX);
/// let (step, fingerprint) = (run.len(), run.head().world.fingerprint());
///
/// run.apply_action(500_000, Action::Crash { node: NodeId::server(2), keep: 0 });
/// run.play_until(1_000_000, u64::MAX);
/// assert!(run.len() > step);
/// assert_eq!(run.state_after(step).world.fingerprint(), fingerprint);
/// ```
#[derive(Clone)]
pub struct Run {
    config: Arc<SimConfig>,
    actions: Vec<ScheduledAction>,
    index: StepIndex,
    /// The periodic snapshots, oldest first. They are reference-counted so that branches can share them.
    snapshots: Vec<Arc<SimState>>,
    snapshot_bytes: usize,
    /// Evicted snapshots, freed gradually because freeing them all at once would stall a large simulation.
    evicted: Vec<Arc<SimState>>,
    /// Steps between two snapshots: a power of two.
    snapshot_interval: u64,
    recent: RecentStates<SimState>,
    head: SimState,
}

impl Run {
    /// Creates a run that has not executed any steps.
    pub fn new(config: Arc<SimConfig>, actions: Vec<ScheduledAction>) -> Self {
        Self::with_recorder(config, actions, None)
    }

    /// Creates a run in which `recorder` sees every step. It does not affect the execution.
    pub fn with_recorder(
        config: Arc<SimConfig>,
        mut actions: Vec<ScheduledAction>,
        recorder: Option<Box<dyn Recorder>>,
    ) -> Self {
        sort_by_time(&mut actions);
        let start = SimState {
            world: World::new(config.clone()),
            properties: config.properties.clone(),
            stats: RunStats::default(),
            recorder,
            change_filter: ChangeFilter::default(),
            next_action: 0,
            pending_parts: VecDeque::new(),
        };
        Self {
            config,
            actions,
            index: StepIndex::default(),
            snapshots: vec![Arc::new(start.clone())],
            snapshot_bytes: 0,
            evicted: Vec::new(),
            snapshot_interval: MIN_SNAPSHOT_INTERVAL,
            recent: RecentStates::default(),
            head: start,
        }
    }

    /// Returns the initial configuration.
    pub fn config(&self) -> &Arc<SimConfig> {
        &self.config
    }

    /// Returns the actions in scheduled order.
    pub fn actions(&self) -> &[ScheduledAction] {
        &self.actions
    }

    /// Returns the state after the latest executed step.
    pub fn head(&self) -> &SimState {
        &self.head
    }

    /// Returns the number of executed steps.
    pub fn len(&self) -> u64 {
        self.index.len() as u64
    }

    /// Returns whether no step has been executed.
    pub fn is_empty(&self) -> bool {
        self.index.is_empty()
    }

    /// Returns the step summaries. Step `n` is at index `n - 1`.
    pub fn index(&self) -> StepEntries<'_> {
        self.index.entries()
    }

    /// Returns the number of snapshots and their estimated total size in bytes.
    pub fn snapshot_usage(&self) -> (usize, usize) {
        (self.snapshots.len(), self.snapshot_bytes)
    }

    /// Returns the number of steps executed at or before `at_us`.
    pub fn steps_until(&self, at_us: u64) -> u64 {
        self.index().partition_point(|entry| entry.at_us <= at_us) as u64
    }

    /// Executes the next step if it is due by `until_us`, and returns whether it did.
    pub fn play(&mut self, until_us: u64) -> bool {
        let mut step = Step::default();
        self.play_into(until_us, &mut step, &mut EffectList::new())
    }

    /// Executes at most `max_steps` steps up to `until_us` and returns how many it executed.
    pub fn play_until(&mut self, until_us: u64, max_steps: u64) -> u64 {
        let mut step = Step::default();
        let mut effects = EffectList::new();
        let mut played = 0;
        while played < max_steps && self.play_into(until_us, &mut step, &mut effects) {
            played += 1;
        }
        played
    }

    /// Like [`Run::play_until`], but calls `observer` with each step and the state after it.
    pub fn play_with_observer(
        &mut self,
        until_us: u64,
        max_steps: u64,
        mut observer: impl FnMut(&SimState, &Step),
    ) -> u64 {
        let mut step = Step::default();
        let mut effects = EffectList::new();
        let mut played = 0;
        while played < max_steps && self.play_into(until_us, &mut step, &mut effects) {
            observer(&self.head, &step);
            played += 1;
        }
        played
    }

    /// Like [`Run::play_with_observer`], but stops after the first step for which `find` returns a value, and
    /// returns that. Returns `None` if there is none up to `until_us`.
    pub fn play_until_found<T>(
        &mut self,
        until_us: u64,
        mut find: impl FnMut(&SimState, &Step) -> Option<T>,
    ) -> Option<T> {
        let (mut step, mut effects) = (Step::default(), EffectList::new());
        while self.play_into(until_us, &mut step, &mut effects) {
            if let Some(found) = find(&self.head, &step) {
                return Some(found);
            }
        }
        None
    }

    fn play_into(&mut self, until_us: u64, step: &mut Step, effects: &mut EffectList) -> bool {
        let Some(has_violation) = self.head.advance(&self.actions, until_us, step, effects) else {
            return false;
        };
        self.index.push(IndexEntry::new(step, has_violation));
        if self.len() & (self.snapshot_interval - 1) == 0 {
            self.take_snapshot();
        } else if self.len().is_multiple_of(FREE_INTERVAL) {
            self.evicted.pop();
        }
        true
    }

    fn take_snapshot(&mut self) {
        if let Some(last) = self.snapshots.last() {
            self.snapshot_bytes += self.head.unshared_bytes(last);
        }
        self.snapshots.push(Arc::new(self.head.clone()));
        let is_over_budget = self.snapshots.len() > MAX_SNAPSHOTS || self.snapshot_bytes > MAX_SNAPSHOT_BYTES;
        if is_over_budget && self.snapshots.len() > 2 {
            self.thin_snapshots();
        }
    }

    fn thin_snapshots(&mut self) {
        let all = std::mem::take(&mut self.snapshots);
        for (index, snapshot) in all.into_iter().enumerate() {
            if index % 2 == 0 { self.snapshots.push(snapshot) } else { self.evicted.push(snapshot) }
        }
        self.snapshot_interval *= 2;
        self.recompute_snapshot_bytes();
    }

    fn recompute_snapshot_bytes(&mut self) {
        self.snapshot_bytes = self.snapshots.windows(2).map(|pair| pair[1].unshared_bytes(&pair[0])).sum();
    }

    /// Returns the state after `step`, which should not be beyond the head. Step 0 is the initial state.
    pub fn state_after(&self, step: u64) -> SimState {
        if step < self.len() {
            return self.replay_to(step);
        }
        let mut state = self.head.clone();
        self.advance_to(&mut state, step, &mut |_, _| {});
        state
    }

    /// Replays to the state immediately after `step`, never using the head. While looking for a next step,
    /// the head may already have moved later inputs into a paused node's inbox.
    fn replay_to(&self, step: u64) -> SimState {
        let step = step.min(self.len());
        let mut state = self.stored_state_before(step);
        if self.advance_to(&mut state, step, &mut |_, _| {}) >= MIN_CACHED_REPLAY_STEPS {
            self.remember(&state);
        }
        state
    }

    /// Returns the latest snapshot or recently reconstructed state at or before `step`. It needs no replay.
    pub fn stored_state_before(&self, step: u64) -> SimState {
        let snapshot = self.snapshot_before(step);
        let recent = self.recent.latest_in(snapshot.world.steps() + 1, step);
        recent.as_deref().unwrap_or(snapshot).clone()
    }

    /// Keeps a state of this run for a while, so that replays of the steps after it start there.
    pub fn remember(&self, state: &SimState) {
        self.recent.insert(state.world.steps(), state.clone());
    }

    /// Returns the state after `step`, advanced past any remaining boots and parts of a compound action, and
    /// the actions applied so far.
    pub(crate) fn search_start_state(&self, step: u64) -> (SimState, Vec<ScheduledAction>) {
        let mut state = self.state_after(step);
        let boots = self.config.nodes.len() as u64;
        let (mut scratch, mut effects) = (Step::default(), EffectList::new());
        while (state.world.steps() < boots || !state.pending_parts.is_empty())
            && state.advance(&self.actions, u64::MAX, &mut scratch, &mut effects).is_some()
        {}
        let applied = self.actions[..state.next_action].to_vec();
        (state, applied)
    }

    /// Replays steps `first..=last`, calling `observer` with each step and the state after it.
    pub fn replay(&self, first: u64, last: u64, mut observer: impl FnMut(&SimState, &Step)) {
        let mut state = self.state_after(first.max(1) - 1);
        if self.advance_to(&mut state, last.min(self.len()), &mut observer) >= MIN_CACHED_REPLAY_STEPS {
            self.recent.insert(state.world.steps(), state);
        }
    }

    /// Replays steps `1..=last` without monitors or history, which take up to half of a step's time. Calls
    /// `observer` with each step and the world after it.
    pub fn replay_world(&self, last: u64, mut observer: impl FnMut(&World, &Step)) {
        let mut state = SimState { properties: Vec::new(), recorder: None, ..self.state_after(0) };
        self.advance_to(&mut state, last.min(self.len()), &mut |state, step| observer(&state.world, step));
    }

    /// Executes the steps after `state`, which must be one of this run's, up to step `last`. Returns how many there were.
    pub fn advance_to(
        &self,
        state: &mut SimState,
        last: u64,
        observer: &mut dyn FnMut(&SimState, &Step),
    ) -> u64 {
        let start = state.world.steps();
        let mut step = Step::default();
        let mut effects = EffectList::new();
        while state.world.steps() < last
            && state.advance(&self.actions, u64::MAX, &mut step, &mut effects).is_some()
        {
            observer(state, &step);
        }
        state.world.steps() - start
    }

    /// Returns the latest stored state at or before `step`. It needs no replay but may lag by up to one
    /// snapshot interval.
    pub fn nearest_snapshot(&self, step: u64) -> &SimState {
        if step >= self.len() { &self.head } else { self.snapshot_before(step) }
    }

    fn snapshot_before(&self, step: u64) -> &SimState {
        let after = self.snapshots.partition_point(|snapshot| snapshot.world.steps() <= step);
        &self.snapshots[after.max(1) - 1]
    }

    /// Discards the steps and actions after `step`.
    pub fn truncate(&mut self, step: u64) {
        self.rewind(step);
        self.actions.truncate(self.head.next_action);
    }

    /// Discards the steps after `step` but keeps later actions scheduled.
    pub fn rewind(&mut self, step: u64) {
        self.head = self.replay_to(step);
        self.index = self.index.prefix(step as usize);
        self.snapshots.retain(|snapshot| snapshot.world.steps() <= step);
        self.recent.discard_after(step);
        self.recompute_snapshot_bytes();
    }

    /// Returns a run with the same config and different actions, executed up to the point of divergence.
    pub fn with_actions(&self, mut actions: Vec<ScheduledAction>) -> Self {
        sort_by_time(&mut actions);
        self.prefix(self.common_prefix_len(&actions), actions)
    }

    /// Returns a branch that shares the first `step` steps and drops later actions.
    pub fn fork(&self, step: u64) -> Self {
        let mut forked = self.prefix(step.min(self.len()), self.actions.clone());
        forked.actions.truncate(forked.head.next_action);
        forked
    }

    fn prefix(&self, step: u64, actions: Vec<ScheduledAction>) -> Self {
        let kept = self.snapshots.partition_point(|snapshot| snapshot.world.steps() <= step);
        let mut prefix = Self {
            config: self.config.clone(),
            actions,
            index: self.index.prefix(step as usize),
            snapshots: self.snapshots[..kept].to_vec(),
            snapshot_bytes: 0,
            evicted: Vec::new(),
            snapshot_interval: self.snapshot_interval,
            recent: RecentStates::default(),
            head: self.replay_to(step),
        };
        prefix.recompute_snapshot_bytes();
        prefix
    }

    /// Returns how many executed steps would be unchanged under `others`, which must be sorted by time.
    pub fn common_prefix_len(&self, others: &[ScheduledAction]) -> u64 {
        let shared = self.actions.iter().zip(others).take_while(|(ours, other)| ours == other).count();
        let ours = self.steps_before_action(shared);
        others.get(shared).map_or(ours, |other| ours.min(self.steps_before(other.time)))
    }

    /// Returns the number of executed steps before the action at the given index. This needs a replay: an
    /// action runs early if its instant has fewer steps than scheduled, and one action may take several
    /// steps.
    fn steps_before_action(&self, index: usize) -> u64 {
        if self.head.next_action <= index {
            return self.len();
        }
        let at_us = self.actions[index].time.at_us;
        let mut state = self.replay_to(self.index().partition_point(|entry| entry.at_us < at_us) as u64);
        let (mut scratch, mut effects) = (Step::default(), EffectList::new());
        loop {
            let steps = state.world.steps();
            let is_finished = state.advance(&self.actions, u64::MAX, &mut scratch, &mut effects).is_none();
            if is_finished || state.next_action > index {
                return steps;
            }
        }
    }

    /// Returns the number of executed steps that would precede an action scheduled at the given time.
    fn steps_before(&self, time: ActionTime) -> u64 {
        let earlier = self.index().partition_point(|entry| entry.at_us < time.at_us) as u64;
        let at_same_time = self.steps_until(time.at_us) - earlier;
        earlier + at_same_time.min(u64::from(time.after_steps))
    }

    /// Returns whether there is a step after the head.
    pub fn has_next(&self) -> bool {
        let mut head = self.head.clone();
        head.advance(&self.actions, u64::MAX, &mut Step::default(), &mut EffectList::new()).is_some()
    }

    /// Returns the state at `until_us` or after `max_steps` steps, whichever comes first. Steps beyond the
    /// head are executed on a copy.
    pub fn state_at(&self, until_us: u64, max_steps: u64) -> SimState {
        if until_us < self.head.world.now_us() || max_steps < self.len() {
            return self.state_after(self.steps_until(until_us).min(max_steps));
        }
        let mut state = self.head.clone();
        let mut scratch = Step::default();
        let mut effects = EffectList::new();
        while state.world.steps() < max_steps
            && state.advance(&self.actions, until_us, &mut scratch, &mut effects).is_some()
        {}
        state
    }

    /// Schedules an action at `at_us`, or at the head if that is later, and discards pending actions.
    ///
    /// The action follows the steps already executed at that instant.
    pub fn apply_action(&mut self, at_us: u64, action: Action) -> ActionTime {
        let at_us = at_us.max(self.head.world.now_us());
        let now = ActionTime { at_us, after_steps: self.head.world.steps_at(at_us) };
        self.actions.truncate(self.head.next_action);
        // Under other settings, an earlier action may claim more steps at this instant than there are. A link sorts by that
        // number, so this action must not claim fewer.
        let time = self.actions.last().map_or(now, |earlier| earlier.time.max(now));
        self.actions.push(ScheduledAction { time, action });
        time
    }

    /// Replaces the pending actions. Times before the head are clamped to it.
    pub fn schedule_actions(&mut self, mut actions: Vec<ScheduledAction>) {
        let now_us = self.head.world.now_us();
        sort_by_time(&mut actions);
        for scheduled in &mut actions {
            // An action at the current instant must follow the steps already executed in it.
            let at_us = scheduled.time.at_us.max(now_us);
            let after_steps = scheduled.time.after_steps.max(self.head.world.steps_at(at_us));
            scheduled.time = ActionTime { at_us, after_steps };
        }
        self.actions.truncate(self.head.next_action);
        self.actions.extend(actions);
    }

    /// Returns whether any action has yet to be applied.
    pub fn has_pending_action(&self) -> bool {
        self.head.next_action < self.actions.len() || !self.head.pending_parts.is_empty()
    }
}

impl SimState {
    fn unshared_bytes(&self, earlier: &Self) -> usize {
        self.world.unshared_bytes(&earlier.world)
            + self.properties.iter().map(|property| property.snapshot_bytes as usize).sum::<usize>()
            + self.stats.estimated_bytes()
            + self.recorder.as_ref().map_or(0, |recorder| recorder.estimated_bytes())
    }

    /// Returns the number of actions applied so far.
    pub fn actions_applied(&self) -> usize {
        self.next_action
    }

    /// Returns whether an action on several nodes, such as a zone's crash, has been applied only in part.
    pub fn is_within_action(&self) -> bool {
        !self.pending_parts.is_empty()
    }

    /// Returns a hash of the world and the monitors that ignores times and the numbers of messages.
    pub fn content_hash(&self) -> u64 {
        let mut hasher = StableHasher::new(0);
        self.world.hash_content(&mut hasher);
        for property in &self.properties {
            property.hash_into(&mut hasher);
        }
        hasher.finish()
    }

    /// Applies an action outside any run, at a time before which no event is due. Under manual scheduling, also emits the
    /// replies. Calls `observer` with each step and the state after it, and returns the action as a run would schedule it.
    pub fn apply(
        &mut self,
        at_us: u64,
        action: Action,
        observer: &mut dyn FnMut(&Self, &Step),
    ) -> ScheduledAction {
        let mut finish = |state: &mut Self| {
            let mut step = Step::default();
            while (state.is_within_action() || state.world.is_manual()) && state.play(at_us, &mut step) {
                observer(state, &step);
            }
        };
        finish(self);
        let scheduled =
            ScheduledAction { time: ActionTime { at_us, after_steps: self.world.steps_at(at_us) }, action };
        self.begin_action(&scheduled);
        finish(self);
        scheduled
    }

    /// Executes the next event outside any run, and describes it in `step`. Returns `false` if none is due by `until_us`.
    pub fn play(&mut self, until_us: u64, step: &mut Step) -> bool {
        self.advance(&[], until_us, step, &mut EffectList::new()).is_some()
    }

    fn begin_action(&mut self, scheduled: &ScheduledAction) {
        self.world.set_time(scheduled.time.at_us.max(self.world.now_us()));
        match self.world.expand_action(&scheduled.action) {
            Some(parts) if !parts.is_empty() => self.pending_parts = parts.into(),
            _ => self.pending_parts.push_back(scheduled.action.clone()),
        }
    }

    /// Executes the next event or action if it is due by `until_us`. Returns whether it violated an
    /// invariant, or `None` if nothing was due.
    pub(crate) fn advance(
        &mut self,
        actions: &[ScheduledAction],
        until_us: u64,
        step: &mut Step,
        effects: &mut EffectList,
    ) -> Option<bool> {
        loop {
            if let Some(part) = self.pending_parts.pop_front() {
                self.world.play_action(self.world.now_us(), &part, step, effects);
                break;
            }
            let event_us = self.world.next_event_us();
            match actions.get(self.next_action) {
                Some(scheduled) if self.is_action_next(scheduled.time, event_us) => {
                    if scheduled.time.at_us > until_us {
                        return None;
                    }
                    self.next_action += 1;
                    self.begin_action(scheduled);
                }
                _ if event_us.is_none_or(|at_us| at_us > until_us) => return None,
                _ if self.world.play_event(step, effects) => break,
                _ => {}
            }
        }
        self.stats.observe(step);
        if let Some(recorder) = &mut self.recorder {
            recorder.record(&self.world, step);
        }
        Some(self.change_filter.dispatch(&mut self.properties, &self.world, step))
    }

    fn is_action_next(&self, time: ActionTime, event_us: Option<u64>) -> bool {
        match event_us {
            None => true,
            Some(event_us) if time.at_us == event_us => time.after_steps <= self.world.steps_at(event_us),
            Some(event_us) => time.at_us < event_us,
        }
    }
}
