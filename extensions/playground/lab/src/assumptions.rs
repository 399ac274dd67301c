//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;

use super::model::ChallengeModel;
use super::properties::gossip_glomers::is_maelstrom;
use super::protocol::Challenge;
use super::protocol::maelstrom::QUIET_US;
use super::strings::{self, property, setting};

/// The least time that a program gets to recover after the last fault, in microseconds. It allows for retries and
/// election timeouts of a few seconds.
const RECOVERY_TIME_US: u64 = 8_000_000;

/// The fault model. It omits duplication, because clients send each request once and a duplicate would count as
/// a second request.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::all_except::<9>(&[
        FaultKind::CrashClient,
        FaultKind::Duplication,
        FaultKind::Clock,
        FaultKind::LostDisk,
    ]),
    max_down_percent: 100,
    other: &[strings::DISK_SURVIVES],
};

impl LabAssumptions for ChallengeModel {
    /// Returns the recovery time plus the time that one client needs to read everything from every server twice.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let request_us = settings.read(setting::THINK_US).1 + settings.round_trip_us();
        // A failed final read gets a second chance, and the setup may take as long.
        let recovery_us = match is_maelstrom(settings) {
            true => 2 * (QUIET_US + settings.read(setting::TIMEOUT_US)),
            false => RECOVERY_TIME_US,
        };
        // A consumer may commit, poll twice and list before it starts again, and each request may use a service.
        let visits = if self.challenge == Challenge::Kafka { 12 } else { 2 };
        recovery_us + visits * u64::from(settings.read(setting::SERVERS)) * request_us
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        &[SettingConstraint {
            description: strings::LONG_TIMEOUT,
            needed_for: &[
                property::AVAILABLE,
                property::TOTAL_AVAILABILITY,
                property::SUCCEEDS,
                property::FINAL_READS,
                property::RESPONSIVE,
                property::DELIVERED,
                property::CONVERGES,
                property::FAILOVER,
                property::AGREEMENT,
                property::PROGRESS,
                property::POLLED,
                property::NO_LOST_WRITES,
                property::COMMITS_KEPT,
                property::REPLICATED,
                property::MAJORITY_SERVES,
            ],
            needed_only_if: None,
            holds: |settings| settings.read(setting::TIMEOUT_US) >= 8 * settings.round_trip_us(),
        }]
    }
}
