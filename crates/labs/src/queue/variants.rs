//! The replicated log's variants, which differ in one setting or rule, and their client workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::impact::ImpactMeter;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, MAX_DURATION_US, ParsedCommand,
    Setting, Settings, disabled_rules_setting, engine, engine_settings, preset,
};
use faultscope_framework::lab::{
    Assumptions, ClusterSpec, CommandConstraint, Correctness, SettingConstraint, Variant, VariantInfo,
};
use faultscope_protocol::queue::{
    Acks, BROKER, CONSUMER, CONTROLLER, Command, CommitMode, MAX_POLL_RECORDS, Message, PRODUCER, Params,
    Queue, Rule, TOPICS,
};
use faultscope_sim::{FaultKind, ParseCommandError, Property, Status, TypedFactory};

use super::diagram_history::QueueHistory;
use super::strings::{self, argument, command, command_name, setting, variant};
use super::{Node, World, diagram, node_appearance, properties, state, work_queue};

struct QueueModel {
    setting_constraints: &'static [SettingConstraint],
}

/// Any number of brokers may crash, because acknowledged records are on disk.
const ANY_CRASHES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::ONE_CONTROLLER],
};

/// Only one broker at a time may lose its unflushed log tail.
const ONE_CRASH_AT_A_TIME: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 25,
    other: &[strings::ONE_TAIL_AT_A_TIME, strings::ONE_CONTROLLER],
};

const ACKS_ALL: SettingConstraint = SettingConstraint {
    description: strings::ALL_HAVE_IT,
    holds: |settings| settings.choice(setting::ACKS) == setting::Acks::All,
};
const MIN_ISR_TWO: SettingConstraint = SettingConstraint {
    description: strings::TWO_HAVE_IT,
    holds: |settings| settings.number(setting::MIN_ISR) >= 2,
};
const FLUSH_EACH: SettingConstraint = SettingConstraint {
    description: strings::EACH_IS_FLUSHED,
    holds: |settings| settings.choice(setting::FLUSH) == setting::Flush::Each,
};
const CLEAN_ELECTION: SettingConstraint = SettingConstraint {
    description: strings::CLEAN,
    holds: |settings| settings.choice(setting::UNCLEAN) == setting::Unclean::False,
};
/// Transactions imply idempotence, whatever the `idempotence` setting.
const IDEMPOTENT: SettingConstraint = SettingConstraint {
    description: strings::NUMBERED,
    holds: |settings| {
        settings.choice(setting::IDEMPOTENCE) == setting::Idempotence::True
            || settings.choice(setting::TRANSACTIONS) == setting::Transactions::On
    },
};
const FROM_EARLIEST: SettingConstraint = SettingConstraint {
    description: strings::FROM_THE_FIRST,
    holds: |settings| settings.choice(setting::OFFSET_RESET) == setting::OffsetReset::Earliest,
};
const COMMIT_AFTER_PROCESSING: SettingConstraint = SettingConstraint {
    description: strings::PROCESSED_FIRST,
    holds: |settings| settings.choice(setting::OFFSET_COMMIT) != setting::OffsetCommit::Before,
};
const READS_COMMITTED: SettingConstraint = SettingConstraint {
    description: strings::READS_COMMITTED,
    holds: |settings| {
        settings.choice(setting::ISOLATION) == setting::Isolation::ReadCommitted
            || settings.choice(setting::TRANSACTIONS) == setting::Transactions::Off
    },
};

const TIMELY_POLLS: SettingConstraint = SettingConstraint {
    description: strings::TIMELY_POLLS,
    holds: |settings| {
        let batch_us = MAX_POLL_RECORDS as u64 * settings.number(setting::WORK_US);
        settings.number(setting::POLL_INTERVAL_US)
            > settings.number(setting::FETCH_US)
                + batch_us
                + settings.round_trip_us()
                + settings.range(setting::THINK_US).1
    },
};
const FREQUENT_HEARTBEATS: SettingConstraint = SettingConstraint {
    description: strings::FREQUENT_HEARTBEATS,
    holds: |settings| {
        settings.number(setting::SESSION_US)
            > settings.number(setting::HEARTBEAT_US) + settings.round_trip_us()
    },
};

/// The constraints under which replication alone protects unflushed records.
const REPLICATED_CONSTRAINTS: &[SettingConstraint] = &[
    ACKS_ALL,
    MIN_ISR_TWO,
    CLEAN_ELECTION,
    IDEMPOTENT,
    FROM_EARLIEST,
    COMMIT_AFTER_PROCESSING,
    TIMELY_POLLS,
    FREQUENT_HEARTBEATS,
];
/// The constraints without eligible leader replicas: every record is flushed, so a single in-sync replica is
/// safe.
const FLUSHED_CONSTRAINTS: &[SettingConstraint] = &[
    ACKS_ALL,
    FLUSH_EACH,
    CLEAN_ELECTION,
    IDEMPOTENT,
    FROM_EARLIEST,
    COMMIT_AFTER_PROCESSING,
    TIMELY_POLLS,
    FREQUENT_HEARTBEATS,
];
const TRANSACTIONAL_CONSTRAINTS: &[SettingConstraint] = &[
    ACKS_ALL,
    MIN_ISR_TWO,
    CLEAN_ELECTION,
    IDEMPOTENT,
    FROM_EARLIEST,
    COMMIT_AFTER_PROCESSING,
    READS_COMMITTED,
    TIMELY_POLLS,
    FREQUENT_HEARTBEATS,
];

/// Counterexample: with n3 and n4 partitioned away, n2 alone acknowledges a record and then loses it.
const SOLE_REPLICA_LOST: &str = "queue:min-isr-1;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000cut.n2_n1_c1.n3_n4;@500000do.c1.send.1.1;@512000crash.n2;@600000restart.n2;@700000heal";

/// Counterexample: n2 acknowledges a record and crashes before it is replicated.
const UNREPLICATED_ACK: &str = "queue:acks-1;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000cut.n2.n3_n4;@60000do.c1.send.1.1;@70000crash.n2;@100000heal";

/// Counterexample: the lagging n4 becomes leader while the others are down.
const LAGGING_LEADER: &str = "queue:unclean-election;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000cut.n4;@500000do.c1.send.1.1;@600000crash.n2;@600000crash.n3;@700000heal";

/// Counterexample: a lost acknowledgement makes c1 retry.
const SENT_TWICE: &str = "queue:no-idempotence;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000do.c1.send.1.1;@51000oneway.n2.c1;@90000heal";

/// Counterexample: the first record is lost and the second arrives.
const LOST_SEND: &str = "queue:fire-and-forget;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000cut.c1;@51000do.c1.send.1.1;@60000heal;@70000do.c1.send.2.1";

/// Counterexample: the consumer first polls after two records were produced.
const LATE_JOIN: &str = "queue:joins-late;r1;s1;sends=0;consumers=1;latency_us=2000-2000;\
    @50000do.c1.send.1.2;@150000do.c2.poll;@250000do.c1.send.3.1;@300000do.c2.poll;@400000do.c2.poll";

/// Counterexample: the response to a commit times out.
const COMMITTED_TWICE: &str = "queue:commit-then-abort;r1;s1;sends=0;consumers=0;latency_us=2000-2000;\
    @50000do.c1.send.1.1;@75000oneway.n1.c1;@700000heal";

const COMMITTED_KEPT: &str = "committed-kept";
const IN_ORDER: &str = "in-order";
const NO_DUPLICATE: &str = "no-duplicate";
const NO_GAP: &str = "no-gap";
const NONE_SKIPPED: &str = "none-skipped";
const GROUP_ADVANCES: &str = "group-advances";
const ONE_OWNER: &str = "one-owner";
const ATOMIC: &str = "atomic";
const NO_HANGING: &str = "no-hanging-transaction";
const ABORTED_UNREAD: &str = "aborted-unread";

const fn naive(
    info: &'static VariantInfo,
    preset: &'static [(&'static str, &'static str)],
) -> VariantRow<QueueModel> {
    VariantRow { info, preset, model: QueueModel { setting_constraints: &[] } }
}

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &VariantRow {
        info: &variant::ELIGIBLE_LEADER_REPLICAS.correct(
            ONE_CRASH_AT_A_TIME,
            &[COMMITTED_KEPT, IN_ORDER, NO_DUPLICATE, NO_GAP, ONE_OWNER, NONE_SKIPPED, GROUP_ADVANCES],
        ),
        preset: &[],
        model: QueueModel { setting_constraints: REPLICATED_CONSTRAINTS },
    },
    &VariantRow {
        info: &variant::ACKS_ALL.correct(
            ANY_CRASHES,
            &[COMMITTED_KEPT, IN_ORDER, NO_DUPLICATE, NO_GAP, ONE_OWNER, NONE_SKIPPED, GROUP_ADVANCES],
        ),
        preset: &[(setting::FLUSH.key, setting::Flush::Each.id()), (DISABLED_RULES_KEY, "eligible-leader")],
        model: QueueModel { setting_constraints: FLUSHED_CONSTRAINTS },
    },
    &VariantRow {
        info: &variant::TRANSACTIONAL.correct(
            ONE_CRASH_AT_A_TIME,
            &[
                COMMITTED_KEPT,
                IN_ORDER,
                NO_DUPLICATE,
                ONE_OWNER,
                NONE_SKIPPED,
                GROUP_ADVANCES,
                ATOMIC,
                NO_HANGING,
                ABORTED_UNREAD,
            ],
        ),
        preset: &[
            (setting::TRANSACTIONS.key, setting::Transactions::On.id()),
            (setting::ISOLATION.key, setting::Isolation::ReadCommitted.id()),
            (setting::TOPICS.key, "2"),
            (setting::PARTITIONS.key, "2"),
        ],
        model: QueueModel { setting_constraints: TRANSACTIONAL_CONSTRAINTS },
    },
    &naive(
        &variant::ACKS_1.naive(UNREPLICATED_ACK, ONE_CRASH_AT_A_TIME, &[COMMITTED_KEPT]),
        &[(setting::ACKS.key, setting::Acks::Value1.id())],
    ),
    &naive(
        &variant::MIN_ISR_1.naive(SOLE_REPLICA_LOST, ONE_CRASH_AT_A_TIME, &[COMMITTED_KEPT]),
        &[(setting::MIN_ISR.key, "1")],
    ),
    &naive(
        &variant::UNCLEAN_ELECTION.naive(LAGGING_LEADER, ONE_CRASH_AT_A_TIME, &[COMMITTED_KEPT]),
        &[(setting::UNCLEAN.key, setting::Unclean::True.id()), (DISABLED_RULES_KEY, "eligible-leader")],
    ),
    &naive(
        &variant::NO_IDEMPOTENCE.naive(SENT_TWICE, ONE_CRASH_AT_A_TIME, &[IN_ORDER, NO_DUPLICATE]),
        &[(setting::IDEMPOTENCE.key, setting::Idempotence::False.id())],
    ),
    &naive(
        &variant::FIRE_AND_FORGET.naive(LOST_SEND, ONE_CRASH_AT_A_TIME, &[NO_GAP]),
        &[
            (setting::ACKS.key, setting::Acks::Value0.id()),
            (setting::IDEMPOTENCE.key, setting::Idempotence::False.id()),
        ],
    ),
    &naive(
        &variant::JOINS_LATE.naive(LATE_JOIN, ONE_CRASH_AT_A_TIME, &[NONE_SKIPPED]),
        &[(setting::OFFSET_RESET.key, setting::OffsetReset::Latest.id())],
    ),
    &naive(
        &variant::READ_UNCOMMITTED.naive(
            "queue:read-uncommitted;r1;s1",
            ONE_CRASH_AT_A_TIME,
            &[ABORTED_UNREAD],
        ),
        &[
            (setting::TRANSACTIONS.key, setting::Transactions::On.id()),
            (setting::ISOLATION.key, setting::Isolation::ReadUncommitted.id()),
            (setting::TOPICS.key, "2"),
            (setting::PARTITIONS.key, "2"),
        ],
    ),
    &naive(
        &variant::COMMIT_THEN_ABORT.naive(COMMITTED_TWICE, ONE_CRASH_AT_A_TIME, &[NO_DUPLICATE]),
        &[
            (setting::TRANSACTIONS.key, setting::Transactions::On.id()),
            (setting::ISOLATION.key, setting::Isolation::ReadCommitted.id()),
            (setting::TOPICS.key, "2"),
            (setting::PARTITIONS.key, "2"),
            (DISABLED_RULES_KEY, "commit-is-retried"),
        ],
    ),
    &work_queue::WORK_QUEUE,
    &work_queue::CONFIRMS,
    &work_queue::AUTO_ACK,
    &work_queue::PERSISTENT_ONLY,
];

// Commands and workload

const MAX_VALUE: u64 = 999_999;
const MAX_COUNT: u64 = 50;

const ARGUMENTS: &[Argument] = &[
    argument::VALUE.argument(ArgumentKind::Number { min: 0, max: MAX_VALUE, default: 1 }),
    argument::COUNT.argument(ArgumentKind::Number { min: 1, max: MAX_COUNT, default: 1 }),
];

const COMMANDS: &[CommandSchema] = &[
    command::SEND.targeting(CommandTarget::ClientRole(PRODUCER), ARGUMENTS),
    command::ABORT.targeting(CommandTarget::ClientRole(PRODUCER), ARGUMENTS),
    command::POLL.targeting(CommandTarget::ClientRole(CONSUMER), &[]),
    command::SEEK.targeting(
        CommandTarget::ClientRole(CONSUMER),
        &[argument::OFFSET.argument(ArgumentKind::Number { min: 0, max: MAX_VALUE, default: 0 })],
    ),
];

fn parse_command(args: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, args)?;
    Ok(match parsed.name {
        command_name::SEND => {
            Command::Send { value: parsed.number(0) as u32, count: parsed.number(1) as u32 }
        }
        command_name::ABORT => {
            Command::Abort { value: parsed.number(0) as u32, count: parsed.number(1) as u32 }
        }
        command_name::POLL => Command::Poll,
        _ => Command::Seek { offset: parsed.number(0) },
    })
}

/// The number of records per workload command. It exceeds one so that several records can be in flight.
const RECORDS_PER_SEND: u32 = 2;

/// Generates the workload: producers send and consumers poll. Every fourth transaction is aborted.
fn next_command(params: &Params, client: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    let value = (number % (MAX_VALUE / 4)) as u32 * RECORDS_PER_SEND + 1;
    match params.is_producer(client) {
        true if params.transactions && number % 4 == 3 => Command::Abort { value, count: RECORDS_PER_SEND },
        true => Command::Send { value, count: RECORDS_PER_SEND },
        false => Command::Poll,
    }
}

impl LabModel for QueueModel {
    type Machine = Queue;
    type History = QueueHistory;

    const FORMATTERS: Formatters<Queue> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Queue> = state::state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::BROKERS.number(1..=5, 3),
            setting::PARTITIONS.number(1..=4, 1),
            setting::TOPICS.number(1..=TOPICS.len() as u64, 1).at_most(setting::PARTITIONS),
            setting::PRODUCERS.number(0..=3, 1),
            setting::CONSUMERS.number(0..=4, 1),
            setting::SUBSCRIPTION.choice(),
            setting::SENDS.number(0..=1_000_000, 1_000_000),
            setting::ACKS.choice(),
            setting::MIN_ISR.number(1..=5, 2).at_most(setting::BROKERS),
            setting::UNCLEAN.choice(),
            setting::FLUSH.choice(),
            setting::FLUSH_US.micros(10_000).within(0..=MAX_DURATION_US),
            setting::IDEMPOTENCE.choice(),
            setting::IN_FLIGHT.number(1..=5, u64::from(defaults.in_flight)),
            setting::AHEAD.number(0..=5, u64::from(defaults.prepared_requests)),
            setting::REFUSED.number(0..=MAX_VALUE, 0),
            setting::TRANSACTIONS.choice(),
            setting::ISOLATION.choice(),
            setting::OFFSET_RESET.choice(),
            setting::OFFSET_COMMIT.choice(),
            setting::WORK_US.micros(defaults.work_us).within(0..=MAX_DURATION_US),
            setting::HEARTBEAT_US.micros(defaults.heartbeat_us),
            setting::SESSION_US.micros(defaults.session_us),
            setting::LAG_US.micros(defaults.lag_us),
            setting::FETCH_US.micros(defaults.fetch_us),
            setting::REQUEST_US.micros(defaults.request_us),
            setting::DELIVERY_US.micros(defaults.delivery_us),
            setting::TRANSACTION_US.micros(defaults.transaction_us),
            setting::POLL_INTERVAL_US.micros(defaults.poll_interval_us),
            setting::THINK_US.range((30_000, 50_000)),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 3_000), (500, 1_500)));
        // Connections deliver in order.
        preset(settings, &[(engine::FIFO.key, engine::Fifo::Kept.id())])
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Queue> {
        let params = params(settings);
        let producers = params.producers;
        let clients = producers + settings.number(setting::CONSUMERS) as u16;
        let roles = [(1, CONTROLLER), (params.brokers, BROKER)];
        let machine = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..15_000,
                setting::THINK_US,
                settings.number(setting::SENDS),
                next_command,
            )),
            parse_command,
        };
        let mut cluster = ClusterSpec::new(&roles, clients, machine);
        for node in cluster.nodes.iter_mut().filter(|node| node.id.is_client()) {
            node.role = if node.id.number() <= producers { PRODUCER } else { CONSUMER };
        }
        ClusterSpec { writeback_delay_us: settings.number(setting::FLUSH_US), ..cluster }
    }

    /// Allows time for sessions to expire, leaders to be elected and clients to retry.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let timeouts = [
            setting::SESSION_US,
            setting::LAG_US,
            setting::DELIVERY_US,
            setting::TRANSACTION_US,
            setting::POLL_INTERVAL_US,
        ];
        let longest_us = timeouts.into_iter().map(|key| settings.number(key)).max().unwrap_or(0);
        longest_us.saturating_mul(4).max(faultscope_framework::lab::MIN_SETTLE_TIME_US)
    }

    /// Allows a restarted broker to register, fetch the records it lost and rejoin the ISR, and the others to flush
    /// them. KIP-966 tolerates only `min.insync.replicas` − 1 unclean shutdowns before that.
    fn recovery_time_us(&self, correctness: Correctness, settings: &Settings) -> u64 {
        match correctness {
            Correctness::Correct => 4 * settings.round_trip_us() + settings.number(setting::FLUSH_US),
            Correctness::Naive { .. } => 0,
        }
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        self.setting_constraints
    }

    fn stall_reason(&self, world: World<'_>, settings: &Settings) -> Option<StallReason> {
        state::stall_reason(world, settings.number(setting::MIN_ISR))
    }

    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        Some(Box::new(super::impact::QueueImpactMeter::default()))
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        &[CommandConstraint {
            command: command_name::SEEK,
            description: strings::SEEKS_TO_START,
            holds: |_, uses| uses.iter().all(|offset| offset.parse() == Ok(0_u64)),
        }]
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        let name = match node.role() {
            CONTROLLER => strings::CONTROLLER,
            BROKER => strings::BROKER,
            PRODUCER => strings::PRODUCER,
            _ => strings::CONSUMER,
        };
        name.get(lang).to_owned()
    }

    fn draw(&self, world: World<'_>, history: &QueueHistory, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn message_style(
        &self,
        _: World<'_>,
        _: (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        diagram::message_style(message, lang)
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let running = |role| world.clients().find(|node| node.role() == role && node.status == Status::Up);
        let (producer, consumer) =
            (running(PRODUCER).map(|node| node.id), running(CONSUMER).map(|node| node.id));
        let partitions = world.params().into_iter().flat_map(Params::all_partitions);
        let leaders: Vec<_> =
            partitions.filter_map(|partition| state::leader_replica(world, partition)).collect();
        let newest =
            leaders.iter().filter_map(|it| it.log.iter_from(0).rfind(|(_, record)| record.is_data()));
        let value = newest.map(|(_, record)| u64::from(record.value)).max().unwrap_or(0) % MAX_VALUE + 1;
        vec![
            Control::command(strings::SEND_RECORD, &world, producer, &format!("send.{value}.1")),
            // Without a workload, consumers poll only on command.
            match settings.number(setting::SENDS) {
                0 => Control::command(strings::POLL, &world, consumer, command_name::POLL),
                _ => Control::crash(strings::CRASH_CONSUMER, &world, consumer),
            },
            Control::crash(strings::CRASH_LEADER, &world, leaders.first().and_then(|replica| replica.leader)),
            Control::heal(&world),
        ]
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(world, node, lang)
    }

    /// Returns the highest leader epoch.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let partitions = state::controller(world).map(|controller| &controller.partitions);
        partitions.into_iter().flatten().map(|partition| u64::from(partition.epoch)).max().unwrap_or(0)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        format!("E{epoch}")
    }
}

fn params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        brokers: settings.number(setting::BROKERS) as u16,
        topics: settings.number(setting::TOPICS).min(settings.number(setting::PARTITIONS)) as u8,
        partitions: settings.number(setting::PARTITIONS) as u8,
        one_topic_each: settings.choice(setting::SUBSCRIPTION) == setting::Subscription::One,
        producers: settings.number(setting::PRODUCERS) as u16,
        acks: match settings.choice(setting::ACKS) {
            setting::Acks::Value1 => Acks::One,
            setting::Acks::Value0 => Acks::Zero,
            _ => Acks::All,
        },
        min_isr: settings.number(setting::MIN_ISR) as u8,
        unclean: settings.choice(setting::UNCLEAN) == setting::Unclean::True,
        flushes: settings.choice(setting::FLUSH) == setting::Flush::Each,
        idempotence: settings.choice(setting::IDEMPOTENCE) == setting::Idempotence::True
            || settings.choice(setting::TRANSACTIONS) == setting::Transactions::On,
        in_flight: settings.number(setting::IN_FLIGHT) as u8,
        prepared_requests: settings.number(setting::AHEAD) as u8,
        rejected_value: settings.number(setting::REFUSED) as u32,
        transactions: settings.choice(setting::TRANSACTIONS) == setting::Transactions::On,
        read_committed: settings.choice(setting::ISOLATION) == setting::Isolation::ReadCommitted,
        from_latest: settings.choice(setting::OFFSET_RESET) == setting::OffsetReset::Latest,
        commits: match settings.choice(setting::OFFSET_COMMIT) {
            setting::OffsetCommit::Before => CommitMode::Before,
            setting::OffsetCommit::Together => CommitMode::Together,
            _ => CommitMode::After,
        },
        heartbeat_us: settings.number(setting::HEARTBEAT_US),
        session_us: settings.number(setting::SESSION_US),
        lag_us: settings.number(setting::LAG_US),
        fetch_us: settings.number(setting::FETCH_US),
        request_us: settings.number(setting::REQUEST_US),
        delivery_us: settings.number(setting::DELIVERY_US),
        transaction_us: settings.number(setting::TRANSACTION_US),
        poll_interval_us: settings.number(setting::POLL_INTERVAL_US),
        work_us: settings.number(setting::WORK_US),
    }
}
