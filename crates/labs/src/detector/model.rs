//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, MAX_DURATION_US, ParsedCommand, Setting, SettingKey, Settings,
    disabled_rules_setting, engine_settings,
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
        let defaults = Params::default();
        let mut settings = vec![
            setting::METHOD.choice(),
            setting::MEMBERS.number(2..=100, 4),
            setting::INTERVAL_US.micros(defaults.interval_us),
            setting::TIMEOUT_US.micros(defaults.timeout_us),
            setting::ACK_US.micros(defaults.ack_us),
            setting::MISSES.number(1..=10, u64::from(defaults.misses)),
            setting::THRESHOLD.number(5..=200, u64::from(defaults.threshold)),
            setting::PAUSE_US.micros(defaults.pause_us).within(0..=MAX_DURATION_US),
            setting::DEVIATION_US.micros(defaults.deviation_us),
            setting::LOOK_US.micros(defaults.tick_us),
            setting::HELPERS.number(0..=10, u64::from(defaults.indirect_probes)),
            setting::SUSPICION_US.micros(defaults.suspicion_us),
            setting::ALONE_US.micros(defaults.max_suspicion_us),
            setting::GOSSIP_US.micros(defaults.gossip_us).within(0..=MAX_DURATION_US),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((2_000, 12_000), (0, 1_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Member> {
        let machine = TypedFactory { params: Arc::new(params(settings)), workload: None, parse_command };
        ClusterSpec::new(&[(settings.number(setting::MEMBERS) as u16, 0)], 0, machine)
    }

    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        use setting::Method::{Heartbeat, Phi, Ping, Swim};
        let is_among = |keys: &[SettingKey<u64>]| keys.iter().any(|setting| setting.key == key);
        let methods: &[setting::Method] = match () {
            () if is_among(&[setting::TIMEOUT_US]) => &[Heartbeat],
            () if is_among(&[setting::ACK_US]) => &[Ping, Swim],
            () if is_among(&[setting::MISSES]) => &[Ping],
            () if is_among(&[
                setting::THRESHOLD,
                setting::PAUSE_US,
                setting::DEVIATION_US,
                setting::LOOK_US,
            ]) =>
            {
                &[Phi]
            }
            () if is_among(&[
                setting::HELPERS,
                setting::SUSPICION_US,
                setting::ALONE_US,
                setting::GOSSIP_US,
            ]) =>
            {
                &[Swim]
            }
            () => return None,
        };
        (!methods.contains(&settings.choice(setting::METHOD))).then_some(setting::METHOD.key)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }
}

pub(super) fn params(settings: &Settings) -> Params {
    Params {
        method: match settings.choice(setting::METHOD) {
            setting::Method::Ping => DetectionMethod::Ping,
            setting::Method::Phi => DetectionMethod::Phi,
            setting::Method::Swim => DetectionMethod::Swim,
            _ => DetectionMethod::Heartbeat,
        },
        without: settings.disabled_rule_mask(),
        interval_us: settings.number(setting::INTERVAL_US),
        timeout_us: settings.number(setting::TIMEOUT_US),
        ack_us: settings.number(setting::ACK_US),
        misses: settings.number(setting::MISSES) as u32,
        threshold: settings.number(setting::THRESHOLD) as u32,
        tick_us: settings.number(setting::LOOK_US),
        deviation_us: settings.number(setting::DEVIATION_US),
        pause_us: settings.number(setting::PAUSE_US),
        indirect_probes: settings.number(setting::HELPERS) as u32,
        suspicion_us: settings.number(setting::SUSPICION_US),
        max_suspicion_us: settings.number(setting::ALONE_US),
        gossip_us: settings.number(setting::GOSSIP_US),
    }
}
