//! The faults that Snowflake ids tolerate.

use faultscope_lab::prelude::*;

use super::model::SnowflakeModel;
use super::strings::DISTINCT_WORKERS;
use crate::strings::DISK_INTACT;

/// A clock may read anything. It decides only whether a worker is available.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[DISK_INTACT, DISTINCT_WORKERS],
};

impl LabAssumptions for SnowflakeModel {}
