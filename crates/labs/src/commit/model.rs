//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting,
    engine_settings,
};
use faultscope_protocol::commit::{
    ACCEPTOR, COORDINATOR, Command, Commit, PARTICIPANT, Params, Rule, TransferPart, Variant as Protocol,
};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::strings::{argument, command, command_name, setting, stall};
use super::{World, properties, query};

/// Delay before an unforced write becomes durable.
const LAZY_WRITE_US: u64 = 60_000;
/// Maximum debit in an ordinary generated transfer.
const AMOUNT_MAX: u32 = 20;
/// Inverse probability that a generated transfer overdraws its account.
const OVERDRAWN_ONE_IN: u32 = 12;
/// An amount larger than any balance.
const OVERDRAFT_AMOUNT: i64 = 1_000_000;
pub(super) const PARTICIPANTS_MAX: u64 = 8;

pub(super) struct CommitModel {
    pub(super) protocol: Protocol,
}

impl LabModel for CommitModel {
    type Machine = Commit;

    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = protocol_settings(self.protocol);
        settings.push(disabled_rules_setting(Rule::SWITCHABLE));
        settings.extend(engine_settings((8_000, 20_000), (3_000, 6_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Commit> {
        let participants = settings.read(setting::PARTICIPANTS);
        let params = self.params(settings);
        let roles = [(1, COORDINATOR), (participants, PARTICIPANT), (2 * params.faults, ACCEPTOR)];
        let factory = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..25_000,
                setting::THINK_US,
                settings.read(setting::TRANSFERS),
                move |params, _, _, env| random_transfer(participants.into(), params, env),
            )),
            parse_command,
        };
        ClusterSpec {
            writeback_delay_us: LAZY_WRITE_US,
            ..ClusterSpec::new(&roles, settings.read(setting::CLIENTS), factory)
        }
    }

    /// Treats participants as interchangeable, except where the lowest ID becomes the backup or commits first.
    /// Node IDs in commands are permuted along with the state.
    fn symmetry(&self, settings: &Settings) -> Vec<Vec<NodeId>> {
        if matches!(self.protocol, Protocol::ThreePhase | Protocol::OnePhase) {
            return Vec::new();
        }
        let participants = settings.read(setting::PARTICIPANTS);
        vec![(2..=participants + 1).map(NodeId::server).collect()]
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let (blocked, locks) = query::blocked_totals(world);
        (blocked > 0).then(|| stall::Undecided { blocked: &blocked, locks: &locks }.reason())
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings, &self.params(settings))
    }
}

impl CommitModel {
    pub(super) fn params(&self, settings: &Settings) -> Params {
        Params {
            variant: self.protocol,
            without: settings.disabled_rule_mask(),
            vote_timeout_us: settings.read(setting::VOTE_TIMEOUT_US),
            retry_us: settings.read(setting::RETRY_US),
            inquiry_us: settings.read(setting::INQUIRY_US),
            prepare_work_us: settings.read(setting::PREPARE_WORK_US),
            accounts: settings.read(setting::ACCOUNTS),
            faults: settings.read_offered(setting::FAULTS).unwrap_or(0),
            ..Params::default()
        }
    }
}

fn protocol_settings(protocol: Protocol) -> Vec<Setting> {
    let mut settings = vec![setting::PARTICIPANTS.schema()];
    if protocol == Protocol::PaxosCommit {
        settings.push(setting::FAULTS.schema());
    }
    settings.extend([setting::CLIENTS.schema(), setting::VOTE_TIMEOUT_US.schema()]);
    if protocol != Protocol::OnePhase {
        settings.extend([setting::RETRY_US.schema(), setting::INQUIRY_US.schema()]);
    }
    settings.extend([
        setting::PREPARE_WORK_US.schema(),
        setting::ACCOUNTS.schema(),
        setting::TRANSFERS.schema(),
        setting::THINK_US.schema(),
    ]);
    settings
}

const COMMANDS: &[CommandSchema] = &[
    command::TRANSFER.targeting(
        CommandTarget::Client,
        &[
            argument::AMOUNT.argument(ArgumentKind::Number { min: 1, max: AMOUNT_LIMIT, default: 10 }),
            argument::FROM.argument(ArgumentKind::Role(PARTICIPANT)),
            argument::TO.argument(ArgumentKind::Role(PARTICIPANT)),
        ],
    ),
    command::REFUSE.targeting(CommandTarget::Role(PARTICIPANT), &[]),
];

const AMOUNT_LIMIT: u64 = 1_000_000_000;

/// Parses `refuse` or a transfer. In `transfer.10.n2.n3.n4`, n2 pays 10 each to n3 and n4, using account 1
/// throughout.
fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse_variadic(COMMANDS, tokens, PARTICIPANTS_MAX as usize - 1)?;
    Ok(match parsed.name {
        command_name::REFUSE => Command::RefuseNext,
        _ => Command::Transfer {
            parts: transfer_parts(parsed.node(1), &parsed.nodes_from(2), parsed.number(0) as i64, |_| 1),
        },
    })
}

/// Builds a transfer in which `payer` pays `amount` to each of `payees`.
fn transfer_parts(
    payer: NodeId,
    payees: &[NodeId],
    amount: i64,
    mut account: impl FnMut(NodeId) -> u32,
) -> Vec<TransferPart> {
    let count = i64::try_from(payees.len()).unwrap_or(i64::MAX);
    let debit = TransferPart {
        participant: payer,
        account: account(payer),
        amount: amount.saturating_mul(count).saturating_neg(),
    };
    let credits =
        payees.iter().map(|&payee| TransferPart { participant: payee, account: account(payee), amount });
    std::iter::once(debit).chain(credits.collect::<Vec<_>>()).collect()
}

/// Generates a transfer from a random participant to one or more others, between random accounts.
fn random_transfer(participants: u32, params: &Params, env: &mut dyn Environment) -> Command {
    let mut remaining: Vec<u32> = (2..=participants + 1).collect();
    let count = 2 + env.choose("participants of a transfer", participants - 1);
    let mut take = |env: &mut dyn Environment| {
        let index = env.choose("participant", remaining.len() as u32);
        NodeId::server(remaining.remove(index as usize) as u16)
    };
    let payer = take(env);
    let payees: Vec<NodeId> = (1..count).map(|_| take(env)).collect();
    let amount = match env.choose("overdrawn", OVERDRAWN_ONE_IN) {
        0 => OVERDRAFT_AMOUNT,
        _ => 1 + i64::from(env.choose("amount", AMOUNT_MAX / count)),
    };
    Command::Transfer {
        parts: transfer_parts(payer, &payees, amount, |_| 1 + env.choose("account", params.accounts)),
    }
}
