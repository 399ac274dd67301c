//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;

use super::MAX_COUNT;
use super::model::{WORKLOAD_COUNT, WorkQueueModel};
use super::strings::{self, setting};
use crate::strings::DISKS_KEEP;

pub(super) const ASSUMPTIONS: Assumptions =
    Assumptions { faults: &FaultKind::CRASH_RECOVERY, max_down_percent: 100, other: &[DISKS_KEEP] };

/// Each retry costs the broker a forced write, so retries that outpace the disk build an ever longer backlog.
pub(super) const TIMELY_CONFIRMS: SettingConstraint = SettingConstraint {
    description: strings::TIMELY_CONFIRMS,
    needed_for: &[ANSWERED],
    needed_only_if: None,
    holds: |settings| {
        let messages = u64::from(WORKLOAD_COUNT) * u64::from(settings.read(setting::PUBLISHERS));
        settings.read(setting::REQUEST_US) > messages * settings.read(engine::DISK_US).1
    },
};

impl LabAssumptions for WorkQueueModel {
    /// Allows time to write the largest publish, and the retries of its messages while they wait for the disk.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        MAX_COUNT * MAX_COUNT / 2 * settings.read(engine::DISK_US).1
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        self.setting_constraints
    }
}
