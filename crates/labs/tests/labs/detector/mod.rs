//! Tests of the lab's monitors against an oracle, and of the naive variants' counterexamples.

mod diagram;
mod experiments;
mod monitor;

use std::collections::{BTreeMap, BTreeSet};

use faultscope_core::NodeId;
use faultscope_framework::analysis::check::{FaultPlan, Trial};
use faultscope_framework::lab::Correctness;
use faultscope_labs::detector::LAB;
use faultscope_protocol::detector::{Message, Note};
use faultscope_sim::{Action, ActionTime, RunSpec, ScheduledAction, Status, Step, StepKind, World};

use crate::testing::{oracle_seeds, violated_invariants};

fn violated_properties(spec: &str) -> BTreeSet<&'static str> {
    violated_invariants(spec, 12).into_iter().collect()
}

#[test]
fn counterexamples_violate_only_naive_variants() {
    let mut count = 0;
    for variant in LAB.variants {
        let Correctness::Naive { broken_by, .. } = variant.info().correctness else { continue };
        // The eager variant violates only a liveness property.
        if variant.info().id != "eager" {
            assert!(!violated_properties(broken_by).is_empty(), "{broken_by}");
        }
        let correct_spec = broken_by.replacen(";r1;s1", ";r1;s1;without=none", 1);
        assert_eq!(violated_properties(&correct_spec), BTreeSet::new(), "{correct_spec}");
        count += 1;
    }
    assert_eq!(count, 5);
}

/// The completeness deadline allows for a tolerant phi estimate and for an observer that has just resumed.
#[test]
fn completeness_allows_for_slower_observers() {
    for spec in [
        "detector:phi;r1;s1;deviation_us=1000000;@5000000crash.n3",
        "detector:phi;r1;s31;loss_ppm=800000;@6000000crash.n3",
        "detector:phi;r1;s1;@1000000do.n1.hang;@1100000crash.n3;@8000000do.n1.wake",
        "detector:ping;r1;s1;@1000000do.n1.hang;@1100000crash.n3;@8000000do.n1.wake",
    ] {
        assert_eq!(violated_properties(spec), BTreeSet::new(), "{spec}");
    }
}

/// After a pause, heartbeats arrive in a burst and the estimated interval collapses. If the settings do not
/// then cover one interval, phi suspects forever, which is outside its assumptions.
#[test]
fn phi_accuracy_requires_margin_of_one_interval() {
    let evaluate = |overrides: &str| {
        let spec = format!("detector:phi;r1;s3{overrides};@3700000pause.n4;@13700000resume.n4");
        let mut session = faultscope_labs::open(&spec).expect("the run spec should open");
        session.play_ahead(60_000_000, 200_000);
        let accuracy = session.properties().iter().find(|property| property.id == "accuracy");
        let is_met = accuracy.is_some_and(|property| {
            faultscope_framework::analysis::verdict::for_session(&session, property).is_satisfied()
        });
        (is_met, faultscope_framework::analysis::assumptions::violations(&session, u64::MAX).is_empty())
    };
    for overrides in ["", ";interval_us=260000", ";pause_us=0;deviation_us=50000"] {
        assert_eq!(evaluate(overrides), (true, true), "{overrides}");
    }
    for overrides in [";interval_us=400000", ";pause_us=0", ";look_us=320000"] {
        assert_eq!(evaluate(overrides), (false, false), "{overrides}");
    }
}

/// An oracle that derives violations from a run's messages and notes. It shares no code with the monitors.
#[derive(Default)]
struct Oracle {
    /// The current `(observer, peer)` suspicions, according to the notes.
    suspicions: BTreeSet<(NodeId, NodeId)>,
    /// The highest generation that each observer has received from each peer.
    generations: BTreeMap<(NodeId, NodeId), u32>,
    /// Restarts noticed before a direct message from the new generation arrived.
    noticed: BTreeSet<(NodeId, NodeId)>,
    /// The pings of each pair since the observer booted, and whether each was acknowledged before the next.
    pings: BTreeMap<(NodeId, NodeId), Vec<(u64, bool)>>,
    violated: BTreeSet<&'static str>,
}

impl Oracle {
    fn replay(spec: &RunSpec, until_us: u64) -> (Self, BTreeSet<&'static str>) {
        let mut session = faultscope_labs::open_spec(spec).expect("the run spec should open");
        session.play_ahead(until_us, u64::MAX);
        let mut oracle = Self::default();
        session.run().replay(1, session.len(), |_, step| oracle.observe(step));
        oracle.finish(&session.run().head().world);
        let properties = session.properties().iter().filter(|property| property.is_violated());
        (oracle, properties.map(|property| property.id).collect())
    }

    fn observe(&mut self, step: &Step) {
        let Some(id) = step.node else { return };
        if matches!(step.kind, StepKind::Crash | StepKind::Restart) {
            self.suspicions.retain(|(observer, _)| *observer != id);
            self.generations.retain(|(observer, _), _| *observer != id);
            self.noticed.retain(|(observer, _)| *observer != id);
            self.pings.retain(|(observer, _), _| *observer != id);
        }
        for note in step.notes.iter().filter_map(|note| note.get::<Note>()) {
            match *note {
                Note::Suspects { peer, .. } => drop(self.suspicions.insert((id, peer))),
                Note::Trusts { peer, .. } => drop(self.suspicions.remove(&(id, peer))),
                Note::Restarted { peer } => drop(self.noticed.insert((id, peer))),
                _ => {}
            }
        }
        let delivered =
            step.body.as_ref().filter(|_| step.kind == StepKind::Deliver).and_then(|body| body.get());
        let announced = match delivered {
            Some(Message::Heartbeat { life } | Message::Ping { life, .. }) => step.from.zip(Some(*life)),
            Some(Message::Ack { about, life, .. }) => Some((*about, *life)),
            _ => None,
        };
        if let Some((peer, life)) = announced {
            let known = self.generations.entry((id, peer)).or_insert(life);
            if *known < life && !self.noticed.remove(&(id, peer)) {
                self.violated.insert("restart-noticed");
            }
            *known = life.max(*known);
        }
        if let (Some(Message::Ack { number, .. } | Message::SynAck { number }), Some(peer)) =
            (delivered, step.from)
            && let Some(last) = self.pings.get_mut(&(id, peer)).and_then(|pings| pings.last_mut())
        {
            last.1 |= last.0 == *number;
        }
        for sent in &step.sent {
            let Some(&(Message::Ping { number, .. } | Message::Syn { number })) = sent.body.get() else {
                continue;
            };
            let pings = self.pings.entry((id, sent.to)).or_default();
            let missing = pings.iter().rev().take(10).filter(|(_, is_answered)| !is_answered).count();
            if missing >= 5 && !self.suspicions.contains(&(id, sent.to)) {
                self.violated.insert("flapping-seen");
            }
            pings.push((number, false));
        }
    }

    /// Checks completeness at the end of the run, when every crashed member has long been down.
    fn finish(&mut self, world: &World) {
        let with_status =
            |status: Status| world.servers().filter(move |node| node.status == status).map(|node| node.id);
        let mut pairs = with_status(Status::Up)
            .flat_map(|observer| with_status(Status::Down).map(move |dead| (observer, dead)));
        if pairs.any(|pair| !self.suspicions.contains(&pair)) {
            self.violated.insert("completeness");
        }
    }
}

#[test]
fn monitors_agree_with_oracle() {
    let mut seen = BTreeSet::new();
    for (id, properties) in [
        ("heartbeat", &["completeness", "restart-noticed"][..]),
        ("phi", &["completeness", "restart-noticed"]),
        ("swim", &["completeness", "restart-noticed"]),
        ("ping", &["completeness", "restart-noticed", "flapping-seen"]),
        ("send-only", &["completeness", "restart-noticed", "flapping-seen"]),
    ] {
        let variant = LAB.variant(id).expect("the variant should exist");
        for (seed, without) in oracle_seeds(2, 4).zip(["", "new-life"].into_iter().cycle()) {
            let schema = variant.settings();
            let base_rule = if id == "send-only" { "await-ack" } else { "count-all" };
            let without =
                if without.is_empty() { base_rule.to_owned() } else { format!("{base_rule}+{without}") };
            let settings =
                faultscope_framework::lab::config_builder::parse_settings(&schema, [("without", &*without)])
                    .expect("rules");
            let faults = FaultPlan::Random(seed);
            let trial = Trial { lab: &LAB, variant, settings, seed, faults, until_us: 6_000_000 };
            let mut spec = trial.spec();
            // After all faults have healed, crash one member permanently.
            let crash = Action::Crash { node: NodeId::server(2), keep: 0 };
            spec.actions.push(ScheduledAction {
                time: ActionTime { at_us: 20_000_000, after_steps: 0 },
                action: crash,
            });
            let (oracle, violated) = Oracle::replay(&spec, 45_000_000);
            for property in properties {
                assert_eq!(
                    oracle.violated.contains(property),
                    violated.contains(property),
                    "{property}: {spec}"
                );
            }
            seen.extend(oracle.violated);
        }
    }
    assert_eq!(seen, BTreeSet::from(["completeness", "restart-noticed", "flapping-seen"]));
}
