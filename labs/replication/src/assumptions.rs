//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;
use faultscope_protocol::replication::{ConfirmLevel, ReplicationMode};

use super::model::ReplicationModel;
use super::strings::{self, property, setting};

/// Safety depends only on durable disks, not on the network or clocks.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::ONE_MANAGER],
};

const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::OVERLAP,
        needed_for: &[property::ACKNOWLEDGED_SURVIVE, property::PRIMARY_READS],
        needed_only_if: None,
        holds: |settings| {
            let standbys = settings.read(setting::STANDBYS);
            let confirmed = settings.read(setting::WAIT_FOR).min(settings.read(setting::NAMED)).min(standbys);
            confirmed + settings.read(setting::ASK).min(standbys) > standbys
        },
    },
    SettingConstraint {
        description: strings::ON_DISK,
        needed_for: &[property::ACKNOWLEDGED_SURVIVE, property::PRIMARY_READS],
        needed_only_if: Some(|_, faults| faults.contains(&FaultKind::Crash)),
        holds: |settings| settings.read(setting::CONFIRM) != ConfirmLevel::Written,
    },
    SettingConstraint {
        description: strings::TIMING,
        needed_for: &[property::CAUGHT_UP, ANSWERED],
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::DETECT_US) > settings.read(setting::PING_US) + settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::STREAMED,
        needed_for: &[
            property::ACKNOWLEDGED_SURVIVE,
            property::PRIMARY_READS,
            property::LOG_PREFIX,
            property::CAUGHT_UP,
        ],
        needed_only_if: None,
        holds: |settings| settings.read(setting::COPYING) == ReplicationMode::Stream,
    },
];

impl LabAssumptions for ReplicationModel {
    /// Allows time for a failover, for clients to find the new primary, and for a standby to apply a write of each client
    /// and the records that open new epochs.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let failover_us = settings.read(setting::DETECT_US) + settings.read(setting::CLIENT_RETRY_US) * 5;
        let slowdown = if settings.read(setting::BUSY_ONE_IN) > 0 { 10 } else { 1 };
        let backlog = u64::from(settings.read(setting::CLIENTS)) + 10;
        (failover_us + settings.read(setting::RESEND_US) * 5)
            .max(backlog * slowdown * settings.read(setting::APPLY_US))
            .max(MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        match correctness {
            Correctness::Correct => SETTING_CONSTRAINTS,
            Correctness::Naive { .. } => &[],
        }
    }
}
