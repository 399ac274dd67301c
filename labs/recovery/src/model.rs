//! The model: settings, cluster, commands and workload.

use faultscope_lab::ConservedQuantity;
use faultscope_lab::prelude::*;
use faultscope_protocol::recovery::{Command, Params, RecoveryNode, Rule};

use super::query::{branch, recoverable_account, storage};
use super::strings::{command, setting};
use super::{Node, properties};

/// The model of the rollback recovery protocol.
pub(super) struct RecoveryModel;

/// Generates a transfer of 10, 20 or 30 between two random branches.
fn next_command(params: &Params, _: NodeId, _: u64, env: &mut dyn Environment) -> Command {
    let branches = u32::from(params.branches.max(2));
    let from = env.choose("from", branches);
    let to = (from + 1 + env.choose("to", branches - 1)) % branches;
    let amount = 10 + 10 * env.choose("amount", 3);
    let server = |index: u32| NodeId::server(index as u16 + 1);
    Command::Transfer { from: server(from), to: server(to), amount }
}

impl LabModel for RecoveryModel {
    type Machine = RecoveryNode;

    const COMMANDS: &'static [CommandSchema] = command::ALL;

    fn settings(&self) -> Vec<Setting> {
        setting::all().with_rules(Rule::SWITCHABLE).with_engine((3_000, 8_000), (1_000, 2_000))
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<RecoveryNode> {
        let branches = settings.read(setting::BRANCHES);
        let workload = settings.workload(
            5_000..15_000,
            setting::THINK_US,
            settings.read(setting::COMMANDS),
            next_command,
        );
        let mut params = setting::params(settings);
        // A workload would stall without the checkpoints that release its answers.
        params.is_periodic |= settings.read(setting::COMMANDS) > 0;
        let machine = TypedFactory::new(params, command::parse_listed).with_workload(workload);
        ClusterSpec::new(&[(branches, 0)], settings.read(setting::CLIENTS), machine)
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }

    /// Returns a branch's share of the conserved total: its balance plus the cash withdrawn.
    fn conserved_quantity(&self, node: Node<'_>) -> Option<ConservedQuantity> {
        let account = match branch(node) {
            Some(branch) => branch.account.clone(),
            None => recoverable_account(storage(node)?)?,
        };
        let links = account.links.iter().map(|(&peer, link)| (peer, link.sent.into(), link.received.into()));
        Some(ConservedQuantity {
            balance: u64::from(account.balance) + u64::from(account.paid_out),
            transfers: links.collect(),
        })
    }
}
