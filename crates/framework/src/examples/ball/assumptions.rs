//! What the variants assume of faults.

use faultscope_lab::Assumptions;
use faultscope_lab::model::LabAssumptions;
use faultscope_sim::FaultKind;

use super::model::BallModel;

/// Messages may be lost, but no player crashes.
pub(super) const ASSUMPTIONS: Assumptions =
    Assumptions { faults: &[FaultKind::Loss], max_down_percent: 0, other: &[] };

/// No setting is constrained, and the default settling time is enough.
impl LabAssumptions for BallModel {}
