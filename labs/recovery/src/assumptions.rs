//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;

use super::model::RecoveryModel;
use super::strings::{self, setting};

/// Every fault except the loss of durable state is tolerated.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::SAME_AGAIN],
};

const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::TIMING,
        needed_for: &[ANSWERED],
        needed_only_if: None,
        holds: |settings| settings.read(setting::PATIENCE_US) >= settings.round_trip_us().saturating_mul(2),
    },
    SettingConstraint {
        description: strings::LONG_INTERVAL,
        needed_for: &[ANSWERED],
        needed_only_if: None,
        holds: |settings| settings.read(setting::INTERVAL_US) > settings.read(setting::PATIENCE_US),
    },
];

impl LabAssumptions for RecoveryModel {
    /// Returns enough time to retry a lost command, receive its response and complete a rollback.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let wait_us = settings.read(setting::INTERVAL_US).saturating_add(settings.read(setting::PATIENCE_US));
        wait_us.saturating_mul(8)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        SETTING_CONSTRAINTS
    }
}
