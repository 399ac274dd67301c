//! The variants: one machine, and many ways to say where a key lies.

use std::sync::Arc;

use faultscope_protocol::NodeId;
use faultscope_protocol::ring::placement::{Algorithm, Placement, Proxy, Scheme};
use faultscope_protocol::ring::{Command, Ring, Rule, Setup};
use faultscope_sim::{BadCommand, FaultKind, Load, MakeCommand, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, argument, command, setting, variant};
use super::{dial, looks, newest_view, properties, state};
use crate::experiment::Product;
use crate::lab::{About, Assumptions, Blueprint, Variant};
use crate::look::{Arrangement, Look, Stage};
use crate::recipe::read_settings;
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without,
};
use crate::words::Lang;

/// The roles: stores, the first of which is the steward.
const STORE: u8 = 0;
pub(super) const STEWARD: u8 = 1;

/// How many servers a run may have in all, joiners included.
const SERVERS_MAX: usize = 12;
/// Writes of the load go to so many keys, so that what was acknowledged is a short list.
const WRITTEN_KEYS: u32 = 64;

/// The key that all want where reads are hot.
const HOT_KEY: u32 = 7;

/// The longest time that a planned change can be put off, in microseconds.
const MINUTE_US: u64 = 60_000_000;

/// One way to place keys.
pub(super) struct RingVariant {
    about: &'static About,
    algorithm: Algorithm,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::DISKS_KEEP, words::FEW_REMOVED, words::STEWARD_RETURNS],
};

/// Where loads are bounded, a few keys give way to others when nodes come or go.
const BOUNDED_CLAIMS: &[&str] = &["one-owner", "within-bound", "distinct-replicas", "no-miss", "placed"];

const CLAIMS: &[&str] = &["one-owner", "only-what-must", "distinct-replicas", "no-miss", "placed"];

/// What breaks wherever a remainder places the keys.
const BROKEN_CLAIMS: &[&str] = &["one-owner", "only-what-must", "no-miss"];

/// The second server of the list is deleted.
const FIRST_LINE: &str = "ring:by-position;r1;s1;join_after_us=0;leave_after_us=0;@200000do.n2.leave";

/// Once the spare has joined, the last server of the beginning is the last no more, and could not leave.
const LAST_LEAVES_FIRST: &str = "join_after_us=4000000;leave_after_us=400000";

/// A ring that knows its servers by name.
pub(super) static RING: RingVariant =
    RingVariant { about: &variant::RING.right(ASSUMES, CLAIMS), algorithm: Algorithm::Ring, preset: "" };

/// One that knows them by their places in the list.
pub(super) static BY_POSITION: RingVariant = RingVariant {
    about: &variant::BY_POSITION.naive(FIRST_LINE, ASSUMES, BROKEN_CLAIMS),
    algorithm: Algorithm::ByPosition,
    preset: "",
};

/// One whose keys lie in heaps.
pub(super) static UNMIXED: RingVariant = RingVariant {
    about: &variant::UNMIXED.naive("ring:unmixed;r1;s1", ASSUMES, &["within-bound"]),
    algorithm: Algorithm::Unmixed,
    preset: "bound_percent=200",
};

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &RING,
    &RingVariant { about: &variant::KETAMA.right(ASSUMES, CLAIMS), algorithm: Algorithm::Ketama, preset: "" },
    &RingVariant {
        about: &variant::JUMP.right(ASSUMES, CLAIMS),
        algorithm: Algorithm::Jump,
        preset: LAST_LEAVES_FIRST,
    },
    &RingVariant {
        about: &variant::RENDEZVOUS.right(ASSUMES, CLAIMS),
        algorithm: Algorithm::Rendezvous,
        preset: "",
    },
    &RingVariant {
        about: &variant::BOUNDED_LOAD.right(ASSUMES, BOUNDED_CLAIMS),
        algorithm: Algorithm::BoundedLoad,
        preset: "replication_factor=1",
    },
    &RingVariant { about: &variant::SLOTS.right(ASSUMES, CLAIMS), algorithm: Algorithm::Slots, preset: "" },
    &RingVariant {
        about: &variant::MOD_N.naive("ring:mod-n;r1;s2", ASSUMES, BROKEN_CLAIMS),
        algorithm: Algorithm::ModN,
        preset: "",
    },
    &RingVariant {
        about: &variant::MOD_360.naive("ring:mod-360;r1;s2", ASSUMES, BROKEN_CLAIMS),
        algorithm: Algorithm::Mod360,
        preset: "",
    },
    &RingVariant {
        about: &variant::OFF_BY_RING.naive("ring:off-by-ring;r1;s2", ASSUMES, BROKEN_CLAIMS),
        algorithm: Algorithm::OffByRing,
        preset: "",
    },
    &BY_POSITION,
    &UNMIXED,
    &RingVariant {
        about: &variant::NEXT_POINTS.naive("ring:next-points;r1;s1", ASSUMES, &["distinct-replicas"]),
        algorithm: Algorithm::Ring,
        preset: "without=distinct-nodes",
    },
];

const KEY: Argument =
    argument::KEY.of(ArgumentKind::Number { min: 0, max: Setup::KEYS_MAX as u64 - 1, default: 17 });

const COMMANDS: &[CommandSchema] = &[
    command::JOIN.taken_by(Taker::Newcomer, &[]),
    command::LEAVE.taken_by(Taker::Role(STORE), &[]),
    command::REMOVE.taken_by(Taker::Role(STEWARD), &[argument::NODE.of(ArgumentKind::Role(STORE))]),
    command::GET.taken_by(Taker::Client, &[KEY]),
    command::PUT.taken_by(
        Taker::Client,
        &[KEY, argument::VALUE.of(ArgumentKind::Number { min: 0, max: 999_999, default: 1 })],
    ),
];

/// Reads a command from its words.
fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read(COMMANDS, words)?;
    Ok(match given.name {
        "join" => Command::Join,
        "leave" => Command::Leave,
        "remove" => Command::Remove { node: given.node(0) },
        "get" => Command::Get { key: given.number(0) as u32 },
        _ => Command::Put { key: given.number(0) as u32, value: given.number(1) },
    })
}

/// One in four is a write to one of a few keys; of the reads, one in three goes to the same keys.
fn load() -> Load<Ring> {
    Load {
        start_us: 20_000..60_000,
        think_us: 5_000..40_000,
        count: u64::MAX,
        make: |setup, _, number, door| {
            let all = setup.key_count().max(1);
            let kind = door.choose("operation", 8);
            let key = door.choose("key", if kind < 4 { all.min(WRITTEN_KEYS) } else { all });
            if kind < 2 { Command::Put { key, value: number } } else { Command::Get { key } }
        },
    }
}

/// Nine in ten are reads of one key, which everybody wants.
fn hot_load() -> Load<Ring> {
    let make: MakeCommand<Ring> = |setup, client, number, door| {
        if door.choose("hot", 10) > 0 {
            Command::Get { key: HOT_KEY }
        } else {
            (load().make)(setup, client, number, door)
        }
    };
    Load { think_us: 2_000..10_000, make, ..load() }
}

impl RingVariant {
    fn has_bound(&self) -> bool {
        matches!(self.algorithm, Algorithm::BoundedLoad | Algorithm::Unmixed)
    }

    /// How a product places keys, by the settings of its run.
    pub(super) fn scheme_of(&self, product: &Product) -> Scheme {
        let settings = read_settings(&self.settings(), product.settings());
        let settings =
            settings.unwrap_or_else(|error| panic!("{}: {}", product.name, error.message(Lang::En)));
        self.setup(&settings).scheme()
    }

    fn setup(&self, settings: &Settings) -> Setup {
        // All numbers are far below 2³²: the schema says so.
        let small = |key: &str| settings.number(key) as u32;
        Setup {
            algorithm: self.algorithm,
            virtual_nodes: if self.algorithm.has_virtual_nodes() {
                small("virtual_nodes")
            } else {
                Setup::default().virtual_nodes
            },
            hashed_keys: self.algorithm == Algorithm::ModN && settings.choice("keys_are") == "hashed",
            bound_percent: if self.has_bound() {
                small("bound_percent")
            } else {
                Setup::default().bound_percent
            },
            proxy: if self.algorithm.can_be_of_proxy() {
                let name = settings.choice("proxy");
                Proxy::ALL.into_iter().find(|proxy| proxy.name() == name).unwrap_or_default()
            } else {
                Proxy::None
            },
            replication_factor: small("replication_factor"),
            keys: small("keys"),
            batch_keys: small("batch_keys"),
            retry_us: settings.number("retry_us"),
            tries: Setup::default().tries,
            members: small("nodes"),
            join_after_us: settings.number("join_after_us"),
            leave_after_us: settings.number("leave_after_us"),
            without: settings.without(),
            ..Setup::default()
        }
    }
}

impl Variant for RingVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![setting::NODES.number(2..=8, 7)];
        if self.algorithm.has_virtual_nodes() {
            settings.push(setting::VIRTUAL_NODES.number(1..=200, 10));
        }
        if self.algorithm.can_be_of_proxy() {
            settings.push(setting::PROXY.choice());
        }
        if self.has_bound() {
            settings
                .push(setting::BOUND_PERCENT.number(101..=400, u64::from(Setup::default().bound_percent)));
        }
        settings.push(setting::REPLICATION_FACTOR.number(1..=3, 2).at_most("nodes"));
        settings.push(setting::KEYS.number(100..=10_000, 2_000));
        if self.algorithm == Algorithm::ModN {
            settings.push(setting::KEYS_ARE.choice());
        }
        settings.extend([
            setting::CLIENTS.number(1..=2, 2),
            setting::READS.choice(),
            setting::JOIN_AFTER_US.micros(400_000).within(0..=MINUTE_US),
            setting::LEAVE_AFTER_US.micros(4_000_000).within(0..=MINUTE_US),
            setting::BATCH_KEYS.number(1..=1_000, 8),
            setting::RETRY_US.micros(150_000).within(10_000..=5_000_000),
        ]);
        settings.push(without(Rule::DEMANDS));
        settings.extend(engine_settings((8_000, 20_000), (0, 2_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let setup = self.setup(settings);
        let spares = u16::from(setup.join_after_us > 0);
        let roles = [(1, STEWARD), (settings.number("nodes") as u16 + spares - 1, STORE)];
        let load = if settings.choice("reads") == "hot" { hot_load() } else { load() };
        let machine =
            TypedFactory::<Ring> { setup: Arc::new(setup), load: Some(load), command: read_command };
        let plan = Blueprint::of(&roles, settings.number("clients") as u16, machine);
        Blueprint { max_servers: SERVERS_MAX, lazy_us: 0, ..plan }
    }

    /// A node that joins or leaves as planned is no fault; then each pair of nodes moves its keys, a batch a round. Shares
    /// are uneven: the largest may be twice the mean.
    fn settles_us(&self, settings: &Settings) -> u64 {
        let copies = settings.number("keys") * settings.number("replication_factor");
        let batches = 2 * copies / (settings.number("nodes") * settings.number("batch_keys")) + 1;
        let changes_us = settings.number("join_after_us").max(settings.number("leave_after_us"));
        changes_us + batches * settings.round_us()
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::of(self.algorithm)
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::fields(node)
    }

    crate::lab::say_by_words!();

    fn arrangement(&self, world: &World) -> Arrangement {
        let order = order_of(world);
        let count = order.len().max(1);
        let place = |(place, id): (usize, NodeId)| (id, (place * 1000 / count) as u16);
        Arrangement::Dial(order.into_iter().enumerate().map(place).collect())
    }

    fn look(&self, world: &World, node: &Node, lang: Lang) -> Look {
        looks::look(world, node, lang)
    }

    fn draw_beside(&self, world: &World, stage: &mut Stage<'_>) {
        dial::draw(world, stage);
    }

    fn links(&self, _: &World) -> Vec<(NodeId, NodeId)> {
        Vec::new()
    }

    fn era(&self, world: &World) -> u64 {
        newest_view(world).map_or(0, |view| view.version())
    }

    fn era_words(&self, era: u64) -> String {
        format!("v{era}")
    }
}

/// The servers as they stand around the dial: by number; where each has one point on the circle, in the order of
/// the points, so that the next node clockwise is the one that takes over.
fn order_of(world: &World) -> Vec<NodeId> {
    let servers: Vec<NodeId> = world.servers().map(|node| node.id).collect();
    let setup = world.servers().next().and_then(|node| node.setup::<Setup>());
    let has_one_point = |setup: &&Setup| {
        matches!(setup.algorithm, Algorithm::Ring | Algorithm::BoundedLoad) && setup.virtual_nodes == 1
    };
    let Some(setup) = setup.filter(has_one_point) else { return servers };
    let placement = Placement::new(setup.scheme(), servers.iter().map(NodeId::to_string));
    placement.points().iter().filter_map(|point| servers.get(point.node as usize).copied()).collect()
}
