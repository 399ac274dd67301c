//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, MAX_DURATION_US, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine, engine_settings, preset,
};
use faultscope_framework::lab::{ClusterSpec, SettingConstraint};
use faultscope_protocol::queue::work_queue::{BROKER, Command, Params, Rule, WORKER, WorkQueueNode};
use faultscope_sim::{ParseCommandError, Property, Status, TypedFactory};

use super::World;
use super::properties::all;
use super::strings::{self, argument, command, setting};
use crate::queue::strings::setting as shared;

pub(in crate::queue) struct WorkQueueModel {
    pub(super) setting_constraints: &'static [SettingConstraint],
}

pub(super) const MAX_VALUE: u64 = 999_999;
const MAX_COUNT: u64 = 50;

const ARGUMENTS: &[Argument] = &[
    argument::VALUE.argument(ArgumentKind::Number { min: 1, max: MAX_VALUE, default: 1 }),
    argument::COUNT.argument(ArgumentKind::Number { min: 1, max: MAX_COUNT, default: 1 }),
];
const COMMANDS: &[CommandSchema] = &[command::PUBLISH.targeting(CommandTarget::Client, ARGUMENTS)];

fn parse_command(args: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, args)?;
    Ok(Command::Publish { value: parsed.number(0) as u32, count: parsed.number(1) as u32 })
}

fn next_command(_: &Params, _: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    Command::Publish { value: (number % (MAX_VALUE / 2)) as u32 * 2 + 1, count: 2 }
}

impl LabModel for WorkQueueModel {
    type Machine = WorkQueueNode;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::PUBLISHERS.number(0..=3, 1),
            setting::WORKERS.number(0..=5, 3),
            setting::PUBLISHES.number(0..=1_000_000, 1_000_000),
            setting::PREFETCH.number(1..=20, u64::from(defaults.prefetch)),
            setting::DELIVERY_LIMIT.number(0..=20, 0),
            setting::POISON.number(0..=MAX_VALUE, 0),
            setting::DUPLICATES_US.micros(0).within(0..=MAX_DURATION_US),
            setting::IDLE_US.micros(0).within(0..=MAX_DURATION_US),
            shared::WORK_US.micros(defaults.work_us).within(0..=MAX_DURATION_US),
            shared::FLUSH_US.micros(200_000).within(0..=MAX_DURATION_US),
            shared::HEARTBEAT_US.micros(defaults.heartbeat_us),
            shared::SESSION_US.micros(defaults.session_us),
            shared::REQUEST_US.micros(defaults.request_us),
            shared::THINK_US.range((30_000, 50_000)),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 3_000), (500, 1_500)));
        preset(settings, &[(engine::FIFO.key, engine::Fifo::Kept.id())])
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<WorkQueueNode> {
        let params = Params {
            without: settings.disabled_rule_mask(),
            prefetch: settings.number(setting::PREFETCH) as u16,
            delivery_limit: settings.number(setting::DELIVERY_LIMIT) as u32,
            poison: settings.number(setting::POISON) as u32,
            duplicates_us: settings.number(setting::DUPLICATES_US),
            idle_us: settings.number(setting::IDLE_US),
            work_us: settings.number(shared::WORK_US),
            heartbeat_us: settings.number(shared::HEARTBEAT_US),
            session_us: settings.number(shared::SESSION_US),
            request_us: settings.number(shared::REQUEST_US),
        };
        let machine = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..15_000,
                shared::THINK_US,
                settings.number(setting::PUBLISHES),
                next_command,
            )),
            parse_command,
        };
        let roles = [(1, BROKER), (settings.number(setting::WORKERS) as u16, WORKER)];
        let clients = settings.number(setting::PUBLISHERS) as u16;
        ClusterSpec {
            writeback_delay_us: settings.number(shared::FLUSH_US),
            ..ClusterSpec::new(&roles, clients, machine)
        }
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let is_up = world.servers().next()?.status == Status::Up;
        (!is_up).then(|| StallReason::new(strings::BROKER_DOWN, &[]))
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        all(settings)
    }
}
