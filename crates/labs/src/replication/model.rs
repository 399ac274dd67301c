//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::impact::{ImpactMeter, LostWrites};
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, MAX_DURATION_US, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::replication::{
    Command, ConfirmLevel, MANAGER, Params, Replication, ReplicationMode, Reply, Rule, SERVER,
};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::strings::{self, argument, command, command_name, setting};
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
        let defaults = Params::default();
        let mut settings = vec![
            setting::STANDBYS.number(1..=4, 2),
            setting::WAIT_FOR.number(0..=4, 1),
            setting::NAMED.number(1..=4, 4),
            setting::CONFIRM.choice(),
            setting::ASK.number(1..=4, 2),
            setting::COPYING.choice(),
            setting::CLIENTS.number(0..=3, 2),
            setting::OPERATIONS.number(0..=1_000_000, 1_000_000),
            setting::THINK_US.range((20_000, 60_000)),
            setting::APPLY_US.micros(defaults.apply_us).within(100..=MAX_DURATION_US),
            setting::BUSY_ONE_IN.number(0..=1_000, 0),
            setting::DETECT_US.micros(defaults.detect_us),
            setting::PING_US.micros(defaults.ping_us),
            setting::DEGRADE_US.micros(defaults.degrade_us),
            setting::DEMOTE_US.micros(defaults.demote_us),
            setting::PULL_US.micros(defaults.pull_us),
            setting::RESEND_US.micros(defaults.resend_us),
            setting::CLIENT_RETRY_US.micros(defaults.client_retry_us),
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
                settings.number(setting::OPERATIONS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec::new(
            &[(servers, SERVER), (1, MANAGER)],
            settings.number(setting::CLIENTS) as u16,
            machine,
        )
    }

    /// Explains a stall: there is no primary, or it cannot reach enough standbys.
    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let Some(primary) = query::primary(world) else {
            return Some(StallReason::new(strings::NO_PRIMARY, &[]));
        };
        let (needed, up) = query::standby_availability(world, primary)?;
        let is_waiting = query::as_server(primary)?.leading.as_ref().is_some_and(|it| !it.waiting.is_empty());
        let facts: &[(&'static str, &dyn ToString)] =
            &[("primary", &primary.id), ("needed", &needed), ("up", &up)];
        (is_waiting && up < needed).then(|| StallReason::new(strings::TOO_FEW, facts))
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
        if key == setting::PULL_US.key && settings.choice(setting::COPYING) != setting::Copying::Pull {
            return Some(setting::COPYING.key);
        }
        let is_capped = key == setting::WAIT_FOR.key
            && settings.number(setting::WAIT_FOR) > settings.number(setting::STANDBYS);
        is_capped.then_some(setting::STANDBYS.key)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }
}

fn params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        standbys: settings.number(setting::STANDBYS) as u16,
        wait_for: settings.number(setting::WAIT_FOR) as u16,
        sync_candidates: settings.number(setting::NAMED) as u16,
        confirm: match settings.choice(setting::CONFIRM) {
            setting::Confirm::Written => ConfirmLevel::Written,
            setting::Confirm::Applied => ConfirmLevel::Applied,
            _ => ConfirmLevel::Flushed,
        },
        ask: settings.number(setting::ASK) as u16,
        mode: if settings.choice(setting::COPYING) == setting::Copying::Pull {
            ReplicationMode::Pull
        } else {
            ReplicationMode::Stream
        },
        apply_us: settings.number(setting::APPLY_US),
        busy_one_in: settings.number(setting::BUSY_ONE_IN) as u32,
        degrade_us: settings.number(setting::DEGRADE_US),
        resend_us: settings.number(setting::RESEND_US),
        pull_us: settings.number(setting::PULL_US),
        ping_us: settings.number(setting::PING_US),
        detect_us: settings.number(setting::DETECT_US),
        demote_us: settings.number(setting::DEMOTE_US),
        client_retry_us: settings.number(setting::CLIENT_RETRY_US),
    }
}
