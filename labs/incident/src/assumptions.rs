//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;

use super::model::IncidentModel;
use super::strings::{self, command_name, property, setting};
use super::{MAX_REQUESTS, Node, properties, query};

/// The properties that fail if healthy replicas appear faulty.
const DIAGNOSIS: &[PropertyId] = &[property::MASKED, property::RIGHT_ONE, property::BACK_TO_N];

/// The system recovers from any fault, but masks only one host failure at a time.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::ONE_AT_A_TIME, strings::INDEPENDENT],
};

const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::TWO_SHOPS,
        needed_for: &[property::NO_LAST_ONE, property::MASKED],
        needed_only_if: None,
        holds: |settings| settings.read(setting::REDUNDANCY) > 1,
    },
    SettingConstraint {
        description: strings::TWO_STOCKS,
        needed_for: &[property::NO_LAST_ONE, property::MASKED],
        needed_only_if: None,
        holds: |settings| settings.read(setting::STOCKS) > 1,
    },
    SettingConstraint {
        description: strings::LONG_CALL_TIMEOUT,
        needed_for: DIAGNOSIS,
        needed_only_if: None,
        holds: |settings| settings.read(setting::CALL_US) > 2 * settings.round_trip_us(),
    },
    SettingConstraint {
        description: strings::LONG_CHECK_TIMEOUT,
        needed_for: DIAGNOSIS,
        needed_only_if: None,
        holds: |settings| settings.read(setting::CHECK_TIMEOUT_US) > settings.round_trip_us(),
    },
    SettingConstraint {
        description: strings::LONG_CHECK_INTERVAL,
        // Otherwise no check ever completes, and the console waits for a report forever.
        needed_for: &[property::MASKED, property::RIGHT_ONE, property::BACK_TO_N, ANSWERED],
        needed_only_if: None,
        holds: |settings| settings.read(setting::CHECK_US) > settings.read(setting::CHECK_TIMEOUT_US),
    },
];

impl LabAssumptions for IncidentModel {
    /// A customer whose timeout is cut short sees a failure, however healthy the shop is.
    fn timed_properties(&self, _: &Settings) -> &'static [PropertyId] {
        &[property::MASKED]
    }

    fn settle_time_us(&self, settings: &Settings) -> u64 {
        properties::settle_us(settings)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        match correctness {
            Correctness::Correct => SETTING_CONSTRAINTS,
            Correctness::Naive { .. } => &[],
        }
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        &[
            CommandConstraint {
                command: command_name::DEPLOY,
                description: strings::NO_FAULTY_VERSION,
                needed_for: DIAGNOSIS,
                holds: |_, _| false,
            },
            CommandConstraint {
                command: command_name::HANG,
                description: strings::HANGS_ARE_HANDLED,
                needed_for: &[property::BACK_TO_N],
                holds: |settings, _| settings.read(setting::HEALER) == setting::Healer::Controller,
            },
            CommandConstraint {
                command: command_name::HANG,
                description: strings::STEADY_TRAFFIC,
                needed_for: &[property::BACK_TO_N],
                holds: |settings, _| has_steady_traffic(settings),
            },
        ]
    }

    fn witnessed_assumption(&self, id: &str) -> Option<LocalizedText> {
        (id == property::WRONGLY_BLAMED.as_str()).then_some(strings::ONE_AT_A_TIME)
    }

    fn lab_faults(&self, node: Node<'_>, _: &Settings) -> Vec<LabFault> {
        let can_hang = query::host(node).is_some_and(|host| host.replica.is_some() && !host.hangs);
        can_hang.then(|| LabFault::unrepaired(command_name::HANG)).into_iter().collect()
    }
}

/// Returns whether a hung replica fails a request in every check interval. It still answers probes, and one check
/// without a failed request resets the count towards an alert.
fn has_steady_traffic(settings: &Settings) -> bool {
    let (shops, stocks) =
        (u64::from(settings.read(setting::REDUNDANCY)), u64::from(settings.read(setting::STOCKS)));
    let (min_think_us, max_think_us) = settings.read(setting::THINK_US);
    let request_us = min_think_us.midpoint(max_think_us) + 2 * settings.round_trip_us();
    // The balancer gives each stock one turn per shop, and waits two call timeouts for a shop.
    let call_us = settings.read(setting::CALL_US);
    let stock_gap_us = ((stocks - 1) * shops + 1) * request_us + call_us;
    let shop_gap_us = shops * request_us + 2 * call_us;
    settings.read(setting::CLIENTS) > 0
        && settings.read(setting::REQUESTS) == MAX_REQUESTS
        && stock_gap_us.max(shop_gap_us) <= settings.read(setting::CHECK_US)
}
