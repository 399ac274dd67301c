//! The faults that broadcast tolerates, and how long it takes to settle.

use faultscope_lab::prelude::*;

use super::model::{BroadcastModel, max_ack_delay_us};
use super::strings::{self, setting};

/// Any process may crash, but one that lost its disk would reuse sequence numbers.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    max_down_percent: 100,
    other: &[strings::DISK_INTACT],
};

/// Uniform agreement needs a survivor in every majority.
pub(super) const MAJORITY_ASSUMPTIONS: Assumptions = Assumptions { max_down_percent: 49, ..ASSUMPTIONS };

impl LabAssumptions for BroadcastModel {
    /// Allows one retransmission for each of the three phases of ISIS, and one for a full window.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let ack_delay_us = max_ack_delay_us(settings);
        let max_retry_us = settings.read(setting::RETRY_US).max(ack_delay_us);
        (4 * (max_retry_us + ack_delay_us)).max(MIN_SETTLE_TIME_US)
    }
}
