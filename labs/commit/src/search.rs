//! The default scenarios of the state-space search: one transfer between two participants.

use faultscope_lab::prelude::*;
use faultscope_sim::DiskModel;

/// One timeout.
pub(super) const TIMEOUT: SearchScenario = SearchScenario {
    timers: 1,
    ..SearchScenario::new(
        "s1;participants=2;clients=1;accounts=1;transfers=0;prepare_work_us=0;@1do.c1.transfer.10.n2.n3",
    )
};

/// One timeout and one crash.
pub(super) const CRASH: SearchScenario = SearchScenario { crashes: 1, ..TIMEOUT };

/// One timeout, and one crash that may lose writes.
pub(super) const LOST_WRITE: SearchScenario = SearchScenario { disks: DiskModel::Pending, ..CRASH };
