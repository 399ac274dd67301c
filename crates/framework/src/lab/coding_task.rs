//! Coding tasks: variants whose servers run a program that the user writes.

use std::borrow::Cow;

use faultscope_core::{NodeId, Outcome};
use faultscope_sim::{Payload, Property, Run, Step, StepKind, World};
use serde_json::{Value, json};

use crate::lab::i18n::{Lang, LocalizedText};
use crate::lab::schema::{Preset, Setting, SettingValue, Settings, with_presets};
use crate::lab::units::{format_seconds, format_time};
use crate::lab::{Lab, Variant, code_setting};
use crate::strings;

/// The time within which a finite workload's final reads follow the last fault, in microseconds. It covers Maelstrom's
/// timeouts and its 10 s of quiet.
pub const FINAL_READS_US: u64 = 30_000_000;

/// A programming exercise: its statement, starter program and reference solution.
pub struct CodingTask {
    /// The lab that the task belongs to.
    pub lab: &'static Lab,
    /// The task description. Code is set off by backticks.
    pub statement: LocalizedText,
    /// The requests and their replies, one pair per line.
    pub messages: &'static str,
    /// A plausible program with a flaw.
    pub starter: &'static str,
    /// A program that passes every fault level.
    pub solution: &'static str,
    /// Returns whether the binary with this digest is loaded.
    pub has_binary: fn(&str) -> bool,
    /// Returns the handler call made in a step, given the world after that step. If there was none, returns a call
    /// whose error stopped its node, if any.
    pub handler_call: fn(&World, &Step, Lang) -> Option<HandlerCall>,
    /// Finds the steps that led to the failure of a property at a step. The property is in its state after that
    /// step.
    pub trace_failure: fn(&Run, &Property, u64, Lang) -> FailureTrace,
    /// Returns the words of a client's command for a request to a server. The time, in microseconds, selects the data
    /// that the workload uses then.
    pub probe: fn(NodeId, u64, Probe) -> Vec<String>,
    /// Whether a check makes two requests arrive at the same instant, so that the clock cannot tell them apart.
    pub needs_simultaneous_requests: bool,
    /// How the task is checked under Maelstrom's conventions.
    pub maelstrom: MaelstromTest,
    /// The task's efficiency goals, if it has any.
    pub efficiency: Option<&'static EfficiencyTest>,
}

/// What differs when a task follows Maelstrom's conventions.
pub struct MaelstromTest {
    /// Returns whether the settings select these conventions.
    pub is_selected: fn(&Settings) -> bool,
    /// The settings whose defaults differ.
    pub presets: &'static [Preset],
    /// Whether the original challenge has network partitions.
    pub has_partitions: bool,
    /// Whether the workload ends. A run is then over as soon as its liveness properties hold.
    pub is_finite: bool,
}

/// Returns the variant's test under Maelstrom's conventions, if `settings` select them.
pub(crate) fn maelstrom_test(variant: &dyn Variant, settings: &Settings) -> Option<&'static MaelstromTest> {
    Some(&variant.coding_task()?.maelstrom).filter(|test| (test.is_selected)(settings))
}

/// Returns the variant's settings, with the defaults of the conventions that `settings` select.
pub(crate) fn schema_for(variant: &dyn Variant, settings: &Settings) -> Vec<Setting> {
    with_presets(variant.settings(), maelstrom_test(variant, settings).map_or(&[], |test| test.presets))
}

/// The conditions under which a program's efficiency is measured, and its goals.
pub struct EfficiencyTest {
    /// The conditions, as a sentence.
    pub conditions: LocalizedText,
    /// The settings that differ from those of the task's [`MaelstromTest`], which they must select.
    pub presets: &'static [Preset],
    /// The number of requests in the run. At least 1.
    pub requests: u64,
    /// The goals, of which a program aims at one.
    pub goals: &'static [EfficiencyGoal],
    /// Given a run's reply steps, returns for each update the time until all reads saw it, in ascending order.
    pub stable_latencies_ms: fn(&[Step]) -> Vec<u64>,
}

/// Exclusive upper limits on a program's cost.
pub struct EfficiencyGoal {
    /// The challenge that sets the goal, such as `3d`.
    pub id: &'static str,
    /// The limit on messages between servers per request.
    pub messages_per_operation: u64,
    /// The limit on the median stable latency.
    pub median_latency_ms: u64,
    /// The limit on the maximum stable latency.
    pub max_latency_ms: u64,
}

/// A request that a check adds to the workload, so that it coincides with a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Probe {
    /// Changes the servers' data, if the task has any.
    Update,
    /// Reads what an update may have changed.
    Query,
}

impl CodingTask {
    /// Returns the program that `settings` select, or the starter if they select a binary.
    pub fn source(&self, settings: &Settings) -> Cow<'static, str> {
        match settings.get(code_setting::KEY) {
            Some(SettingValue::Code(code_setting::SOLUTION)) => self.solution.into(),
            Some(SettingValue::Code(value)) => {
                code_setting::decode(value).map_or(self.starter.into(), Cow::Owned)
            }
            _ => self.starter.into(),
        }
    }
}

/// One call of a program's handler.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HandlerCall {
    /// The node that ran the handler.
    pub node: NodeId,
    /// The handler's name, such as `onMessage`.
    pub handler: &'static str,
    /// The argument after `node` as JSON, or an empty string.
    pub argument: String,
    /// The lines that the handler logged.
    pub log: Vec<String>,
    /// The error that stopped the node, and its 1-based line if that is known.
    pub error: Option<(String, Option<u32>)>,
}

/// What led to the failure of a property.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FailureTrace {
    /// A clause that adds to the property's own message, such as the values that a read could have returned.
    pub detail: Option<String>,
    /// The steps that bear on the failure, in order.
    pub steps: Vec<TracedStep>,
}

/// A step that bears on a failure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TracedStep {
    /// The 1-based step number.
    pub number: u64,
    /// The virtual time in microseconds.
    pub at_us: u64,
    /// What happens in the step.
    pub text: String,
}

impl TracedStep {
    /// Returns the time, to the millisecond, and the text.
    pub fn label(&self) -> String {
        format!("{} {}", format_seconds(self.at_us / 1_000 * 1_000), self.text)
    }

    /// Returns an object with the keys `step`, `at_us` and `text`.
    pub fn to_json(&self) -> Value {
        json!({"step": self.number, "at_us": self.at_us, "text": self.text})
    }

    /// Reads the result of [`Self::to_json`]. Returns `None` if a key is missing.
    pub fn from_json(json: &Value) -> Option<Self> {
        let (number, at_us) = (json["step"].as_u64()?, json["at_us"].as_u64()?);
        Some(Self { number, at_us, text: json["text"].as_str()?.to_owned() })
    }
}

/// The messages and time that client operations took.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OperationCost {
    /// The number of operations that ended, whether or not they succeeded.
    pub operations: u64,
    /// The number of operations that succeeded.
    pub successes: u64,
    /// The number of messages between servers.
    pub messages: u64,
    /// The sum of the successful operations' latencies, in microseconds.
    pub total_latency_us: u64,
    /// The highest latency of a successful operation, in microseconds.
    pub max_latency_us: u64,
}

impl OperationCost {
    /// Counts a step's messages and reply.
    pub fn record(&mut self, step: &Step) {
        if step.node.is_some_and(|node| !node.is_client()) {
            self.messages += step.sent.iter().filter(|sent| !sent.to.is_client()).count() as u64;
        }
        if step.kind != StepKind::Reply {
            return;
        }
        self.operations += 1;
        if step.body.as_ref().and_then(Payload::outcome) == Some(Outcome::Ok) {
            let latency_us = step.at_us - step.called_us.unwrap_or(step.at_us);
            self.successes += 1;
            self.total_latency_us += latency_us;
            self.max_latency_us = self.max_latency_us.max(latency_us);
        }
    }

    /// Adds the cost of another run.
    pub fn merge(&mut self, other: &Self) {
        self.operations += other.operations;
        self.successes += other.successes;
        self.messages += other.messages;
        self.total_latency_us += other.total_latency_us;
        self.max_latency_us = self.max_latency_us.max(other.max_latency_us);
    }

    /// Returns the mean latency of successful operations in microseconds, if there are any.
    pub fn mean_latency_us(&self) -> Option<u64> {
        self.total_latency_us.checked_div(self.successes)
    }

    /// Formats the messages per operation and the latency, or returns `None` if no operation has succeeded.
    pub fn describe(&self, lang: Lang) -> Option<[String; 2]> {
        let round = |us: u64| format_time((us + 500) / 1_000 * 1_000);
        let (mean, max) = (round(self.mean_latency_us()?), round(self.max_latency_us));
        let tenths = (10 * self.messages + self.operations / 2) / self.operations;
        Some([
            strings::COST_MESSAGES.fill(lang, &[("count", &format!("{}.{}", tenths / 10, tenths % 10))]),
            strings::COST_LATENCY.fill(lang, &[("mean", &mean), ("max", &max)]),
        ])
    }
}
