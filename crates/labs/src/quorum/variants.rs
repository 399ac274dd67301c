//! The variants: one machine, with other quorums, other versions, or without some of its rules.

use std::sync::Arc;

use faultscope_protocol::quorum::{Command, KEYS_MAX, Quorum, Rule, Setup, Versions};
use faultscope_protocol::{Door, NodeId};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::properties::Promise;
use super::words::{self, argument, command, setting, variant};
use super::{looks, properties, state, tree};
use crate::lab::{About, Assumptions, Blueprint, SettingRule, Variant};
use crate::look::{Look, Stage, each_two};
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without,
};
use crate::words::Lang;

/// A variant of the quorum machine.
pub(super) struct QuorumVariant {
    about: &'static About,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
    promise: Promise,
    commands: &'static [CommandSchema],
}

/// What is right in one of them is so whatever happens, but for disks that lose what they hold.
const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::DISKS_KEEP, words::REPLICAS_ARE_KNOWN],
};

const ENOUGH_TIME: SettingRule = SettingRule {
    words: words::TIMING,
    holds: |settings| settings.number("timeout_us") > settings.round_us().saturating_mul(2),
};
const OVERLAP: SettingRule = SettingRule {
    words: words::QUORUMS_OVERLAP,
    holds: |settings| {
        settings.number("read_quorum") + settings.number("write_quorum") > settings.number("replicas")
    },
};
const NUMBERED: SettingRule =
    SettingRule { words: words::NUMBERED, holds: |settings| settings.choice("versions") == "number" };
const CLOCKED: SettingRule =
    SettingRule { words: words::CLOCKED, holds: |settings| settings.choice("versions") == "vector" };

/// n1 has stored the second write, and n2 answers first.
pub(super) const NOT_THERE: &str = "quorum:weak;r1;s1;commands=0;@10000do.c1.write.1.1;\
    @100000latency.c1-n2.80000-80000;@100000latency.c1-n3.80000-80000;@100000latency.n1-c2.30000-30000;\
    @101000do.c1.write.1.2;@140000do.c2.read.1";
/// n1 misses the second write, and comes back.
pub(super) const MISSED: &str = "quorum:no-versions;r1;s1;commands=0;@10000do.c1.write.1.1;\
    @100000crash.n1;@110000do.c1.write.1.2;@200000restart.n1;@250000do.c2.read.1";
/// Stand-ins store the second write while n1, n2 and n3 are cut off; then these are asked.
pub(super) const STOOD_IN: &str = "quorum:sloppy;r1;s1;commands=0;@10000do.c1.write.1.1;\
    @100000cut.n1_n2_n3.n4_n5_c1_c2;@110000do.c1.write.1.2;@350000heal;@351000do.c2.read.1";
/// The clock of c2 is late: what it writes after c1 is older.
pub(super) const LATE_CLOCK: &str = "quorum:lww;r1;s1;commands=0;@5000clock.c2.-1000000.0;\
    @2000000do.c1.write.1.1;@2200000do.c2.write.1.2;@2400000do.c1.read.1";

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &STRICT,
    &QuorumVariant {
        about: &variant::WEAK.naive(NOT_THERE, ASSUMES, &["fresh"]),
        preset: "without=write-back;read_quorum=1;write_quorum=1",
        ..STRICT
    },
    &QuorumVariant {
        about: &variant::NO_VERSIONS.naive(MISSED, ASSUMES, &["fresh"]),
        preset: "without=newest-version",
        ..STRICT
    },
    &QuorumVariant {
        about: &variant::ABD.right(ASSUMES, &["linearizable", "fresh", "converges"]),
        preset: "",
        promise: Promise::Linearizable,
        ..STRICT
    },
    &QuorumVariant {
        about: &variant::SLOPPY.naive(STOOD_IN, ASSUMES, &["fresh"]),
        preset: "servers=5;without=own-replicas+write-back",
        ..STRICT
    },
    &QuorumVariant {
        about: &variant::LWW.naive(LATE_CLOCK, ASSUMES, &["fresh", "no-update-lost"]),
        preset: "versions=clock;without=write-back",
        commands: CARTS,
        ..STRICT
    },
    &QuorumVariant {
        about: &variant::SIBLINGS.right(ASSUMES, &["no-update-lost", "converges"]),
        preset: "servers=5;versions=vector;without=own-replicas+write-back",
        promise: Promise::KeepsUpdates,
        commands: CARTS,
    },
];

/// R + W > N, and no more than Dynamo does to keep it so.
pub(super) const STRICT: QuorumVariant = QuorumVariant {
    about: &variant::STRICT.right(ASSUMES, &["fresh", "converges"]),
    preset: "without=write-back",
    promise: Promise::Fresh,
    commands: REGISTERS,
};

/// Values that may be named.
const VALUE_MAX: u64 = 9_999_999;
const COMMANDS_MAX: u64 = 1_000_000;

const KEY: Argument = argument::KEY.of(ArgumentKind::Number { min: 1, max: KEYS_MAX as u64, default: 1 });
const VALUE: Argument = argument::VALUE.of(ArgumentKind::Number { min: 0, max: VALUE_MAX, default: 7 });

/// What clients take; the last one only where a value may have several items.
const CARTS: &[CommandSchema] = &[
    command::READ.taken_by(Taker::Client, &[KEY]),
    command::WRITE.taken_by(Taker::Client, &[KEY, VALUE]),
    command::DELETE.taken_by(Taker::Client, &[KEY]),
    command::ADD.taken_by(Taker::Client, &[KEY, VALUE]),
];
const REGISTERS: &[CommandSchema] = CARTS.split_at(3).0;

fn read_command(commands: &[CommandSchema], words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read(commands, words)?;
    let key = given.number(0) as u8;
    Ok(match given.name {
        "write" => Command::Write { key, value: given.number(1) as u32 },
        "add" => Command::Add { key, value: given.number(1) as u32 },
        "delete" => Command::Delete { key },
        _ => Command::Read { key },
    })
}

/// Each client writes a key and reads it, then the next one; no value is written twice.
fn next_command(setup: &Setup, client: NodeId, number: u64, _: &mut dyn Door) -> Command {
    let round = number / 2;
    let key = (round % u64::from(setup.keys.max(1))) as u8 + 1;
    let value = round % (VALUE_MAX / 10) * 10 + u64::from(client.number());
    if number.is_multiple_of(2) { Command::Write { key, value: value as u32 } } else { Command::Read { key } }
}

impl Variant for QuorumVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::SERVERS.number(1..=9, 3),
            setting::REPLICAS.number(1..=9, u64::from(defaults.replicas)).at_most("servers"),
            setting::READ_QUORUM.number(1..=9, u64::from(defaults.read_quorum)).at_most("replicas"),
            setting::WRITE_QUORUM.number(1..=9, u64::from(defaults.write_quorum)).at_most("replicas"),
            setting::VERSIONS.choice(),
            setting::CLIENTS.number(0..=5, 2),
            setting::COMMANDS.number(0..=COMMANDS_MAX, COMMANDS_MAX),
            setting::KEYS.number(1..=u64::from(KEYS_MAX), u64::from(defaults.keys)),
            setting::PATIENCE_US.micros(defaults.patience_us),
            setting::TIMEOUT_US.micros(defaults.timeout_us),
            setting::HANDOFF_US.micros(defaults.handoff_us),
            setting::ANTI_ENTROPY_US.micros(defaults.anti_entropy_us),
            setting::THINK_US.range((20_000, 60_000)),
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((3_000, 8_000), (1_000, 2_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        self.commands
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let machine = TypedFactory::<Quorum> {
            setup: Arc::new(setup(settings)),
            load: Some(settings.load(5_000..15_000, settings.number("commands"), next_command)),
            command: if self.commands.len() == CARTS.len() {
                |words| read_command(CARTS, words)
            } else {
                |words| read_command(REGISTERS, words)
            },
        };
        Blueprint::of(&[(settings.number("servers") as u16, 0)], settings.number("clients") as u16, machine)
    }

    /// What differs when the world is healed may differ for so long, and commands may wait for their turn.
    fn settles_us(&self, settings: &Settings) -> u64 {
        properties::patience_us(settings)
            .saturating_mul(2)
            .max(settings.number("timeout_us").saturating_mul(4))
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        match self.promise {
            Promise::KeepsUpdates => &[ENOUGH_TIME, CLOCKED],
            Promise::Fresh | Promise::Linearizable => &[ENOUGH_TIME, OVERLAP, NUMBERED],
        }
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::of(self.promise, settings)
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::state(node)
    }

    crate::lab::say_by_words!();

    fn look(&self, world: &World, node: &Node, lang: Lang) -> Look {
        looks::look(world, node, lang)
    }

    fn draw_beside(&self, world: &World, stage: &mut Stage<'_>) {
        tree::draw(world, stage);
    }

    /// Replicas compare themselves with each other.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        each_two(world.servers().map(|node| node.id))
    }

    fn era(&self, world: &World) -> u64 {
        looks::era(world)
    }

    fn era_words(&self, era: u64) -> String {
        state::era_words(era)
    }
}

fn setup(settings: &Settings) -> Setup {
    let small = |key| settings.number(key) as u8;
    Setup {
        without: settings.without(),
        versions: match settings.choice("versions") {
            "clock" => Versions::Clock,
            "vector" => Versions::Vector,
            _ => Versions::Number,
        },
        replicas: small("replicas"),
        read_quorum: small("read_quorum"),
        write_quorum: small("write_quorum"),
        keys: small("keys"),
        patience_us: settings.number("patience_us"),
        timeout_us: settings.number("timeout_us"),
        handoff_us: settings.number("handoff_us"),
        anti_entropy_us: settings.number("anti_entropy_us"),
    }
}
