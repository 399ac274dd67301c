//! Tests that the search finds known counterexamples, which replay from their run specs, and exhausts small
//! correct models.

use faultscope_framework::analysis::explore::{ExploredProperty, Explorer};
use faultscope_sim::{Bounds, DiskModel, MonitorStatus, PropertyKind, SearchVerdict, StopCondition};

fn explore(spec: &str, bounds: Bounds) -> (Explorer, Vec<ExploredProperty>) {
    let session = faultscope_catalogue::open(spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    let mut explorer = Explorer::new(&session, bounds);
    while !explorer.run(10_000).is_done {}
    let explored = explorer.results();
    println!("{spec}: {:?} {:?}", explorer.progress(), explorer.limits());
    for result in &explored {
        println!("  {}: {:?}", result.id, result.verdict);
    }
    (explorer, explored)
}

/// Asserts that the run spec found for a property triggers it at its last step, and returns the spec.
fn assert_replays(explored: &[ExploredProperty], id: &str) -> String {
    let result =
        explored.iter().find(|result| result.id == id).expect("the property should have been searched");
    let found = result.run.as_ref().unwrap_or_else(|| panic!("{id}: {:?}", result.verdict));
    assert!(found.is_reproduced, "{}", found.spec);
    let spec = found.spec.to_string();
    println!("  {spec}");
    let session = faultscope_catalogue::open(&spec).expect("the counterexample should open");
    let property =
        session.properties().iter().find(|property| property.id == id).expect("the property should exist");
    assert!(
        matches!(property.status, MonitorStatus::Triggered { step, .. } if step == session.len() && step == session.step()),
        "{spec}: {:?}",
        property.status
    );
    assert_eq!(property.is_violated(), result.mode == PropertyKind::Always);
    spec
}

fn bounds_for(id: &'static str) -> Bounds {
    Bounds { properties: vec![id], ..Bounds::default() }
}

#[test]
fn finds_two_leaders_in_one_term() {
    let bounds = Bounds { crashes: Some(1), timers: Some(2), ..bounds_for("election-safety") };
    let spec = "raft:forget-vote;r1;s1;servers=3;clients=0;disk_us=0-0";
    let (explorer, explored) = explore(spec, bounds.clone());
    assert_replays(&explored, "election-safety");
    assert!(explorer.progress().unique < 100_000);
    // Within the same bounds, the correct variant is exhausted without a violation.
    let (explorer, explored) = explore(&spec.replace("forget-vote", "basic"), bounds);
    assert!(explorer.is_exhausted(), "{:?}", explorer.limits());
    assert_eq!(explored[0].verdict, SearchVerdict::Exhausted);
}

/// Returns the Figure 8 run up to n1's second term as leader, with the partition then healed.
fn figure_8() -> String {
    let (prefix, _) =
        lab_raft::FIGURE_8.split_once("@400000").expect("the run should contain n1's second crash");
    format!("{prefix}@252000heal")
}

#[test]
fn finds_lost_committed_entry() {
    let mut session = faultscope_catalogue::open(&figure_8()).expect("the run spec should open");
    session.seek_time(270_000);
    assert_eq!(session.variant().timeline_epoch(session.world()), 3);
    let bounds = Bounds { states: 2_000_000, symmetry: false, ..bounds_for("leader-completeness") };
    let spec = session.spec_without_cursor().to_string();
    let step = session.step();
    let (explorer, explored) = explore(&format!("{spec};t{step}"), bounds.clone());
    assert_replays(&explored, "leader-completeness");
    assert!(explorer.progress().unique < 200_000);
    // With a similar state budget, the correct variant commits nothing, so the property is vacuous.
    let correct_spec = spec.replace("commit-by-counting", "basic");
    let bounds = Bounds { states: explorer.progress().unique * 2, ..bounds };
    let (_, explored) = explore(&format!("{correct_spec};t{step}"), bounds);
    assert_eq!(explored[0].verdict, SearchVerdict::Vacuous);
}

#[test]
fn finds_atomicity_violation_by_impatient_participant() {
    let spec = "commit:impatient;r1;s1;participants=2;clients=1;transfers=1;prepare_work_us=0;disk_us=0-0";
    let (explorer, explored) = explore(spec, Bounds { timers: Some(1), ..bounds_for("ac1") });
    assert_replays(&explored, "ac1");
    assert!(explorer.progress().unique < 100_000);
}

#[test]
fn finds_example_of_blocked_participant() {
    let spec = "commit:2pc;r1;s1;participants=2;clients=1;transfers=1;prepare_work_us=0;disk_us=0-0";
    let bounds =
        Bounds { timers: Some(1), stop_condition: StopCondition::AllTriggered, ..bounds_for("blocked") };
    let (explorer, explored) = explore(spec, bounds);
    assert_replays(&explored, "blocked");
    assert!(explorer.progress().unique < 100_000);
}

#[test]
fn exhausts_small_two_phase_commit() {
    let spec = "commit:2pc;r1;s1;participants=2;clients=1;transfers=1;prepare_work_us=0";
    for disks in [DiskModel::Immediate, DiskModel::Pending] {
        let bounds = Bounds {
            timers: Some(1),
            crashes: Some(1),
            stop_condition: StopCondition::AllTriggered,
            states: 3_000_000,
            disks,
            properties: vec!["ac1", "ac2", "ac3", "money-conserved"],
            ..Bounds::default()
        };
        let (explorer, explored) = explore(spec, bounds);
        assert!(explorer.is_exhausted(), "{:?}", explorer.limits());
        assert!(explored.iter().all(|result| result.verdict == SearchVerdict::Exhausted));
    }
}

/// Two proposers, one ballot each, three acceptors: 190,124 states.
#[test]
#[ignore = "slow"]
fn exhausts_small_paxos() {
    let spec = "paxos:single;r1;s1;learners=0;clients=0;disk_us=0-0;\
        @0+5do.n1.propose.1.7;@0+5do.n2.propose.1.8;t7";
    let bounds = Bounds {
        timers: Some(0),
        crashes: Some(0),
        stop_condition: StopCondition::AllTriggered,
        states: 3_000_000,
        properties: vec!["agreement", "validity", "learned-is-chosen", "promise-kept"],
        ..Bounds::default()
    };
    let (explorer, explored) = explore(spec, bounds.clone());
    assert!(explorer.is_exhausted(), "{:?}", explorer.limits());
    for result in &explored {
        // The run has no learners, but proposers also learn values.
        assert_eq!(result.verdict, SearchVerdict::Exhausted, "{}", result.id);
    }
    // Within the same bounds, a proposer that ignores accepted values violates agreement.
    let bounds =
        Bounds { stop_condition: StopCondition::FirstViolation, properties: vec!["agreement"], ..bounds };
    let (_, explored) = explore(&spec.replace("single", "ignores-accepted"), bounds);
    assert_replays(&explored, "agreement");
}

#[test]
fn monitor_without_state_counts_as_exercised() {
    let (_, explored) = explore("clocks:ntp;r1;s1", bounds_for("offset-error"));
    assert_ne!(explored[0].verdict, SearchVerdict::Vacuous);
}
