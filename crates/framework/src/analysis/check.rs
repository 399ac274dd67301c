//! Randomised checking: runs a variant with one seed and optional faults, and reports a verdict per property.
//!
//! A trial is a pure function, so the caller decides whether to run trials in parallel.

use std::sync::Arc;

use faultscope_core::Outcome;
use faultscope_lab::config_builder::{build_config, nemesis};
use faultscope_lab::obligation::waiting_since_us;
use faultscope_lab::open_error::OpenError;
use faultscope_lab::operation_cost::OperationCost;
use faultscope_lab::schema::{Settings, with_presets};
use faultscope_lab::{Lab, Variant, liveness_timeout_us};
use faultscope_sim::{Nemesis, Payload, Property, Run, RunSpec, ScheduledAction, Step, StepKind, World};

use crate::analysis::MAX_TRIAL_STEPS;
use crate::analysis::assumptions::{self, AssumptionViolation, is_excused};
use crate::analysis::targeted_faults::{self, FaultTiming};
use crate::analysis::verdict::{PropertyResult, PropertyVerdict};
use crate::run::session::Session;

/// The maximum length of an undecided trial, as a multiple of its original duration.
const MAX_EXTENSION_FACTOR: u64 = 5;
/// The number of steps between two evaluations of an undecided trial.
const EXTENSION_STEPS: u64 = 64;

/// The strategies of [`FaultPlan::Mixed`], where `None` is the nemesis. They are indexed by seed rather than
/// chosen at random, so that even a short range of seeds covers them evenly.
const STRATEGIES: [Option<FaultTiming>; 4] =
    [None, Some(FaultTiming::AfterEvent), Some(FaultTiming::Isolated), Some(FaultTiming::AfterTakeover)];

/// The faults injected into a trial.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FaultPlan {
    /// No faults.
    None,
    /// Faults at random times within the variant's assumptions, using this seed and the default options.
    Random(u64),
    /// Faults at random times within the variant's assumptions, using these options.
    Custom(NemesisOptions),
    /// Random faults within the variant's assumptions, including the lab's own. Consecutive seeds cycle through
    /// [`FaultPlan::Random`], a few long faults, faults just after an event, and faults at a new leader.
    Mixed(u64),
    /// Exactly these actions, in time order.
    Scheduled(Vec<ScheduledAction>),
}

/// Options for generating a trial's faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NemesisOptions {
    /// The seed of the fault schedule.
    pub seed: u64,
    /// The mean number of faults per 1,000 seconds. `None` uses the nemesis's default.
    pub rate_per_thousand_s: Option<u32>,
    /// The maximum number of faults.
    pub budget: u32,
    /// Whether every fault is eventually healed.
    pub heals: bool,
}

impl NemesisOptions {
    /// Returns the default options with the given seed.
    pub const fn with_seed(seed: u64) -> Self {
        Self { seed, rate_per_thousand_s: None, budget: u32::MAX, heals: true }
    }
}

/// The definition of one run to check.
#[derive(Clone)]
pub struct Trial {
    /// The lab that the variant belongs to.
    pub lab: &'static Lab,
    /// The variant under test.
    pub variant: &'static dyn Variant,
    /// The variant's setting values.
    pub settings: Settings,
    /// The seed of the run.
    pub seed: u64,
    /// The faults to inject.
    pub faults: FaultPlan,
    /// The duration, in microseconds of virtual time.
    pub until_us: u64,
}

/// The result of a trial.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrialResult {
    /// The number of steps simulated.
    pub steps: u64,
    /// Whether the trial stopped at [`MAX_TRIAL_STEPS`], or at the lower limit of a swarm trial.
    pub hit_step_limit: bool,
    /// The hash of all steps.
    pub fingerprint: u64,
    /// The number of fault actions, including repairs.
    pub actions: u64,
    /// The number of replies with outcome ok, fail and info, in that order.
    pub replies: [u64; 3],
    /// The messages and latencies of the clients' operations.
    pub cost: OperationCost,
    /// The result for each property, in the variant's order.
    pub properties: Vec<PropertyResult>,
    /// The run spec, including the faults.
    pub run: RunSpec,
}

impl TrialResult {
    /// Returns the claimed properties that were violated.
    pub fn violations(&self) -> impl Iterator<Item = &PropertyResult> {
        self.properties.iter().filter(|result| result.is_claimed && result.is_violated())
    }

    /// Returns the claimed properties whose checker gave up.
    pub fn undecided(&self) -> impl Iterator<Item = &PropertyResult> {
        let gave_up = |result: &&PropertyResult| matches!(result.verdict, PropertyVerdict::GaveUp { .. });
        self.properties.iter().filter(|result| result.is_claimed).filter(gave_up)
    }

    /// Returns a run spec that ends at the property's violation and omits later actions.
    pub fn counterexample(&self, result: &PropertyResult) -> RunSpec {
        let mut run = self.run.clone();
        match &result.verdict {
            PropertyVerdict::Violated { step, at_us, .. } => {
                run.actions.retain(|scheduled| scheduled.time.at_us <= *at_us);
                run.cursor = Some(*step);
            }
            _ => run.cursor = Some(self.steps),
        }
        run
    }
}

impl Trial {
    /// Generates the trial's fault actions, in time order.
    pub fn actions(&self) -> Vec<ScheduledAction> {
        let mut actions = match self.faults {
            FaultPlan::None => return Vec::new(),
            FaultPlan::Random(seed) => self.generate_faults(NemesisOptions::with_seed(seed)),
            FaultPlan::Custom(options) => self.generate_faults(options),
            FaultPlan::Mixed(seed) => self.generate_mixed_faults(seed),
            FaultPlan::Scheduled(ref actions) => return actions.clone(),
        };
        assumptions::drop_crashes_during_recovery(self.variant, &self.settings, self.seed, &mut actions);
        actions
    }

    /// Lengthens the trial, without adding faults, so that liveness can be decided after the last action.
    ///
    /// The liveness timeout is allowed twice: once for a monitor to find an obligation overdue, and once for the
    /// verdict to become final.
    #[must_use]
    pub fn with_settling_time(self) -> Self {
        let actions = self.actions();
        let last_us = actions.last().map_or(0, |scheduled| scheduled.time.at_us);
        let settling_us = liveness_timeout_us(self.variant, &self.settings).saturating_mul(2);
        let until_us = self.until_us.max(last_us.saturating_add(settling_us));
        Self { faults: FaultPlan::Scheduled(actions), until_us, ..self }
    }

    /// Runs the trial, and runs it for longer while a claimed liveness property is pending but not overdue, as
    /// during a long migration or under permanent message loss. Returns the trial that gave the result.
    pub fn evaluate_until_decided(self) -> (Self, TrialResult) {
        let execution = RunningTrial::new(&self);
        self.finish(execution, &[])
    }

    /// Continues `execution` as [`Trial::evaluate_until_decided`] does, but not for the claims that `violated`
    /// excuses.
    pub fn finish(
        mut self,
        mut execution: RunningTrial,
        violated: &[AssumptionViolation],
    ) -> (Self, TrialResult) {
        execution.play(self.until_us, u64::MAX);
        let max_us = self.until_us.saturating_mul(MAX_EXTENSION_FACTOR);
        while self.is_pending(&execution, violated) && execution.play(max_us, EXTENSION_STEPS) {
            // A trial ends at a time, so it must include every step of its last instant.
            self.until_us = execution.run.head().world.now_us();
            execution.play(self.until_us, u64::MAX);
        }
        let result = self.result(execution);
        (self, result)
    }

    /// Returns whether a longer run could decide a claim that `violated` does not excuse.
    pub fn is_pending(&self, execution: &RunningTrial, violated: &[AssumptionViolation]) -> bool {
        self.evaluate_properties(&execution.run).iter().any(|result| {
            is_required(result, violated)
                && matches!(result.verdict, PropertyVerdict::Inconclusive(_))
                && result.verdict.is_undecided()
        })
    }

    /// Executes up to `max_steps` steps of a finite workload whose faults are repaired. Returns whether the run is over:
    /// a claimed invariant is violated, or a claimed liveness property has waited too long, or none is still waiting.
    pub fn play_finite(
        &self,
        execution: &mut RunningTrial,
        max_steps: u64,
        observer: &mut dyn FnMut(&Step),
    ) -> bool {
        let timeout_us = liveness_timeout_us(self.variant, &self.settings);
        (0..max_steps).any(|_| {
            let state = execution.run.head();
            let due = state.properties.iter().filter(|property| property.is_due());
            let fault_us = execution.run.actions().last().map_or(0, |last| last.time.at_us);
            let mut waits = due.filter_map(|property| {
                let since_us = waiting_since_us(property, &state.world, timeout_us)?.max(fault_us);
                Some((property.id, state.world.now_us() >= since_us + timeout_us))
            });
            waits.clone().all(|(_, is_overdue)| is_overdue)
                || waits.any(|(id, is_overdue)| is_overdue && self.variant.claims(id))
                || execution.has_violation()
                || !execution.observe(u64::MAX, 1, observer)
        })
    }

    fn generate_faults(&self, options: NemesisOptions) -> Vec<ScheduledAction> {
        let config = build_config(self.variant, &self.settings, self.seed, false);
        let default = nemesis(self.variant, &self.settings, &config, options.seed, self.until_us);
        let rated = match options.rate_per_thousand_s {
            Some(rate) => default.with_rate(rate),
            None => default,
        };
        Nemesis { max_faults: options.budget, heals: options.heals, ..rated }.actions(&config)
    }

    fn generate_mixed_faults(&self, seed: u64) -> Vec<ScheduledAction> {
        let config = build_config(self.variant, &self.settings, self.seed, false);
        let nemesis = nemesis(self.variant, &self.settings, &config, seed, self.until_us);
        let strategy = STRATEGIES[(seed % STRATEGIES.len() as u64) as usize];
        targeted_faults::generate(
            strategy,
            (self.variant, &self.settings),
            &config,
            &nemesis,
            MAX_TRIAL_STEPS,
        )
    }

    /// Returns the trial's run spec.
    pub fn spec(&self) -> RunSpec {
        let schema = with_presets(self.variant.settings(), &self.variant.selected_presets(&self.settings));
        let changed = schema.into_iter().filter_map(|setting| {
            let value = self.settings.get(setting.key)?;
            (value != setting.default_value()).then(|| (setting.key.to_owned(), value.to_string()))
        });
        RunSpec {
            seed: self.seed,
            settings: changed.collect(),
            actions: self.actions(),
            ..RunSpec::new(self.lab.id, self.variant.info().id)
        }
    }

    /// Returns the variant's assumptions that the trial's settings and actions violate.
    ///
    /// # Errors
    /// Returns [`OpenError`] if the trial's run spec is invalid.
    pub fn violated_assumptions(&self) -> Result<Vec<AssumptionViolation>, OpenError> {
        Ok(assumptions::violations(&Session::at_start(self.lab, &self.spec())?, u64::MAX))
    }

    /// Runs the trial and evaluates every property.
    pub fn evaluate(&self) -> TrialResult {
        let mut execution = RunningTrial::new(self);
        execution.play(self.until_us, u64::MAX);
        self.result(execution)
    }

    /// Evaluates every property of a trial that has been played.
    pub fn result(
        &self,
        RunningTrial { spec, run, replies, cost, max_steps, .. }: RunningTrial,
    ) -> TrialResult {
        TrialResult {
            steps: run.len(),
            hit_step_limit: run.len() == max_steps,
            fingerprint: run.head().world.fingerprint(),
            actions: spec.actions.len() as u64,
            replies,
            cost,
            properties: self.evaluate_properties(&run),
            run: spec,
        }
    }

    /// Evaluates every property at the end of a completed run.
    pub fn evaluate_properties(&self, run: &Run) -> Vec<PropertyResult> {
        run.head().properties.iter().map(|property| self.evaluate_property(run, property)).collect()
    }

    /// Evaluates `property` at the end of a completed run.
    pub(crate) fn evaluate_property(&self, run: &Run, property: &Property) -> PropertyResult {
        // Use the last step's time so that a link to that step gives the same verdict.
        let end_us = run.head().world.now_us();
        let context = (self.lab, self.variant, &self.settings);
        PropertyResult::new(context, property, run.head(), end_us, !run.has_pending_action())
    }
}

/// A function that is called with the world after a step, and that step.
type StepObserver = Box<dyn FnMut(&World, &Step)>;

/// A trial in progress.
pub struct RunningTrial {
    variant: &'static dyn Variant,
    spec: RunSpec,
    /// The steps so far.
    pub run: Run,
    /// The step limit.
    pub max_steps: u64,
    /// The number of replies by outcome, as in [`TrialResult::replies`].
    replies: [u64; 3],
    /// The cost of the operations so far.
    pub cost: OperationCost,
    /// An observer of every step, whoever plays it.
    pub on_step: Option<StepObserver>,
}

impl RunningTrial {
    /// Starts a trial, without playing any step.
    pub fn new(trial: &Trial) -> Self {
        let spec = trial.spec();
        let config = Arc::new(build_config(trial.variant, &trial.settings, trial.seed, false));
        Self {
            variant: trial.variant,
            run: Run::new(config, spec.actions.clone()),
            spec,
            max_steps: MAX_TRIAL_STEPS,
            replies: [0; 3],
            cost: OperationCost::default(),
            on_step: None,
        }
    }

    /// Executes at most `max_steps` steps up to `until_us` and the step limit. Returns whether any step was
    /// executed.
    pub fn play(&mut self, until_us: u64, max_steps: u64) -> bool {
        self.observe(until_us, max_steps, &mut |_| {})
    }

    /// Returns whether a claimed invariant has been violated.
    pub fn has_violation(&self) -> bool {
        self.run.head().properties.iter().any(|it| it.is_violated() && self.variant.claims(it.id))
    }

    /// Replaces the actions that have yet to be applied.
    pub fn schedule(&mut self, actions: Vec<ScheduledAction>) {
        self.run.schedule_actions(actions);
        let applied = self.run.head().actions_applied();
        self.spec.actions.truncate(applied);
        self.spec.actions.extend_from_slice(&self.run.actions()[applied..]);
    }

    /// Like [`RunningTrial::play`], but calls `observer` with each step.
    pub fn observe(&mut self, until_us: u64, max_steps: u64, observer: &mut dyn FnMut(&Step)) -> bool {
        let max_steps = max_steps.min(self.max_steps - self.run.len());
        let played = self.run.play_with_observer(until_us, max_steps, |state, step| {
            observer(step);
            if let Some(on_step) = &mut self.on_step {
                on_step(&state.world, step);
            }
            self.cost.record(step);
            if let (StepKind::Reply, Some(outcome)) =
                (step.kind, step.body.as_ref().and_then(Payload::outcome))
            {
                self.replies[outcome_index(outcome)] += 1;
            }
        });
        played > 0
    }
}

pub(super) fn is_required(result: &PropertyResult, violated: &[AssumptionViolation]) -> bool {
    result.is_claimed && !is_excused(violated, result.id)
}

const fn outcome_index(outcome: Outcome) -> usize {
    match outcome {
        Outcome::Ok => 0,
        Outcome::Fail => 1,
        Outcome::Info => 2,
    }
}
