//! The variants of load balancing: one machine under several settings, in the naive ones without checks or rules.

use std::sync::Arc;

use faultscope_protocol::balance::{
    Algorithm, BALANCER, Balance, Checks, Command, REGISTRY, Rule, SERVER, Setup,
};
use faultscope_protocol::{Door, NodeId};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, argument, command, setting, variant};
use super::{looks, properties, state};
use crate::answered::Cause;
use crate::lab::{About, Assumptions, Blueprint, SettingRule, Standing, Variant};
use crate::look::{Arrangement, Look};
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without,
};
use crate::words::Lang;

/// A variant of the balancing machine.
pub(super) struct BalanceVariant {
    about: &'static About,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

/// Made for every fault: until it is healed requests may fail, but none is lost sight of.
const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::READS_ONLY, words::ENOUGH],
};

const CLAIMS: &[&str] =
    &["down-gets-none", "answered-once", "littles-law", "dead-left-out", "up-stays-up", "healthy-answers"];

const DEAD: &str = "balance:no-checks;r1;s1;@1000000crash.n3";
/// One slow request is tried on all three servers, and all are taken out.
const SLOW: &str = "balance:passive-checks-alone;r1;s1;@5000000do.c1.get.slow";
/// One server is away for two seconds. Ten seconds later a request still fails.
const STORM: &str = "balance:retry-storm;r1;s1;requests=0;@100000do.c1.rate.42;@3000000crash.n2;@5000000restart.n2;\
    @15176500do.c1.get.usual";

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &ROUND_ROBIN,
    &BalanceVariant { about: &variant::RANDOM.right(ASSUMES, CLAIMS), preset: "algorithm=random" },
    &BalanceVariant { about: &variant::WEIGHTED.right(ASSUMES, CLAIMS), preset: "first_weight=5" },
    &BalanceVariant {
        about: &variant::LEAST_CONNECTIONS.right(ASSUMES, CLAIMS),
        preset: "algorithm=least-connections",
    },
    &BalanceVariant { about: &variant::TWO_CHOICES.right(ASSUMES, CLAIMS), preset: "algorithm=two-choices" },
    &BalanceVariant { about: &variant::REGISTRY.right(ASSUMES, CLAIMS), preset: "checks=registry" },
    &BalanceVariant {
        about: &variant::NO_CHECKS.naive(DEAD, ASSUMES, &["dead-left-out"]),
        preset: "checks=none",
    },
    &BalanceVariant {
        about: &variant::PASSIVE_CHECKS_ALONE.naive(SLOW, ASSUMES, &["healthy-answers", "dead-left-out"]),
        preset: "checks=passive;max_fails=1;retries=2;without=ejection-limit",
    },
    &BalanceVariant {
        about: &variant::RETRY_STORM.naive(STORM, ASSUMES, &["healthy-answers"]),
        preset: "workers=1;service_us=50000;retries=2;without=retry-budget",
    },
];

pub(super) static ROUND_ROBIN: BalanceVariant =
    BalanceVariant { about: &variant::ROUND_ROBIN.right(ASSUMES, CLAIMS), preset: "" };

/// So many requests a client may send each second, or have users.
const LOAD_MAX: u64 = 1_000;
const COUNT: &[Argument] = &[argument::COUNT.of(ArgumentKind::Number { min: 0, max: LOAD_MAX, default: 20 })];
const KINDS: &[&str] = &["usual", "slow"];
const WAYS: &[&str] = &["errors", "normally", "never"];

static COMMANDS: &[CommandSchema] = &[
    command::GET.taken_by(Taker::Client, &[argument::KIND.of(ArgumentKind::Choice(KINDS))]),
    command::USERS.taken_by(Taker::Client, COUNT),
    command::RATE.taken_by(Taker::Client, COUNT),
    command::ANSWER.taken_by(Taker::Role(SERVER), &[argument::WAY.of(ArgumentKind::Choice(WAYS))]),
];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read(COMMANDS, words)?;
    Ok(match given.name {
        "get" => Command::Get { is_slow: KINDS[given.number(0) as usize] == "slow" },
        "users" => Command::Users { count: given.number(0) as u32 },
        "rate" => Command::Rate { per_second: given.number(0) as u32 },
        _ => match WAYS[given.number(0) as usize] {
            "never" => Command::Hang,
            way => Command::Answer { errors: way == "errors" },
        },
    })
}

fn next_command(_: &Setup, _: NodeId, _: u64, _: &mut dyn Door) -> Command {
    Command::Get { is_slow: false }
}

impl Variant for BalanceVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::ALGORITHM.choice(),
            setting::CHECKS.choice(),
            setting::SERVERS.number(1..=100, u64::from(defaults.servers)),
            setting::BALANCERS.number(1..=2, u64::from(defaults.balancers)),
            setting::CLIENTS.number(0..=4, 2),
            setting::REQUESTS.number(0..=1_000_000, 1_000_000),
            setting::THINK_US.range((10_000, 40_000)),
            setting::FIRST_WEIGHT.number(1..=100, u64::from(defaults.first_weight)),
            setting::CHECK_US.micros(defaults.check_us),
            setting::CHECK_TIMEOUT_US.micros(defaults.check_timeout_us),
            setting::CHECK_FOR.choice(),
            setting::FALL.number(1..=20, u64::from(defaults.fall)),
            setting::RISE.number(1..=20, u64::from(defaults.rise)),
            setting::MAX_FAILS.number(1..=100, u64::from(defaults.max_fails)),
            setting::EJECT_US.micros(defaults.eject_us),
            setting::EJECT_ON.choice(),
            setting::SLOW_START_US.micros(defaults.slow_start_us).within(0..=60_000_000),
            setting::RETRIES.number(0..=5, u64::from(defaults.retries)),
            setting::RETRY_ON.choice(),
            setting::SERVER_TIMEOUT_US.micros(defaults.server_timeout_us),
            setting::CONNECT_TIMEOUT_US.micros(defaults.connect_us).within(0..=10_000_000),
            setting::CLIENT_TIMEOUT_US.micros(defaults.client_timeout_us),
            setting::WORKERS.number(1..=1_000, u64::from(defaults.workers)),
            setting::QUEUE.number(0..=10_000, u64::from(defaults.queue)),
            setting::SERVICE_US.micros(defaults.service_us),
            setting::TIMES.choice(),
            setting::LEASE_US.micros(defaults.lease_us),
            setting::FETCH_US.micros(defaults.fetch_us),
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((1_000, 3_000), (0, 1_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let setup = setup(settings);
        let registries = u16::from(setup.registry().is_some());
        let roles = [(setup.balancers, BALANCER), (registries, REGISTRY), (setup.servers, SERVER)];
        let machine = TypedFactory::<Balance> {
            setup: Arc::new(setup),
            load: Some(settings.load(5_000..25_000, settings.number("requests"), next_command)),
            command: read_command,
        };
        Blueprint::of(&roles, settings.number("clients") as u16, machine)
    }

    fn settles_us(&self, settings: &Settings) -> u64 {
        properties::settle_us(settings)
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        const RULES: &[SettingRule] = &[
            SettingRule {
                words: words::PATIENCE,
                holds: |settings| {
                    let tries = settings.number("retries") + 1;
                    let server_us = settings.number("server_timeout_us");
                    settings.number("client_timeout_us") > tries * server_us
                        && server_us > settings.number("service_us") + settings.round_us()
                        && settings.number("check_timeout_us") > settings.round_us()
                        && settings.number("lease_us") > 3 * settings.round_us()
                },
            },
            SettingRule {
                words: words::CHECKED,
                holds: |settings| !matches!(settings.choice("checks"), "none" | "passive"),
            },
        ];
        // That they do not check is what two naive variants are about.
        if self.about.standing == Standing::Right { RULES } else { &RULES[..1] }
    }

    fn unanswered(&self, world: &World, _: &Settings) -> Option<Cause> {
        state::active(world).is_none().then(|| Cause::new(words::NO_BALANCER, &[]))
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::state(node)
    }

    crate::lab::say_by_words!();

    fn arrangement(&self, world: &World) -> Arrangement {
        let has_pair = world.servers().filter(|node| node.role() == BALANCER).count() > 1;
        if has_pair { Arrangement::Circle } else { Arrangement::Star(NodeId::server(1)) }
    }

    fn look(&self, world: &World, node: &Node, lang: Lang) -> Look {
        looks::look(world, node, lang)
    }

    /// Everybody talks to the balancers.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        let of =
            |is_balancer: bool| world.nodes().filter(move |node| (node.role() == BALANCER) == is_balancer);
        let others = of(false).map(|node| node.id).collect::<Vec<_>>();
        of(true).flat_map(|node| others.iter().map(move |&other| (node.id, other))).collect()
    }

    fn era(&self, world: &World) -> u64 {
        looks::era(world)
    }

    fn era_words(&self, era: u64) -> String {
        format!("{era} up")
    }
}

fn setup(settings: &Settings) -> Setup {
    let count = |key: &str| settings.number(key) as u32;
    Setup {
        algorithm: match settings.choice("algorithm") {
            "random" => Algorithm::Random,
            "least-connections" => Algorithm::LeastConnections,
            "two-choices" => Algorithm::TwoChoices,
            _ => Algorithm::RoundRobin,
        },
        checks: match settings.choice("checks") {
            "passive" => Checks::Passive,
            "both" => Checks::Both,
            "registry" => Checks::Registry,
            "none" => Checks::None,
            _ => Checks::Active,
        },
        without: settings.without(),
        balancers: settings.number("balancers") as u16,
        servers: settings.number("servers") as u16,
        first_weight: count("first_weight"),
        check_us: settings.number("check_us"),
        check_timeout_us: settings.number("check_timeout_us"),
        checks_connect: settings.choice("check_for") == "connection",
        fall: count("fall"),
        rise: count("rise"),
        max_fails: count("max_fails"),
        eject_us: settings.number("eject_us"),
        ejects_for_errors: settings.choice("eject_on") != "no-answer",
        slow_start_us: settings.number("slow_start_us"),
        server_timeout_us: settings.number("server_timeout_us"),
        connect_us: settings.number("connect_timeout_us"),
        retries: count("retries"),
        retries_taken: settings.choice("retry_on") != "conn-failure",
        client_timeout_us: settings.number("client_timeout_us"),
        workers: count("workers"),
        queue: count("queue"),
        service_us: settings.number("service_us"),
        is_exponential: settings.choice("times") == "exponential",
        lease_us: settings.number("lease_us"),
        fetch_us: settings.number("fetch_us"),
        ..Setup::default()
    }
}
