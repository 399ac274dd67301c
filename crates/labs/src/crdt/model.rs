//! The model of replicated data types: settings, cluster and commands.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine, engine_settings,
};
use faultscope_protocol::crdt::{
    Command, DataType, Item, Kind, MAX_TEXT_LENGTH, Params, REPLICAS, Replica, Rule,
};
use faultscope_sim::{ParseCommandError, Property, PropertyId, TypedFactory};

use super::properties;
use super::strings::{argument, command, command_name, setting};

pub(super) struct CrdtModel {
    pub(super) data_type: DataType,
    /// The properties to check.
    checked: &'static [PropertyId],
}

impl CrdtModel {
    pub(super) const fn new(data_type: DataType, checked: &'static [PropertyId]) -> Self {
        Self { data_type, checked }
    }

    /// Returns the range of the time between automatic edits.
    ///
    /// Every replica writes every edit, and state-based types have no window to bound their pending writes. Their
    /// workload therefore uses at most half of a disk's throughput, which leaves the rest for clearing a backlog.
    fn edit_interval_us(&self, settings: &Settings) -> (u64, u64) {
        let writes = if self.data_type.is_operation_based() { 0 } else { 2 * REPLICAS.len() as u64 };
        let min_us = writes * settings.read(engine::DISK_US).1;
        let (low_us, high_us) = settings.read(setting::INTERVAL_US);
        let extra_us = min_us.saturating_sub(low_us);
        (low_us + extra_us, high_us + extra_us)
    }
}

const ITEM: Argument = argument::ITEM.argument(ArgumentKind::Choice(&Item::IDS));
const VALUE: Argument = argument::VALUE.argument(ArgumentKind::Number { min: 0, max: 999, default: 1 });
/// Concurrent insertions let every replica contribute a text of the full length.
const MAX_INDEX: u64 = (REPLICAS.len() * MAX_TEXT_LENGTH) as u64;
const INDEX: Argument = argument::INDEX.argument(ArgumentKind::Number { min: 0, max: MAX_INDEX, default: 0 });
const LETTER: Argument = argument::LETTER.argument(ArgumentKind::Choice(&[
    "a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l", "m", "n", "o", "p", "q", "r", "s", "t", "u",
    "v", "w", "x", "y", "z",
]));

const ADD: CommandSchema = command::ADD.targeting(CommandTarget::Server, &[ITEM]);
const REMOVE: CommandSchema = command::REMOVE.targeting(CommandTarget::Server, &[ITEM]);
const INCREMENT: CommandSchema = command::INCREMENT.targeting(CommandTarget::Server, &[]);
const DECREMENT: CommandSchema = command::DECREMENT.targeting(CommandTarget::Server, &[]);
const SET: CommandSchema = command::SET.targeting(CommandTarget::Server, &[VALUE]);
const INSERT: CommandSchema = command::INSERT.targeting(CommandTarget::Server, &[INDEX, LETTER]);
const DELETE: CommandSchema = command::DELETE.targeting(CommandTarget::Server, &[INDEX]);
const MANUAL: CommandSchema = command::MANUAL.targeting(CommandTarget::Server, &[]);
const AUTOMATIC: CommandSchema = command::AUTOMATIC.targeting(CommandTarget::Server, &[]);
const COMMANDS: &[CommandSchema] =
    &[ADD, REMOVE, INCREMENT, DECREMENT, SET, INSERT, DELETE, MANUAL, AUTOMATIC];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::ADD => Command::Add(Item::ALL[parsed.number(0) as usize]),
        command_name::REMOVE => Command::Remove(Item::ALL[parsed.number(0) as usize]),
        command_name::INCREMENT => Command::Increment,
        command_name::DECREMENT => Command::Decrement,
        command_name::SET => Command::Set(parsed.number(0) as u32),
        command_name::INSERT => Command::Insert {
            index: parsed.number(0) as u8,
            character: char::from(b'a' + parsed.number(1) as u8),
        },
        command_name::MANUAL => Command::Manual,
        command_name::AUTOMATIC => Command::Automatic,
        _ => Command::Delete { index: parsed.number(0) as u8 },
    })
}

impl LabModel for CrdtModel {
    type Machine = Replica;

    fn settings(&self) -> Vec<Setting> {
        let mut settings =
            vec![setting::AUTOMATIC.schema(), setting::INTERVAL_US.schema(), setting::SYNC_US.schema()];
        if matches!(self.data_type, DataType::LwwRegister | DataType::NewestList) {
            settings.push(setting::TIMESTAMPS.schema());
        }
        settings.push(disabled_rules_setting(Rule::SWITCHABLE));
        settings.extend(engine_settings((10_000, 10_000), (0, 0)));
        settings
    }

    fn commands(&self) -> &'static [CommandSchema] {
        match self.data_type.kind() {
            Kind::Set => &[ADD, REMOVE, MANUAL, AUTOMATIC],
            Kind::Counter => &[INCREMENT, DECREMENT, MANUAL, AUTOMATIC],
            Kind::Register => &[SET, MANUAL, AUTOMATIC],
            Kind::Text => &[INSERT, DELETE, MANUAL, AUTOMATIC],
        }
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Replica> {
        let params = Params {
            data_type: self.data_type.without(settings.disabled_rule_mask()),
            without: settings.disabled_rule_mask(),
            uses_wall_clock: settings.read(setting::TIMESTAMPS),
            is_automatic: settings.read(setting::AUTOMATIC),
            interval_us: self.edit_interval_us(settings),
            sync_us: settings.read(setting::SYNC_US),
        };
        let factory = TypedFactory { params: Arc::new(params), workload: None, parse_command };
        ClusterSpec { has_durable_notes: true, ..ClusterSpec::new(&[(REPLICAS.len() as u16, 0)], 0, factory) }
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        let mut properties = properties::all(settings);
        properties.retain(|property| self.checked.iter().any(|id| id.as_str() == property.id));
        properties
    }
}
