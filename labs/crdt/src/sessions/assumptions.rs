//! What the guarantees assume: disks survive crashes. Only bounded staleness depends on time.

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::sessions::Guarantee;

use super::model::{SessionsModel, retry_us};
use super::strings::{self, command_name, setting};
use crate::strings::property;

pub(super) const ASSUMPTIONS: Assumptions =
    Assumptions { faults: &FaultKind::WITHOUT_CLIENTS, max_down_percent: 100, other: &[] };

/// A pull must still be recent when the client returns from the other replicas.
fn is_bound_attainable(settings: &Settings) -> bool {
    settings.read(setting::STALENESS_US) > 3 * (retry_us(settings) + settings.round_trip_us())
}

impl LabAssumptions for SessionsModel {
    /// Allows three rounds of the replicas: to be refused, to make them pull, and to be served.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        (9 * (retry_us(settings) + settings.round_trip_us())).max(MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        &[SettingConstraint {
            description: strings::ATTAINABLE_BOUND,
            needed_for: &[property::REQUESTS_FINISH],
            needed_only_if: None,
            holds: |settings| {
                settings.read(setting::GUARANTEE) != Guarantee::Bounded || is_bound_attainable(settings)
            },
        }]
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        &[CommandConstraint {
            command: command_name::GET,
            description: strings::ATTAINABLE_BOUND,
            needed_for: &[property::REQUESTS_FINISH],
            holds: |settings, guarantees| !guarantees.contains(&"bounded") || is_bound_attainable(settings),
        }]
    }
}
