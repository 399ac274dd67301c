//! What the variants assume of faults.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::ntp::SERVER;

use super::model::NtpModel;
use super::{Node, strings};

/// Excludes only the simulator's clock faults, which move the hardware counter under both of a node's clocks. The
/// wall clock may be set at any time, with a command.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::all_except::<11>(&[FaultKind::CrashClient, FaultKind::Clock]),
    max_down_percent: 100,
    other: &[strings::BOUNDED_DRIFT],
};

impl LabAssumptions for NtpModel {
    fn lab_faults(&self, node: Node<'_>, _: &Settings) -> Vec<LabFault> {
        if node.id == SERVER {
            Vec::new()
        } else {
            ["advance.400", "rewind.400"].map(LabFault::unrepaired).into()
        }
    }
}
