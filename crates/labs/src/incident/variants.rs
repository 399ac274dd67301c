//! The variants: one machine, with fewer replicas, or without a rule.

use std::sync::Arc;

use faultscope_protocol::incident::{
    BALANCER, CONSOLE, Command, GATE, HOST, MACHINES, MONITOR, Order, Rule, Service, Setup, Shop, hosts,
    machine_of,
};
use faultscope_protocol::{Door, NodeId};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, argument, command, setting, variant};
use super::{console, looks, properties, state};
use crate::answered::Cause;
use crate::console::Console;
use crate::lab::{About, Assumptions, Blueprint, SettingRule, Standing, Variant};
use crate::look::{Arrangement, Look, Stage};
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without,
};
use crate::words::Lang;

/// A variant of the machine.
pub(super) struct IncidentVariant {
    about: &'static About,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

/// Whatever happens, it comes back; but only one host at a time goes unnoticed.
const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::ONE_AT_A_TIME, words::INDEPENDENT],
};

const ASSUMES_OF_SETTINGS: &[SettingRule] = &[
    SettingRule {
        words: words::TWO_OF_EACH,
        holds: |settings| settings.number("redundancy") > 1 && settings.number("stocks") > 1,
    },
    SettingRule {
        words: words::TIMING,
        holds: |settings| {
            let round_us = settings.round_us();
            settings.number("call_us") > 2 * round_us
                && settings.number("check_timeout_us") > round_us
                && settings.number("check_us") > settings.number("check_timeout_us")
        },
    },
];

const CLAIMS: &[&str] = &["no-last-one", "masked", "right-one", "back-to-n"];

/// The only replica of the shop dies.
pub(super) const ALONE: &str = "incident:no-redundancy;r1;s1;@1000000crash.n3";
/// A replica of the stock hangs, and the shop has to say so.
pub(super) const VICTIM: &str = "incident:blames-the-victim;r1;s1;@1000000do.n4.hang";

/// With everything.
pub(super) static WHOLE: IncidentVariant =
    IncidentVariant { about: &variant::WHOLE.right(ASSUMES, CLAIMS), preset: "" };

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &WHOLE,
    &IncidentVariant {
        about: &variant::NO_REDUNDANCY.naive(ALONE, ASSUMES, &["no-last-one", "masked"]),
        preset: "redundancy=1;stocks=1",
    },
    &IncidentVariant {
        about: &variant::BLAMES_THE_VICTIM.naive(VICTIM, ASSUMES, &["right-one"]),
        preset: "without=follow-traces",
    },
];

const AT_HOST: &[Argument] = &[argument::HOST.of(ArgumentKind::Role(HOST))];
const SERVICES: &[&str] = &["shop", "stock"];
const OF_SERVICE: &[Argument] = &[argument::SERVICE.of(ArgumentKind::Choice(SERVICES))];

static COMMANDS: &[CommandSchema] = &[
    command::BUY.taken_by(Taker::ClientRole(0), &[]),
    command::HANG.taken_by(Taker::Role(HOST), &[]),
    command::DEPLOY.taken_by(Taker::Role(MONITOR), &[]),
    command::RESTART.taken_by(Taker::ClientRole(CONSOLE), AT_HOST),
    command::DRAIN.taken_by(Taker::ClientRole(CONSOLE), AT_HOST),
    command::ROLLBACK.taken_by(Taker::ClientRole(CONSOLE), &[]),
    command::ADD.taken_by(Taker::ClientRole(CONSOLE), OF_SERVICE),
    command::DISMISS.taken_by(Taker::ClientRole(CONSOLE), &[]),
];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read(COMMANDS, words)?;
    Ok(match given.name {
        "buy" => Command::Buy,
        "hang" => Command::Hang,
        "deploy" => Command::Deploy,
        "restart" => Command::Order(Order::Restart(given.node(0))),
        "drain" => Command::Order(Order::Drain(given.node(0))),
        "rollback" => Command::Order(Order::Rollback),
        "add" if SERVICES[given.number(0) as usize] == "stock" => Command::Order(Order::Add(Service::Stock)),
        "add" => Command::Order(Order::Add(Service::Shop)),
        _ => Command::Order(Order::Dismiss),
    })
}

/// Customers buy. Whoever is on call looks at his console.
fn next_command(setup: &Setup, client: NodeId, _: u64, _: &mut dyn Door) -> Command {
    if setup.console == Some(client) { Command::Watch } else { Command::Buy }
}

impl Variant for IncidentVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::REDUNDANCY.number(1..=3, defaults.shops.into()),
            setting::STOCKS.number(1..=3, defaults.stocks.into()),
            setting::HEALER.choice(),
            setting::CLIENTS.number(0..=3, 1),
            setting::REQUESTS.number(0..=1_000_000, 1_000_000),
            setting::THINK_US.range((20_000, 40_000)),
            setting::CHECK_US.micros(defaults.check_us),
            setting::CHECK_TIMEOUT_US.micros(defaults.check_timeout_us),
            setting::HOLD.number(1..=20, defaults.hold.into()),
            setting::START_US.micros(defaults.start_us),
            setting::BACKOFF_US.micros(defaults.backoff_us),
            setting::CALL_US.micros(defaults.call_us),
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((1_000, 3_000), (0, 1_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    /// Each machine is a zone; all that runs on neither is in the next one, and whoever is on call sits at home.
    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let setup = setup(settings);
        let (console, clients) = (setup.console, settings.number("clients") as u16);
        let machine = TypedFactory::<Shop> {
            setup: Arc::new(setup),
            load: Some(settings.load(5_000..25_000, settings.number("requests"), next_command)),
            command: read_command,
        };
        let roles = [(1, BALANCER), (1, MONITOR), (hosts().count() as u16, HOST)];
        let mut blueprint = Blueprint::of(&roles, clients + u16::from(console.is_some()), machine);
        for seat in &mut blueprint.seats {
            seat.zone = if seat.role == HOST { machine_of(seat.id) } else { MACHINES };
            if console == Some(seat.id) {
                (seat.role, seat.zone) = (CONSOLE, MACHINES + 1);
            }
        }
        blueprint
    }

    fn settles_us(&self, settings: &Settings) -> u64 {
        properties::settle_us(settings)
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        match self.about.standing {
            Standing::Right => ASSUMES_OF_SETTINGS,
            Standing::Naive { .. } => &[],
        }
    }

    fn unanswered(&self, world: &World, _: &Settings) -> Option<Cause> {
        let is_gone = world.node(GATE).is_none_or(|node| node.machine::<Shop>().is_none());
        is_gone.then(|| Cause::new(words::NO_BALANCER, &[]))
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::state(node)
    }

    crate::lab::say_by_words!();

    fn arrangement(&self, _: &World) -> Arrangement {
        Arrangement::Star(GATE)
    }

    fn look(&self, world: &World, node: &Node, lang: Lang) -> Look {
        looks::look(world, node, lang)
    }

    fn height_below(&self) -> f64 {
        looks::HEIGHT
    }

    fn draw_beside(&self, world: &World, stage: &mut Stage<'_>) {
        looks::bands(world, stage);
    }

    fn console(&self, world: &World, lang: Lang) -> Option<Console> {
        console::console(world, lang)
    }

    /// Requests go through the balancer.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        let others = world.nodes().filter(|node| node.role() == HOST || node.role() == 0);
        others.map(|node| (GATE, node.id)).collect()
    }
}

fn setup(settings: &Settings) -> Setup {
    let count = |key: &str| settings.number(key) as u32;
    let is_person = settings.choice("healer") == "person";
    Setup {
        without: settings.without(),
        console: is_person.then(|| NodeId::client(settings.number("clients") as u16 + 1)),
        shops: count("redundancy"),
        stocks: count("stocks"),
        check_us: settings.number("check_us"),
        check_timeout_us: settings.number("check_timeout_us"),
        hold: count("hold"),
        start_us: settings.number("start_us"),
        backoff_us: settings.number("backoff_us"),
        call_us: settings.number("call_us"),
    }
}
