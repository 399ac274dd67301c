//! Tests of the monitors against an oracle that keeps every note and applies the definitions literally.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    counterexample, observe, oracle_seeds, oracle_trials, play, property_of, rule_counterexample, step_notes,
    violated_in, violated_invariants, violated_properties, violations_of,
};
use faultscope_core::NodeId;
use faultscope_lab::i18n::Lang;
use faultscope_protocol::crdt::{Command, Data, Note, Operation, REPLICAS, Replica, Tag, Value};
use faultscope_sim::{MonitorStatus, Run, Step, World};
use lab_crdt::LAB;

const UNTIL_US: u64 = 4_000_000;

#[derive(Default)]
struct Trace {
    /// Each edit, and the edits that its replica had applied before.
    edits: BTreeMap<Tag, (Operation, BTreeSet<Tag>)>,
    /// The edits that each replica has applied, and its value.
    replicas: BTreeMap<NodeId, (BTreeSet<Tag>, Value)>,
    violations: BTreeSet<&'static str>,
}

impl Trace {
    fn observe(&mut self, world: &World, step: &Step) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        step_notes(step).for_each(|note| self.record(node.id, note));
        let Some(Some(disk)) = node.durable::<Option<Replica>>() else { return };
        let Some((applied, value)) = self.replicas.get(&node.id) else { return };
        assert_eq!(*value, disk.state.value(), "the notes account for the disk at step {}", step.number);
        if step.notes.is_empty() {
            return;
        }
        let mut verdicts = self.intent(applied, value);
        verdicts.push(("no-interleaving", !self.is_interleaved(&disk.state.data)));
        verdicts.push((
            "strong-convergence",
            self.replicas.values().all(|other| other.0 != *applied || other.1 == *value),
        ));
        self.violations.extend(verdicts.iter().filter(|(_, holds)| !holds).map(|(id, _)| id));
    }

    fn applied(&self, replica: NodeId) -> BTreeSet<Tag> {
        self.replicas.get(&replica).map(|(applied, _)| applied.clone()).unwrap_or_default()
    }

    fn record(&mut self, replica: NodeId, note: &Note) {
        let mut applied = self.applied(replica);
        let (tags, value) = match note {
            Note::Edited { operation, value } => {
                self.edits.insert(operation.tag, (operation.clone(), applied.clone()));
                (vec![operation.tag], value)
            }
            Note::Applied { tag, value, .. } => (vec![*tag], value),
            Note::Merged { from, version, value } => {
                let was_sent = |tag: &Tag| tag.sequence <= version.0[usize::from(tag.replica.number()) - 1];
                (self.applied(*from).into_iter().filter(was_sent).collect(), value)
            }
            _ => return,
        };
        applied.extend(tags);
        self.replicas.insert(replica, (applied, value.clone()));
    }

    /// Returns whether `value` meets each specification of its type.
    fn intent(&self, applied: &BTreeSet<Tag>, value: &Value) -> Vec<(&'static str, bool)> {
        let edits: Vec<_> = applied.iter().map(|tag| &self.edits[tag]).collect();
        let all = || edits.iter().map(|(edit, _)| edit);
        let observers =
            |tag| edits.iter().filter(move |(_, seen)| seen.contains(&tag)).map(|(edit, _)| edit.command);
        match value {
            Value::Set(items) => {
                let present = all().filter_map(|edit| match edit.command {
                    Command::Add(item) if observers(edit.tag).all(|later| later != Command::Remove(item)) => {
                        Some(item)
                    }
                    _ => None,
                });
                vec![("add-wins", BTreeSet::from_iter(present).iter().eq(items))]
            }
            Value::Counter(count) => {
                let sum: i64 =
                    all().map(|edit| if edit.command == Command::Increment { 1 } else { -1 }).sum();
                vec![("counts-every-update", sum == *count)]
            }
            Value::Register(values) => {
                let mut writes: Vec<_> = all().collect();
                writes.sort_by_key(|write| (write.time, write.tag.replica));
                let held = || values.iter().copied().map(Command::Set);
                let concurrent = writes.iter().filter(|write| observers(write.tag).next().is_none());
                vec![
                    ("last-writer-wins", held().eq(writes.last().map(|write| write.command))),
                    ("keeps-concurrent-writes", held().eq(concurrent.map(|write| write.command))),
                ]
            }
            Value::Text(_) => Vec::new(),
        }
    }

    fn is_interleaved(&self, data: &Data) -> bool {
        let Data::Text(text) = data else { return false };
        let tags: Vec<_> = text.visible().map(|character| character.timestamp.tag).collect();
        tags.iter().enumerate().any(|(index, middle)| {
            tags[..index].iter().filter(|left| !self.edits[middle].1.contains(left)).any(|&left| {
                tags[index + 1..]
                    .iter()
                    .any(|right| right.replica == left.replica && self.edits[right].0.targets == [left])
            })
        })
    }
}

/// Plays a run, and asserts that each invariant fails at the same step as the oracle.
fn audit(spec: &str) -> (Run, Trace) {
    let mut trace = Trace::default();
    let run = observe(&LAB, spec, UNTIL_US, |state, step| {
        trace.observe(&state.world, step);
        for property in state.properties.iter().filter(|property| property.id != "eventual-delivery") {
            let expected = trace.violations.contains(property.id);
            assert_eq!(property.is_violated(), expected, "{}: {spec};t{}", property.id, step.number);
        }
    });
    (run, trace)
}

#[test]
fn invariants_agree_with_the_trace() {
    let mut violated = BTreeSet::new();
    for trial in oracle_trials(&LAB, &[], 10, UNTIL_US) {
        let spec = trial.spec().to_string();
        if !trial.variant.settings().iter().any(|setting| setting.key == "sync_us") {
            continue;
        }
        for settings in
            ["without=tie-break", "without=tombstones", "disk_us=1000-30000;latency_us=1000-300000"]
        {
            violated.extend(violations_of(&audit(&spec.replacen(";@", &format!(";{settings};@"), 1)).0));
        }
    }
    let expected =
        ["add-wins", "counts-every-update", "last-writer-wins", "no-interleaving", "strong-convergence"];
    assert_eq!(violated, expected.into());
}

#[test]
fn convergence_and_intent_are_judged_separately() {
    for (variant, correct, property) in [
        ("union", "or-set", "add-wins"),
        ("newest-list", "or-set", "add-wins"),
        ("two-phase-set", "or-set", "add-wins"),
        ("max-counter", "counter", "counts-every-update"),
        ("text-by-halving", "text", "no-interleaving"),
        ("text-by-index", "text", "strong-convergence"),
        ("unordered-operations", "or-set-operations", "strong-convergence"),
    ] {
        let spec = counterexample(&LAB, variant);
        assert_eq!(violations_of(&audit(spec).0), [property].into(), "{variant}");
        assert_eq!(violations_of(&audit(&spec.replace(variant, correct)).0), [].into(), "{variant}");
    }
    let tie = rule_counterexample(&LAB, "tie-break");
    // Each replica keeps its own write, so one of them also lacks the winner.
    assert_eq!(violations_of(&audit(tie).0), ["last-writer-wins", "strong-convergence"].into());
    assert_eq!(violations_of(&audit(&tie.replace(";without=tie-break", "")).0), [].into());
}

#[test]
fn edit_counts_only_if_its_write_survives_a_crash() {
    for kept in 0..=2 {
        let (run, trace) = audit(&format!(
            "crdt:counter;r1;s1;automatic=off;disk_us=5000-5000;@1000do.n1.increment;@2000do.n1.increment;\
             @3000crash.n1.{kept};@9000restart.n1;@20000do.n1.decrement"
        ));
        assert_eq!(violations_of(&run), [].into());
        assert_eq!(trace.replicas[&REPLICAS[2]].1, Value::Counter(kept - 1));
    }
}

#[test]
fn reused_tag_loses_a_write_of_a_multi_value_register() {
    let spec = "crdt:mv-register;r1;s1;automatic=off;@1000do.n1.set.1;@15000crash.n1;@20000wipe.n1;@21000restart.n1;@22000do.n1.set.2";
    assert!(violated_invariants(&LAB, spec, 1).contains(&"keeps-concurrent-writes"));
}

#[test]
fn intent_is_checked_after_hundreds_of_offline_edits() {
    let edits: String =
        (0..300).map(|index| format!("@{}do.n1.increment;", 40_000 + index * 1_000)).collect();
    let spec = format!(
        "crdt:max-counter;r1;s1;automatic=off;@1000do.n3.increment;@20000cut.n3;@30000do.n3.increment;{edits}@400000heal"
    );
    assert_eq!(violations_of(&audit(&spec).0), ["counts-every-update"].into());
}

#[test]
fn eventual_delivery_agrees_with_the_final_replicas() {
    for variant in ["or-set", "or-set-operations"] {
        for (settings, is_flawed) in [("", false), ("without=anti-entropy;", true)] {
            let mut has_failed = false;
            for seed in oracle_seeds(30) {
                let spec = format!(
                    "crdt:{variant};r1;s{seed};automatic=off;{settings}@1000loss.300000;@10000do.n1.add.milk;\
                     @30000do.n2.add.tea;@200000loss.0"
                );
                let (_, trace) = audit(&spec);
                let expected = REPLICAS.iter().any(|&id| trace.applied(id).len() < trace.edits.len());
                assert_eq!(
                    violated_properties(&LAB, &spec, 10).contains(&"eventual-delivery"),
                    expected,
                    "{spec}"
                );
                has_failed |= expected;
            }
            assert_eq!(has_failed, is_flawed, "{variant};{settings}");
        }
    }
}

#[test]
fn intent_is_checked_when_a_very_stale_state_arrives() {
    let edits = |from_us: u64| -> String {
        (0..200).map(|index| format!("@{}do.n1.increment;", from_us + index * 100)).collect()
    };
    // Only the state between the two series of edits reaches Carol, long after both.
    let spec = format!(
        "crdt:max-counter;r1;s1;automatic=off;sync_us=600000000;@1000cut.n3;@2000do.n3.increment;\
         {}@50000latency.n1-n3.500000;@51000do.n1.increment;@52000latency.n1-n3.10000;{}@200000heal",
        edits(10_000),
        edits(60_000) + &edits(90_000),
    );
    assert_eq!(violations_of(&audit(&spec).0), ["counts-every-update"].into());
}

#[test]
fn evidence_names_items_in_each_language() {
    for (variant, names) in [("union", ["eggs", "鸡蛋"]), ("unordered-operations", ["milk", "牛奶"])] {
        let mut texts = [String::new(), String::new()];
        observe(&LAB, counterexample(&LAB, variant), UNTIL_US, |state, _| {
            for property in state.properties.iter().filter(|property| property.is_violated()) {
                if let MonitorStatus::Triggered { evidence, .. } = &property.status {
                    texts = Lang::ALL.map(|lang| LAB.describe_evidence(property.id, evidence, lang));
                }
            }
        });
        assert!(texts[0].contains(names[0]) && texts[1].contains(names[1]), "{texts:?}");
    }
}

/// Each run comes from the swarm trial with its seed, with shorter delays.
#[test]
fn edits_started_by_a_command_are_delivered_although_one_is_always_in_flight() {
    for (variant, seed, delay) in [
        ("or-set-operations", 1254, "disk_us=40000-40000"),
        ("counter", 1296, "latency_us=100000-100000;duplicate_ppm=193986"),
        ("lww-register", 1209, "latency_us=100000-100000"),
        ("text", 1248, "latency_us=100000-100000"),
    ] {
        let spec = format!(
            "crdt:{variant};r1;s{seed};automatic=off;interval_us=20000-40000;{delay};@1000do.n3.automatic"
        );
        let session = play(&LAB, &spec, 10_000_000);
        assert_eq!(violated_in(&session), [""; 0], "{spec}");
        // Progress alone prevents a violation, even if the obligation never ends.
        assert!(property_of(&session, "eventual-delivery").held_us > 9_000_000, "{spec}");
    }
}

#[test]
fn later_edits_do_not_hide_a_lost_operation() {
    let spec =
        "crdt:text;r1;s1;automatic=off;without=anti-entropy;@1000do.n3.automatic;@2000cut.n1;@2000000heal";
    assert_eq!(violated_properties(&LAB, spec, 10), ["eventual-delivery"]);
}

#[test]
fn clearing_a_backlog_of_writes_counts_as_progress() {
    let spec =
        "crdt:counter;r1;s1;interval_us=60000-60000;disk_us=10000-10000;@1000pause.n3;@60000000resume.n3";
    assert_eq!(violated_properties(&LAB, spec, 70), [""; 0]);
}

#[test]
fn automatic_edits_do_not_overload_a_slow_disk() {
    observe(&LAB, "crdt:or-set;r1;s1;interval_us=1000-2000;disk_us=50000-50000", UNTIL_US, |state, _| {
        for node in REPLICAS.iter().filter_map(|&id| state.world.node(id)) {
            assert!(node.pending_writes().len() <= REPLICAS.len());
        }
    });
}
