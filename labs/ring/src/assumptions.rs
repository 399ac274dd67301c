//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;

use super::model::RingModel;
use super::strings::{self, command_name, property, setting};

pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::FEW_REMOVED, strings::STEWARD_RETURNS],
};

impl LabAssumptions for RingModel {
    /// Allows time for the scheduled changes, which are not faults, and for migration at one batch per round
    /// trip. The largest share is assumed to be twice the mean. Changes run one at a time, and each takes up to eight further round
    /// trips, so a request may wait for both scheduled ones.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let copies =
            u64::from(settings.read(setting::KEYS)) * u64::from(settings.read(setting::REPLICATION_FACTOR));
        let batches = 2 * copies
            / (u64::from(settings.read(setting::NODES)) * u64::from(settings.read(setting::BATCH_KEYS)))
            + 1;
        let changes_us = settings.read(setting::JOIN_AFTER_US).max(settings.read(setting::LEAVE_AFTER_US));
        // A lost request is repeated four retry intervals after the last view.
        changes_us + 4 * settings.read(setting::RETRY_US) + (batches + 3 * 8) * settings.round_trip_us()
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        &[CommandConstraint {
            command: command_name::REMOVE,
            description: strings::REMOVALS_BELOW_REPLICAS,
            needed_for: &[property::ONE_OWNER, property::NO_MISS, property::PLACED],
            holds: |settings, uses| {
                (uses.len() as u64) < u64::from(settings.read(setting::REPLICATION_FACTOR))
            },
        }]
    }
}
