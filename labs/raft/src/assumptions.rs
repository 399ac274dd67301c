//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;
use faultscope_protocol::raft::{Raft, Role};

use super::Node;
use super::model::RaftModel;
use super::strings::{self, command_name, property, setting};

/// The properties that need a stable leader.
const LIVENESS: &[PropertyId] = &[property::LEADER_ELECTED, ANSWERED];

/// Raft is safe under every fault of the crash-recovery model.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::NO_FALSE_MESSAGES],
};

/// The timing requirements (5.2, 5.6), needed for stable leadership but not for safety.
const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::TIMING,
        needed_for: LIVENESS,
        needed_only_if: None,
        holds: |settings| settings.read(setting::ELECTION_TIMEOUT_US).0 > settings.round_trip_us(),
    },
    SettingConstraint {
        description: strings::RANDOM_TIMEOUTS,
        needed_for: LIVENESS,
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::SERVERS) == 1
                || settings.read(setting::ELECTION_TIMEOUT_US).1
                    - settings.read(setting::ELECTION_TIMEOUT_US).0
                    > settings.read(engine::LATENCY_US).1 + settings.read(engine::DISK_US).1
        },
    },
    SettingConstraint {
        description: strings::FREQUENT_HEARTBEATS,
        needed_for: LIVENESS,
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::ELECTION_TIMEOUT_US).0
                > settings.read(setting::HEARTBEAT_US) + settings.read(engine::LATENCY_US).1
        },
    },
];

/// Raft's assumptions plus bounded clock drift, which leases rely on.
pub(super) const LEASE_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLOCKS,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::NO_FALSE_MESSAGES, strings::CLOCKS_DRIFT_LITTLE],
};

/// The size below which random faults do not shrink a cluster, so that it still tolerates a failure.
const MIN_RANDOM_MEMBERS: u32 = 3;

impl LabAssumptions for RaftModel {
    /// Allows ten election timeouts, because more than nine consecutive split votes are unlikely, or time for a
    /// client to try every server twice.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let retries_us = settings
            .read(setting::CLIENT_RETRY_US)
            .saturating_mul(2 * u64::from(settings.read(setting::SERVERS)));
        settings.read(setting::ELECTION_TIMEOUT_US).1.saturating_mul(10).max(retries_us)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        SETTING_CONSTRAINTS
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
        let servers = (1..=settings.read(setting::SERVERS)).map(NodeId::server);
        servers.filter_map(change).map(LabFault::unrepaired).collect()
    }
}
