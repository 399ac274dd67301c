//! Tests of the session variants: the monitors against an oracle, availability, and the picture's buttons.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    any_contains, assert_shows, node_labels, observe, oracle_seeds, random_trial, session_at, step_notes,
    violated_properties, violations_of,
};
use faultscope_core::NodeId;
use faultscope_framework::render::diagram::hotspots;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::Lang;
use faultscope_lab::interaction::Interaction;
use faultscope_protocol::crdt::sessions::{Guarantee, Note};
use lab_crdt::LAB;

const BOUND_US: u64 = 700_000;

/// Writes, as keys and versions.
type Writes = BTreeSet<(usize, u32)>;

/// Judges a whole history by the definitions, with sets of writes instead of vectors.
#[derive(Default)]
struct Oracle {
    /// What each session has written, and read.
    sessions: BTreeMap<NodeId, [Writes; 2]>,
    predecessors: BTreeMap<(usize, u32), [Writes; 2]>,
    completed: Vec<(u64, (usize, u32))>,
    started_us: BTreeMap<NodeId, u64>,
    reads: usize,
    violated: BTreeSet<&'static str>,
}

fn writes_in(versions: [u32; 3]) -> Writes {
    (0..3).flat_map(|key| (1..=versions[key]).map(move |version| (key, version))).collect()
}

impl Oracle {
    /// Returns the oracle of a run, after asserting that the monitors agree with it.
    fn of(spec: &str, until_us: u64) -> Self {
        let mut oracle = Self::default();
        let run = observe(&LAB, spec, until_us, |_, step| {
            for note in step_notes(step) {
                oracle.add(step.node.expect("a note should have a node"), step.at_us, note);
            }
        });
        assert_eq!(oracle.violated, violations_of(&run), "{spec}");
        oracle
    }

    fn add(&mut self, id: NodeId, at_us: u64, note: &Note) {
        let session = self.sessions.entry(id).or_default();
        match *note {
            Note::ReadStarted { .. } => self.started_us.extend([(id, at_us)]),
            Note::WriteStarted { key, version } => {
                self.predecessors.extend([((key as usize, version), session.clone())]);
            }
            Note::WriteDone { key, version } => {
                session[0].insert((key as usize, version));
                self.completed.push((at_us, (key as usize, version)));
            }
            Note::Applied { versions } => self.check_order(versions.0),
            Note::ReadDone { guarantee, versions } => {
                let seen = writes_in(versions.0);
                let misses = |age_us| {
                    self.completed.iter().any(|(done_us, write)| {
                        done_us + age_us < self.started_us[&id] && !seen.contains(write)
                    })
                };
                let asks = |part| guarantee == part || guarantee == Guarantee::Session;
                let verdicts = [
                    ("read-your-writes", asks(Guarantee::Own) && !session[0].is_subset(&seen)),
                    ("monotonic-reads", asks(Guarantee::Monotonic) && !session[1].is_subset(&seen)),
                    ("fresh-reads", guarantee == Guarantee::Strong && misses(0)),
                    ("fresh-reads", guarantee == Guarantee::Bounded && misses(BOUND_US)),
                ];
                self.violated.extend(verdicts.iter().filter(|verdict| verdict.1).map(|verdict| verdict.0));
                session[1].extend(seen);
                self.reads += 1;
                if asks(Guarantee::Prefix) {
                    self.check_order(versions.0);
                }
            }
            _ => {}
        }
    }

    /// A key's latest write has all the predecessors of its earlier ones, so checking it covers the causal past.
    fn check_order(&mut self, versions: [u32; 3]) {
        let present = writes_in(versions);
        for write in versions.into_iter().enumerate().filter(|write| write.1 > 0) {
            for (id, earlier) in
                ["monotonic-writes", "writes-follow-reads"].iter().zip(&self.predecessors[&write])
            {
                self.violated.extend((!earlier.is_subset(&present)).then_some(id));
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn monitors_agree_with_the_definitions_under_random_faults() {
    for (variant, guarantee, rule, property) in [
        ("sessions", "own", "read-your-writes", "read-your-writes"),
        ("sessions", "monotonic", "monotonic-reads", "monotonic-reads"),
        ("sessions", "prefix", "monotonic-writes", "monotonic-writes"),
        ("sessions", "session", "writes-follow-reads", "writes-follow-reads"),
        ("causal", "session", "check-dependencies", "monotonic-writes"),
        ("sessions", "strong", "check-freshness", "fresh-reads"),
    ] {
        let mut violated = BTreeSet::new();
        for seed in oracle_seeds(25) {
            let values = [("guarantee", guarantee), ("loss_ppm", "100000"), ("without", rule)];
            let [correct, flawed] = [&values[..2], &values].map(|values| {
                let trial = random_trial(&LAB, variant, values, seed, 10_000_000);
                Oracle::of(&trial.spec().to_string(), trial.until_us)
            });
            assert!(correct.violated.is_empty() && correct.reads > 0, "{guarantee}, seed {seed}");
            violated.extend(flawed.violated);
        }
        assert!(violated.contains(property), "{rule}");
    }
}

#[test]
fn partitioned_replica_stops_serving_at_the_staleness_bound() {
    for (without, violations) in [("", 0), (";without=check-freshness", 1)] {
        let spec = format!(
            "crdt:sessions;r1;s1;guarantee=bounded;staleness_us={BOUND_US}{without};@1000000cut.n3.n1_n2"
        );
        assert_eq!(Oracle::of(&spec, 4_000_000).violated.len(), violations);
    }
}

#[test]
fn causal_reads_continue_during_a_partition_and_strong_reads_do_not() {
    let reads = |guarantee| {
        Oracle::of(&format!("crdt:causal;r1;s1;guarantee={guarantee};@1cut.n1_n4;@1cut.n2_n5"), 2_000_000)
            .reads
    };
    assert!(reads("session") > 30);
    assert_eq!(reads("strong"), 0);
}

#[test]
fn bound_below_the_round_trip_starves_a_read() {
    let spec = "crdt:sessions;r1;s1;automatic=off;guarantee=bounded;staleness_us=1000;@1do.n6.read.n1";
    assert_eq!(violated_properties(&LAB, spec, 10), ["requests-finish"]);
}

#[test]
fn taps_on_a_phone_reach_each_guarantee() {
    let mut options =
        RenderOptions { width: 344.0, height: 320.0, lang: Lang::En, ..RenderOptions::default() };
    let (mut setting, mut actions, mut at_us) = (String::new(), String::new(), 1);
    let mut tap = |label: &str| {
        let open = |setting: &str, actions: &str, at_us| {
            session_at(
                &LAB,
                &format!("crdt:sessions;r1;s1;automatic=off;scenario=baseball{setting}{actions}"),
                at_us,
            )
        };
        let found = hotspots(&open(&setting, &actions, at_us), &options)
            .into_iter()
            .find(|it| it.hotspot.label == label);
        options.selection.clear();
        match found.expect(label).hotspot.interaction {
            Interaction::Select(selection) => options.selection = selection,
            Interaction::Act(list) => actions += &format!(";@{at_us}{}", list[0]),
            Interaction::Set(key, value) => setting = format!(";{key}={value}"),
            other => panic!("{other:?}"),
        }
        at_us += 1_000_000;
        open(&setting, &actions, at_us)
    };
    for label in [
        "Alice: Write",
        "Replica 1: home",
        "Alice: Write",
        "Replica 1: visitors",
        "Choose the write of visitors 1",
        "Replica 2: fetch visitors 1",
        "Carol: Read",
        "Replica 2: Read here",
    ] {
        tap(label);
    }
    for (label, score) in [
        ("eventual consistency", "1-0"),
        ("consistent prefix", "0-0"),
        ("bounded staleness", "1-1"),
        ("monotonic reads", "1-0"),
        ("strong consistency", "1-1"),
    ] {
        let labels = node_labels(&tap(label), None);
        assert_eq!(labels.iter().rfind(|text| text.len() == 3 && text.contains('-')).expect(label), score);
    }
}

#[test]
fn axis_shows_true_scores_gaps_and_anomalies() {
    let writes = "home visitors home home visitors home home".split(' ').zip(1..);
    let writes =
        writes.map(|(team, at)| format!(";@{}do.n4.write.n1.{team}", at * 100_000)).collect::<Vec<_>>();
    let game = format!(
        "crdt:sessions;r1;s1;automatic=off;scenario=baseball{};@450000do.n3.sync{};@800000do.n6.get.eventual.n3",
        writes[..4].concat(),
        writes[4..].concat()
    );
    for (guarantee, shown, absent) in [
        ("eventual", &["Carol ← Replica 2", "went backwards"][..], "1-4"),
        ("monotonic", &["Replica 2 refuses", "Allowed by monotonic reads", "1-4", "1-5"], "went backwards"),
        ("session", &["Replica 2 refuses", "Allowed by session guarantees"], "1-4"),
    ] {
        let session = session_at(&LAB, &format!("{game};@900000do.n6.get.{guarantee}.n2"), 1_200_000);
        let labels = node_labels(&session, None);
        assert!(labels.join(" ").contains("0-0 0-1 1-1 1-2 1-3 2-3 2-4 2-5"), "{labels:?}");
        assert!(shown.iter().all(|text| any_contains(&labels, text)), "{labels:?}");
        assert!(!any_contains(&labels, absent), "{labels:?}");
        assert_shows(&session, NodeId::server(2), "7 writes behind");
        assert_shows(&session, NodeId::server(3), "3 writes behind");
    }
}
