//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::monitor::MonitoringNode;

use super::Node;
use super::model::MonitorModel;
use super::strings::{self, command_name, setting};
use crate::strings::property;

pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::ONE_FAULT, strings::NOTIFIER_RUNS],
};

const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::LONG_SCRAPE_TIMEOUT,
        needed_for: &[property::ROOT_CAUSE],
        needed_only_if: None,
        holds: |settings| settings.read(setting::SCRAPE_TIMEOUT_US) > settings.round_trip_us(),
    },
    SettingConstraint {
        description: strings::LONG_CALL_TIMEOUT,
        needed_for: &[property::ROOT_CAUSE],
        needed_only_if: None,
        holds: |settings| settings.read(setting::CALL_US) > 2 * settings.round_trip_us(),
    },
];

impl LabAssumptions for MonitorModel {
    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        SETTING_CONSTRAINTS
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        &[
            CommandConstraint {
                command: command_name::REMOVE,
                description: strings::ALL_SCRAPED,
                needed_for: &[property::ON_CALL_KNOWS],
                holds: |_, _| false,
            },
            CommandConstraint {
                command: command_name::DELETE,
                description: strings::ALL_SCRAPED,
                needed_for: &[property::ON_CALL_KNOWS],
                holds: |_, _| false,
            },
        ]
    }

    fn lab_faults(&self, node: Node<'_>, _: &Settings) -> Vec<LabFault> {
        let is_service = matches!(node.machine(), Some(MonitoringNode::Service(_)));
        is_service.then(|| LabFault::temporary(command_name::SLOW, command_name::USUAL)).into_iter().collect()
    }
}
