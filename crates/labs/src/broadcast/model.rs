//! The model of broadcast: settings, cluster and commands.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting, engine,
    engine_settings,
};
use faultscope_protocol::broadcast::{Command, Order, Params, Process, Reliability, Rule, WINDOW};
use faultscope_sim::{ParseCommandError, Property, PropertyId, TypedFactory};

use super::properties;
use super::strings::{command, property, setting};

pub(super) struct BroadcastModel {
    pub(super) order: Order,
    /// The reliability, unless the setting `relay` chooses it.
    fixed_reliability: Option<Reliability>,
    /// The properties to check. Relaying adds agreement.
    checked: &'static [PropertyId],
}

impl BroadcastModel {
    pub(super) const fn new(order: Order, checked: &'static [PropertyId]) -> Self {
        Self { order, fixed_reliability: None, checked }
    }

    pub(super) const fn with_reliability(self, reliability: Reliability) -> Self {
        Self { fixed_reliability: Some(reliability), ..self }
    }

    fn reliability(&self, settings: &Settings) -> Reliability {
        self.fixed_reliability.unwrap_or_else(|| settings.read(setting::RELAY))
    }
}

/// Returns the time of a round trip that waits behind a disk write for every outstanding message.
pub(super) fn max_ack_delay_us(settings: &Settings) -> u64 {
    let outstanding = u64::from(WINDOW) * u64::from(settings.read(setting::PROCESSES));
    outstanding * settings.read(engine::DISK_US).1 + settings.round_trip_us()
}

const COMMANDS: &[CommandSchema] = &[command::BROADCAST.targeting(CommandTarget::Server, &[])];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    ParsedCommand::parse(COMMANDS, tokens).map(|_| Command::Broadcast)
}

impl LabModel for BroadcastModel {
    type Machine = Process;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::PROCESSES.schema(),
            setting::AUTOMATIC.schema(),
            setting::INTERVAL_US.schema(),
            setting::RETRY_US.schema(),
        ];
        if self.fixed_reliability.is_none() {
            settings.push(setting::RELAY.schema());
        }
        settings.push(disabled_rules_setting(Rule::SWITCHABLE));
        settings.extend(engine_settings((10_000, 10_000), (0, 0)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Process> {
        let params = Params {
            order: self.order,
            reliability: self.reliability(settings),
            without: settings.disabled_rule_mask(),
            is_automatic: settings.read(setting::AUTOMATIC),
            interval_us: settings.read(setting::INTERVAL_US),
            retry_us: settings.read(setting::RETRY_US),
            max_ack_delay_us: max_ack_delay_us(settings),
        };
        let factory = TypedFactory { params: Arc::new(params), workload: None, parse_command };
        ClusterSpec {
            has_durable_notes: true,
            ..ClusterSpec::new(&[(settings.read(setting::PROCESSES), 0)], 0, factory)
        }
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        let is_relayed = self.reliability(settings) != Reliability::BestEffort;
        let checked = self.checked.iter().chain(is_relayed.then_some(&property::AGREEMENT));
        let mut properties = properties::all();
        properties.retain(|property| checked.clone().any(|id| id.as_str() == property.id));
        properties
    }
}
