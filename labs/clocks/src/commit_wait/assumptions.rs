//! What commit wait assumes: every clock is within ε of the true time.

use faultscope_lab::prelude::*;

use super::model::CommitWaitModel;
use super::strings::{CLOCKS_WITHIN_BOUND, setting};
use crate::strings::property;

/// Clock faults are excluded, because ε does not bound them.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::all_except::<11>(&[FaultKind::CrashClient, FaultKind::Clock]),
    max_down_percent: 100,
    other: &[],
};

impl LabAssumptions for CommitWaitModel {
    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        &[SettingConstraint {
            description: CLOCKS_WITHIN_BOUND,
            needed_for: &[property::EXTERNAL_CONSISTENCY],
            needed_only_if: None,
            holds: |settings| {
                settings.read(setting::A_AHEAD_US).max(settings.read(setting::B_BEHIND_US))
                    <= settings.read(setting::UNCERTAINTY_US)
            },
        }]
    }
}
