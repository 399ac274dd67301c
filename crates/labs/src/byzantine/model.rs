//! The model of the generals: settings, cluster and commands.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting,
    engine_settings,
};
use faultscope_protocol::byzantine::{COMMANDER, Command, General, Order, Params, Rule, Tactic};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::properties;
use super::strings::{argument, command, command_name, setting};

pub(super) struct GeneralsModel {
    pub(super) is_signed: bool,
    /// The oral and the signed variant with this one's presets. Switching between them keeps all settings.
    pub(super) pair: [&'static str; 2],
}

/// The names of [`Order::ALL`].
const ORDERS: ArgumentKind = ArgumentKind::Choice(&["attack", "retreat"]);
/// The names of [`Tactic::ALL`].
const TACTICS: ArgumentKind = ArgumentKind::Choice(&["attack", "retreat", "nothing", "truth"]);

const COMMANDS: &[CommandSchema] = &[
    command::ORDER.targeting(CommandTarget::Server, &[argument::ORDER.argument(ORDERS)]),
    command::TELL.targeting(
        CommandTarget::Server,
        &[argument::LIEUTENANT.argument(ArgumentKind::Server), argument::ORDER.argument(TACTICS)],
    ),
    command::RANDOMIZE.targeting(CommandTarget::Server, &[]),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::ORDER => Command::Order(Order::ALL[parsed.number(0) as usize]),
        command_name::TELL => Command::Tell(parsed.node(0), Tactic::ALL[parsed.number(1) as usize]),
        _ => Command::Randomize,
    })
}

impl LabModel for GeneralsModel {
    type Machine = General;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::GENERALS.schema(),
            setting::TRAITORS.schema(),
            setting::COMMANDER.schema(),
            setting::DEPTH.schema(),
            setting::AUTOMATIC.schema(),
            setting::ROUND_US.schema(),
            setting::INTERVAL_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((9_000, 10_000), (0, 0)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<General> {
        let generals = settings.read(setting::GENERALS);
        let commander =
            (settings.read(setting::COMMANDER) == setting::Commander::Traitor).then_some(COMMANDER);
        let candidates = commander.into_iter().chain((2..=generals).rev().map(NodeId::server));
        let params = Params {
            without: settings.disabled_rule_mask(),
            is_signed: self.is_signed,
            generals,
            depth: settings.read(setting::DEPTH),
            traitors: candidates.take(settings.read(setting::TRAITORS).into()).collect(),
            is_automatic: settings.read(setting::AUTOMATIC),
            round_us: settings.read(setting::ROUND_US),
            interval_us: settings.read(setting::INTERVAL_US),
        };
        ClusterSpec::new(
            &[(generals, 0)],
            0,
            TypedFactory { params: Arc::new(params), workload: None, parse_command },
        )
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}
