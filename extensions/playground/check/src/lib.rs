//! Checks a user's program under increasingly hard faults, explains its failures and measures its efficiency.

mod adversary;
mod efficiency;
mod failure_report;
mod plan;
mod remark;
mod shrinking;
mod situations;
mod strings;
mod totals;
mod variation;

use std::cell::RefCell;
use std::rc::Rc;

use faultscope_framework::analysis::check::{FaultPlan, RunningTrial, Trial, TrialResult};
use faultscope_framework::analysis::shrink::{Shrinker, ShrunkRun};
use faultscope_framework::analysis::verdict::{PropertyResult, PropertyVerdict};
use faultscope_lab::i18n::{LocalizedText, Wording};
use faultscope_lab::operation_cost::OperationCost;
use faultscope_lab::{Lab, liveness_timeout_us};
use faultscope_sim::FaultKind;

use self::adversary::{Excerpt, Rounds};
pub use self::efficiency::{EfficiencyReport, Measurement};
pub use self::failure_report::FailureReport;
pub use self::plan::CheckPlan;
pub use self::remark::Remark;
pub use self::shrinking::Shrinking;
use self::situations::SituationObserver;
pub use self::situations::Situations;
pub use self::totals::LevelTotals;
pub use self::variation::trials;

/// The default number of seeds per level.
pub const DEFAULT_SEEDS: u64 = 40;
/// The default duration of a run, in microseconds, which [`trials`] scales. Short faults begin during three quarters of it.
pub const DEFAULT_DURATION_US: u64 = 6_000_000;
/// The least time after the last repair in which a run keeps serving requests, in microseconds.
const RECOVERY_US: u64 = 1_000_000;
/// The number of steps after which a run ends if it has violated an invariant.
const CHECK_INTERVAL_STEPS: u64 = 64;

/// A set of fault kinds. Each level includes those before it, except in a finite test under Maelstrom's conventions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FaultLevel {
    /// No faults.
    None,
    /// Lost and late messages.
    Loss,
    /// Network partitions.
    Partitions,
    /// Servers that crash and restart.
    Crashes,
}

impl FaultLevel {
    /// Every level, easiest first.
    pub const ALL: [Self; 4] = [Self::None, Self::Loss, Self::Partitions, Self::Crashes];

    /// Returns the id used in arguments and JSON.
    pub const fn id(self) -> &'static str {
        ["none", "loss", "partitions", "crashes"][self as usize]
    }

    /// Returns the display name.
    pub const fn title(self) -> LocalizedText {
        [strings::LEVEL_NONE, strings::LEVEL_LOSS, strings::LEVEL_PARTITIONS, strings::LEVEL_CRASHES]
            [self as usize]
    }

    fn kinds(self) -> &'static [FaultKind] {
        use FaultKind::{Crash, Latency, Loss, OneWayPartition, Partition};
        &[Loss, Latency, Partition, OneWayPartition, Crash][..[0, 2, 4, 5][self as usize]]
    }

    /// Runs a trial with this level's faults in place of its own, until liveness is decided.
    pub fn check(self, trial: Trial) -> LevelRun {
        self.check_excerpt(trial, None)
    }

    fn check_excerpt(self, trial: Trial, excerpt: Option<&Excerpt>) -> LevelRun {
        let trial = Trial { faults: FaultPlan::None, ..trial };
        let mut execution = RunningTrial::new(&trial);
        let observer = Rc::new(RefCell::new(SituationObserver::new(&trial)));
        let shared = Rc::clone(&observer);
        execution.on_step = Some(Box::new(move |world, step| shared.borrow_mut().record(world, step)));
        let rounds = if self == Self::None {
            Rounds::default()
        } else {
            adversary::attack(self, &trial, excerpt, &mut execution)
        };
        let origin = (self, trial.clone());
        let actions = execution.run.actions().to_vec();
        let min_us = min_duration_us(&trial, &execution);
        let is_finite = CheckPlan::new(trial.variant, &trial.settings).is_finite;
        if is_finite {
            trial.play_finite(&mut execution, u64::MAX, &mut |_| {});
        }
        if !is_finite {
            while !execution.has_violation() && execution.play(min_us, CHECK_INTERVAL_STEPS) {}
        }
        // `finish` extends a run only in proportion to its length, and a large cluster takes longer to settle.
        let settling_us = liveness_timeout_us(trial.variant, &trial.settings) / 2;
        while !is_finite
            && !execution.has_violation()
            && trial.is_pending(&execution, &[])
            && execution.play(settling_us, CHECK_INTERVAL_STEPS)
        {}
        let until_us = min_us.max(execution.run.head().world.now_us());
        // Shrinking must be able to wait for a liveness property that a finite run has not met.
        let until_us = if is_finite { until_us.max(trial.until_us).max(settling_us) } else { until_us };
        let trial = Trial { faults: FaultPlan::Scheduled(actions), until_us, ..trial };
        let (trial, result) = if is_finite || execution.has_violation() {
            let result = trial.result(execution);
            (trial, result)
        } else {
            trial.finish(execution, &[])
        };
        // The earliest violation is the likeliest cause of the others.
        let first_step =
            |result: &&PropertyResult| result.verdict.step_and_time().map_or(u64::MAX, |(step, _)| step);
        let violation = result.violations().min_by_key(first_step).cloned();
        let is_undecided =
            result.hit_step_limit || result.properties.iter().any(|it| it.verdict.is_undecided());
        LevelRun {
            steps: result.steps,
            situations: observer.borrow().situations(self, is_finite),
            cost: result.cost,
            is_undecided,
            remarks: Remark::all(trial.lab, &result.run, &result.properties),
            violation: violation.map(|property| Violation { trial, result, property, origin, rounds }),
        }
    }
}

/// The result of one run at one level.
pub struct LevelRun {
    steps: u64,
    /// The situations that the run has reached and missed.
    pub situations: Situations,
    /// The messages and latencies of the run.
    pub cost: OperationCost,
    /// Whether a property could be neither confirmed nor refuted. Such a run has not passed.
    pub is_undecided: bool,
    /// The violated rules that go beyond the challenge.
    pub remarks: Vec<Remark>,
    /// The first violation, if any.
    pub violation: Option<Violation>,
}

/// A property that a run violated.
pub struct Violation {
    trial: Trial,
    result: TrialResult,
    property: PropertyResult,
    /// The level, and the trial before it got its faults.
    origin: (FaultLevel, Trial),
    rounds: Rounds,
}

impl Violation {
    /// Returns the id of the property.
    pub const fn property_id(&self) -> &'static str {
        self.property.id
    }

    /// Returns the run as it was found.
    pub fn unshrunk(&self) -> ShrunkRun {
        ShrunkRun::unshrunk(&self.result, &self.property)
    }

    /// Removes the faults that the violation does not need, but no servers.
    pub fn shrink(&self) -> ShrunkRun {
        let mut shrinking = Shrinking::new(self, &self.trial.settings);
        while shrinking.advance() {}
        shrinking.best().clone()
    }

    fn shrinker(&self) -> Shrinker {
        Shrinker::new(&self.trial, &self.result, &self.property)
    }
}

/// Describes how a shrunk run violates the property `id`.
pub fn describe_failure<'a>(
    lab: &Lab,
    id: &str,
    shrunk: &ShrunkRun,
    wording: impl Into<Wording<'a>>,
) -> String {
    match &shrunk.verdict {
        PropertyVerdict::Violated { evidence, .. } => lab.describe_evidence(id, evidence, wording),
        _ => shrunk.reason(wording).unwrap_or_default(),
    }
}

/// Returns the time until which a run continues even if every property is decided, in microseconds.
fn min_duration_us(trial: &Trial, execution: &RunningTrial) -> u64 {
    let last_fault = execution.run.actions().iter().rfind(|scheduled| !scheduled.action.is_benign());
    last_fault.map_or(trial.until_us, |last| last.time.at_us + RECOVERY_US)
}
