//! Tests that the correct variants hold non-vacuously, that the naive ones fail as documented, and that each
//! property can fail.

mod clients;
mod configs;
mod diagram;
mod experiments;
mod products;
mod range;
mod replicas;
mod setup;
mod skills;
mod tables;
mod tokens;
mod tool;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultscope_conformance::testing::{
    body_of, is_satisfied, is_triggered, oracle_trials, play, property_of, random_trial, violations_of,
};
use faultscope_core::NodeId;
use faultscope_framework::analysis::check::{FaultPlan, Trial};
use faultscope_framework::run::session::Session;
use faultscope_lab::Correctness;
use faultscope_lesson::{Lesson, Player};
use faultscope_protocol::ring::placement::Algorithm;
use faultscope_protocol::ring::{Params, Phase, Reply, Stable, StableStore, Version, View};
use faultscope_sim::{MonitorStatus, Node, PropertyKind, StepKind};
use lab_ring::LAB;

faultscope_conformance::tests!(lab_ring::LAB);

#[test]
fn correct_variants_hold_non_vacuously() {
    for variant in ["ring", "ketama"] {
        let result =
            Trial { faults: FaultPlan::None, ..random_trial(&LAB, variant, &[], 1, 60_000_000) }.evaluate();
        assert!(result.replies[0] >= 1_000, "{variant}: {:?}", result.replies);
        for checked in &result.properties {
            assert!(checked.premises > 0 && !checked.is_violated(), "{variant}: {checked:?}");
            assert!(
                checked.mode == PropertyKind::Sometimes || checked.verdict.is_satisfied(),
                "{variant}: {checked:?}"
            );
        }
    }
}

#[test]
fn correct_variants_hold_under_faults() {
    let mut moved = 0;
    let seeds = 12;
    for seed in 0..seeds {
        for variant in ["ring", "ketama"] {
            let result = random_trial(&LAB, variant, &[], seed, 20_000_000).evaluate();
            for checked in &result.properties {
                assert!(!checked.is_violated(), "{checked:?} in {}", result.counterexample(checked));
                moved += u64::from(checked.id == "only-what-must" && checked.premises > 0);
            }
        }
    }
    assert!(moved > seeds, "membership should also change under faults: {moved}");
}

#[test]
fn naive_variants_violate_all_their_claims() {
    for variant in LAB.variants {
        let Correctness::Naive { broken_by: spec, .. } = variant.info().correctness else {
            continue;
        };
        let session = play(&LAB, spec, 2_000_000);
        let claims: BTreeSet<&str> = variant.info().claims.iter().map(|claim| claim.as_str()).collect();
        assert_eq!(violations_of(session.run()), claims, "{spec}");
    }
}

/// A completed client request.
struct Request {
    key: u32,
    start_step: u64,
    end_step: u64,
    /// The version read or written; `None` for a miss.
    stamp: Option<Version>,
    is_read: bool,
}

fn store_of(node: &Node) -> Option<&StableStore> {
    node.durable::<Stable>()?.store.as_ref()
}

/// An oracle that finds placement and read violations from disks and the complete reply history, sharing no
/// code with the monitors.
fn oracle_violations(session: &Session) -> BTreeSet<&'static str> {
    let mut violated = BTreeSet::new();
    let mut started: BTreeMap<u64, u64> = BTreeMap::new();
    let mut requests = Vec::new();
    let mut preloaded = 0..0;
    let (mut newest, mut is_due): (Option<Arc<View>>, bool) = (None, false);
    session.run().replay(1, session.len(), |state, step| {
        if let (Some(op), StepKind::Command) = (step.op, step.kind) {
            started.insert(op, step.number);
        }
        let completed = match body_of(step, StepKind::Reply) {
            Some(&Reply::Value { key, item }) => Some((key, Some(item.stamp), true)),
            Some(&Reply::NotFound { key }) => Some((key, None, true)),
            Some(&Reply::Stored { key, stamp }) => Some((key, Some(stamp), false)),
            _ => None,
        };
        if let (Some((key, stamp, is_read)), Some(started)) =
            (completed, step.op.and_then(|op| started.get(&op)))
        {
            requests.push(Request { key, start_step: *started, end_step: step.number, stamp, is_read });
        }
        let store = step.node.and_then(|id| state.world.node(id)).and_then(store_of);
        let is_newer = |store: &&StableStore| {
            newest.as_ref().is_none_or(|newest| newest.version() < store.view.version())
        };
        if let Some(store) = store.filter(is_newer) {
            newest = Some(store.view.clone());
            is_due = true;
        }
        let Some(view) = newest.as_ref().filter(|_| is_due) else { return };
        let stores: BTreeMap<NodeId, &StableStore> =
            state.world.servers().filter_map(|node| Some((node.id, store_of(node)?))).collect();
        let Some(params) = state.world.servers().next().and_then(|node| node.params::<Params>()) else {
            return;
        };
        let keys = params.key_count();
        preloaded = params.key_id(0)..params.key_id(params.key_count());
        let owner = |key: u32| view.read_set(key).first().copied();
        let owners: Vec<Option<NodeId>> = params.key_ids().map(owner).collect();
        if owners.iter().flatten().all(|owner| stores.contains_key(owner)) {
            is_due = false;
            let mut loads: BTreeMap<NodeId, u32> = BTreeMap::new();
            owners.iter().flatten().for_each(|&owner| *loads.entry(owner).or_default() += 1);
            let readers = match view.change().map(|change| change.phase) {
                None | Some(Phase::Copy) => view.members(),
                Some(Phase::Switch | Phase::Move) => view.members_next(),
            };
            let mean_load = f64::from(keys) / readers.len() as f64;
            let max_load = loads.into_values().max().map_or(0.0, f64::from);
            let is_bounded = matches!(params.algorithm, Algorithm::BoundedLoad | Algorithm::Unmixed);
            if is_bounded && max_load > (mean_load * f64::from(params.bound_percent) / 100.0).ceil() {
                violated.insert("within-bound");
            }
            let has_key = |key: u32, owner: NodeId| stores[&owner].items.contains_key(&key);
            if params
                .key_ids()
                .zip(owners)
                .any(|(key, owner)| !owner.is_some_and(|owner| has_key(key, owner)))
            {
                violated.insert("one-owner");
            }
        }
    });
    let is_stale = |read: &&Request| {
        let before =
            requests.iter().filter(|it| !it.is_read && it.key == read.key && it.end_step < read.start_step);
        (read.stamp.is_none() && preloaded.contains(&read.key))
            || before.map(|write| write.stamp).max() > Some(read.stamp)
    };
    if requests.iter().filter(|request| request.is_read).any(|read| is_stale(&read)) {
        violated.insert("no-miss");
    }
    assert!(requests.len() > 50, "{}", requests.len());
    violated
}

/// The properties that the oracle checks.
const ORACLE_PROPERTIES: [&str; 3] = ["one-owner", "no-miss", "within-bound"];

#[test]
#[ignore = "slow"]
fn verdicts_match_disk_oracle() {
    for trial in oracle_trials(&LAB, &[], 5, 6_000_000) {
        let spec = trial.spec();
        let session = play(&LAB, &spec.to_string(), 6_000_000);
        let from_monitors: BTreeSet<&str> =
            violations_of(session.run()).into_iter().filter(|id| ORACLE_PROPERTIES.contains(id)).collect();
        assert_eq!(oracle_violations(&session), from_monitors, "{spec}");
    }
    // Both also detect a key lost in a correct variant.
    let lost = "ring:ring;r1;s1;replication_factor=1;join_after_us=0;leave_after_us=0;\
                @100000crash.n3;@200000do.n1.remove.n3";
    let session = play(&LAB, lost, 20_000_000);
    assert_eq!(violations_of(session.run()), BTreeSet::from(["one-owner", "no-miss"]));
    assert_eq!(oracle_violations(&session), violations_of(session.run()));
}

#[test]
fn hashing_keys_does_not_fix_mod_n() {
    assert!(
        violations_of(play(&LAB, "ring:mod-n;r1;s1;keys_are=hashed", 1_000_000).run())
            .contains("only-what-must")
    );
}

#[test]
fn named_keys_and_servers_rebalance_in_every_correct_variant() {
    let names = "keys=20;key_names=words;server_names=hosts;join_after_us=100000;leave_after_us=0";
    for variant in ["ring", "ketama", "jump", "rendezvous", "bounded-load", "slots"] {
        let session = play(&LAB, &format!("ring:{variant};r1;s1;{names}"), 1_000_000);
        assert_eq!(violations_of(session.run()), BTreeSet::new(), "{variant}");
        assert!(is_satisfied(&session, "placed"), "{variant}");
    }
    assert!(
        violations_of(play(&LAB, &format!("ring:mod-n;r1;s1;{names}"), 1_000_000).run())
            .contains("only-what-must")
    );
}

/// With one replica, removing a node loses its keys even in a correct variant.
#[test]
fn lost_keys_are_detected() {
    let spec = "ring:ring;r1;s1;replication_factor=1;join_after_us=0;leave_after_us=0;\
                @100000crash.n3;@200000do.n1.remove.n3";
    let session = play(&LAB, spec, 20_000_000);
    assert_eq!(violations_of(session.run()), BTreeSet::from(["one-owner", "no-miss"]));
    assert_eq!(property_of(&session, "placed").status, MonitorStatus::Undecided);
    // With two replicas, the same run satisfies every property.
    let session = play(&LAB, &spec.replace("factor=1", "factor=2"), 20_000_000);
    assert_eq!(violations_of(session.run()), BTreeSet::new());
    assert!(is_satisfied(&session, "placed"));
}

#[test]
fn change_waits_for_crashed_members() {
    let spec = "ring:ring;r1;s1;leave_after_us=0;@100000crash.n3";
    let session = play(&LAB, spec, 5_000_000);
    assert_eq!(property_of(&session, "placed").status, MonitorStatus::Undecided);
    let session = play(&LAB, &format!("{spec};@5000000restart.n3"), 8_000_000);
    assert!(is_satisfied(&session, "placed"));
}

#[test]
fn balance_depends_on_virtual_nodes() {
    let seen = |spec: &str| is_triggered(&play(&LAB, spec, 300_000), "overloaded");
    assert!(seen("ring:ring;r1;s1;virtual_nodes=1"));
    assert!(!seen("ring:ring;r1;s1;virtual_nodes=200;keys=10000"));
    assert!(!seen("ring:mod-n;r1;s1"));
}

#[test]
fn state_lists_keys_only_in_small_runs() {
    let session = play(&LAB, "ring:ring;r1;s1;keys=300;@1900000crash.n2;@1900000crash.c1", 2_000_000);
    let mut owned = 0;
    for node in session.run().head().world.nodes() {
        let fields = session.variant().state(node);
        assert!(!fields.is_empty(), "{}", node.id);
        owned += fields.get("owned").and_then(|list| list.as_array()).map_or(0, Vec::len);
    }
    assert_eq!(owned, 300, "every key has one owner");
    let session = play(&LAB, "ring:ring;r1;s1", 1_000_000);
    for node in session.run().head().world.nodes() {
        let fields = session.variant().state(node);
        assert!(!fields.contains_key("owned") && serde_json::Value::Object(fields).to_string().len() < 500);
    }
}

#[test]
fn lesson_claims_hold() {
    for source in LAB.lessons {
        let lesson = Lesson::parse(source.text).unwrap_or_else(|error| panic!("{}: {error}", source.id));
        assert_eq!(lesson.id, source.id);
        Player::verify(&LAB, &lesson).unwrap_or_else(|error| panic!("{}: {error}", source.id));
    }
}
