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
use crate::paxos::model::{MAX_PROPOSERS, backoff_strategy, stall_reason};
use crate::paxos::strings::setting as shared;

/// The model of Multi-Paxos.
pub(in crate::paxos) struct MultiPaxosModel;

/// The keys of the replicated map.
const KEYS: &[&str] = &["x", "y", "z"];
/// The maximum number of commands per client.
const MAX_COMMANDS: u64 = 1_000_000;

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
        let defaults = Params::default();
        let mut settings = vec![
            setting::PROPOSERS.number(1..=MAX_PROPOSERS, 2),
            shared::ACCEPTORS.number(1..=7, 3),
            shared::LEARNERS.number(0..=3, 1),
            setting::CLIENTS.number(0..=3, 2),
            setting::COMMANDS.number(0..=MAX_COMMANDS, MAX_COMMANDS),
            setting::PHASE_TIMEOUT_US.micros(defaults.phase_timeout_us),
            shared::BACKOFF.choice(),
            shared::BACKOFF_US.range(defaults.backoff_us),
            setting::ALIVE_US.micros(defaults.alive_us),
            setting::SUSPECT_US.micros(defaults.suspect_us),
            setting::QUERY_US.micros(defaults.query_us),
            shared::CLIENT_RETRY_US.micros(defaults.client_retry_us),
            setting::THINK_US.range((5_000, 25_000)),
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
                settings.number(setting::COMMANDS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec::new(&roles, settings.number(setting::CLIENTS) as u16, factory)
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
        proposers: settings.number(setting::PROPOSERS) as u16,
        acceptors: settings.number(shared::ACCEPTORS) as u16,
        learners: settings.number(shared::LEARNERS) as u16,
        phase_timeout_us: settings.number(setting::PHASE_TIMEOUT_US),
        backoff: backoff_strategy(settings),
        backoff_us: settings.range(shared::BACKOFF_US),
        alive_us: settings.number(setting::ALIVE_US),
        suspect_us: settings.number(setting::SUSPECT_US),
        query_us: settings.number(setting::QUERY_US),
        client_retry_us: settings.number(shared::CLIENT_RETRY_US),
    }
}
