//! The faults that the database tolerates, and how long it takes to settle.

use faultscope_lab::prelude::*;

use super::model::IsolationModel;
use super::query;
use super::strings::{self, property, setting};

/// Any node may crash, but the database is not replicated.
pub(super) const ASSUMPTIONS: Assumptions =
    Assumptions { faults: &FaultKind::CRASH_RECOVERY, max_down_percent: 100, other: &[strings::DISK_INTACT] };

impl LabAssumptions for IsolationModel {
    /// Allows an abandoned transaction to time out, and then three of five statements each to run in turn.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let statement_us = 2 * settings.read(setting::THINK_US) + settings.round_trip_us();
        let recovery_us = settings.read(setting::IDLE_TIMEOUT_US) + settings.read(setting::RETRY_US);
        (recovery_us + 15 * statement_us).max(MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        &[SettingConstraint {
            description: strings::WELL_FORMED_SCHEDULE,
            needed_for: &[property::TRANSACTIONS_FINISH],
            needed_only_if: None,
            holds: |settings| query::schedule_error(settings).is_none(),
        }]
    }
}
