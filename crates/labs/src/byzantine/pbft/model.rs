//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting,
    engine_settings,
};
use faultscope_protocol::byzantine::pbft::{
    Command, Params, PbftNode, PeerTactic, ProofTactic, ReplyTactic, Rule, VoteTactic,
};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::properties;
use super::strings::{argument, command, command_name, setting};

/// The model of a ticket service that PBFT replicates.
pub(in crate::byzantine) struct PbftModel;

const PEER_TACTICS: ArgumentKind = ArgumentKind::Choice(&["truth", "nothing", "c1", "c2"]);
const VOTE_TACTICS: ArgumentKind = ArgumentKind::Choice(&["send", "withhold", "repeat"]);
const OTHER_TACTICS: ArgumentKind = ArgumentKind::Choice(&["send", "withhold", "lie"]);

const COMMANDS: &[CommandSchema] = &[
    command::BUY.targeting(CommandTarget::Client, &[]),
    command::TELL.targeting(
        CommandTarget::Server,
        &[argument::REPLICA.argument(ArgumentKind::Server), argument::TACTIC.argument(PEER_TACTICS)],
    ),
    command::VOTES.targeting(CommandTarget::Server, &[argument::TACTIC.argument(VOTE_TACTICS)]),
    command::REPLIES.targeting(CommandTarget::Server, &[argument::TACTIC.argument(OTHER_TACTICS)]),
    command::PROOFS.targeting(CommandTarget::Server, &[argument::TACTIC.argument(OTHER_TACTICS)]),
    command::SILENCE.targeting(CommandTarget::Server, &[]),
    command::COOPERATE.targeting(CommandTarget::Server, &[]),
    command::RANDOMIZE.targeting(CommandTarget::Server, &[]),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    let choice = |index| parsed.number(index) as usize;
    Ok(match parsed.name {
        command_name::BUY => Command::Buy,
        command_name::TELL => {
            let [first, second] = [1, 2].map(|number| PeerTactic::Propose(NodeId::client(number)));
            Command::Tell(parsed.node(0), [PeerTactic::Truth, PeerTactic::Nothing, first, second][choice(1)])
        }
        command_name::VOTES => {
            Command::Votes([VoteTactic::Send, VoteTactic::Withhold, VoteTactic::Repeat][choice(0)])
        }
        command_name::REPLIES => {
            Command::Replies([ReplyTactic::Send, ReplyTactic::Withhold, ReplyTactic::Lie][choice(0)])
        }
        command_name::PROOFS => {
            Command::Proofs([ProofTactic::Send, ProofTactic::Withhold, ProofTactic::Lie][choice(0)])
        }
        command_name::SILENCE => Command::Silence,
        command_name::COOPERATE => Command::Cooperate,
        _ => Command::Randomize,
    })
}

impl LabModel for PbftModel {
    type Machine = PbftNode;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::REPLICAS.schema(),
            setting::TRAITORS.schema(),
            setting::FIRST_TRAITOR.schema(),
            setting::QUORUM.schema(),
            setting::CLIENTS.schema(),
            setting::AUTOMATIC.schema(),
            setting::THINK_US.schema(),
            setting::CHECKPOINT_INTERVAL.schema(),
            setting::RETRANSMIT_US.schema(),
            setting::VIEW_TIMEOUT_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((5_000, 10_000), (0, 0)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<PbftNode> {
        let requests = if settings.read(setting::AUTOMATIC) { u64::MAX } else { 0 };
        let workload =
            settings.workload(5_000..10_000, setting::THINK_US, requests, |_, _, _, _| Command::Buy);
        let factory = TypedFactory {
            params: Arc::new(build_params(settings)),
            workload: Some(workload),
            parse_command,
        };
        let (replicas, clients) = (settings.read(setting::REPLICAS), settings.read(setting::CLIENTS));
        ClusterSpec { has_durable_notes: true, ..ClusterSpec::new(&[(replicas, 0)], clients, factory) }
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}

pub(super) fn build_params(settings: &Settings) -> Params {
    let (replicas, first) = (settings.read(setting::REPLICAS), settings.read(setting::FIRST_TRAITOR));
    let traitor = |offset| NodeId::server((first - 1 + offset) % replicas + 1);
    Params {
        without: settings.disabled_rule_mask(),
        replicas,
        traitors: (0..settings.read(setting::TRAITORS)).map(traitor).collect(),
        has_random_lies: settings.read(setting::AUTOMATIC),
        quorum_override: Some(settings.read(setting::QUORUM)).filter(|&size| size > 0),
        checkpoint_interval: settings.read(setting::CHECKPOINT_INTERVAL),
        retransmit_us: settings.read(setting::RETRANSMIT_US),
        view_timeout_us: settings.read(setting::VIEW_TIMEOUT_US),
    }
}
