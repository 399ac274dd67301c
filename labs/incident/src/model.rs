//! The model: settings, cluster, commands and workload.

use faultscope_lab::impact::FailedRequests;
use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{
    BALANCER, BALANCER_ID, CONSOLE, Command, HOST, HostFault, IncidentNode, MACHINE_COUNT, MONITOR,
    MONITOR_ID, Note, OperatorAction, Params, Rule, hosts, machine_of,
};

use super::strings::command::Parsed;
use super::strings::{argument, command, setting, stall};
use super::{World, properties};

/// The model of the incident response protocol.
pub(super) struct IncidentModel;

/// Returns the fault of a day's on-call exercise.
fn scenario(day: argument::Day) -> Command {
    match day {
        argument::Day::Monday => Command::Inject(NodeId::server(7), HostFault::Hang),
        argument::Day::Tuesday => Command::Inject(NodeId::server(4), HostFault::Halt),
        argument::Day::Wednesday => Command::Deploy,
        argument::Day::Thursday => Command::Inject(NodeId::server(6), HostFault::Block(BALANCER_ID)),
        argument::Day::Friday => Command::Inject(NodeId::server(4), HostFault::Block(MONITOR_ID)),
    }
}

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let is_scenario = tokens.first() == Some(&command::SCENARIO.name);
    Ok(match command::parse(if is_scenario { &[command::SCENARIO] } else { command::ALL }, tokens)? {
        Parsed::Buy => Command::Buy,
        Parsed::Hang => Command::Hang,
        Parsed::Deploy => Command::Deploy,
        Parsed::Restart { host } => Command::Order(OperatorAction::Restart(host)),
        Parsed::Drain { host } => Command::Order(OperatorAction::Drain(host)),
        Parsed::Rollback => Command::Order(OperatorAction::Rollback),
        Parsed::Add { service } => Command::Order(OperatorAction::Add(service)),
        Parsed::Dismiss => Command::Order(OperatorAction::Dismiss),
        Parsed::Scenario { day } => scenario(day),
    })
}

/// Generates purchases for customers and report polls for the console.
fn next_command(params: &Params, client: NodeId, _: u64, _: &mut dyn Environment) -> Command {
    if params.console == Some(client) { Command::Watch } else { Command::Buy }
}

impl LabModel for IncidentModel {
    type Machine = IncidentNode;

    const COMMANDS: &'static [CommandSchema] = command::ALL;

    fn settings(&self) -> Vec<Setting> {
        setting::all().with_rules(Rule::SWITCHABLE).with_engine((1_000, 3_000), (0, 1_000))
    }

    /// Gives each machine its own zone, the console another, and all remaining nodes a shared one.
    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<IncidentNode> {
        let params = params(settings);
        let (console, clients) = (params.console, settings.read(setting::CLIENTS));
        let workload = settings.workload(
            5_000..25_000,
            setting::THINK_US,
            settings.read(setting::REQUESTS),
            next_command,
        );
        let machine = TypedFactory::new(params, parse_command).with_workload(workload);
        let roles = [(1, BALANCER), (1, MONITOR), (hosts().count() as u16, HOST)];
        let mut cluster = ClusterSpec::new(&roles, clients + u16::from(console.is_some()), machine)
            .with_main_roles(&[HOST]);
        for node in &mut cluster.nodes {
            node.zone = if node.role == HOST { machine_of(node.id) } else { MACHINE_COUNT };
            if console == Some(node.id) {
                node.role = CONSOLE;
                node.zone = MACHINE_COUNT + 1;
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
        console: is_manual.then(|| NodeId::client(settings.read(setting::CLIENTS) + 1)),
        ..setting::params(settings)
    }
}
