//! What the variants assume of faults.

use faultscope_lab::prelude::*;

use super::model::BallModel;

/// Messages may be lost, and any player may crash and restart.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &[FaultKind::Crash, FaultKind::Partition, FaultKind::Loss],
    max_down_percent: 100,
    other: &[],
};

/// No setting is constrained, and the default settling time is enough.
impl LabAssumptions for BallModel {}
