//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::impact::{ImpactMeter, LostWrites};
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting, engine_settings,
};
use faultscope_protocol::failover::{Command, Failover, Params, Reply, Rule, SITE, SITES, WITNESS};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::strings::{command, command_name, setting, stall};
use super::{Step, World, properties, query};

/// The model of the failover protocol.
pub(super) struct FailoverModel;

const COMMANDS: &[CommandSchema] = &[
    command::WRITE.targeting(CommandTarget::Client, &[]),
    command::ACTIVATE.targeting(CommandTarget::Role(SITE), &[]),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    Ok(match ParsedCommand::parse(COMMANDS, tokens)?.name {
        command_name::WRITE => Command::Write,
        _ => Command::Activate,
    })
}

fn next_command(_: &Params, _: NodeId, _: u64, _: &mut dyn Environment) -> Command {
    Command::Write
}

impl LabModel for FailoverModel {
    type Machine = Failover;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::DECIDER.schema(),
            setting::CLIENTS.schema(),
            setting::OPERATIONS.schema(),
            setting::THINK_US.schema(),
            setting::BEAT_US.schema(),
            setting::DETECT_US.schema(),
            setting::DECIDE_US.schema(),
            setting::START_US.schema(),
            setting::TTL_US.schema(),
            setting::CLIENT_RETRY_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((3_000, 8_000), (1_000, 2_000)));
        settings
    }

    /// Puts each site in its own zone and all other nodes in a third.
    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Failover> {
        let machine = TypedFactory {
            params: Arc::new(params(settings)),
            workload: Some(settings.workload(
                20_000..60_000,
                setting::THINK_US,
                settings.read(setting::OPERATIONS),
                next_command,
            )),
            parse_command,
        };
        let clients = settings.read(setting::CLIENTS);
        let mut cluster = ClusterSpec::new(&[(SITES.len() as u16, SITE), (1, WITNESS)], clients, machine);
        for node in &mut cluster.nodes {
            node.zone = SITES.iter().position(|site| *site == node.id).unwrap_or(SITES.len()) as u16;
        }
        cluster
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let Some((id, _)) = query::active_site(world) else {
            return Some(stall::NoneActive.reason());
        };
        let awaited = query::blocking_peer(world, world.node(id)?)?;
        Some(stall::WaitsInVain { active: &id, other: &awaited }.reason())
    }

    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        Some(Box::new(LostWrites::new(
            |step| match Step::from(step).reply()? {
                Reply::Written { write } => Some(*write),
                _ => None,
            },
            |world| {
                let world = World::from(world);
                let log = query::log_of(world.node(query::latest_view(world)?.active)?)?;
                Some(log.iter().filter_map(|(_, record)| record.write).collect())
            },
        )))
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}

fn params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        decider: settings.read(setting::DECIDER),
        heartbeat_us: settings.read(setting::BEAT_US),
        detect_us: settings.read(setting::DETECT_US),
        decide_us: settings.read(setting::DECIDE_US),
        start_us: settings.read(setting::START_US),
        ttl_us: settings.read(setting::TTL_US),
        client_retry_us: settings.read(setting::CLIENT_RETRY_US),
    }
}
