//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine, engine_settings, with_presets,
};
use faultscope_framework::lab::{ClusterSpec, SettingConstraint};
use faultscope_protocol::queue::work_queue::{BROKER, Command, Params, Rule, WORKER, WorkQueueNode};
use faultscope_sim::{ParseCommandError, Property, Status, TypedFactory};

use super::World;
use super::properties::all;
use super::strings::{argument, command, setting, stall};
use crate::queue::strings::setting as shared;

pub(in crate::queue) struct WorkQueueModel {
    pub(super) setting_constraints: &'static [SettingConstraint],
}

pub(super) const MAX_VALUE: u64 = 999_999;
pub(super) const MAX_COUNT: u64 = 50;
/// The number of messages in each command of the workload.
pub(super) const WORKLOAD_COUNT: u32 = 2;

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
    Command::Publish { value: (number % (MAX_VALUE / 2)) as u32 * 2 + 1, count: WORKLOAD_COUNT }
}

impl LabModel for WorkQueueModel {
    type Machine = WorkQueueNode;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::PUBLISHERS.schema(),
            setting::WORKERS.schema(),
            setting::PUBLISHES.schema(),
            setting::PREFETCH.schema(),
            setting::DELIVERY_LIMIT.schema(),
            setting::POISON.schema(),
            setting::DUPLICATES_US.schema(),
            setting::IDLE_US.schema(),
            shared::WORK_US.with_default(Params::DEFAULT.work_us).schema(),
            shared::FLUSH_US.with_default(200_000).schema(),
            shared::HEARTBEAT_US.with_default(Params::DEFAULT.heartbeat_us).schema(),
            shared::SESSION_US.with_default(Params::DEFAULT.session_us).schema(),
            shared::REQUEST_US.with_default(Params::DEFAULT.request_us).schema(),
            shared::THINK_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 3_000), (500, 1_500)));
        with_presets(settings, &[engine::FIFO.preset(true)])
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<WorkQueueNode> {
        let params = Params {
            without: settings.disabled_rule_mask(),
            prefetch: settings.read(setting::PREFETCH),
            delivery_limit: settings.read(setting::DELIVERY_LIMIT),
            poison: settings.read(setting::POISON),
            duplicates_us: settings.read(setting::DUPLICATES_US),
            idle_us: settings.read(setting::IDLE_US),
            work_us: settings.read(shared::WORK_US),
            heartbeat_us: settings.read(shared::HEARTBEAT_US),
            session_us: settings.read(shared::SESSION_US),
            request_us: settings.read(shared::REQUEST_US),
        };
        let machine = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..15_000,
                shared::THINK_US,
                settings.read(setting::PUBLISHES),
                next_command,
            )),
            parse_command,
        };
        let roles = [(1, BROKER), (settings.read(setting::WORKERS), WORKER)];
        let clients = settings.read(setting::PUBLISHERS);
        ClusterSpec {
            writeback_delay_us: settings.read(shared::FLUSH_US),
            ..ClusterSpec::new(&roles, clients, machine)
        }
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let is_up = world.servers().next()?.status == Status::Up;
        (!is_up).then(|| stall::BrokerDown.reason())
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        all(settings)
    }
}
