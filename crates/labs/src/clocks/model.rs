//! The model of logical clocks: settings, cluster and commands.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting,
    engine_settings,
};
use faultscope_protocol::clocks::logical::{ClockKind, Command, Params, Process, Rule};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::properties;
use super::strings::{argument, command, command_name, setting};

pub(super) struct LogicalModel {
    pub(super) clock: ClockKind,
    /// Whether a smaller timestamp is taken to mean that its event happened before.
    pub(super) infers_causality: bool,
}

impl LogicalModel {
    pub(super) const fn new(clock: ClockKind) -> Self {
        Self { clock, infers_causality: matches!(clock, ClockKind::Vector) }
    }
}

const COMMANDS: &[CommandSchema] = &[
    command::EVENT.targeting(CommandTarget::Server, &[]),
    command::SEND.targeting(CommandTarget::Server, &[argument::TO.argument(ArgumentKind::Server)]),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::EVENT => Command::Event,
        _ => Command::Send { to: parsed.node(0) },
    })
}

impl LabModel for LogicalModel {
    type Machine = Process;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings =
            vec![setting::PROCESSES.schema(), setting::AUTOMATIC.schema(), setting::INTERVAL_US.schema()];
        if self.clock == ClockKind::Hybrid {
            settings.extend([
                setting::FUTURE.schema(),
                setting::MAX_OFFSET_US.schema(),
                setting::MAX_COUNTER.schema(),
                setting::OVERFLOW.schema(),
            ]);
        }
        settings.extend([setting::SELECTED.schema(), setting::COMPARED.schema()]);
        settings.push(disabled_rules_setting(Rule::SWITCHABLE));
        settings.extend(engine_settings((10_000, 10_000), (0, 0)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Process> {
        let mut params = Params {
            clock: self.clock,
            without: settings.disabled_rule_mask(),
            is_automatic: settings.read(setting::AUTOMATIC),
            interval_us: settings.read(setting::INTERVAL_US),
            ..Params::DEFAULT
        };
        if self.clock == ClockKind::Hybrid {
            params.future = settings.read(setting::FUTURE);
            params.max_offset_us = settings.read(setting::MAX_OFFSET_US);
            params.max_counter = settings.read(setting::MAX_COUNTER);
            params.overflow = settings.read(setting::OVERFLOW);
        }
        let factory = TypedFactory { params: Arc::new(params), workload: None, parse_command };
        ClusterSpec {
            has_durable_notes: true,
            ..ClusterSpec::new(&[(settings.read(setting::PROCESSES), 0)], 0, factory)
        }
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all(self.infers_causality)
    }
}
