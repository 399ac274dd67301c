//! The model: settings, cluster and commands.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::clocks::ntp::{Command, NtpNode, Params, Rule};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::properties;
use super::strings::{argument, command, command_name, setting};

/// The model of a time server and its two clients.
pub(in crate::clocks) struct NtpModel;

const CLIENT_ROLE: u8 = 1;
/// The most by which one command moves a clock: a day.
pub(super) const MAX_ADJUSTMENT_MS: u64 = 86_400_000;
const AMOUNT: Argument =
    argument::MILLISECONDS.argument(ArgumentKind::Number { min: 0, max: MAX_ADJUSTMENT_MS, default: 400 });

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(NtpModel::COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::ADVANCE => Command::Adjust { by_us: parsed.number(0) as i64 * 1_000 },
        command_name::REWIND => Command::Adjust { by_us: parsed.number(0) as i64 * -1_000 },
        _ => Command::Sync,
    })
}

impl LabModel for NtpModel {
    type Machine = NtpNode;

    const COMMANDS: &'static [CommandSchema] = &[
        command::SYNC.targeting(CommandTarget::Role(CLIENT_ROLE), &[]),
        command::ADVANCE.targeting(CommandTarget::Role(CLIENT_ROLE), &[AMOUNT]),
        command::REWIND.targeting(CommandTarget::Role(CLIENT_ROLE), &[AMOUNT]),
    ];

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::BEHIND_US.schema(),
            setting::AHEAD_US.schema(),
            setting::DRIFT_PPM.schema(),
            setting::POLLING.schema(),
            setting::POLL_US.schema(),
            setting::PROCESSING_US.schema(),
            setting::STEP_THRESHOLD_US.schema(),
            setting::PANIC_THRESHOLD_S.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((10_000, 30_000), (0, 0)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<NtpNode> {
        let params = Arc::new(Params {
            without: settings.disabled_rule_mask(),
            behind_us: settings.read(setting::BEHIND_US),
            ahead_us: settings.read(setting::AHEAD_US),
            drift_ppm: settings.read(setting::DRIFT_PPM),
            poll_us: settings.read(setting::POLLING).then(|| settings.read(setting::POLL_US)),
            processing_us: settings.read(setting::PROCESSING_US),
            step_threshold_us: settings.read(setting::STEP_THRESHOLD_US),
            panic_threshold_us: settings.read(setting::PANIC_THRESHOLD_S) * 1_000_000,
        });
        ClusterSpec::new(
            &[(1, 0), (2, CLIENT_ROLE)],
            0,
            TypedFactory { params, workload: None, parse_command },
        )
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}
