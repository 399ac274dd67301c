//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;

use super::model::{MapReduceModel, params};
use super::strings::{self, property, setting};

/// The fault model, which omits client faults because the lab has no clients.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::ONE_MASTER, strings::SAME_WORDS],
};

const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::TIMING,
        needed_for: &[property::COPIES, property::FINISHES],
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::DEAD_US) > settings.read(setting::HEARTBEAT_US) + settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::TWO_RACKS,
        needed_for: &[property::RACKS],
        needed_only_if: None,
        holds: |settings| settings.read(engine::ZONES) > 1,
    },
    SettingConstraint {
        description: strings::TWO_REPLICAS,
        needed_for: &[property::RACKS],
        needed_only_if: None,
        holds: |settings| settings.read(setting::REPLICAS) > 1,
    },
    SettingConstraint {
        description: strings::UNLIMITED_ATTEMPTS,
        needed_for: &[property::FINISHES],
        needed_only_if: None,
        holds: |settings| settings.read(setting::MAX_FAILURES) == 0,
    },
];

impl LabAssumptions for MapReduceModel {
    /// Allows time to detect dead workers and, in the worst case, rerun every task on one worker.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let params = params(settings);
        let lines: usize = params.text.iter().map(|lines| lines.len() + 1).sum();
        let waits_us = params.dead_us + params.pause_us + params.backup_us + params.retry_us;
        let tasks_us = lines as u64 * params.map_us + u64::from(params.reducers) * 3 * params.reduce_us;
        (waits_us.saturating_mul(4) + tasks_us.saturating_mul(2)).max(MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        match correctness {
            Correctness::Correct => SETTING_CONSTRAINTS,
            Correctness::Naive { .. } => &[],
        }
    }
}
