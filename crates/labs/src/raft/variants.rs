//! The variants of Raft: one machine, different rules.

use std::sync::Arc;

use faultscope_protocol::NodeId;
use faultscope_protocol::raft::{Changes, Command, Raft, ReadsBy, Rule, Setup};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, argument, command, setting, variant};
use super::{looks, properties, unanswered};
use crate::answered::Cause;
use crate::lab::{About, Assumptions, Blueprint, SettingRule, Variant};
use crate::look::{Look, each_two};
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, SettingValue, Settings, Taker, engine_settings,
    preset, without,
};
use crate::words::Lang;

/// A variant of the Raft machine.
pub(super) struct RaftVariant {
    about: &'static About,
    /// What its servers do beside the paper's algorithm.
    base: Setup,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

const PRE_VOTE: Setup = Setup { pre_vote: true, ..Setup::PAPER };
const SINGLE: Setup = Setup { changes: Changes::Single, ..PRE_VOTE };

/// Raft is made for every fault there is: its safety depends on none of them.
const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::DISKS_KEEP, words::NO_FALSE_MESSAGES],
};

/// The timing requirement (§5.6). Safety does not rest on it; that anybody stays leader does.
const TIMING: SettingRule = SettingRule {
    words: words::TIMING,
    holds: |settings| settings.range("election_timeout_us").0 > settings.round_us(),
};

/// Every property of safety that the paper claims (Figure 3), two that they rest on, and what they are for (§8).
const SAFETY: &[&str] = &[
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

pub(super) static BASIC: RaftVariant =
    RaftVariant { about: &variant::BASIC.right(ASSUMES, SAFETY), base: Setup::PAPER, preset: "" };

pub(super) static CHECK_QUORUM: RaftVariant = RaftVariant {
    about: &variant::CHECK_QUORUM.right(ASSUMES, SAFETY),
    base: Setup { check_quorum: true, ..Setup::PAPER },
    preset: "",
};

pub(super) static CHECK_QUORUM_PREVOTE: RaftVariant = RaftVariant {
    about: &variant::CHECK_QUORUM_PREVOTE.right(ASSUMES, SAFETY),
    base: Setup { check_quorum: true, ..PRE_VOTE },
    preset: "",
};

/// Figure 8 of the paper, with its terms 2, 3, 4 and 5 as 1, 2, 3 and 5.
pub const FIGURE_8: &str = "raft:commit-by-counting;r1;s8;clients=0;election_timeout_us=8000000-9000000;\
    latency_us=10000-12000;disk_us=0-0;\
    @10000fire.n1.0;@60000cut.n1_n2.n3_n4_n5;@70000do.n1.write.x.1;@100000crash.n1;@110000heal;\
    @120000fire.n5.0;@143900cut.n5;@144000do.n5.write.x.2;@150000crash.n5;@200000heal;@210000restart.n1;\
    @212000fire.n1.0;@213000cut.n4_n5;@220000fire.n1.0;@400000crash.n1;@410000heal;@420000restart.n5;@430000fire.n5.0;\
    @480000fire.n5.0;@700000restart.n1";

/// n3 votes for n1, forgets it in a crash, and votes for n2 in the same term: two leaders, and two logs.
pub(super) const TWO_LEADERS: &str = "raft:forget-vote;r1;s1;servers=3;clients=0;\
    election_timeout_us=8000000-9000000;latency_us=10000-12000;disk_us=0-0;\
    @10000fire.n1.0;@11000cut.n2;@60000crash.n3;@70000restart.n3;@100000heal;@101000cut.n1;@110000fire.n2.0;\
    @160000do.n1.write.x.1;@161000do.n2.write.x.2;@200000heal";

/// n3 lacks what n1 and n2 have committed, and is elected by n2 all the same.
pub(super) const BEHIND_WINS: &str = "raft:no-log-check;r1;s1;servers=3;clients=0;\
    election_timeout_us=8000000-9000000;latency_us=10000-12000;disk_us=0-0;@10000fire.n1.0;@60000cut.n3;\
    @70000do.n1.write.x.1;@150000heal;@151000cut.n1;@160000fire.n3.0;@220000do.n3.write.x.2;@300000heal";

/// n1 is cut off from the others and does not know that n2 leads: it answers c1 without the write that n2 committed.
pub(super) const STALE_READ: &str = "raft:local-read;r1;s1;servers=3;clients=1;think_us=9000000-9000000;\
    election_timeout_us=8000000-9000000;latency_us=10000-12000;disk_us=0-0;@10000fire.n1.0;@60000cut.n1.n2_n3;\
    @70000fire.n2.0;@120000do.n2.write.x.1;@200000do.c1.read.x";

/// As Raft, but for clocks: a lease counts on them.
const ASSUMES_CLOCKS: Assumptions = Assumptions {
    faults: &WITHOUT_CLOCK,
    most_down_percent: 100,
    words: &[words::DISKS_KEEP, words::NO_FALSE_MESSAGES, words::CLOCKS_DRIFT_LITTLE],
};

/// Every kind of the crash-recovery model but the last, clocks.
const WITHOUT_CLOCK: [FaultKind; 11] = {
    let [rest @ .., FaultKind::Clock] = FaultKind::CRASH_RECOVERY else { panic!("clocks come last") };
    rest
};

/// n2, of term 2, changes the cluster before it has committed anything of its own: n2 and n3 are a majority of three,
/// n1, n4 and n5 one of the five that n1 has in its log since term 1.
pub(super) const DISJOINT: &str = "raft:eager-membership;r1;s1;servers=4;clients=0;\
    election_timeout_us=200000-9000000;latency_us=10000-10000;disk_us=0-0;@10000fire.n1.0;@60000do.n1.write.x.1;\
    @90000join.n5;@119000cut.n1_n5.n2_n3_n4;@120000do.n1.add.n5;@400000fire.n2.0;@450000cut.n4;\
    @460000do.n2.remove.n1;@500000heal;@501000cut.n2_n3.n1_n4_n5;@800000fire.n1.0;@900000do.n1.write.x.9;\
    @1000000heal";

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &BASIC,
    &RaftVariant { about: &variant::PREVOTE.right(ASSUMES, SAFETY), base: PRE_VOTE, preset: "" },
    &CHECK_QUORUM,
    &CHECK_QUORUM_PREVOTE,
    &RaftVariant {
        about: &variant::SNAPSHOT.right(ASSUMES, SAFETY),
        base: Setup::PAPER,
        preset: "snapshot_after=8",
    },
    &RaftVariant {
        about: &variant::READ_INDEX.right(ASSUMES, SAFETY),
        base: Setup { reads: ReadsBy::ReadIndex, ..Setup::PAPER },
        preset: "",
    },
    &RaftVariant {
        about: &variant::LEASE.right(ASSUMES_CLOCKS, SAFETY),
        base: Setup { reads: ReadsBy::Lease, ..Setup::PAPER },
        preset: "",
    },
    &RaftVariant { about: &variant::MEMBERSHIP.right(ASSUMES, SAFETY), base: SINGLE, preset: "" },
    &RaftVariant {
        about: &variant::MEMBERSHIP_JOINT.right(ASSUMES, SAFETY),
        base: Setup { changes: Changes::Joint, ..PRE_VOTE },
        preset: "",
    },
    &RaftVariant {
        about: &variant::COMMIT_BY_COUNTING.naive(
            FIGURE_8,
            ASSUMES,
            &["leader-completeness", "state-machine-safety"],
        ),
        base: Setup::PAPER,
        preset: "without=leaders-4",
    },
    &RaftVariant {
        about: &variant::FORGET_VOTE.naive(
            TWO_LEADERS,
            ASSUMES,
            &["election-safety", "one-vote-a-term", "log-matching", "state-machine-safety"],
        ),
        base: Setup::PAPER,
        preset: "without=persistent-vote",
    },
    &RaftVariant {
        about: &variant::NO_LOG_CHECK.naive(
            BEHIND_WINS,
            ASSUMES,
            &["leader-completeness", "state-machine-safety"],
        ),
        base: Setup::PAPER,
        preset: "without=up-to-date",
    },
    &RaftVariant {
        about: &variant::FIXED_TIMEOUT.naive("raft:fixed-timeout;r1;s1", ASSUMES, &["leader-elected"]),
        base: Setup::PAPER,
        preset: "without=random-timeout;latency_us=10000-10000;clients=0",
    },
    &RaftVariant {
        about: &variant::LOCAL_READ.naive(STALE_READ, ASSUMES, &["linearizable"]),
        base: Setup { reads: ReadsBy::ReadIndex, ..Setup::PAPER },
        preset: "without=read",
    },
    &RaftVariant {
        about: &variant::EAGER_MEMBERSHIP.naive(
            DISJOINT,
            ASSUMES,
            &["leader-completeness", "state-machine-safety"],
        ),
        base: SINGLE,
        preset: "without=config-own-term",
    },
];

/// How many servers may join.
const JOINERS_MAX: usize = 4;

const KEYS: &[&str] = &["x", "y", "z"];

const COMMANDS: &[CommandSchema] = &[
    command::WRITE.taken_by(
        Taker::Client,
        &[KEY, argument::VALUE.of(ArgumentKind::Number { min: 0, max: 999, default: 7 })],
    ),
    command::READ.taken_by(Taker::Client, &[KEY]),
    command::ADD.taken_by(Taker::Client, &[argument::SERVER.of(ArgumentKind::Server)]),
    command::REMOVE.taken_by(Taker::Client, &[argument::SERVER.of(ArgumentKind::Server)]),
    command::ENTER.taken_by(Taker::Newcomer, &[]),
    command::REPLACE.taken_by(
        Taker::Client,
        &[argument::OLD.of(ArgumentKind::Server), argument::NEW.of(ArgumentKind::Server)],
    ),
];

/// How many of the commands a variant takes: reads and writes, single changes, changes of two servers.
const READS_AND_WRITES: usize = 2;
const SINGLE_CHANGES: usize = 5;

const KEY: Argument = argument::KEY.of(ArgumentKind::Choice(KEYS));

/// Reads one of the first `known` commands.
fn read_command(known: usize, words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read(&COMMANDS[..known], words)?;
    Ok(match given.name {
        "write" => Command::Write { key: given.number(0) as u8, value: given.number(1) as u32 },
        "add" => Command::Add { server: given.node(0) },
        "remove" => Command::Remove { server: given.node(0) },
        "enter" => Command::Enter,
        "replace" => Command::Replace { old: given.node(0), new: given.node(1) },
        _ => Command::Read { key: given.number(0) as u8 },
    })
}

/// Two writes to one read, over three keys; no two writes have the same value. The first client changes the cluster
/// now and then, where the setup wants that.
fn next_command(
    setup: &Setup,
    client: NodeId,
    number: u64,
    door: &mut dyn faultscope_protocol::Door,
) -> Command {
    if client == NodeId::client(1)
        && setup.change_every > 0
        && (number + 1).is_multiple_of(setup.change_every)
    {
        return next_change(setup, (number + 1) / setup.change_every - 1);
    }
    let key = door.choose("key", KEYS.len() as u32) as u8;
    if door.choose("command", 3) == 0 {
        Command::Read { key }
    } else {
        Command::Write { key, value: (number * 3 + u64::from(client.number())) as u32 }
    }
}

/// The changes of a load, from number 0: one server after the other goes and comes back, the last first. By joint
/// consensus each comes back as the next one goes.
fn next_change(setup: &Setup, number: u64) -> Command {
    let count = u64::from(setup.change_among.max(1));
    let server = |turn: u64| NodeId::server((count - turn % count) as u16);
    match number {
        0 => Command::Remove { server: server(0) },
        _ if setup.changes == Changes::Joint => {
            Command::Replace { old: server(number), new: server(number - 1) }
        }
        _ if number.is_multiple_of(2) => Command::Remove { server: server(number / 2) },
        _ => Command::Add { server: server(number / 2) },
    }
}

impl RaftVariant {
    /// The settings that only this variant has.
    fn own_settings(&self) -> Vec<Setting> {
        let mut settings = Vec::new();
        if self.base.reads == ReadsBy::Lease {
            settings.push(setting::DRIFT_BOUND_PPM.ppm(0..=500_000, 50_000));
        }
        if self.base.check_quorum {
            settings.push(setting::NEWER_TERM.choice());
        }
        if self.base.changes_members() {
            settings.push(setting::CHANGE_EVERY.number(0..=1_000, 12));
        }
        settings
    }
}

impl Variant for RaftVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::SERVERS.number(1..=9, 5),
            setting::CLIENTS.number(0..=3, 2),
            setting::ELECTION_TIMEOUT_US.range(defaults.election_timeout_us),
            setting::HEARTBEAT_US.micros(defaults.heartbeat_us),
            setting::CLIENT_RETRY_US.micros(defaults.client_retry_us),
            setting::THINK_US.range((20_000, 50_000)),
        ];
        settings.push(setting::SNAPSHOT_AFTER.number(0..=10_000, 0));
        settings.extend(self.own_settings());
        settings.push(setting::STARTING_LOGS.choice());
        settings.push(without(Rule::DEMANDS));
        settings.extend(engine_settings((8_000, 15_000), (1_000, 2_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        match self.base.changes {
            Changes::Joint => COMMANDS,
            Changes::Single => &COMMANDS[..SINGLE_CHANGES],
            Changes::Never => &COMMANDS[..READS_AND_WRITES],
        }
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let servers = settings.number("servers") as u16;
        let clients = settings.number("clients") as u16;
        let optional = |key: &str| match settings.get(key) {
            Some(SettingValue::Number(number)) => number,
            _ => 0,
        };
        let setup = Setup {
            without: settings.without(),
            election_timeout_us: settings.range("election_timeout_us"),
            restarts_by_term: matches!(settings.get("newer_term"), Some(SettingValue::Choice(_, "restarts"))),
            heartbeat_us: settings.number("heartbeat_us"),
            client_retry_us: settings.number("client_retry_us"),
            unequal_logs: settings.choice("starting_logs") == "unequal",
            snapshot_after: settings.number("snapshot_after") as u32,
            drift_bound_ppm: optional("drift_bound_ppm") as u32,
            change_every: optional("change_every"),
            change_among: servers,
            ..self.base
        };
        let machine = TypedFactory::<Raft> {
            setup: Arc::new(setup),
            load: (clients > 0).then(|| settings.load(300_000..400_000, u64::MAX, next_command)),
            command: match self.base.changes {
                Changes::Joint => |words| read_command(COMMANDS.len(), words),
                Changes::Single => |words| read_command(SINGLE_CHANGES, words),
                Changes::Never => |words| read_command(READS_AND_WRITES, words),
            },
        };
        let joiners = if self.base.changes_members() { JOINERS_MAX } else { 0 };
        let plan = Blueprint::of(&[(servers, 0)], clients, machine);
        Blueprint { max_servers: plan.max_servers + joiners, ..plan }
    }

    /// The servers, where there are no clients: a client asks one server after the other. Nor are they alike where
    /// each begins with a log of its own.
    fn symmetry(&self, settings: &Settings) -> Vec<Vec<NodeId>> {
        match settings.number("clients") {
            0 if settings.choice("starting_logs") == "empty" => {
                vec![(1..=settings.number("servers") as u16).map(NodeId::server).collect()]
            }
            _ => Vec::new(),
        }
    }

    /// Ten election timeouts: more than nine split votes in a row are not to be expected.
    fn settles_us(&self, settings: &Settings) -> u64 {
        settings.range("election_timeout_us").1.saturating_mul(10)
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        const { &[TIMING] }
    }

    fn unanswered(&self, world: &World, _: &Settings) -> Option<Cause> {
        unanswered::cause(world)
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        looks::state(node)
    }

    crate::lab::say_by_words!();

    fn look(&self, world: &World, node: &Node, lang: Lang) -> Look {
        looks::look(world, node, lang)
    }

    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        let members = looks::members(world);
        let has_a_say = |id: &NodeId| members.is_none_or(|members| members.contains(*id));
        each_two(world.servers().map(|node| node.id).filter(has_a_say))
    }

    fn era(&self, world: &World) -> u64 {
        looks::terms(world).max().unwrap_or(0)
    }

    fn era_words(&self, era: u64) -> String {
        if era == 0 { String::new() } else { format!("T{era}") }
    }
}
