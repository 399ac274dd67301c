//! What Percolator assumes: disks survive crashes. No property depends on the lock timeout being long enough.

use faultscope_lab::prelude::*;

use super::model::PercolatorModel;
use super::properties::MAX_TRANSFER_REQUESTS;
use super::strings::setting;

pub(super) const ASSUMPTIONS: Assumptions =
    Assumptions { faults: &FaultKind::WITHOUT_CLIENTS, max_down_percent: 100, other: &[] };

impl LabAssumptions for PercolatorModel {
    /// Allows twice the time of a transfer that cleans up a lock on each row.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let transfer_us =
            MAX_TRANSFER_REQUESTS * settings.round_trip_us() + 2 * settings.read(setting::LOCK_TIMEOUT_US);
        (2 * transfer_us).max(MIN_SETTLE_TIME_US)
    }
}
