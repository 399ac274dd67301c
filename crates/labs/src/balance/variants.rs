//! The load balancing variants: presets of one state machine. The naive ones disable checks or rules.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::impact::{FailedRequests, ImpactMeter};
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, MAX_DURATION_US, ParsedCommand,
    Setting, Settings, disabled_rules_setting, engine, engine_settings,
};
use faultscope_framework::lab::{
    Assumptions, ClusterSpec, CommandConstraint, Correctness, LabFault, SettingConstraint, Variant,
};
use faultscope_protocol::balance::{
    self, Algorithm, BALANCER, Balance, BreakerPosition, Command, HealthChecking, Message, Note, Params,
    REGISTRY, Rule, SERVER,
};
use faultscope_sim::{FaultKind, ParseCommandError, Property, Status, TypedFactory};

use super::diagram_history::BalanceHistory;
use super::strings::{self, argument, command, command_name, setting, variant};
use super::{Node, World, diagram, node_appearance, properties, state};

/// The model of the load balancing protocol.
pub(super) struct BalanceModel;

/// All crash-recovery faults are tolerated: requests may fail until a fault heals, but none goes unaccounted
/// for.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::READS_ONLY, strings::ENOUGH],
};

/// The constraints on timeouts, followed by those that only correct variants assume.
const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::LONG_CLIENT_TIMEOUT,
        holds: |settings| {
            settings.number(setting::CLIENT_TIMEOUT_US)
                > (settings.number(setting::RETRIES) + 1) * settings.number(setting::SERVER_TIMEOUT_US)
        },
    },
    SettingConstraint {
        description: strings::LONG_SERVER_TIMEOUT,
        holds: |settings| {
            settings.number(setting::SERVER_TIMEOUT_US)
                > response_time_us(settings, settings.number(setting::CLIENTS))
        },
    },
    SettingConstraint {
        description: strings::LONG_CONNECT_TIMEOUT,
        holds: |settings| {
            settings.number(setting::CONNECT_TIMEOUT_US) == 0
                || settings.number(setting::CONNECT_TIMEOUT_US) > settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::LONG_CHECK_TIMEOUT,
        holds: |settings| settings.number(setting::CHECK_TIMEOUT_US) > settings.round_trip_us(),
    },
    SettingConstraint {
        description: strings::LONG_LEASE,
        holds: |settings| {
            settings.choice(setting::CHECKS) != setting::Checks::Registry
                || settings.number(setting::LEASE_US) > 3 * settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::CHECKED,
        holds: |settings| {
            !matches!(settings.choice(setting::CHECKS), setting::Checks::None | setting::Checks::Passive)
        },
    },
    SettingConstraint {
        description: strings::ROOM_FOR_CLIENTS,
        holds: |settings| {
            settings.number(setting::WORKERS) + settings.number(setting::QUEUE)
                >= settings.number(setting::CLIENTS) * max_copies(settings)
        },
    },
];
const TIMEOUT_CONSTRAINT_COUNT: usize = 5;

/// The multiple of its mean that an exponential service time exceeds once in three million requests.
const EXPONENTIAL_TAIL: u64 = 15;

const COMMAND_CONSTRAINTS: &[CommandConstraint] = &[
    CommandConstraint {
        command: command_name::RATE,
        description: strings::MODERATE_RATE,
        holds: |settings, uses| is_moderate_rate(settings, total(uses)),
    },
    CommandConstraint {
        command: command_name::USERS,
        description: strings::FEW_USERS,
        holds: |settings, uses| {
            let requests = total(uses).saturating_add(settings.number(setting::CLIENTS));
            // Open-loop load (`rate`) may use half of a server's capacity, which doubles these requests' queue.
            let requests = requests.max(first_server_share(settings, requests.saturating_mul(2)));
            requests <= settings.number(setting::WORKERS) + settings.number(setting::QUEUE)
                && response_time_us(settings, requests) < settings.number(setting::SERVER_TIMEOUT_US)
        },
    },
    CommandConstraint {
        command: command_name::GET,
        description: strings::FEW_SLOW_REQUESTS,
        holds: |settings, uses| {
            // Retries return to a server once all have been tried.
            let attempts =
                (settings.number(setting::RETRIES) + 1).div_ceil(settings.number(setting::SERVERS));
            let slow = uses.iter().filter(|kind| **kind == "slow").count() as u64;
            // Open-loop load (`rate`) may occupy the other half of the workers.
            2 * slow * attempts * max_copies(settings) < settings.number(setting::WORKERS)
        },
    },
    CommandConstraint {
        command: command_name::GET,
        description: strings::NO_SLOW_REQUEST_WITH_BREAKER,
        holds: |settings, uses| {
            settings.choice(setting::BREAKER) == setting::Breaker::None || !uses.contains(&"slow")
        },
    },
];

const CLAIMS: &[&str] =
    &["down-gets-none", "answered-once", "littles-law", "dead-left-out", "up-stays-up", "healthy-answers"];

const DEAD_SERVER_RUN: &str = "balance:no-checks;r1;s1;@1000000crash.n3";
/// Counterexample: one slow request times out on all three servers and ejects them all.
const SLOW_REQUEST_RUN: &str = "balance:passive-checks-alone;r1;s1;@5000000do.c1.get.slow";
/// Counterexample: one server is down for two seconds, and requests still fail ten seconds later.
const RETRY_STORM_RUN: &str = "balance:retry-storm;r1;s1;requests=0;@100000do.c1.rate.42;@3000000crash.n2;@5000000restart.n2;\
    @15176500do.c1.get.usual";

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &ROUND_ROBIN,
    &VariantRow {
        info: &variant::RANDOM.correct(ASSUMPTIONS, CLAIMS),
        preset: &[(setting::ALGORITHM.key, setting::Algorithm::Random.id())],
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::WEIGHTED.correct(ASSUMPTIONS, CLAIMS),
        preset: &[(setting::FIRST_WEIGHT.key, "5")],
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::LEAST_CONNECTIONS.correct(ASSUMPTIONS, CLAIMS),
        preset: &[(setting::ALGORITHM.key, setting::Algorithm::LeastConnections.id())],
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::TWO_CHOICES.correct(ASSUMPTIONS, CLAIMS),
        preset: &[(setting::ALGORITHM.key, setting::Algorithm::TwoChoices.id())],
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::REGISTRY.correct(ASSUMPTIONS, CLAIMS),
        preset: &[(setting::CHECKS.key, setting::Checks::Registry.id())],
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::NO_CHECKS.naive(DEAD_SERVER_RUN, ASSUMPTIONS, &["dead-left-out"]),
        preset: &[(setting::CHECKS.key, setting::Checks::None.id())],
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::PASSIVE_CHECKS_ALONE.naive(
            SLOW_REQUEST_RUN,
            ASSUMPTIONS,
            &["healthy-answers", "dead-left-out"],
        ),
        preset: &[
            (setting::CHECKS.key, setting::Checks::Passive.id()),
            (setting::MAX_FAILS.key, "1"),
            (setting::RETRIES.key, "2"),
            (DISABLED_RULES_KEY, "ejection-limit"),
        ],
        model: BalanceModel,
    },
    &VariantRow {
        info: &variant::RETRY_STORM.naive(RETRY_STORM_RUN, ASSUMPTIONS, &["healthy-answers"]),
        preset: &[
            (setting::WORKERS.key, "1"),
            (setting::SERVICE_US.key, "50000"),
            (setting::RETRIES.key, "2"),
            (DISABLED_RULES_KEY, "retry-budget"),
        ],
        model: BalanceModel,
    },
];

pub(super) static ROUND_ROBIN: VariantRow<BalanceModel> =
    VariantRow { info: &variant::ROUND_ROBIN.correct(ASSUMPTIONS, CLAIMS), preset: &[], model: BalanceModel };

/// The maximum request rate per second, or number of users, of a client.
const MAX_LOAD: u64 = 1_000;
/// The change in request rate per second that the load controls make.
const LOAD_STEP: u64 = 20;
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
        command_name::GET => Command::Get { is_slow: REQUEST_KINDS[parsed.number(0) as usize] == "slow" },
        command_name::USERS => Command::Users { count: parsed.number(0) as u32 },
        command_name::RATE => Command::Rate { per_second: parsed.number(0) as u32 },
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
    type History = BalanceHistory;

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
            setting::SLOW_START_US.micros(defaults.slow_start_us).within(0..=MAX_DURATION_US),
            setting::RETRIES.number(0..=5, u64::from(defaults.retries)),
            setting::RETRY_ON.choice(),
            setting::BREAKER.choice(),
            setting::BREAKER_OPEN_US.micros(defaults.breaker_open_us),
            setting::SERVER_TIMEOUT_US.micros(defaults.server_timeout_us),
            setting::CONNECT_TIMEOUT_US.micros(defaults.connect_us).within(0..=MAX_DURATION_US),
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
            workload: Some(settings.workload(
                5_000..25_000,
                setting::THINK_US,
                settings.number(setting::REQUESTS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec::new(&roles, settings.number(setting::CLIENTS) as u16, machine)
    }

    fn settle_time_us(&self, settings: &Settings) -> u64 {
        properties::settle_us(settings)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        // The naive variants exist to show what happens without active checks or spare capacity.
        if correctness == Correctness::Correct {
            SETTING_CONSTRAINTS
        } else {
            &SETTING_CONSTRAINTS[..TIMEOUT_CONSTRAINT_COUNT]
        }
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        state::active_balancer(world).is_none().then(|| StallReason::new(strings::NO_BALANCER, &[]))
    }

    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        Some(Box::new(FailedRequests::new(|note| match note.get()? {
            Note::Ended { status, .. } => Some(*status == balance::Status::Ok),
            _ => None,
        })))
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        COMMAND_CONSTRAINTS
    }

    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        if key == setting::BREAKER_OPEN_US.key && settings.choice(setting::BREAKER) == setting::Breaker::None
        {
            return Some(setting::BREAKER.key);
        }
        let needs_registry = key == setting::LEASE_US.key || key == setting::FETCH_US.key;
        (needs_registry && settings.choice(setting::CHECKS) != setting::Checks::Registry)
            .then_some(setting::CHECKS.key)
    }

    /// Returns the lab's own faults: a server that hangs or fails, and the highest request rate within the
    /// assumptions.
    fn lab_faults(&self, node: Node<'_>, settings: &Settings) -> Vec<LabFault> {
        match node.machine() {
            Some(Balance::Server(_)) => ["answer.never", "answer.errors"]
                .map(|command| LabFault::temporary(command, "answer.normally"))
                .into(),
            Some(Balance::Client(client)) if node.id == NodeId::client(1) && client.rate == 0 => {
                let rate = (1..=MAX_LOAD).rev().find(|&rate| is_moderate_rate(settings, rate));
                rate.map(|rate| LabFault::unrepaired(format!("rate.{rate}"))).into_iter().collect()
            }
            _ => Vec::new(),
        }
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        node_appearance::node_name(node, lang)
    }

    fn message_style(
        &self,
        world: World<'_>,
        ends: (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        diagram::message_style(world, ends.0, message, lang)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let client = world.clients().next();
        let rate = match client.and_then(Node::machine) {
            Some(Balance::Client(client)) => u64::from(client.rate),
            _ => 0,
        };
        let set_rate = |label, new_rate: u64| {
            let client = client.map(|node| node.id).filter(|_| new_rate != rate);
            Control::command(label, &world, client, &format!("rate.{new_rate}"))
        };
        let server = world.servers().find(|node| node.role() == SERVER && node.status == Status::Up);
        vec![
            set_rate(strings::INCREASE_LOAD, (rate + LOAD_STEP).min(MAX_LOAD)),
            set_rate(strings::REDUCE_LOAD, rate.saturating_sub(LOAD_STEP)),
            Control::crash(strings::CRASH_SERVER, &world, server.map(|node| node.id)),
            Control::heal(&world),
        ]
    }

    fn draw(&self, world: World<'_>, history: &BalanceHistory, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(world, node, lang)
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        node_appearance::timeline_epoch(world)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        format!("{epoch}↑")
    }
}

/// Returns the time in which one server answers `requests` simultaneous requests, including a round trip.
fn response_time_us(settings: &Settings, requests: u64) -> u64 {
    let tail =
        if settings.choice(setting::TIMES) == setting::Times::Exponential { EXPONENTIAL_TAIL - 1 } else { 0 };
    let rounds = requests.div_ceil(settings.number(setting::WORKERS)).max(1).saturating_add(tail);
    rounds.saturating_mul(settings.number(setting::SERVICE_US)).saturating_add(settings.round_trip_us())
}

/// Returns the part of `load` that goes to the first server, which has the highest weight.
fn first_server_share(settings: &Settings, load: u64) -> u64 {
    let weight = settings.number(setting::FIRST_WEIGHT);
    load.saturating_mul(weight) / (weight + settings.number(setting::SERVERS) - 1)
}

/// Returns whether `rate` requests per second leave room for the clients' own requests.
fn is_moderate_rate(settings: &Settings, rate: u64) -> bool {
    let workers = settings.number(setting::WORKERS);
    // The number of workers that the rate keeps busy, in millionths (Little's law).
    let busy_ppm = rate.saturating_mul(settings.number(setting::SERVICE_US));
    let requests = busy_ppm.div_ceil(1_000_000) + settings.number(setting::CLIENTS);
    let is_exponential = settings.choice(setting::TIMES) == setting::Times::Exponential;
    let burst = if is_exponential { EXPONENTIAL_TAIL } else { 0 };
    rate == 0
        || busy_ppm <= workers * 1_000_000
            && first_server_share(settings, busy_ppm) <= workers * 500_000
            && requests + burst <= workers + settings.number(setting::QUEUE)
            && response_time_us(settings, requests) < settings.number(setting::SERVER_TIMEOUT_US)
}

/// Returns the most copies of one attempt that can reach a server. The network may duplicate it on both hops.
fn max_copies(settings: &Settings) -> u64 {
    if settings.number(engine::DUPLICATE_PPM) > 0 { 4 } else { 1 }
}

/// Adds up numeric command arguments.
fn total(arguments: &[&str]) -> u64 {
    arguments.iter().filter_map(|count| count.parse().ok()).fold(0, u64::saturating_add)
}

fn params(settings: &Settings) -> Params {
    Params {
        algorithm: match settings.choice(setting::ALGORITHM) {
            setting::Algorithm::Random => Algorithm::Random,
            setting::Algorithm::LeastConnections => Algorithm::LeastConnections,
            setting::Algorithm::TwoChoices => Algorithm::TwoChoices,
            _ => Algorithm::RoundRobin,
        },
        checks: match settings.choice(setting::CHECKS) {
            setting::Checks::Passive => HealthChecking::Passive,
            setting::Checks::Both => HealthChecking::Both,
            setting::Checks::Registry => HealthChecking::Registry,
            setting::Checks::None => HealthChecking::None,
            _ => HealthChecking::Active,
        },
        without: settings.disabled_rule_mask(),
        balancers: settings.number(setting::BALANCERS) as u16,
        servers: settings.number(setting::SERVERS) as u16,
        first_weight: settings.number(setting::FIRST_WEIGHT) as u32,
        check_us: settings.number(setting::CHECK_US),
        check_timeout_us: settings.number(setting::CHECK_TIMEOUT_US),
        connect_only_checks: settings.choice(setting::CHECK_FOR) == setting::CheckFor::Connection,
        fall: settings.number(setting::FALL) as u32,
        rise: settings.number(setting::RISE) as u32,
        max_fails: settings.number(setting::MAX_FAILS) as u32,
        eject_us: settings.number(setting::EJECT_US),
        ejects_for_errors: settings.choice(setting::EJECT_ON) != setting::EjectOn::NoAnswer,
        slow_start_us: settings.number(setting::SLOW_START_US),
        server_timeout_us: settings.number(setting::SERVER_TIMEOUT_US),
        connect_us: settings.number(setting::CONNECT_TIMEOUT_US),
        retries: settings.number(setting::RETRIES) as u32,
        retries_accepted: settings.choice(setting::RETRY_ON) != setting::RetryOn::ConnFailure,
        breaker: match settings.choice(setting::BREAKER) {
            setting::Breaker::None => None,
            setting::Breaker::OutsideRetries => Some(BreakerPosition::OutsideRetries),
            setting::Breaker::InsideRetries => Some(BreakerPosition::InsideRetries),
        },
        breaker_open_us: settings.number(setting::BREAKER_OPEN_US),
        client_timeout_us: settings.number(setting::CLIENT_TIMEOUT_US),
        workers: settings.number(setting::WORKERS) as u32,
        queue: settings.number(setting::QUEUE) as u32,
        service_us: settings.number(setting::SERVICE_US),
        is_exponential: settings.choice(setting::TIMES) == setting::Times::Exponential,
        lease_us: settings.number(setting::LEASE_US),
        fetch_us: settings.number(setting::FETCH_US),
        ..Params::default()
    }
}
