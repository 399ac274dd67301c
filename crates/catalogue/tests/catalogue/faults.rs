//! Tests the durations of random faults in all labs.

use faultscope_catalogue::LABS;
use faultscope_conformance::prelude::*;
use faultscope_lab::config_builder::{build_config, nemesis};
use faultscope_sim::{FaultKind, LinkSelector, MAX_TIME_US};

/// Some pauses and message delays must exceed a variant's longest timeout.
#[test]
fn some_random_faults_outlast_every_timeout() {
    const UNTIL_US: u64 = 12_000_000;
    /// The maximum duration of an ordinary, short fault.
    const MAX_SHORT_FAULT_US: u64 = 600_000;
    let (mut with_pauses, mut with_delays) = (0, 0);
    for variant in LABS.iter().flat_map(|lab| lab.variants).copied() {
        let (info, schema) = (variant.info(), variant.settings());
        let settings = Settings::defaults(&schema);
        let timeout_us = settings.max_duration_us(&schema);
        let config = build_config(variant, &settings, 1, false);
        let (mut max_pause_us, mut max_delay_us, mut short, mut long) = (0, 0, 0, 0);
        for seed in 0..200 {
            let actions = nemesis(variant, &settings, &config, seed, UNTIL_US).actions(&config);
            for (index, scheduled) in actions.iter().enumerate() {
                let at_us = scheduled.time.at_us;
                assert!(at_us < UNTIL_US, "{}: {scheduled}", info.id);
                match &scheduled.action {
                    Action::Pause(node) => {
                        let is_resume =
                            |later: &&faultscope_sim::ScheduledAction| later.action == Action::Resume(*node);
                        let resumed_us = actions[index..]
                            .iter()
                            .find(is_resume)
                            .map_or(MAX_TIME_US, |later| later.time.at_us);
                        max_pause_us = max_pause_us.max(resumed_us - at_us);
                        *(if resumed_us - at_us > MAX_SHORT_FAULT_US { &mut long } else { &mut short }) += 1;
                    }
                    Action::Latency { links: LinkSelector::One { .. }, latency } => {
                        max_delay_us = max_delay_us.max(latency.range_us.start);
                    }
                    _ => {}
                }
            }
        }
        if info.assumptions.faults.contains(&FaultKind::Pause) {
            with_pauses += 1;
            assert!(
                max_pause_us > timeout_us,
                "{}: longest pause {max_pause_us} µs, longest timeout {timeout_us} µs",
                info.id
            );
            assert!(short > long, "{}: {short} short pauses, {long} long ones", info.id);
        }
        if info.assumptions.faults.contains(&FaultKind::Latency) {
            with_delays += 1;
            assert!(
                max_delay_us > timeout_us,
                "{}: longest delay {max_delay_us} µs, longest timeout {timeout_us} µs",
                info.id
            );
        }
    }
    assert!(
        with_pauses > 20 && with_delays > 20,
        "{with_pauses} variants tolerate pauses, {with_delays} tolerate delays"
    );
}
