//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting, engine_settings,
};
use faultscope_protocol::detector::{Command, DetectionMethod, Member, Params, Rule};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::properties;
use super::strings::{command, command_name, setting};

/// The model of the failure detector.
pub(super) struct DetectorModel;

const COMMANDS: &[CommandSchema] = &[
    command::HANG.targeting(CommandTarget::Server, &[]),
    command::WAKE.targeting(CommandTarget::Server, &[]),
    command::UNPLUG.targeting(CommandTarget::Server, &[]),
    command::PLUG.targeting(CommandTarget::Server, &[]),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    Ok(match ParsedCommand::parse(COMMANDS, tokens)?.name {
        command_name::HANG => Command::Hang,
        command_name::WAKE => Command::Wake,
        command_name::UNPLUG => Command::Unplug,
        _ => Command::Plug,
    })
}

impl LabModel for DetectorModel {
    type Machine = Member;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::METHOD.schema(),
            setting::MEMBERS.schema(),
            setting::INTERVAL_US.schema(),
            setting::TIMEOUT_US.schema(),
            setting::ACK_US.schema(),
            setting::MISSES.schema(),
            setting::THRESHOLD.schema(),
            setting::PAUSE_US.schema(),
            setting::DEVIATION_US.schema(),
            setting::LOOK_US.schema(),
            setting::HELPERS.schema(),
            setting::SUSPICION_US.schema(),
            setting::ALONE_US.schema(),
            setting::GOSSIP_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((2_000, 12_000), (0, 1_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Member> {
        let machine = TypedFactory { params: Arc::new(params(settings)), workload: None, parse_command };
        ClusterSpec::new(&[(settings.read(setting::MEMBERS), 0)], 0, machine)
    }

    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        use DetectionMethod::{Heartbeat, Phi, Ping, Swim};
        let phi_keys =
            [setting::THRESHOLD.key, setting::PAUSE_US.key, setting::DEVIATION_US.key, setting::LOOK_US.key];
        let swim_keys =
            [setting::HELPERS.key, setting::SUSPICION_US.key, setting::ALONE_US.key, setting::GOSSIP_US.key];
        let methods: &[DetectionMethod] = match () {
            () if key == setting::TIMEOUT_US.key => &[Heartbeat],
            () if key == setting::ACK_US.key => &[Ping, Swim],
            () if key == setting::MISSES.key => &[Ping],
            () if phi_keys.contains(&key) => &[Phi],
            () if swim_keys.contains(&key) => &[Swim],
            () => return None,
        };
        (!methods.contains(&settings.read(setting::METHOD))).then_some(setting::METHOD.key)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }
}

pub(super) fn params(settings: &Settings) -> Params {
    Params {
        method: settings.read(setting::METHOD),
        without: settings.disabled_rule_mask(),
        interval_us: settings.read(setting::INTERVAL_US),
        timeout_us: settings.read(setting::TIMEOUT_US),
        ack_us: settings.read(setting::ACK_US),
        misses: settings.read(setting::MISSES),
        threshold: settings.read(setting::THRESHOLD),
        tick_us: settings.read(setting::LOOK_US),
        deviation_us: settings.read(setting::DEVIATION_US),
        pause_us: settings.read(setting::PAUSE_US),
        indirect_probes: settings.read(setting::HELPERS),
        suspicion_us: settings.read(setting::SUSPICION_US),
        max_suspicion_us: settings.read(setting::ALONE_US),
        gossip_us: settings.read(setting::GOSSIP_US),
    }
}
