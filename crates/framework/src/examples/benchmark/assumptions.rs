//! The large-cluster lab tolerates no faults.

use super::model::LargeClusterModel;
use crate::lab::Assumptions;
use crate::lab::model::LabAssumptions;

pub(super) const ASSUMPTIONS: Assumptions = Assumptions { faults: &[], max_down_percent: 0, other: &[] };

impl LabAssumptions for LargeClusterModel {}
