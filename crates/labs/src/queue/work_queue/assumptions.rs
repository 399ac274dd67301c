//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_framework::lab::model::LabAssumptions;
use faultscope_framework::lab::{Assumptions, Correctness, SettingConstraint};
use faultscope_sim::FaultKind;

use super::model::WorkQueueModel;
use crate::queue::strings::DISKS_KEEP;

pub(super) const ASSUMPTIONS: Assumptions =
    Assumptions { faults: &FaultKind::CRASH_RECOVERY, max_down_percent: 100, other: &[DISKS_KEEP] };

impl LabAssumptions for WorkQueueModel {
    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        self.setting_constraints
    }
}
