//! The faults that logical clocks tolerate.

use faultscope_lab::prelude::*;

use super::model::LogicalModel;
use super::strings;

/// Logical clocks assume nothing of the network or of physical clocks.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    max_down_percent: 100,
    other: &[strings::DISK_INTACT],
};

impl LabAssumptions for LogicalModel {}
