//! The run and cursor of one branch.

use std::sync::OnceLock;

use faultscope_lab::Variant;
use faultscope_lab::cursor::CursorPosition;
use faultscope_sim::{Run, ScheduledAction, SimState};

use super::EpochSpan;

/// A run, its cursor and the epochs observed while simulating it.
#[derive(Clone)]
pub(super) struct BranchState {
    pub(super) run: Run,
    pub(super) cursor: SimState,
    pub(super) now_us: u64,
    pub(super) epochs: Vec<EpochSpan>,
    /// The cached step and fingerprint at the end of the span simulated on opening.
    initial_span_end: OnceLock<(u64, u64)>,
    /// A copy of the run that has been simulated part of the way there.
    towards_span_end: Option<Box<Run>>,
}

impl BranchState {
    pub(super) fn new(run: Run) -> Self {
        let cursor = run.state_after(0);
        Self {
            run,
            cursor,
            now_us: 0,
            epochs: Vec::new(),
            initial_span_end: OnceLock::new(),
            towards_span_end: None,
        }
    }

    /// Wraps a run that shares this one's config and prefix. The cursor is at the start.
    pub(super) fn with_run(&self, run: Run) -> Self {
        let epochs = self.epochs.iter().filter(|epoch| epoch.step <= run.len()).copied().collect();
        Self { epochs, ..Self::new(run) }
    }

    /// Returns a branch with different actions, keeping the common prefix of steps.
    pub(super) fn with_actions(&self, actions: Vec<ScheduledAction>) -> Self {
        self.with_run(self.run.with_actions(actions))
    }

    pub(super) fn step(&self) -> u64 {
        self.cursor.world.steps()
    }

    pub(super) fn end_us(&self) -> u64 {
        self.run.head().world.now_us().max(self.now_us)
    }

    pub(super) fn seek_step(&mut self, step: u64) {
        let step = step.min(self.run.len());
        self.set_cursor(step);
        self.now_us = self.cursor.world.now_us();
    }

    pub(super) fn seek_time(&mut self, at_us: u64) {
        self.move_to(at_us.min(self.end_us()));
    }

    pub(super) fn position(&self) -> CursorPosition {
        CursorPosition { step: self.step(), now_us: self.now_us }
    }

    pub(super) fn set_position(&mut self, position: CursorPosition) {
        self.seek_step(position.step);
        self.now_us = self.now_us.max(position.now_us);
    }

    /// Moves the cursor to `at_us`, which may be later than the last step.
    pub(super) fn move_to(&mut self, at_us: u64) {
        self.set_cursor(self.run.steps_until(at_us));
        self.now_us = at_us.max(self.cursor.world.now_us());
    }

    fn set_cursor(&mut self, step: u64) {
        if step != self.step() {
            self.cursor = self.run.state_after(step);
            // While looking for a next step, the head may have queued later messages and timers at a frozen or busy node.
            if step == self.run.len() && self.cursor.world.nodes().any(|node| node.waiting_inputs() > 0) {
                self.run.replay(step, step, |state, _| self.cursor = state.clone());
            }
        }
    }

    pub(super) fn play_ahead(&mut self, variant: &dyn Variant, until_us: u64, max_steps: u64) -> u64 {
        let epochs = &mut self.epochs;
        self.run.play_with_observer(until_us, max_steps, |sim_state, step| {
            if !variant.may_change_epoch(step) {
                return;
            }
            let epoch = variant.timeline_epoch(&sim_state.world);
            if epochs.last().is_none_or(|last| last.epoch != epoch) {
                epochs.push(EpochSpan { step: step.number, from_us: step.at_us, epoch });
            }
        })
    }

    /// Discards the steps after `step`, but keeps the actions.
    pub(super) fn rewind(&mut self, step: u64) {
        self.run.rewind(step);
        self.epochs.retain(|epoch| epoch.step <= step);
    }

    /// Discards the steps and actions after `step`.
    pub(super) fn truncate(&mut self, step: u64) {
        self.run.truncate(step);
        self.epochs.retain(|epoch| epoch.step <= step);
        self.initial_span_end = OnceLock::new();
        self.towards_span_end = None;
    }

    /// Returns the step and fingerprint at `until_us` or after `max_steps` steps, whichever comes first.
    pub(super) fn initial_span_end(&self, until_us: u64, max_steps: u64) -> (u64, u64) {
        *self.initial_span_end.get_or_init(|| {
            let world =
                self.towards_span_end.as_deref().unwrap_or(&self.run).state_at(until_us, max_steps).world;
            (world.steps(), world.fingerprint())
        })
    }

    /// Returns whether [`Self::initial_span_end`] would simulate nothing.
    pub(super) fn knows_initial_span_end(&self) -> bool {
        self.initial_span_end.get().is_some()
    }

    /// Does at most `slice_steps` steps of the simulation for [`Self::initial_span_end`].
    pub(super) fn approach_initial_span_end(&mut self, until_us: u64, max_steps: u64, slice_steps: u64) {
        let run = self.towards_span_end.get_or_insert_with(|| Box::new(self.run.clone()));
        if run.play_until(until_us, slice_steps.min(max_steps.saturating_sub(run.len()))) < slice_steps {
            self.initial_span_end(until_us, max_steps);
            self.towards_span_end = None;
        }
    }
}
