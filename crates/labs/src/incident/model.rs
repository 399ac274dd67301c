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
use faultscope_protocol::incident::{
    BALANCER, BALANCER_ID, CONSOLE, Command, HOST, HostFault, IncidentNode, MACHINE_COUNT, MONITOR,
    MONITOR_ID, Note, OperatorAction, Params, Rule, Service, hosts, machine_of,
};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::strings::{argument, command, command_name, setting, stall};
use super::{World, properties};

/// The model of the incident response protocol.
pub(super) struct IncidentModel;

/// The maximum number of requests per customer, which stands for an unbounded workload.
pub(super) const MAX_REQUESTS: u64 = 1_000_000;

const HOST_ARGUMENT: &[Argument] = &[argument::HOST.argument(ArgumentKind::Role(HOST))];
const SERVICES: &[&str] = &["shop", "stock"];
const SERVICE_ARGUMENT: &[Argument] = &[argument::SERVICE.argument(ArgumentKind::Choice(SERVICES))];

const COMMANDS: &[CommandSchema] = &[
    command::BUY.targeting(CommandTarget::ClientRole(0), &[]),
    command::HANG.targeting(CommandTarget::Role(HOST), &[]),
    command::DEPLOY.targeting(CommandTarget::Role(MONITOR), &[]),
    command::RESTART.targeting(CommandTarget::ClientRole(CONSOLE), HOST_ARGUMENT),
    command::DRAIN.targeting(CommandTarget::ClientRole(CONSOLE), HOST_ARGUMENT),
    command::ROLLBACK.targeting(CommandTarget::ClientRole(CONSOLE), &[]),
    command::ADD.targeting(CommandTarget::ClientRole(CONSOLE), SERVICE_ARGUMENT),
    command::DISMISS.targeting(CommandTarget::ClientRole(CONSOLE), &[]),
];

const DAYS: &[&str] = &["monday", "tuesday", "wednesday", "thursday", "friday"];
/// The fault of each day's on-call exercise.
const SCENARIOS: [Command; DAYS.len()] = [
    Command::Inject(NodeId::server(7), HostFault::Hang),
    Command::Inject(NodeId::server(4), HostFault::Halt),
    Command::Deploy,
    Command::Inject(NodeId::server(6), HostFault::Block(BALANCER_ID)),
    Command::Inject(NodeId::server(4), HostFault::Block(MONITOR_ID)),
];
/// The command with which a lesson starts an exercise, so that the link names the day and not the fault. It is not
/// in [`COMMANDS`], because menus should not offer it.
const SCENARIO: CommandSchema = command::SCENARIO
    .targeting(CommandTarget::Role(MONITOR), &[argument::DAY.argument(ArgumentKind::Choice(DAYS))]);

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    if tokens.first() == Some(&command_name::SCENARIO) {
        return Ok(SCENARIOS[ParsedCommand::parse(&[SCENARIO], tokens)?.number(0) as usize]);
    }
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::BUY => Command::Buy,
        command_name::HANG => Command::Hang,
        command_name::DEPLOY => Command::Deploy,
        command_name::RESTART => Command::Order(OperatorAction::Restart(parsed.node(0))),
        command_name::DRAIN => Command::Order(OperatorAction::Drain(parsed.node(0))),
        command_name::ROLLBACK => Command::Order(OperatorAction::Rollback),
        command_name::ADD if SERVICES[parsed.number(0) as usize] == "stock" => {
            Command::Order(OperatorAction::Add(Service::Stock))
        }
        command_name::ADD => Command::Order(OperatorAction::Add(Service::Shop)),
        _ => Command::Order(OperatorAction::Dismiss),
    })
}

/// Generates purchases for customers and report polls for the console.
fn next_command(params: &Params, client: NodeId, _: u64, _: &mut dyn Environment) -> Command {
    if params.console == Some(client) { Command::Watch } else { Command::Buy }
}

impl LabModel for IncidentModel {
    type Machine = IncidentNode;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::REDUNDANCY.schema(),
            setting::STOCKS.schema(),
            setting::HEALER.schema(),
            setting::CLIENTS.schema(),
            setting::REQUESTS.schema(),
            setting::THINK_US.schema(),
            setting::CHECK_US.schema(),
            setting::CHECK_TIMEOUT_US.schema(),
            setting::HOLD.schema(),
            setting::START_US.schema(),
            setting::BACKOFF_US.schema(),
            setting::CALL_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 3_000), (0, 1_000)));
        settings
    }

    /// Gives each machine its own zone, the console another, and all remaining nodes a shared one.
    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<IncidentNode> {
        let params = params(settings);
        let (console, clients) = (params.console, settings.read(setting::CLIENTS));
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
        let roles = [(1, BALANCER), (1, MONITOR), (hosts().count() as u16, HOST)];
        let mut cluster = ClusterSpec::new(&roles, clients + u16::from(console.is_some()), machine);
        for node in &mut cluster.nodes {
            node.zone = if node.role == HOST { machine_of(node.id) } else { MACHINE_COUNT };
            if console == Some(node.id) {
                (node.role, node.zone) = (CONSOLE, MACHINE_COUNT + 1);
            }
        }
        cluster
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let is_down = world.node(BALANCER_ID).is_none_or(|node| node.machine().is_none());
        is_down.then(|| stall::NoBalancer.reason())
    }

    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        Some(Box::new(FailedRequests::new(|note| match note.get()? {
            Note::Sold { .. } => Some(true),
            Note::Failed { .. } => Some(false),
            _ => None,
        })))
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }
}

fn params(settings: &Settings) -> Params {
    let is_manual = settings.read(setting::HEALER) == setting::Healer::Person;
    Params {
        without: settings.disabled_rule_mask(),
        console: is_manual.then(|| NodeId::client(settings.read(setting::CLIENTS) + 1)),
        shops: settings.read(setting::REDUNDANCY),
        stocks: settings.read(setting::STOCKS),
        check_us: settings.read(setting::CHECK_US),
        check_timeout_us: settings.read(setting::CHECK_TIMEOUT_US),
        hold: settings.read(setting::HOLD),
        start_us: settings.read(setting::START_US),
        backoff_us: settings.read(setting::BACKOFF_US),
        call_us: settings.read(setting::CALL_US),
    }
}
