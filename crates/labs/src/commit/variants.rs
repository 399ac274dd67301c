//! The lab's variants, with their settings, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, MAX_DURATION_US, ParsedCommand, Setting,
    Settings, disabled_rules_setting, engine, engine_settings,
};
use faultscope_framework::lab::{
    Assumptions, ClusterSpec, Correctness, LabFault, SettingConstraint, Variant,
};
use faultscope_protocol::commit::{
    ACCEPTOR, COORDINATOR, Command, Commit, Message, PARTICIPANT, Params, Rule, TransferPart,
    Variant as Protocol,
};
use faultscope_sim::{FaultKind, MakeCommand, ParseCommandError, Property, TypedFactory};

use super::diagram_history::TransferHistory;
use super::strings::{self, argument, command, command_name, setting, variant};
use super::{Node, World, diagram, node_appearance, node_view, properties, state};

/// The balance of every account when a run begins.
const INITIAL_BALANCE: i64 = 100;
/// Delay before an unforced write becomes durable.
const LAZY_WRITE_US: u64 = 60_000;
/// Maximum debit in an ordinary generated transfer.
const AMOUNT_MAX: u32 = 20;
/// Inverse probability that a generated transfer overdraws its account.
const OVERDRAWN_ONE_IN: u32 = 12;
/// An amount larger than any balance.
const OVERDRAFT_AMOUNT: i64 = 1_000_000;
const PARTICIPANTS_MAX: u64 = 8;

struct CommitModel {
    protocol: Protocol,
}

/// Allows every crash-recovery fault, even all nodes down at once: 2PC loses only availability.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::ALL_COME_BACK],
};

/// The synchronous, partition-free model that three-phase commit requires.
const SYNCHRONOUS_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &[FaultKind::Crash, FaultKind::CrashClient, FaultKind::Duplication],
    max_down_percent: 100,
    other: &[strings::NEVER_CUT, strings::SYNCHRONY, strings::ALL_COME_BACK],
};

const LONG_VOTE_TIMEOUT: SettingConstraint = SettingConstraint {
    description: strings::LONG_VOTE_TIMEOUT,
    holds: |settings| settings.number(setting::VOTE_TIMEOUT_US) > voting_time_us(settings),
};
/// In Paxos Commit, a vote reaches the coordinator through an acceptor, which logs it.
const LONG_PAXOS_VOTE_TIMEOUT: SettingConstraint = SettingConstraint {
    description: strings::LONG_PAXOS_VOTE_TIMEOUT,
    holds: |settings| {
        settings.number(setting::VOTE_TIMEOUT_US) > voting_time_us(settings) + settings.round_trip_us() / 2
    },
};
/// A premature inquiry makes other participants abort, except in plain 2PC, where inquiries go only to the
/// coordinator.
const LONG_DECISION_TIMEOUT: SettingConstraint = SettingConstraint {
    description: strings::LONG_DECISION_TIMEOUT,
    holds: |settings| settings.number(setting::INQUIRY_US) > 2 * settings.round_trip_us(),
};

/// Returns the time to allow for collecting votes, in microseconds. A disk does one forced write at a time,
/// so a vote can wait behind a vote and a decision for each client.
fn voting_time_us(settings: &Settings) -> u64 {
    let writes_us = settings.number(setting::CLIENTS) * settings.range(engine::DISK_US).1;
    2 * (settings.range(engine::LATENCY_US).1 + writes_us) + settings.number(setting::PREPARE_WORK_US)
}

const CLAIMS: &[&str] = &["ac1", "ac2", "ac3", "ac4", "ac5", "money-conserved"];

/// The claims of 3PC, whose backup coordinator also prevents blocking.
const NONBLOCKING_CLAIMS: &[&str] = &["ac1", "ac2", "ac3", "ac4", "ac5", "money-conserved", "nonblocking"];

/// n1 crashes after deciding but before the participants acknowledge.
const FORGETFUL_COUNTEREXAMPLE: &str =
    "commit:forgetful-coordinator;r1;s82;@440000loss.71440;@1200000crash.n1;@1200001restart.n1";

/// All variants, the default first.
pub(super) static ALL: &[&dyn Variant] = &[
    &VariantRow {
        info: &variant::TWO_PHASE.correct(ASSUMPTIONS, CLAIMS),
        preset: &[],
        model: CommitModel { protocol: Protocol::TwoPhase },
    },
    &VariantRow {
        info: &variant::COOPERATIVE.correct(ASSUMPTIONS, CLAIMS),
        preset: &[],
        model: CommitModel { protocol: Protocol::Cooperative },
    },
    &VariantRow {
        info: &variant::THREE_PHASE.correct(SYNCHRONOUS_ASSUMPTIONS, NONBLOCKING_CLAIMS),
        preset: &[],
        model: CommitModel { protocol: Protocol::ThreePhase },
    },
    &VariantRow {
        info: &variant::PAXOS_COMMIT.correct(ASSUMPTIONS, CLAIMS),
        preset: &[],
        model: CommitModel { protocol: Protocol::PaxosCommit },
    },
    &VariantRow {
        info: &variant::IMPATIENT.naive(
            "commit:impatient;r1;s14;@460000latency.n1-n4.455670",
            ASSUMPTIONS,
            &["ac1", "money-conserved"],
        ),
        preset: &[(DISABLED_RULES_KEY, "uncertain-asks")],
        model: CommitModel { protocol: Protocol::TwoPhase },
    },
    &VariantRow {
        info: &variant::FORGETFUL_COORDINATOR.naive(FORGETFUL_COUNTEREXAMPLE, ASSUMPTIONS, &["ac1", "ac2"]),
        preset: &[(DISABLED_RULES_KEY, "force-commit")],
        model: CommitModel { protocol: Protocol::TwoPhase },
    },
    &VariantRow {
        info: &variant::SILENCE_IS_CONSENT.naive(
            "commit:silence-is-consent;r1;s7;@400000crash.n2",
            ASSUMPTIONS,
            &["ac3", "money-conserved"],
        ),
        preset: &[(DISABLED_RULES_KEY, "commit-on-all-yes")],
        model: CommitModel { protocol: Protocol::TwoPhase },
    },
];

impl LabModel for CommitModel {
    type Machine = Commit;
    type History = TransferHistory;

    const FORMATTERS: Formatters<Commit> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Commit> = state::state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = protocol_settings(self.protocol);
        settings.push(disabled_rules_setting(Rule::SWITCHABLE));
        settings.extend(engine_settings((8_000, 20_000), (3_000, 6_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Commit> {
        let participants = settings.number(setting::PARTICIPANTS);
        let params = self.params(settings);
        let roles = [(1, COORDINATOR), (participants as u16, PARTICIPANT), (2 * params.faults, ACCEPTOR)];
        let generator = transfer_generator(participants);
        let factory = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..25_000,
                setting::THINK_US,
                settings.number(setting::TRANSFERS),
                generator,
            )),
            parse_command,
        };
        ClusterSpec {
            writeback_delay_us: LAZY_WRITE_US,
            ..ClusterSpec::new(&roles, settings.number(setting::CLIENTS) as u16, factory)
        }
    }

    /// Treats participants as interchangeable, except in 3PC, where the lowest ID becomes the backup. Node
    /// IDs in commands are permuted along with the state.
    fn symmetry(&self, settings: &Settings) -> Vec<Vec<NodeId>> {
        if self.protocol == Protocol::ThreePhase {
            return Vec::new();
        }
        let participants = settings.number(setting::PARTICIPANTS) as u16;
        vec![(2..=participants + 1).map(NodeId::server).collect()]
    }

    /// Allows ten periods of the slowest timer, and at least enough time for a client to exhaust its retries.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let timers = [setting::VOTE_TIMEOUT_US, setting::RETRY_US, setting::INQUIRY_US]
            .map(|key| settings.number(key));
        let slowest_us = timers.into_iter().max().unwrap_or_default();
        let Params { begin_retry_us, begin_attempts, .. } = self.params(settings);
        slowest_us.saturating_mul(10).max(begin_retry_us.saturating_mul(u64::from(begin_attempts) + 1))
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        match self.protocol {
            Protocol::TwoPhase => &[LONG_VOTE_TIMEOUT],
            Protocol::PaxosCommit => &[LONG_PAXOS_VOTE_TIMEOUT, LONG_DECISION_TIMEOUT],
            _ => &[LONG_VOTE_TIMEOUT, LONG_DECISION_TIMEOUT],
        }
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let (blocked, locks) = node_view::blocked_totals(world);
        (blocked > 0)
            .then(|| StallReason::new(strings::UNDECIDED, &[("blocked", &blocked), ("locks", &locks)]))
    }

    fn lab_faults(&self, node: Node<'_>, _: &Settings) -> Vec<LabFault> {
        let can_vote = node.role() == PARTICIPANT;
        can_vote.then(|| LabFault::unrepaired(command_name::REFUSE)).into_iter().collect()
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings, self.protocol == Protocol::ThreePhase)
    }

    fn node_name(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> String {
        node_appearance::node_name(world, node, lang)
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(node, lang)
    }

    fn draw(&self, world: World<'_>, history: &TransferHistory, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn message_style(
        &self,
        world: World<'_>,
        _: (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        diagram::message_style(world, message, lang)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let will_refuse = |node: &Node<'_>| {
            node.machine().and_then(Commit::as_participant).is_some_and(|bank| bank.refuse_next)
        };
        let second_bank = world.node(NodeId::server(3)).filter(|node| !will_refuse(node)).map(|node| node.id);
        // The diagram follows one transfer, and a second one would only find the accounts locked.
        let is_busy = world.clients().len() == 1 && world.live_commands().next().is_some();
        vec![
            Control::command(
                strings::CONTROL_TRANSFER,
                &world,
                (!is_busy).then_some(NodeId::client(1)),
                &transfer_command(world),
            ),
            Control::command(strings::CONTROL_VOTE_NO, &world, second_bank, command_name::REFUSE),
            Control::crash(strings::CONTROL_CRASH, &world, Some(NodeId::server(1))),
            Control::heal(&world),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        node_view::newest_transaction(world).map_or(0, node_view::transaction_to_epoch)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        node_view::epoch_to_transaction(epoch).map(|transaction| transaction.to_string()).unwrap_or_default()
    }
}

impl CommitModel {
    fn params(&self, settings: &Settings) -> Params {
        Params {
            variant: self.protocol,
            without: settings.disabled_rule_mask(),
            vote_timeout_us: settings.number(setting::VOTE_TIMEOUT_US),
            retry_us: settings.number(setting::RETRY_US),
            inquiry_us: settings.number(setting::INQUIRY_US),
            prepare_work_us: settings.number(setting::PREPARE_WORK_US),
            accounts: settings.number(setting::ACCOUNTS) as u32,
            initial_balance: INITIAL_BALANCE,
            faults: if self.protocol == Protocol::PaxosCommit {
                settings.number(setting::FAULTS) as u16
            } else {
                0
            },
            ..Params::default()
        }
    }
}

fn protocol_settings(protocol: Protocol) -> Vec<Setting> {
    let takes_longer = matches!(protocol, Protocol::ThreePhase | Protocol::PaxosCommit);
    let mut settings = vec![setting::PARTICIPANTS.number(2..=PARTICIPANTS_MAX, 4)];
    if protocol == Protocol::PaxosCommit {
        settings.push(setting::FAULTS.number(0..=3, 1));
    }
    settings.extend([
        setting::CLIENTS.number(1..=3, if takes_longer { 3 } else { 2 }),
        setting::VOTE_TIMEOUT_US.micros(250_000),
        setting::RETRY_US.micros(150_000),
        setting::INQUIRY_US.micros(120_000),
        setting::PREPARE_WORK_US.micros(4_000).within(0..=MAX_DURATION_US),
        setting::ACCOUNTS.number(1..=20, 8),
        setting::TRANSFERS.number(0..=1_000_000, 1_000_000),
        setting::THINK_US.range((4_000, 16_000)).within(0..=MAX_DURATION_US),
    ]);
    settings
}

// ---------------------------------------------------------------------------------------------------------------
// Commands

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

/// Returns a command in which the richest bank pays all the others, so that it can be repeated indefinitely.
fn transfer_command(world: World<'_>) -> String {
    let mut banks: Vec<Node<'_>> = world.servers().filter(|node| node.role() == PARTICIPANT).collect();
    let richest = banks.iter().enumerate().min_by_key(|(_, node)| -node_view::durable_balance(**node, 1));
    let end = richest.map_or(0, |(index, _)| index + 1);
    banks[..end].rotate_right(end.min(1));
    let amount = if banks.len() <= 3 { 20 } else { 10 };
    banks.iter().fold(format!("transfer.{amount}"), |command, bank| format!("{command}.{}", bank.id))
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

// Workload

/// Returns a generator for the given participant count, which the protocol parameters passed to it do not
/// include.
fn transfer_generator(participants: u64) -> MakeCommand<Commit> {
    match participants {
        2 => |params, _, _, env| random_transfer(2, params, env),
        3 => |params, _, _, env| random_transfer(3, params, env),
        4 => |params, _, _, env| random_transfer(4, params, env),
        5 => |params, _, _, env| random_transfer(5, params, env),
        6 => |params, _, _, env| random_transfer(6, params, env),
        7 => |params, _, _, env| random_transfer(7, params, env),
        _ => |params, _, _, env| random_transfer(8, params, env),
    }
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
