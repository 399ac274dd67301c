//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;

use super::model::FailoverModel;
use super::strings::{self, property, setting};

/// Safety depends only on durable storage, not on the network or clocks.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::ONE_WITNESS],
};

const SETTING_CONSTRAINTS: &[SettingConstraint] = &[SettingConstraint {
    description: strings::TIMING,
    needed_for: &[property::IN_SYNC, ANSWERED],
    needed_only_if: None,
    holds: |settings| {
        settings.read(setting::DETECT_US) > settings.read(setting::BEAT_US) + settings.round_trip_us()
    },
}];

impl LabAssumptions for FailoverModel {
    /// Returns the time for the standby to take over and for clients to find it.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let phases =
            [setting::DETECT_US, setting::DETECT_US, setting::DECIDE_US, setting::START_US, setting::TTL_US];
        let failover_us: u64 = phases.into_iter().map(|phase| settings.read(phase)).sum();
        (failover_us + settings.read(setting::CLIENT_RETRY_US) * 5).max(MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        match correctness {
            Correctness::Correct => SETTING_CONSTRAINTS,
            Correctness::Naive { .. } => &[],
        }
    }
}
