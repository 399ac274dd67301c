//! The fault model of the two generals problem: reliable generals and clocks, and an unreliable link.

use faultscope_lab::prelude::*;

use super::model::TwoGeneralsModel;

pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &[
        FaultKind::Partition,
        FaultKind::OneWayPartition,
        FaultKind::Loss,
        FaultKind::Duplication,
        FaultKind::Latency,
        FaultKind::Reordering,
    ],
    max_down_percent: 0,
    other: &[],
};

impl LabAssumptions for TwoGeneralsModel {}
