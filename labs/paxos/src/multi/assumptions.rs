//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;

use super::model::MultiPaxosModel;
use super::properties::progress_timeout_us;
use super::strings::setting;
use crate::assumptions::PHASE_TIMEOUT;
use crate::strings::{FREQUENT_HEARTBEATS, property};

impl LabAssumptions for MultiPaxosModel {
    /// Allows twice the progress timeout, because a request made before the faults healed may already be
    /// overdue.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        progress_timeout_us(settings).saturating_mul(2).max(MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        &[
            PHASE_TIMEOUT,
            SettingConstraint {
                description: FREQUENT_HEARTBEATS,
                needed_for: &[property::VALUE_LEARNED, ANSWERED],
                needed_only_if: None,
                holds: |settings| {
                    settings.read(setting::SUSPECT_US)
                        > settings.read(setting::ALIVE_US) + settings.round_trip_us()
                },
            },
        ]
    }
}
