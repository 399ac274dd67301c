//! The model: settings, cluster, commands and workload.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::pbft::{Command, Params, PbftNode, PeerTactic, Rule};

use super::properties;
use super::strings::command::Parsed;
use super::strings::{argument, command, setting};

/// The model of a ticket service that PBFT replicates.
pub(crate) struct PbftModel;

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    Ok(match command::parse_listed(tokens)? {
        Parsed::Buy => Command::Buy,
        Parsed::Tell { replica, tactic } => Command::Tell(
            replica,
            match tactic {
                argument::Story::Truth => PeerTactic::Truth,
                argument::Story::Nothing => PeerTactic::Nothing,
                argument::Story::C1 => PeerTactic::Propose(NodeId::client(1)),
                argument::Story::C2 => PeerTactic::Propose(NodeId::client(2)),
            },
        ),
        Parsed::Votes { tactic } => Command::Votes(tactic),
        Parsed::Replies { tactic } => Command::Replies(tactic),
        Parsed::Proofs { tactic } => Command::Proofs(tactic),
        Parsed::Silence => Command::Silence,
        Parsed::Cooperate => Command::Cooperate,
        Parsed::Randomize => Command::Randomize,
    })
}

impl LabModel for PbftModel {
    type Machine = PbftNode;

    const COMMANDS: &'static [CommandSchema] = command::ALL;

    fn settings(&self) -> Vec<Setting> {
        setting::all().with_rules(Rule::SWITCHABLE).with_engine((5_000, 10_000), (0, 0))
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<PbftNode> {
        let requests = if settings.read(setting::AUTOMATIC) { u64::MAX } else { 0 };
        let workload =
            settings.workload(5_000..10_000, setting::THINK_US, requests, |_, _, _, _| Command::Buy);
        let factory = TypedFactory::new(build_params(settings), parse_command).with_workload(workload);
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
        traitors: (0..settings.read(setting::TRAITORS)).map(traitor).collect(),
        quorum_override: Some(settings.read(setting::QUORUM)).filter(|&size| size > 0),
        ..setting::params(settings)
    }
}
