//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{ClusterSpec, ConservedQuantity};
use faultscope_protocol::recovery::{Order, Params, RecoveryNode, Rule};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::query::{branch, recoverable_account, storage};
use super::strings::{argument, command, command_name, setting};
use super::{Node, properties};

/// The model of the rollback recovery protocol.
pub(super) struct RecoveryModel;

const MAX_AMOUNT: u64 = 100;

const AMOUNT: Argument =
    argument::AMOUNT.argument(ArgumentKind::Number { min: 1, max: MAX_AMOUNT, default: 20 });
const FROM: Argument = argument::FROM.argument(ArgumentKind::Server);

const COMMANDS: &[CommandSchema] = &[
    command::TRANSFER
        .targeting(CommandTarget::Client, &[FROM, argument::TO.argument(ArgumentKind::Server), AMOUNT]),
    command::WITHDRAW.targeting(CommandTarget::Client, &[FROM, AMOUNT]),
];

fn parse_command(tokens: &[&str]) -> Result<Order, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::TRANSFER => {
            Order::Transfer { from: parsed.node(0), to: parsed.node(1), amount: parsed.number(2) as u32 }
        }
        _ => Order::Withdraw { from: parsed.node(0), amount: parsed.number(1) as u32 },
    })
}

/// Generates a transfer of 10, 20 or 30 between two random branches.
fn next_command(params: &Params, _: NodeId, _: u64, env: &mut dyn Environment) -> Order {
    let branches = u32::from(params.branches.max(2));
    let from = env.choose("from", branches);
    let to = (from + 1 + env.choose("to", branches - 1)) % branches;
    let amount = 10 + 10 * env.choose("amount", 3);
    let server = |index: u32| NodeId::server(index as u16 + 1);
    Order::Transfer { from: server(from), to: server(to), amount }
}

impl LabModel for RecoveryModel {
    type Machine = RecoveryNode;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::BRANCHES.schema(),
            setting::METHOD.schema(),
            setting::CLIENTS.schema(),
            setting::COMMANDS.schema(),
            setting::INTERVAL_US.schema(),
            setting::PATIENCE_US.schema(),
            setting::THINK_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((3_000, 8_000), (1_000, 2_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<RecoveryNode> {
        let branches = settings.read(setting::BRANCHES);
        let params = Params {
            without: settings.disabled_rule_mask(),
            method: settings.read(setting::METHOD),
            branches,
            interval_us: settings.read(setting::INTERVAL_US),
            timeout_us: settings.read(setting::PATIENCE_US),
        };
        let machine = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..15_000,
                setting::THINK_US,
                settings.read(setting::COMMANDS),
                next_command,
            )),
            parse_command,
        };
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
