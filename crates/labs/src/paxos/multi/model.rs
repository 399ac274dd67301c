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
use faultscope_protocol::paxos::multi::{Command, MultiPaxosNode, Params, Rule};
use faultscope_protocol::paxos::{ACCEPTOR, LEARNER, PROPOSER};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::World;
use super::properties::all;
use super::strings::{argument, command, command_name, setting};
use crate::paxos::model::stall_reason;
use crate::paxos::strings::setting as shared;

/// The model of Multi-Paxos.
pub(in crate::paxos) struct MultiPaxosModel;

/// The keys of the replicated map.
const KEYS: &[&str] = &["x", "y", "z"];

const KEY: Argument = argument::KEY.argument(ArgumentKind::Choice(KEYS));

const COMMANDS: &[CommandSchema] = &[
    command::WRITE.targeting(
        CommandTarget::Client,
        &[KEY, argument::VALUE.argument(ArgumentKind::Number { min: 0, max: 999, default: 7 })],
    ),
    command::READ.targeting(CommandTarget::Client, &[KEY]),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::WRITE => Command::Write { key: parsed.number(0) as u8, value: parsed.number(1) as u32 },
        _ => Command::Read { key: parsed.number(0) as u8 },
    })
}

/// Generates the workload: two writes per read on average, each with a unique value.
fn next_command(_: &Params, client: NodeId, number: u64, env: &mut dyn Environment) -> Command {
    let key = env.choose("key", KEYS.len() as u32) as u8;
    match env.choose("command", 3) {
        0 => Command::Read { key },
        _ => Command::Write { key, value: (number * 10) as u32 + u32::from(client.number()) },
    }
}

impl LabModel for MultiPaxosModel {
    type Machine = MultiPaxosNode;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::PROPOSERS.schema(),
            shared::ACCEPTORS.with_default(Params::DEFAULT.acceptors).schema(),
            shared::LEARNERS.with_default(Params::DEFAULT.learners).schema(),
            setting::CLIENTS.schema(),
            setting::COMMANDS.schema(),
            setting::PHASE_TIMEOUT_US.schema(),
            shared::BACKOFF.schema(),
            shared::BACKOFF_US.with_default(Params::DEFAULT.backoff_us).schema(),
            setting::ALIVE_US.schema(),
            setting::SUSPECT_US.schema(),
            setting::QUERY_US.schema(),
            shared::CLIENT_RETRY_US.with_default(Params::DEFAULT.client_retry_us).schema(),
            setting::THINK_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((5_000, 10_000), (1_000, 2_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<MultiPaxosNode> {
        let params = build_params(settings);
        let roles = [(params.proposers, PROPOSER), (params.acceptors, ACCEPTOR), (params.learners, LEARNER)];
        let factory = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..15_000,
                setting::THINK_US,
                settings.read(setting::COMMANDS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec::new(&roles, settings.read(setting::CLIENTS), factory)
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        stall_reason(&world)
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        all()
    }
}

fn build_params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        proposers: settings.read(setting::PROPOSERS),
        acceptors: settings.read(shared::ACCEPTORS),
        learners: settings.read(shared::LEARNERS),
        phase_timeout_us: settings.read(setting::PHASE_TIMEOUT_US),
        backoff: settings.read(shared::BACKOFF),
        backoff_us: settings.read(shared::BACKOFF_US),
        alive_us: settings.read(setting::ALIVE_US),
        suspect_us: settings.read(setting::SUSPECT_US),
        query_us: settings.read(setting::QUERY_US),
        client_retry_us: settings.read(shared::CLIENT_RETRY_US),
    }
}
