//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::paxos::{ACCEPTOR, Command, LEARNER, PROPOSER, Params, Paxos, Rule};
use faultscope_sim::{ParseCommandError, Property, Status, TypedFactory};

use super::strings::{self, argument, command, setting, stall};
use super::{World, properties};

/// The maximum number of proposers, and so the number of epochs per round.
pub(super) const MAX_PROPOSERS: u64 = 5;

/// The model of single-decree Paxos.
pub(super) struct PaxosModel;

/// Returns a stall reason if no majority of acceptors is running.
pub(super) fn stall_reason(world: &faultscope_sim::World) -> Option<StallReason> {
    let acceptors = || world.servers().filter(|node| node.role() == ACCEPTOR);
    let up = acceptors().filter(|node| node.status == Status::Up).count();
    let total = acceptors().count();
    (up * 2 <= total).then(|| stall::TooFew { up: &up, all: &total }.reason())
}

/// The highest instance that a command accepts.
pub(super) const MAX_INSTANCE: u64 = 1_000_000;
/// The highest value that a command accepts.
const MAX_VALUE: u64 = 9_999_999;

const ARGUMENTS: &[Argument] = &[
    argument::INSTANCE.argument(ArgumentKind::Number { min: 1, max: MAX_INSTANCE, default: 1 }),
    argument::VALUE.argument(ArgumentKind::Number { min: 0, max: MAX_VALUE, default: 7 }),
];

const PROPOSE: CommandSchema = command::PROPOSE.targeting(CommandTarget::Role(PROPOSER), ARGUMENTS);

/// The propose command, listed once for clients and once for proposers with different titles.
const COMMANDS: &[CommandSchema] = &[
    CommandSchema { title: strings::PROPOSE_THROUGH_CLIENT, target: CommandTarget::Client, ..PROPOSE },
    PROPOSE,
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(Command::Propose { instance: parsed.number(0), value: parsed.number(1) as u32 })
}

/// Generates the workload: each client proposes its own distinct values for successive instances.
fn next_command(_: &Params, client: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    let value = number % (MAX_VALUE / 10) * 10 + u64::from(client.number());
    Command::Propose { instance: number + 1, value: value as u32 }
}

impl LabModel for PaxosModel {
    type Machine = Paxos;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::PROPOSERS.schema(),
            setting::ACCEPTORS.schema(),
            setting::LEARNERS.schema(),
            setting::CLIENTS.schema(),
            setting::PROPOSALS.schema(),
            setting::PHASE_TIMEOUT_US.schema(),
            setting::BACKOFF.schema(),
            setting::BACKOFF_US.schema(),
            setting::QUERY_US.schema(),
            setting::CLIENT_RETRY_US.schema(),
            setting::THINK_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((5_000, 10_000), (1_000, 2_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Paxos> {
        let params = build_params(settings);
        let roles = [(params.proposers, PROPOSER), (params.acceptors, ACCEPTOR), (params.learners, LEARNER)];
        let factory = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..15_000,
                setting::THINK_US,
                settings.read(setting::PROPOSALS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec::new(&roles, settings.read(setting::CLIENTS), factory)
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        stall_reason(&world)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }
}

fn build_params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        proposers: settings.read(setting::PROPOSERS),
        acceptors: settings.read(setting::ACCEPTORS),
        learners: settings.read(setting::LEARNERS),
        phase_timeout_us: settings.read(setting::PHASE_TIMEOUT_US),
        backoff: settings.read(setting::BACKOFF),
        backoff_us: settings.read(setting::BACKOFF_US),
        query_us: settings.read(setting::QUERY_US),
        client_retry_us: settings.read(setting::CLIENT_RETRY_US),
    }
}
