//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, MAX_DURATION_US, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::detector::monitor::{
    Command, Localization, MONITOR, MonitoringNode, NOTIFIER, Params, Rule, SERVICE, SERVICE_COUNT,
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
        let defaults = Params::default();
        let mut settings = vec![
            setting::LOCATE.choice(),
            setting::SCRAPE_US.micros(defaults.scrape_us),
            setting::SCRAPE_TIMEOUT_US.micros(defaults.scrape_timeout_us),
            setting::HOLD_US.micros(defaults.hold_us),
            setting::RULES_US.micros(defaults.rules_us).within(0..=MAX_DURATION_US),
            setting::LOOKBACK_US.micros(defaults.lookback_us),
            setting::STALE_ROUNDS.number(0..=10, defaults.stale_rounds.into()),
            setting::GROUP_WAIT_US.micros(defaults.group_wait_us),
            setting::GROUP_INTERVAL_US.micros(defaults.group_interval_us),
            setting::RESOLVE_US.micros(defaults.resolve_us),
            setting::REQUEST_US.micros(defaults.request_us),
            setting::CALL_US.micros(defaults.call_us),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 4_000), (0, 1_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<MonitoringNode> {
        let params = Params {
            without: settings.disabled_rule_mask(),
            locate: match settings.choice(setting::LOCATE) {
                setting::Locate::Trace => Localization::Trace,
                setting::Locate::Suspicion => Localization::Suspicion,
                _ => Localization::None,
            },
            scrape_us: settings.number(setting::SCRAPE_US),
            scrape_timeout_us: settings.number(setting::SCRAPE_TIMEOUT_US),
            hold_us: settings.number(setting::HOLD_US),
            rules_us: settings.number(setting::RULES_US),
            lookback_us: settings.number(setting::LOOKBACK_US),
            stale_rounds: settings.number(setting::STALE_ROUNDS) as u32,
            group_wait_us: settings.number(setting::GROUP_WAIT_US),
            group_interval_us: settings.number(setting::GROUP_INTERVAL_US),
            resolve_us: settings.number(setting::RESOLVE_US),
            request_us: settings.number(setting::REQUEST_US),
            call_us: settings.number(setting::CALL_US),
            ..Params::default()
        };
        let machine = TypedFactory { params: Arc::new(params), workload: None, parse_command };
        ClusterSpec::new(&[(1, MONITOR), (1, NOTIFIER), (SERVICE_COUNT, SERVICE)], 1, machine)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        all(settings)
    }
}
