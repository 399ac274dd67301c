//! The model: settings, cluster, commands and workload.

use faultscope_lab::prelude::*;
use faultscope_protocol::quorum::{Command, Params, Quorum, Rule};

use super::MAX_VALUE;
use super::properties::{self, ConsistencyGuarantee};
use super::strings::{command, setting};

pub(super) struct QuorumModel {
    pub(super) guarantee: ConsistencyGuarantee,
    /// Whether a value can have several items, which the command `add` extends.
    pub(super) has_carts: bool,
}

/// The commands of the variants whose values are not carts.
const REGISTER_COMMANDS: &[CommandSchema] = &[command::READ, command::WRITE, command::DELETE];

/// Generates the workload: each client writes a unique value to a key, reads it, and moves to the next key.
fn next_command(params: &Params, client: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    let round = number / 2;
    let key = (round % u64::from(params.keys.max(1))) as u8 + 1;
    let value = round % (MAX_VALUE / 10) * 10 + u64::from(client.number());
    if number.is_multiple_of(2) { Command::Write { key, value: value as u32 } } else { Command::Read { key } }
}

impl LabModel for QuorumModel {
    type Machine = Quorum;

    fn settings(&self) -> Vec<Setting> {
        setting::all().with_rules(Rule::SWITCHABLE).with_engine((3_000, 8_000), (1_000, 2_000))
    }

    fn commands(&self) -> &'static [CommandSchema] {
        if self.has_carts { command::ALL } else { REGISTER_COMMANDS }
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Quorum> {
        let workload = settings.workload(
            5_000..15_000,
            setting::THINK_US,
            settings.read(setting::COMMANDS),
            next_command,
        );
        let parse_command: fn(&[&str]) -> _ = if self.has_carts {
            command::parse_listed
        } else {
            |args| command::parse(REGISTER_COMMANDS, args)
        };
        let machine = TypedFactory::new(setting::params(settings), parse_command).with_workload(workload);
        ClusterSpec::new(&[(settings.read(setting::SERVERS), 0)], settings.read(setting::CLIENTS), machine)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::for_guarantee(self.guarantee, settings)
    }
}
