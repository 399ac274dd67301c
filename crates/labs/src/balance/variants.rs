//! The load balancing variants: presets of one state machine. The naive ones disable checks or rules.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::{NodeAppearance, NodeLayout};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, Correctness, SettingConstraint, Variant};
use faultscope_protocol::balance::{
    Algorithm, BALANCER, Balance, Checks, Command, Params, REGISTRY, Rule, SERVER,
};
use faultscope_sim::{FaultKind, ParseCommandError, Property, TypedFactory};

use super::strings::{self, argument, command, setting, variant};
use super::{Node, World, appearance, properties, state};

/// The model of the load balancing protocol.
pub(super) struct BalanceModel;

/// All crash-recovery faults are tolerated: requests may fail until a fault heals, but none goes unaccounted
/// for.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::READS_ONLY, strings::ENOUGH],
};

const CLAIMS: &[&str] =
    &["down-gets-none", "answered-once", "littles-law", "dead-left-out", "up-stays-up", "healthy-answers"];

const DEAD_SERVER_RUN: &str = "balance:no-checks;r1;s1;@1000000crash.n3";
/// One slow request times out on all three servers and ejects them all.
const SLOW_REQUEST_RUN: &str = "balance:passive-checks-alone;r1;s1;@5000000do.c1.get.slow";
/// One server is down for two seconds, and requests still fail ten seconds later.
const RETRY_STORM_RUN: &str = "balance:retry-storm;r1;s1;requests=0;@100000do.c1.rate.42;@3000000crash.n2;@5000000restart.n2;\
    @15176500do.c1.get.usual";

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &ROUND_ROBIN,
    &VariantRow {
        info: &variant::RANDOM.correct(ASSUMPTIONS, CLAIMS),
        preset: "algorithm=random",
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::WEIGHTED.correct(ASSUMPTIONS, CLAIMS),
        preset: "first_weight=5",
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::LEAST_CONNECTIONS.correct(ASSUMPTIONS, CLAIMS),
        preset: "algorithm=least-connections",
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::TWO_CHOICES.correct(ASSUMPTIONS, CLAIMS),
        preset: "algorithm=two-choices",
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::REGISTRY.correct(ASSUMPTIONS, CLAIMS),
        preset: "checks=registry",
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::NO_CHECKS.naive(DEAD_SERVER_RUN, ASSUMPTIONS, &["dead-left-out"]),
        preset: "checks=none",
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::PASSIVE_CHECKS_ALONE.naive(
            SLOW_REQUEST_RUN,
            ASSUMPTIONS,
            &["healthy-answers", "dead-left-out"],
        ),
        preset: "checks=passive;max_fails=1;retries=2;without=ejection-limit",
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::RETRY_STORM.naive(RETRY_STORM_RUN, ASSUMPTIONS, &["healthy-answers"]),
        preset: "workers=1;service_us=50000;retries=2;without=retry-budget",
        model: BalanceModel,
    },
];

pub(super) static ROUND_ROBIN: VariantRow<BalanceModel> =
    VariantRow { info: &variant::ROUND_ROBIN.correct(ASSUMPTIONS, CLAIMS), preset: "", model: BalanceModel };

/// The maximum request rate per second, or number of users, of a client.
const MAX_LOAD: u64 = 1_000;
const COUNT_ARGUMENT: &[Argument] =
    &[argument::COUNT.argument(ArgumentKind::Number { min: 0, max: MAX_LOAD, default: 20 })];
const REQUEST_KINDS: &[&str] = &["usual", "slow"];
const RESPONSE_MODES: &[&str] = &["errors", "normally", "never"];

const COMMANDS: &[CommandSchema] = &[
    command::GET
        .targeting(CommandTarget::Client, &[argument::KIND.argument(ArgumentKind::Choice(REQUEST_KINDS))]),
    command::USERS.targeting(CommandTarget::Client, COUNT_ARGUMENT),
    command::RATE.targeting(CommandTarget::Client, COUNT_ARGUMENT),
    command::ANSWER.targeting(
        CommandTarget::Role(SERVER),
        &[argument::WAY.argument(ArgumentKind::Choice(RESPONSE_MODES))],
    ),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        "get" => Command::Get { is_slow: REQUEST_KINDS[parsed.number(0) as usize] == "slow" },
        "users" => Command::Users { count: parsed.number(0) as u32 },
        "rate" => Command::Rate { per_second: parsed.number(0) as u32 },
        _ => match RESPONSE_MODES[parsed.number(0) as usize] {
            "never" => Command::Hang,
            mode => Command::Answer { errors: mode == "errors" },
        },
    })
}

fn next_command(_: &Params, _: NodeId, _: u64, _: &mut dyn Environment) -> Command {
    Command::Get { is_slow: false }
}

impl LabModel for BalanceModel {
    type Machine = Balance;

    const FORMATTERS: Formatters<Balance> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Balance> = state::state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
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
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 3_000), (0, 1_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Balance> {
        let params = params(settings);
        let registries = u16::from(params.registry().is_some());
        let roles = [(params.balancers, BALANCER), (registries, REGISTRY), (params.servers, SERVER)];
        let machine = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(5_000..25_000, settings.number("requests"), next_command)),
            parse_command,
        };
        ClusterSpec::new(&roles, settings.number("clients") as u16, machine)
    }

    fn settle_time_us(&self, settings: &Settings) -> u64 {
        properties::settle_us(settings)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        const CONSTRAINTS: &[SettingConstraint] = &[
            SettingConstraint {
                description: strings::PATIENCE,
                holds: |settings| {
                    let attempts = settings.number("retries") + 1;
                    let server_us = settings.number("server_timeout_us");
                    settings.number("client_timeout_us") > attempts * server_us
                        && server_us > settings.number("service_us") + settings.round_trip_us()
                        && settings.number("check_timeout_us") > settings.round_trip_us()
                        && settings.number("lease_us") > 3 * settings.round_trip_us()
                },
            },
            SettingConstraint {
                description: strings::CHECKED,
                holds: |settings| !matches!(settings.choice("checks"), "none" | "passive"),
            },
        ];
        // Two naive variants exist to show what happens without active checks.
        if correctness == Correctness::Correct { CONSTRAINTS } else { &CONSTRAINTS[..1] }
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        state::active_balancer(world).is_none().then(|| StallReason::new(strings::NO_BALANCER, &[]))
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn layout(&self, world: World<'_>) -> NodeLayout {
        let has_pair = world.servers().filter(|node| node.role() == BALANCER).count() > 1;
        if has_pair { NodeLayout::Circle } else { NodeLayout::Star(NodeId::server(1)) }
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        appearance::appearance(world, node, lang)
    }

    /// Links every balancer to each node that is not a balancer.
    fn links(&self, world: World<'_>) -> Vec<(NodeId, NodeId)> {
        let nodes_by_role =
            |is_balancer: bool| world.nodes().filter(move |node| (node.role() == BALANCER) == is_balancer);
        let others = nodes_by_role(false).map(|node| node.id).collect::<Vec<_>>();
        nodes_by_role(true).flat_map(|node| others.iter().map(move |&other| (node.id, other))).collect()
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        appearance::timeline_epoch(world)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        format!("{epoch} up")
    }
}

fn params(settings: &Settings) -> Params {
    let count = |key: &str| settings.number(key) as u32;
    Params {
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
        without: settings.disabled_rule_mask(),
        balancers: settings.number("balancers") as u16,
        servers: settings.number("servers") as u16,
        first_weight: count("first_weight"),
        check_us: settings.number("check_us"),
        check_timeout_us: settings.number("check_timeout_us"),
        connect_only_checks: settings.choice("check_for") == "connection",
        fall: count("fall"),
        rise: count("rise"),
        max_fails: count("max_fails"),
        eject_us: settings.number("eject_us"),
        ejects_for_errors: settings.choice("eject_on") != "no-answer",
        slow_start_us: settings.number("slow_start_us"),
        server_timeout_us: settings.number("server_timeout_us"),
        connect_us: settings.number("connect_timeout_us"),
        retries: count("retries"),
        retries_accepted: settings.choice("retry_on") != "conn-failure",
        client_timeout_us: settings.number("client_timeout_us"),
        workers: count("workers"),
        queue: count("queue"),
        service_us: settings.number("service_us"),
        is_exponential: settings.choice("times") == "exponential",
        lease_us: settings.number("lease_us"),
        fetch_us: settings.number("fetch_us"),
        ..Params::default()
    }
}
