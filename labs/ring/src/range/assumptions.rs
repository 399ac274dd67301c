//! What the variant assumes of faults, and how long it takes to settle.

use faultscope_lab::prelude::*;

use super::model::{RangeModel, SPLIT_EVERY_US};
use super::strings::setting;
use crate::strings::{DISKS_KEEP, STEWARD_RETURNS};

pub(super) const ASSUMPTIONS: Assumptions =
    Assumptions { other: &[DISKS_KEEP, STEWARD_RETURNS], ..crate::assumptions::ASSUMPTIONS };

/// The number of round trips that a move may take without copying a key.
const IDLE_ROUND_TRIPS: u64 = 24;

impl LabAssumptions for RangeModel {
    /// Allows for lost messages and for the next scheduled split. Each batch that arrives counts as progress.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        SPLIT_EVERY_US + 4 * settings.read(setting::RETRY_US) + IDLE_ROUND_TRIPS * settings.round_trip_us()
    }
}
