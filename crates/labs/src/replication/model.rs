//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::impact::{ImpactMeter, LostWrites};
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::replication::{
    Command, MANAGER, Params, Replication, ReplicationMode, Reply, Rule, SERVER,
};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::strings::{argument, command, command_name, setting, stall};
use super::{Step, World, properties, query};

pub(super) struct ReplicationModel;

const READ_ARGUMENTS: &[Argument] = &[argument::SERVER.argument(ArgumentKind::Server)];

const COMMANDS: &[CommandSchema] = &[
    command::WRITE.targeting(CommandTarget::Client, &[]),
    command::READ.targeting(CommandTarget::Client, READ_ARGUMENTS),
    command::CANCEL.targeting(CommandTarget::Client, &[]),
    command::RETRY.targeting(CommandTarget::Client, &[]),
    command::HANDOVER.targeting(CommandTarget::Role(MANAGER), &[]),
];

fn parse_command(args: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, args)?;
    Ok(match parsed.name {
        command_name::WRITE => Command::Write,
        command_name::READ => Command::Read { at: parsed.node(0) },
        command_name::CANCEL => Command::Cancel,
        command_name::RETRY => Command::Retry,
        _ => Command::Handover,
    })
}

/// Generates the workload: two writes, then a read at a server chosen round-robin.
fn next_command(params: &Params, client: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    let index = (number / 3 + u64::from(client.number())) % (u64::from(params.standbys) + 1);
    match params.servers().nth(index as usize).filter(|_| number % 3 == 2) {
        Some(at) => Command::Read { at },
        None => Command::Write,
    }
}

impl LabModel for ReplicationModel {
    type Machine = Replication;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::STANDBYS.schema(),
            setting::WAIT_FOR.schema(),
            setting::NAMED.schema(),
            setting::CONFIRM.schema(),
            setting::ASK.schema(),
            setting::COPYING.schema(),
            setting::CLIENTS.schema(),
            setting::OPERATIONS.schema(),
            setting::THINK_US.schema(),
            setting::APPLY_US.schema(),
            setting::BUSY_ONE_IN.schema(),
            setting::DETECT_US.schema(),
            setting::PING_US.schema(),
            setting::DEGRADE_US.schema(),
            setting::DEMOTE_US.schema(),
            setting::PULL_US.schema(),
            setting::RESEND_US.schema(),
            setting::CLIENT_RETRY_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((2_000, 5_000), (1_000, 2_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Replication> {
        let params = params(settings);
        let servers = params.standbys + 1;
        let machine = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                20_000..60_000,
                setting::THINK_US,
                settings.read(setting::OPERATIONS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec::new(&[(servers, SERVER), (1, MANAGER)], settings.read(setting::CLIENTS), machine)
    }

    /// Explains a stall: there is no primary, or it cannot reach enough standbys.
    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let Some(primary) = query::primary(world) else {
            return Some(stall::NoPrimary.reason());
        };
        let (needed, up) = query::standby_availability(world, primary)?;
        let is_waiting = query::as_server(primary)?.leading.as_ref().is_some_and(|it| !it.waiting.is_empty());
        (is_waiting && up < needed)
            .then(|| stall::TooFew { primary: &primary.id, needed: &needed, up: &up }.reason())
    }

    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        Some(Box::new(LostWrites::new(
            |step| match Step::from(step).reply()? {
                Reply::Written { write } => Some(*write),
                _ => None,
            },
            |world| {
                let log = query::primary(world.into()).and_then(query::stored_log)?;
                Some(log.iter().filter_map(|(_, record)| record.write).collect())
            },
        )))
    }

    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        if key == setting::PULL_US.key && settings.read(setting::COPYING) != ReplicationMode::Pull {
            return Some(setting::COPYING.key);
        }
        let is_capped = key == setting::WAIT_FOR.key
            && settings.read(setting::WAIT_FOR) > settings.read(setting::STANDBYS);
        is_capped.then_some(setting::STANDBYS.key)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }
}

fn params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        standbys: settings.read(setting::STANDBYS),
        wait_for: settings.read(setting::WAIT_FOR),
        sync_candidates: settings.read(setting::NAMED),
        confirm: settings.read(setting::CONFIRM),
        ask: settings.read(setting::ASK),
        mode: settings.read(setting::COPYING),
        apply_us: settings.read(setting::APPLY_US),
        busy_one_in: settings.read(setting::BUSY_ONE_IN),
        degrade_us: settings.read(setting::DEGRADE_US),
        resend_us: settings.read(setting::RESEND_US),
        pull_us: settings.read(setting::PULL_US),
        ping_us: settings.read(setting::PING_US),
        detect_us: settings.read(setting::DETECT_US),
        demote_us: settings.read(setting::DEMOTE_US),
        client_retry_us: settings.read(setting::CLIENT_RETRY_US),
    }
}
