//! Counterexample shrinking by delta debugging over actions (Zeller and Hildebrandt 2002).
//!
//! Faults are first removed together with their repairs, by kind and in ever smaller chunks, and then single actions,
//! until the run is 1-minimal. Each pass goes backwards, because a late action disturbs few others. Unlike [`ddmin`], it
//! continues after a success rather than starting again, and tests no chunk alone. The remaining actions are simplified:
//! earlier repairs, rounder times and no pending writes surviving a crash.
//!
//! A replay resumes the best run where the candidate first differs from it. It ends as soon as the property is
//! violated, or has survived the known violation by a second.

use std::mem::discriminant;
use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_lab::config_builder::build_config;
use faultscope_lab::i18n::Wording;
use faultscope_lab::request_liveness::StallReason;
use faultscope_sim::{Action, LinkSelector, PropertyKind, Run, RunSpec, ScheduledAction, sort_by_time};

use crate::analysis::MAX_TRIAL_STEPS;
use crate::analysis::check::{Trial, TrialResult};
use crate::analysis::verdict::{PropertyResult, PropertyVerdict, explain_verdict};

/// The maximum number of replays spent on one counterexample.
pub const MAX_REPLAYS: u32 = 500;

/// The work after which actions are only removed, and no longer simplified, in steps times their cost.
const MAX_SIMPLIFYING_WORK: u64 = 1_500_000;

/// The time by which a candidate may delay the known violation, in microseconds.
const MAX_DELAY_US: u64 = 1_000_000;

/// The number of steps between two evaluations of a replay.
const CHUNK_STEPS: u64 = 128;

/// The granularities to which action times are rounded, coarsest first, in microseconds.
const ROUNDING_UNITS_US: [u64; 4] = [100_000, 10_000, 1_000, 100];

/// A shrunk counterexample.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShrunkRun {
    /// The run spec, with its cursor at the violation.
    pub run: RunSpec,
    /// The verdict in the shrunk run.
    pub verdict: PropertyVerdict,
    /// The reason why requests are stalled, for request liveness.
    pub stall_reason: Option<StallReason>,
    /// The number of replays used.
    pub replays: u32,
    /// Whether the run is 1-minimal: removing any one action was shown to remove the violation.
    pub is_minimal: bool,
}

impl ShrunkRun {
    /// Returns a trial's counterexample as it was found.
    pub fn unshrunk(trial_result: &TrialResult, result: &PropertyResult) -> Self {
        let run = trial_result.counterexample(result);
        let PropertyResult { verdict, stall_reason, .. } = result.clone();
        Self { is_minimal: run.actions.is_empty(), run, verdict, stall_reason, replays: 0 }
    }

    /// Explains a verdict that has no evidence of its own.
    pub fn reason<'a>(&self, wording: impl Into<Wording<'a>>) -> Option<String> {
        explain_verdict(&self.verdict, self.stall_reason.as_ref(), wording.into())
    }
}

/// The result of testing a candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TestOutcome {
    /// The failure still occurs.
    Fails,
    /// The failure does not occur.
    Passes,
    /// The test budget is exhausted.
    OutOfBudget,
}

/// Minimises `items`, which must initially fail, while `attempt` returns [`TestOutcome::Fails`]. Returns the
/// remaining items and whether they were shown to be 1-minimal.
pub fn ddmin<T: Clone>(mut items: Vec<T>, mut attempt: impl FnMut(&[T]) -> TestOutcome) -> (Vec<T>, bool) {
    let mut parts = 2;
    while !items.is_empty() {
        parts = parts.min(items.len());
        match reduce_once(&items, parts, &mut attempt) {
            Ok(Some((fewer, next_parts))) => {
                items = fewer;
                parts = next_parts;
            }
            Ok(None) if parts == items.len() => return (items, true),
            Ok(None) => parts *= 2,
            Err(OutOfBudget) => return (items, false),
        }
    }
    (items, true)
}

#[derive(Debug, thiserror::Error)]
#[error("the replay budget is exhausted")]
struct OutOfBudget;

/// Finds a chunk or complement that still fails, and returns it with the next granularity.
fn reduce_once<T: Clone>(
    items: &[T],
    parts: usize,
    attempt: &mut impl FnMut(&[T]) -> TestOutcome,
) -> Result<Option<(Vec<T>, usize)>, OutOfBudget> {
    let size = items.len().div_ceil(parts);
    // With two chunks, each is the other's complement.
    let subsets = items.chunks(size).filter(|_| parts > 2).map(|part| (part.to_vec(), 2));
    let complements = (0..items.len()).step_by(size).map(|start| {
        let mut rest = items.to_vec();
        rest.drain(start..items.len().min(start + size));
        (rest, parts.saturating_sub(1).max(2))
    });
    for (fewer, next_parts) in subsets.chain(complements) {
        match attempt(&fewer) {
            TestOutcome::Fails => return Ok(Some((fewer, next_parts))),
            TestOutcome::Passes => {}
            TestOutcome::OutOfBudget => return Err(OutOfBudget),
        }
    }
    Ok(None)
}

impl Trial {
    /// Shrinks a violation found by this trial, using at most [`MAX_REPLAYS`] replays.
    pub fn shrink(&self, trial_result: &TrialResult, result: &PropertyResult) -> ShrunkRun {
        let mut shrinker = Shrinker::new(self, trial_result, result);
        while shrinker.advance() {}
        shrinker.best
    }
}

/// What a [`Shrinker`] tries next.
#[derive(Clone, Copy)]
enum Stage {
    /// Finding when progress stops, and removing the faults that begin later.
    Onset,
    /// Removing all faults of one kind, or all commands.
    Kinds,
    /// Removing the `size` faults before the index `end`, with their repairs.
    Chunk {
        size: usize,
        end: usize,
    },
    /// Removing the action before the index `end`.
    Single {
        end: usize,
    },
    /// Removing the two actions before the index `end`. A repair and the next fault leave the earlier fault in place.
    Adjacent {
        end: usize,
    },
    /// Simplifying the action at an index.
    Simplify {
        index: usize,
    },
    Done,
}

/// A counterexample that is being shrunk, a few replays at a time.
pub struct Shrinker {
    trial: Trial,
    mode: PropertyKind,
    /// The shortest run so far.
    pub best: ShrunkRun,
    /// The replay of `best`, with only the monitor of the violated property.
    best_replay: Run,
    /// The time in microseconds at which `best` violates a safety property or last satisfies a liveness property.
    onset_us: u64,
    /// The candidates without a violation, which later passes propose again.
    passed: Vec<Vec<ScheduledAction>>,
    stage: Stage,
    /// Whether `best` has changed since the latest pass over single actions began.
    is_changed: bool,
    /// The number of steps that have been simulated.
    pub steps: u64,
}

impl Shrinker {
    /// Starts from the run of `trial_result`, in which the property of `result` is violated.
    pub fn new(trial: &Trial, trial_result: &TrialResult, result: &PropertyResult) -> Self {
        let mut config = build_config(trial.variant, &trial.settings, trial.seed, false);
        config.properties.retain(|property| property.id == result.id);
        Self {
            trial: trial.clone(),
            mode: result.mode,
            best: ShrunkRun::unshrunk(trial_result, result),
            best_replay: Run::new(Arc::new(config), Vec::new()),
            onset_us: result.verdict.step_and_time().map_or(u64::MAX, |(_, at_us)| at_us),
            passed: Vec::new(),
            stage: if result.mode == PropertyKind::Eventually { Stage::Onset } else { Stage::Kinds },
            is_changed: false,
            steps: 0,
        }
    }

    /// Tries the next candidates. Returns `false` if none is left, or no replay.
    pub fn advance(&mut self) -> bool {
        let mut actions = self.best.run.actions.clone();
        let mut groups = pair_with_repairs(&actions);
        let halve =
            |size: usize, count: usize| Stage::Chunk { size: size.min(count).div_ceil(2), end: count };
        let stage = self.stage;
        self.stage = match stage {
            Stage::Onset => {
                self.replay(&actions);
                groups.retain(|group| group[0].time.at_us <= self.onset_us);
                self.attempt(&flatten(&groups));
                Stage::Kinds
            }
            Stage::Kinds if self.remove_kind(&groups) => Stage::Kinds,
            Stage::Kinds => halve(groups.len(), groups.len()),
            Stage::Chunk { size: 0 | 1, end: 0 } => {
                self.is_changed = false;
                Stage::Single { end: actions.len() }
            }
            Stage::Chunk { size, end: 0 } => halve(size, groups.len()),
            Stage::Chunk { size, end } => {
                let end = remove_before(&mut groups, end, size);
                self.attempt(&flatten(&groups));
                Stage::Chunk { size, end }
            }
            Stage::Single { end: 0 } if self.is_changed => halve(1, groups.len()),
            Stage::Single { end: 0 } => {
                self.best.is_minimal = true;
                Stage::Adjacent { end: actions.len() }
            }
            Stage::Single { end } => {
                let end = remove_before(&mut actions, end, 1);
                self.attempt(&actions);
                Stage::Single { end }
            }
            Stage::Adjacent { end: 0 | 1 } => Stage::Simplify { index: 0 },
            Stage::Adjacent { end } => {
                let start = remove_before(&mut actions, end, 2);
                self.attempt(&actions);
                Stage::Adjacent { end: start + 1 }
            }
            Stage::Simplify { index } if index < actions.len() && self.may_simplify() => {
                for candidate in simplifications(&actions, index) {
                    if self.attempt(&candidate) {
                        break;
                    }
                }
                Stage::Simplify { index: index + 1 }
            }
            Stage::Simplify { .. } if self.is_changed => halve(1, groups.len()),
            Stage::Simplify { .. } | Stage::Done => Stage::Done,
        };
        if self.best.replays == MAX_REPLAYS {
            self.stage = Stage::Done;
        }
        !matches!(self.stage, Stage::Done)
    }

    /// Removes the groups of one kind, if the violation persists without any kind. Returns whether it did.
    fn remove_kind(&mut self, groups: &[Vec<ScheduledAction>]) -> bool {
        groups.iter().any(|example| {
            let mut others = groups.to_vec();
            others.retain(|group| discriminant(&group[0].action) != discriminant(&example[0].action));
            self.attempt(&flatten(&others))
        })
    }

    /// Returns whether little work has been done, and replays remain beyond those for the final minimality check.
    fn may_simplify(&self) -> bool {
        let reserve = 3 * self.best.run.actions.len() as u32;
        let work = self.steps * u64::from(self.trial.variant.step_cost(&self.trial.settings));
        self.best.replays + reserve < MAX_REPLAYS && work < MAX_SIMPLIFYING_WORK
    }

    /// Replays `actions` if they are new and a replay remains. Returns whether they have become the best run.
    fn attempt(&mut self, actions: &[ScheduledAction]) -> bool {
        let is_known = actions == self.best.run.actions || self.passed.iter().any(|passed| passed == actions);
        !is_known && self.best.replays < MAX_REPLAYS && self.replay(actions)
    }

    /// Keeps `actions` as the best run if the violation persists, and returns whether it does.
    fn replay(&mut self, actions: &[ScheduledAction]) -> bool {
        let mut run = match self.trial.variant.info().traits.restores_by_replay {
            true => Run::new(Arc::clone(self.best_replay.config()), actions.to_vec()),
            false => self.best_replay.with_actions(actions.to_vec()),
        };
        let (shared_steps, found) = (run.len(), self.find_violation(&mut run));
        self.best.replays += 1;
        self.steps += run.len() - shared_steps;
        let Some((result, held_us)) = found else {
            self.passed.push(actions.to_vec());
            return false;
        };
        let violation = result.verdict.step_and_time();
        let (steps, end_us) = violation.unwrap_or((run.len(), u64::MAX));
        let best = &mut self.best;
        best.run.actions =
            actions.iter().filter(|scheduled| scheduled.time.at_us <= end_us).cloned().collect();
        best.run.cursor = Some(steps);
        best.verdict = result.verdict;
        best.stall_reason = result.stall_reason;
        best.is_minimal = false;
        self.onset_us = violation.map_or(held_us, |(_, at_us)| at_us);
        self.best_replay = run;
        self.is_changed = true;
        true
    }

    /// Plays `run`. If the violation occurs, returns it and the time at which the property last held, in
    /// microseconds.
    fn find_violation(&self, run: &mut Run) -> Option<(PropertyResult, u64)> {
        let (trial, latest_us) = (&self.trial, self.onset_us.saturating_add(MAX_DELAY_US));
        let is_liveness = self.mode == PropertyKind::Eventually;
        let until_us = if is_liveness { trial.until_us } else { trial.until_us.min(latest_us) };
        loop {
            let is_over = run.play_until(until_us, CHUNK_STEPS) == 0 || run.len() >= MAX_TRIAL_STEPS;
            let property = run.head().properties.first()?;
            let may_be_unmet = is_liveness && (is_over || property.is_due() && !run.has_pending_action());
            if property.is_violated() || may_be_unmet {
                let result = trial.evaluate_property(run, property);
                if result.is_violated() {
                    return Some((result, property.held_us));
                }
            }
            if is_over || property.held_us > latest_us {
                return None;
            }
        }
    }
}

/// Removes up to `count` items before the index `end`, or else the last ones. Returns the index of the first.
fn remove_before<T>(items: &mut Vec<T>, end: usize, count: usize) -> usize {
    let end = end.min(items.len());
    let start = end.saturating_sub(count);
    items.drain(start..end);
    start
}

/// Returns copies of `actions` with the one at `index` simplified, simplest first. The action order is
/// preserved.
fn simplifications(actions: &[ScheduledAction], index: usize) -> Vec<Vec<ScheduledAction>> {
    let original = &actions[index];
    let before_us = index.checked_sub(1).map_or(0, |before| actions[before].time.at_us);
    let action = match original.action {
        Action::Crash { node, .. } => Action::Crash { node, keep: 0 },
        ref action => action.clone(),
    };
    let rounded_us =
        ROUNDING_UNITS_US.iter().map(|unit_us| original.time.at_us - original.time.at_us % unit_us);
    let times_us = halved_repair_time_us(actions, original)
        .into_iter()
        .chain(rounded_us)
        .filter(|&at_us| at_us > before_us);
    let mut candidates: Vec<ScheduledAction> = Vec::new();
    for at_us in times_us.chain([original.time.at_us]) {
        let mut simplified = ScheduledAction { action: action.clone(), ..original.clone() };
        if at_us != original.time.at_us {
            simplified.time.at_us = at_us;
            simplified.time.after_steps = 0;
        }
        if simplified != *original && !candidates.contains(&simplified) {
            candidates.push(simplified);
        }
    }
    let replace_with = |simplified| {
        let mut actions = actions.to_vec();
        actions[index] = simplified;
        actions
    };
    candidates.into_iter().map(replace_with).collect()
}

/// Returns the repair time that would halve a fault's duration, or `None` if the action is not a repair.
fn halved_repair_time_us(actions: &[ScheduledAction], repair: &ScheduledAction) -> Option<u64> {
    pair_with_repairs(actions).iter().find_map(|group| match &group[..] {
        [begin, end] if end == repair => Some(begin.time.at_us + (end.time.at_us - begin.time.at_us) / 2),
        _ => None,
    })
}

/// The part of the system that an action affects, used to pair a fault with its repair.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FaultTarget {
    All,
    Node(NodeId),
    Links(LinkSelector),
    Zone(u16),
}

fn fault_key(action: &Action) -> Option<(u8, FaultTarget)> {
    Some(match action {
        Action::Crash { node, .. } | Action::Restart(node) => (0, FaultTarget::Node(*node)),
        Action::Pause(node) | Action::Resume(node) => (1, FaultTarget::Node(*node)),
        Action::Partition { .. } | Action::Heal => (2, FaultTarget::All),
        Action::Latency { links, .. } => (3, FaultTarget::Links(*links)),
        Action::Loss { links, .. } => (4, FaultTarget::Links(*links)),
        Action::Duplication { links, .. } => (5, FaultTarget::Links(*links)),
        Action::Reordering { links, .. } => (6, FaultTarget::Links(*links)),
        Action::Disk { node, .. } => (7, FaultTarget::Node(*node)),
        Action::Clock { node, .. } | Action::StepClock { node, .. } => (8, FaultTarget::Node(*node)),
        Action::Processor { node, .. } => (9, FaultTarget::Node(*node)),
        Action::Zone { zone, node_action } => {
            let (key, target) = fault_key(&node_action.for_node(NodeId::server(1)))?;
            (key, if target == FaultTarget::All { target } else { FaultTarget::Zone(*zone) })
        }
        _ => return None,
    })
}

/// Returns whether `later` repairs `fault`.
pub(crate) fn repairs(later: &Action, fault: &Action) -> bool {
    later.fault_kind().is_none()
        && fault.fault_kind().is_some()
        && fault_key(later).is_some_and(|key| fault_key(fault) == Some(key))
}

/// Pairs each fault with its repair, leaving other actions alone. Groups are ordered by start time.
fn pair_with_repairs(actions: &[ScheduledAction]) -> Vec<Vec<ScheduledAction>> {
    let mut groups: Vec<Vec<ScheduledAction>> = Vec::new();
    for scheduled in actions {
        let key = fault_key(&scheduled.action);
        let is_same = |group: &&mut Vec<ScheduledAction>| match (&group[0].action, &scheduled.action) {
            (Action::Hold(held), Action::Deliver(message)) => held == message,
            (first, _) => key.is_some() && fault_key(first) == key,
        };
        match groups.iter_mut().rev().find(is_same).filter(|group| group.len() == 1) {
            Some(group) => group.push(scheduled.clone()),
            None => groups.push(vec![scheduled.clone()]),
        }
    }
    groups
}

fn flatten(groups: &[Vec<ScheduledAction>]) -> Vec<ScheduledAction> {
    let mut actions: Vec<ScheduledAction> = groups.iter().flatten().cloned().collect();
    sort_by_time(&mut actions);
    actions
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Shrinks an input that fails if it contains all of `needed`, and counts the attempts.
    fn shrink(count: u32, needed: &[u32], budget: u32) -> (Vec<u32>, bool, u32) {
        let mut tries = 0;
        let (remaining, is_minimal) = ddmin((0..count).collect(), |items| {
            if tries == budget {
                return TestOutcome::OutOfBudget;
            }
            tries += 1;
            if needed.iter().all(|item| items.contains(item)) {
                TestOutcome::Fails
            } else {
                TestOutcome::Passes
            }
        });
        (remaining, is_minimal, tries)
    }

    #[test]
    fn removes_irrelevant_items() {
        for needed in [&[][..], &[0], &[63], &[3, 40], &[0, 1, 62, 63], &[5, 17, 29, 41, 53]] {
            let (remaining, is_minimal, tries) = shrink(64, needed, u32::MAX);
            assert_eq!((&remaining[..], is_minimal), (needed, true), "{tries} tries");
        }
        assert_eq!(shrink(3, &[0, 1, 2], u32::MAX).0, [0, 1, 2]);
    }

    /// An item may be needed only while another is present.
    #[test]
    fn interdependent_items_shrink_to_a_minimal_set() {
        let (remaining, is_minimal) = ddmin((0..20).collect(), |items: &[u32]| {
            let is_even = items.contains(&4) == items.contains(&15);
            if is_even && items.contains(&9) { TestOutcome::Fails } else { TestOutcome::Passes }
        });
        assert!(is_minimal && remaining.contains(&9) && remaining.len() <= 3, "{remaining:?}");
    }

    #[test]
    fn exhausted_budget_is_not_reported_as_minimal() {
        let (remaining, is_minimal, tries) = shrink(64, &[3, 40], 5);
        assert!(!is_minimal && remaining.contains(&3) && remaining.contains(&40));
        assert_eq!(tries, 5);
    }

    #[test]
    fn faults_are_paired_with_their_repairs() {
        let text = "raft:basic;r1;s1;@10crash.n1;@20cut.n1;@30pause.n1;@40restart.n1;@50heal;@60heal;\
                    @70hold.n1-n2.1;@80hold.n1-n2.2;@90deliver.n1-n2.1";
        let run: RunSpec = text.parse().expect("the run spec should parse");
        let groups = pair_with_repairs(&run.actions);
        let sizes: Vec<usize> = groups.iter().map(Vec::len).collect();
        assert_eq!(sizes, [2, 2, 1, 1, 2, 1]);
        assert_eq!(flatten(&groups), run.actions);
    }
}
