//! The large-cluster lab tolerates no faults.

use faultscope_lab::Assumptions;
use faultscope_lab::model::LabAssumptions;

use super::model::LargeClusterModel;

pub(super) const ASSUMPTIONS: Assumptions = Assumptions { faults: &[], max_down_percent: 0, other: &[] };

impl LabAssumptions for LargeClusterModel {}
