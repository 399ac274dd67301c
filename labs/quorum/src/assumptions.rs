//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;
use faultscope_protocol::quorum::Versioning;

use super::model::QuorumModel;
use super::properties::{self, ConsistencyGuarantee};
use super::strings::{self, property, setting};

/// The correct variants tolerate any fault except disk loss.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::REPLICAS_ARE_KNOWN],
};

const SUFFICIENT_TIMEOUT: SettingConstraint = SettingConstraint {
    description: strings::TIMING,
    needed_for: &[property::CONVERGES, ANSWERED],
    needed_only_if: None,
    holds: |settings| settings.read(setting::TIMEOUT_US) > settings.round_trip_us().saturating_mul(2),
};
const OVERLAP: SettingConstraint = SettingConstraint {
    description: strings::QUORUMS_OVERLAP,
    needed_for: &[property::FRESH, property::LINEARIZABLE],
    needed_only_if: None,
    holds: |settings| {
        settings.read(setting::READ_QUORUM) + settings.read(setting::WRITE_QUORUM)
            > settings.read(setting::REPLICAS)
    },
};
const COUNTER_VERSIONS: SettingConstraint = SettingConstraint {
    description: strings::NUMBERED,
    needed_for: &[property::FRESH, property::LINEARIZABLE],
    needed_only_if: None,
    holds: |settings| settings.read(setting::VERSIONS) == Versioning::Number,
};
const VECTOR_VERSIONS: SettingConstraint = SettingConstraint {
    description: strings::CLOCKED,
    needed_for: &[property::NO_UPDATE_LOST],
    needed_only_if: None,
    holds: |settings| settings.read(setting::VERSIONS) == Versioning::Vector,
};
/// A replica may be down or cut off for any time, so no grace period is long enough.
const TOMBSTONES_KEPT: SettingConstraint = SettingConstraint {
    description: strings::TOMBSTONES_KEPT,
    needed_for: &[property::FRESH, property::LINEARIZABLE, property::NO_UPDATE_LOST],
    needed_only_if: None,
    holds: |settings| settings.read(setting::TOMBSTONE_US) == 0,
};

impl LabAssumptions for QuorumModel {
    /// Allows time after healing for replicas to converge and queued commands to finish.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        properties::convergence_timeout_us(settings)
            .saturating_mul(2)
            .max(settings.read(setting::TIMEOUT_US).saturating_mul(4))
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        match self.guarantee {
            ConsistencyGuarantee::NoLostUpdates => &[SUFFICIENT_TIMEOUT, VECTOR_VERSIONS, TOMBSTONES_KEPT],
            ConsistencyGuarantee::Fresh | ConsistencyGuarantee::Linearizable => {
                &[SUFFICIENT_TIMEOUT, OVERLAP, COUNTER_VERSIONS, TOMBSTONES_KEPT]
            }
        }
    }
}
