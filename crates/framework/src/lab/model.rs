//! The typed interface that labs implement, and its adapter to the type-erased [`Variant`].

use faultscope_core::{NodeId, Protocol, Uninhabited};
use faultscope_sim::{
    History, InFlightMessage, Node, Payload, Property, Recorder, SimState, TypedFactory, TypedNode,
    TypedRecorder, TypedWorld, World,
};
use serde_json::{Map, Value};

use crate::lab::appearance::NodeAppearance;
use crate::lab::coding_task::CodingTask;
use crate::lab::control::Control;
use crate::lab::diagram::{Diagram, MessageStyle};
use crate::lab::i18n::Lang;
use crate::lab::impact::ImpactMeter;
use crate::lab::on_call_console::OnCallConsole;
use crate::lab::request_liveness::StallReason;
use crate::lab::schema::{CommandSchema, Setting, Settings, preset};
use crate::lab::{
    ClusterSpec, CommandConstraint, ConservedQuantity, Correctness, LabFault, MIN_SETTLE_TIME_US,
    SettingConstraint, Variant, VariantInfo,
};

/// A cluster whose nodes all run the protocol `P`.
pub type TypedCluster<P> = ClusterSpec<TypedFactory<P>>;

/// A function that returns a node's state as JSON fields. See [`Variant::state`].
pub type StateFn<P> = fn(TypedNode<'_, P>) -> Map<String, Value>;

/// The functions that describe a protocol's values, usually generated from the lab's `.i18n` file.
pub struct Formatters<P: Protocol> {
    message: fn(&P::Message, bool) -> String,
    note: fn(&P::Note, Lang) -> String,
    command: fn(&P::Command, Lang) -> String,
    reply: fn(&P::Reply, Lang) -> String,
}

impl<P: Protocol> Formatters<P> {
    /// Creates the formatters behind [`Variant::describe_message`], [`Variant::describe_note`] and
    /// [`Variant::describe_command`].
    pub const fn new(
        message: fn(&P::Message, bool) -> String,
        note: fn(&P::Note, Lang) -> String,
        command: fn(&P::Command, Lang) -> String,
        reply: fn(&P::Reply, Lang) -> String,
    ) -> Self {
        Self { message, note, command, reply }
    }
}

impl<P: Protocol<Command = Uninhabited, Reply = Uninhabited>> Formatters<P> {
    /// Creates the formatters of a protocol that has no commands.
    pub const fn without_commands(
        message: fn(&P::Message, bool) -> String,
        note: fn(&P::Note, Lang) -> String,
    ) -> Self {
        Self::new(message, note, |command, _| match *command {}, |reply, _| match *reply {})
    }
}

/// The code shared by the variants that run one protocol: settings, cluster, properties and appearance.
///
/// Each method has the contract of the [`Variant`] method of the same name. A [`VariantRow`] turns a model
/// into a variant; see [`crate::examples::ball`] for a complete lab.
pub trait LabModel: Sync {
    /// The state machine that every node runs.
    type Machine: Protocol;
    /// The history that the diagram needs beyond the current state, or `()` for none.
    type History: History<Self::Machine>;

    /// The descriptions of messages, notes, commands and replies.
    const FORMATTERS: Formatters<Self::Machine>;
    /// The function that returns a node's state for traces and the inspector.
    const STATE: StateFn<Self::Machine>;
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

    /// Returns groups of interchangeable nodes for symmetry reduction.
    fn symmetry(&self, settings: &Settings) -> Vec<Vec<NodeId>> {
        let _ = settings;
        Vec::new()
    }

    /// Returns the time that a healed world may need to satisfy its liveness properties, in microseconds.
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

    /// Returns the constraints assumed of the settings.
    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        let _ = correctness;
        &[]
    }

    /// Returns the constraints that correct variants assume of the commands.
    fn command_constraints(&self) -> &'static [CommandConstraint] {
        &[]
    }

    /// Returns the lab's own faults that can hit a running node in its current state.
    fn lab_faults(&self, node: TypedNode<'_, Self::Machine>, settings: &Settings) -> Vec<LabFault> {
        let _ = (node, settings);
        Vec::new()
    }

    /// Returns the key of the setting, if any, whose current value overrides the setting `key`.
    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        let _ = (key, settings);
        None
    }

    /// Returns a part of [`LabModel::STATE`] that includes the field `key`, if the node has it.
    ///
    /// Predicates call this after each of the node's steps. Override it if some fields are costly to build.
    fn partial_state(&self, node: TypedNode<'_, Self::Machine>, key: &str) -> Map<String, Value> {
        let _ = key;
        (Self::STATE)(node)
    }

    /// Creates the meter for lab-specific impact figures, such as writes lost.
    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        None
    }

    /// Returns a protocol-specific reason why requests are stalled, such as a leader without a majority or a
    /// crashed lock holder.
    fn stall_reason(&self, world: TypedWorld<'_, Self::Machine>, settings: &Settings) -> Option<StallReason> {
        let _ = (world, settings);
        None
    }

    /// Returns the coding task, if the variant's servers run a user's program.
    fn coding_task(&self) -> Option<&'static CodingTask> {
        None
    }

    /// Returns a node's share of a conserved quantity, such as money, so that it can be summed over a cut.
    fn conserved_quantity(&self, node: TypedNode<'_, Self::Machine>) -> Option<ConservedQuantity> {
        let _ = node;
        None
    }

    /// Returns the on-call console, built from the data that one node has received, if the lab has one.
    fn console(&self, world: TypedWorld<'_, Self::Machine>, lang: Lang) -> Option<OnCallConsole> {
        let _ = (world, lang);
        None
    }

    /// Returns a node's constant name, such as "Bank A".
    fn node_name(
        &self,
        world: TypedWorld<'_, Self::Machine>,
        node: TypedNode<'_, Self::Machine>,
        lang: Lang,
    ) -> String {
        let _ = (world, node, lang);
        String::new()
    }

    /// Returns a summary of a node's state.
    fn appearance(
        &self,
        world: TypedWorld<'_, Self::Machine>,
        node: TypedNode<'_, Self::Machine>,
        lang: Lang,
    ) -> NodeAppearance;

    /// Draws every node and the lab's data with the [toolkit](crate::lab::diagram). The default is a circle of
    /// discs.
    fn draw(&self, world: TypedWorld<'_, Self::Machine>, history: &Self::History, diagram: &mut Diagram<'_>) {
        let _ = (world, history);
        diagram.peers();
    }

    /// Returns the presentation of a message that travels between the nodes `(from, to)`. The default is its
    /// short description.
    fn message_style(
        &self,
        world: TypedWorld<'_, Self::Machine>,
        ends: (NodeId, NodeId),
        message: &<Self::Machine as Protocol>::Message,
        lang: Lang,
    ) -> MessageStyle {
        let _ = (world, ends, lang);
        MessageStyle::labeled((Self::FORMATTERS.message)(message, false))
    }

    /// Returns the two to four direct controls.
    fn controls(&self, world: TypedWorld<'_, Self::Machine>, settings: &Settings) -> Vec<Control> {
        let _ = (world, settings);
        Vec::new()
    }

    /// Returns the term, ballot or view that tints the timeline, or 0 before the first.
    fn timeline_epoch(&self, world: TypedWorld<'_, Self::Machine>) -> u64 {
        let _ = world;
        0
    }

    /// Returns whether `step` may have changed [`LabModel::timeline_epoch`]. Override it if that is expensive.
    fn may_change_epoch(&self, step: &faultscope_sim::Step) -> bool {
        let _ = step;
        true
    }

    /// Returns the label of an epoch, such as `T3`.
    fn epoch_label(&self, epoch: u64) -> String {
        let _ = epoch;
        String::new()
    }
}

/// One row of a lab's table of variants.
pub struct VariantRow<M> {
    /// The description, assumptions and claims.
    pub info: &'static VariantInfo,
    /// The settings whose defaults differ from the model's. See [`preset`].
    pub preset: &'static [(&'static str, &'static str)],
    /// The protocol-specific code and data.
    pub model: M,
}

impl<M: LabModel> Variant for VariantRow<M> {
    fn info(&self) -> &'static VariantInfo {
        self.info
    }

    fn settings(&self) -> Vec<Setting> {
        preset(self.model.settings(), self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        self.model.commands()
    }

    fn cluster_spec(&self, settings: &Settings) -> ClusterSpec {
        let ClusterSpec { nodes, max_servers, factory, writeback_delay_us } =
            self.model.cluster_spec(settings);
        ClusterSpec { nodes, max_servers, factory, writeback_delay_us }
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

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        match self.info.correctness {
            Correctness::Correct => self.model.command_constraints(),
            Correctness::Naive { .. } => &[],
        }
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

    fn recorder(&self) -> Option<Box<dyn Recorder>> {
        TypedRecorder::<M::History, M::Machine>::boxed()
    }

    fn draw(&self, state: &SimState, diagram: &mut Diagram<'_>) {
        let empty = M::History::default();
        let history = state.recorder.as_ref().and_then(|recorder| recorder.history().downcast_ref());
        self.model.draw((&state.world).into(), history.unwrap_or(&empty), diagram);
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
        self.model.epoch_label(epoch)
    }
}
