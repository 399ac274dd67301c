//! The model: settings, cluster and commands.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting, engine_settings,
};
use faultscope_protocol::isolation::percolator::{Command, Params, Percolator, Rule};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::properties;
use super::strings::{command, command_name, setting};

const MIN_RETRY_US: u64 = 200_000;

const ROW_ROLE: u8 = 0;
const ORACLE_ROLE: u8 = 1;
const CLIENT_ROLE: u8 = 2;

/// The model of two row servers, a timestamp oracle and two clients.
pub(in crate::isolation) struct PercolatorModel;

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(PercolatorModel::COMMANDS, tokens)?;
    Ok(if parsed.name == command_name::NEXT { Command::Next } else { Command::Read })
}

impl LabModel for PercolatorModel {
    type Machine = Percolator;

    const COMMANDS: &'static [CommandSchema] = &[
        command::NEXT.targeting(CommandTarget::Role(CLIENT_ROLE), &[]),
        command::READ.targeting(CommandTarget::Role(CLIENT_ROLE), &[]),
    ];

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::AUTOMATIC.schema(),
            setting::LOCK_TIMEOUT_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((5_000, 10_000), (0, 0)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Percolator> {
        let factory =
            TypedFactory { params: Arc::new(build_params(settings)), workload: None, parse_command };
        ClusterSpec {
            has_durable_notes: true,
            ..ClusterSpec::new(&[(2, ROW_ROLE), (1, ORACLE_ROLE), (2, CLIENT_ROLE)], 0, factory)
        }
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }
}

pub(super) fn build_params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        is_automatic: settings.read(setting::AUTOMATIC),
        lock_timeout_us: settings.read(setting::LOCK_TIMEOUT_US),
        retry_us: settings.round_trip_us().max(MIN_RETRY_US),
    }
}
