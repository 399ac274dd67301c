//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::quorum::{Command, MAX_KEYS, Params, Quorum, Rule};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::properties::{self, ConsistencyGuarantee};
use super::strings::{argument, command, command_name, setting};

pub(super) struct QuorumModel {
    pub(super) guarantee: ConsistencyGuarantee,
    pub(super) commands: &'static [CommandSchema],
}

/// The largest value that a command accepts.
pub(super) const MAX_VALUE: u64 = 9_999_999;

const KEY: Argument =
    argument::KEY.argument(ArgumentKind::Number { min: 1, max: MAX_KEYS as u64, default: 1 });
const VALUE: Argument = argument::VALUE.argument(ArgumentKind::Number { min: 0, max: MAX_VALUE, default: 7 });

/// All client commands. The last, `add`, is offered only where a value can have several items.
pub(super) const CART_COMMANDS: &[CommandSchema] = &[
    command::READ.targeting(CommandTarget::Client, &[KEY]),
    command::WRITE.targeting(CommandTarget::Client, &[KEY, VALUE]),
    command::DELETE.targeting(CommandTarget::Client, &[KEY]),
    command::ADD.targeting(CommandTarget::Client, &[KEY, VALUE]),
];
pub(super) const REGISTER_COMMANDS: &[CommandSchema] = CART_COMMANDS.split_at(3).0;

fn parse_command(commands: &[CommandSchema], args: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(commands, args)?;
    let key = parsed.number(0) as u8;
    Ok(match parsed.name {
        command_name::WRITE => Command::Write { key, value: parsed.number(1) as u32 },
        command_name::ADD => Command::Add { key, value: parsed.number(1) as u32 },
        command_name::DELETE => Command::Delete { key },
        _ => Command::Read { key },
    })
}

/// Generates the workload: each client writes a unique value to a key, reads it, and moves to the next key.
fn next_command(params: &Params, client: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    let round = number / 2;
    let key = (round % u64::from(params.keys.max(1))) as u8 + 1;
    let value = round % (MAX_VALUE / 10) * 10 + u64::from(client.number());
    if number.is_multiple_of(2) { Command::Write { key, value: value as u32 } } else { Command::Read { key } }
}

impl LabModel for QuorumModel {
    type Machine = Quorum;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::SERVERS.schema(),
            setting::REPLICAS.schema(),
            setting::READ_QUORUM.schema(),
            setting::WRITE_QUORUM.schema(),
            setting::VERSIONS.schema(),
            setting::CLIENTS.schema(),
            setting::COMMANDS.schema(),
            setting::KEYS.schema(),
            setting::PATIENCE_US.schema(),
            setting::TIMEOUT_US.schema(),
            setting::HANDOFF_US.schema(),
            setting::ANTI_ENTROPY_US.schema(),
            setting::THINK_US.schema(),
            setting::TOMBSTONE_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((3_000, 8_000), (1_000, 2_000)));
        settings
    }

    fn commands(&self) -> &'static [CommandSchema] {
        self.commands
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Quorum> {
        let machine = TypedFactory {
            params: Arc::new(params(settings)),
            workload: Some(settings.workload(
                5_000..15_000,
                setting::THINK_US,
                settings.read(setting::COMMANDS),
                next_command,
            )),
            parse_command: if self.commands.len() == CART_COMMANDS.len() {
                |args| parse_command(CART_COMMANDS, args)
            } else {
                |args| parse_command(REGISTER_COMMANDS, args)
            },
        };
        ClusterSpec::new(&[(settings.read(setting::SERVERS), 0)], settings.read(setting::CLIENTS), machine)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::for_guarantee(self.guarantee, settings)
    }
}

fn params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        versions: settings.read(setting::VERSIONS),
        replicas: settings.read(setting::REPLICAS),
        read_quorum: settings.read(setting::READ_QUORUM),
        write_quorum: settings.read(setting::WRITE_QUORUM),
        keys: settings.read(setting::KEYS),
        retry_us: settings.read(setting::PATIENCE_US),
        timeout_us: settings.read(setting::TIMEOUT_US),
        handoff_us: settings.read(setting::HANDOFF_US),
        anti_entropy_us: settings.read(setting::ANTI_ENTROPY_US),
        tombstone_us: settings.read(setting::TOMBSTONE_US),
    }
}
