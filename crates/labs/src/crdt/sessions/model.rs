//! The model: settings, cluster and commands.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::crdt::sessions::{
    Command, Guarantee, Key, Operation, Params, REPLICAS, Rule, Sessions,
};
use faultscope_sim::{ParseCommandError, Property, PropertyId, TypedFactory};

use super::properties;
use super::strings::{argument, command, command_name, setting};
use crate::crdt::strings::property;

const MIN_RETRY_US: u64 = 200_000;

const REPLICA_ROLE: u8 = 0;
const CLIENT_ROLE: u8 = 1;

/// The names of [`Guarantee::ALL`] in run specs.
pub(super) const GUARANTEE_IDS: [&str; 7] =
    ["session", "eventual", "prefix", "monotonic", "own", "bounded", "strong"];
/// The names of [`Key::ALL`] in each scenario, and in traces. Commands accept all, so that scenarios can be switched.
pub(super) const KEY_IDS: [&str; 9] =
    ["photo", "album", "reply", "visitors", "home", "report", "x", "y", "z"];

const REPLICA: Argument = argument::REPLICA.argument(ArgumentKind::Choice(&["n1", "n2", "n3"]));
const KEY: Argument = argument::KEY.argument(ArgumentKind::Choice(&KEY_IDS));
const GUARANTEE: Argument = argument::GUARANTEE.argument(ArgumentKind::Choice(&GUARANTEE_IDS));
const VERSION: Argument =
    argument::VERSION.argument(ArgumentKind::Number { min: 1, max: u32::MAX as u64, default: 1 });

/// The model of three replicas and three clients.
pub(in crate::crdt) struct SessionsModel {
    /// See [`Params::is_sticky`].
    pub(super) is_sticky: bool,
    pub(super) claims: &'static [PropertyId],
}

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(SessionsModel::COMMANDS, tokens)?;
    let choice = |index| parsed.number(index) as usize;
    let key = |index| Key::ALL[choice(index) % Key::ALL.len()];
    let request = |index, operation| Command::Request { replica: REPLICAS[choice(index)], operation };
    Ok(match parsed.name {
        command_name::READ => request(0, Operation::Read(None)),
        command_name::GET => request(1, Operation::Read(Some(Guarantee::ALL[choice(0)]))),
        command_name::WRITE => request(0, Operation::Write(key(1))),
        command_name::FETCH => Command::Fetch { key: key(0), version: parsed.number(1) as u32 },
        _ => Command::Sync,
    })
}

pub(super) fn retry_us(settings: &Settings) -> u64 {
    (2 * settings.round_trip_us()).max(MIN_RETRY_US)
}

impl LabModel for SessionsModel {
    type Machine = Sessions;

    const COMMANDS: &'static [CommandSchema] = &[
        command::READ.targeting(CommandTarget::Role(CLIENT_ROLE), &[REPLICA]),
        command::GET.targeting(CommandTarget::Role(CLIENT_ROLE), &[GUARANTEE, REPLICA]),
        command::WRITE.targeting(CommandTarget::Role(CLIENT_ROLE), &[REPLICA, KEY]),
        command::FETCH.targeting(CommandTarget::Role(REPLICA_ROLE), &[KEY, VERSION]),
        command::SYNC.targeting(CommandTarget::Role(REPLICA_ROLE), &[]),
    ];

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::AUTOMATIC.schema(),
            setting::SCENARIO.schema(),
            setting::GUARANTEE.schema(),
            setting::STALENESS_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((8_000, 12_000), (0, 0)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Sessions> {
        let params = Arc::new(Params {
            without: settings.disabled_rule_mask(),
            is_automatic: settings.read(setting::AUTOMATIC),
            is_sticky: self.is_sticky,
            guarantee: settings.read(setting::GUARANTEE),
            staleness_us: settings.read(setting::STALENESS_US),
            retry_us: retry_us(settings),
        });
        let factory = TypedFactory { params, workload: None, parse_command };
        ClusterSpec {
            has_durable_notes: true,
            ..ClusterSpec::new(&[(3, REPLICA_ROLE), (3, CLIENT_ROLE)], 0, factory)
        }
    }

    /// Omits an unclaimed guarantee if automatic reads never ask for it, as it would stay inconclusive.
    fn properties(&self, settings: &Settings) -> Vec<Property> {
        let asks =
            |part| !settings.read(setting::AUTOMATIC) || settings.read(setting::GUARANTEE).includes(part);
        let mut all = properties::all(settings);
        for (id, is_asked) in [
            (property::READ_YOUR_WRITES, asks(Guarantee::Own)),
            (property::MONOTONIC_READS, asks(Guarantee::Monotonic)),
            (property::FRESH_READS, asks(Guarantee::Bounded) || asks(Guarantee::Strong)),
        ] {
            all.retain(|property| property.id != id.as_str() || is_asked || self.claims.contains(&id));
        }
        all
    }
}
