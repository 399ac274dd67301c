//! Measures a program's messages per operation and stable latency, under the conditions of its task's goals.

use faultscope_framework::analysis::check::{FaultPlan, RunningTrial, Trial};
use faultscope_framework::analysis::verdict::PropertyResult;
use faultscope_framework::run::session::Session;
use faultscope_lab::coding_task::{EfficiencyGoal, EfficiencyTest};
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::operation_cost::OperationCost;
use faultscope_lab::schema::{Settings, with_presets};
use faultscope_lab::{Lab, code_setting};
use faultscope_sim::{RunSpec, Step, StepKind};
use serde_json::{Value, json};

use super::remark::{Remark, describe_result};
use crate::strings;

/// A measurement in progress.
pub struct Measurement {
    test: &'static EfficiencyTest,
    trial: Trial,
    execution: RunningTrial,
    replies: Vec<Step>,
}

impl Measurement {
    /// Prepares to measure the session's program, or returns `None` if its task has no goals. The session's seed,
    /// actions and other settings are not used, so that a goal cannot be met under easier conditions.
    pub fn new(session: &Session) -> Option<Self> {
        let (lab, variant) = (session.lab(), session.variant());
        let task = variant.coding_task()?;
        let test = task.efficiency?;
        let schema = with_presets(with_presets(variant.settings(), task.maelstrom.presets), test.presets);
        let mut settings = Settings::defaults(&schema);
        settings.set(code_setting::KEY, session.settings().get(code_setting::KEY)?);
        let trial = Trial { lab, variant, settings, seed: 1, faults: FaultPlan::None, until_us: 0 };
        Some(Self { test, execution: RunningTrial::new(&trial), trial, replies: Vec::new() })
    }

    /// Simulates up to `max_steps` steps. Returns whether the run has ended.
    pub fn advance(&mut self, max_steps: u64) -> bool {
        let mut record =
            |step: &Step| self.replies.extend((step.kind == StepKind::Reply).then(|| step.clone()));
        self.trial.play_finite(&mut self.execution, max_steps, &mut record)
    }

    /// Returns the share of the requests that have ended, from 0 to 100.
    pub fn percent(&self) -> u64 {
        (100 * self.replies.len() as u64 / self.test.requests).min(100)
    }

    /// Returns the result. No goal is met before the run has ended.
    pub fn report(&self) -> EfficiencyReport {
        let latencies_ms = (self.test.stable_latencies_ms)(&self.replies);
        let properties = self.trial.evaluate_properties(&self.execution.run);
        let claimed = || properties.iter().filter(|it| it.is_claimed);
        let (violated, run) = (claimed().find(|it| it.is_violated()), self.trial.spec());
        EfficiencyReport {
            lab: self.trial.lab,
            test: self.test,
            remarks: Remark::all(self.trial.lab, &run, &properties),
            run,
            cost: self.execution.cost,
            latency_ms: latencies_ms.last().map(|&max| [latencies_ms[latencies_ms.len() / 2], max]),
            failure: violated.or_else(|| claimed().find(|it| it.verdict.is_undecided())).cloned(),
        }
    }
}

/// The result of a [`Measurement`].
pub struct EfficiencyReport {
    lab: &'static Lab,
    test: &'static EfficiencyTest,
    /// The run that was measured.
    pub run: RunSpec,
    cost: OperationCost,
    /// The median and maximum stable latency, if any update became stable.
    latency_ms: Option<[u64; 2]>,
    /// A property that the run violated or did not decide.
    failure: Option<PropertyResult>,
    remarks: Vec<Remark>,
}

impl EfficiencyReport {
    /// Returns whether the run is correct and meets all limits of some goal.
    pub fn has_passed(&self) -> bool {
        self.test.goals.iter().any(|goal| self.meets(goal))
    }

    fn meets(&self, goal: &EfficiencyGoal) -> bool {
        let is_fast = |[median, max]: [u64; 2]| median < goal.median_latency_ms && max < goal.max_latency_ms;
        self.failure.is_none()
            && self.cost.messages < goal.messages_per_operation * self.cost.operations
            && self.latency_ms.is_some_and(is_fast)
    }

    fn describe_failure(&self, lang: Lang) -> Option<String> {
        Some(describe_result(self.lab, &self.run, self.failure.as_ref()?, lang))
    }

    /// Returns a line each for the conditions, the result, every goal and every remark.
    pub fn describe(&self, lang: Lang) -> Vec<String> {
        let figures = |messages: String, [median, max]: [String; 2]| {
            fill!(strings::EFFICIENCY_FIGURES, lang, messages, median, max)
        };
        // Rounding down keeps the figure on the same side of each goal as the exact value.
        let tenths = 10 * self.cost.messages / self.cost.operations.max(1);
        let latency = self.latency_ms.map_or(["?"; 2].map(str::to_owned), |ms| ms.map(|it| it.to_string()));
        let measured = figures(format!("{}.{}", tenths / 10, tenths % 10), latency);
        let result = match self.describe_failure(lang) {
            Some(reason) => fill!(strings::EFFICIENCY_INVALID, lang, reason),
            None => fill!(strings::EFFICIENCY_MEASURED, lang, figures = measured),
        };
        let goals = self.test.goals.iter().map(|goal| {
            let below = |limit| format!("< {limit}");
            let latency = [goal.median_latency_ms, goal.max_latency_ms].map(below);
            let text = if self.meets(goal) { strings::EFFICIENCY_MET } else { strings::EFFICIENCY_MISSED };
            fill!(text, lang, goal = goal.id, figures = figures(below(goal.messages_per_operation), latency))
        });
        let remarks = self.remarks.iter().map(|remark| remark.describe(lang));
        [self.test.conditions.get(lang).to_owned(), result].into_iter().chain(goals).chain(remarks).collect()
    }

    /// Returns the report as `faultscope check --efficiency --json` prints it.
    pub fn to_json(&self) -> Value {
        let goals = self.test.goals.iter().map(|goal| {
            json!({
                "challenge": goal.id,
                "met": self.meets(goal),
                "messages_per_operation": goal.messages_per_operation,
                "median_stable_latency_ms": goal.median_latency_ms,
                "max_stable_latency_ms": goal.max_latency_ms,
            })
        });
        json!({
            "passed": self.has_passed(),
            "operations": self.cost.operations,
            "server_messages": self.cost.messages,
            "median_stable_latency_ms": self.latency_ms.map(|[median, _]| median),
            "max_stable_latency_ms": self.latency_ms.map(|[_, max]| max),
            "failure": self.describe_failure(Lang::En),
            "beyond_challenge": self.remarks.iter().map(|it| it.describe(Lang::En)).collect::<Value>(),
            "goals": goals.collect::<Value>(),
        })
    }
}
