//! The Raft variants, which run one state machine with different extensions and disabled rules.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, ParsedCommand, Setting,
    Settings, disabled_rules_setting, engine, engine_settings,
};
use faultscope_framework::lab::{
    Assumptions, ClusterSpec, Correctness, LabFault, SettingConstraint, Variant,
};
use faultscope_protocol::raft::{Command, MembershipMode, Message, Params, Raft, ReadMode, Role, Rule};
use faultscope_sim::{FaultKind, ParseCommandError, Property, TypedFactory};
use serde_json::{Map, Value};

use super::diagram_history::RaftHistory;
use super::strings::{self, argument, command, command_name, setting, variant};
use super::{Node, World, controls, diagram, node_appearance, properties, stall_reason};

/// The model of the Raft lab.
pub(super) struct RaftModel {
    /// The base parameters, which select the extensions.
    base: Params,
}

const PRE_VOTE: Params = Params { pre_vote: true, ..Params::PAPER };
const SINGLE_SERVER_CHANGES: Params = Params { changes: MembershipMode::Single, ..PRE_VOTE };

/// Raft is safe under every fault of the crash-recovery model.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::NO_FALSE_MESSAGES],
};

/// The timing requirements (5.2, 5.6), needed for stable leadership but not for safety.
const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::TIMING,
        holds: |settings| settings.range(setting::ELECTION_TIMEOUT_US).0 > settings.round_trip_us(),
    },
    SettingConstraint {
        description: strings::RANDOM_TIMEOUTS,
        holds: |settings| {
            settings.number(setting::SERVERS) == 1
                || settings.range(setting::ELECTION_TIMEOUT_US).1
                    - settings.range(setting::ELECTION_TIMEOUT_US).0
                    > settings.range(engine::LATENCY_US).1
        },
    },
    SettingConstraint {
        description: strings::FREQUENT_HEARTBEATS,
        holds: |settings| {
            settings.range(setting::ELECTION_TIMEOUT_US).0
                > settings.number(setting::HEARTBEAT_US) + settings.range(engine::LATENCY_US).1
        },
    },
];

/// The safety properties of Figure 3, two supporting invariants, election liveness and linearizability (8).
const GUARANTEES: &[&str] = &[
    "election-safety",
    "leader-append-only",
    "log-matching",
    "leader-completeness",
    "state-machine-safety",
    "one-vote-a-term",
    "term-monotone",
    "leader-elected",
    "linearizable",
];

pub(super) static BASIC: VariantRow<RaftModel> = VariantRow {
    info: &variant::BASIC.correct(ASSUMPTIONS, GUARANTEES),
    preset: &[],
    model: RaftModel { base: Params::PAPER },
};

pub(super) static CHECK_QUORUM: VariantRow<RaftModel> = VariantRow {
    info: &variant::CHECK_QUORUM.correct(ASSUMPTIONS, GUARANTEES),
    preset: &[],
    model: RaftModel { base: Params { check_quorum: true, ..Params::PAPER } },
};

pub(super) static CHECK_QUORUM_PREVOTE: VariantRow<RaftModel> = VariantRow {
    info: &variant::CHECK_QUORUM_PREVOTE.correct(ASSUMPTIONS, GUARANTEES),
    preset: &[],
    model: RaftModel { base: Params { check_quorum: true, ..PRE_VOTE } },
};

/// The run spec for Figure 8 of the paper. The paper's terms 2, 3, 4 and 5 appear as 1, 2, 3 and 5.
pub const FIGURE_8: &str = "raft:commit-by-counting;r1;s8;clients=0;election_timeout_us=8000000-9000000;\
    latency_us=10000-12000;disk_us=0-0;\
    @10000fire.n1.0;@60000cut.n1_n2.n3_n4_n5;@70000do.n1.write.x.1;@100000crash.n1;@110000heal;\
    @120000fire.n5.0;@143900cut.n5;@144000do.n5.write.x.2;@150000crash.n5;@200000heal;@210000restart.n1;\
    @212000fire.n1.0;@213000cut.n4_n5;@220000fire.n1.0;@400000crash.n1;@410000heal;@420000restart.n5;@430000fire.n5.0;\
    @480000fire.n5.0;@700000restart.n1";

/// A run in which n3 votes for n1, forgets the vote in a crash, and votes for n2 in the same term. The two
/// leaders' logs diverge.
pub(super) const TWO_LEADERS_RUN: &str = "raft:forget-vote;r1;s1;servers=3;clients=0;\
    election_timeout_us=8000000-9000000;latency_us=10000-12000;disk_us=0-0;\
    @10000fire.n1.0;@11000cut.n2;@60000crash.n3;@70000restart.n3;@100000heal;@101000cut.n1;@110000fire.n2.0;\
    @160000do.n1.write.x.1;@161000do.n2.write.x.2;@200000heal";

/// A run in which n2 elects n3, although n3 lacks an entry that n1 and n2 have committed.
pub(super) const STALE_CANDIDATE_RUN: &str = "raft:no-log-check;r1;s1;servers=3;clients=0;\
    election_timeout_us=8000000-9000000;latency_us=10000-12000;disk_us=0-0;@10000fire.n1.0;@60000cut.n3;\
    @70000do.n1.write.x.1;@150000heal;@151000cut.n1;@160000fire.n3.0;@220000do.n3.write.x.2;@300000heal";

/// A run in which the partitioned former leader n1 serves c1 a read that misses a write committed by n2.
pub(super) const STALE_READ_RUN: &str = "raft:local-read;r1;s1;servers=3;clients=1;think_us=9000000-9000000;\
    election_timeout_us=8000000-9000000;latency_us=10000-12000;disk_us=0-0;@10000fire.n1.0;@60000cut.n1.n2_n3;\
    @70000fire.n2.0;@120000do.n2.write.x.1;@200000do.c1.read.x";

/// Raft's assumptions plus bounded clock drift, which leases rely on.
const LEASE_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &NON_CLOCK_FAULTS,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::NO_FALSE_MESSAGES, strings::CLOCKS_DRIFT_LITTLE],
};

/// The crash-recovery fault kinds, except clock faults.
const NON_CLOCK_FAULTS: [FaultKind; 11] = {
    let [rest @ .., FaultKind::Clock] = FaultKind::CRASH_RECOVERY else {
        panic!("the clock fault should be the last kind")
    };
    rest
};

/// A run in which n2 changes the membership in term 2 before committing an entry from that term. n2 and n3
/// are then a majority of three, while n1, n4 and n5 are a majority of the five in n1's configuration from
/// term 1.
pub(super) const DISJOINT_MAJORITIES_RUN: &str = "raft:eager-membership;r1;s1;servers=4;clients=0;\
    election_timeout_us=200000-9000000;latency_us=10000-10000;disk_us=0-0;@10000fire.n1.0;@60000do.n1.write.x.1;\
    @90000join.n5;@119000cut.n1_n5.n2_n3_n4;@120000do.n1.add.n5;@400000fire.n2.0;@450000cut.n4;\
    @460000do.n2.remove.n1;@500000heal;@501000cut.n2_n3.n1_n4_n5;@800000fire.n1.0;@900000do.n1.write.x.9;\
    @1000000heal";

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &BASIC,
    &VariantRow {
        info: &variant::PREVOTE.correct(ASSUMPTIONS, GUARANTEES),
        preset: &[],
        model: RaftModel { base: PRE_VOTE },
    },
    &CHECK_QUORUM,
    &CHECK_QUORUM_PREVOTE,
    &VariantRow {
        info: &variant::SNAPSHOT.correct(ASSUMPTIONS, GUARANTEES),
        preset: &[(setting::SNAPSHOT_AFTER.key, "8")],
        model: RaftModel { base: Params::PAPER },
    },
    &VariantRow {
        info: &variant::READ_INDEX.correct(ASSUMPTIONS, GUARANTEES),
        preset: &[],
        model: RaftModel { base: Params { reads: ReadMode::ReadIndex, ..Params::PAPER } },
    },
    &VariantRow {
        info: &variant::LEASE.correct(LEASE_ASSUMPTIONS, GUARANTEES),
        preset: &[],
        model: RaftModel { base: Params { reads: ReadMode::Lease, ..Params::PAPER } },
    },
    &VariantRow {
        info: &variant::MEMBERSHIP.correct(ASSUMPTIONS, GUARANTEES),
        preset: &[],
        model: RaftModel { base: SINGLE_SERVER_CHANGES },
    },
    &VariantRow {
        info: &variant::MEMBERSHIP_JOINT.correct(ASSUMPTIONS, GUARANTEES),
        preset: &[],
        model: RaftModel { base: Params { changes: MembershipMode::Joint, ..PRE_VOTE } },
    },
    &VariantRow {
        info: &variant::COMMIT_BY_COUNTING.naive(
            FIGURE_8,
            ASSUMPTIONS,
            &["leader-completeness", "state-machine-safety"],
        ),
        preset: &[(DISABLED_RULES_KEY, "leaders-4")],
        model: RaftModel { base: Params::PAPER },
    },
    &VariantRow {
        info: &variant::FORGET_VOTE.naive(
            TWO_LEADERS_RUN,
            ASSUMPTIONS,
            &["election-safety", "one-vote-a-term", "log-matching", "state-machine-safety"],
        ),
        preset: &[(DISABLED_RULES_KEY, "persistent-vote")],
        model: RaftModel { base: Params::PAPER },
    },
    &VariantRow {
        info: &variant::NO_LOG_CHECK.naive(
            STALE_CANDIDATE_RUN,
            ASSUMPTIONS,
            &["leader-completeness", "state-machine-safety"],
        ),
        preset: &[(DISABLED_RULES_KEY, "up-to-date")],
        model: RaftModel { base: Params::PAPER },
    },
    &VariantRow {
        info: &variant::FIXED_TIMEOUT.naive("raft:fixed-timeout;r1;s1", ASSUMPTIONS, &["leader-elected"]),
        preset: &[
            (DISABLED_RULES_KEY, "random-timeout"),
            (engine::LATENCY_US.key, "10000-10000"),
            (setting::CLIENTS.key, "0"),
        ],
        model: RaftModel { base: Params::PAPER },
    },
    &VariantRow {
        info: &variant::LOCAL_READ.naive(STALE_READ_RUN, ASSUMPTIONS, &["linearizable"]),
        preset: &[(DISABLED_RULES_KEY, "read")],
        model: RaftModel { base: Params { reads: ReadMode::ReadIndex, ..Params::PAPER } },
    },
    &VariantRow {
        info: &variant::EAGER_MEMBERSHIP.naive(
            DISJOINT_MAJORITIES_RUN,
            ASSUMPTIONS,
            &["leader-completeness", "state-machine-safety"],
        ),
        preset: &[(DISABLED_RULES_KEY, "config-own-term")],
        model: RaftModel { base: SINGLE_SERVER_CHANGES },
    },
];

/// The maximum number of servers that can join during a run.
const MAX_JOINING_SERVERS: usize = 4;

/// The size below which random faults do not shrink a cluster, so that it still tolerates a failure.
const MIN_RANDOM_MEMBERS: u32 = 3;

const KEYS: &[&str] = &["x", "y", "z"];

const COMMANDS: &[CommandSchema] = &[
    command::WRITE.targeting(
        CommandTarget::Client,
        &[KEY, argument::VALUE.argument(ArgumentKind::Number { min: 0, max: 999, default: 7 })],
    ),
    command::READ.targeting(CommandTarget::Client, &[KEY]),
    command::ADD.targeting(CommandTarget::Client, &[argument::SERVER.argument(ArgumentKind::Server)]),
    command::REMOVE.targeting(CommandTarget::Client, &[argument::SERVER.argument(ArgumentKind::Server)]),
    command::ENTER.targeting(CommandTarget::JoiningServer, &[]),
    command::REPLACE.targeting(
        CommandTarget::Client,
        &[argument::OLD.argument(ArgumentKind::Server), argument::NEW.argument(ArgumentKind::Server)],
    ),
];

/// The length of the prefix of `COMMANDS` that is available with fixed membership.
const BASIC_COMMAND_COUNT: usize = 2;
const SINGLE_CHANGE_COMMAND_COUNT: usize = 5;

const KEY: Argument = argument::KEY.argument(ArgumentKind::Choice(KEYS));

/// Parses one of the first `command_count` commands.
fn parse_command(command_count: usize, tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(&COMMANDS[..command_count], tokens)?;
    Ok(match parsed.name {
        command_name::WRITE => Command::Write { key: parsed.number(0) as u8, value: parsed.number(1) as u32 },
        command_name::ADD => Command::Add { server: parsed.node(0) },
        command_name::REMOVE => Command::Remove { server: parsed.node(0) },
        command_name::ENTER => Command::Enter,
        command_name::REPLACE => Command::Replace { old: parsed.node(0), new: parsed.node(1) },
        _ => Command::Read { key: parsed.number(0) as u8 },
    })
}

/// Generates the workload: two writes per read on average, over three keys, each write with a unique value.
/// If configured, the first client also issues periodic membership changes.
fn next_command(
    params: &Params,
    client: NodeId,
    number: u64,
    env: &mut dyn faultscope_core::Environment,
) -> Command {
    if client == NodeId::client(1)
        && params.change_every > 0
        && (number + 1).is_multiple_of(params.change_every)
    {
        return next_change(params, (number + 1) / params.change_every - 1);
    }
    let key = env.choose("key", KEYS.len() as u32) as u8;
    if env.choose("command", 3) == 0 {
        Command::Read { key }
    } else {
        Command::Write { key, value: (number * 3 + u64::from(client.number())) as u32 }
    }
}

/// Returns the workload's membership change with the given 0-based number. Each server is removed and
/// re-added in turn, highest first. With joint consensus, one change re-adds a server and removes the next.
fn next_change(params: &Params, number: u64) -> Command {
    let count = u64::from(params.change_among.max(1));
    let server = |round: u64| NodeId::server((count - round % count) as u16);
    match number {
        0 => Command::Remove { server: server(0) },
        _ if params.changes == MembershipMode::Joint => {
            Command::Replace { old: server(number), new: server(number - 1) }
        }
        _ if number.is_multiple_of(2) => Command::Remove { server: server(number / 2) },
        _ => Command::Add { server: server(number / 2) },
    }
}

impl RaftModel {
    /// Returns the settings of this variant's extensions.
    fn extension_settings(&self) -> Vec<Setting> {
        let mut settings = Vec::new();
        if self.base.reads == ReadMode::Lease {
            settings.push(setting::DRIFT_BOUND_PPM.ppm(0..=500_000, 50_000));
        }
        if self.base.check_quorum {
            settings.push(setting::NEWER_TERM.choice());
        }
        if self.base.allows_membership_changes() {
            settings.push(setting::CHANGE_EVERY.number(0..=1_000, 12));
        }
        settings
    }
}

impl LabModel for RaftModel {
    type Machine = Raft;
    type History = RaftHistory;

    const FORMATTERS: Formatters<Raft> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Raft> = node_appearance::state;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::SERVERS.number(1..=9, 5),
            setting::CLIENTS.number(0..=3, 2),
            setting::ELECTION_TIMEOUT_US.range(defaults.election_timeout_us),
            setting::HEARTBEAT_US.micros(defaults.heartbeat_us),
            setting::CLIENT_RETRY_US.micros(defaults.client_retry_us),
            setting::THINK_US.range((20_000, 50_000)),
        ];
        settings.push(setting::SNAPSHOT_AFTER.number(0..=10_000, 0));
        settings.extend(self.extension_settings());
        settings.push(setting::STARTING_LOGS.choice());
        settings.push(disabled_rules_setting(Rule::SWITCHABLE));
        settings.extend(engine_settings((8_000, 15_000), (1_000, 2_000)));
        settings
    }

    fn commands(&self) -> &'static [CommandSchema] {
        match self.base.changes {
            MembershipMode::Joint => COMMANDS,
            MembershipMode::Single => &COMMANDS[..SINGLE_CHANGE_COMMAND_COUNT],
            MembershipMode::Never => &COMMANDS[..BASIC_COMMAND_COUNT],
        }
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Raft> {
        let servers = settings.number(setting::SERVERS) as u16;
        let clients = settings.number(setting::CLIENTS) as u16;
        let params = Params {
            without: settings.disabled_rule_mask(),
            election_timeout_us: settings.range(setting::ELECTION_TIMEOUT_US),
            restarts_by_term: settings.optional_choice(setting::NEWER_TERM)
                == Some(setting::NewerTerm::Restarts),
            heartbeat_us: settings.number(setting::HEARTBEAT_US),
            client_retry_us: settings.number(setting::CLIENT_RETRY_US),
            unequal_logs: settings.choice(setting::STARTING_LOGS) == setting::StartingLogs::Unequal,
            snapshot_after: settings.number(setting::SNAPSHOT_AFTER) as u32,
            drift_bound_ppm: settings.optional_number(setting::DRIFT_BOUND_PPM).unwrap_or(0) as u32,
            change_every: settings.optional_number(setting::CHANGE_EVERY).unwrap_or(0),
            change_among: servers,
            ..self.base
        };
        let factory = TypedFactory {
            params: Arc::new(params),
            workload: (clients > 0)
                .then(|| settings.workload(300_000..400_000, setting::THINK_US, u64::MAX, next_command)),
            parse_command: match self.base.changes {
                MembershipMode::Joint => |tokens| parse_command(COMMANDS.len(), tokens),
                MembershipMode::Single => |tokens| parse_command(SINGLE_CHANGE_COMMAND_COUNT, tokens),
                MembershipMode::Never => |tokens| parse_command(BASIC_COMMAND_COUNT, tokens),
            },
        };
        let joiners = if self.base.allows_membership_changes() { MAX_JOINING_SERVERS } else { 0 };
        let spec = ClusterSpec::new(&[(servers, 0)], clients, factory);
        ClusterSpec { max_servers: spec.max_servers + joiners, ..spec }
    }

    /// Returns the interchangeable servers. There are none with clients, which try servers in order, or with
    /// unequal initial logs.
    fn symmetry(&self, settings: &Settings) -> Vec<Vec<NodeId>> {
        match settings.number(setting::CLIENTS) {
            0 if settings.choice(setting::STARTING_LOGS) == setting::StartingLogs::Empty => {
                vec![(1..=settings.number(setting::SERVERS) as u16).map(NodeId::server).collect()]
            }
            _ => Vec::new(),
        }
    }

    /// Allows ten election timeouts, because more than nine consecutive split votes are unlikely, or time for a
    /// client to try every server twice.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let retries_us =
            settings.number(setting::CLIENT_RETRY_US).saturating_mul(2 * settings.number(setting::SERVERS));
        settings.range(setting::ELECTION_TIMEOUT_US).1.saturating_mul(10).max(retries_us)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        SETTING_CONSTRAINTS
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        stall_reason::diagnose(world)
    }

    fn partial_state(&self, node: Node<'_>, key: &str) -> Map<String, Value> {
        node_appearance::partial_state(node, key)
    }

    /// Returns the membership changes that can be injected at a leader, as an operator might request them.
    fn lab_faults(&self, node: Node<'_>, settings: &Settings) -> Vec<LabFault> {
        let members = match node.machine() {
            Some(Raft::Server(server))
                if server.role == Role::Leader && self.base.allows_membership_changes() =>
            {
                server.config.members
            }
            _ => return Vec::new(),
        };
        let change = |id: NodeId| match members.contains(id) {
            true => (members.len() > MIN_RANDOM_MEMBERS).then(|| format!("{}.{id}", command_name::REMOVE)),
            false => Some(format!("{}.{id}", command_name::ADD)),
        };
        let servers = (1..=settings.number(setting::SERVERS) as u16).map(NodeId::server);
        servers.filter_map(change).map(LabFault::unrepaired).collect()
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(world, node, lang)
    }

    fn draw(&self, world: World<'_>, history: &RaftHistory, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn message_style(
        &self,
        world: World<'_>,
        ends: (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        diagram::message_style(world, ends, message, lang)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        controls::controls(world)
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        node_appearance::terms(world).max().unwrap_or(0)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        if epoch == 0 { String::new() } else { format!("T{epoch}") }
    }
}
