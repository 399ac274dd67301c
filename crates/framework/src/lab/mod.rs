//! The interface that labs implement: the [`model::LabModel`] trait and the metadata in [`Lab`].

pub mod appearance;
pub mod cli_tool;
pub mod code_setting;
pub mod coding_task;
pub mod config_builder;
pub mod control;
pub mod diagram;
pub mod experiment;
pub mod i18n;
pub mod impact;
pub mod linearizability;
pub mod metric;
pub mod model;
pub mod on_call_console;
pub mod open_error;
pub mod request_liveness;
pub mod schema;
pub mod text_setting;
pub mod units;

use std::sync::Arc;

use faultscope_core::{NodeId, Protocol};
use faultscope_sim::{
    Evidence, Factory, FaultKind, InFlightMessage, Node, NodeSpec, Payload, Property, Recorder, SimState,
    Step, TypedFactory, World,
};
use serde_json::{Map, Value};

use self::coding_task::CodingTask;
use self::experiment::{Experiment, ProductPreset};
use self::on_call_console::OnCallConsole;
use self::request_liveness::StallReason;
use crate::lab::appearance::{LegendSymbol, NodeAppearance};
use crate::lab::cli_tool::Tool;
use crate::lab::control::Control;
use crate::lab::diagram::{Diagram, MessageStyle};
use crate::lab::i18n::{Lang, LocalizedText, fill};
use crate::lab::metric::{MetricSpec, ModelScope, SourcedClaim};
use crate::lab::schema::{CommandSchema, Setting, Settings};
use crate::strings;

/// A group of related labs. Families are declared in home page order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LabFamily {
    /// Consensus.
    Consensus,
    /// Coordination and mutual exclusion.
    Coordination,
    /// Atomic commit and transactions.
    Transactions,
    /// Data placement.
    Placement,
    /// Replication.
    Replication,
    /// Failure detection.
    FailureDetection,
    /// Fault-tolerant computation.
    Computation,
    /// Recovery after failures.
    Recovery,
}

impl LabFamily {
    /// Returns the family's title and the question that its labs address.
    pub const fn title_and_question(self) -> (LocalizedText, LocalizedText) {
        match self {
            Self::Consensus => (strings::FAMILY_AGREE, strings::FAMILY_AGREE_QUESTION),
            Self::Coordination => (strings::FAMILY_COORDINATE, strings::FAMILY_COORDINATE_QUESTION),
            Self::Transactions => (strings::FAMILY_COMMIT, strings::FAMILY_COMMIT_QUESTION),
            Self::Placement => (strings::FAMILY_PLACE, strings::FAMILY_PLACE_QUESTION),
            Self::Replication => (strings::FAMILY_REPLICATE, strings::FAMILY_REPLICATE_QUESTION),
            Self::FailureDetection => (strings::FAMILY_DETECT, strings::FAMILY_DETECT_QUESTION),
            Self::Computation => (strings::FAMILY_COMPUTE, strings::FAMILY_COMPUTE_QUESTION),
            Self::Recovery => (strings::FAMILY_RECOVER, strings::FAMILY_RECOVER_QUESTION),
        }
    }
}

/// One topic, with its correct and naive variants.
pub struct Lab {
    /// The id used in links, such as `raft`.
    pub id: &'static str,
    /// The family under which the lab is listed.
    pub family: LabFamily,
    /// The display name.
    pub title: LocalizedText,
    /// A one-sentence summary.
    pub sentence: LocalizedText,
    /// The problem that the protocol solves, explained for a newcomer.
    pub problem: LocalizedText,
    /// The failure scenario, phrased to follow "Broken by".
    pub broken_by: LocalizedText,
    /// The variants. The first is the default.
    pub variants: &'static [&'static dyn Variant],
    /// Strings for every property that any variant checks.
    pub properties: &'static [PropertyStrings],
    /// The protocol rules that notes refer to.
    pub rules: &'static [Rule],
    /// The display style of each message type.
    pub kinds: &'static [MessageKind],
    /// Legend entries, in the order a newcomer encounters them.
    pub legend: &'static [(LegendSymbol, LocalizedText)],
    /// Technical terms used in the lessons.
    pub terms: &'static [GlossaryEntry],
    /// Timer labels, keyed by `Timer::name`.
    pub timers: &'static [(&'static str, LocalizedText)],
    /// Pairs of a state field's trace key and its display label, spelled as in the paper.
    pub spelling: &'static [(&'static str, &'static str)],
    /// The lesson files, starting with the core path.
    pub lessons: &'static [LessonSource],
    /// Redirects for merged lessons, as `(old id, current id)`.
    pub lesson_redirects: &'static [(&'static str, &'static str)],
    /// Lessons whose id changed, as `(old id, current id)`. Unlike a merged lesson, a renamed one keeps its steps,
    /// so old links and saved progress still apply to it.
    pub renamed_lessons: &'static [(&'static str, &'static str)],
    /// Lab-specific command-line tools.
    pub tools: &'static [Tool],
    /// Experiments that reproduce published figures and formulas.
    pub experiments: &'static [&'static Experiment],
    /// Presets that model real products.
    pub products: &'static [ProductPreset],
    /// The scope and limits of the model. `None` for example labs.
    pub scope: Option<ModelScope>,
    /// Statements about real systems and papers, each with a source and a demonstration.
    pub claims: &'static [SourcedClaim],
    /// Key metrics that operators monitor in the real system.
    pub metrics: &'static [MetricSpec],
    /// Lowercase search keywords that the lab's own texts do not contain.
    pub keywords: &'static str,
    /// The shortest known counterexample for each rule that can be disabled. See
    /// [`crate::analysis::ablation`].
    pub rule_counterexamples: &'static str,
    /// The run spec of the home page preview, such as `raft:basic;r1;s4`.
    pub preview_spec: &'static str,
    /// The run spec, without actions, of the small scenario that the home page opens. Its settings are explicit,
    /// so that it can change without affecting defaults or old links.
    pub opening: &'static str,
}

/// The minimum fault-free time before a liveness property counts as unmet, in microseconds.
pub const MIN_SETTLE_TIME_US: u64 = 3_000_000;

/// Creates the properties checked in a run: the variant's own, plus request liveness.
pub fn properties(variant: &dyn Variant, settings: &Settings) -> Vec<Property> {
    variant.properties(settings).into_iter().chain(request_liveness::property(variant, settings)).collect()
}

/// Returns the fault-free time after which a liveness property counts as unmet, in microseconds.
pub fn liveness_timeout_us(variant: &dyn Variant, settings: &Settings) -> u64 {
    variant.settle_time_us(settings).max(MIN_SETTLE_TIME_US)
}

impl Lab {
    /// Looks up a variant by id.
    pub fn variant(&self, id: &str) -> Option<&'static dyn Variant> {
        self.variants.iter().copied().find(|variant| variant.info().id == id)
    }

    /// Looks up a lesson by id, following a redirect if it was renamed or merged into another.
    pub fn lesson(&self, id: &str) -> Option<&'static LessonSource> {
        let id = self.current_lesson_id(id);
        let id = self.lesson_redirects.iter().find(|(old, _)| *old == id).map_or(id, |(_, new)| new);
        self.lessons.iter().find(|lesson| lesson.id == id)
    }

    /// Returns the current id of a renamed lesson, and any other id unchanged.
    pub fn current_lesson_id<'a>(&self, id: &'a str) -> &'a str {
        self.renamed_lessons.iter().find(|(old, _)| *old == id).map_or(id, |(_, new)| new)
    }

    /// Looks up a property's strings by id.
    pub fn property(&self, id: &str) -> Option<&'static PropertyStrings> {
        self.properties.iter().chain([&request_liveness::STRINGS]).find(|strings| strings.id == id)
    }

    /// Describes the evidence recorded when a property was violated or witnessed.
    pub fn describe_evidence(&self, id: &str, evidence: &Evidence, lang: Lang) -> String {
        let values: Vec<(&str, &str)> = evidence.iter().map(|(key, value)| (*key, value.as_str())).collect();
        self.property(id).map(|strings| fill(strings.finding.get(lang), &values)).unwrap_or_default()
    }

    /// Looks up a rule by id.
    pub fn rule(&self, id: &str) -> Option<&'static Rule> {
        self.rules.iter().find(|rule| rule.id == id)
    }

    /// Looks up a message type's display style by name.
    pub fn message_kind(&self, name: &str) -> Option<&'static MessageKind> {
        self.kinds.iter().find(|kind| kind.name == name)
    }

    /// Returns a timer's label, falling back to its protocol name.
    pub fn timer_label(&self, name: &'static str, lang: Lang) -> &'static str {
        self.timers.iter().find(|(known, _)| *known == name).map_or(name, |(_, label)| label.get(lang))
    }

    /// Returns a state field's display label, falling back to its key.
    pub fn field_label<'a>(&self, key: &'a str) -> &'a str
    where
        'static: 'a,
    {
        self.spelling.iter().find(|(known, _)| *known == key).map_or(key, |(_, label)| label)
    }
}

/// The display strings of a property.
#[derive(Clone, Copy, Debug)]
pub struct PropertyStrings {
    /// The id of the corresponding [`Property`].
    pub id: &'static str,
    /// The display name.
    pub title: LocalizedText,
    /// A one-sentence statement of the property.
    pub sentence: LocalizedText,
    /// A template that describes a violation or witness, with placeholders for the evidence.
    pub finding: LocalizedText,
}

/// A protocol rule, paraphrased from its source.
#[derive(Clone, Copy, Debug)]
pub struct Rule {
    /// The id by which notes refer to the rule.
    pub id: &'static str,
    /// A statement of the rule.
    pub sentence: LocalizedText,
    /// The paper and section that define the rule.
    pub source: &'static str,
}

/// The display style of a message type.
#[derive(Clone, Copy, Debug)]
pub struct MessageKind {
    /// The message's name in the protocol.
    pub name: &'static str,
    /// An abbreviation for narrow layouts.
    pub short: &'static str,
    /// The colour index: 1 to 4 are discs, 5 to 8 diamonds. A response shares its request's colour.
    pub ink: u8,
}

/// A technical term that lessons can explain and highlight.
#[derive(Clone, Copy, Debug)]
pub struct GlossaryEntry {
    /// The term's spellings in all languages. Latin-script forms are lowercase and match whole words.
    pub forms: &'static [&'static str],
    /// A one-sentence definition.
    pub sentence: LocalizedText,
    /// The symbol that represents the term in the diagram.
    pub sign: Option<LegendSymbol>,
}

impl GlossaryEntry {
    /// Creates an entry from its spellings, symbol and definition.
    pub const fn new(
        forms: &'static [&'static str],
        sign: Option<LegendSymbol>,
        sentence: LocalizedText,
    ) -> Self {
        Self { forms, sentence, sign }
    }

    /// Returns the first form in `lang`, falling back to the first form in any language.
    pub fn name(&self, lang: Lang) -> &'static str {
        let is_in_lang = |form: &&&str| form.is_ascii() == (lang == Lang::En);
        self.forms.iter().find(is_in_lang).or(self.forms.first()).copied().unwrap_or_default()
    }
}

/// A lesson file.
#[derive(Clone, Copy, Debug)]
pub struct LessonSource {
    /// The lesson's id within its lab.
    pub id: &'static str,
    /// The display name.
    pub title: LocalizedText,
    /// Whether the lesson is on the lab's core path, rather than under *More*.
    pub is_core: bool,
    /// The file's contents. Empty in the web build, which fetches lessons per lab as JSON.
    pub text: &'static str,
}

/// Returns `text` in native builds, and an empty string in the web build, which fetches lessons on demand.
pub const fn embedded(text: &'static str) -> &'static str {
    if cfg!(target_arch = "wasm32") { "" } else { text }
}

/// Whether a variant is correct or deliberately flawed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Correctness {
    /// Satisfies its claimed properties under its assumptions.
    Correct,
    /// Deliberately flawed.
    Naive {
        /// A one-sentence description of the flaw.
        flaw: LocalizedText,
        /// A run spec that violates at least one claimed property within ten seconds of its last action.
        broken_by: &'static str,
    },
}

/// A variant's description, assumptions and claimed properties.
#[derive(Clone, Copy, Debug)]
pub struct VariantInfo {
    /// The id used in links, such as `basic`.
    pub id: &'static str,
    /// The display name.
    pub title: LocalizedText,
    /// A one-sentence summary.
    pub sentence: LocalizedText,
    /// Whether the variant is correct or naive.
    pub correctness: Correctness,
    /// The fault model.
    pub assumptions: Assumptions,
    /// The ids of the properties claimed under these assumptions. For a naive variant, the properties that it
    /// appears to have and that the tests violate.
    pub claims: &'static [&'static str],
    /// Pseudocode paraphrased from a tutorial. Empty if the variant is not based on one.
    pub code: &'static [CodeLine],
}

/// One line of a variant's pseudocode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CodeLine {
    /// The indentation level, from 0.
    pub depth: u8,
    /// The code, without indentation.
    pub text: &'static str,
    /// Whether this line contains the flaw.
    pub is_wrong: bool,
    /// The names of the notes and sent messages that show a step executed this line.
    pub steps: &'static [&'static str],
}

impl CodeLine {
    /// Returns whether `step` executed this line.
    pub fn is_executed_by(&self, step: &Step) -> bool {
        let sent = step.sent.iter().map(|sent| &sent.body);
        let mut names = step.notes.iter().chain(sent).map(Payload::name);
        names.any(|name| self.steps.contains(&name))
    }
}

/// A variant's strings, generated from the lab's `.i18n` file.
#[derive(Clone, Copy, Debug)]
pub struct VariantStrings {
    /// The id used in links, such as `basic`.
    pub id: &'static str,
    /// The display name.
    pub title: LocalizedText,
    /// A one-sentence summary.
    pub sentence: LocalizedText,
    /// The flaw, if the variant is naive.
    pub flaw: Option<LocalizedText>,
    /// Pseudocode paraphrased from a tutorial.
    pub code: &'static [CodeLine],
}

impl VariantStrings {
    /// Builds the description of a correct variant.
    ///
    /// # Panics
    /// At compile time, if the strings declare a flaw.
    pub const fn correct(self, assumptions: Assumptions, claims: &'static [&'static str]) -> VariantInfo {
        assert!(self.flaw.is_none(), "a correct variant must not declare a flaw");
        let Self { id, title, sentence, code, .. } = self;
        VariantInfo { id, title, sentence, correctness: Correctness::Correct, assumptions, claims, code }
    }

    /// Builds the description of a naive variant.
    ///
    /// # Panics
    /// At compile time, if the strings declare no flaw.
    pub const fn naive(
        self,
        broken_by: &'static str,
        assumptions: Assumptions,
        claims: &'static [&'static str],
    ) -> VariantInfo {
        let Self { id, title, sentence, flaw: Some(flaw), code } = self else {
            panic!("a naive variant must declare a flaw");
        };
        VariantInfo {
            id,
            title,
            sentence,
            correctness: Correctness::Naive { flaw, broken_by },
            assumptions,
            claims,
            code,
        }
    }
}

/// A variant's fault model. Random faults stay within it.
#[derive(Clone, Copy, Debug)]
pub struct Assumptions {
    /// The tolerated faults. Tests require each kind to be injected, so [`FaultKind::Crash`] requires that at
    /// least one server may be down.
    pub faults: &'static [FaultKind],
    /// The percentage of servers that may be down at once. The resulting count is rounded down.
    pub max_down_percent: u8,
    /// Further assumptions, in prose.
    pub other: &'static [LocalizedText],
}

/// A constraint on a variant's settings, such as a timeout that must exceed a round trip.
#[derive(Clone, Copy, Debug)]
pub struct SettingConstraint {
    /// A statement of the constraint.
    pub description: LocalizedText,
    /// Tests whether the given settings satisfy the constraint.
    pub holds: fn(&Settings) -> bool,
}

/// A constraint on a command that acts as a fault, such as removing more servers than a key has replicas.
#[derive(Clone, Copy, Debug)]
pub struct CommandConstraint {
    /// The command's name in run specs.
    pub command: &'static str,
    /// A statement of the constraint.
    pub description: LocalizedText,
    /// Tests whether the settings allow the uses of the command so far. Each use is given as its first
    /// argument, or as an empty string if it has none. Not called before the first use.
    pub holds: fn(&Settings, &[&str]) -> bool,
}

/// A fault that a lab models as a command, such as a hung process. Random faults include it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LabFault {
    /// The command, written as in a link without its node: `answer.never`.
    pub command: String,
    /// The command that ends the fault, or `None` if the protocol must recover by itself.
    pub repair: Option<&'static str>,
}

impl LabFault {
    /// Creates a fault that lasts until the command `repair`.
    pub fn temporary(command: &str, repair: &'static str) -> Self {
        Self { command: command.to_owned(), repair: Some(repair) }
    }

    /// Creates a fault that no command repairs.
    pub fn unrepaired(command: impl Into<String>) -> Self {
        Self { command: command.into(), repair: None }
    }
}

/// A node's share of a quantity that only moves between nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ConservedQuantity {
    /// The amount that the node currently holds.
    pub balance: u64,
    /// `(peer, total sent, total received)` for each other node.
    pub transfers: Vec<(NodeId, u64, u64)>,
}

/// The nodes and node factory from which a variant's world is built.
pub struct ClusterSpec<F: ?Sized = dyn Factory> {
    /// The nodes: servers first, then clients, each in numeric order. All servers know each other.
    pub nodes: Vec<NodeSpec>,
    /// The maximum number of servers, including those that join later (with role 0).
    pub max_servers: usize,
    /// The factory that creates nodes and parses commands.
    pub factory: Arc<F>,
    /// The delay before an unforced write becomes durable, in microseconds.
    pub writeback_delay_us: u64,
}

impl<P: Protocol> ClusterSpec<TypedFactory<P>> {
    /// Creates a cluster of `(count, role)` server groups followed by clients, all running one protocol. No
    /// server can join, and unforced writes become durable after 50 ms.
    pub fn new(servers: &[(u16, u8)], clients: u16, factory: TypedFactory<P>) -> Self {
        let roles = servers.iter().flat_map(|&(count, role)| (0..count).map(move |_| role));
        let mut node_configs: Vec<NodeSpec> = (1..)
            .zip(roles)
            .map(|(number, role)| NodeSpec { id: NodeId::server(number), role, zone: 0 })
            .collect();
        let max_servers = node_configs.len();
        node_configs.extend((1..=clients).map(|number| NodeSpec {
            id: NodeId::client(number),
            role: 0,
            zone: 0,
        }));
        Self { nodes: node_configs, max_servers, factory: Arc::new(factory), writeback_delay_us: 50_000 }
    }
}

/// Merges the fields of JSON objects in order, for [`Variant::state`]. Other JSON values are ignored.
pub fn merge_fields<const N: usize>(objects: [Value; N]) -> Map<String, Value> {
    let mut fields = Map::new();
    for object in objects {
        match object {
            Value::Object(first) if fields.is_empty() => fields = first,
            Value::Object(more) => fields.extend(more),
            _ => {}
        }
    }
    fields
}

/// One implementation of a lab's topic: its state machine, settings, appearance and properties. Variants of a
/// lab may run different protocols.
///
/// This is the type-erased interface that the framework calls. Labs implement [`model::LabModel`].
pub trait Variant: Sync {
    /// Returns the variant's description, assumptions and claims.
    fn info(&self) -> &'static VariantInfo;

    /// Returns the variant's own settings, followed by [`crate::lab::schema::engine_settings`].
    fn settings(&self) -> Vec<Setting>;

    /// Returns the commands that clients or the user can issue.
    fn commands(&self) -> &'static [CommandSchema];

    /// Returns the cluster to simulate under `settings`.
    fn cluster_spec(&self, settings: &Settings) -> ClusterSpec;

    /// Creates the properties to check, each in its initial state.
    fn properties(&self, settings: &Settings) -> Vec<Property>;

    /// Returns groups of interchangeable nodes for symmetry reduction. The search visits only one of the
    /// states that differ by a permutation within a group. A group is sound if:
    ///
    /// - the protocol treats its nodes alike: none is distinguished, none wins by id, and nothing depends on
    ///   the order in which a step sends messages;
    /// - the properties treat them alike;
    /// - states, messages and commands serialise a node as a bare [`NodeId`] value or key, never within a
    ///   longer string or as a number, and omit nothing that affects future behaviour;
    /// - order is irrelevant in any list, set or tuple that contains only nodes.
    ///
    /// The reduction is off while clients have workload left, because a generated command may name a node.
    /// `crates/labs/tests/search/symmetry.rs` checks soundness by replaying random paths with permuted ids.
    fn symmetry(&self, settings: &Settings) -> Vec<Vec<NodeId>>;

    /// Returns the time that a healed world may need to satisfy its liveness properties, in microseconds.
    /// Values below [`MIN_SETTLE_TIME_US`] are raised to it.
    fn settle_time_us(&self, settings: &Settings) -> u64;

    /// Returns the time for which a restarted server still counts as down in the variant's assumptions, because it
    /// has yet to recover data from its peers, in microseconds.
    fn recovery_time_us(&self, settings: &Settings) -> u64;

    /// Returns the constraints assumed of the settings. Violations are reported alongside a run's verdicts.
    fn setting_constraints(&self) -> &'static [SettingConstraint];

    /// Returns the constraints assumed of the commands. Violations are reported alongside a run's verdicts.
    fn command_constraints(&self) -> &'static [CommandConstraint];

    /// Returns the lab's own faults that can hit a running node in its current state. They must not depend on
    /// whether the variant is correct. The web build, which does not inject them, returns none.
    fn lab_faults(&self, node: &Node, settings: &Settings) -> Vec<LabFault>;

    /// Returns the key of the setting, if any, whose current value overrides the setting `key`.
    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str>;

    /// Creates the meter for lab-specific impact figures, such as writes lost, if the lab has any.
    fn impact_meter(&self) -> Option<Box<dyn impact::ImpactMeter>>;

    /// Returns a protocol-specific reason why requests are stalled, such as a leader without a majority or a
    /// crashed lock holder.
    ///
    /// Called when a request is overdue or its node has crashed. The framework itself detects paused and
    /// partitioned nodes.
    fn stall_reason(&self, world: &World, settings: &Settings) -> Option<StallReason>;

    /// Returns the coding task, if the variant's servers run a user's program.
    fn coding_task(&self) -> Option<&'static CodingTask>;

    /// Returns whether the variant claims the property `id`. Every variant claims request liveness.
    fn claims(&self, id: &str) -> bool {
        id == request_liveness::STRINGS.id || self.info().claims.contains(&id)
    }

    /// Returns the length of a newly opened run, in microseconds.
    fn initial_duration_us(&self) -> u64 {
        2_000_000
    }

    /// Returns a node's state for traces and the inspector, or its durable state, if any, while it is down.
    ///
    /// The result must not contain floats or the keys `step`, `at_us`, `node`, `event` and `status`, and may
    /// change only through the node's own steps.
    fn state(&self, node: &Node) -> Map<String, Value>;

    /// Returns a part of [`Variant::state`] that includes the field `key`, if the node has it.
    fn partial_state(&self, node: &Node, key: &str) -> Map<String, Value>;

    /// Returns a short label for a message, such as `AppendEntries T2`. `verbose` allows the unabbreviated
    /// name.
    fn describe_message(&self, body: &Payload, verbose: bool) -> String;

    /// Describes a note as a sentence without its subject, such as `votes for n3 in term 2`.
    fn describe_note(&self, note: &Payload, lang: Lang) -> String;

    /// Describes a command or reply, such as `x ← 3` or `ok`.
    fn describe_command(&self, body: &Payload, lang: Lang) -> String;

    /// Returns a node's share of a conserved quantity, such as money, so that it can be summed over a cut.
    /// Returns `None` if the node or lab has no such quantity.
    fn conserved_quantity(&self, node: &Node) -> Option<ConservedQuantity>;

    /// Returns the on-call console, built from the data that one node has received, if the lab has one.
    fn console(&self, world: &World, lang: Lang) -> Option<OnCallConsole>;

    /// Returns a node's name, such as "Bank A", or an empty string if it is known only by its id. The name must
    /// not change during a run, even while the node is down. A name that several nodes share, such as "Client",
    /// is followed by the id in text.
    fn node_name(&self, world: &World, node: &Node, lang: Lang) -> String;

    /// Returns a summary of a node's state.
    fn appearance(&self, world: &World, node: &Node, lang: Lang) -> NodeAppearance;

    /// Creates the recorder of the history that the diagram needs, if any.
    fn recorder(&self) -> Option<Box<dyn Recorder>>;

    /// Draws every node and the lab's data. The renderer adds messages and partitions.
    fn draw(&self, state: &SimState, diagram: &mut Diagram<'_>);

    /// Returns the presentation of a message in flight.
    fn message_style(&self, world: &World, message: &InFlightMessage, lang: Lang) -> MessageStyle;

    /// Returns the two to four direct controls. Their number and kinds must not change during a run.
    fn controls(&self, world: &World, settings: &Settings) -> Vec<Control>;

    /// Returns the term, ballot or view that tints the timeline, or 0 before the first.
    fn timeline_epoch(&self, world: &World) -> u64;

    /// Returns whether `step` may have changed [`Variant::timeline_epoch`].
    fn may_change_epoch(&self, step: &Step) -> bool;

    /// Returns the label of an epoch, such as `T3`.
    fn epoch_label(&self, epoch: u64) -> String;
}
