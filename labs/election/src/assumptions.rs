//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::coordination::renews_in_time;
use faultscope_lab_shared::coordination::strings::FREQUENT_PINGS as FREQUENT_PINGS_TEXT;
use faultscope_protocol::election::Variant as Algorithm;

use super::GUARANTEES;
use super::model::ElectionModel;
use super::strings::{self, property, setting};

/// The tutorials state no assumptions.
pub(super) const TUTORIAL_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    max_down_percent: 40,
    other: &[strings::NO_ASSUMPTIONS],
};

/// The bully algorithm needs accurate failure detection: a slow node leads to a second leader.
pub(super) const BULLY_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &[FaultKind::Crash, FaultKind::Clock],
    max_down_percent: 40,
    other: &[strings::SYNCHRONY, strings::NETWORK_WHOLE, strings::SILENT_IS_DEAD],
};

/// The ring tolerates only delays: one lost message or crashed node stalls the election.
pub(super) const RING_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &[
        FaultKind::Pause,
        FaultKind::Latency,
        FaultKind::SlowDisk,
        FaultKind::SlowProcessor,
        FaultKind::Clock,
    ],
    max_down_percent: 0,
    other: &[strings::LINKS_KEEP_ORDER, strings::NOBODY_CRASHES],
};

/// The coordination service tolerates every kind of fault.
pub(super) const SERVICE_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::MAJORITY_TALKS, strings::EPOCHS_CHECKED],
};

const FREQUENT_HEARTBEATS: SettingConstraint = SettingConstraint {
    description: strings::FREQUENT_HEARTBEATS,
    needed_for: &[property::LEADER_ELECTED],
    needed_only_if: None,
    holds: |settings| {
        settings.read(setting::DETECT_US) > settings.read(setting::HEARTBEAT_US) + settings.round_trip_us()
    },
};

/// Returns the longest time until ELECTION is answered, in microseconds. At each end, the write of an epoch can queue
/// behind that of the previous one.
fn answer_time_us(settings: &Settings) -> u64 {
    settings.round_trip_us() + 2 * settings.read(engine::DISK_US).1
}

/// A node that wrongly takes the higher ones for dead declares itself leader, so safety depends on timing too.
const BULLY_CONSTRAINTS: &[SettingConstraint] = &[
    FREQUENT_HEARTBEATS,
    SettingConstraint {
        description: strings::LONG_ANSWER_TIMEOUT,
        needed_for: GUARANTEES,
        needed_only_if: None,
        holds: |settings| settings.read(setting::ANSWER_US) > answer_time_us(settings),
    },
    SettingConstraint {
        description: strings::ANSWER_TIMEOUT_ALLOWS_DRIFT,
        needed_for: GUARANTEES,
        needed_only_if: Some(|_, faults| faults.contains(&FaultKind::Clock)),
        holds: |settings| settings.read(setting::ANSWER_US) > answer_time_us(settings) * 6 / 5,
    },
    SettingConstraint {
        description: strings::LONG_COORDINATOR_TIMEOUT,
        needed_for: &[property::LEADER_ELECTED],
        needed_only_if: None,
        holds: |settings| settings.read(setting::COORDINATOR_US) > settings.round_trip_us(),
    },
];

const RING_CONSTRAINTS: &[SettingConstraint] = &[
    FREQUENT_HEARTBEATS,
    SettingConstraint {
        description: strings::LONG_RING_TIMEOUT,
        needed_for: &[property::LEADER_ELECTED],
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::DETECT_US)
                > u64::from(settings.read(setting::PARTICIPANTS)) * settings.round_trip_us()
        },
    },
];

const SERVICE_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: FREQUENT_PINGS_TEXT,
        needed_for: &[property::LEADER_ELECTED],
        needed_only_if: None,
        holds: |settings| {
            renews_in_time(
                settings.read(setting::SESSION_TIMEOUT_US),
                settings.read(setting::PING_US),
                settings.round_trip_us(),
            )
        },
    },
    SettingConstraint {
        description: strings::LONG_SERVICE_TIMEOUT,
        needed_for: &[property::LEADER_ELECTED],
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::SERVICE_ELECTION_US).0
                > settings.read(setting::SERVICE_HEARTBEAT_US) + settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::RANDOM_SERVICE_TIMEOUT,
        needed_for: &[property::LEADER_ELECTED],
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::SERVICE_SERVERS) == 1
                || settings.read(setting::SERVICE_ELECTION_US).1
                    - settings.read(setting::SERVICE_ELECTION_US).0
                    > settings.read(engine::LATENCY_US).1 + settings.read(engine::DISK_US).1
        },
    },
];

impl LabAssumptions for ElectionModel {
    /// The bully algorithm takes every timeout as proof of a crash.
    fn timed_properties(&self, _: &Settings) -> &'static [PropertyId] {
        if self.algorithm == Algorithm::Bully {
            &[property::ONE_LEADER_AN_EPOCH, property::SAME_LEADER]
        } else {
            &[]
        }
    }

    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let params = self.params(settings);
        let service = &params.service;
        let timeouts_us = [params.collect_us, params.detect_us, params.answer_us, params.coordinator_us]
            .iter()
            .sum::<u64>();
        let waits_us = if self.algorithm.uses_service() {
            service.session_timeout_us
                + service.election_timeout_us.1
                + service.ping_us
                + service.retry_us * 4
        } else {
            timeouts_us
                + settings.read(engine::LATENCY_US).1.saturating_mul(2 * u64::from(params.participants))
        };
        waits_us.saturating_mul(4).max(MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        match self.algorithm {
            Algorithm::Bully => BULLY_CONSTRAINTS,
            Algorithm::Ring => RING_CONSTRAINTS,
            Algorithm::Znode | Algorithm::ZnodeSameWord => SERVICE_CONSTRAINTS,
            Algorithm::RandomMax => &[],
        }
    }
}
