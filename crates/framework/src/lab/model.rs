//! The typed traits for what a lab simulates and assumes, and the adapter to the type-erased [`Variant`].

use faultscope_core::{NodeId, Protocol};
use faultscope_sim::{
    FaultKind, InFlightMessage, Node, Payload, Property, Recorder, SimState, TypedFactory, TypedNode,
    TypedRecorder, TypedWorld, World,
};
use serde_json::{Map, Value};

use crate::lab::appearance::NodeAppearance;
use crate::lab::coding_task::CodingTask;
use crate::lab::control::Control;
use crate::lab::diagram::{Diagram, MessageStyle};
use crate::lab::i18n::{Lang, LocalizedText};
use crate::lab::impact::ImpactMeter;
use crate::lab::on_call_console::OnCallConsole;
use crate::lab::request_liveness::StallReason;
use crate::lab::schema::{CommandSchema, Preset, Setting, Settings, with_presets};
use crate::lab::view::LabView;
use crate::lab::{
    ClusterSpec, CommandConstraint, ConservedQuantity, Correctness, LabFault, MIN_SETTLE_TIME_US,
    SettingConstraint, Variant, VariantInfo,
};

/// A cluster whose nodes all run the protocol `P`.
pub type TypedCluster<P> = ClusterSpec<TypedFactory<P>>;

/// The simulation shared by the variants that run one protocol: settings, cluster, commands and properties.
///
/// The same type also implements [`LabAssumptions`] and [`LabView`], and a [`VariantRow`] turns it into a
/// variant. See [`crate::examples::ball`] for a complete lab.
pub trait LabModel: Sync {
    /// The state machine that every node runs.
    type Machine: Protocol;

    /// The commands of every variant. Override [`LabModel::commands`] instead if they differ by variant.
    const COMMANDS: &'static [CommandSchema] = &[];

    /// Returns the variant's own settings, followed by [`crate::lab::schema::engine_settings`].
    fn settings(&self) -> Vec<Setting>;

    /// Returns the commands that clients or the user can issue.
    fn commands(&self) -> &'static [CommandSchema] {
        Self::COMMANDS
    }

    /// Returns the cluster to simulate under `settings`.
    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Self::Machine>;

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
    /// `crates/labs/tests/labs/search/symmetry.rs` checks soundness by replaying random paths with permuted ids.
    fn symmetry(&self, settings: &Settings) -> Vec<Vec<NodeId>> {
        let _ = settings;
        Vec::new()
    }

    /// Returns the key of the setting, if any, whose current value overrides the setting `key`.
    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        let _ = (key, settings);
        None
    }

    /// Creates the meter for lab-specific impact figures, such as writes lost.
    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        None
    }

    /// Returns a protocol-specific reason why requests are stalled, such as a leader without a majority or a
    /// crashed lock holder.
    ///
    /// Called when a request is overdue or its node has crashed. The framework itself detects paused and
    /// partitioned nodes.
    fn stall_reason(&self, world: TypedWorld<'_, Self::Machine>, settings: &Settings) -> Option<StallReason> {
        let _ = (world, settings);
        None
    }

    /// Returns the coding task, if the variant's servers run a user's program.
    fn coding_task(&self) -> Option<&'static CodingTask> {
        None
    }

    /// Returns the approximate CPU time of a step, as a multiple of that of a Raft step. At least 1. Searches that
    /// run while the user waits simulate fewer steps in proportion.
    fn step_cost(&self, settings: &Settings) -> u32 {
        let _ = settings;
        1
    }

    /// Returns a node's share of a conserved quantity, such as money, so that it can be summed over a cut.
    /// Returns `None` if the node or lab has no such quantity.
    fn conserved_quantity(&self, node: TypedNode<'_, Self::Machine>) -> Option<ConservedQuantity> {
        let _ = node;
        None
    }
}

/// The conditions under which a model's variants claim their properties, beyond the fault model in each
/// variant's [`VariantInfo`].
pub trait LabAssumptions: LabModel {
    /// Returns the time that a healed world may need to satisfy its liveness properties, in microseconds.
    /// It is a lower bound: see [`liveness_timeout_us`](super::liveness_timeout_us).
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let _ = settings;
        MIN_SETTLE_TIME_US
    }

    /// Returns the time for which a restarted server still counts as down in the variant's assumptions, because it
    /// has yet to recover data from its peers, in microseconds.
    fn recovery_time_us(&self, correctness: Correctness, settings: &Settings) -> u64 {
        let _ = (correctness, settings);
        0
    }

    /// Returns the constraints assumed of the settings. Violations are reported alongside a run's verdicts.
    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        let _ = correctness;
        &[]
    }

    /// Returns whether a run with these kinds of fault needs `constraint`. If not, violating it excuses nothing.
    fn is_needed(&self, constraint: &SettingConstraint, settings: &Settings, faults: &[FaultKind]) -> bool {
        let _ = (constraint, settings, faults);
        true
    }

    /// Returns the constraints that correct variants assume of the commands.
    fn command_constraints(&self) -> &'static [CommandConstraint] {
        &[]
    }

    /// Returns the assumption that a run has left if it witnesses the reachability property `id`. This reports
    /// assumptions that neither the settings nor the kinds of fault decide.
    fn witnessed_assumption(&self, id: &str) -> Option<LocalizedText> {
        let _ = id;
        None
    }

    /// Returns the lab's own faults that can hit a running node in its current state. They must not depend on
    /// whether the variant is correct. The web build, which does not inject them, returns none.
    fn lab_faults(&self, node: TypedNode<'_, Self::Machine>, settings: &Settings) -> Vec<LabFault> {
        let _ = (node, settings);
        Vec::new()
    }
}

/// One row of a lab's table of variants. Create it with [`VariantInfo::row`].
pub struct VariantRow<M> {
    info: &'static VariantInfo,
    presets: &'static [Preset],
    /// The protocol-specific code and data.
    pub model: M,
}

impl VariantInfo {
    /// Declares that the variant may starve a client, so that it does not claim request liveness.
    #[must_use]
    pub const fn unfair(self) -> Self {
        Self { is_fair: false, ..self }
    }

    /// Creates the row of the variant that runs `model` with the model's default settings.
    pub const fn row<M>(&'static self, model: M) -> VariantRow<M> {
        VariantRow { info: self, presets: &[], model }
    }
}

impl<M> VariantRow<M> {
    /// Gives the settings whose defaults differ from the model's.
    pub const fn preset(mut self, presets: &'static [Preset]) -> Self {
        self.presets = presets;
        self
    }
}

fn recorded_history<H: 'static>(state: &SimState) -> Option<&H> {
    state.recorder.as_ref()?.history().downcast_ref()
}

impl<M: LabAssumptions + LabView> Variant for VariantRow<M> {
    fn info(&self) -> &'static VariantInfo {
        self.info
    }

    fn settings(&self) -> Vec<Setting> {
        with_presets(self.model.settings(), self.presets)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        self.model.commands()
    }

    fn cluster_spec(&self, settings: &Settings) -> ClusterSpec {
        let ClusterSpec { nodes, max_servers, factory, writeback_delay_us, has_durable_notes } =
            self.model.cluster_spec(settings);
        ClusterSpec { nodes, max_servers, factory, writeback_delay_us, has_durable_notes }
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        self.model.properties(settings)
    }

    fn symmetry(&self, settings: &Settings) -> Vec<Vec<NodeId>> {
        self.model.symmetry(settings)
    }

    fn settle_time_us(&self, settings: &Settings) -> u64 {
        self.model.settle_time_us(settings)
    }

    fn recovery_time_us(&self, settings: &Settings) -> u64 {
        self.model.recovery_time_us(self.info.correctness, settings)
    }

    fn setting_constraints(&self) -> &'static [SettingConstraint] {
        self.model.setting_constraints(self.info.correctness)
    }

    fn is_needed(&self, constraint: &SettingConstraint, settings: &Settings, faults: &[FaultKind]) -> bool {
        self.model.is_needed(constraint, settings, faults)
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        match self.info.correctness {
            Correctness::Correct => self.model.command_constraints(),
            Correctness::Naive { .. } => &[],
        }
    }

    fn witnessed_assumption(&self, id: &str) -> Option<LocalizedText> {
        self.model.witnessed_assumption(id)
    }

    fn lab_faults(&self, node: &Node, settings: &Settings) -> Vec<LabFault> {
        if cfg!(target_arch = "wasm32") { Vec::new() } else { self.model.lab_faults(node.into(), settings) }
    }

    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        self.model.overriding_setting(key, settings)
    }

    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        self.model.impact_meter()
    }

    fn stall_reason(&self, world: &World, settings: &Settings) -> Option<StallReason> {
        self.model.stall_reason(world.into(), settings)
    }

    fn coding_task(&self) -> Option<&'static CodingTask> {
        self.model.coding_task()
    }

    fn step_cost(&self, settings: &Settings) -> u32 {
        self.model.step_cost(settings)
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        (M::STATE)(node.into())
    }

    fn partial_state(&self, node: &Node, key: &str) -> Map<String, Value> {
        self.model.partial_state(node.into(), key)
    }

    fn describe_message(&self, body: &Payload, verbose: bool) -> String {
        body.get().map_or_else(|| body.name().to_owned(), |message| (M::FORMATTERS.message)(message, verbose))
    }

    fn describe_note(&self, note: &Payload, lang: Lang) -> String {
        note.get().map_or_else(|| note.name().to_owned(), |note| (M::FORMATTERS.note)(note, lang))
    }

    fn describe_command(&self, body: &Payload, lang: Lang) -> String {
        let command = body.get().map(|command| (M::FORMATTERS.command)(command, lang));
        let text = command.or_else(|| body.get().map(|reply| (M::FORMATTERS.reply)(reply, lang)));
        text.unwrap_or_else(|| body.name().to_owned())
    }

    fn conserved_quantity(&self, node: &Node) -> Option<ConservedQuantity> {
        self.model.conserved_quantity(node.into())
    }

    fn console(&self, world: &World, lang: Lang) -> Option<OnCallConsole> {
        self.model.console(world.into(), lang)
    }

    fn node_name(&self, world: &World, node: &Node, lang: Lang) -> String {
        self.model.node_name(world.into(), node.into(), lang)
    }

    fn appearance(&self, world: &World, node: &Node, lang: Lang) -> NodeAppearance {
        self.model.appearance(world.into(), node.into(), lang)
    }

    fn is_committed(&self, state: &SimState, node: &Node, index: u64) -> bool {
        recorded_history(state).is_some_and(|history| {
            self.model.is_committed((&state.world).into(), history, node.into(), index)
        })
    }

    fn recorder(&self) -> Option<Box<dyn Recorder>> {
        TypedRecorder::<M::History, M::Machine>::boxed()
    }

    fn draw(&self, state: &SimState, diagram: &mut Diagram<'_>) {
        let empty = M::History::default();
        self.model.draw((&state.world).into(), recorded_history(state).unwrap_or(&empty), diagram);
    }

    fn summary(&self, state: &SimState, settings: &Settings) -> Map<String, Value> {
        let empty = M::History::default();
        self.model.summary((&state.world).into(), recorded_history(state).unwrap_or(&empty), settings)
    }

    fn message_style(&self, world: &World, message: &InFlightMessage, lang: Lang) -> MessageStyle {
        let style = |body| self.model.message_style(world.into(), (message.from, message.to), body, lang);
        message.body.get().map_or_else(MessageStyle::background, style)
    }

    fn controls(&self, world: &World, settings: &Settings) -> Vec<Control> {
        self.model.controls(world.into(), settings)
    }

    fn timeline_epoch(&self, world: &World) -> u64 {
        self.model.timeline_epoch(world.into())
    }

    fn may_change_epoch(&self, step: &faultscope_sim::Step) -> bool {
        self.model.may_change_epoch(step)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        (M::EPOCH_LABEL)(epoch)
    }
}
