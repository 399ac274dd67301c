//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::detector::monitor::{
    Command, MONITOR, MonitoringNode, NOTIFIER, Params, Rule, SERVICE, SERVICE_COUNT,
};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::properties::all;
use super::strings::{argument, command, command_name, setting};

/// The model of the monitoring protocol.
pub(in crate::detector) struct MonitorModel;

const TARGET_ARGUMENT: &[Argument] = &[argument::TARGET.argument(ArgumentKind::Role(SERVICE))];
const COMMANDS: &[CommandSchema] = &[
    command::SLOW.targeting(CommandTarget::Role(SERVICE), &[]),
    command::USUAL.targeting(CommandTarget::Role(SERVICE), &[]),
    command::REMOVE.targeting(CommandTarget::Role(MONITOR), TARGET_ARGUMENT),
    command::DELETE.targeting(CommandTarget::Role(MONITOR), &[]),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::SLOW => Command::Slow,
        command_name::USUAL => Command::Usual,
        command_name::REMOVE => Command::Remove(parsed.node(0)),
        _ => Command::Delete,
    })
}

impl LabModel for MonitorModel {
    type Machine = MonitoringNode;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::LOCATE.schema(),
            setting::SCRAPE_US.schema(),
            setting::SCRAPE_TIMEOUT_US.schema(),
            setting::HOLD_US.schema(),
            setting::RULES_US.schema(),
            setting::LOOKBACK_US.schema(),
            setting::STALE_ROUNDS.schema(),
            setting::GROUP_WAIT_US.schema(),
            setting::GROUP_INTERVAL_US.schema(),
            setting::RESOLVE_US.schema(),
            setting::REQUEST_US.schema(),
            setting::CALL_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 4_000), (0, 1_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<MonitoringNode> {
        let params = Params {
            without: settings.disabled_rule_mask(),
            locate: settings.read(setting::LOCATE),
            scrape_us: settings.read(setting::SCRAPE_US),
            scrape_timeout_us: settings.read(setting::SCRAPE_TIMEOUT_US),
            hold_us: settings.read(setting::HOLD_US),
            rules_us: settings.read(setting::RULES_US),
            lookback_us: settings.read(setting::LOOKBACK_US),
            stale_rounds: settings.read(setting::STALE_ROUNDS),
            group_wait_us: settings.read(setting::GROUP_WAIT_US),
            group_interval_us: settings.read(setting::GROUP_INTERVAL_US),
            resolve_us: settings.read(setting::RESOLVE_US),
            request_us: settings.read(setting::REQUEST_US),
            call_us: settings.read(setting::CALL_US),
            ..Params::default()
        };
        let machine = TypedFactory { params: Arc::new(params), workload: None, parse_command };
        ClusterSpec::new(&[(1, MONITOR), (1, NOTIFIER), (SERVICE_COUNT, SERVICE)], 1, machine)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        all(settings)
    }
}
