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
    CommandSchema, CommandTarget, DISABLED_RULES_KEY, MAX_DURATION_US, ParsedCommand, Setting, SettingKey,
    Settings, disabled_rules_setting, engine, engine_settings,
};
use faultscope_framework::lab::{
    Assumptions, ClusterSpec, CommandConstraint, Correctness, SettingConstraint, Variant,
};
use faultscope_protocol::coordination;
use faultscope_protocol::lock::{
    Command, Fsync, LOCK_ROOT, Lock, MUTEX, Message, Params, RESOURCE, Rule, SERVICE, STORE,
    SWITCHABLE_WITH_SERVICE, Variant as LockKind,
};
use faultscope_sim::{FaultKind, ParseCommandError, Property, TypedFactory};

use super::diagram_history::History;
use super::strings::{self, command, command_name, setting, variant};
use super::{Node, World, controls, diagram, node_appearance, properties, state};

pub(super) struct LockModel {
    protocol: LockKind,
}

/// All faults that preserve disk contents and clock accuracy.
const FAULTS: [FaultKind; 11] = [
    FaultKind::Crash,
    FaultKind::CrashClient,
    FaultKind::Pause,
    FaultKind::Partition,
    FaultKind::OneWayPartition,
    FaultKind::Loss,
    FaultKind::Duplication,
    FaultKind::Latency,
    FaultKind::SlowDisk,
    FaultKind::Reordering,
    FaultKind::SlowProcessor,
];

/// The assumptions that tutorials leave implicit, and the faults under which their locks are checked.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FAULTS,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::STORE_CLOCK],
};

const FENCED_ASSUMPTIONS: Assumptions =
    Assumptions { other: &[strings::NO_FAILOVER, strings::CLOCK_FOR_GRANTS], ..ASSUMPTIONS };

const REDLOCK_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FAULTS,
    max_down_percent: 50,
    other: &[strings::CLOCKS_ALIKE, strings::MASTERS_REMEMBER],
};

/// The coordination service tolerates every crash-recovery fault, as its guarantees do not depend on clocks.
const SERVICE_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 50,
    other: &[strings::DISKS_KEEP, strings::MAJORITY_TALKS],
};

const FENCED_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::GRANTS_ARE_FLUSHED,
        holds: |settings| settings.choice(setting::FSYNC) == setting::Fsync::Always,
    },
    SettingConstraint {
        description: strings::READS_CARRY_TOKEN,
        holds: |settings| settings.choice(setting::FENCING) != setting::Fencing::Writes,
    },
    SettingConstraint {
        description: strings::LONG_LEASE,
        holds: |settings| {
            settings.number(setting::TTL_US)
                > settings.number(setting::WORK_US) + 3 * settings.round_trip_us()
        },
    },
];

const FREQUENT_PINGS: SettingConstraint = SettingConstraint {
    description: strings::FREQUENT_PINGS,
    holds: |settings| {
        let minimum_us = settings.optional_number(setting::SESSION_LEAST_US).unwrap_or(0);
        settings.number(setting::SESSION_TIMEOUT_US).max(minimum_us)
            > settings.number(setting::PING_US) + 2 * settings.round_trip_us()
    },
};
const FAST_SERVICE: SettingConstraint = SettingConstraint {
    description: strings::FAST_SERVICE,
    holds: |settings| {
        let service = coordination::Params::default();
        service.election_timeout_us.0 > service.heartbeat_us + settings.round_trip_us()
    },
};
/// A release notifies all waiting clients at once, and the first to create the znode wins. With a constant
/// latency, ties always go to the same clients. The upper bound of a range is exclusive.
const VARYING_LATENCY: SettingConstraint = SettingConstraint {
    description: strings::VARYING_LATENCY,
    holds: |settings| {
        settings.number(setting::CLIENTS) == 1
            || settings.range(engine::LATENCY_US).0 + 1 < settings.range(engine::LATENCY_US).1
    },
};

/// c1 crashes while holding the lock and restarts unaware of it.
pub(super) const ORPHANED_KEY_RUN: &str = "lock:setnx;r1;s1;@18000crash.c1;@50000restart.c1";

/// c1 crashes while holding a persistent znode and restarts unaware of it.
pub(super) const ORPHANED_ZNODE_RUN: &str = "lock:znode-persistent;r1;s1;increments=0;work_us=500000;\
    @800000do.c1.increment;@1000000crash.c1;@1050000restart.c1;@1100000do.c2.increment";

/// c1 pauses between its read and its write while c2 increments.
const REDLOCK_PAUSE_RUN: &str = "lock:redlock;r1;s1;increments=0;clients=2;latency_us=2000-2000;\
    work_us=100000;ttl_us=1000000;@10000do.c1.increment;@60000pause.c1;@1100000do.c2.increment;@1500000resume.c1";

/// The same pause as [`REDLOCK_PAUSE_RUN`], with a single store.
const TTL_PAUSE_RUN: &str = "lock:ttl;r1;s1;increments=0;clients=2;latency_us=2000-2000;\
    work_us=100000;ttl_us=1000000;@10000do.c1.increment;@60000pause.c1;@1100000do.c2.increment;@1500000resume.c1";

/// All responses are lost, so clients release expired locks and thereby delete those of others.
const UNSAFE_DELETE_RUN: &str = "lock:ttl-plain-del;r1;s41;@400000oneway.n1_n2.c1_c2_c3";

const EXCLUSIVE: &str = "service-exclusive";
const COUNTER: &str = "no-lost-increment";
const STALE: &str = "no-stale-write";
const TOKENS: &str = "tokens-rise";
const GRANTED: &str = "lock-granted";

pub(super) static ZNODE: VariantRow<LockModel> = VariantRow {
    info: &variant::ZNODE.correct(SERVICE_ASSUMPTIONS, &[EXCLUSIVE, COUNTER, STALE, TOKENS, "fifo", GRANTED]),
    preset: &[],
    model: LockModel { protocol: LockKind::Znode },
};

pub(super) static TTL: VariantRow<LockModel> = VariantRow {
    info: &variant::TTL.naive(TTL_PAUSE_RUN, ASSUMPTIONS, &[COUNTER, STALE]),
    preset: &[(DISABLED_RULES_KEY, "fence")],
    model: LockModel { protocol: LockKind::Store },
};

/// All variants, the default first.
pub(super) static ALL: &[&dyn Variant] = &[
    &VariantRow {
        info: &variant::TTL_FENCED.correct(FENCED_ASSUMPTIONS, &[EXCLUSIVE, COUNTER, STALE, TOKENS, GRANTED]),
        preset: &[],
        model: LockModel { protocol: LockKind::Store },
    },
    &ZNODE,
    &VariantRow {
        info: &variant::CHUBBY.correct(SERVICE_ASSUMPTIONS, &[EXCLUSIVE, COUNTER, STALE, TOKENS, GRANTED]),
        preset: &[],
        model: LockModel { protocol: LockKind::Chubby },
    },
    &TTL,
    &VariantRow {
        info: &variant::TTL_PLAIN_DEL.naive(UNSAFE_DELETE_RUN, ASSUMPTIONS, &[EXCLUSIVE, COUNTER, STALE]),
        preset: &[(DISABLED_RULES_KEY, "release+fence")],
        model: LockModel { protocol: LockKind::Store },
    },
    &VariantRow {
        info: &variant::REDLOCK.naive(REDLOCK_PAUSE_RUN, REDLOCK_ASSUMPTIONS, &[COUNTER, STALE]),
        preset: &[(setting::FSYNC.key, setting::Fsync::Everysec.id())],
        model: LockModel { protocol: LockKind::Redlock },
    },
    &VariantRow {
        info: &variant::ZNODE_PERSISTENT.naive(
            ORPHANED_ZNODE_RUN,
            SERVICE_ASSUMPTIONS,
            &[GRANTED, EXCLUSIVE],
        ),
        preset: &[],
        model: LockModel { protocol: LockKind::ZnodePersistent },
    },
    &VariantRow {
        info: &variant::SETNX.naive(ORPHANED_KEY_RUN, ASSUMPTIONS, &[GRANTED]),
        preset: &[(DISABLED_RULES_KEY, "release+expiry+fence")],
        model: LockModel { protocol: LockKind::Store },
    },
    &VariantRow {
        info: &variant::SETEX_FIRST.naive("lock:setex-first;r1;s0", ASSUMPTIONS, &[EXCLUSIVE, COUNTER]),
        preset: &[],
        model: LockModel { protocol: LockKind::SetExFirst },
    },
    &VariantRow {
        info: &variant::LOCAL_MUTEX.naive("lock:local-mutex;r1;s0", ASSUMPTIONS, &[EXCLUSIVE, COUNTER]),
        preset: &[],
        model: LockModel { protocol: LockKind::LocalMutex },
    },
    &VariantRow {
        info: &variant::NONE.naive("lock:none;r1;s0", ASSUMPTIONS, &[COUNTER]),
        preset: &[],
        model: LockModel { protocol: LockKind::None },
    },
];

// Commands and workload

const INCREMENT: CommandSchema = command::INCREMENT.targeting(CommandTarget::Client, &[]);
const PROMOTE: CommandSchema = command::PROMOTE.targeting(CommandTarget::Role(STORE), &[]);
const RELEASE: CommandSchema = command::RELEASE.targeting(CommandTarget::Client, &[]);

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    Ok(match ParsedCommand::parse(&[INCREMENT, PROMOTE, RELEASE], tokens)?.name {
        command_name::INCREMENT => Command::Increment,
        command_name::PROMOTE => Command::Promote,
        _ => Command::Release,
    })
}

fn next_command(_: &Params, _: NodeId, _: u64, _: &mut dyn Environment) -> Command {
    Command::Increment
}

impl LabModel for LockModel {
    type Machine = Lock;
    type History = History;

    const FORMATTERS: Formatters<Lock> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Lock> = state::state;

    fn settings(&self) -> Vec<Setting> {
        // A Chubby grant takes several round trips, and a cell is at a single site.
        let latency_us = if self.protocol == LockKind::Chubby { (1_000, 2_000) } else { (2_000, 4_000) };
        let mut settings = protocol_settings(self.protocol);
        settings.push(disabled_rules_setting(if self.protocol.uses_service() {
            SWITCHABLE_WITH_SERVICE
        } else {
            Rule::SWITCHABLE
        }));
        settings.extend(engine_settings(latency_us, (500, 1_500)));
        settings
    }

    fn commands(&self) -> &'static [CommandSchema] {
        match self.protocol {
            LockKind::ZnodePersistent => &[INCREMENT, RELEASE],
            _ if self.has_replicas() => &[INCREMENT, PROMOTE],
            _ => &[INCREMENT],
        }
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Lock> {
        let params = self.params(settings);
        let servers = if self.protocol.uses_service() { params.service.count } else { 0 };
        let roles = [(1, RESOURCE), (params.stores, STORE), (params.machines, MUTEX), (servers, SERVICE)];
        let factory = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                2_000..12_000,
                setting::THINK_US,
                settings.number(setting::INCREMENTS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec {
            writeback_delay_us: LAZY_WRITE_US,
            ..ClusterSpec::new(&roles, settings.number(setting::CLIENTS) as u16, factory)
        }
    }

    /// Allows two grant timeouts, since a request made before healing may already be overdue.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        properties::grant_timeout_us(settings)
            .saturating_mul(2)
            .max(faultscope_framework::lab::MIN_SETTLE_TIME_US)
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        state::stall_reason(world)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        match (self.protocol, correctness) {
            (LockKind::Store, Correctness::Correct) => FENCED_CONSTRAINTS,
            (LockKind::Znode | LockKind::ZnodePersistent, _) => &[FREQUENT_PINGS, FAST_SERVICE],
            (LockKind::Chubby, _) => &[FREQUENT_PINGS, FAST_SERVICE, VARYING_LATENCY],
            _ => &[],
        }
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        if self.has_replicas() {
            &[CommandConstraint {
                command: command_name::PROMOTE,
                description: strings::NO_PROMOTION,
                holds: |settings, _| settings.number(setting::REPLICAS) == 0,
            }]
        } else {
            &[]
        }
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.protocol, settings)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        node_appearance::node_name(node, self.protocol, lang)
    }

    fn draw(&self, world: World<'_>, history: &History, diagram: &mut Diagram<'_>) {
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

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        controls::controls(self.protocol, world)
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(world, node, lang)
    }

    /// Returns the epoch of the service's current holder.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        state::holders(world).first().map_or(0, |&client| node_appearance::client_epoch(client))
    }

    fn epoch_label(&self, epoch: u64) -> String {
        format!("c{epoch}")
    }
}

/// Redis without `appendfsync always` writes to the disk every second.
const LAZY_WRITE_US: u64 = 1_000_000;

impl LockModel {
    const fn has_replicas(&self) -> bool {
        matches!(self.protocol, LockKind::Store | LockKind::SetExFirst)
    }

    fn params(&self, settings: &Settings) -> Params {
        let defaults = Params::default();
        let stores = settings
            .optional_number(setting::MASTERS)
            .or(settings.optional_number(setting::REPLICAS).map(|replicas| replicas + 1));
        // Keep an unused store in the no-lock variant so that its diagram matches the others.
        let stores = stores.unwrap_or(u64::from(self.protocol == LockKind::None));
        Params {
            variant: self.protocol,
            without: settings.disabled_rule_mask(),
            stores: stores as u16,
            machines: settings.optional_number(setting::MACHINES).unwrap_or(0) as u16,
            ttl_us: settings.optional_number(setting::TTL_US).unwrap_or(defaults.ttl_us),
            drift_ppm: settings.optional_number(setting::DRIFT_PPM).unwrap_or(defaults.drift_ppm),
            node_timeout_us: settings
                .optional_number(setting::NODE_TIMEOUT_US)
                .unwrap_or(defaults.node_timeout_us),
            retry_us: settings.number(setting::RETRY_US),
            backoff_us: settings.range(setting::BACKOFF_US),
            work_us: settings.number(setting::WORK_US),
            fences_reads: settings.optional_choice(setting::FENCING) != Some(setting::Fencing::Writes),
            fsync: if settings.optional_choice(setting::FSYNC) == Some(setting::Fsync::Everysec) {
                Fsync::EverySecond
            } else {
                Fsync::Always
            },
            watches_all: settings.optional_choice(setting::WATCHES) == Some(setting::Watches::All),
            grace_us: settings.optional_number(setting::GRACE_US).unwrap_or(defaults.grace_us),
            lock_delay_us: settings.optional_number(setting::LOCK_DELAY_US).unwrap_or(defaults.lock_delay_us),
            service: Arc::new(coordination::Params {
                without: settings.disabled_rule_mask().for_inner(Rule::SWITCHABLE),
                first: 2,
                count: settings.optional_number(setting::SERVERS).unwrap_or(0) as u16,
                roots: &[LOCK_ROOT],
                session_timeout_us: settings.optional_number(setting::SESSION_TIMEOUT_US).unwrap_or(0),
                min_session_timeout_us: settings.optional_number(setting::SESSION_LEAST_US).unwrap_or(0),
                session_tick_us: settings.optional_number(setting::SESSION_TICK_US).unwrap_or(0),
                ping_us: settings.optional_number(setting::PING_US).unwrap_or(0),
                retry_us: settings.number(setting::RETRY_US),
                ..coordination::Params::default()
            }),
        }
    }
}

fn protocol_settings(protocol: LockKind) -> Vec<Setting> {
    let defaults = Params::default();
    let mut settings = vec![
        setting::CLIENTS.number(1..=10, 3),
        setting::INCREMENTS.number(0..=1_000_000, 1_000),
        setting::WORK_US.micros(defaults.work_us).within(0..=MAX_DURATION_US),
    ];
    settings.extend(service_settings(protocol, &defaults));
    settings.extend([
        setting::RETRY_US.micros(defaults.retry_us),
        setting::BACKOFF_US.range(defaults.backoff_us),
        setting::THINK_US.range((1_000, 10_000)).within(0..=MAX_DURATION_US),
    ]);
    settings
}

/// Returns the settings specific to a lock implementation.
fn service_settings(protocol: LockKind, defaults: &Params) -> Vec<Setting> {
    let micros = |key: SettingKey<u64>, default| key.micros(default);
    let ttl = micros(setting::TTL_US, defaults.ttl_us);
    let replicas = setting::REPLICAS.number(0..=4, 0);
    let fsync = setting::FSYNC.choice();
    let sessions = |servers| {
        let defaults = coordination::Params::default();
        vec![
            setting::SERVERS.number(1..=7, servers),
            micros(setting::SESSION_TIMEOUT_US, defaults.session_timeout_us).within(10_000..=MAX_DURATION_US),
            micros(setting::PING_US, defaults.ping_us),
        ]
    };
    let with = |mut settings: Vec<Setting>, more: &[Setting]| {
        settings.extend_from_slice(more);
        settings
    };
    match protocol {
        LockKind::None => Vec::new(),
        LockKind::LocalMutex => vec![setting::MACHINES.number(1..=5, 2)],
        LockKind::SetExFirst => vec![ttl, replicas, fsync],
        LockKind::Store => vec![ttl, replicas, fsync, setting::FENCING.choice()],
        LockKind::ZnodePersistent => sessions(3),
        LockKind::Znode => {
            let min_timeout = setting::SESSION_LEAST_US.micros(0).within(0..=MAX_DURATION_US);
            let tick = setting::SESSION_TICK_US.micros(0).within(0..=MAX_DURATION_US);
            with(sessions(3), &[min_timeout, tick, setting::WATCHES.choice()])
        }
        LockKind::Chubby => {
            let grace = micros(setting::GRACE_US, defaults.grace_us);
            with(
                sessions(5),
                &[grace, setting::LOCK_DELAY_US.micros(defaults.lock_delay_us).within(0..=MAX_DURATION_US)],
            )
        }
        LockKind::Redlock => {
            let masters = setting::MASTERS.number(1..=9, 5);
            let timeout = micros(setting::NODE_TIMEOUT_US, defaults.node_timeout_us);
            let drift = setting::DRIFT_PPM.ppm(0..=500_000, defaults.drift_ppm);
            vec![masters, ttl, timeout, drift, fsync]
        }
    }
}
