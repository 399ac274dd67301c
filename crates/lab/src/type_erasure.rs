//! Adapts a lab's typed traits to the type-erased [`Variant`].

use faultscope_core::{Command, Message, NodeId, Note, Protocol, Reply, Shape};
use faultscope_sim::{
    InFlight, InFlightMessage, InterchangeableNodes, Node, Payload, Property, PropertyId, Recorder, SimState,
    TypedRecorder, World,
};
use serde_json::{Map, Value};

use crate::appearance::{LegendSymbol, NodeAppearance};
use crate::coding_task::CodingTask;
use crate::control::Control;
use crate::diagram::{Diagram, MessageStyle, parts};
use crate::fields::FieldGroup;
use crate::i18n::{Lang, LocalizedText, Wording};
use crate::impact::ImpactMeter;
use crate::model::{LabAssumptions, VariantRow};
use crate::on_call_console::OnCallConsole;
use crate::open_error::OpenError;
use crate::request_liveness::StallReason;
use crate::schema::{CommandSchema, Preset, Setting, Settings, with_presets};
use crate::search_scenario::SearchScenario;
use crate::view::LabView;
use crate::{
    ClusterSpec, CommandConstraint, ConservedQuantity, Correctness, LabFault, SettingConstraint, Variant,
    VariantInfo,
};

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

    fn search_scenario(&self) -> Option<&'static SearchScenario> {
        self.search_scenario
    }

    fn commands(&self) -> &'static [CommandSchema] {
        self.model.commands()
    }

    fn cluster_spec(&self, settings: &Settings) -> ClusterSpec {
        let typed = self.model.cluster_spec(settings);
        ClusterSpec {
            nodes: typed.nodes,
            max_servers: typed.max_servers,
            main_servers: typed.main_servers,
            coordinator: typed.coordinator,
            per_server_keys: typed.per_server_keys,
            factory: typed.factory,
            writeback_delay_us: typed.writeback_delay_us,
            has_durable_notes: typed.has_durable_notes,
        }
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        self.model.properties(settings)
    }

    fn symmetry(&self, settings: &Settings) -> Option<InterchangeableNodes> {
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

    fn timed_properties(&self, settings: &Settings) -> &'static [PropertyId] {
        if self.info.correctness == Correctness::Correct {
            self.model.timed_properties(settings)
        } else {
            &[]
        }
    }

    fn witnessed_assumption(&self, id: &str) -> Option<LocalizedText> {
        self.model.witnessed_assumption(id)
    }

    fn lab_faults(&self, node: &Node, settings: &Settings) -> Vec<LabFault> {
        if cfg!(target_arch = "wasm32") { Vec::new() } else { self.model.lab_faults(node.into(), settings) }
    }

    fn setup_presets(&self, settings: &Settings) -> Vec<Preset> {
        self.model.setup_presets(settings)
    }

    fn check_setup(&self, settings: &Settings) -> Result<(), OpenError> {
        self.model.check_setup(settings)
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

    fn describe_message(&self, body: &Payload, verbose: bool, wording: Wording<'_>) -> String {
        body.get().map_or_else(
            || body.name().to_owned(),
            |message| (M::FORMATTERS.message)(message, verbose, wording),
        )
    }

    fn describe_note(&self, note: &Payload, wording: Wording<'_>) -> String {
        note.get().map_or_else(|| note.name().to_owned(), |note| (M::FORMATTERS.note)(note, wording))
    }

    fn describe_command(&self, body: &Payload, wording: Wording<'_>) -> String {
        let command = body.get().map(|command| (M::FORMATTERS.command)(command, wording));
        let text = command.or_else(|| body.get().map(|reply| (M::FORMATTERS.reply)(reply, wording)));
        text.unwrap_or_else(|| body.name().to_owned())
    }

    fn conserved_quantity(&self, node: &Node) -> Option<ConservedQuantity> {
        self.model.conserved_quantity(node.into())
    }

    fn console(&self, world: &World, wording: Wording<'_>) -> Option<OnCallConsole> {
        self.model.console(world.into(), wording)
    }

    fn legend_text(&self, symbol: LegendSymbol, settings: &Settings) -> Option<LocalizedText> {
        self.model.legend_text(symbol, settings)
    }

    fn node_name(&self, world: &World, node: &Node, lang: Lang) -> String {
        self.model.node_name(world.into(), node.into(), lang)
    }

    fn appearance(&self, world: &World, node: &Node, wording: Wording<'_>) -> NodeAppearance {
        self.model.appearance(world.into(), node.into(), wording)
    }

    fn recorder(&self) -> Option<Box<dyn Recorder>> {
        TypedRecorder::<M::History, M::Machine>::boxed()
    }

    fn parts(&self) -> Vec<&'static str> {
        parts::with_standard(&[M::PARTS, M::ANSWER_PARTS].concat())
    }

    fn extras(&self) -> &'static [parts::Extra] {
        M::EXTRAS
    }

    fn views(&self) -> &'static [crate::view::AlternativeView] {
        M::VIEWS
    }

    fn answer_parts(&self) -> Vec<String> {
        parts::answers(M::ANSWER_PARTS)
    }

    fn draw(&self, state: &SimState, diagram: &mut Diagram<'_>) {
        let empty = M::History::default();
        self.model.draw((&state.world).into(), recorded_history(state).unwrap_or(&empty), diagram);
    }

    fn fields(&self) -> &'static [FieldGroup] {
        M::FIELDS
    }

    fn bodies(&self) -> Option<&'static [Shape; 4]> {
        if cfg!(target_family = "wasm") {
            return None;
        }
        Some(&[
            <<M::Machine as Protocol>::Message as Message>::BODY,
            <<M::Machine as Protocol>::Command as Command>::BODY,
            <<M::Machine as Protocol>::Reply as Reply>::BODY,
            <<M::Machine as Protocol>::Note as Note>::BODY,
        ])
    }

    fn unused_names(&self) -> Vec<&'static str> {
        if cfg!(target_family = "wasm") { Vec::new() } else { self.model.unused_names() }
    }

    fn note_names(&self) -> Vec<&'static str> {
        <<M::Machine as Protocol>::Note as Note>::names()
    }

    fn summary(&self, state: &SimState, settings: &Settings) -> Map<String, Value> {
        let empty = M::History::default();
        self.model.summary((&state.world).into(), recorded_history(state).unwrap_or(&empty), settings)
    }

    fn message_style(&self, world: &World, message: &InFlightMessage, wording: Wording<'_>) -> MessageStyle {
        let style = |sent| self.model.message_style(world.into(), sent, wording);
        InFlight::new(message).map_or_else(MessageStyle::background, style)
    }

    fn deciding_node(&self, world: &World, step: &faultscope_sim::Step) -> Option<NodeId> {
        let node = world.node(step.node?)?;
        step.notes.iter().find_map(|note| self.model.deciding_node(world.into(), node.into(), note.get()?))
    }

    fn controls(&self, world: &World, settings: &Settings) -> Vec<Control> {
        self.model.controls(world.into(), settings)
    }

    fn reconfigured_server(&self, command: &Payload) -> Option<NodeId> {
        self.model.reconfigured_server(command.get()?)
    }

    fn transferred_keys(&self, message: &Payload, wording: Wording<'_>) -> Vec<String> {
        message.get().map(|message| self.model.transferred_keys(message, wording)).unwrap_or_default()
    }

    fn command_obstacle(&self, world: &World, node: &Node, command: &Payload) -> Option<LocalizedText> {
        self.model.command_obstacle(world.into(), node.into(), command.get()?)
    }

    fn timeline_epoch(&self, world: &World) -> u64 {
        self.model.timeline_epoch(world.into())
    }

    fn may_change_epoch(&self, step: &faultscope_sim::Step) -> bool {
        self.model.may_change_epoch(step)
    }

    fn draws_symbol(&self, symbol: LegendSymbol, settings: &Settings) -> bool {
        self.model.draws_symbol(symbol, settings)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        (M::EPOCH_LABEL)(epoch)
    }
}
