//! The variants of the queue: one machine, with one setting or rule that differs; and the load that keeps a run lively.

use std::sync::Arc;

use faultscope_protocol::queue::{
    Acks, BROKER, CONSUMER, CONTROLLER, Command, Commits, PRODUCER, Queue, Rule, Setup, TOPICS,
};
use faultscope_protocol::{Door, NodeId};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, argument, command, setting, variant};
use super::{jobs, looks, properties, state};
use crate::answered::Cause;
use crate::lab::{About, Assumptions, Blueprint, SettingRule, Variant};
use crate::look::{Look, each_two};
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without,
};
use crate::words::Lang;

/// A variant of the lab.
struct QueueVariant {
    about: &'static About,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
    assumes_of_settings: &'static [SettingRule],
}

/// Any number of brokers may crash, for their disks have whatever was acknowledged.
const FLUSHED: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::DISKS_KEEP, words::ONE_CONTROLLER],
};

/// One broker after the other may lose its tail.
const ONE_TAIL: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 25,
    words: &[words::ONE_TAIL_AT_A_TIME, words::ONE_CONTROLLER],
};

const ALL_HAVE_IT: SettingRule =
    SettingRule { words: words::ALL_HAVE_IT, holds: |settings| settings.choice("acks") == "all" };
const TWO_HAVE_IT: SettingRule =
    SettingRule { words: words::TWO_HAVE_IT, holds: |settings| settings.number("min_isr") >= 2 };
const EACH_IS_FLUSHED: SettingRule =
    SettingRule { words: words::EACH_IS_FLUSHED, holds: |settings| settings.choice("flush") == "each" };
const CLEAN: SettingRule =
    SettingRule { words: words::CLEAN, holds: |settings| settings.choice("unclean") == "false" };
/// Transactions number their records whatever `idempotence` says.
const NUMBERED: SettingRule = SettingRule {
    words: words::NUMBERED,
    holds: |settings| settings.choice("idempotence") == "true" || settings.choice("transactions") == "on",
};
const FROM_THE_FIRST: SettingRule = SettingRule {
    words: words::FROM_THE_FIRST,
    holds: |settings| settings.choice("offset_reset") == "earliest",
};
const PROCESSED_FIRST: SettingRule = SettingRule {
    words: words::PROCESSED_FIRST,
    holds: |settings| settings.choice("offset_commit") != "before",
};
const READS_COMMITTED: SettingRule = SettingRule {
    words: words::READS_COMMITTED,
    holds: |settings| {
        settings.choice("isolation") == "read_committed" || settings.choice("transactions") == "off"
    },
};

/// What `acks=all` rests on where copies make up for what a disk does not have yet.
const COPIES: &[SettingRule] = &[ALL_HAVE_IT, TWO_HAVE_IT, CLEAN, NUMBERED, FROM_THE_FIRST, PROCESSED_FIRST];
/// The same where the last one in sync may always lead: its disk has everything, so it may be alone.
const DISKS: &[SettingRule] =
    &[ALL_HAVE_IT, EACH_IS_FLUSHED, CLEAN, NUMBERED, FROM_THE_FIRST, PROCESSED_FIRST];
const TRANSACTIONS: &[SettingRule] =
    &[ALL_HAVE_IT, TWO_HAVE_IT, CLEAN, NUMBERED, FROM_THE_FIRST, PROCESSED_FIRST, READS_COMMITTED];

/// n3 and n4 are cut off, so that n2 alone is in sync; it acknowledges a record, and loses it.
const ONE_COPY: &str = "queue:min-isr-1;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000cut.n2_n1_c1.n3_n4;@500000do.c1.send.1.1;@512000crash.n2;@600000restart.n2;@700000heal";

/// n2 acknowledges a record before anybody has copied it.
const NOT_COPIED: &str = "queue:acks-1;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000cut.n2.n3_n4;@60000do.c1.send.1.1;@70000crash.n2;@100000heal";

/// n4 lags behind, and leads when the others are down.
const BEHIND: &str = "queue:unclean-election;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000cut.n4;@500000do.c1.send.1.1;@600000crash.n2;@600000crash.n3;@700000heal";

/// The answer to c1 gets lost.
const SENT_TWICE: &str = "queue:no-idempotence;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000do.c1.send.1.1;@51000oneway.n2.c1;@90000heal";

/// The first record gets lost, the second arrives.
const NEVER_SENT: &str = "queue:fire-and-forget;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000cut.c1;@51000do.c1.send.1.1;@60000heal;@70000do.c1.send.2.1";

/// The consumer polls for the first time when two records are there.
const TOO_LATE: &str = "queue:joins-late;r1;s1;sends=0;consumers=1;latency_us=2000-2000;\
    @50000do.c1.send.1.2;@150000do.c2.poll;@250000do.c1.send.3.1;@300000do.c2.poll;@400000do.c2.poll";

/// The answer to the commit does not come in time.
const COMMITTED_TWICE: &str = "queue:commit-then-abort;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000do.c1.send.1.1;@75000oneway.n1.c1;@700000heal";

const KEPT: &str = "committed-kept";
const ORDER: &str = "in-order";
const ONCE: &str = "no-duplicate";
const GAP: &str = "no-gap";
const SKIPPED: &str = "none-skipped";
const OWNER: &str = "one-owner";
const ATOMIC: &str = "atomic";
const HANGING: &str = "no-hanging-transaction";
const ABORTED: &str = "aborted-unread";

const fn naive(about: &'static About, preset: &'static str) -> QueueVariant {
    QueueVariant { about, preset, assumes_of_settings: &[] }
}

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &QueueVariant {
        about: &variant::ELIGIBLE_LEADER_REPLICAS.right(ONE_TAIL, &[KEPT, ORDER, ONCE, GAP, OWNER, SKIPPED]),
        preset: "",
        assumes_of_settings: COPIES,
    },
    &QueueVariant {
        about: &variant::ACKS_ALL.right(FLUSHED, &[KEPT, ORDER, ONCE, GAP, OWNER, SKIPPED]),
        preset: "flush=each;without=eligible-leader",
        assumes_of_settings: DISKS,
    },
    &QueueVariant {
        about: &variant::TRANSACTIONAL
            .right(ONE_TAIL, &[KEPT, ORDER, ONCE, OWNER, SKIPPED, ATOMIC, HANGING, ABORTED]),
        preset: "transactions=on;isolation=read_committed;topics=2;partitions=2",
        assumes_of_settings: TRANSACTIONS,
    },
    &naive(&variant::ACKS_1.naive(NOT_COPIED, ONE_TAIL, &[KEPT]), "acks=1"),
    &naive(&variant::MIN_ISR_1.naive(ONE_COPY, ONE_TAIL, &[KEPT]), "min_isr=1"),
    &naive(
        &variant::UNCLEAN_ELECTION.naive(BEHIND, ONE_TAIL, &[KEPT]),
        "unclean=true;without=eligible-leader",
    ),
    &naive(&variant::NO_IDEMPOTENCE.naive(SENT_TWICE, ONE_TAIL, &[ORDER, ONCE]), "idempotence=false"),
    &naive(&variant::FIRE_AND_FORGET.naive(NEVER_SENT, ONE_TAIL, &[GAP]), "acks=0;idempotence=false"),
    &naive(&variant::JOINS_LATE.naive(TOO_LATE, ONE_TAIL, &[SKIPPED]), "offset_reset=latest"),
    &naive(
        &variant::READ_UNCOMMITTED.naive("queue:read-uncommitted;r1;s1", ONE_TAIL, &[ABORTED]),
        "transactions=on;isolation=read_uncommitted;topics=2;partitions=2",
    ),
    &naive(
        &variant::COMMIT_THEN_ABORT.naive(COMMITTED_TWICE, ONE_TAIL, &[ONCE]),
        "transactions=on;isolation=read_committed;topics=2;partitions=2;without=commit-is-retried",
    ),
    &jobs::WORK_QUEUE,
    &jobs::CONFIRMS,
    &jobs::AUTO_ACK,
    &jobs::PERSISTENT_ONLY,
];

// ---------------------------------------------------------------------------------------------------------------
// Commands and load

const VALUE_MAX: u64 = 999_999;
const COUNT_MAX: u64 = 50;

const ARGUMENTS: &[Argument] = &[
    argument::VALUE.of(ArgumentKind::Number { min: 0, max: VALUE_MAX, default: 1 }),
    argument::COUNT.of(ArgumentKind::Number { min: 1, max: COUNT_MAX, default: 1 }),
];

static COMMANDS: &[CommandSchema] = &[
    command::SEND.taken_by(Taker::ClientRole(PRODUCER), ARGUMENTS),
    command::ABORT.taken_by(Taker::ClientRole(PRODUCER), ARGUMENTS),
    command::POLL.taken_by(Taker::ClientRole(CONSUMER), &[]),
    command::SEEK.taken_by(
        Taker::ClientRole(CONSUMER),
        &[argument::OFFSET.of(ArgumentKind::Number { min: 0, max: VALUE_MAX, default: 0 })],
    ),
];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read(COMMANDS, words)?;
    Ok(match given.name {
        "send" => Command::Send { value: given.number(0) as u32, count: given.number(1) as u32 },
        "abort" => Command::Abort { value: given.number(0) as u32, count: given.number(1) as u32 },
        "poll" => Command::Poll,
        _ => Command::Seek { offset: given.number(0) },
    })
}

/// How many records a producer sends at once: several may be in flight.
const RECORDS: u32 = 2;

/// Producers send, consumers poll. With transactions every fourth is aborted.
fn next_command(setup: &Setup, client: NodeId, number: u64, _: &mut dyn Door) -> Command {
    let value = (number % (VALUE_MAX / 4)) as u32 * RECORDS + 1;
    match setup.is_producer(client) {
        true if setup.transactions && number % 4 == 3 => Command::Abort { value, count: RECORDS },
        true => Command::Send { value, count: RECORDS },
        false => Command::Poll,
    }
}

impl Variant for QueueVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::BROKERS.number(1..=5, 3),
            setting::PARTITIONS.number(1..=4, 1),
            setting::TOPICS.number(1..=TOPICS.len() as u64, 1).at_most("partitions"),
            setting::PRODUCERS.number(0..=3, 1),
            setting::CONSUMERS.number(0..=4, 1),
            setting::SUBSCRIPTION.choice(),
            setting::SENDS.number(0..=1_000_000, 1_000_000),
            setting::ACKS.choice(),
            setting::MIN_ISR.number(1..=5, 2).at_most("brokers"),
            setting::UNCLEAN.choice(),
            setting::FLUSH.choice(),
            setting::FLUSH_US.micros(10_000).within(0..=60_000_000),
            setting::IDEMPOTENCE.choice(),
            setting::IN_FLIGHT.number(1..=5, u64::from(defaults.in_flight)),
            setting::AHEAD.number(0..=5, u64::from(defaults.ahead)),
            setting::REFUSED.number(0..=VALUE_MAX, 0),
            setting::TRANSACTIONS.choice(),
            setting::ISOLATION.choice(),
            setting::OFFSET_RESET.choice(),
            setting::OFFSET_COMMIT.choice(),
            setting::WORK_US.micros(defaults.work_us).within(0..=10_000_000),
            setting::HEARTBEAT_US.micros(defaults.heartbeat_us),
            setting::SESSION_US.micros(defaults.session_us),
            setting::LAG_US.micros(defaults.lag_us),
            setting::FETCH_US.micros(defaults.fetch_us),
            setting::REQUEST_US.micros(defaults.request_us),
            setting::DELIVERY_US.micros(defaults.delivery_us),
            setting::TRANSACTION_US.micros(defaults.transaction_us),
            setting::POLL_INTERVAL_US.micros(defaults.poll_interval_us),
            setting::THINK_US.range((30_000, 50_000)),
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((1_000, 3_000), (500, 1_500)));
        // A connection keeps order.
        preset(preset(settings, "fifo=kept"), self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let setup = setup(settings);
        let producers = setup.producers;
        let clients = producers + settings.number("consumers") as u16;
        let roles = [(1, CONTROLLER), (setup.brokers, BROKER)];
        let machine = TypedFactory::<Queue> {
            setup: Arc::new(setup),
            load: Some(settings.load(5_000..15_000, settings.number("sends"), next_command)),
            command: read_command,
        };
        let mut blueprint = Blueprint::of(&roles, clients, machine);
        for seat in blueprint.seats.iter_mut().filter(|seat| seat.id.is_client()) {
            seat.role = if seat.id.number() <= producers { PRODUCER } else { CONSUMER };
        }
        Blueprint { lazy_us: settings.number("flush_us"), ..blueprint }
    }

    /// Sessions must end, others lead, and whoever gave up begin anew.
    fn settles_us(&self, settings: &Settings) -> u64 {
        let waits = ["session_us", "lag_us", "delivery_us", "transaction_us", "poll_interval_us"];
        let longest_us = waits.into_iter().map(|key| settings.number(key)).max().unwrap_or(0);
        longest_us.saturating_mul(4).max(crate::lab::QUIET_US)
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        self.assumes_of_settings
    }

    fn unanswered(&self, world: &World, settings: &Settings) -> Option<Cause> {
        state::unanswered(world, settings.number("min_isr"))
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::state(node)
    }

    crate::lab::say_by_words!();

    fn look(&self, world: &World, node: &Node, lang: Lang) -> Look {
        looks::look(world, node, lang)
    }

    /// Brokers talk to the controller, and copy from each other.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        each_two(world.servers().map(|node| node.id))
    }

    /// The newest epoch of a leader.
    fn era(&self, world: &World) -> u64 {
        let partitions = state::controller(world).map(|controller| &controller.partitions);
        partitions.into_iter().flatten().map(|partition| u64::from(partition.epoch)).max().unwrap_or(0)
    }

    fn era_words(&self, era: u64) -> String {
        format!("E{era}")
    }
}

fn setup(settings: &Settings) -> Setup {
    Setup {
        without: settings.without(),
        brokers: settings.number("brokers") as u16,
        topics: settings.number("topics").min(settings.number("partitions")) as u8,
        partitions: settings.number("partitions") as u8,
        one_topic_each: settings.choice("subscription") == "one",
        producers: settings.number("producers") as u16,
        acks: match settings.choice("acks") {
            "1" => Acks::One,
            "0" => Acks::Zero,
            _ => Acks::All,
        },
        min_isr: settings.number("min_isr") as u8,
        unclean: settings.choice("unclean") == "true",
        flushes: settings.choice("flush") == "each",
        idempotence: settings.choice("idempotence") == "true" || settings.choice("transactions") == "on",
        in_flight: settings.number("in_flight") as u8,
        ahead: settings.number("ahead") as u8,
        refused: settings.number("refused") as u32,
        transactions: settings.choice("transactions") == "on",
        read_committed: settings.choice("isolation") == "read_committed",
        from_latest: settings.choice("offset_reset") == "latest",
        commits: match settings.choice("offset_commit") {
            "before" => Commits::Before,
            "together" => Commits::Together,
            _ => Commits::After,
        },
        heartbeat_us: settings.number("heartbeat_us"),
        session_us: settings.number("session_us"),
        lag_us: settings.number("lag_us"),
        fetch_us: settings.number("fetch_us"),
        request_us: settings.number("request_us"),
        delivery_us: settings.number("delivery_us"),
        transaction_us: settings.number("transaction_us"),
        poll_interval_us: settings.number("poll_interval_us"),
        work_us: settings.number("work_us"),
    }
}
