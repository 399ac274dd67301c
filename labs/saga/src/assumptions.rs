//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;
use faultscope_protocol::saga::{CoordinationStyle, PAYMENT, SELLER, price};

use super::Node;
use super::model::SagaModel;
use super::strings::{self, command_name, property, setting};

/// Allows every crash-recovery fault: money in transit may be delayed but eventually arrives.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::ALL_COME_BACK, strings::CAN_BE_UNDONE],
};

/// Without compensation, no later step may be rejected.
pub(super) const OUTBOX_ASSUMPTIONS: Assumptions =
    Assumptions { other: &[strings::ALL_COME_BACK, strings::NOBODY_REFUSES], ..ASSUMPTIONS };

impl LabAssumptions for SagaModel {
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        rollback_time_us(settings)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        match self.style {
            CoordinationStyle::Tcc => &[SettingConstraint {
                description: strings::LONG_TRY_TIMEOUT,
                needed_for: &[property::ORDER_ENDS, ANSWERED],
                needed_only_if: None,
                holds: |settings| settings.read(setting::TRY_TIMEOUT_US) > settings.round_trip_us(),
            }],
            CoordinationStyle::Outbox => &[
                SettingConstraint {
                    description: strings::ENOUGH_SEATS,
                    needed_for: &[property::ALL_OR_NOTHING, property::ORDER_ENDS],
                    needed_only_if: None,
                    holds: |settings| is_enough(settings.read(setting::SEATS), settings),
                },
                SettingConstraint {
                    description: strings::ENOUGH_ROOMS,
                    needed_for: &[property::ALL_OR_NOTHING, property::ORDER_ENDS],
                    needed_only_if: None,
                    holds: |settings| is_enough(settings.read(setting::ROOMS), settings),
                },
            ],
            CoordinationStyle::Orchestrated | CoordinationStyle::Choreographed => &[],
        }
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        match self.style {
            CoordinationStyle::Outbox => &[CommandConstraint {
                command: command_name::PLACES,
                description: strings::STOCK_UNCHANGED,
                needed_for: &[property::ALL_OR_NOTHING, property::ORDER_ENDS],
                holds: |_, _| false,
            }],
            _ => &[CommandConstraint {
                command: command_name::FAIL,
                description: strings::FEW_FAILURES,
                needed_for: &[property::ORDER_ENDS, ANSWERED],
                holds: |settings, counts| {
                    let attempt_us = settings.read(setting::RETRY_US) + settings.round_trip_us();
                    let most = counts.iter().filter_map(|count| count.parse::<u64>().ok()).max();
                    most.unwrap_or(0).saturating_mul(attempt_us) < rollback_time_us(settings)
                },
            }],
        }
    }

    fn lab_faults(&self, node: Node<'_>, _: &Settings) -> Vec<LabFault> {
        let can_compensate = matches!(node.role(), PAYMENT | SELLER);
        can_compensate.then(|| LabFault::unrepaired("fail.2")).into_iter().collect()
    }
}

/// Returns the time allowed for a rollback, which visits every service twice, with a retry at each step.
fn rollback_time_us(settings: &Settings) -> u64 {
    let steps = 2 * (u64::from(settings.read(setting::SELLERS)) + 2);
    (2 * steps * (settings.read(setting::RETRY_US) + settings.round_trip_us())).max(MIN_SETTLE_TIME_US)
}

/// Returns whether `stock` covers every affordable trip. Plain services need none.
fn is_enough(stock: i32, settings: &Settings) -> bool {
    let is_travel = settings.read(setting::LOOK);
    !is_travel || stock >= settings.read(setting::MONEY) / price(settings.read(setting::SELLERS))
}
