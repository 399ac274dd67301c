//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, MAX_DURATION_US, ParsedCommand, Setting, SettingKey, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::coordination;
use faultscope_protocol::lock::{
    Command, Fsync, LOCK_ROOT, Lock, MUTEX, Params, RESOURCE, Rule, SERVICE, STORE, SWITCHABLE_WITH_SERVICE,
    Variant as LockKind,
};
use faultscope_sim::{ParseCommandError, Property, Status, TypedFactory};

use super::query::{has_forgotten_lock, holders};
use super::strings::{self, command, command_name, setting};
use super::{World, properties};

pub(super) struct LockModel {
    pub(super) protocol: LockKind,
}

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

    /// Explains a stall caused by a holder that is down, is paused, or forgot the lock in a crash.
    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        holders(world).into_iter().find_map(|id| {
            let text = match world.node(id)?.status {
                Status::Down => strings::CRASHED_WITH_THE_LOCK,
                Status::Paused => strings::FROZEN_WITH_THE_LOCK,
                _ if has_forgotten_lock(world.node(id)?) => strings::HOLDER_FORGOT,
                _ => return None,
            };
            Some(StallReason::new(text, &[("node", &id)]))
        })
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.protocol, settings)
    }
}

/// Redis without `appendfsync always` writes to the disk every second.
const LAZY_WRITE_US: u64 = 1_000_000;

impl LockModel {
    pub(super) const fn has_replicas(&self) -> bool {
        matches!(self.protocol, LockKind::Store | LockKind::SetExFirst)
    }

    pub(super) fn params(&self, settings: &Settings) -> Params {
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
