//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::coordination::renews_in_time;
use faultscope_lab_shared::coordination::strings::FREQUENT_PINGS as FREQUENT_PINGS_TEXT;
use faultscope_protocol::coordination;
use faultscope_protocol::lock::{Fsync, Variant as LockKind};

use super::model::LockModel;
use super::properties;
use super::strings::{self, command_name, property, setting};

/// The properties that fail if the store forgets a grant and its token.
const SAFETY: &[PropertyId] = &[
    property::SERVICE_EXCLUSIVE,
    property::TOKENS_RISE,
    property::NO_LOST_INCREMENT,
    property::NO_STALE_WRITE,
];
/// The properties that depend on timing. Fencing keeps the others when a lease or session ends early.
const LIVENESS: &[PropertyId] = &[property::LOCK_GRANTED, ANSWERED];

/// The assumptions that tutorials leave implicit, and the faults under which their locks are checked.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLOCKS,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::STORE_CLOCK],
};

pub(super) const FENCED_ASSUMPTIONS: Assumptions =
    Assumptions { other: &[strings::NO_FAILOVER, strings::CLOCK_FOR_GRANTS], ..ASSUMPTIONS };

pub(super) const REDLOCK_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLOCKS,
    max_down_percent: 50,
    other: &[strings::CLOCKS_ALIKE, strings::MASTERS_REMEMBER],
};

/// The coordination service tolerates every crash-recovery fault, as its guarantees do not depend on clocks.
pub(super) const SERVICE_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 50,
    other: &[strings::DISKS_KEEP, strings::MAJORITY_TALKS],
};

const FENCED_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::GRANTS_ARE_FLUSHED,
        needed_for: SAFETY,
        needed_only_if: Some(|_, faults| faults.contains(&FaultKind::Crash)),
        holds: |settings| settings.read(setting::FSYNC) == Fsync::Always,
    },
    SettingConstraint {
        description: strings::READS_CARRY_TOKEN,
        needed_for: &[property::NO_LOST_INCREMENT, property::NO_STALE_WRITE],
        needed_only_if: None,
        holds: |settings| settings.read(setting::FENCES_READS),
    },
    SettingConstraint {
        description: strings::LONG_LEASE,
        needed_for: LIVENESS,
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::TTL_US) > settings.read(setting::WORK_US) + 3 * settings.round_trip_us()
        },
    },
];

const FREQUENT_PINGS: SettingConstraint = SettingConstraint {
    description: FREQUENT_PINGS_TEXT,
    needed_for: LIVENESS,
    needed_only_if: None,
    holds: |settings| {
        let timeout_us =
            settings.read(setting::SESSION_TIMEOUT_US).max(settings.read(setting::SESSION_LEAST_US));
        renews_in_time(timeout_us, settings.read(setting::PING_US), settings.round_trip_us())
    },
};
const FAST_SERVICE: SettingConstraint = SettingConstraint {
    description: strings::FAST_SERVICE,
    needed_for: LIVENESS,
    needed_only_if: None,
    holds: |settings| {
        let service = coordination::Params::DEFAULT;
        service.election_timeout_us.0 > service.heartbeat_us + settings.round_trip_us()
    },
};

impl LabAssumptions for LockModel {
    /// Allows two grant timeouts, since a request made before healing may already be overdue, and four turns of
    /// every client, since a request also waits for its client's earlier ones.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let turn_us = u64::from(settings.read(setting::CLIENTS)) * settings.read(setting::WORK_US);
        properties::grant_timeout_us(settings).saturating_mul(2).max(4 * turn_us).max(MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        match (self.protocol, correctness) {
            (LockKind::Store, Correctness::Correct) => FENCED_CONSTRAINTS,
            (LockKind::Znode | LockKind::ZnodePersistent | LockKind::Chubby, _) => {
                &[FREQUENT_PINGS, FAST_SERVICE]
            }
            _ => &[],
        }
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        if self.has_replicas() {
            &[CommandConstraint {
                command: command_name::PROMOTE,
                description: strings::NO_PROMOTION,
                needed_for: SAFETY,
                holds: |settings, _| settings.read(setting::REPLICAS) == 0,
            }]
        } else {
            &[]
        }
    }
}
