//! What the variants assume of faults, settings and commands, and how long they take to settle.

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::{DetectionMethod, Rule, margin_us};

use super::model::DetectorModel;
use super::strings::{self, command_name, property, setting};
use super::{Node, properties};

/// Every fault except disk loss is tolerated. There are no clients.
pub(super) const ASSUMPTIONS: Assumptions =
    Assumptions { faults: &FaultKind::WITHOUT_CLIENTS, max_down_percent: 100, other: &[strings::IN_TIME] };

/// The timing requirements. Each applies only to the methods that it names.
const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::LONG_HEARTBEAT_TIMEOUT,
        needed_for: &[property::ACCURACY],
        needed_only_if: None,
        holds: |settings| {
            // Ignoring jitter is the flaw of the variant with a fixed timeout, so it must not be an excuse there.
            let is_adaptive = setting::params(settings).is_enabled(Rule::LearnTimeout);
            let silence_us =
                if is_adaptive { longest_silence_us(settings) } else { settings.read(setting::INTERVAL_US) };
            settings.read(setting::METHOD) != DetectionMethod::Heartbeat
                || settings.read(setting::TIMEOUT_US) > silence_us
        },
    },
    SettingConstraint {
        description: strings::LONG_PHI_MARGIN,
        needed_for: &[property::ACCURACY],
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::METHOD) != DetectionMethod::Phi || phi_covers_interval(settings)
        },
    },
    SettingConstraint {
        description: strings::LONG_PING_TIMEOUT,
        needed_for: &[property::ACCURACY],
        needed_only_if: None,
        holds: |settings| {
            !matches!(settings.read(setting::METHOD), DetectionMethod::Ping | DetectionMethod::Swim)
                || settings.read(setting::ACK_US) > settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::LONG_PING_INTERVAL,
        needed_for: &[property::ACCURACY, property::COMPLETENESS, property::FLAPPING_SEEN],
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::METHOD) != DetectionMethod::Ping
                || settings.read(setting::INTERVAL_US) > settings.read(setting::ACK_US)
        },
    },
    SettingConstraint {
        description: strings::LONG_SWIM_INTERVAL,
        needed_for: &[property::ACCURACY, property::COMPLETENESS],
        needed_only_if: None,
        holds: |settings| {
            settings.read(setting::METHOD) != DetectionMethod::Swim
                || settings.read(setting::INTERVAL_US)
                    > settings.read(setting::ACK_US) + 2 * settings.round_trip_us()
        },
    },
];

impl LabAssumptions for DetectorModel {
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        properties::settle_us(settings)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        SETTING_CONSTRAINTS
    }

    fn lab_faults(&self, _: Node<'_>, _: &Settings) -> Vec<LabFault> {
        vec![
            LabFault::temporary(command_name::HANG, command_name::WAKE),
            LabFault::temporary(command_name::UNPLUG, command_name::PLUG),
        ]
    }
}

/// Returns the longest time between the arrivals of two heartbeats.
fn longest_silence_us(settings: &Settings) -> u64 {
    let (min_latency_us, max_latency_us) = settings.read(engine::LATENCY_US);
    settings.read(setting::INTERVAL_US) + max_latency_us - min_latency_us
}

/// Returns whether phi tolerates the silence between two heartbeats. A burst can drive the estimated interval to
/// zero, leaving only the pause and the margin.
fn phi_covers_interval(settings: &Settings) -> bool {
    let params = setting::params(settings);
    longest_silence_us(settings) + params.tick_us
        < params.pause_us + margin_us(params.threshold * 100, params.deviation_us)
}
