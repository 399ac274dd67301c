//! Tests of the lab's monitors, counterexamples and experiments.

mod diagram;

use std::collections::{BTreeMap, BTreeSet};

use faultscope_core::NodeId;
use faultscope_framework::lab::schema::Settings;
use faultscope_labs::failover::LAB;
use faultscope_protocol::failover::{Message, Reply, Stable, View};
use faultscope_protocol::replication::Write;
use faultscope_sim::{MonitorStatus, Step, StepKind, World};
use faultscope_testing::by_tier;

use crate::testing::{
    assert_only_flawed_variants_fail, counterexample, observe, oracle_seeds, oracle_trials, violations_of,
};

#[test]
fn counterexamples_violate_only_naive_variants() {
    assert_only_flawed_variants_fail(
        "witness",
        10,
        &[
            (counterexample(&LAB, "active-passive-async"), "active-passive-async", "acknowledged-survive"),
            (counterexample(&LAB, "two-sites"), "two-sites", "one-active"),
        ],
    );
}

/// The phases that the new active site records on its own clock match those that the monitor observes.
#[test]
fn recorded_outage_phases_match_observed() {
    let spec = "failover:witness;r1;s1;clients=1;latency_us=1000-1000;disk_us=0-0;think_us=1000-1000;@1000000crash.z1";
    let mut session = faultscope_labs::open(spec).expect("the run spec should open");
    session.play_ahead(6_000_000, 500_000);
    let site = session.run().head().world.node(NodeId::server(2)).expect("n2 should exist");
    let state = session.variant().state(site);
    let phases = state["outage"].as_object().expect("n2 should be a running site").values();
    let recorded: Vec<u64> =
        phases.map(|phase| phase.as_u64().expect("every phase should have finished")).collect();
    let seen = session.run().head().properties.iter().find(|property| property.id == "service-back");
    let Some(MonitorStatus::Triggered { evidence, .. }) = seen.map(|property| &property.status) else {
        panic!("service was never restored");
    };
    let observed = ["noticed", "decided", "started", "found"].map(|name| {
        let value =
            evidence.iter().find(|(key, _)| *key == name).map(|(_, value)| value.trim_end_matches(" s"));
        (value.and_then(|value| value.parse::<f64>().ok()).expect("seconds") * 1e6) as u64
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
    for seed in 1..=by_tier(3, 12, 12) {
        for (variant, has_outage) in [("witness", true), ("active-passive-async", false)] {
            let spec = format!("failover:{variant};r1;s{seed};@3000000crash.z2");
            let mut session = faultscope_labs::open(&spec).expect("the run spec should open");
            session.play_ahead(8_000_000, u64::MAX);
            let seen = session.properties().iter().find(|property| property.id == "service-back");
            let is_seen = seen.is_some_and(|seen| matches!(seen.status, MonitorStatus::Triggered { .. }));
            assert_eq!(is_seen, has_outage, "{spec}");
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
        let reply =
            step.body.as_ref().filter(|_| step.kind == StepKind::Reply).and_then(|body| body.get::<Reply>());
        if let Some(&Reply::Written { write }) = reply {
            self.acknowledged.push(write);
            let latest = self.latest.and_then(|view| world.node(view.active)?.durable::<Stable>());
            if latest.is_some_and(|disk| !contains_write(disk, write)) {
                self.violated.insert("acknowledged-survive");
            }
        }
        let Some(disk) = node.durable::<Stable>().filter(|disk| disk.view.active == node.id) else { return };
        let acknowledges = |body: &Message| matches!(body, Message::Written { .. });
        if step.sent.iter().filter_map(|sent| sent.body.get::<Message>()).any(acknowledges) {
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
    for trial in oracle_trials(&LAB, oracle_seeds(8, 8), 8_000_000) {
        let spec = trial.spec().to_string();
        let mut oracle = Oracle::default();
        let run = observe(&spec, 8_000_000, |state, step| oracle.observe(&state.world, step));
        assert!(oracle.acknowledged.len() > 10, "{spec}");
        for id in ["acknowledged-survive", "one-active"] {
            let is_violated = violations_of(&run).contains(id);
            // A second active site that acknowledges nothing is invisible to clients, and so to the
            // oracle.
            let oracle_may_miss = id == "one-active" && is_violated;
            assert!(
                oracle.violated.contains(id) == is_violated || oracle_may_miss,
                "{id} {is_violated}: {spec}"
            );
        }
        seen.extend(oracle.violated);
    }
    assert_eq!(seen, BTreeSet::from(["acknowledged-survive", "one-active"]));
}

/// The trials do not have access to the formulas, so agreement is meaningful.
#[test]
fn experiments_match_formulas() {
    for experiment in LAB.experiments {
        let settings = Settings::defaults(&(experiment.settings)());
        for series in (experiment.series)(&settings).expect("lines") {
            let expected =
                series.statistics[0].reference.expect("the series should have a reference value").value;
            let samples: Vec<f64> = (0..40).filter_map(|seed| (series.trial)(seed).lower_bound()).collect();
            assert_eq!(samples.len(), 40, "{}", series.name);
            let mean = samples.iter().sum::<f64>() / 40.0;
            // Allow for message latency and the client's 10 ms retry interval.
            let tolerance = if expected > 1_000.0 { expected * 0.06 + 5_000.0 } else { 1.0 };
            assert!(
                (mean - expected).abs() <= tolerance,
                "{} {}: {mean}, not {expected}",
                experiment.id,
                series.name
            );
        }
    }
}
