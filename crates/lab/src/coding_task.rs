//! Coding tasks: variants whose servers run a program that the user writes.
//!
//! Only the modules that are about users' programs should test for a coding task. Other code asks what it needs to know: the
//! variant's [traits](super::VariantTraits), its [step cost](Variant::step_cost), or the methods of `dyn Variant` below.

use std::borrow::Cow;

use faultscope_core::NodeId;
use faultscope_sim::{Property, PropertyId, Run, Step, World};

use crate::failure_trace::FailureTrace;
use crate::i18n::{Lang, LocalizedText, Wording};
use crate::schema::{Preset, SettingValue, Settings};
use crate::{Lab, Variant, code_setting};

/// The time within which a finite workload's final reads follow the last fault, in microseconds. It covers Maelstrom's
/// timeouts and its 10 s of quiet.
const FINAL_READS_US: u64 = 30_000_000;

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
    /// Returns whether the settings select a program that speaks Maelstrom's protocol, rather than one with handlers.
    pub uses_stdio: fn(&Settings) -> bool,
    /// Returns the handler call made in a step, given the world after that step. If there was none, returns a call
    /// whose error stopped its node, if any.
    pub handler_call: fn(&World, &Step, Lang) -> Option<HandlerCall>,
    /// Finds the steps that led to the failure of a property at a step. The property is in its state after that
    /// step.
    pub trace_failure: fn(&Run, &Property, u64, Wording<'_>) -> FailureTrace,
    /// Returns the words of a client's command for a request that a check adds to the workload.
    pub probe: fn(Probe, &Settings) -> Vec<String>,
    /// What a check varies from run to run.
    pub search: SearchSpace,
    /// Returns whether the settings ask a program to survive crashes, unless they select Maelstrom's conventions.
    pub requires_crashes: fn(&Settings) -> bool,
    /// The tool that builds a compiled program, if `go build` does not suffice.
    pub builder: Option<&'static Builder>,
    /// How the task is checked under Maelstrom's conventions.
    pub maelstrom: MaelstromTest,
    /// The task's efficiency goals, if it has any.
    pub efficiency: Option<&'static EfficiencyTest>,
}

/// A Go program that compiles someone's solution together with an adapter. The site offers it as a download.
pub struct Builder {
    /// The heading under which the page offers it.
    pub title: LocalizedText,
    /// What it takes, in a few sentences.
    pub description: LocalizedText,
    /// The name of its file in the site.
    pub file_name: &'static str,
    /// The command that runs it.
    pub command: &'static str,
    /// The equivalent command of the CLI, for a page that cannot offer the file.
    pub tool_command: &'static str,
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
    /// The properties that are checked although Maelstrom accepts their violation. The variant does not claim them.
    pub stricter: &'static [PropertyId],
}

/// Returns the variant's test under Maelstrom's conventions, if `settings` select them.
pub fn maelstrom_test(variant: &dyn Variant, settings: &Settings) -> Option<&'static MaelstromTest> {
    Some(&variant.coding_task()?.maelstrom).filter(|test| (test.is_selected)(settings))
}

impl dyn Variant + '_ {
    /// See [`CodingTask::uses_stdio`]. Returns `false` if the variant has no task.
    pub fn uses_stdio(&self, settings: &Settings) -> bool {
        self.coding_task().is_some_and(|task| (task.uses_stdio)(settings))
    }

    /// Returns the defaults that `settings` select in place of the variant's own.
    pub fn selected_presets(&self, settings: &Settings) -> Vec<Preset> {
        maelstrom_test(self, settings)
            .map_or_else(|| self.setup_presets(settings), |test| test.presets.to_vec())
    }

    /// Returns the time within which the final reads follow the last fault, in microseconds, if the workload ends.
    pub fn final_reads_us(&self, settings: &Settings) -> Option<u64> {
        maelstrom_test(self, settings)?.is_finite.then_some(FINAL_READS_US)
    }

    /// Returns the digest of the [file that a run needs](Settings::needs_file), unless it is loaded.
    pub fn missing_file(&self, settings: &Settings) -> Option<&'static str> {
        let task = self.coding_task()?;
        settings.binary_digest().filter(|digest| !(task.has_binary)(digest))
    }
}

impl Settings {
    /// Returns the digest of the user's binary, if the servers run one.
    pub fn binary_digest(&self) -> Option<&'static str> {
        match self.get(code_setting::KEY)? {
            SettingValue::Code(value) => code_setting::binary_digest(value),
            _ => None,
        }
    }

    /// Returns whether a run needs a file that its link only names.
    pub fn needs_file(&self) -> bool {
        self.binary_digest().is_some()
    }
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

/// What a check varies from run to run. Consecutive seeds cycle through each list, which may be empty.
pub struct SearchSpace {
    /// The numbers of servers.
    pub sizes: &'static [Preset],
    /// The workloads of runs with faults.
    pub workloads: &'static [Workload],
    /// Whether each [item](Probe::item) is data that the workload does not read, so that the check must.
    pub has_keys: bool,
    /// Whether requests succeed even before the first leader is elected.
    pub is_election: bool,
    /// Whether a check makes two requests arrive at the same instant, so that the clock cannot tell them apart.
    pub needs_simultaneous_requests: bool,
    /// The shortest round trip that a check reckons with, in microseconds. It bounds the number of actions, and must
    /// allow for programs that act only when a timer expires.
    pub min_round_trip_us: u64,
    /// If servers report their roles, returns the change that a step reports. A check then need not guess the leader
    /// from the messages, and can time its faults by the steps of an election.
    pub role_change: Option<fn(&Step) -> Option<RoleChange>>,
    /// Returns whether the settings ask servers to take snapshots, and to report those that they load.
    pub needs_snapshots: fn(&Settings) -> bool,
    /// Returns whether a step has such a report.
    pub loads_snapshot: fn(&Step) -> bool,
    /// Whether servers other than the leader may refuse requests.
    pub only_leader_serves: bool,
}

/// A server's step towards leadership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RoleChange {
    /// It asks for votes.
    Campaign,
    /// It has become the leader.
    Takeover,
}

/// How the clients behave in a run of a check.
#[derive(Clone, Copy)]
pub struct Workload {
    /// The settings that differ from the task's own.
    pub presets: &'static [Preset],
    /// The duration of the run relative to the default. A lighter workload affords a longer run.
    pub duration_percent: u64,
}

/// A request that a check adds to the workload, so that it coincides with a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Probe {
    /// The recipient.
    pub server: NodeId,
    /// What the request does.
    pub kind: ProbeKind,
    /// The 0-based number of the data that it concerns, such as a key.
    pub item: u64,
    /// The number of earlier requests that may have changed that data.
    pub version: u64,
    /// A random choice, for a task that has two requests of this kind.
    pub is_alternative: bool,
}

/// What a [`Probe`] does. A task without such a request uses the most similar one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProbeKind {
    /// Changes the servers' data.
    Update,
    /// Reads what an update may have changed.
    Query,
    /// Changes the data depending on what it is, as a compare-and-set does.
    Conditional,
}

impl ProbeKind {
    /// Every kind.
    pub const ALL: [Self; 3] = [Self::Update, Self::Query, Self::Conditional];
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
