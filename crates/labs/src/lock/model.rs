//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting, engine_settings,
};
use faultscope_protocol::coordination;
use faultscope_protocol::lock::{
    Command, LOCK_ROOT, Lock, MUTEX, Params, RESOURCE, Rule, SERVICE, STORE, SWITCHABLE_WITH_SERVICE,
    Variant as LockKind,
};
use faultscope_sim::{ParseCommandError, Property, Status, TypedFactory};

use super::query::{has_forgotten_lock, holders};
use super::strings::{command, command_name, setting, stall};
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
                settings.read(setting::INCREMENTS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec {
            writeback_delay_us: LAZY_WRITE_US,
            ..ClusterSpec::new(&roles, settings.read(setting::CLIENTS), factory)
        }
    }

    /// Explains a stall caused by a holder that is down, is paused, or forgot the lock in a crash.
    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        holders(world).into_iter().find_map(|id| {
            Some(match world.node(id)?.status {
                Status::Down => stall::CrashedWithTheLock { node: &id }.reason(),
                Status::Paused => stall::FrozenWithTheLock { node: &id }.reason(),
                _ if has_forgotten_lock(world.node(id)?) => stall::HolderForgot { node: &id }.reason(),
                _ => return None,
            })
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
        let stores = settings
            .read_offered(setting::MASTERS)
            .or(settings.read_offered(setting::REPLICAS).map(|replicas| replicas + 1));
        // Keep an unused store in the no-lock variant so that its diagram matches the others.
        let stores = stores.unwrap_or(u16::from(self.protocol == LockKind::None));
        Params {
            variant: self.protocol,
            without: settings.disabled_rule_mask(),
            stores,
            machines: settings.read_offered(setting::MACHINES).unwrap_or(0),
            ttl_us: settings.read(setting::TTL_US),
            drift_ppm: settings.read(setting::DRIFT_PPM),
            node_timeout_us: settings.read(setting::NODE_TIMEOUT_US),
            retry_us: settings.read(setting::RETRY_US),
            backoff_us: settings.read(setting::BACKOFF_US),
            work_us: settings.read(setting::WORK_US),
            fences_reads: settings.read(setting::FENCES_READS),
            fsync: settings.read(setting::FSYNC),
            watches_all: settings.read(setting::WATCHES_ALL),
            grace_us: settings.read(setting::GRACE_US),
            lock_delay_us: settings.read(setting::LOCK_DELAY_US),
            service: Arc::new(coordination::Params {
                without: settings.disabled_rule_mask().for_inner(Rule::SWITCHABLE),
                first: 2,
                count: settings.read_offered(setting::SERVERS).unwrap_or(0),
                roots: &[LOCK_ROOT],
                session_timeout_us: settings.read(setting::SESSION_TIMEOUT_US),
                min_session_timeout_us: settings.read(setting::SESSION_LEAST_US),
                session_tick_us: settings.read(setting::SESSION_TICK_US),
                ping_us: settings.read(setting::PING_US),
                retry_us: settings.read(setting::RETRY_US),
                ..coordination::Params::default()
            }),
        }
    }
}

fn protocol_settings(protocol: LockKind) -> Vec<Setting> {
    let mut settings =
        vec![setting::CLIENTS.schema(), setting::INCREMENTS.schema(), setting::WORK_US.schema()];
    settings.extend(service_settings(protocol));
    settings.extend([setting::RETRY_US.schema(), setting::BACKOFF_US.schema(), setting::THINK_US.schema()]);
    settings
}

/// Returns the settings specific to a lock implementation.
fn service_settings(protocol: LockKind) -> Vec<Setting> {
    let (ttl, fsync) = (setting::TTL_US.schema(), setting::FSYNC.schema());
    let replicas = setting::REPLICAS.schema();
    let sessions = |more: &[Setting]| {
        let common =
            [setting::SERVERS.schema(), setting::SESSION_TIMEOUT_US.schema(), setting::PING_US.schema()];
        [&common, more].concat()
    };
    match protocol {
        LockKind::None => Vec::new(),
        LockKind::LocalMutex => vec![setting::MACHINES.schema()],
        LockKind::SetExFirst => vec![ttl, replicas, fsync],
        LockKind::Store => vec![ttl, replicas, fsync, setting::FENCES_READS.schema()],
        LockKind::ZnodePersistent => sessions(&[]),
        LockKind::Znode => sessions(&[
            setting::SESSION_LEAST_US.schema(),
            setting::SESSION_TICK_US.schema(),
            setting::WATCHES_ALL.schema(),
        ]),
        LockKind::Chubby => sessions(&[setting::GRACE_US.schema(), setting::LOCK_DELAY_US.schema()]),
        LockKind::Redlock => vec![
            setting::MASTERS.schema(),
            ttl,
            setting::NODE_TIMEOUT_US.schema(),
            setting::DRIFT_PPM.schema(),
            fsync,
        ],
    }
}
