//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::Backoff;

use super::model::PaxosModel;
use super::properties;
use super::strings::{self, property, setting};

/// Paxos is safe under every fault of the crash-recovery model.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::NO_FALSE_MESSAGES],
};

/// The timing requirement, needed for liveness but not for safety.
pub(super) const PHASE_TIMEOUT: SettingConstraint = SettingConstraint {
    description: strings::TIMING,
    needed_for: &[property::VALUE_LEARNED, ANSWERED],
    needed_only_if: None,
    holds: |settings| settings.read(setting::PHASE_TIMEOUT_US) > settings.round_trip_us(),
};
/// A disk does one forced write at a time. If ballots time out while they wait for it, their retries keep it busy.
const DISKS_KEEP_UP: SettingConstraint = SettingConstraint {
    description: strings::DISKS_KEEP_UP,
    needed_for: &[property::VALUE_LEARNED, ANSWERED],
    needed_only_if: None,
    holds: |settings| {
        let ballots =
            u64::from(settings.read(setting::PROPOSERS)) * u64::from(settings.read(setting::CLIENTS));
        let queued_us = ballots.saturating_sub(1) * settings.read(engine::DISK_US).1;
        let spare_us = settings.read(setting::PHASE_TIMEOUT_US).saturating_sub(settings.round_trip_us());
        // Without any time to spare, `PHASE_TIMEOUT` is the violated assumption.
        spare_us == 0 || spare_us > queued_us
    },
};
/// Duelling proposers can pre-empt each other forever (Lamport 2001, section 2.4).
const RANDOM_BACKOFF: SettingConstraint = SettingConstraint {
    description: strings::RANDOM_BACKOFF,
    needed_for: &[property::VALUE_LEARNED, ANSWERED],
    needed_only_if: None,
    holds: |settings| {
        settings.read(setting::PROPOSERS) == 1
            || settings.read(setting::BACKOFF) == Backoff::Random
                && settings.read(setting::BACKOFF_US).0 < settings.read(setting::BACKOFF_US).1
    },
};

impl LabAssumptions for PaxosModel {
    /// Allows twice the progress timeout, because an attempt started before the faults healed may already be
    /// overdue.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let waits_us =
            settings.read(setting::CLIENT_RETRY_US).max(settings.read(setting::QUERY_US)).saturating_mul(4);
        properties::progress_timeout_us(settings).saturating_mul(2).max(waits_us).max(MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        &[PHASE_TIMEOUT, RANDOM_BACKOFF, DISKS_KEEP_UP]
    }
}
