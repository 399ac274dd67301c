//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::impact::{FailedRequests, ImpactMeter};
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::balance::{
    self, BALANCER, Balance, Command, HealthChecking, Note, Params, REGISTRY, Rule, SERVER,
};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::strings::{argument, command, command_name, setting, stall};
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
        let mut settings = vec![
            setting::ALGORITHM.schema(),
            setting::CHECKS.schema(),
            setting::SERVERS.schema(),
            setting::BALANCERS.schema(),
            setting::CLIENTS.schema(),
            setting::REQUESTS.schema(),
            setting::THINK_US.schema(),
            setting::FIRST_WEIGHT.schema(),
            setting::CHECK_US.schema(),
            setting::CHECK_TIMEOUT_US.schema(),
            setting::CONNECT_ONLY_CHECKS.schema(),
            setting::FALL.schema(),
            setting::RISE.schema(),
            setting::MAX_FAILS.schema(),
            setting::EJECT_US.schema(),
            setting::EJECTS_FOR_ERRORS.schema(),
            setting::SLOW_START_US.schema(),
            setting::RETRIES.schema(),
            setting::RETRIES_ACCEPTED.schema(),
            setting::BREAKER.schema(),
            setting::BREAKER_OPEN_US.schema(),
            setting::SERVER_TIMEOUT_US.schema(),
            setting::CONNECT_TIMEOUT_US.schema(),
            setting::CLIENT_TIMEOUT_US.schema(),
            setting::WORKERS.schema(),
            setting::QUEUE.schema(),
            setting::SERVICE_US.schema(),
            setting::IS_EXPONENTIAL.schema(),
            setting::LEASE_US.schema(),
            setting::FETCH_US.schema(),
            setting::COUNTS_SCATTERED_FAILURES.schema(),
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
                settings.read(setting::REQUESTS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec::new(&roles, settings.read(setting::CLIENTS), machine)
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        query::active_balancer(world).is_none().then(|| stall::NoBalancer.reason())
    }

    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        Some(Box::new(FailedRequests::new(|note| match note.get()? {
            Note::Ended { status, .. } => Some(*status == balance::Status::Ok),
            _ => None,
        })))
    }

    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        if key == setting::BREAKER_OPEN_US.key && settings.read(setting::BREAKER).is_none() {
            return Some(setting::BREAKER.key);
        }
        let needs_registry = key == setting::LEASE_US.key || key == setting::FETCH_US.key;
        (needs_registry && settings.read(setting::CHECKS) != HealthChecking::Registry)
            .then_some(setting::CHECKS.key)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }
}

fn params(settings: &Settings) -> Params {
    Params {
        algorithm: settings.read(setting::ALGORITHM),
        checks: settings.read(setting::CHECKS),
        without: settings.disabled_rule_mask(),
        balancers: settings.read(setting::BALANCERS),
        servers: settings.read(setting::SERVERS),
        first_weight: settings.read(setting::FIRST_WEIGHT),
        check_us: settings.read(setting::CHECK_US),
        check_timeout_us: settings.read(setting::CHECK_TIMEOUT_US),
        connect_only_checks: settings.read(setting::CONNECT_ONLY_CHECKS),
        fall: settings.read(setting::FALL),
        rise: settings.read(setting::RISE),
        max_fails: settings.read(setting::MAX_FAILS),
        eject_us: settings.read(setting::EJECT_US),
        ejects_for_errors: settings.read(setting::EJECTS_FOR_ERRORS),
        slow_start_us: settings.read(setting::SLOW_START_US),
        server_timeout_us: settings.read(setting::SERVER_TIMEOUT_US),
        connect_us: settings.read(setting::CONNECT_TIMEOUT_US),
        retries: settings.read(setting::RETRIES),
        retries_accepted: settings.read(setting::RETRIES_ACCEPTED),
        breaker: settings.read(setting::BREAKER),
        breaker_open_us: settings.read(setting::BREAKER_OPEN_US),
        client_timeout_us: settings.read(setting::CLIENT_TIMEOUT_US),
        workers: settings.read(setting::WORKERS),
        queue: settings.read(setting::QUEUE),
        service_us: settings.read(setting::SERVICE_US),
        is_exponential: settings.read(setting::IS_EXPONENTIAL),
        lease_us: settings.read(setting::LEASE_US),
        fetch_us: settings.read(setting::FETCH_US),
        counts_scattered_failures: settings.read(setting::COUNTS_SCATTERED_FAILURES),
        ..Params::default()
    }
}
