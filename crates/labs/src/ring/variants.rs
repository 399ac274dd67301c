//! The lab's variants, which run one protocol with different placement algorithms.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::config_builder::parse_settings;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::experiment::ProductPreset;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, MAX_DURATION_US, ParsedCommand,
    Setting, Settings, disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, CommandConstraint, Variant};
use faultscope_protocol::ring::placement::{Algorithm, PlacementScheme, Proxy};
use faultscope_protocol::ring::{Command, FIRST_NAMED_KEY, KEY_NAMES, Message, Params, Ring, Rule};
use faultscope_sim::{ClientWorkload, FaultKind, MakeCommand, ParseCommandError, Property, TypedFactory};

use super::ownership::RingHistory;
use super::strings::{self, argument, command, command_name, setting, variant};
use super::{
    HOT_KEY, Node, World, controls, diagram, has_load_bound, has_ring, newest_view, node_appearance,
    properties, state,
};

/// The role of every storage node except the first, which is the coordinator.
const STORE: u8 = 0;
pub(super) const COORDINATOR: u8 = 1;

/// The maximum number of servers in a run, including those that join later.
const MAX_SERVERS: usize = 12;
/// The number of keys that the workload writes, kept small to bound the monitors' state.
const WRITTEN_KEYS: u32 = 64;

/// The maximum number of words in the lookup field.
const MAX_LOOKUP_WORDS: u64 = 12;

pub(super) struct RingModel {
    algorithm: Algorithm,
}

const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::FEW_REMOVED, strings::STEWARD_RETURNS],
};

/// Bounded loads do not claim minimal movement, since a change displaces a few other keys.
const BOUNDED_CLAIMS: &[&str] = &["one-owner", "within-bound", "distinct-replicas", "no-miss", "placed"];

const CLAIMS: &[&str] = &["one-owner", "only-what-must", "distinct-replicas", "no-miss", "placed"];

/// The properties that every modulo placement violates.
const VIOLATED_CLAIMS: &[&str] = &["one-owner", "only-what-must", "no-miss"];

/// Counterexample: the second server is removed from the list.
const SERVER_REMOVED: &str = "ring:by-position;r1;s1;join_after_us=0;leave_after_us=0;@200000do.n2.leave";

/// A preset that schedules the leave before the join, so that the leaving server is still the last one.
const LAST_LEAVES_FIRST: &[(&str, &str)] =
    &[(setting::JOIN_AFTER_US.key, "4000000"), (setting::LEAVE_AFTER_US.key, "400000")];

/// A ring that identifies servers by name.
pub(super) static RING: VariantRow<RingModel> = VariantRow {
    info: &variant::RING.correct(ASSUMPTIONS, CLAIMS),
    preset: &[],
    model: RingModel { algorithm: Algorithm::Ring },
};

/// A ring that identifies servers by list position.
pub(super) static BY_POSITION: VariantRow<RingModel> = VariantRow {
    info: &variant::BY_POSITION.naive(SERVER_REMOVED, ASSUMPTIONS, VIOLATED_CLAIMS),
    preset: &[],
    model: RingModel { algorithm: Algorithm::ByPosition },
};

/// A ring whose unmixed hash clusters keys.
pub(super) static UNMIXED: VariantRow<RingModel> = VariantRow {
    info: &variant::UNMIXED.naive("ring:unmixed;r1;s1", ASSUMPTIONS, &["within-bound"]),
    preset: &[(setting::BOUND_PERCENT.key, "200")],
    model: RingModel { algorithm: Algorithm::Unmixed },
};

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &RING,
    &VariantRow {
        info: &variant::KETAMA.correct(ASSUMPTIONS, CLAIMS),
        preset: &[],
        model: RingModel { algorithm: Algorithm::Ketama },
    },
    &VariantRow {
        info: &variant::JUMP.correct(ASSUMPTIONS, CLAIMS),
        preset: LAST_LEAVES_FIRST,
        model: RingModel { algorithm: Algorithm::Jump },
    },
    &VariantRow {
        info: &variant::RENDEZVOUS.correct(ASSUMPTIONS, CLAIMS),
        preset: &[],
        model: RingModel { algorithm: Algorithm::Rendezvous },
    },
    &VariantRow {
        info: &variant::BOUNDED_LOAD.correct(ASSUMPTIONS, BOUNDED_CLAIMS),
        preset: &[(setting::REPLICATION_FACTOR.key, "1")],
        model: RingModel { algorithm: Algorithm::BoundedLoad },
    },
    &VariantRow {
        info: &variant::SLOTS.correct(ASSUMPTIONS, CLAIMS),
        preset: &[],
        model: RingModel { algorithm: Algorithm::Slots },
    },
    &VariantRow {
        info: &variant::MOD_N.naive("ring:mod-n;r1;s2", ASSUMPTIONS, VIOLATED_CLAIMS),
        preset: &[],
        model: RingModel { algorithm: Algorithm::ModN },
    },
    &VariantRow {
        info: &variant::MOD_360.naive("ring:mod-360;r1;s2", ASSUMPTIONS, VIOLATED_CLAIMS),
        preset: &[],
        model: RingModel { algorithm: Algorithm::Mod360 },
    },
    &VariantRow {
        info: &variant::OFF_BY_RING.naive("ring:off-by-ring;r1;s2", ASSUMPTIONS, VIOLATED_CLAIMS),
        preset: &[],
        model: RingModel { algorithm: Algorithm::OffByRing },
    },
    &BY_POSITION,
    &UNMIXED,
    &VariantRow {
        info: &variant::NEXT_POINTS.naive("ring:next-points;r1;s1", ASSUMPTIONS, &["distinct-replicas"]),
        preset: &[(DISABLED_RULES_KEY, "distinct-nodes")],
        model: RingModel { algorithm: Algorithm::Ring },
    },
];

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

/// Returns the default workload: a quarter of operations write to a small key set, which also gets a third of
/// the reads.
fn default_workload() -> ClientWorkload<Ring> {
    ClientWorkload {
        start_us: 20_000..60_000,
        think_us: 5_000..40_000,
        count: u64::MAX,
        make: |params, _, number, env| {
            let key_count = params.key_count().max(1);
            let kind = env.choose("operation", 8);
            let index = env.choose("key", if kind < 4 { key_count.min(WRITTEN_KEYS) } else { key_count });
            let key = params.key_ids().start + index;
            if kind < 2 { Command::Put { key, value: number } } else { Command::Get { key } }
        },
    }
}

/// Returns a workload in which nine operations in ten read one hot key.
fn hot_key_workload() -> ClientWorkload<Ring> {
    let make: MakeCommand<Ring> = |params, client, number, env| {
        if env.choose("hot", 10) > 0 {
            Command::Get { key: params.key_ids().start + HOT_KEY }
        } else {
            (default_workload().make)(params, client, number, env)
        }
    };
    ClientWorkload { think_us: 2_000..10_000, make, ..default_workload() }
}

/// Returns a workload that reads the keys in turn, slowly enough to follow each request.
fn slow_workload() -> ClientWorkload<Ring> {
    let make: MakeCommand<Ring> = |params, _, number, _| {
        let index = number % u64::from(params.key_count().max(1));
        Command::Get { key: params.key_ids().start + index as u32 }
    };
    ClientWorkload { start_us: 20_000..21_000, think_us: 60_000..61_000, count: u64::MAX, make }
}

impl RingModel {
    fn params(&self, settings: &Settings) -> Params {
        // The schema keeps every value far below 2³².
        Params {
            algorithm: self.algorithm,
            virtual_nodes: if self.algorithm.has_virtual_nodes() {
                settings.number(setting::VIRTUAL_NODES) as u32
            } else {
                Params::default().virtual_nodes
            },
            hashed_keys: self.algorithm == Algorithm::ModN
                && settings.choice(setting::KEYS_ARE) == setting::KeysAre::Hashed,
            bound_percent: if has_load_bound(self.algorithm) {
                settings.number(setting::BOUND_PERCENT) as u32
            } else {
                Params::default().bound_percent
            },
            proxy: if self.algorithm.supports_proxy() {
                let name = settings.choice(setting::PROXY).id();
                Proxy::ALL.into_iter().find(|proxy| proxy.name() == name).unwrap_or_default()
            } else {
                Proxy::None
            },
            replication_factor: settings.number(setting::REPLICATION_FACTOR) as u32,
            keys: settings.number(setting::KEYS) as u32,
            named_keys: settings.choice(setting::KEY_NAMES) == setting::KeyNames::Words,
            named_servers: settings.choice(setting::SERVER_NAMES) == setting::ServerNames::Hosts,
            batch_keys: settings.number(setting::BATCH_KEYS) as u32,
            retry_us: settings.number(setting::RETRY_US),
            tries: Params::default().tries,
            members: settings.number(setting::NODES) as u32,
            join_after_us: settings.number(setting::JOIN_AFTER_US),
            leave_after_us: settings.number(setting::LEAVE_AFTER_US),
            without: settings.disabled_rule_mask(),
            ..Params::default()
        }
    }
}

impl LabModel for RingModel {
    type Machine = Ring;
    type History = RingHistory;

    const FORMATTERS: Formatters<Ring> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Ring> = state::fields;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![setting::NODES.number(2..=8, 7), setting::SERVER_NAMES.choice()];
        if self.algorithm.has_virtual_nodes() {
            settings.push(setting::VIRTUAL_NODES.number(1..=200, 10));
        }
        if self.algorithm.supports_proxy() {
            settings.push(setting::PROXY.choice());
        }
        if has_load_bound(self.algorithm) {
            settings
                .push(setting::BOUND_PERCENT.number(101..=400, u64::from(Params::default().bound_percent)));
        }
        settings.push(setting::REPLICATION_FACTOR.number(1..=3, 2).at_most(setting::NODES));
        settings.extend([setting::KEYS.number(12..=10_000, 2_000), setting::KEY_NAMES.choice()]);
        if self.algorithm == Algorithm::ModN {
            settings.push(setting::KEYS_ARE.choice());
        }
        settings.push(setting::LOOK_UP.verbatim_text(MAX_LOOKUP_WORDS));
        if has_ring(self.algorithm) {
            settings.push(setting::COMPARE.choice());
        }
        settings.extend([
            setting::CLIENTS.number(1..=2, 2),
            setting::READS.choice(),
            setting::JOIN_AFTER_US.micros(400_000).within(0..=MAX_DURATION_US),
            setting::LEAVE_AFTER_US.micros(4_000_000).within(0..=MAX_DURATION_US),
            setting::BATCH_KEYS.number(1..=1_000, 8),
            setting::RETRY_US.micros(150_000).within(10_000..=5_000_000),
        ]);
        settings.push(disabled_rules_setting(Rule::SWITCHABLE));
        settings.extend(engine_settings((8_000, 20_000), (0, 2_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Ring> {
        let params = self.params(settings);
        let spares = u16::from(params.join_after_us > 0);
        let roles = [(1, COORDINATOR), (settings.number(setting::NODES) as u16 + spares - 1, STORE)];
        let workload = match settings.choice(setting::READS) {
            setting::Reads::Spread => Some(default_workload()),
            setting::Reads::Hot => Some(hot_key_workload()),
            setting::Reads::Slow => Some(slow_workload()),
            setting::Reads::None => None,
        };
        let machine = TypedFactory { params: Arc::new(params), workload, parse_command };
        let cluster = ClusterSpec::new(&roles, settings.number(setting::CLIENTS) as u16, machine);
        ClusterSpec { max_servers: MAX_SERVERS, writeback_delay_us: 0, ..cluster }
    }

    /// Allows time for the scheduled changes, which are not faults, and for migration at one batch per round
    /// trip. The largest share is assumed to be twice the mean.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let copies = settings.number(setting::KEYS) * settings.number(setting::REPLICATION_FACTOR);
        let batches =
            2 * copies / (settings.number(setting::NODES) * settings.number(setting::BATCH_KEYS)) + 1;
        let changes_us =
            settings.number(setting::JOIN_AFTER_US).max(settings.number(setting::LEAVE_AFTER_US));
        changes_us + batches * settings.round_trip_us()
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        &[CommandConstraint {
            command: command_name::REMOVE,
            description: strings::REMOVALS_BELOW_REPLICAS,
            holds: |settings, uses| (uses.len() as u64) < settings.number(setting::REPLICATION_FACTOR),
        }]
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::for_algorithm(self.algorithm)
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(world, node, lang)
    }

    fn node_name(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> String {
        node_appearance::node_name(world, node, lang)
    }

    fn draw(&self, world: World<'_>, history: &RingHistory, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn message_style(
        &self,
        world: World<'_>,
        ends: (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        diagram::message_style(world, ends, message, lang)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        controls::controls(world, self.algorithm)
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        newest_view(world).map_or(0, |view| view.version())
    }

    fn epoch_label(&self, epoch: u64) -> String {
        format!("v{epoch}")
    }
}

/// Returns the placement scheme configured by a product's run spec.
pub(super) fn product_scheme(variant: &VariantRow<RingModel>, product: &ProductPreset) -> PlacementScheme {
    let settings = parse_settings(&variant.settings(), product.settings());
    let settings = settings.unwrap_or_else(|error| panic!("{}: {}", product.name, error.message(Lang::En)));
    variant.model.params(&settings).scheme()
}
