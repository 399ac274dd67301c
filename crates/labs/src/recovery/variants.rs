//! The variants: one machine that saves in another way, or lacks a rule.

use std::sync::Arc;

use faultscope_protocol::recovery::{Bank, Method, Order, Rule, Setup};
use faultscope_protocol::{Door, NodeId};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, argument, command, setting, variant};
use super::{looks, properties, state};
use crate::lab::{About, Assumptions, Blueprint, Holding, SettingRule, Variant};
use crate::look::{Look, each_two};
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without,
};
use crate::words::Lang;

/// A variant of the bank.
pub(super) struct BankVariant {
    about: &'static About,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

/// Whatever happens, but for disks that lose what they hold.
const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::DISKS_KEEP, words::SAME_AGAIN],
};

const ENOUGH_TIME: SettingRule = SettingRule {
    words: words::TIMING,
    holds: |settings| {
        let patience_us = settings.number("patience_us");
        patience_us >= settings.round_us().saturating_mul(2) && settings.number("interval_us") > patience_us
    },
};

const CLAIMS: &[&str] = &["cut-consistent", "money-conserved", "no-orphan", "permanent-kept", "answers-kept"];

/// One crash, and what others have received is no longer sent.
pub(super) const DOMINO: &str = "recovery:independent;r1;s1;@1500000crash.n1;@1600000restart.n1";

/// n1 forgets what it has sent, and the others keep it.
pub(super) const ONE_BACKUP: &str = "recovery:half-restored;r1;s2;@1270000crash.n1;@1370000restart.n1";

pub(super) const COORDINATED: BankVariant =
    BankVariant { about: &variant::COORDINATED.right(ASSUMES, CLAIMS), preset: "" };

pub(super) const ALL: &[&dyn Variant] = &[
    &COORDINATED,
    &BankVariant { about: &variant::CHANDY_LAMPORT.right(ASSUMES, CLAIMS), preset: "method=markers" },
    &BankVariant { about: &variant::MESSAGE_LOG.right(ASSUMES, CLAIMS), preset: "method=log" },
    &BankVariant { about: &variant::INDEPENDENT.naive(DOMINO, ASSUMES, CLAIMS), preset: "without=together" },
    &BankVariant {
        about: &variant::HALF_RESTORED.naive(ONE_BACKUP, ASSUMES, CLAIMS),
        preset: "without=undo-orphans",
    },
];

const COMMANDS_MAX: u64 = 1_000_000;
const AMOUNT_MAX: u64 = 100;

const AMOUNT: Argument = argument::AMOUNT.of(ArgumentKind::Number { min: 1, max: AMOUNT_MAX, default: 20 });
const FROM: Argument = argument::FROM.of(ArgumentKind::Server);

const COMMANDS: &[CommandSchema] = &[
    command::TRANSFER.taken_by(Taker::Client, &[FROM, argument::TO.of(ArgumentKind::Server), AMOUNT]),
    command::WITHDRAW.taken_by(Taker::Client, &[FROM, AMOUNT]),
];

fn read_command(words: &[&str]) -> Result<Order, BadCommand> {
    let given = Given::read(COMMANDS, words)?;
    Ok(match given.name {
        "transfer" => {
            Order::Transfer { from: given.node(0), to: given.node(1), amount: given.number(2) as u32 }
        }
        _ => Order::Withdraw { from: given.node(0), amount: given.number(1) as u32 },
    })
}

/// Each client moves 10, 20 or 30 from any branch to any other.
fn next_command(setup: &Setup, _: NodeId, _: u64, door: &mut dyn Door) -> Order {
    let branches = u32::from(setup.branches.max(2));
    let from = door.choose("from", branches);
    let to = (from + 1 + door.choose("to", branches - 1)) % branches;
    let amount = 10 + 10 * door.choose("amount", 3);
    let server = |place: u32| NodeId::server(place as u16 + 1);
    Order::Transfer { from: server(from), to: server(to), amount }
}

impl Variant for BankVariant {
    crate::lab::say_by_words!();

    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::BRANCHES.number(2..=6, u64::from(defaults.branches)),
            setting::METHOD.choice(),
            setting::CLIENTS.number(0..=4, 3),
            setting::COMMANDS.number(0..=COMMANDS_MAX, COMMANDS_MAX),
            setting::INTERVAL_US.micros(defaults.interval_us),
            setting::PATIENCE_US.micros(defaults.patience_us),
            setting::THINK_US.range((20_000, 60_000)),
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((3_000, 8_000), (1_000, 2_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let branches = settings.number("branches") as u16;
        let setup = Setup {
            without: settings.without(),
            method: match settings.choice("method") {
                "markers" => Method::Markers,
                "log" => Method::Log,
                _ => Method::TwoPhase,
            },
            branches,
            interval_us: settings.number("interval_us"),
            patience_us: settings.number("patience_us"),
        };
        let machine = TypedFactory::<Bank> {
            setup: Arc::new(setup),
            load: Some(settings.load(5_000..15_000, settings.number("commands"), next_command)),
            command: read_command,
        };
        Blueprint::of(&[(branches, 0)], settings.number("clients") as u16, machine)
    }

    /// A lost order comes again after an interval, and its answer may wait for another one, or for a rollback before it.
    fn settles_us(&self, settings: &Settings) -> u64 {
        let wait_us = settings.number("interval_us").saturating_add(settings.number("patience_us"));
        wait_us.saturating_mul(8)
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        &[ENOUGH_TIME]
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::state(node)
    }

    fn holding(&self, node: &Node) -> Option<Holding> {
        state::holding(node)
    }

    fn look(&self, _: &World, node: &Node, lang: Lang) -> Look {
        looks::look(node, lang)
    }

    /// Every branch sends money to every other.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        each_two(world.servers().map(|node| node.id))
    }

    fn era(&self, world: &World) -> u64 {
        looks::era(world)
    }

    fn era_words(&self, era: u64) -> String {
        looks::era_words(era)
    }
}
