//! Tests of NTP's arithmetic and corrections, of its monitors against an oracle, and of its gestures.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    counterexample, notes_of, observe, open, oracle_seeds, random_trial, violations_of,
};
use faultscope_framework::render::diagram::hotspots;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::Lang;
use faultscope_lab::interaction::Interaction;
use faultscope_protocol::clocks::ntp::{Correction, LAPTOP, Measurement, Note, NtpNode, Sample};
use lab_clocks::LAB;

const MANUAL: &str = "clocks:ntp;r1;s1;polling=off;drift_ppm=0;latency_us=10000-10000";

/// Returns the laptop's latest measurement at `at_us`, and how far ahead it is then.
fn laptop(spec: &str, at_us: u64) -> (Option<Measurement>, i64) {
    let run = observe(&LAB, spec, at_us, |_, _| {});
    let node: &NtpNode =
        run.head().world.node(LAPTOP).and_then(|node| node.machine()).expect("it should be up");
    (node.latest, node.clock.wall_us(at_us as i64) - at_us as i64)
}

#[test]
fn unequal_latencies_leave_an_error_that_more_samples_do_not_remove() {
    let spec = format!("{MANUAL};@1latency.n2-n1.30000;@100000do.n2.sync;@300000000do.n2.sync");
    let found = laptop(&spec, 200_000).0.expect("the exchange should complete");
    assert_eq!(found.sample, Sample { t1_us: 0, t2_us: 130_000, t3_us: 131_000, t4_us: 41_000 });
    assert_eq!((found.sample.delay_us(), found.offset_us), (40_000, 110_000));
    assert_eq!([299_000_000, 600_000_000].map(|at_us| laptop(&spec, at_us).1), [10_000; 2]);
}

#[test]
fn the_offset_decides_between_slewing_stepping_and_refusing() {
    let cases = [
        (124, Correction::Slew, 123_500),
        (125, Correction::Step, 0),
        (999_999, Correction::Step, 0),
        (1_000_000, Correction::Refuse, 1_000_000_000),
    ];
    for (ms, correction, left_us) in cases {
        for (verb, sign) in [("advance", 1), ("rewind", -1)] {
            let spec = format!("{MANUAL};behind_us=0;@1do.n2.{verb}.{ms};@1000do.n2.sync");
            let (found, ahead_us) = laptop(&spec, 1_022_000);
            assert_eq!((found.map(|found| found.correction), ahead_us), (Some(correction), sign * left_us));
        }
    }
}

#[test]
fn an_unsynchronized_clock_drifts() {
    assert_eq!(laptop("clocks:ntp;r1;s1;polling=off", 60_000_000).1, -103_000);
}

#[test]
fn a_clock_that_jumps_back_a_minute_is_corrected_by_one_step() {
    let spec = "clocks:ntp;r1;s1;@1000000step.n2.-60000000";
    let steps =
        notes_of::<Note>(&LAB, spec, 20_000_000).into_iter().filter_map(|(_, node, note)| match note {
            Note::Measured(found) if node == LAPTOP && found.correction == Correction::Step => Some(found),
            _ => None,
        });
    assert_eq!(Vec::from_iter(steps.map(|found| found.offset_us / 1_000_000)), [60]);
    assert_eq!(violations_of(&observe(&LAB, spec, 20_000_000, |_, _| {})), BTreeSet::new());
}

#[test]
fn setting_the_clock_abandons_the_exchange() {
    assert_eq!(laptop(&format!("{MANUAL};@1000do.n2.sync;@5000do.n2.advance.300"), 100_000), (None, 200_000));
}

#[test]
fn the_bound_allows_for_drift_but_not_for_a_jump_of_the_hardware_clock() {
    let violations = |rest| {
        violations_of(&observe(
            &LAB,
            &format!("clocks:ntp;r1;s1;poll_us=400000;{rest}"),
            3_000_000,
            |_, _| {},
        ))
    };
    assert_eq!(violations("drift_ppm=100000;latency_us=0-0;processing_us=100000"), BTreeSet::new());
    assert!(violations("@105000step.n2.-80000").contains("offset-error"));
}

/// Judges a run from virtual times, compares that with the monitors after every step, and returns the violations.
fn judge(spec: &str) -> BTreeSet<&'static str> {
    let (mut asked_us, mut found) = (BTreeMap::new(), BTreeSet::new());
    observe(&LAB, spec, 8_000_000, |state, step| {
        asked_us.extend(step.sent.iter().map(|sent| (sent.from, step.at_us)));
        let reported = state.properties.iter().filter(|it| it.is_violated()).map(|it| it.id);
        let reported = BTreeSet::from_iter(reported);
        if let (Some(node), Some(Note::Measured(it))) =
            (step.node, step.notes.first().and_then(|note| note.get()))
        {
            let elapsed = (step.at_us - asked_us[&node]) as f64;
            let on_network = elapsed - (it.sample.t3_us - it.sample.t2_us) as f64;
            let error = (it.sample.t4_us + it.offset_us - step.at_us as i64).abs() as f64;
            // Within what drift and slew can explain, either verdict is acceptable.
            let excess = error - on_network / 2.0;
            if excess > elapsed / 1_000.0 + 5.0 || excess > 0.0 && reported.contains("offset-error") {
                found.insert("offset-error");
            }
            let jump = if it.correction == Correction::Step { it.offset_us as f64 } else { 0.0 };
            if spec.contains("wall-clock") && elapsed + jump < 0.0 {
                found.insert("nonnegative-duration");
            }
        }
        assert_eq!(reported, found, "{spec} at step {}", step.number);
    });
    found
}

#[test]
fn monitors_agree_with_an_oracle_under_random_faults() {
    let cases = [
        ("ntp", None),
        ("ignores-delay", Some("offset-error")),
        ("wall-clock-duration", Some("nonnegative-duration")),
    ];
    for (id, expected) in cases {
        let trials = oracle_seeds(40).map(|seed| random_trial(&LAB, id, &[], seed, 8_000_000));
        let seen = BTreeSet::from_iter(trials.flat_map(|trial| judge(&trial.spec().to_string())));
        assert_eq!(seen, BTreeSet::from_iter(expected), "{id}");
        if expected.is_some() {
            assert_eq!(judge(counterexample(&LAB, id)), seen);
            assert_eq!(judge(&counterexample(&LAB, id).replace(id, "ntp")), BTreeSet::new());
        }
    }
}

#[test]
fn taps_set_a_clock_and_a_latency() {
    let session = open(&LAB, &format!("{MANUAL};t3"));
    for (width, height) in [(870.0, 570.0), (344.0, 320.0)] {
        let tap = |labels: &[&str]| {
            let (mut options, mut spec) = (
                RenderOptions { width, height, lang: Lang::En, ..RenderOptions::default() },
                MANUAL.to_owned(),
            );
            for label in labels {
                let found = hotspots(&session, &options).into_iter().find(|it| it.hotspot.label == *label);
                match found.expect(label).hotspot.interaction {
                    Interaction::Select(selection) => options.selection = selection,
                    Interaction::Act(actions) => spec
                        .extend(actions.iter().zip(1..).map(|(action, at_us)| format!(";@{at_us}{action}"))),
                    other => panic!("{other:?}"),
                }
            }
            laptop(&spec, 100_000)
        };
        assert_eq!(tap(&["Set the clock: Laptop", "300 ms ahead"]).1, 300_000);
        assert_eq!(tap(&["Request 30 ms"]).0.map(|found| found.offset_us), Some(110_000));
    }
}
