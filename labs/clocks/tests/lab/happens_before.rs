//! Tests of the monitors against an oracle that builds the graph of events and compares every pair.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{observe, oracle_seeds, random_trial};
use faultscope_core::NodeId;
use faultscope_protocol::clocks::logical::{Process, Timestamp};
use faultscope_sim::{Action, Step, StepKind, World};
use lab_clocks::LAB;

const UNTIL_US: u64 = 4_000_000;
const WEAK: &str = "clock-condition";
const STRONG: &str = "strong-clock-condition";

struct Event {
    timestamp: Timestamp,
    /// Whether each earlier event happened before this one.
    ancestors: Vec<bool>,
    /// The step in which the process revealed the timestamp.
    revealed: Option<u64>,
}

/// Takes events from inputs and node states, whereas the monitors take them from notes.
#[derive(Default)]
struct Graph {
    events: Vec<Event>,
    timelines: BTreeMap<NodeId, Vec<usize>>,
    sends: BTreeMap<u64, usize>,
    /// The times at which each node's pending writes complete, in microseconds.
    pending_us: BTreeMap<NodeId, Vec<u64>>,
}

impl Graph {
    fn observe(&mut self, world: &World, step: &Step) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        let Self { events, timelines, sends, pending_us } = self;
        let timeline = timelines.entry(node.id).or_default();
        let pending = node.pending_writes().map(|write| write.durable_at_us).collect();
        let pending = pending_us.insert(node.id, pending).unwrap_or_default();
        if step.kind == StepKind::Crash {
            // Timestamps cannot tell which events survive, because a wall clock may repeat them or go back.
            let kept = if let Some(Action::Crash { keep, .. }) = step.action { keep as usize } else { 0 };
            let completed = pending.iter().take_while(|&&at_us| at_us <= step.at_us).count();
            let survivors = kept.clamp(completed, pending.len());
            timeline.truncate(timeline.len() - pending.len() + survivors);
            for &event in &timeline[timeline.len() - survivors..] {
                events[event].revealed = Some(step.number);
            }
            assert_eq!(step.notes.len(), survivors, "each event on the disk should have a note");
        }
        let Some(&Process { clock }) = node.machine() else { return };
        if matches!(step.kind, StepKind::Deliver | StepKind::Timer | StepKind::Command) {
            let parents: Vec<usize> =
                timeline.last().copied().into_iter().chain(step.message.map(|id| sends[&id])).collect();
            let precedes =
                |event, parent: usize| event == parent || event < parent && events[parent].ancestors[event];
            let ancestors = (0..events.len())
                .map(|event| parents.iter().any(|&parent| precedes(event, parent)))
                .collect();
            timeline.push(events.len());
            events.push(Event { timestamp: clock, ancestors, revealed: None });
        }
        let written = timeline.len() - node.pending_writes().len();
        let mut sent = step.sent.iter();
        for (note, &event) in step.notes.iter().zip(&timeline[written - step.notes.len()..]) {
            events[event].revealed = Some(step.number);
            if note.name() == "sent" {
                sends.insert(sent.next().expect("a message should be sent").id, event);
            }
        }
    }

    /// Returns the first step at which a pair of events violates `property`.
    fn first_violation(&self, property: &str) -> Option<u64> {
        let events = || self.events.iter().enumerate().filter(|(_, event)| event.revealed.is_some());
        let pairs = events().flat_map(|first| events().map(move |(_, second)| (first, second)));
        let wrong = pairs.filter(|&((index, first), second)| {
            let is_cause = second.ancestors.get(index) == Some(&true);
            is_cause == (property == WEAK) && is_cause != is_less(first.timestamp, second.timestamp)
        });
        wrong.filter_map(|((_, first), second)| first.revealed.max(second.revealed)).min()
    }
}

fn is_less(first: Timestamp, second: Timestamp) -> bool {
    match (first.vector(), second.vector()) {
        (Some(a), Some(b)) => a != b && a.entries().iter().zip(b.entries()).all(|(a, b)| a <= b),
        _ => first < second,
    }
}

/// Asserts that each monitor fails at the same step as the oracle, and returns whether any does.
fn is_violated(spec: &str) -> bool {
    let (mut graph, mut violations) = (Graph::default(), BTreeMap::new());
    observe(&LAB, spec, UNTIL_US, |state, step| {
        graph.observe(&state.world, step);
        for property in state.properties.iter().filter(|property| [WEAK, STRONG].contains(&property.id)) {
            let first: &mut Option<u64> = violations.entry(property.id).or_default();
            *first = first.or(property.is_violated().then_some(step.number));
        }
    });
    for (property, step) in &violations {
        assert_eq!(*step, graph.first_violation(property), "{property}: {spec}");
    }
    violations.values().any(Option::is_some)
}

#[test]
#[ignore = "slow"]
fn monitors_agree_with_the_event_graph() {
    let correct = [("vector", None), ("lamport", None), ("hybrid", None)];
    let naive = [
        ("wall-clock", None),
        ("no-maximum", None),
        ("lamport-causality", None),
        ("lamport", Some(("without", "persist-clock"))),
    ];
    let mut broken = BTreeSet::new();
    for (id, setting) in correct.into_iter().chain(naive) {
        for seed in oracle_seeds(10) {
            let spec = random_trial(&LAB, id, setting.as_slice(), seed, UNTIL_US).spec().to_string();
            let slow_disks = spec.replacen(";@", ";processes=4;disk_us=5000-40000;@", 1);
            broken.extend([spec, slow_disks].iter().filter(|spec| is_violated(spec)).map(|_| (id, setting)));
        }
    }
    assert_eq!(broken, BTreeSet::from(naive));
}

#[test]
fn an_interrupted_receipt_counts_only_if_its_write_survives() {
    let run = |variant: &str, kept: u32| {
        is_violated(&format!(
            "clocks:{variant};r1;s1;automatic=off;disk_us=5000-5000;@1000do.n1.event;@10000do.n1.send.n2;\
             @27000crash.n2.{kept};@40000restart.n2;@50000do.n2.event"
        ))
    };
    assert!(!run("vector", 0) && !run("vector", 1));
    assert!(run("lamport-causality", 0) && !run("lamport-causality", 1));
}
