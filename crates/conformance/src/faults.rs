//! Tests that random faults expose every naive variant, keep to the assumptions and outlast timeouts.

use faultscope_framework::lab::config_builder::{build_config, nemesis};
use faultscope_labs::LABS;
use faultscope_sim::{FaultKind, LinkSelector, MAX_TIME_US};

use crate::prelude::*;

pub(super) const CHECKS: &[Check] = &[
    once!(some_random_faults_outlast_every_timeout),
    per_lab!(mixed_faults_expose_naive_variants),
    per_lab!(mixed_faults_keep_to_the_assumptions),
];

/// With its default options, `faultscope check` exposes every naive variant.
fn mixed_faults_expose_naive_variants(lab: &'static Lab) {
    for variant in variants(lab).filter(|variant| variant.info().correctness != Correctness::Correct) {
        let is_exposed = (0..400).any(|seed| {
            let mixed = Trial { faults: FaultPlan::Mixed(seed), ..trial(lab, variant, seed, 20_000_000) };
            mixed.with_settling_time().evaluate().violations().next().is_some()
        });
        assert!(is_exposed, "{} survives 400 seeds", qualified_name(lab, variant));
    }
}

/// Targeted faults are valid actions within the assumptions, and correct variants tolerate them.
fn mixed_faults_keep_to_the_assumptions(lab: &'static Lab) {
    for variant in variants(lab).filter(|variant| variant.info().correctness == Correctness::Correct) {
        for seed in 1..by_tier(4, 40) {
            let mixed = Trial { faults: FaultPlan::Mixed(seed), ..trial(lab, variant, seed, 4_000_000) };
            let mixed = mixed.with_settling_time();
            let outside = mixed.violated_assumptions().expect("the actions should be valid");
            assert_eq!(outside, [], "{}", mixed.spec());
            let (_, result) = mixed.evaluate_until_decided();
            let mut claimed = result.properties.iter().filter(|result| result.is_claimed);
            let failure = claimed.find(|result| result.is_violated() || result.verdict.is_undecided());
            assert_eq!(failure, None, "{}", result.run);
        }
    }
}

/// Some pauses and message delays must exceed a variant's longest timeout.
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
