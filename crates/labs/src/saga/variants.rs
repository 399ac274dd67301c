//! The variants: one machine in four styles, and three that lack a rule.

use std::sync::Arc;

use faultscope_protocol::saga::{
    Command, ORDER_SERVICE, ORDERS, PAYMENT, Rule, SELLER, Saga, Setup, Style, price,
};
use faultscope_protocol::{Door, NodeId};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, argument, command, setting, variant};
use super::{looks, properties, state};
use crate::answered::Cause;
use crate::lab::{About, Assumptions, Blueprint, QUIET_US, SettingRule, Variant};
use crate::look::{Arrangement, Look, Stage};
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without,
};
use crate::words::Lang;

/// A variant of the machine.
struct SagaVariant {
    about: &'static About,
    style: Style,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

/// Made for every fault: money may be on its way for long, but not for ever.
const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::ALL_COME_BACK, words::CAN_BE_UNDONE],
};

/// Where nothing can be undone, nothing may be refused.
const ASSUMES_NO_REFUSAL: Assumptions =
    Assumptions { words: &[words::ALL_COME_BACK, words::NOBODY_REFUSES], ..ASSUMES };

const CLAIMS: &[&str] = &["money-conserved", "all-or-nothing", "order-ends"];
const CLAIMS_OF_TCC: &[&str] = &["money-conserved", "all-or-nothing", "order-ends", "no-hold-left"];

/// Some answers are lost, so services are asked twice.
const TWICE: &str = "saga:no-idempotence;r1;s10;@400000loss.285605";
/// Some messages are late, so that a Cancel overtakes its Try.
const LATE: &str = "saga:suspended-try;r1;s1;@1100000latency.exponential.9409-106059";

/// An event is lost while the airline is cut off, and nobody sends it again.
const LOST: &str = "saga:dual-write;r1;s1;@500000cut.n3;@700000heal";

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &SagaVariant {
        about: &variant::ORCHESTRATED.right(ASSUMES, CLAIMS),
        style: Style::Orchestrated,
        preset: "",
    },
    &SagaVariant {
        about: &variant::CHOREOGRAPHED.right(ASSUMES, CLAIMS),
        style: Style::Choreographed,
        preset: "",
    },
    &SagaVariant { about: &variant::TCC.right(ASSUMES, CLAIMS_OF_TCC), style: Style::Tcc, preset: "" },
    &SagaVariant {
        about: &variant::OUTBOX.right(ASSUMES_NO_REFUSAL, CLAIMS),
        style: Style::Outbox,
        preset: "rooms=3",
    },
    &SagaVariant {
        about: &variant::NO_IDEMPOTENCE.naive(TWICE, ASSUMES, &["money-conserved", "all-or-nothing"]),
        style: Style::Orchestrated,
        preset: "without=idempotence",
    },
    &SagaVariant {
        about: &variant::DUAL_WRITE.naive(LOST, ASSUMES, &["order-ends"]),
        style: Style::Choreographed,
        preset: "without=outbox",
    },
    &SagaVariant {
        about: &variant::SUSPENDED_TRY.naive(LATE, ASSUMES, &["no-hold-left"]),
        style: Style::Tcc,
        preset: "without=late-try",
    },
];

const PLACES_MAX: u64 = 99;

const PLACES: &[Argument] =
    &[argument::COUNT.of(ArgumentKind::Number { min: 0, max: PLACES_MAX, default: 0 })];
const TIMES: &[Argument] =
    &[argument::COUNT.of(ArgumentKind::Number { min: 0, max: PLACES_MAX, default: 2 })];

static COMMANDS: &[CommandSchema] = &[
    command::BOOK.taken_by(Taker::Client, &[]),
    command::RETURN.taken_by(Taker::Client, &[]),
    command::READ.taken_by(Taker::Server, &[]),
    command::PLACES.taken_by(Taker::Role(SELLER), PLACES),
    command::FAIL.taken_by(Taker::Server, TIMES),
];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read(COMMANDS, words)?;
    Ok(match given.name {
        "book" => Command::Book,
        "return" => Command::Return,
        "read" => Command::Read,
        "places" => Command::Places { count: given.number(0) as u32 },
        _ => Command::Fail { count: given.number(0) as u32 },
    })
}

/// Each trip is given back, so that the money never ends.
fn next_command(_: &Setup, _: NodeId, number: u64, _: &mut dyn Door) -> Command {
    if number.is_multiple_of(2) { Command::Book } else { Command::Return }
}

impl SagaVariant {
    fn is_chain(&self) -> bool {
        matches!(self.style, Style::Choreographed | Style::Outbox)
    }
}

impl Variant for SagaVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::SELLERS.number(1..=4, u64::from(defaults.sellers)),
            setting::MONEY.number(0..=1_000_000, defaults.money as u64),
            setting::SEATS.number(0..=PLACES_MAX, defaults.seats as u64),
            setting::ROOMS.number(0..=PLACES_MAX, defaults.rooms as u64),
            setting::CLIENTS.number(0..=4, 3),
            setting::ORDERS.number(0..=1_000_000, 1_000_000),
            setting::THINK_US.range((10_000, 40_000)),
            setting::RETRY_US.micros(defaults.retry_us),
        ];
        if self.style == Style::Tcc {
            settings.push(setting::TRY_TIMEOUT_US.micros(defaults.try_timeout_us));
        }
        settings.push(without(Rule::DEMANDS));
        settings.extend(engine_settings((5_000, 15_000), (1_000, 3_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let defaults = Setup::default();
        let sellers = settings.number("sellers") as u16;
        let count = |key: &str| settings.number(key) as i32;
        let setup = Setup {
            style: self.style,
            without: settings.without(),
            sellers,
            money: count("money"),
            seats: count("seats"),
            rooms: count("rooms"),
            retry_us: settings.number("retry_us"),
            try_timeout_us: match self.style {
                Style::Tcc => settings.number("try_timeout_us"),
                _ => defaults.try_timeout_us,
            },
        };
        let machine = TypedFactory::<Saga> {
            setup: Arc::new(setup),
            load: Some(settings.load(5_000..25_000, settings.number("orders"), next_command)),
            command: read_command,
        };
        let roles = [(1, ORDERS), (1, PAYMENT), (sellers, SELLER)];
        Blueprint::of(&roles, settings.number("clients") as u16, machine)
    }

    /// An order that is taken back goes through all services twice, and everybody may have to be asked again.
    fn settles_us(&self, settings: &Settings) -> u64 {
        let steps = 2 * (settings.number("sellers") + 2);
        (2 * steps * (settings.number("retry_us") + settings.round_us())).max(QUIET_US)
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        match self.style {
            Style::Tcc => &[SettingRule {
                words: words::LONG_TRY_TIMEOUT,
                holds: |settings| settings.number("try_timeout_us") > settings.round_us(),
            }],
            Style::Outbox => &[SettingRule {
                words: words::ENOUGH_PLACES,
                holds: |settings| {
                    let trips = settings.number("money") / price(settings.number("sellers") as u16) as u64;
                    settings.number("seats") >= trips && settings.number("rooms") >= trips
                },
            }],
            Style::Orchestrated | Style::Choreographed => &[],
        }
    }

    fn unanswered(&self, world: &World, _: &Settings) -> Option<Cause> {
        let order = state::newest(state::orders(world)?)?;
        Some(Cause::new(words::NOT_ENDED, &[("order", &order)]))
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.style, self.settles_us(settings))
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::state(node)
    }

    crate::lab::say_by_words!();

    fn arrangement(&self, _: &World) -> Arrangement {
        if self.is_chain() { Arrangement::Circle } else { Arrangement::Star(ORDER_SERVICE) }
    }

    fn look(&self, world: &World, node: &Node, lang: Lang) -> Look {
        looks::look(world, node, lang)
    }

    fn draw_beside(&self, world: &World, stage: &mut Stage<'_>) {
        looks::draw_money(world, stage);
    }

    /// Where services move each other, from each to the next one; else between all and the order service.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        let clients = world.nodes().map(|node| node.id).filter(|id| id.is_client());
        let servers: Vec<NodeId> = world.servers().map(|node| node.id).collect();
        let others = servers.iter().copied().skip(1);
        let pairs: Vec<(NodeId, NodeId)> = match self.is_chain() {
            true => servers.iter().copied().zip(others.chain([ORDER_SERVICE])).collect(),
            false => others.map(|id| (ORDER_SERVICE, id)).collect(),
        };
        pairs.into_iter().chain(clients.map(|id| (ORDER_SERVICE, id))).collect()
    }

    fn era(&self, world: &World) -> u64 {
        state::orders(world).and_then(state::newest).map_or(0, looks::era_of)
    }

    fn era_words(&self, era: u64) -> String {
        looks::era_words(era)
    }
}
