//! The model: settings, cluster, commands and workload.

use faultscope_lab::prelude::*;
use faultscope_lab::schema::with_presets;
use faultscope_protocol::queue::work_queue::{BROKER, Command, Params, Rule, WORKER, WorkQueueNode};

use super::World;
use super::properties::all;
use super::strings::{command, setting, stall};
use crate::MAX_VALUE;

pub(crate) struct WorkQueueModel {
    pub(super) setting_constraints: &'static [SettingConstraint],
}

/// The number of messages in each command of the workload.
pub(super) const WORKLOAD_COUNT: u32 = 2;

fn next_command(_: &Params, _: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    Command::Publish { value: (number % (MAX_VALUE / 2)) as u32 * 2 + 1, count: WORKLOAD_COUNT }
}

impl LabModel for WorkQueueModel {
    type Machine = WorkQueueNode;

    const COMMANDS: &'static [CommandSchema] = command::ALL;

    fn settings(&self) -> Vec<Setting> {
        let settings = setting::all().with_rules(Rule::SWITCHABLE).with_engine((1_000, 3_000), (500, 1_500));
        with_presets(settings, &[engine::FIFO.preset(true)])
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<WorkQueueNode> {
        let params = setting::params(settings);
        let workload = settings.workload(
            5_000..15_000,
            setting::THINK_US,
            settings.read(setting::PUBLISHES),
            next_command,
        );
        let machine = TypedFactory::new(params, command::parse_listed).with_workload(workload);
        let roles = [(1, BROKER), (settings.read(setting::WORKERS), WORKER)];
        let clients = settings.read(setting::PUBLISHERS);
        ClusterSpec {
            writeback_delay_us: settings.read(setting::FLUSH_US),
            ..ClusterSpec::new(&roles, clients, machine).with_main_roles(&[WORKER])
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
