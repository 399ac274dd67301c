//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::impact::{FailedRequests, ImpactMeter};
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, MAX_DURATION_US, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::balance::{
    self, Algorithm, BALANCER, Balance, BreakerPosition, Command, HealthChecking, Note, Params, REGISTRY,
    Rule, SERVER,
};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::strings::{self, argument, command, command_name, setting};
use super::{World, properties, query};

/// The model of the load balancing protocol.
pub(super) struct BalanceModel;

/// The maximum request rate per second, or number of users, of a client.
pub(super) const MAX_LOAD: u64 = 1_000;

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

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        query::active_balancer(world).is_none().then(|| StallReason::new(strings::NO_BALANCER, &[]))
    }

    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        Some(Box::new(FailedRequests::new(|note| match note.get()? {
            Note::Ended { status, .. } => Some(*status == balance::Status::Ok),
            _ => None,
        })))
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

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }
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
