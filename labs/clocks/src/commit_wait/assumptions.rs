//! What commit wait assumes: every clock is within ε of the true time.

use faultscope_lab::prelude::*;

use super::model::CommitWaitModel;
use super::strings::{CLOCKS_WITHIN_BOUND, setting};
use crate::strings::property;

/// Clock faults are excluded, because ε does not bound them.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &[
        FaultKind::Crash,
        FaultKind::Pause,
        FaultKind::Partition,
        FaultKind::OneWayPartition,
        FaultKind::Loss,
        FaultKind::Duplication,
        FaultKind::Latency,
        FaultKind::SlowDisk,
        FaultKind::Reordering,
        FaultKind::SlowProcessor,
        FaultKind::LostDisk,
    ],
    max_down_percent: 100,
    other: &[],
};

impl LabAssumptions for CommitWaitModel {
    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        &[SettingConstraint {
            description: CLOCKS_WITHIN_BOUND,
            needed_for: &[property::EXTERNAL_CONSISTENCY],
            holds: |settings| {
                settings.read(setting::A_AHEAD_US).max(settings.read(setting::B_BEHIND_US))
                    <= settings.read(setting::UNCERTAINTY_US)
            },
        }]
    }
}
