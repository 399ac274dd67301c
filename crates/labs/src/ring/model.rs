//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::Variant;
use faultscope_framework::lab::config_builder::parse_settings;
use faultscope_framework::lab::experiment::ProductPreset;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{LabModel, TypedCluster, VariantRow};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::ring::placement::{Algorithm, PlacementScheme};
use faultscope_protocol::ring::{Command, FIRST_NAMED_KEY, KEY_NAMES, Params, Ring, Rule};
use faultscope_sim::{ClientWorkload, MakeCommand, ParseCommandError, Property, TypedFactory};

use super::properties;
use super::query::{has_load_bound, has_ring};
use super::strings::{argument, command, command_name, setting};

/// The index of the key that the hot workload reads.
pub(super) const HOT_KEY: u32 = 7;

/// The role of every storage node except the first, which is the coordinator.
const STORE: u8 = 0;
pub(super) const COORDINATOR: u8 = 1;

/// The maximum number of servers in a run, including those that join later.
const MAX_SERVERS: usize = 12;
/// The number of keys that the workload writes, kept small to bound the monitors' state.
const WRITTEN_KEYS: u32 = 64;
/// The number of replicas that adds the cost of a Raft step to the mean step of a rebalancing.
const REPLICAS_PER_STEP_COST: u32 = 160;

pub(super) struct RingModel {
    pub(super) algorithm: Algorithm,
}

const KEY: Argument =
    argument::KEY.argument(ArgumentKind::Number { min: 0, max: Params::MAX_KEYS as u64 - 1, default: 17 });

const COMMANDS: &[CommandSchema] = &[
    command::JOIN.targeting(CommandTarget::JoiningServer, &[]),
    command::LEAVE.targeting(CommandTarget::Role(STORE), &[]),
    command::REMOVE
        .targeting(CommandTarget::Role(COORDINATOR), &[argument::NODE.argument(ArgumentKind::Role(STORE))]),
    command::GET.targeting(CommandTarget::Client, &[KEY]),
    command::PUT.targeting(
        CommandTarget::Client,
        &[KEY, argument::VALUE.argument(ArgumentKind::Number { min: 0, max: 999_999, default: 1 })],
    ),
    command::READ
        .targeting(CommandTarget::Client, &[argument::KEY.argument(ArgumentKind::Choice(&KEY_NAMES))]),
];

fn parse_command(args: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, args)?;
    Ok(match parsed.name {
        command_name::JOIN => Command::Join,
        command_name::LEAVE => Command::Leave,
        command_name::REMOVE => Command::Remove { node: parsed.node(0) },
        command_name::GET => Command::Get { key: parsed.number(0) as u32 },
        command_name::READ => Command::Get { key: FIRST_NAMED_KEY + parsed.number(0) as u32 },
        _ => Command::Put { key: parsed.number(0) as u32, value: parsed.number(1) },
    })
}

/// Returns the default workload.
fn default_workload() -> ClientWorkload<Ring> {
    ClientWorkload {
        gate: None,
        is_colocated: false,
        start_us: 20_000..60_000,
        think_us: 5_000..40_000,
        count: u64::MAX,
        make: Box::new(random_command),
    }
}

/// Generates a command. A quarter of them write to a small key set, which also gets a third of the reads.
fn random_command(params: &Params, _: NodeId, number: u64, env: &mut dyn Environment) -> Command {
    let key_count = params.key_count().max(1);
    let kind = env.choose("operation", 8);
    let index = env.choose("key", if kind < 4 { key_count.min(WRITTEN_KEYS) } else { key_count });
    let key = params.key_ids().start + index;
    if kind < 2 { Command::Put { key, value: number } } else { Command::Get { key } }
}

/// Returns a workload in which nine operations in ten read one hot key.
fn hot_key_workload() -> ClientWorkload<Ring> {
    let make: MakeCommand<Ring> = Box::new(|params, client, number, env| {
        if env.choose("hot", 10) > 0 {
            Command::Get { key: params.key_ids().start + HOT_KEY }
        } else {
            random_command(params, client, number, env)
        }
    });
    ClientWorkload { think_us: 2_000..10_000, make, ..default_workload() }
}

/// Returns a workload that reads the keys in turn, slowly enough to follow each request.
fn slow_workload() -> ClientWorkload<Ring> {
    let make: MakeCommand<Ring> = Box::new(|params, _, number, _| {
        let index = number % u64::from(params.key_count().max(1));
        Command::Get { key: params.key_ids().start + index as u32 }
    });
    ClientWorkload {
        start_us: 20_000..21_000,
        think_us: 60_000..61_000,
        count: u64::MAX,
        make,
        gate: None,
        is_colocated: false,
    }
}

impl RingModel {
    pub(super) fn params(&self, settings: &Settings) -> Params {
        Params {
            algorithm: self.algorithm,
            virtual_nodes: settings.read(setting::VIRTUAL_NODES),
            hashed_keys: settings.read(setting::HASHED_KEYS),
            bound_percent: settings.read(setting::BOUND_PERCENT),
            proxy: settings.read(setting::PROXY),
            replication_factor: settings.read(setting::REPLICATION_FACTOR),
            keys: settings.read(setting::KEYS),
            named_keys: settings.read(setting::NAMED_KEYS),
            named_servers: settings.read(setting::NAMED_SERVERS),
            batch_keys: settings.read(setting::BATCH_KEYS),
            retry_us: settings.read(setting::RETRY_US),
            members: settings.read(setting::NODES),
            join_after_us: settings.read(setting::JOIN_AFTER_US),
            leave_after_us: settings.read(setting::LEAVE_AFTER_US),
            without: settings.disabled_rule_mask(),
            ..Params::default()
        }
    }
}

impl LabModel for RingModel {
    type Machine = Ring;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![setting::NODES.schema(), setting::NAMED_SERVERS.schema()];
        if self.algorithm.has_virtual_nodes() {
            settings.push(setting::VIRTUAL_NODES.schema());
        }
        if self.algorithm.supports_proxy() {
            settings.push(setting::PROXY.schema());
        }
        if has_load_bound(self.algorithm) {
            settings.push(setting::BOUND_PERCENT.schema());
        }
        settings.push(setting::REPLICATION_FACTOR.schema());
        settings.extend([setting::KEYS.schema(), setting::NAMED_KEYS.schema()]);
        if self.algorithm == Algorithm::ModN {
            settings.push(setting::HASHED_KEYS.schema());
        }
        settings.push(setting::LOOK_UP.schema());
        if has_ring(self.algorithm) {
            settings.push(setting::COMPARE.schema());
        }
        settings.extend([
            setting::CLIENTS.schema(),
            setting::READS.schema(),
            setting::JOIN_AFTER_US.schema(),
            setting::LEAVE_AFTER_US.schema(),
            setting::BATCH_KEYS.schema(),
            setting::RETRY_US.schema(),
        ]);
        settings.push(disabled_rules_setting(Rule::SWITCHABLE));
        settings.extend(engine_settings((8_000, 20_000), (0, 2_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Ring> {
        let params = self.params(settings);
        let spares = u16::from(params.join_after_us > 0);
        let roles = [(1, COORDINATOR), (params.members as u16 + spares - 1, STORE)];
        let workload = match settings.read(setting::READS) {
            setting::Reads::Spread => Some(default_workload()),
            setting::Reads::Hot => Some(hot_key_workload()),
            setting::Reads::Slow => Some(slow_workload()),
            setting::Reads::None => None,
        };
        let machine = TypedFactory { params: Arc::new(params), workload, parse_command };
        let cluster = ClusterSpec::new(&roles, settings.read(setting::CLIENTS), machine);
        ClusterSpec { max_servers: MAX_SERVERS, writeback_delay_us: 0, ..cluster }
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::for_algorithm(self.algorithm)
    }

    fn step_cost(&self, settings: &Settings) -> u32 {
        // A change of membership makes every server go through its keys, and takes few steps.
        1 + settings.read(setting::KEYS) * settings.read(setting::REPLICATION_FACTOR) / REPLICAS_PER_STEP_COST
    }
}

/// Returns the placement scheme configured by a product's run spec.
pub(super) fn product_scheme(variant: &VariantRow<RingModel>, product: &ProductPreset) -> PlacementScheme {
    let settings = parse_settings(&variant.settings(), product.settings());
    let settings = settings.unwrap_or_else(|error| panic!("{}: {}", product.name, error.message(Lang::En)));
    variant.model.params(&settings).scheme()
}
