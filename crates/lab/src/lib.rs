//! The interface that labs implement: the traits in [`model`] and [`view`], and the metadata in [`Lab`].
//!
//! It also has what labs are built from: settings, shared monitors, and the widgets of [`diagram`]. Sessions, analyses and
//! exports are in `faultscope_framework`, so that a change to them recompiles no lab.

// Generated code names this crate by the same path here as in its dependents.
extern crate self as faultscope_lab;

pub mod appearance;
pub mod cli_tool;
pub mod code_setting;
pub mod coding_task;
pub mod config_builder;
pub mod control;
pub mod cursor;
pub mod diagram;
pub mod experiment;
pub mod failure_trace;
pub mod fidelity;
pub mod fields;
pub mod i18n;
pub mod impact;
pub mod interaction;
pub mod linearizability;
pub mod model;
pub mod names;
pub mod obligation;
pub mod on_call_console;
pub mod open_error;
pub mod operation_cost;
pub mod prelude;
pub mod random_stream;
pub mod request_liveness;
pub mod schema;
pub mod search_scenario;
mod settling;
pub mod spec_names;
mod strings;
pub mod text_setting;
mod type_erasure;
pub mod units;
pub mod view;

use std::sync::Arc;

use faultscope_core::{NodeId, Protocol};
use faultscope_sim::{
    Evidence, Factory, FaultKind, InFlightMessage, InterchangeableNodes, Node, NodeSpec, Payload, Property,
    PropertyId, Recorder, SimState, Step, TypedFactory, World,
};
use serde_json::{Map, Value};

use self::appearance::{LegendSymbol, NodeAppearance};
use self::cli_tool::Tool;
use self::coding_task::CodingTask;
use self::control::Control;
use self::diagram::{Diagram, MessageStyle};
use self::experiment::ExperimentStrings;
use self::fidelity::{ModelScope, SourcedClaim};
use self::i18n::{Lang, LocalizedText, Wording};
#[cfg(doc)]
use self::model::{LabAssumptions, LabModel};
use self::on_call_console::OnCallConsole;
use self::request_liveness::StallReason;
use self::schema::{CommandSchema, Setting, Settings};
use self::search_scenario::SearchScenario;
pub use self::settling::{MIN_SETTLE_TIME_US, liveness_timeout_us};
#[cfg(doc)]
use self::view::LabView;

/// The [cost](Variant::step_cost) from which steps are slow: frames and shrinking then simulate fewer of them.
pub const SLOW_STEP_COST: u32 = 200;

/// A group of related labs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LabFamily {
    /// Consensus.
    Consensus,
    /// Leader election, mutual exclusion and failure detection.
    Coordination,
    /// Atomic commit and transactions.
    Transactions,
    /// The division of data and work among servers.
    Placement,
    /// Replication.
    Replication,
    /// Time, and the order and delivery of messages.
    Ordering,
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
            Self::Ordering => (strings::FAMILY_ORDER, strings::FAMILY_ORDER_QUESTION),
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
    pub description: LocalizedText,
    /// The problem that the protocol solves, explained for a newcomer.
    pub problem: LocalizedText,
    /// The failure scenario, phrased to follow "Broken by".
    pub broken_by: LocalizedText,
    /// The variants. The first is the default.
    pub variants: &'static [&'static dyn Variant],
    /// The ids of the variants that menus omit, because only tests and the products' reference need them. A run spec
    /// can still name one.
    pub hidden_variants: &'static [&'static str],
    /// The keys of the settings that menus omit, for the same reason. A run spec can still set one.
    pub hidden_settings: &'static [&'static str],
    /// The keys of the settings that matter most, in that order. The page shows the first six that a variant has, fills up
    /// with its other settings, and folds the rest.
    pub main_settings: &'static [&'static str],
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
    /// The names of the timers that limit a wait for another node. When one fires, its node "times out".
    pub timeouts: &'static [&'static str],
    /// The timeouts that an exercise does not name while it waits for them, because their labels do not read as events.
    /// "Waiting for the election timeout of n1" is a sentence, but "Waiting for the wait for OK of n1" is not.
    pub unnamed_timeouts: &'static [&'static str],
    /// Pairs of a state field's trace key and its display label, spelled as in the paper.
    pub field_labels: &'static [(&'static str, &'static str)],
    /// The lesson files, starting with the core path.
    pub lessons: &'static [LessonSource],
    /// The puzzle files, easiest first. No lesson has the id of one.
    pub puzzles: &'static [LessonSource],
    /// What the lab no longer lists.
    pub retired: RetiredItems,
    /// Lab-specific command-line tools.
    pub tools: &'static [Tool],
    /// Strings for the experiments, which reproduce published figures and formulas. The experiments themselves are the
    /// crate's `EXPERIMENTS`, so that opening the lab does not download them.
    pub experiments: &'static [ExperimentStrings],
    /// The scope and limits of the model. `None` for example labs.
    pub scope: Option<ModelScope>,
    /// Statements about real systems and papers, each with a source and a demonstration.
    pub claims: &'static [SourcedClaim],
    /// The subjects for which a search finds this lab, separated by commas.
    pub keywords: &'static str,
    /// The shortest known counterexample for each rule that can be disabled. See
    /// `faultscope_framework::analysis::ablation`.
    pub rule_counterexamples: &'static str,
    /// The run spec of the poster and the social card, such as `raft:basic;r1;s4`.
    pub preview_spec: &'static str,
    /// The run spec of the scenario that a link to the lab plays: a small, correct one with continuing traffic, and
    /// without faults or a cursor. Early commands may start its load. Its settings are explicit, so that it can
    /// change without affecting defaults or links that name a run.
    pub opening: &'static str,
    /// The virtual time of the opening that the page skips, in microseconds. It is one second unless the lab sets it.
    pub warm_up_us: u64,
    /// The id of each variant that the opening's settings would spoil, with the keys of those settings. For example, its
    /// timeouts may be shorter than the opening's latency. See `faultscope_framework::run::opening`.
    pub opening_exceptions: &'static [(&'static str, &'static [&'static str])],
}

/// Creates the properties checked in a run: the variant's own, plus request liveness.
pub fn properties(variant: &dyn Variant, settings: &Settings) -> Vec<Property> {
    variant.properties(settings).into_iter().chain(request_liveness::property(variant, settings)).collect()
}

/// Returns the name that a lab gives a node: "Bank A" if that is unique, "Client c1" if other nodes share it, and the id
/// if the node has none.
pub fn node_name(variant: &dyn Variant, world: &World, id: NodeId, lang: Lang) -> String {
    let name_of = |node| variant.node_name(world, node, lang);
    let Some(name) = world.node(id).map(name_of).filter(|name| !name.is_empty()) else {
        return id.to_string();
    };
    let is_shared = world.nodes().any(|other| other.id != id && name_of(other) == name);
    if is_shared { format!("{name} {id}") } else { name }
}

impl Lab {
    /// Returns the variants that menus offer: those that are not hidden, and the open run's, if its id is given.
    pub fn menu_variants(&self, current_id: Option<&str>) -> impl Iterator<Item = &'static dyn Variant> {
        self.variants.iter().copied().filter(move |variant| {
            let id = variant.info().id;
            current_id == Some(id) || !self.hidden_variants.contains(&id)
        })
    }

    /// Looks up a variant by id.
    pub fn variant(&self, id: &str) -> Option<&'static dyn Variant> {
        self.variants.iter().copied().find(|variant| variant.info().id == id)
    }

    /// Looks up a lesson or puzzle by id. It may be retired.
    pub fn lesson(&self, id: &str) -> Option<&'static LessonSource> {
        let mut lessons = self.lessons.iter().chain(self.retired.lessons);
        lessons.find(|lesson| lesson.id == id).or_else(|| self.puzzle(id))
    }

    /// Looks up a puzzle by id. It may be retired.
    pub fn puzzle(&self, id: &str) -> Option<&'static LessonSource> {
        self.puzzles.iter().chain(self.retired.puzzles).find(|puzzle| puzzle.id == id)
    }

    /// Looks up a property's strings by id.
    pub fn property(&self, id: &str) -> Option<&'static PropertyStrings> {
        self.properties.iter().chain([&request_liveness::STRINGS]).find(|strings| strings.id == id)
    }

    /// Describes the evidence recorded when a property was violated or witnessed.
    pub fn describe_evidence<'a>(
        &self,
        id: &str,
        evidence: &Evidence,
        wording: impl Into<Wording<'a>>,
    ) -> String {
        let template = self.property(id).and_then(|strings| strings.evidence);
        template.map(|template| wording.into().fill_evidence(template, evidence)).unwrap_or_default()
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
        self.field_labels.iter().find(|(known, _)| *known == key).map_or(key, |(_, label)| label)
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
    pub description: LocalizedText,
    /// A template that describes a violation or witness, with placeholders for the evidence. `None` for a
    /// liveness property that does not report its obligation.
    pub evidence: Option<LocalizedText>,
}

/// A protocol rule, paraphrased from its source.
#[derive(Clone, Copy, Debug)]
pub struct Rule {
    /// The id by which notes refer to the rule.
    pub id: &'static str,
    /// A statement of the rule.
    pub description: LocalizedText,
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
    pub color_index: u8,
}

/// A technical term that lessons can explain and highlight.
#[derive(Clone, Copy, Debug)]
pub struct GlossaryEntry {
    /// The term's spellings in all languages. Latin-script forms are lowercase and match whole words.
    pub forms: &'static [&'static str],
    /// A one-sentence definition.
    pub description: LocalizedText,
    /// The symbol that represents the term in the diagram.
    pub symbol: Option<LegendSymbol>,
}

impl GlossaryEntry {
    /// Creates an entry from its spellings, symbol and definition.
    pub const fn new(
        forms: &'static [&'static str],
        symbol: Option<LegendSymbol>,
        description: LocalizedText,
    ) -> Self {
        Self { forms, description, symbol }
    }

    /// Returns the first form in `lang`, falling back to the first form in any language.
    pub fn name(&self, lang: Lang) -> &'static str {
        let is_in_lang = |form: &&&str| form.is_ascii() == (lang == Lang::En);
        self.forms.iter().find(is_in_lang).or(self.forms.first()).copied().unwrap_or_default()
    }
}

/// A lab's items that links, assignments and hand-ins may still name. A lookup by id finds them, and no list has them.
#[derive(Clone, Copy, Debug)]
pub struct RetiredItems {
    /// The lesson files.
    pub lessons: &'static [LessonSource],
    /// The puzzle files.
    pub puzzles: &'static [LessonSource],
    /// The ids of the skills, which come last in the crate's `SKILLS`.
    pub skills: &'static [&'static str],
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
    pub description: LocalizedText,
    /// Whether the variant is correct or naive.
    pub correctness: Correctness,
    /// The fault model.
    pub assumptions: Assumptions,
    /// The properties claimed under these assumptions. For a naive variant, the properties that it
    /// appears to have and that the tests violate.
    pub claims: &'static [PropertyId],
    /// Whether the variant also claims request liveness: that no client waits for ever while others are served.
    pub is_fair: bool,
    /// How the variant differs from an ordinary one.
    pub traits: VariantTraits,
    /// Pseudocode paraphrased from a tutorial. Empty if the variant is not based on one.
    pub code: &'static [CodeLine],
}

/// The ways in which a variant can differ from an ordinary one.
#[derive(Clone, Copy, Debug)]
pub struct VariantTraits {
    /// Whether the user writes the protocol, in an editor that replaces the introduction, the variant menu and practice.
    pub has_editor: bool,
    /// Whether the protocol may fail at any time, even while it starts, and may send messages of undeclared types.
    pub is_untested: bool,
    /// Whether restoring a node's earlier state costs as much as simulating it again.
    pub restores_by_replay: bool,
    /// Whether the servers' names replace their ids even in exports and in the CLI. See [`LabView::node_name`].
    pub has_display_ids: bool,
    /// Whether clients time out. The variant's own monitors then replace request liveness, and track their obligations.
    pub monitors_requests: bool,
}

impl VariantTraits {
    /// The traits of a protocol that is part of its lab.
    pub const ORDINARY: Self = Self {
        has_editor: false,
        is_untested: false,
        restores_by_replay: false,
        has_display_ids: false,
        monitors_requests: false,
    };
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
    pub description: LocalizedText,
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
    pub const fn correct(self, assumptions: Assumptions, claims: &'static [PropertyId]) -> VariantInfo {
        assert!(self.flaw.is_none(), "a correct variant must not declare a flaw");
        let Self { id, title, description, code, .. } = self;
        VariantInfo {
            id,
            title,
            description,
            correctness: Correctness::Correct,
            assumptions,
            claims,
            is_fair: true,
            traits: VariantTraits::ORDINARY,
            code,
        }
    }

    /// Builds the description of a naive variant.
    ///
    /// # Panics
    /// At compile time, if the strings declare no flaw.
    pub const fn naive(
        self,
        broken_by: &'static str,
        assumptions: Assumptions,
        claims: &'static [PropertyId],
    ) -> VariantInfo {
        let Self { id, title, description, flaw: Some(flaw), code } = self else {
            panic!("a naive variant must declare a flaw");
        };
        VariantInfo {
            id,
            title,
            description,
            correctness: Correctness::Naive { flaw, broken_by },
            assumptions,
            claims,
            is_fair: true,
            traits: VariantTraits::ORDINARY,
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
    /// The properties that may fail if the constraint is violated. The variant still claims all others.
    pub needed_for: &'static [PropertyId],
    /// Tests whether a run needs the constraint, if only some do. Flushing a log matters only if a node crashes, for example.
    pub needed_only_if: Option<RunTest>,
    /// Tests whether the given settings satisfy the constraint.
    pub holds: fn(&Settings) -> bool,
}

/// A test of a run's settings and of its kinds of fault.
pub type RunTest = fn(&Settings, &[FaultKind]) -> bool;

impl SettingConstraint {
    /// Returns whether a run with these kinds of fault needs the constraint. If not, violating it excuses nothing.
    pub fn is_needed(&self, settings: &Settings, faults: &[FaultKind]) -> bool {
        self.needed_only_if.is_none_or(|test| test(settings, faults))
    }
}

/// A constraint on a command that acts as a fault, such as removing more servers than a key has replicas.
#[derive(Clone, Copy, Debug)]
pub struct CommandConstraint {
    /// The command's name in run specs.
    pub command: &'static str,
    /// A statement of the constraint.
    pub description: LocalizedText,
    /// The properties that may fail if the constraint is violated. The variant still claims all others.
    pub needed_for: &'static [PropertyId],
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
    /// The consecutive servers that an author names and counts: the brokers, for example, but not their controller.
    pub main_servers: Vec<NodeId>,
    /// The server that an author names before those, if any.
    pub coordinator: Option<NodeId>,
    /// The keys of the settings that list one item for each main server.
    pub per_server_keys: &'static [&'static str],
    /// The factory that creates nodes and parses commands.
    pub factory: Arc<F>,
    /// The delay before an unforced write becomes durable, in microseconds.
    pub writeback_delay_us: u64,
    /// See [`faultscope_sim::SimConfig::has_durable_notes`].
    pub has_durable_notes: bool,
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
        let main_servers =
            Vec::from_iter(node_configs.iter().filter(|node| node.may_fail()).map(|node| node.id));
        node_configs.extend((1..=clients).map(|number| NodeSpec {
            id: NodeId::client(number),
            role: 0,
            zone: 0,
        }));
        Self {
            nodes: node_configs,
            max_servers: main_servers.len(),
            main_servers,
            coordinator: None,
            per_server_keys: &[],
            factory: Arc::new(factory),
            writeback_delay_us: 50_000,
            has_durable_notes: false,
        }
    }

    /// Makes only the servers with one of these roles [main servers](Self::main_servers).
    pub fn with_main_roles(mut self, roles: &[u8]) -> Self {
        self.main_servers.retain(|id| roles.contains(&self.nodes[usize::from(id.number()) - 1].role));
        self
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
/// This is the type-erased interface that the framework calls. Labs implement [`LabModel`], [`LabAssumptions`]
/// and [`LabView`] instead.
pub trait Variant: Sync {
    /// Returns the variant's description, assumptions and claims.
    fn info(&self) -> &'static VariantInfo;

    /// See [`LabModel::settings`].
    fn settings(&self) -> Vec<Setting>;

    /// Returns the default start and bounds of a state-space search, if the variant has its own.
    fn search_scenario(&self) -> Option<&'static SearchScenario>;

    /// See [`LabModel::commands`].
    fn commands(&self) -> &'static [CommandSchema];

    /// See [`LabModel::cluster_spec`].
    fn cluster_spec(&self, settings: &Settings) -> ClusterSpec;

    /// See [`LabModel::properties`].
    fn properties(&self, settings: &Settings) -> Vec<Property>;

    /// See [`LabModel::symmetry`].
    fn symmetry(&self, settings: &Settings) -> Option<InterchangeableNodes>;

    /// See [`LabAssumptions::settle_time_us`].
    fn settle_time_us(&self, settings: &Settings) -> u64;

    /// See [`LabAssumptions::recovery_time_us`].
    fn recovery_time_us(&self, settings: &Settings) -> u64;

    /// See [`LabAssumptions::setting_constraints`].
    fn setting_constraints(&self) -> &'static [SettingConstraint];

    /// See [`LabAssumptions::command_constraints`].
    fn command_constraints(&self) -> &'static [CommandConstraint];

    /// See [`LabAssumptions::timed_properties`].
    fn timed_properties(&self, settings: &Settings) -> &'static [PropertyId];

    /// See [`LabAssumptions::witnessed_assumption`].
    fn witnessed_assumption(&self, id: &str) -> Option<LocalizedText>;

    /// See [`LabAssumptions::lab_faults`].
    fn lab_faults(&self, node: &Node, settings: &Settings) -> Vec<LabFault>;

    /// See [`LabModel::setup_presets`].
    fn setup_presets(&self, settings: &Settings) -> Vec<schema::Preset>;

    /// See [`LabModel::check_setup`].
    ///
    /// # Errors
    /// Returns an error if the lab refuses the setup.
    fn check_setup(&self, settings: &Settings) -> Result<(), open_error::OpenError>;

    /// See [`LabModel::overriding_setting`].
    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str>;

    /// See [`LabModel::impact_meter`].
    fn impact_meter(&self) -> Option<Box<dyn impact::ImpactMeter>>;

    /// See [`LabModel::stall_reason`].
    fn stall_reason(&self, world: &World, settings: &Settings) -> Option<StallReason>;

    /// See [`LabModel::coding_task`].
    fn coding_task(&self) -> Option<&'static CodingTask>;

    /// See [`LabModel::step_cost`].
    fn step_cost(&self, settings: &Settings) -> u32;

    /// Returns whether the variant claims the property `id`. Every fair variant claims request liveness.
    fn claims(&self, id: &str) -> bool {
        let info = self.info();
        info.is_fair && id == request_liveness::STRINGS.id
            || info.claims.iter().any(|claim| claim.as_str() == id)
            // A program must satisfy every property that its conventions select, unless it goes beyond the challenge.
            || self.coding_task().is_some_and(|task| task.maelstrom.stricter.iter().all(|it| it.as_str() != id))
    }

    /// See [`LabView::STATE`].
    fn state(&self, node: &Node) -> Map<String, Value>;

    /// See [`LabView::FIELDS`].
    fn fields(&self) -> &'static [fields::FieldGroup];

    /// Returns every name that a note of the protocol can have.
    fn note_names(&self) -> Vec<&'static str>;

    /// See [`LabModel::unused_names`]. The web app downloads none.
    fn unused_names(&self) -> Vec<&'static str>;

    /// Returns the shapes of the protocol's messages, commands, replies and notes. The web app, which checks no narrator,
    /// downloads none.
    fn bodies(&self) -> Option<&'static [faultscope_core::Shape; 4]>;

    /// See [`LabView::partial_state`].
    fn partial_state(&self, node: &Node, key: &str) -> Map<String, Value>;

    /// See [`LabView::summary`].
    fn summary(&self, state: &SimState, settings: &Settings) -> Map<String, Value>;

    /// Returns a short label for a message, such as `AppendEntries T2`. `verbose` allows the unabbreviated
    /// name.
    fn describe_message(&self, body: &Payload, verbose: bool, wording: Wording<'_>) -> String;

    /// Describes a note as a sentence without its subject, such as `votes for n3 in term 2`.
    fn describe_note(&self, note: &Payload, wording: Wording<'_>) -> String;

    /// Describes a command or reply, such as `x ← 3` or `ok`.
    fn describe_command(&self, body: &Payload, wording: Wording<'_>) -> String;

    /// See [`LabModel::conserved_quantity`].
    fn conserved_quantity(&self, node: &Node) -> Option<ConservedQuantity>;

    /// See [`LabView::console`].
    fn console(&self, world: &World, wording: Wording<'_>) -> Option<OnCallConsole>;

    /// See [`LabView::legend_text`].
    fn legend_text(&self, symbol: LegendSymbol, settings: &Settings) -> Option<LocalizedText>;

    /// See [`LabView::node_name`].
    fn node_name(&self, world: &World, node: &Node, lang: Lang) -> String;

    /// See [`LabView::appearance`].
    fn appearance(&self, world: &World, node: &Node, wording: Wording<'_>) -> NodeAppearance;

    /// Creates the recorder of the history that the diagram needs, if any.
    fn recorder(&self) -> Option<Box<dyn Recorder>>;

    /// Returns the names of the standard parts, followed by the others of [`LabView::PARTS`] and
    /// [`LabView::ANSWER_PARTS`].
    fn parts(&self) -> Vec<&'static str>;

    /// Returns what `mask answers` stands for: the verdicts, the counts beside nodes and [`LabView::ANSWER_PARTS`].
    fn answer_parts(&self) -> Vec<String>;

    /// See [`LabView::EXTRAS`].
    fn extras(&self) -> &'static [diagram::parts::Extra];

    /// See [`LabView::VIEWS`].
    fn views(&self) -> &'static [view::AlternativeView];

    /// See [`LabView::draw`].
    fn draw(&self, state: &SimState, diagram: &mut Diagram<'_>);

    /// See [`LabView::message_style`].
    fn message_style(&self, world: &World, message: &InFlightMessage, wording: Wording<'_>) -> MessageStyle;

    /// Returns the [`LabView::deciding_node`] of any note of `step`, which has led to `world`.
    fn deciding_node(&self, world: &World, step: &Step) -> Option<NodeId>;

    /// See [`LabView::controls`].
    fn controls(&self, world: &World, settings: &Settings) -> Vec<Control>;

    /// See [`LabView::reconfigured_server`].
    fn reconfigured_server(&self, command: &Payload) -> Option<NodeId>;

    /// See [`LabView::transferred_keys`].
    fn transferred_keys(&self, message: &Payload, wording: Wording<'_>) -> Vec<String>;

    /// See [`LabView::command_obstacle`].
    fn command_obstacle(&self, world: &World, node: &Node, command: &Payload) -> Option<LocalizedText>;

    /// See [`LabView::timeline_epoch`].
    fn timeline_epoch(&self, world: &World) -> u64;

    /// See [`LabView::may_change_epoch`].
    fn may_change_epoch(&self, step: &Step) -> bool;

    /// See [`LabView::draws_symbol`].
    fn draws_symbol(&self, symbol: LegendSymbol, settings: &Settings) -> bool;

    /// See [`LabView::EPOCH_LABEL`].
    fn epoch_label(&self, epoch: u64) -> String;
}
