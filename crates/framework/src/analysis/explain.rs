//! Counterfactual explanations of violated or unmet properties.
//!
//! A cause is identified by an edit to the run spec: removing an action, dropping or delivering a message,
//! keeping a write, resetting a setting or adding a rule. The edited run is replayed a little past the
//! violation, and only edits that avoid it are reported: one that merely delays it is not a cause. If no single
//! edit avoids it, a minimal set forms one cause.
//!
//! [`CauseSearch::run`] performs a batch of replays and returns. Outcomes are cached and each call restarts
//! the search from that cache, so it needs no threads or clocks and works alike in the CLI, tests and a web
//! worker.

mod causal_history;
mod counterfactual;
mod describe;

use std::sync::Arc;

pub use counterfactual::CounterfactualEdit;
use counterfactual::apply_changes;
use faultscope_core::NodeId;
use faultscope_core::collections::{VecMap, sort_by_key};
use faultscope_lab::config_builder::validate_actions;
use faultscope_lab::failure_trace::{FailureTrace, TracedStep};
use faultscope_lab::i18n::Lang;
use faultscope_lab::schema::{Setting, SettingKind, SettingValue};
use faultscope_lab::{Correctness, Lab, Variant, liveness_timeout_us};
use faultscope_sim::{Action, Evidence, Property, Run, RunSpec, ScheduledAction};

use crate::analysis::assumptions::{self, AssumptionViolation};
use crate::analysis::shrink::{TestOutcome, ddmin, repairs};
use crate::analysis::verdict::{self, PropertyVerdict};
use crate::run::session::Session;

/// The maximum number of causes reported.
pub const MAX_CAUSES: usize = 7;
/// The maximum number of replays per explanation.
pub const MAX_REPLAYS: u32 = 400;

/// The preferred minimum number of causes. Messages are added to reach it.
const TARGET_CAUSES: usize = 4;
/// The number of most recent actions that are tried individually.
const MAX_ACTIONS: usize = 100;
/// The maximum number of messages tried, in total and per receiver.
const MAX_MESSAGES: (usize, usize) = (32, 8);
/// The maximum size of a compound cause.
const MAX_SET_SIZE: usize = 5;
/// The minimum time simulated past the original violation to detect that an edit only delays it, in microseconds.
pub const DELAY_WINDOW_US: u64 = 500_000;
/// The number of steps over which two variants must agree to count as the same protocol.
const COMPARED_STEPS: u64 = 2_000;

/// A necessary condition for a violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cause {
    /// One factor, or a minimal set of factors that must all be removed to avoid the violation.
    pub factors: Vec<CauseFactor>,
}

/// One factor of a cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CauseFactor {
    /// The step at which the factor takes effect.
    pub step: u64,
    /// The step's time, in microseconds.
    pub at_us: u64,
    /// The edit that removes the factor.
    pub change: CounterfactualEdit,
}

/// The result of a search for causes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explanation {
    /// At most [`MAX_CAUSES`] causes in step order, with rules and commands last. Empty if no edit avoided
    /// the violation.
    pub causes: Vec<Cause>,
    /// The number of replays used.
    pub replays: u32,
    /// Whether the replay limit ended the search early.
    pub hit_replay_limit: bool,
}

/// The effect of an edit on the violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum EditOutcome {
    /// The violation occurs within [`CauseSearch::delay_window_us`] of the original, or the replay is inconclusive.
    StillViolated,
    Prevented,
}

/// A correct variant whose fault model covers the run.
#[derive(Clone, Copy)]
struct CorrectAlternative {
    variant: &'static str,
    /// Whether it is the naive variant's own protocol with other settings, and so has the rule that is missing.
    has_rule: bool,
}

/// The error returned when the current batch has no replays left.
#[derive(Debug, thiserror::Error)]
#[error("the replay budget is exhausted")]
struct OutOfBudget;

/// An incremental search for the causes of one violation.
pub struct CauseSearch {
    session: Session,
    id: &'static str,
    verdict: PropertyVerdict,
    /// The run spec up to the violation, without a cursor.
    spec: RunSpec,
    /// The time up to which edited runs are replayed, in microseconds.
    until_us: u64,
    /// The correct variants that may prevent the violation, closest first.
    correct_alternatives: Vec<CorrectAlternative>,
    outcome_cache: Vec<(RunSpec, EditOutcome)>,
    /// The replays left in the current batch.
    replays_left: u32,
    explanation: Option<Explanation>,
}

impl CauseSearch {
    /// Starts a search for property `id`, or returns `None` unless it is violated or unmet in the steps
    /// simulated so far.
    pub fn new(session: &Session, id: &str) -> Option<Self> {
        let property = session.properties().iter().find(|property| property.id == id)?;
        let verdict = verdict::for_session(session, property);
        if !verdict.is_violated() {
            return None;
        }
        let until_us = verdict.step_and_time().map_or(session.end_us(), |(_, at_us)| at_us);
        let mut spec = session.spec_without_cursor();
        spec.actions.retain(|scheduled| scheduled.time.at_us <= until_us);
        Some(Self {
            id: property.id,
            verdict,
            correct_alternatives: find_correct_alternatives(session, &spec, until_us),
            spec,
            until_us,
            session: session.clone(),
            outcome_cache: Vec::new(),
            replays_left: 0,
            explanation: None,
        })
    }

    /// Returns the id of the property being explained.
    pub fn property(&self) -> &'static str {
        self.id
    }

    /// Returns the verdict being explained.
    pub fn verdict(&self) -> &PropertyVerdict {
        &self.verdict
    }

    /// Returns the session being analysed.
    pub fn session(&self) -> &Session {
        &self.session
    }

    /// Returns the steps that led to the failure, with display ids, or `None` if the variant cannot trace failures.
    pub fn traced_steps(&self, lang: Lang) -> Option<Vec<TracedStep>> {
        let session = self.session();
        session.variant().coding_task()?;
        let property = session.properties().iter().find(|property| property.id == self.property());
        let trace = property.and_then(|property| trace_failure(session, property, lang));
        Some(trace.unwrap_or_default().steps)
    }

    /// Returns the number of replays so far.
    pub fn replays(&self) -> u32 {
        self.outcome_cache.len() as u32
    }

    /// Performs up to `replays` more replays. Returns the explanation once the search has finished.
    pub fn run(&mut self, replays: u32) -> Option<&Explanation> {
        if self.explanation.is_none() {
            self.replays_left = replays.min(MAX_REPLAYS - self.replays());
            let mut causes = Vec::new();
            let searched = self.search(&mut causes);
            if searched.is_ok() || self.replays() == MAX_REPLAYS {
                self.conclude(causes, searched.is_err());
            }
        }
        self.explanation.as_ref()
    }

    fn conclude(&mut self, mut causes: Vec<Cause>, hit_replay_limit: bool) {
        // Client commands are weak explanations, so keep them only if there are few others.
        sort_by_key(&mut causes, Cause::is_command);
        let informative = count_informative(&causes).max(TARGET_CAUSES);
        causes.truncate(informative);
        sort_by_key(&mut causes, |cause| (cause.is_command(), cause.is_rule(), cause.step()));
        self.explanation = Some(Explanation { causes, replays: self.replays(), hit_replay_limit });
    }

    /// Collects causes, most informative first.
    fn search(&mut self, causes: &mut Vec<Cause>) -> Result<(), OutOfBudget> {
        causes.extend(self.missing_rule()?);
        // Reserve one slot for a setting, and one for the message that triggered the violation.
        let actions = self.action_causes(MAX_CAUSES - 2 - causes.len())?;
        let max_settings = MAX_CAUSES - 1 - causes.len() - actions.len();
        causes.extend(self.setting_causes(max_settings, count_informative(&actions) > 0)?);
        causes.extend(actions);
        if matches!(self.verdict, PropertyVerdict::Violated { .. }) {
            let target = TARGET_CAUSES.saturating_sub(count_informative(causes)).max(1);
            causes.extend(self.message_causes(target.min(MAX_CAUSES - causes.len()))?);
        }
        Ok(())
    }

    /// Finds a correct variant that satisfies the property in the same run, which points to the naive
    /// variant's missing rule.
    fn missing_rule(&mut self) -> Result<Option<Cause>, OutOfBudget> {
        for CorrectAlternative { variant, .. } in self.correct_alternatives.clone() {
            let change = CounterfactualEdit::SwitchVariant(variant);
            if self.test_changes(std::slice::from_ref(&change))? == EditOutcome::Prevented {
                let (step, at_us) = self.violation_point();
                return Ok(Some(Cause { factors: vec![CauseFactor { step, at_us, change }] }));
            }
        }
        Ok(None)
    }

    /// Finds causes among the run's actions, falling back to a minimal set if no single action is decisive.
    fn action_causes(&mut self, max: usize) -> Result<Vec<Cause>, OutOfBudget> {
        let mut actions = self.spec.actions.clone();
        actions.drain(..actions.len().saturating_sub(MAX_ACTIONS));
        let mut found: Vec<Cause> = Vec::new();
        for (index, scheduled) in actions.iter().enumerate() {
            // A fault's description includes its repair, so the repair is not a separate cause.
            let repaired =
                actions[..index].iter().rev().find(|fault| repairs(&scheduled.action, &fault.action));
            let is_covered = repaired.is_some_and(|fault| found.iter().any(|cause| cause.involves(fault)));
            if !is_covered
                && self.test_changes(&[CounterfactualEdit::RemoveAction(scheduled.clone())])?
                    == EditOutcome::Prevented
            {
                let factor = self.refine_action(scheduled)?;
                found.push(Cause { factors: vec![factor] });
            }
        }
        if found.is_empty() {
            found.extend(
                self.smallest_set(actions.into_iter().map(CounterfactualEdit::RemoveAction).collect())?,
            );
        }
        // Prefer faults to other actions, and later actions to earlier ones.
        sort_by_key(&mut found, |cause| (!cause.is_fault(), u64::MAX - cause.step()));
        found.truncate(max);
        Ok(found)
    }

    /// Attributes a crash to its lost writes if keeping them avoids the violation.
    fn refine_action(&mut self, scheduled: &ScheduledAction) -> Result<CauseFactor, OutOfBudget> {
        let (step, at_us) = self.step_of(scheduled);
        if let Action::Crash { node, keep } = scheduled.action {
            let before = self.session.run().state_after(step - 1);
            let writes = before.world.node(node).map_or(0, |node| node.pending_writes().len() as u32);
            let kept = CounterfactualEdit::KeepWrites { crash: scheduled.clone(), writes };
            if writes > keep && self.test_changes(std::slice::from_ref(&kept))? == EditOutcome::Prevented {
                return Ok(CauseFactor { step, at_us, change: kept });
            }
        }
        Ok(CauseFactor { step, at_us, change: CounterfactualEdit::RemoveAction(scheduled.clone()) })
    }

    /// Finds causes among the non-default settings.
    ///
    /// Resetting almost any numeric setting shifts the run in time, so that its faults hit a different state. If
    /// `has_faults`, a numeric setting is therefore tried only if it violates an assumption.
    fn setting_causes(&mut self, max: usize, has_faults: bool) -> Result<Vec<Cause>, OutOfBudget> {
        let violations = assumptions::violations(&self.session, self.until_us);
        let violates_assumption = |key: &str| {
            violations.iter().any(|violation| {
                matches!(violation, AssumptionViolation::Setting(_, deciding, _)
                    if deciding.iter().any(|setting| setting.split('=').next() == Some(key)))
            })
        };
        let is_choice = |key: &str| {
            self.session.schema().iter().any(|setting| {
                setting.key == key
                    && matches!(setting.kind, SettingKind::Choice { .. } | SettingKind::Rules { .. })
            })
        };
        // Resetting code replaces the whole protocol, so it does not identify a cause.
        let is_code = |key: &str| matches!(self.session.settings().get(key), Some(SettingValue::Code(_)));
        let keys = self.spec.settings.iter().map(|(key, _)| key.clone()).filter(|key| !is_code(key));
        let keys: Vec<String> =
            keys.filter(|key| !has_faults || is_choice(key) || violates_assumption(key)).collect();
        let mut found = Vec::new();
        for key in keys {
            let change = CounterfactualEdit::ResetSetting(key);
            if found.len() < max
                && self.test_changes(std::slice::from_ref(&change))? == EditOutcome::Prevented
            {
                found.push(Cause { factors: vec![CauseFactor { step: 1, at_us: 0, change }] });
            }
        }
        Ok(found)
    }

    /// Finds causes among the delivered or randomly lost messages in the violation's causal past, at most one
    /// per receiver.
    fn message_causes(&mut self, max: usize) -> Result<Vec<Cause>, OutOfBudget> {
        let (step, _) = self.violation_point();
        let mut found: Vec<(NodeId, CauseFactor)> = Vec::new();
        let mut tried: VecMap<NodeId, usize> = VecMap::new();
        let past = causal_history::messages(self.session.run(), step, &self.evidence_nodes());
        for (node, factor) in past {
            if found.len() >= max || tried.values().sum::<usize>() == MAX_MESSAGES.0 {
                break;
            }
            let attempts = tried.entry(node).or_default();
            if *attempts == MAX_MESSAGES.1 || found.iter().any(|(known, _)| *known == node) {
                continue;
            }
            *attempts += 1;
            if self.test_changes(std::slice::from_ref(&factor.change))? == EditOutcome::Prevented {
                found.push((node, factor));
            }
        }
        Ok(found.into_iter().map(|(_, factor)| Cause { factors: vec![factor] }).collect())
    }

    /// Returns the nodes mentioned in the evidence.
    fn evidence_nodes(&self) -> Vec<NodeId> {
        let evidence = self.verdict.evidence().into_iter().flat_map(Evidence::iter);
        evidence.filter_map(|(_, value)| value.parse().ok()).collect()
    }

    /// Finds a minimal set of edits that avoids the violation.
    fn smallest_set(&mut self, changes: Vec<CounterfactualEdit>) -> Result<Option<Cause>, OutOfBudget> {
        if changes.len() < 2 || self.test_changes(&changes)? == EditOutcome::StillViolated {
            return Ok(None);
        }
        let mut is_out_of_budget = false;
        let (mut set, is_minimal) = ddmin(changes, |subset| match self.test_changes(subset) {
            Ok(EditOutcome::StillViolated) => TestOutcome::Passes,
            Ok(EditOutcome::Prevented) => TestOutcome::Fails,
            Err(OutOfBudget) => {
                is_out_of_budget = true;
                TestOutcome::OutOfBudget
            }
        });
        if is_out_of_budget {
            return Err(OutOfBudget);
        }
        if !is_minimal || set.len() > MAX_SET_SIZE {
            return Ok(None);
        }
        // A 1-minimal set may still have a smaller sufficient subset.
        for mask in 1..(1_u32 << set.len()) - 1 {
            let subset = set.iter().enumerate().filter(|(index, _)| mask & (1 << index) != 0);
            let subset: Vec<CounterfactualEdit> = subset.map(|(_, change)| change.clone()).collect();
            if self.test_changes(&subset)? == EditOutcome::Prevented {
                set = subset;
                break;
            }
        }
        let factor = |change: CounterfactualEdit| {
            let CounterfactualEdit::RemoveAction(scheduled) = &change else {
                unreachable!("the set contains only action removals")
            };
            let (step, at_us) = self.step_of(scheduled);
            CauseFactor { step, at_us, change }
        };
        Ok(Some(Cause { factors: set.into_iter().map(factor).collect() }))
    }

    /// Returns the violation's step and time, or the end of the run for an unmet property.
    fn violation_point(&self) -> (u64, u64) {
        self.verdict.step_and_time().unwrap_or((self.session.len(), self.until_us))
    }

    /// Returns the step and time at which an action was applied.
    fn step_of(&self, scheduled: &ScheduledAction) -> (u64, u64) {
        let run = self.session.run();
        let index = run.actions().iter().position(|known| known == scheduled).unwrap_or_default();
        let first = run.index().partition_point(|entry| entry.at_us < scheduled.time.at_us);
        let mut found = first as u64 + 1;
        run.replay(found, run.steps_until(scheduled.time.at_us), |state, step| {
            if state.actions_applied() <= index {
                found = step.number + 1;
            }
        });
        (found.min(run.len()), scheduled.time.at_us)
    }

    /// Returns the outcome of applying `changes`, from the cache or a new replay.
    fn test_changes(&mut self, changes: &[CounterfactualEdit]) -> Result<EditOutcome, OutOfBudget> {
        let Some(spec) = apply_changes(self.session.lab(), &self.spec, changes) else {
            return Ok(EditOutcome::StillViolated);
        };
        if let Some(known) = self.cached_outcome(&spec) {
            return Ok(known);
        }
        self.replays_left = self.replays_left.checked_sub(1).ok_or(OutOfBudget)?;
        let outcome = self.replay(&spec, self.delay_window_us(changes)).unwrap_or(EditOutcome::StillViolated);
        self.outcome_cache.push((spec, outcome));
        Ok(outcome)
    }

    fn cached_outcome(&self, spec: &RunSpec) -> Option<EditOutcome> {
        self.outcome_cache.iter().find(|(tried, _)| tried == spec).map(|(_, outcome)| *outcome)
    }

    /// Replays an edited run until `window_us` after the violation. Returns `None` if it is invalid, inconclusive or
    /// still fails.
    fn replay(&self, spec: &RunSpec, window_us: u64) -> Option<EditOutcome> {
        let is_same_config = (&spec.variant, &spec.settings) == (&self.spec.variant, &self.spec.settings);
        let start =
            if is_same_config { None } else { Some(Session::at_start(self.session.lab(), spec).ok()?) };
        let session = start.as_ref().unwrap_or(&self.session);
        let mut run = match &start {
            Some(start) => Run::new(Arc::clone(start.run().config()), spec.actions.clone()),
            None => {
                validate_actions(session.run().config(), &spec.actions).ok()?;
                session.run().with_actions(spec.actions.clone())
            }
        };
        let timeout_us = liveness_timeout_us(session.variant(), session.settings());
        let max_steps = self.session.len().saturating_mul(4).saturating_add(20_000);
        let mut verdict_at = |until_us| {
            while run.play_until(until_us, 4_096) == 4_096 && run.len() < max_steps {}
            let property = run.head().properties.iter().find(|property| property.id == self.id)?;
            let is_over = !run.has_pending_action();
            (run.len() < max_steps)
                .then(|| verdict::evaluate(property, run.head(), until_us, is_over, timeout_us))
        };
        let verdict = verdict_at(self.until_us)?;
        if matches!(self.verdict, PropertyVerdict::Unmet { .. }) {
            return verdict.is_satisfied().then_some(EditOutcome::Prevented);
        }
        let may_fail =
            |verdict| matches!(verdict, PropertyVerdict::Violated { .. } | PropertyVerdict::GaveUp { .. });
        let is_prevented =
            !may_fail(verdict) && !may_fail(verdict_at(self.until_us.saturating_add(window_us))?);
        is_prevented.then_some(EditOutcome::Prevented)
    }

    /// Returns the time to simulate past the original violation after `changes`, in microseconds.
    fn delay_window_us(&self, changes: &[CounterfactualEdit]) -> u64 {
        let (variant, settings) = (self.session.variant(), self.session.settings());
        if let Some(final_reads_us) = variant.final_reads_us(settings) {
            // One lost request postpones the final reads by a timeout and a quiet period. An earlier violation does not
            // depend on them, so its replays stay short.
            self.until_us.saturating_mul(2).clamp(DELAY_WINDOW_US, final_reads_us)
        } else if matches!(changes, [CounterfactualEdit::DropMessage(_)]) {
            // The sender retries after a timeout, which the settling time covers.
            liveness_timeout_us(variant, settings)
        } else {
            DELAY_WINDOW_US
        }
    }
}

/// Counts the causes that are not client commands.
fn count_informative(causes: &[Cause]) -> usize {
    causes.iter().filter(|cause| !cause.is_command()).count()
}

/// Returns the correct variants that tolerate the faults of a naive variant's run: first those that have its missing
/// rule, and then those with the most similar settings.
fn find_correct_alternatives(session: &Session, spec: &RunSpec, until_us: u64) -> Vec<CorrectAlternative> {
    let is_correct = |variant: &dyn Variant| variant.info().correctness == Correctness::Correct;
    if is_correct(session.variant()) {
        return Vec::new();
    }
    let open = |spec: &RunSpec| Session::at_start(session.lab(), spec).ok();
    let fingerprint =
        |session: &Session| session.run().state_at(until_us, COMPARED_STEPS).world.fingerprint();
    let own_fingerprint = open(spec).as_ref().map(fingerprint);
    // List every setting, because a run spec omits defaults and those differ between variants.
    let value =
        |setting: &Setting| Some((setting.key.to_owned(), session.settings().get(setting.key)?.to_string()));
    let settings: Vec<(String, String)> = session.schema().iter().filter_map(value).collect();
    let mut correct_alternatives = Vec::new();
    for &candidate in session.lab().variants.iter().filter(|variant| is_correct(**variant)) {
        let variant = candidate.info().id;
        let switched = with_variant(session.lab(), spec, variant);
        let Some(switched) = switched.as_ref().and_then(open) else { continue };
        let exceeds_fault_model = assumptions::violations(&switched, until_us).iter().any(|violation| {
            matches!(violation, AssumptionViolation::Fault(_) | AssumptionViolation::TooManyDown { .. })
        });
        if !exceeds_fault_model {
            let same_settings =
                RunSpec { variant: variant.to_owned(), settings: settings.clone(), ..spec.clone() };
            let has_rule = open(&same_settings).as_ref().map(fingerprint) == own_fingerprint;
            correct_alternatives.push((
                schema_distance(session.schema(), switched.schema()),
                CorrectAlternative { variant, has_rule },
            ));
        }
    }
    sort_by_key(&mut correct_alternatives, |(distance, alternative)| (!alternative.has_rule, *distance));
    correct_alternatives.into_iter().map(|(_, alternative)| alternative).collect()
}

/// Traces the failure of a session's program: a violated invariant, or a liveness property that is unmet at the last
/// simulated step. Returns `None` if there is no program, or the property has not failed.
pub fn trace_failure(session: &Session, property: &Property, lang: Lang) -> Option<FailureTrace> {
    let task = session.variant().coding_task()?;
    let verdict = verdict::evaluate_property(session, property).verdict;
    if !verdict.is_violated() {
        return None;
    }
    let step = verdict.step_and_time().map_or(session.len(), |(step, _)| step);
    Some((task.trace_failure)(session.run(), property, step, session.export_wording(lang)))
}

/// Returns the ids of the correct variants that tolerate the faults of a naive variant's run, closest first.
pub fn closest_correct_variants(session: &Session, until_us: u64) -> Vec<&'static str> {
    let alternatives = find_correct_alternatives(session, &session.spec_without_cursor(), until_us);
    alternatives.iter().map(|alternative| alternative.variant).collect()
}

/// Returns the same run under another of the lab's variants, or `None` if there is no such variant.
pub fn with_variant(lab: &Lab, spec: &RunSpec, variant: &'static str) -> Option<RunSpec> {
    apply_changes(lab, spec, &[CounterfactualEdit::SwitchVariant(variant)])
}

impl Cause {
    /// Returns the earliest step among the factors.
    pub fn step(&self) -> u64 {
        self.factors.iter().map(|factor| factor.step).min().unwrap_or_default()
    }

    fn is_rule(&self) -> bool {
        self.factors.iter().any(|factor| matches!(factor.change, CounterfactualEdit::SwitchVariant(_)))
    }

    fn involves(&self, action: &ScheduledAction) -> bool {
        self.factors.iter().any(|factor| match &factor.change {
            CounterfactualEdit::RemoveAction(scheduled)
            | CounterfactualEdit::KeepWrites { crash: scheduled, .. } => scheduled == action,
            _ => false,
        })
    }

    /// Returns whether every factor is a client command.
    fn is_command(&self) -> bool {
        self.factors.iter().all(|factor| match &factor.change {
            CounterfactualEdit::RemoveAction(scheduled) => matches!(scheduled.action, Action::Command { .. }),
            _ => false,
        })
    }

    fn is_fault(&self) -> bool {
        self.factors.iter().any(|factor| match &factor.change {
            CounterfactualEdit::RemoveAction(scheduled) => scheduled.action.fault_kind().is_some(),
            _ => true,
        })
    }
}

/// Counts the settings that two schemas do not share with the same default, as a distance between variants.
fn schema_distance(one: &[Setting], other: &[Setting]) -> usize {
    let only = |subset: &[Setting], others: &[Setting]| {
        let is_shared = |setting: &Setting| {
            others
                .iter()
                .any(|known| known.key == setting.key && known.default_value() == setting.default_value())
        };
        subset.iter().filter(|setting| !is_shared(setting)).count()
    };
    only(one, other) + only(other, one)
}
