//! Tests of the lab's monitors, on chosen runs and against an oracle.

mod diagram;
mod monitor;
mod products;
mod real_systems;
mod skills;

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    body_of, observe, oracle_seeds, play, random_trial, step_notes, verdict_on, violated_invariants,
    violations_of,
};
use faultscope_core::NodeId;
use faultscope_protocol::detector::{Message, Note};
use faultscope_sim::{Action, ActionTime, RunSpec, ScheduledAction, Status, Step, StepKind, World};
use lab_detector::LAB;

faultscope_conformance::tests!(lab_detector::LAB);

fn violated_properties(spec: &str) -> BTreeSet<&'static str> {
    violated_invariants(&LAB, spec, 12).into_iter().collect()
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
        let session = play(&LAB, &spec, 60_000_000);
        let is_met = verdict_on(&session, "accuracy").is_satisfied();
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
        let mut oracle = Self::default();
        let run = observe(&LAB, &spec.to_string(), until_us, |_, step| oracle.observe(step));
        oracle.finish(&run.head().world);
        (oracle, violations_of(&run))
    }

    fn observe(&mut self, step: &Step) {
        let Some(id) = step.node else { return };
        if matches!(step.kind, StepKind::Crash | StepKind::Restart) {
            self.suspicions.retain(|(observer, _)| *observer != id);
            self.generations.retain(|(observer, _), _| *observer != id);
            self.noticed.retain(|(observer, _)| *observer != id);
            self.pings.retain(|(observer, _), _| *observer != id);
        }
        for note in step_notes::<Note>(step) {
            match *note {
                Note::Suspects { peer, .. } => drop(self.suspicions.insert((id, peer))),
                Note::Trusts { peer, .. } => drop(self.suspicions.remove(&(id, peer))),
                Note::Restarted { peer } => drop(self.noticed.insert((id, peer))),
                _ => {}
            }
        }
        let delivered = body_of(step, StepKind::Deliver);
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
        for (seed, without) in oracle_seeds(4).zip(["", "new-life"].into_iter().cycle()) {
            let base_rule = if id == "send-only" { "await-ack" } else { "count-all" };
            let without =
                if without.is_empty() { base_rule.to_owned() } else { format!("{base_rule}+{without}") };
            let mut spec = random_trial(&LAB, id, &[("without", &without)], seed, 6_000_000).spec();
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
