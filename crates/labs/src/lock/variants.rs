//! The variants of the lock: one machine, other givers of the lock, or a rule left out; and the load that keeps a run
//! lively.

use std::sync::Arc;

use faultscope_protocol::lock::{
    Command, Fsync, Lock, MUTEX, PARENT, RESOURCE, Rule, SERVICE, SERVICE_DEMANDS, STORE, Setup,
    Variant as Giver,
};
use faultscope_protocol::{Door, NodeId, coordination};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, command, setting, variant};
use super::{looks, properties, state};
use crate::answered::Cause;
use crate::lab::{About, Assumptions, Blueprint, Variant};
use crate::look::{Look, Stage};
use crate::schema::{
    CommandSchema, Given, Setting, SettingValue, SettingWords, Settings, Taker, engine_settings, preset,
    without,
};
use crate::words::Lang;

/// A variant of the lab.
pub(super) struct LockVariant {
    about: &'static About,
    giver: Giver,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

/// Every fault that leaves disks and clocks alone.
const FAULTS: [FaultKind; 11] = [
    FaultKind::Crash,
    FaultKind::CrashClient,
    FaultKind::Pause,
    FaultKind::Cut,
    FaultKind::CutOneWay,
    FaultKind::Loss,
    FaultKind::Duplication,
    FaultKind::Latency,
    FaultKind::SlowDisk,
    FaultKind::Reordering,
    FaultKind::SlowProcessor,
];

/// What tutorials take for granted, and what this lab's faults do all the same.
const ASSUMES: Assumptions =
    Assumptions { faults: &FAULTS, most_down_percent: 100, words: &[words::DISKS_KEEP, words::STORE_CLOCK] };

const FENCED_ASSUMES: Assumptions = Assumptions {
    words: &[words::NO_FAILOVER, words::CLOCK_FOR_GRANTS, words::READS_CARRY_TOKEN],
    ..ASSUMES
};

const REDLOCK_ASSUMES: Assumptions = Assumptions {
    faults: &FAULTS,
    most_down_percent: 50,
    words: &[words::CLOCKS_ALIKE, words::MASTERS_REMEMBER],
};

/// The service bears every fault; what it promises rests on no clock.
const SERVICE_ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 50,
    words: &[words::DISKS_KEEP, words::MAJORITY_TALKS],
};

/// c1 crashes with the lock, and comes back without it.
pub(super) const HELD_FOR_EVER: &str = "lock:setnx;r1;s1;@18000crash.c1;@50000restart.c1";

/// The same with a znode.
pub(super) const ZNODE_FOR_EVER: &str = "lock:znode-persistent;r1;s1;increments=0;work_us=500000;\
    @800000do.c1.increment;@1000000crash.c1;@1050000restart.c1;@1100000do.c2.increment";

/// c1 freezes between its read and its write, and c2 adds one meanwhile.
const REDLOCK_FROZEN: &str = "lock:redlock;r1;s1;increments=0;clients=2;latency_us=2000-2000;\
    work_us=100000;ttl_us=1000000;@10000do.c1.increment;@60000pause.c1;@1100000do.c2.increment;@1500000resume.c1";

/// The same on one store.
const TTL_FROZEN: &str = "lock:ttl;r1;s1;increments=0;clients=2;latency_us=2000-2000;\
    work_us=100000;ttl_us=1000000;@10000do.c1.increment;@60000pause.c1;@1100000do.c2.increment;@1500000resume.c1";

/// No answer comes through, so clients give back what they no longer hold, and with it the lock of another.
const DELETED_BY_OTHERS: &str = "lock:ttl-plain-del;r1;s41;@400000oneway.n1_n2.c1_c2_c3";

const EXCLUSIVE: &str = "service-exclusive";
const COUNTER: &str = "no-lost-increment";
const STALE: &str = "no-stale-write";
const TOKENS: &str = "tokens-rise";
const GRANTED: &str = "lock-granted";

pub(super) static ZNODE: LockVariant = LockVariant {
    giver: Giver::Znode,
    preset: "",
    about: &variant::ZNODE.right(SERVICE_ASSUMES, &[EXCLUSIVE, COUNTER, STALE, TOKENS, "fifo", GRANTED]),
};

pub(super) static TTL: LockVariant = LockVariant {
    giver: Giver::Store,
    preset: "without=fence",
    about: &variant::TTL.naive(TTL_FROZEN, ASSUMES, &[COUNTER, STALE]),
};

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &LockVariant {
        giver: Giver::Store,
        preset: "",
        about: &variant::TTL_FENCED.right(FENCED_ASSUMES, &[EXCLUSIVE, COUNTER, STALE, TOKENS, GRANTED]),
    },
    &ZNODE,
    &LockVariant {
        giver: Giver::Chubby,
        preset: "",
        about: &variant::CHUBBY.right(SERVICE_ASSUMES, &[EXCLUSIVE, COUNTER, STALE, TOKENS, GRANTED]),
    },
    &TTL,
    &LockVariant {
        giver: Giver::Store,
        preset: "without=release+fence",
        about: &variant::TTL_PLAIN_DEL.naive(DELETED_BY_OTHERS, ASSUMES, &[EXCLUSIVE, COUNTER, STALE]),
    },
    &LockVariant {
        giver: Giver::Redlock,
        preset: "fsync=everysec",
        about: &variant::REDLOCK.naive(REDLOCK_FROZEN, REDLOCK_ASSUMES, &[COUNTER, STALE]),
    },
    &LockVariant {
        giver: Giver::ZnodePersistent,
        preset: "",
        about: &variant::ZNODE_PERSISTENT.naive(ZNODE_FOR_EVER, SERVICE_ASSUMES, &[GRANTED, EXCLUSIVE]),
    },
    &LockVariant {
        giver: Giver::Store,
        preset: "without=release+expiry+fence",
        about: &variant::SETNX.naive(HELD_FOR_EVER, ASSUMES, &[GRANTED]),
    },
    &LockVariant {
        giver: Giver::SetExFirst,
        preset: "",
        about: &variant::SETEX_FIRST.naive("lock:setex-first;r1;s0", ASSUMES, &[EXCLUSIVE, COUNTER]),
    },
    &LockVariant {
        giver: Giver::LocalMutex,
        preset: "",
        about: &variant::LOCAL_MUTEX.naive("lock:local-mutex;r1;s0", ASSUMES, &[EXCLUSIVE, COUNTER]),
    },
    &LockVariant {
        giver: Giver::None,
        preset: "",
        about: &variant::NONE.naive("lock:none;r1;s0", ASSUMES, &[COUNTER]),
    },
];

// ---------------------------------------------------------------------------------------------------------------
// Commands and load

const INCREMENT: CommandSchema = command::INCREMENT.taken_by(Taker::Client, &[]);
const PROMOTE: CommandSchema = command::PROMOTE.taken_by(Taker::Role(STORE), &[]);
const RELEASE: CommandSchema = command::RELEASE.taken_by(Taker::Client, &[]);

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    Ok(match Given::read(&[INCREMENT, PROMOTE, RELEASE], words)?.name {
        "increment" => Command::Increment,
        "promote" => Command::Promote,
        _ => Command::Release,
    })
}

fn next_command(_: &Setup, _: NodeId, _: u64, _: &mut dyn Door) -> Command {
    Command::Increment
}

impl Variant for LockVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        // A Chubby cell needs several rounds for each grant; it stands in one place.
        let latency_us = if self.giver == Giver::Chubby { (1_000, 2_000) } else { (2_000, 4_000) };
        let mut settings = own_settings(self.giver);
        settings.push(without(if self.giver.uses_service() { SERVICE_DEMANDS } else { Rule::DEMANDS }));
        settings.extend(engine_settings(latency_us, (500, 1_500)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        match self.giver {
            Giver::ZnodePersistent => &[INCREMENT, RELEASE],
            _ if self.has_replicas() => &[INCREMENT, PROMOTE],
            _ => &[INCREMENT],
        }
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let setup = self.setup(settings);
        let servers = if self.giver.uses_service() { setup.service.count } else { 0 };
        let roles = [(1, RESOURCE), (setup.stores, STORE), (setup.machines, MUTEX), (servers, SERVICE)];
        let machine = TypedFactory::<Lock> {
            setup: Arc::new(setup),
            load: Some(settings.load(2_000..12_000, settings.number("increments"), next_command)),
            command: read_command,
        };
        Blueprint { lazy_us: LAZY_US, ..Blueprint::of(&roles, settings.number("clients") as u16, machine) }
    }

    /// What was begun before the world was healed may be overdue, and needs as long again.
    fn settles_us(&self, settings: &Settings) -> u64 {
        properties::patience_us(settings).saturating_mul(2).max(crate::lab::QUIET_US)
    }

    fn unanswered(&self, world: &World, _: &Settings) -> Option<Cause> {
        state::unanswered(world)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.giver, settings)
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::state(node)
    }

    crate::lab::say_by_words!();

    fn look(&self, _: &World, node: &Node, lang: Lang) -> Look {
        looks::look(node, lang)
    }

    fn draw_beside(&self, world: &World, stage: &mut Stage<'_>) {
        looks::bars(world, stage);
    }

    /// Clients talk to the resource and to the lock service; a machine's mutex to those on it.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        let Some(setup) = world.servers().next().and_then(|node| node.setup::<Setup>()) else {
            return Vec::new();
        };
        let service = |client: NodeId| -> Vec<NodeId> {
            match self.giver {
                Giver::LocalMutex => vec![setup.machine_of(client)],
                giver if giver.uses_service() => setup.service.ensemble().collect(),
                _ => setup.stores().collect(),
            }
        };
        let clients: Vec<NodeId> = world.clients().map(|node| node.id).collect();
        let of_clients = clients.into_iter().flat_map(|client| {
            std::iter::once(setup.resource()).chain(service(client)).map(move |server| (client, server))
        });
        of_clients.collect()
    }

    /// Who holds the lock by what the service says.
    fn era(&self, world: &World) -> u64 {
        state::holders(world).first().map_or(0, |&client| looks::era_of(client))
    }

    fn era_words(&self, era: u64) -> String {
        format!("c{era}")
    }
}

/// Redis without `appendfsync always` writes to the disk every second.
const LAZY_US: u64 = 1_000_000;

impl LockVariant {
    const fn has_replicas(&self) -> bool {
        matches!(self.giver, Giver::Store | Giver::SetExFirst)
    }

    fn setup(&self, settings: &Settings) -> Setup {
        let number = |key: &str| match settings.get(key) {
            Some(SettingValue::Number(number)) => Some(number),
            _ => None,
        };
        let word = |key: &str| match settings.get(key) {
            Some(SettingValue::Choice(_, word)) => Some(word),
            _ => None,
        };
        let defaults = Setup::default();
        let stores = number("masters").or(number("replicas").map(|replicas| replicas + 1));
        // Where there is no lock the store stands by all the same, unasked: the picture is the other variants'.
        let stores = stores.unwrap_or(u64::from(self.giver == Giver::None));
        Setup {
            variant: self.giver,
            without: settings.without(),
            stores: stores as u16,
            machines: number("machines").unwrap_or(0) as u16,
            ttl_us: number("ttl_us").unwrap_or(defaults.ttl_us),
            drift_ppm: number("drift_ppm").unwrap_or(defaults.drift_ppm),
            node_timeout_us: number("node_timeout_us").unwrap_or(defaults.node_timeout_us),
            retry_us: settings.number("retry_us"),
            backoff_us: settings.range("backoff_us"),
            work_us: settings.number("work_us"),
            fences_reads: word("fencing") != Some("writes"),
            fsync: if word("fsync") == Some("everysec") { Fsync::EverySecond } else { Fsync::Always },
            watches_all: word("watches") == Some("all"),
            grace_us: number("grace_us").unwrap_or(defaults.grace_us),
            lock_delay_us: number("lock_delay_us").unwrap_or(defaults.lock_delay_us),
            service: Arc::new(coordination::Setup {
                without: settings.without().behind(Rule::DEMANDS),
                first: 2,
                count: number("servers").unwrap_or(0) as u16,
                roots: &[PARENT],
                session_timeout_us: number("session_timeout_us").unwrap_or(0),
                session_least_us: number("session_least_us").unwrap_or(0),
                session_tick_us: number("session_tick_us").unwrap_or(0),
                ping_us: number("ping_us").unwrap_or(0),
                retry_us: settings.number("retry_us"),
                ..coordination::Setup::default()
            }),
        }
    }
}

/// The longest duration that a setting takes, in microseconds.
const MINUTE_US: u64 = 60_000_000;

fn own_settings(giver: Giver) -> Vec<Setting> {
    let defaults = Setup::default();
    let mut settings = vec![
        setting::CLIENTS.number(1..=10, 3),
        setting::INCREMENTS.number(0..=1_000_000, 1_000),
        setting::WORK_US.micros(defaults.work_us).within(0..=MINUTE_US),
    ];
    settings.extend(service_settings(giver, &defaults));
    settings.extend([
        setting::RETRY_US.micros(defaults.retry_us).within(1_000..=MINUTE_US),
        setting::BACKOFF_US.range(defaults.backoff_us).within(1_000..=MINUTE_US),
        setting::THINK_US.range((1_000, 10_000)).within(0..=MINUTE_US),
    ]);
    settings
}

/// What the lock service of a variant has to set.
fn service_settings(giver: Giver, defaults: &Setup) -> Vec<Setting> {
    let micros = |words: SettingWords, default| words.micros(default).within(1_000..=MINUTE_US);
    let ttl = micros(setting::TTL_US, defaults.ttl_us);
    let replicas = setting::REPLICAS.number(0..=4, 0);
    let fsync = setting::FSYNC.choice();
    let sessions = |servers| {
        let defaults = coordination::Setup::default();
        vec![
            setting::SERVERS.number(1..=7, servers),
            micros(setting::SESSION_TIMEOUT_US, defaults.session_timeout_us).within(10_000..=MINUTE_US),
            micros(setting::PING_US, defaults.ping_us),
        ]
    };
    let with = |mut settings: Vec<Setting>, more: &[Setting]| {
        settings.extend_from_slice(more);
        settings
    };
    match giver {
        Giver::None => Vec::new(),
        Giver::LocalMutex => vec![setting::MACHINES.number(1..=5, 2)],
        Giver::SetExFirst => vec![ttl, replicas, fsync],
        Giver::Store => vec![ttl, replicas, fsync, setting::FENCING.choice()],
        Giver::ZnodePersistent => sessions(3),
        Giver::Znode => {
            let least = setting::SESSION_LEAST_US.micros(0).within(0..=MINUTE_US);
            let tick = setting::SESSION_TICK_US.micros(0).within(0..=MINUTE_US);
            with(sessions(3), &[least, tick, setting::WATCHES.choice()])
        }
        Giver::Chubby => {
            let grace = micros(setting::GRACE_US, defaults.grace_us);
            with(
                sessions(5),
                &[grace, setting::LOCK_DELAY_US.micros(defaults.lock_delay_us).within(0..=MINUTE_US)],
            )
        }
        Giver::Redlock => {
            let masters = setting::MASTERS.number(1..=9, 5);
            let timeout = micros(setting::NODE_TIMEOUT_US, defaults.node_timeout_us);
            let drift = setting::DRIFT_PPM.ppm(0..=500_000, defaults.drift_ppm);
            vec![masters, ttl, timeout, drift, fsync]
        }
    }
}
