//! The model of a database and its sessions: settings, cluster and commands.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabAssumptions, LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting, engine_settings,
};
use faultscope_protocol::isolation::{Command, Isolation, Level, Params, Rule, Scenario, Schedule};
use faultscope_sim::{ParseCommandError, Property, PropertyId, TypedFactory};

use super::strings::{command, command_name, setting};
use super::{properties, query};

pub(super) struct IsolationModel {
    pub(super) level: Level,
    /// The properties that the level is meant to guarantee.
    checked: &'static [PropertyId],
}

impl IsolationModel {
    pub(super) const fn new(level: Level, checked: &'static [PropertyId]) -> Self {
        Self { level, checked }
    }
}

const COMMANDS: &[CommandSchema] = &[
    command::NEXT.targeting(CommandTarget::Client, &[]),
    command::ABORT.targeting(CommandTarget::Client, &[]),
    command::RETRY.targeting(CommandTarget::Client, &[]),
    command::MANUAL.targeting(CommandTarget::Client, &[]),
    command::MANUAL.targeting(CommandTarget::Server, &[]),
    command::AUTOMATIC.targeting(CommandTarget::Client, &[]),
    command::AUTOMATIC.targeting(CommandTarget::Server, &[]),
    command::RESET.targeting(CommandTarget::Client, &[]),
    command::RESET.targeting(CommandTarget::Server, &[]),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    Ok(match ParsedCommand::parse(COMMANDS, tokens)?.name {
        command_name::NEXT => Command::Next,
        command_name::ABORT => Command::Abort,
        command_name::RETRY => Command::Retry,
        command_name::MANUAL => Command::Manual,
        command_name::AUTOMATIC => Command::Automatic,
        _ => Command::Reset,
    })
}

fn has_schedule(settings: &Settings) -> bool {
    !settings.read(setting::SCHEDULE).is_empty()
}

impl LabModel for IsolationModel {
    type Machine = Isolation;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings =
            vec![setting::SCENARIO.schema(), setting::SCHEDULE.schema(), setting::AUTOMATIC.schema()];
        if self.level == Level::TwoPhaseLocking {
            settings.push(setting::DEADLOCKS.schema());
        }
        if self.level == Level::MysqlRepeatableRead {
            settings.push(setting::POSTGRESQL.schema());
        }
        settings.extend([
            setting::THINK_US.schema(),
            setting::RETRY_US.schema(),
            setting::IDLE_TIMEOUT_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ]);
        settings.extend(engine_settings((5_000, 5_000), (1_000, 1_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Isolation> {
        let params = Params {
            level: if settings.read(setting::POSTGRESQL) { Level::RepeatableRead } else { self.level },
            deadlocks: settings.read(setting::DEADLOCKS),
            without: settings.disabled_rule_mask(),
            scenario: if has_schedule(settings) {
                Scenario::Schedule
            } else {
                settings.read(setting::SCENARIO)
            },
            // The text is incomplete while it is being typed. Nothing runs then, and the diagram shows the error.
            schedule: settings.read(setting::SCHEDULE).parse().unwrap_or(Schedule::EMPTY),
            is_automatic: settings.read(setting::AUTOMATIC),
            think_us: settings.read(setting::THINK_US),
            retry_us: settings.read(setting::RETRY_US),
            idle_timeout_us: settings.read(setting::IDLE_TIMEOUT_US),
        };
        let sessions = params.sessions();
        let factory = TypedFactory { params: Arc::new(params), workload: None, parse_command };
        ClusterSpec { has_durable_notes: true, ..ClusterSpec::new(&[(1, 0)], sessions, factory) }
    }

    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        (key == setting::SCENARIO.key && has_schedule(settings)).then_some(setting::SCHEDULE.key)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        let malformed =
            query::schedule_error(settings).map(|error| properties::malformed_schedule(error.position));
        malformed.into_iter().chain(properties::select(self.checked, self.settle_time_us(settings))).collect()
    }
}
