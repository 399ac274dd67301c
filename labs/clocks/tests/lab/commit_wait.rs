//! Tests of commit wait: the worked example, the assumption on clocks, and the monitor against an oracle.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    observe, oracle_seeds, random_trial, session_at, texts_at, violated_properties,
};
use faultscope_framework::analysis::assumptions::{is_excused, violations};
use faultscope_protocol::clocks::commit_wait::Server;
use lab_clocks::LAB;

/// The start or commit of a transaction.
struct Event {
    is_commit: bool,
    at_us: u64,
    timestamp_us: i64,
}

/// Returns a run's events and the time at which the monitor reported a violation. The events come from changes of
/// the servers' states, whereas the monitor reads notes.
fn record(spec: &str, until_us: u64) -> (Vec<Event>, Option<u64>) {
    let (mut events, mut counts) = (Vec::new(), BTreeMap::new());
    let run = observe(&LAB, spec, until_us, |state, step| {
        for node in state.world.servers() {
            let server = node.machine::<Server>().cloned().unwrap_or_default();
            let starts = server.commits + u64::from(server.is_waiting);
            for (is_commit, count) in [(false, starts), (true, server.commits)] {
                if count > counts.insert((node.id, is_commit), count).unwrap_or(0) {
                    let timestamp_us = server.timestamp_us.expect("a transaction should have a timestamp");
                    events.push(Event { is_commit, at_us: step.at_us, timestamp_us });
                }
            }
        }
    });
    (events, run.head().properties[0].status.step_and_time().map(|(_, at_us)| at_us))
}

/// Compares every start with every earlier commit, and returns the time of the first that is out of order.
fn first_inversion_us(events: &[Event]) -> Option<u64> {
    events.iter().enumerate().filter(|(_, event)| !event.is_commit).find_map(|(index, start)| {
        let mut commits = events[..index].iter().filter(|event| event.is_commit);
        commits.any(|commit| commit.timestamp_us >= start.timestamp_us).then_some(start.at_us)
    })
}

/// Returns the true time and timestamp of each start and commit around a post at 100 ms.
fn example(variant: &str, actions: &str) -> Vec<(u64, i64)> {
    let (events, _) = record(&format!("clocks:{variant};r1;s1;post_interval_us=100000{actions}"), 150_000);
    events.iter().map(|event| (event.at_us, event.timestamp_us)).collect()
}

#[test]
fn post_at_108_is_followed_by_101_without_the_wait_and_109_with_it() {
    assert_eq!(
        example("no-commit-wait", ""),
        [(100_000, 108_000), (100_000, 108_000), (101_000, 101_000), (101_000, 101_000)]
    );
    assert_eq!(
        example("commit-wait", ""),
        [(100_000, 108_000), (108_001, 108_000), (109_001, 109_001), (117_002, 109_001)]
    );
}

/// Returns the timestamps in a diagram of the post at 100 ms, from the top.
fn drawn_stamps(variant: &str, changes: &str, width: f64) -> Vec<String> {
    let spec = format!("clocks:{variant};r1;s1;post_interval_us=100000{changes}");
    let texts = texts_at(&session_at(&LAB, &spec, 150_000), (width, 570.0));
    texts.iter().filter_map(|text| text.strip_prefix("stamp ").map(str::to_owned)).collect()
}

#[test]
fn wide_diagram_adds_what_the_other_variant_does() {
    let variants = ["no-commit-wait", "commit-wait"];
    for changes in ["", ";latency_us=2000-9000", ";uncertainty_us=7000;@1000step.n1.2000;@9000step.n2.-3000"]
    {
        let separate = variants.map(|variant| drawn_stamps(variant, changes, 600.0)).concat();
        assert_eq!(separate.len(), 4, "{changes}");
        for variant in variants {
            assert_eq!(drawn_stamps(variant, changes, 870.0), separate, "{variant}{changes}");
        }
    }
}

#[test]
fn interval_slides_past_the_timestamp_during_the_wait() {
    for (at_us, interval) in [(104_000, "[104, 112]"), (150_000, "[108, 116]")] {
        let mut session = session_at(&LAB, "clocks:commit-wait;r1;s1;post_interval_us=100000", 100_000);
        session.advance(at_us, 1_000);
        let texts = texts_at(&session, (600.0, 570.0));
        assert!(texts.iter().any(|text| text == interval), "{texts:?}");
    }
}

#[test]
fn setting_the_clock_back_extends_the_wait() {
    assert_eq!(example("commit-wait", ";@102000step.n1.-3000")[1], (111_001, 108_000));
}

#[test]
fn equal_timestamps_are_a_violation_that_the_wait_prevents() {
    let tie = "clocks:no-commit-wait;r1;s1;latency_us=8000-8000";
    assert_eq!(violated_properties(&LAB, tie, 1), ["external-consistency"]);
    assert!(violated_properties(&LAB, "clocks:commit-wait;r1;s1;latency_us=0-0", 1).is_empty());
}

#[test]
fn clock_outside_the_bound_is_a_violated_assumption() {
    for (change, is_outside) in [
        ("b_behind_us=4000", false),
        ("b_behind_us=6000", true),
        ("a_ahead_us=6000", true),
        ("uncertainty_us=3000", true),
        ("@1000step.n2.-3000", true),
    ] {
        let session = session_at(&LAB, &format!("clocks:commit-wait;r1;s1;{change}"), 1_000_000);
        assert_eq!(session.properties()[0].is_violated(), is_outside, "{change}");
        assert_eq!(
            is_excused(&violations(&session, u64::MAX), "external-consistency"),
            is_outside,
            "{change}"
        );
    }
}

#[test]
fn monitor_agrees_with_pairwise_oracle_under_random_faults() {
    let mut violating = BTreeSet::new();
    for (id, behind_us) in [("commit-wait", "4000"), ("commit-wait", "5100"), ("no-commit-wait", "0")] {
        for seed in oracle_seeds(40) {
            let values = [("b_behind_us", behind_us), ("latency_us", "1000-12000")];
            let trial = random_trial(&LAB, id, &values, seed, 8_000_000);
            let spec = trial.spec().to_string();
            let (events, reported_us) = record(&spec, trial.until_us);
            assert!(events.len() > 100, "{spec}");
            assert_eq!(first_inversion_us(&events), reported_us, "{spec}");
            violating.extend(reported_us.map(|_| (id, behind_us)));
        }
    }
    assert_eq!(violating, BTreeSet::from([("commit-wait", "5100"), ("no-commit-wait", "0")]));
}
