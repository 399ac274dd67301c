//! Tests of the monitors against an oracle that keeps the whole trace and applies the definitions literally.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    observe, oracle_seeds, oracle_trials, step_notes, violated_properties, violations_of,
};
use faultscope_core::NodeId;
use faultscope_protocol::broadcast::{BroadcastId, Note, Process};
use faultscope_sim::{Run, Step, World};
use lab_broadcast::LAB;

const UNTIL_US: u64 = 4_000_000;
const DELIVERY_PROPERTIES: [&str; 4] = ["integrity", "fifo-order", "causal-order", "total-order"];

#[derive(Default)]
struct Trace {
    /// What the sender had broadcast or delivered before each message.
    causes: BTreeMap<BroadcastId, Vec<BroadcastId>>,
    logs: BTreeMap<NodeId, Vec<BroadcastId>>,
    violations: BTreeSet<&'static str>,
}

impl Trace {
    fn observe(&mut self, world: &World, step: &Step) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        for &note in step_notes::<Note>(step) {
            match note {
                Note::Broadcast { id } => {
                    let own = self.causes.keys().filter(|earlier| earlier.sender == node.id);
                    self.causes.insert(id, own.chain(self.log(node.id)).copied().collect());
                }
                Note::Delivered { id } => self.deliver(node.id, id),
                _ => {}
            }
        }
        // The notes alone account for the disk, whenever the process crashes.
        if let Some(Some(disk)) = node.durable::<Option<Process>>() {
            assert!(self.log(node.id).ends_with(&disk.queue.log), "deliveries at step {}", step.number);
            let last = self.causes.keys().rfind(|id| id.sender == node.id);
            assert_eq!(last.map_or(0, |id| id.sequence), disk.sent, "broadcasts at step {}", step.number);
        }
    }

    fn log(&self, process: NodeId) -> &[BroadcastId] {
        self.logs.get(&process).map_or(&[], Vec::as_slice)
    }

    fn deliver(&mut self, process: NodeId, id: BroadcastId) {
        let log = self.log(process);
        let missing: Vec<_> = self.causes[&id].iter().filter(|cause| !log.contains(cause)).collect();
        let verdicts = [
            log.contains(&id),
            missing.iter().any(|cause| cause.sender == id.sender),
            !missing.is_empty(),
            self.logs.values().any(|other| other.get(log.len()).is_some_and(|&other| other != id)),
        ];
        for (property, _) in
            DELIVERY_PROPERTIES.into_iter().zip(verdicts).filter(|&(_, is_violated)| is_violated)
        {
            self.violations.insert(property);
        }
        self.logs.entry(process).or_default().push(id);
    }

    /// Returns whether one of `processes` has not delivered one of `messages`.
    fn lacks<'a>(&self, processes: &[NodeId], mut messages: impl Iterator<Item = &'a BroadcastId>) -> bool {
        messages.any(|id| processes.iter().any(|&process| !self.log(process).contains(id)))
    }
}

/// Plays a run, and asserts that each monitor of deliveries fails at the same step as the oracle.
fn audit(spec: &str) -> (Run, Trace) {
    let mut trace = Trace::default();
    let run = observe(&LAB, spec, UNTIL_US, |state, step| {
        trace.observe(&state.world, step);
        for property in state.properties.iter().filter(|property| DELIVERY_PROPERTIES.contains(&property.id))
        {
            let expected = trace.violations.contains(property.id);
            assert_eq!(property.is_violated(), expected, "{}: {spec};t{}", property.id, step.number);
        }
    });
    (run, trace)
}

#[test]
fn order_and_integrity_agree_with_the_trace() {
    let mut violated = BTreeSet::new();
    for trial in oracle_trials(&LAB, &[], 10, UNTIL_US) {
        let flaw = match trial.variant.info().id {
            "reliable" => "without=deduplicate",
            "causal" | "fifo" | "total" | "isis" => "without=hold-back",
            _ => "processes=3",
        };
        for settings in [flaw, "processes=4;disk_us=1000-9000"] {
            let spec = trial.spec().to_string().replacen(";@", &format!(";{settings};@"), 1);
            violated.extend(violations_of(&audit(&spec).0));
        }
    }
    assert!(DELIVERY_PROPERTIES.iter().all(|id| violated.contains(id)), "{violated:?}");
}

#[test]
fn deliveries_whose_write_survives_a_crash_are_counted() {
    for (node, at_us) in [("n1", 12_000), ("n2", 27_000)] {
        let (run, trace) = audit(&format!(
            "broadcast:total;r1;s1;automatic=off;disk_us=5000-5000;@10000do.n1.broadcast;@{at_us}crash.{node}.1;\
             @40000restart.{node};@80000do.n2.broadcast"
        ));
        assert_eq!(violations_of(&run), BTreeSet::new());
        assert_eq!(trace.logs.values().map(Vec::len).collect::<Vec<_>>(), [2, 2, 2]);
    }
}

#[test]
fn crash_reports_exactly_the_surviving_writes() {
    for kept in 0..=2 {
        let (_, trace) = audit(&format!(
            "broadcast:reliable;r1;s1;automatic=off;disk_us=5000-5000;@1000do.n1.broadcast;@2000do.n1.broadcast;\
             @3000crash.n1.{kept}"
        ));
        assert_eq!(trace.causes.len(), kept);
        assert_eq!([1, 2].map(|number| trace.log(NodeId::server(number)).len()), [kept, 0]);
    }
}

/// Returns a run in which Alice broadcasts twice over lossy links, which are repaired after `fault`.
fn lossy_run(variant: &str, settings: &str, seed: u64, fault: &str) -> String {
    format!(
        "broadcast:{variant};r1;s{seed};automatic=off;{settings}@1000loss.400000;@10000do.n1.broadcast;\
         @20000do.n1.broadcast;{fault}@90000loss.0"
    )
}

/// The monitors predict at the crash what the survivors will have delivered once the run is over.
#[test]
fn agreement_predicts_the_final_deliveries() {
    let processes = [1, 2, 3].map(NodeId::server);
    for (variant, settings, property, is_flawed) in [
        ("best-effort", "", "agreement", true),
        ("reliable", "", "agreement", false),
        ("causal", "relay=on;", "agreement", false),
        ("total", "relay=on;", "agreement", false),
        ("uniform", "", "uniform-agreement", false),
        ("uniform", "without=majority;", "uniform-agreement", true),
    ] {
        let counted = &processes[usize::from(property == "agreement")..];
        let mut has_failed = false;
        for seed in oracle_seeds(80) {
            let fault = format!("@20500pause.n3;@{}crash.n1;@80000resume.n3;", 21_000 + seed % 8 * 5_000);
            let spec = lossy_run(variant, settings, seed, &fault);
            let (run, trace) = audit(&spec);
            let expected =
                trace.lacks(&processes[1..], counted.iter().flat_map(|&process| trace.log(process)));
            assert_eq!(violations_of(&run).contains(property), expected, "{spec}");
            has_failed |= expected;
        }
        assert_eq!(has_failed, is_flawed, "{variant};{settings}");
    }
}

#[test]
fn validity_agrees_with_the_final_deliveries() {
    let mut failing = BTreeSet::new();
    for variant in LAB.variants.iter().map(|variant| variant.info().id) {
        for spec in oracle_seeds(40).map(|seed| lossy_run(variant, "", seed, "")) {
            let (_, trace) = audit(&spec);
            let expected = trace.lacks(&[1, 2, 3].map(NodeId::server), trace.causes.keys());
            assert_eq!(violated_properties(&LAB, &spec, 10).contains(&"validity"), expected, "{spec}");
            failing.extend(expected.then_some(variant));
        }
    }
    assert_eq!(failing, BTreeSet::from(["no-retransmission"]));
}
