//! The variants: one machine, other protocols, or a rule left out; and the load that keeps a run lively.

use std::sync::Arc;

use faultscope_protocol::commit::{
    ACCEPTOR, COORDINATOR, Command, Commit, PARTICIPANT, Part, Rule, Setup, Variant as Protocol,
};
use faultscope_protocol::{Door, NodeId};
use faultscope_sim::{BadCommand, FaultKind, MakeCommand, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, argument, command, setting, variant};
use super::{looks, properties, reading, state};
use crate::answered::Cause;
use crate::lab::{About, Assumptions, Blueprint, SettingRule, Variant};
use crate::look::{Arrangement, Look, Stage};
use crate::schema::{
    ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without,
};
use crate::words::Lang;

/// The balance of every account when a run begins.
const INITIAL_BALANCE: i64 = 100;
/// After how long an unforced write reaches the disk by itself, in microseconds.
const LAZY_US: u64 = 60_000;
/// The most that one account gives in a transfer of the load.
const AMOUNT_MAX: u32 = 20;
/// One in so many transfers of the load asks for more than an account holds.
const OVERDRAWN_ONE_IN: u32 = 12;
/// More than any account holds.
const OVERDRAWN: i64 = 1_000_000;
/// The most participants of a run.
const PARTICIPANTS_MAX: u64 = 8;
/// The longest duration that most settings take, in microseconds.
const MINUTE_US: u64 = 60_000_000;

/// A variant of the lab.
struct CommitVariant {
    about: &'static About,
    protocol: Protocol,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

/// Any fault, and all nodes down at once: what 2PC cannot stand is only to be unavailable.
const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::ALL_COME_BACK],
};

/// The world that three-phase commit is made for.
const ASSUMES_SYNCHRONY: Assumptions = Assumptions {
    faults: &[FaultKind::Crash, FaultKind::CrashClient, FaultKind::Duplication],
    most_down_percent: 100,
    words: &[words::NEVER_CUT, words::SYNCHRONY, words::ALL_COME_BACK],
};

const ASSUMES_OF_SETTINGS: &[SettingRule] = &[SettingRule {
    words: words::LONG_VOTE_TIMEOUT,
    holds: |settings| {
        settings.number("vote_timeout_us")
            > settings.round_us().saturating_add(settings.number("prepare_work_us"))
    },
}];

const CLAIMS: &[&str] = &["ac1", "ac2", "ac3", "ac4", "ac5", "money-conserved"];

/// With a backup, a crash leaves nobody waiting.
const NONBLOCKING: &[&str] = &["ac1", "ac2", "ac3", "ac4", "ac5", "money-conserved", "nonblocking"];

/// n1 crashes between its decision and the participants' answers.
const FORGOTTEN: &str =
    "commit:forgetful-coordinator;r1;s82;@440000loss.71440;@1200000crash.n1;@1200001restart.n1";

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &CommitVariant {
        protocol: Protocol::TwoPhase,
        preset: "",
        about: &variant::TWO_PHASE.right(ASSUMES, CLAIMS),
    },
    &CommitVariant {
        protocol: Protocol::Cooperative,
        preset: "",
        about: &variant::COOPERATIVE.right(ASSUMES, CLAIMS),
    },
    &CommitVariant {
        protocol: Protocol::ThreePhase,
        preset: "",
        about: &variant::THREE_PHASE.right(ASSUMES_SYNCHRONY, NONBLOCKING),
    },
    &CommitVariant {
        protocol: Protocol::PaxosCommit,
        preset: "",
        about: &variant::PAXOS_COMMIT.right(ASSUMES, CLAIMS),
    },
    &CommitVariant {
        protocol: Protocol::TwoPhase,
        preset: "without=uncertain-asks",
        about: &variant::IMPATIENT.naive(
            "commit:impatient;r1;s14;@460000latency.n1-n4.455670",
            ASSUMES,
            &["ac1", "money-conserved"],
        ),
    },
    &CommitVariant {
        protocol: Protocol::TwoPhase,
        preset: "without=force-commit",
        about: &variant::FORGETFUL_COORDINATOR.naive(FORGOTTEN, ASSUMES, &["ac1", "ac2"]),
    },
    &CommitVariant {
        protocol: Protocol::TwoPhase,
        preset: "without=commit-on-all-yes",
        about: &variant::SILENCE_IS_CONSENT.naive(
            "commit:silence-is-consent;r1;s7;@400000crash.n2",
            ASSUMES,
            &["ac3", "money-conserved"],
        ),
    },
];

impl Variant for CommitVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let mut settings = own_settings(self.protocol);
        settings.push(without(Rule::DEMANDS));
        settings.extend(engine_settings((8_000, 20_000), (3_000, 6_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let participants = settings.number("participants");
        let setup = self.setup(settings);
        let roles = [(1, COORDINATOR), (participants as u16, PARTICIPANT), (2 * setup.faults, ACCEPTOR)];
        let make = maker(participants);
        let machine = TypedFactory::<Commit> {
            setup: Arc::new(setup),
            load: Some(settings.load(5_000..25_000, settings.number("transfers"), make)),
            command: read_command,
        };
        Blueprint { lazy_us: LAZY_US, ..Blueprint::of(&roles, settings.number("clients") as u16, machine) }
    }

    /// The participants, but where the first of them is the backup. A command that names some of them is renamed with
    /// the state.
    fn symmetry(&self, settings: &Settings) -> Vec<Vec<NodeId>> {
        if self.protocol == Protocol::ThreePhase {
            return Vec::new();
        }
        let participants = settings.number("participants") as u16;
        vec![(2..=participants + 1).map(NodeId::server).collect()]
    }

    /// Ten rounds of the slowest timer; and until a client that nobody can tell the outcome any more says that it does
    /// not know it.
    fn settles_us(&self, settings: &Settings) -> u64 {
        let timers = ["vote_timeout_us", "retry_us", "inquiry_us"].map(|key| settings.number(key));
        let slowest_us = timers.into_iter().max().unwrap_or_default();
        let Setup { begin_retry_us, begin_attempts, .. } = self.setup(settings);
        slowest_us.saturating_mul(10).max(begin_retry_us.saturating_mul(u64::from(begin_attempts) + 1))
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        ASSUMES_OF_SETTINGS
    }

    fn unanswered(&self, world: &World, _: &Settings) -> Option<Cause> {
        let (blocked, locks) = reading::blocked_locks(world);
        (blocked > 0).then(|| Cause::new(words::UNDECIDED, &[("blocked", &blocked), ("locks", &locks)]))
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings, self.protocol == Protocol::ThreePhase)
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::state(node)
    }

    crate::lab::say_by_words!();

    fn arrangement(&self, _: &World) -> Arrangement {
        Arrangement::Star(NodeId::server(1))
    }

    fn look(&self, world: &World, node: &Node, lang: Lang) -> Look {
        looks::look(world, node, lang)
    }

    fn draw_beside(&self, world: &World, stage: &mut Stage<'_>) {
        looks::draw_blocked(world, stage);
    }

    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        let hub = NodeId::server(1);
        world.nodes().map(|node| (hub, node.id)).filter(|&(_, id)| id != hub).collect()
    }

    fn era(&self, world: &World) -> u64 {
        reading::newest(world).map_or(0, reading::era_of)
    }

    fn era_words(&self, era: u64) -> String {
        reading::transaction_of(era).map(|transaction| transaction.to_string()).unwrap_or_default()
    }
}

impl CommitVariant {
    fn setup(&self, settings: &Settings) -> Setup {
        Setup {
            variant: self.protocol,
            without: settings.without(),
            vote_timeout_us: settings.number("vote_timeout_us"),
            retry_us: settings.number("retry_us"),
            inquiry_us: settings.number("inquiry_us"),
            prepare_work_us: settings.number("prepare_work_us"),
            accounts: settings.number("accounts") as u32,
            initial_balance: INITIAL_BALANCE,
            faults: if self.protocol == Protocol::PaxosCommit { settings.number("faults") as u16 } else { 0 },
            ..Setup::default()
        }
    }
}

fn own_settings(protocol: Protocol) -> Vec<Setting> {
    let takes_longer = matches!(protocol, Protocol::ThreePhase | Protocol::PaxosCommit);
    let mut settings = vec![setting::PARTICIPANTS.number(2..=PARTICIPANTS_MAX, 4)];
    if protocol == Protocol::PaxosCommit {
        settings.push(setting::FAULTS.number(0..=3, 1));
    }
    settings.extend([
        setting::CLIENTS.number(1..=3, if takes_longer { 3 } else { 2 }),
        setting::VOTE_TIMEOUT_US.micros(250_000).within(1_000..=MINUTE_US),
        setting::RETRY_US.micros(150_000).within(1_000..=MINUTE_US),
        setting::INQUIRY_US.micros(120_000).within(1_000..=MINUTE_US),
        setting::PREPARE_WORK_US.micros(4_000).within(0..=10_000_000),
        setting::ACCOUNTS.number(1..=20, 8),
        setting::TRANSFERS.number(0..=1_000_000, 1_000_000),
        setting::THINK_US.range((4_000, 16_000)).within(0..=MINUTE_US),
    ]);
    settings
}

// ---------------------------------------------------------------------------------------------------------------
// Commands

static COMMANDS: &[CommandSchema] = &[
    command::TRANSFER.taken_by(
        Taker::Client,
        &[
            argument::AMOUNT.of(ArgumentKind::Number { min: 1, max: AMOUNT_LIMIT, default: 10 }),
            argument::FROM.of(ArgumentKind::Role(PARTICIPANT)),
            argument::TO.of(ArgumentKind::Role(PARTICIPANT)),
        ],
    ),
    command::REFUSE.taken_by(Taker::Role(PARTICIPANT), &[]),
];

const AMOUNT_LIMIT: u64 = 1_000_000_000;

/// `transfer.10.n2.n3.n4`: n2 gives 10 to each of the others, account 1 everywhere; `refuse`.
fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read_repeated(COMMANDS, words, PARTICIPANTS_MAX as usize - 1)?;
    Ok(match given.name {
        "refuse" => Command::RefuseNext,
        _ => Command::Transfer {
            parts: parts(given.node(1), &given.nodes_from(2), given.number(0) as i64, |_| 1),
        },
    })
}

/// `giver` pays `amount` to each of `takers`.
fn parts(giver: NodeId, takers: &[NodeId], amount: i64, mut account: impl FnMut(NodeId) -> u32) -> Vec<Part> {
    let count = i64::try_from(takers.len()).unwrap_or(i64::MAX);
    let debit = Part {
        participant: giver,
        account: account(giver),
        amount: amount.saturating_mul(count).saturating_neg(),
    };
    let credits = takers.iter().map(|&taker| Part { participant: taker, account: account(taker), amount });
    std::iter::once(debit).chain(credits.collect::<Vec<_>>()).collect()
}

// ---------------------------------------------------------------------------------------------------------------
// Load

/// The load knows only the machines' setup, which does not say how many participants there are.
fn maker(participants: u64) -> MakeCommand<Commit> {
    match participants {
        2 => |setup, _, _, door| draw_transfer(2, setup, door),
        3 => |setup, _, _, door| draw_transfer(3, setup, door),
        4 => |setup, _, _, door| draw_transfer(4, setup, door),
        5 => |setup, _, _, door| draw_transfer(5, setup, door),
        6 => |setup, _, _, door| draw_transfer(6, setup, door),
        7 => |setup, _, _, door| draw_transfer(7, setup, door),
        _ => |setup, _, _, door| draw_transfer(8, setup, door),
    }
}

/// A transfer from one random participant to one, some or all of the others, between random accounts.
fn draw_transfer(participants: u32, setup: &Setup, door: &mut dyn Door) -> Command {
    let mut left: Vec<u32> = (2..=participants + 1).collect();
    let count = 2 + door.choose("participants of a transfer", participants - 1);
    let mut take = |door: &mut dyn Door| {
        let place = door.choose("participant", left.len() as u32);
        NodeId::server(left.remove(place as usize) as u16)
    };
    let giver = take(door);
    let takers: Vec<NodeId> = (1..count).map(|_| take(door)).collect();
    let amount = match door.choose("overdrawn", OVERDRAWN_ONE_IN) {
        0 => OVERDRAWN,
        _ => 1 + i64::from(door.choose("amount", AMOUNT_MAX / count)),
    };
    Command::Transfer { parts: parts(giver, &takers, amount, |_| 1 + door.choose("account", setup.accounts)) }
}
