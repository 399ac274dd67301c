//! Tests of the lab's monitors and experiments.

mod diagram;
mod skills;

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    all_series, assert_agrees, body_of, is_triggered, observe, oracle_trials, play, property_of,
    reference_value, sent_messages, state_of, trial_mean, violations_of,
};
use faultscope_core::NodeId;
use faultscope_lab::units::parse_duration_us;
use faultscope_protocol::failover::{Message, Reply, Stable, View};
use faultscope_protocol::replication::Write;
use faultscope_sim::{MonitorStatus, Step, StepKind, World};
use lab_failover::{EXPERIMENTS, LAB};

faultscope_conformance::tests!(lab_failover::LAB);

/// The phases that the new active site records on its own clock match those that the monitor observes.
#[test]
fn recorded_outage_phases_match_observed() {
    let spec = "failover:witness;r1;s1;clients=1;latency_us=1000-1000;disk_us=0-0;think_us=1000-1000;@1000000crash.z1";
    let session = play(&LAB, spec, 6_000_000);
    let state = state_of(&session, NodeId::server(2));
    let phases = state["outage"].as_object().expect("n2 should be a running site").values();
    let recorded: Vec<u64> =
        phases.map(|phase| phase.as_u64().expect("every phase should have finished")).collect();
    let MonitorStatus::Triggered { evidence, .. } = &property_of(&session, "service-back").status else {
        panic!("service was never restored");
    };
    let observed = ["noticed", "decided", "started", "found"].map(|name| {
        let (_, value) = evidence.iter().find(|(key, _)| *key == name).expect("every phase should be named");
        let (number, unit) = value.split_once(' ').expect("a duration should have a unit");
        let unit_us = parse_duration_us(&format!("1{unit}")).expect("the unit should be known");
        (number.parse::<f64>().expect("a number") * unit_us as f64) as u64
    });
    assert_eq!(recorded.len(), observed.len());
    for (recorded, observed) in recorded.iter().zip(observed) {
        assert!(
            recorded.abs_diff(observed) <= 5_000,
            "{recorded} µs on the site's clock, but {observed} µs observed"
        );
    }
    assert!(recorded[0] >= 495_000 && recorded[1] >= 200_000 && recorded[2] == 300_000, "{recorded:?}");
}

/// A crash of the standby blocks clients only under synchronous replication.
#[test]
fn outage_requires_a_blocked_write() {
    for seed in 1..=12 {
        for (variant, has_outage) in [("witness", true), ("active-passive-async", false)] {
            let spec = format!("failover:{variant};r1;s{seed};@3000000crash.z2");
            assert_eq!(is_triggered(&play(&LAB, &spec, 8_000_000), "service-back"), has_outage, "{spec}");
        }
    }
}

/// An oracle that derives violations from durable state and messages. It shares no code with the monitors.
#[derive(Default)]
struct Oracle {
    acknowledged: Vec<Write>,
    /// The latest view that its own active site has persisted.
    latest: Option<View>,
    /// The sites that acknowledged writes in each epoch.
    writers: BTreeMap<u32, BTreeSet<NodeId>>,
    violated: BTreeSet<&'static str>,
}

impl Oracle {
    fn observe(&mut self, world: &World, step: &Step) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        if let Some(&Reply::Written { write }) = body_of(step, StepKind::Reply) {
            self.acknowledged.push(write);
            let latest = self.latest.and_then(|view| world.node(view.active)?.durable::<Stable>());
            if latest.is_some_and(|disk| !contains_write(disk, write)) {
                self.violated.insert("acknowledged-survive");
            }
        }
        let Some(disk) = node.durable::<Stable>().filter(|disk| disk.view.active == node.id) else { return };
        let acknowledges = |body: &Message| matches!(body, Message::Written { .. });
        if sent_messages::<Message>(step).any(acknowledges) {
            let writers = self.writers.entry(disk.view.epoch).or_default();
            writers.insert(node.id);
            if writers.len() > 1 {
                self.violated.insert("one-active");
            }
        }
        if self.latest < Some(disk.view) {
            let is_other = self.latest.is_some_and(|latest| latest.active != node.id);
            self.latest = Some(disk.view);
            if is_other && self.acknowledged.iter().any(|write| !contains_write(disk, *write)) {
                self.violated.insert("acknowledged-survive");
            }
        }
    }
}

fn contains_write(disk: &Stable, write: Write) -> bool {
    disk.log.iter().any(|(_, record)| record.write == Some(write))
}

#[test]
fn monitors_agree_with_oracle() {
    let mut seen = BTreeSet::new();
    for trial in oracle_trials(&LAB, &[], 8, 8_000_000) {
        let spec = trial.spec().to_string();
        let mut oracle = Oracle::default();
        let run = observe(&LAB, &spec, 8_000_000, |state, step| oracle.observe(&state.world, step));
        assert!(oracle.acknowledged.len() > 10, "{spec}");
        // A second active site that acknowledges nothing is invisible to clients, and so to the oracle.
        let ids = ["acknowledged-survive", "one-active"];
        assert_agrees(&oracle.violated, &violations_of(&run), &ids, "one-active", &spec);
        seen.extend(oracle.violated);
    }
    assert_eq!(seen, BTreeSet::from(["acknowledged-survive", "one-active"]));
}

/// The trials do not have access to the formulas, so agreement is meaningful.
#[test]
fn data_loss_matches_formula() {
    for series in all_series(EXPERIMENTS, "failover-rpo", &[]) {
        let (mean, expected) = (trial_mean(&series, 40), reference_value(&series));
        assert!((mean - expected).abs() <= 1.0, "{}: {mean}, not {expected}", series.name);
    }
}

#[test]
fn crashed_active_site_is_not_a_standby() {
    let session = play(&LAB, "failover:sync;r1;s1;@1000crash.n1;@2000crash.n2", 10_000);
    assert!(state_of(&session, NodeId::server(1))["role"].is_null());
    assert_eq!(state_of(&session, NodeId::server(2))["role"], "standby");
}
