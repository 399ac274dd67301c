//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{Algorithm, Balance, HealthChecking};

use super::model::BalanceModel;
use super::strings::{self, command_name, property, setting};
use super::{MAX_LOAD, Node, properties};

/// The properties that fail if a healthy server appears faulty, because it is overloaded or given too little time.
const AVAILABILITY: &[PropertyId] = &[property::UP_STAYS_UP, property::HEALTHY_ANSWERS];

/// All crash-recovery faults are tolerated: requests may fail until a fault heals, but none goes unaccounted
/// for.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::READS_ONLY, strings::ENOUGH],
};

/// The same faults are tolerated, but some of them renew a limiter's allowance.
pub(super) const RATE_LIMIT_ASSUMPTIONS: Assumptions =
    Assumptions { other: &[strings::READS_ONLY, strings::ENOUGH, strings::LOCAL_LIMIT], ..ASSUMPTIONS };

/// The constraints on timeouts, followed by those that only correct variants assume.
const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::LONG_CLIENT_TIMEOUT,
        needed_for: &[property::HEALTHY_ANSWERS],
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::CLIENT_TIMEOUT_US)
                > (u64::from(settings.read(setting::RETRIES)) + 1) * settings.read(setting::SERVER_TIMEOUT_US)
        },
    },
    SettingConstraint {
        description: strings::LONG_SERVER_TIMEOUT,
        needed_for: AVAILABILITY,
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::SERVER_TIMEOUT_US)
                > response_time_us(settings, u64::from(settings.read(setting::CLIENTS)))
        },
    },
    SettingConstraint {
        description: strings::LONG_CONNECT_TIMEOUT,
        needed_for: AVAILABILITY,
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::CONNECT_TIMEOUT_US) == 0
                || settings.read(setting::CONNECT_TIMEOUT_US) > settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::LONG_CHECK_TIMEOUT,
        needed_for: AVAILABILITY,
        needed_only_if: None,
        holds: |settings| settings.read(setting::CHECK_TIMEOUT_US) > settings.round_trip_us(),
    },
    SettingConstraint {
        description: strings::LONG_LEASE,
        needed_for: AVAILABILITY,
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::CHECKS) != HealthChecking::Registry
                || settings.read(setting::LEASE_US) > 3 * settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::CHECKED,
        needed_for: &[property::DEAD_LEFT_OUT, property::UP_STAYS_UP, property::HEALTHY_ANSWERS],
        needed_only_if: None,
        holds: |settings| {
            !matches!(settings.read(setting::CHECKS), HealthChecking::None | HealthChecking::Passive)
        },
    },
    SettingConstraint {
        description: strings::ROOM_FOR_CLIENTS,
        needed_for: AVAILABILITY,
        needed_only_if: None,
        holds: |settings| {
            u64::from(settings.read(setting::WORKERS) + settings.read(setting::QUEUE))
                >= u64::from(settings.read(setting::CLIENTS)) * max_copies(settings)
        },
    },
];
const TIMEOUT_CONSTRAINT_COUNT: usize = 5;

/// The multiple of its mean that an exponential service time exceeds once in three million requests.
const EXPONENTIAL_TAIL: u64 = 15;

const COMMAND_CONSTRAINTS: &[CommandConstraint] = &[
    CommandConstraint {
        command: command_name::RATE,
        description: strings::MODERATE_RATE,
        needed_for: AVAILABILITY,
        holds: |settings, uses| is_moderate_rate(settings, total(uses)),
    },
    CommandConstraint {
        command: command_name::USERS,
        description: strings::FEW_USERS,
        needed_for: AVAILABILITY,
        holds: |settings, uses| has_room_for_users(settings, total(uses)),
    },
    CommandConstraint {
        command: command_name::GET,
        description: strings::FEW_USERS,
        needed_for: AVAILABILITY,
        holds: |settings, _| has_room_for_users(settings, 1),
    },
    CommandConstraint {
        command: command_name::GET,
        description: strings::FEW_SLOW_REQUESTS,
        needed_for: AVAILABILITY,
        holds: |settings, uses| {
            // Retries return to a server once all have been tried.
            let attempts = (u64::from(settings.read(setting::RETRIES)) + 1)
                .div_ceil(u64::from(settings.read(setting::SERVERS)));
            let slow = uses.iter().filter(|kind| **kind == "slow").count() as u64;
            // Open-loop load (`rate`) may occupy the other half of the workers.
            2 * slow * attempts * max_copies(settings) < u64::from(settings.read(setting::WORKERS))
        },
    },
    CommandConstraint {
        command: command_name::GET,
        description: strings::NO_SLOW_REQUEST_WITH_BREAKER,
        needed_for: AVAILABILITY,
        holds: |settings, uses| settings.read(setting::BREAKER).is_none() || !uses.contains(&"slow"),
    },
    CommandConstraint {
        command: command_name::BURST,
        description: strings::NO_BURSTS,
        needed_for: AVAILABILITY,
        // The other constraints allow users and rates to take all of the servers' room.
        holds: |_, uses| total(uses) == 0,
    },
];

impl LabAssumptions for BalanceModel {
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        properties::settle_us(settings)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        // The naive variants exist to show what happens without active checks or spare capacity.
        if correctness == Correctness::Correct {
            SETTING_CONSTRAINTS
        } else {
            &SETTING_CONSTRAINTS[..TIMEOUT_CONSTRAINT_COUNT]
        }
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        COMMAND_CONSTRAINTS
    }

    /// A timeout that is cut short fails a healthy server's request, and a lease that is cut short removes the server.
    fn timed_properties(&self, settings: &Settings) -> &'static [PropertyId] {
        match settings.read(setting::CHECKS) {
            HealthChecking::Registry => AVAILABILITY,
            _ => &[property::HEALTHY_ANSWERS],
        }
    }

    /// Returns the lab's own faults: a server that hangs or fails, and the highest request rate within the
    /// assumptions.
    fn lab_faults(&self, node: Node<'_>, settings: &Settings) -> Vec<LabFault> {
        match node.machine() {
            Some(Balance::Server(_)) => ["answer.never", "answer.errors"]
                .map(|command| LabFault::temporary(command, "answer.normally"))
                .into(),
            Some(Balance::Client(client)) if node.id == NodeId::client(1) && client.rate == 0 => {
                let rate = (1..=MAX_LOAD).rev().find(|&rate| is_moderate_rate(settings, rate));
                rate.map(|rate| LabFault::unrepaired(format!("rate.{rate}"))).into_iter().collect()
            }
            _ => Vec::new(),
        }
    }
}

/// Returns the time in which one server answers `requests` simultaneous requests, including a round trip.
fn response_time_us(settings: &Settings, requests: u64) -> u64 {
    let tail = if settings.read(setting::IS_EXPONENTIAL) { EXPONENTIAL_TAIL - 1 } else { 0 };
    let rounds = requests.div_ceil(u64::from(settings.read(setting::WORKERS))).max(1).saturating_add(tail);
    rounds.saturating_mul(settings.read(setting::SERVICE_US)).saturating_add(settings.round_trip_us())
}

/// Returns the part of `load` that goes to the first server, which has the highest weight.
fn first_server_share(settings: &Settings, load: u64) -> u64 {
    let weight = u64::from(settings.read(setting::FIRST_WEIGHT));
    load.saturating_mul(weight) / (weight + u64::from(settings.read(setting::SERVERS)) - 1)
}

/// Returns whether one server can answer a request from each client and from `users` others in time.
fn has_room_for_users(settings: &Settings, users: u64) -> bool {
    let requests = users.saturating_add(u64::from(settings.read(setting::CLIENTS)));
    // Open-loop load (`rate`) may use half of a server's capacity, which doubles these requests' queue.
    let requests = requests.max(first_server_share(settings, requests.saturating_mul(2)));
    let requests = requests.saturating_mul(max_copies(settings));
    requests <= u64::from(settings.read(setting::WORKERS) + settings.read(setting::QUEUE))
        && response_time_us(settings, requests) < settings.read(setting::SERVER_TIMEOUT_US)
}

/// Returns whether `rate` requests per second leave room for the clients' own requests.
fn is_moderate_rate(settings: &Settings, rate: u64) -> bool {
    let workers = u64::from(settings.read(setting::WORKERS));
    // The number of workers that the rate keeps busy, in millionths (Little's law).
    let busy_ppm = rate.saturating_mul(settings.read(setting::SERVICE_US));
    let requests = busy_ppm.div_ceil(1_000_000) + u64::from(settings.read(setting::CLIENTS));
    // Random choices can send one server a series of requests, which queue up if the rate exceeds its capacity.
    let is_random = matches!(settings.read(setting::ALGORITHM), Algorithm::Random | Algorithm::TwoChoices);
    let series = if is_random && busy_ppm > workers * 1_000_000 { EXPONENTIAL_TAIL } else { 0 };
    let burst = if settings.read(setting::IS_EXPONENTIAL) { EXPONENTIAL_TAIL } else { series };
    rate == 0
        || first_server_share(settings, busy_ppm) <= workers * 500_000
            && requests + burst <= workers + u64::from(settings.read(setting::QUEUE))
            && response_time_us(settings, requests + series) < settings.read(setting::SERVER_TIMEOUT_US)
}

/// Returns the most copies of one attempt that can reach a server. The network may duplicate it on both hops.
fn max_copies(settings: &Settings) -> u64 {
    if settings.read(engine::DUPLICATE_PPM) > 0 { 4 } else { 1 }
}

/// Adds up numeric command arguments.
fn total(arguments: &[&str]) -> u64 {
    arguments.iter().filter_map(|count| count.parse().ok()).fold(0, u64::saturating_add)
}
