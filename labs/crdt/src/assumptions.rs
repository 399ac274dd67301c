//! The faults that replicated data types tolerate, and how long they take to converge.

use faultscope_lab::prelude::*;

use super::model::CrdtModel;
use super::properties::round_us;
use super::strings;

/// Any replica may crash, but one that lost its disk would reuse tags.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    max_down_percent: 100,
    other: &[strings::DISK_INTACT],
};

impl LabAssumptions for CrdtModel {
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        (2 * round_us(settings)).max(MIN_SETTLE_TIME_US)
    }
}
