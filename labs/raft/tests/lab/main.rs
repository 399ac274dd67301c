//! Tests of the Raft lab under random faults and on the stored counterexamples.

#[path = "../../benches/search/models/mod.rs"]
mod benchmark_models;
mod diagram;
mod experiments;
mod homework;
mod logs_view;
mod partial_connectivity;
mod products;
mod reported_bugs;
mod setup;
mod skills;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultscope_conformance::testing::{
    counterexample, is_triggered, observe, play, random_trial, verdict_on, violated_invariants,
};
use faultscope_lab::config_builder::{build_config, nemesis};
use faultscope_lab::schema::Settings;
use faultscope_protocol::raft::{LogOperation, Raft};
use faultscope_sim::{MonitorStatus, Run};
use lab_raft::{LAB, query};

faultscope_conformance::tests!(lab_raft::LAB);

fn violations_under_nemesis(variant: &str, seed: u64, until_us: u64) -> Vec<(&'static str, u64)> {
    let variant = LAB.variant(variant).expect("the variant should exist");
    let settings = Settings::defaults(&variant.settings());
    let config = Arc::new(build_config(variant, &settings, seed, false));
    let actions = nemesis(variant, &settings, &config, seed, until_us).actions(&config);
    let mut run = Run::new(config, actions);
    run.play_until(until_us, u64::MAX);
    assert!(run.len() > 2_000);
    let head = run.head();
    head.properties
        .iter()
        .filter(|property| property.is_violated())
        .map(|property| match property.status {
            MonitorStatus::Triggered { step, .. } => (property.id, step),
            _ => (property.id, 0),
        })
        .collect()
}

#[test]
fn benchmark_models_have_as_many_states_as_the_lab() {
    use benchmark_models::{Limits, check_actors, check_lab, check_plain};
    let shallow = Limits { timeouts: 6, depth: Some(6), messages: None };
    for limits in [shallow, Limits { timeouts: 2, depth: None, messages: Some(6) }] {
        let states = check_lab(limits, &["election-safety"]);
        assert!(states > 1_000, "{states}");
        assert_eq!([check_actors(limits, 1), check_plain(limits, 2)], [states; 2]);
    }
}

#[test]
fn basic_has_no_violations_under_random_faults() {
    for seed in 0..60 {
        assert_eq!(violations_under_nemesis("basic", seed, 12_000_000), [], "seed {seed}");
    }
}

#[test]
#[ignore = "slow"]
fn random_faults_expose_naive_variants() {
    for (variant, property) in [("forget-vote", "one-vote-a-term"), ("no-log-check", "leader-completeness")] {
        let seed = (0..500).find(|&seed| {
            violations_under_nemesis(variant, seed, 12_000_000).iter().any(|(id, _)| *id == property)
        });
        println!("{variant}: seed {seed:?}");
        assert!(seed.is_some(), "{variant}");
    }
}

/// The violation is visible to clients, as a lost write or a stale read.
#[test]
fn no_log_check_violates_linearizability() {
    let seed = (0..30).find(|&seed| {
        violations_under_nemesis("no-log-check", seed, 12_000_000).iter().any(|(id, _)| *id == "linearizable")
    });
    assert!(seed.is_some());
}

fn violations(spec: &str) -> Vec<&'static str> {
    violated_invariants(&LAB, spec, 3)
}

#[test]
fn counterexamples_violate_exactly_the_claimed_invariants() {
    for id in ["commit-by-counting", "forget-vote", "no-log-check", "local-read", "eager-membership"] {
        let claims = LAB.variant(id).expect("the variant should exist").info().claims;
        let claims = Vec::from_iter(claims.iter().map(|claim| claim.as_str()));
        assert_eq!(violations(counterexample(&LAB, id)), claims, "{id}");
    }
}

/// Two candidates in one term are not a split vote while either can still win.
#[test]
fn split_vote_is_detected_only_if_no_candidate_can_win() {
    let is_split = |actions: &str| {
        let head =
            "raft:basic;r1;s1;clients=0;election_timeout_us=800000-900000;latency_us=10000-10000;disk_us=0-0";
        is_triggered(&play(&LAB, &format!("{head};{actions}"), 100_000), "split-vote")
    };
    assert!(!is_split("@10000fire.n1.0;@15000fire.n2.0"), "n1 wins with four votes of five");
    let all = "@10000fire.n1.0;@10000fire.n2.0;@10000fire.n3.0;@10000fire.n4.0;@10000fire.n5.0";
    assert!(is_split(all), "each votes for itself");
    let halves = "@1crash.n5;@10000fire.n1.0;@10000fire.n2.0;@10000cut.n1_n3.n2_n4";
    assert!(is_split(halves), "two votes of five each, and the fifth server is down");
}

/// A leader loses its disk and leads the same term again with an empty log. This is outside Raft's
/// assumptions, and exercises the two monitors that no variant triggers.
#[test]
fn disk_loss_violates_term_monotonicity_and_append_only() {
    let spec = "raft:basic;r1;s1;servers=3;clients=0;election_timeout_us=8000000-9000000;latency_us=10000-12000;\
                disk_us=0-0;@10000fire.n1.0;@60000cut.n1;@61000do.n1.write.x.1;@160000crash.n1;@161000wipe.n1;@162000heal;\
                @170000restart.n1;@180000fire.n1.0";
    let violated = violations(spec);
    assert!(violated.contains(&"term-monotone"), "{violated:?}");
    assert!(violated.contains(&"leader-append-only"), "{violated:?}");
}

/// The scenario of Figure 16: leader n1 has crashed, and only the survivors with the longest logs can win.
#[test]
fn with_unequal_logs_two_of_four_survivors_are_electable() {
    let mut winners = BTreeSet::new();
    for seed in 0..60 {
        let spec = format!(
            "raft:basic;r1;s{seed};servers=5;clients=0;starting_logs=unequal;latency_us=2000-4000;disk_us=0-0;\
             @0+5crash.n1"
        );
        let session = play(&LAB, &spec, 3_000_000);
        let (mut first, mut first_contact_us) = (None, BTreeMap::new());
        session.run().replay(1, session.len(), |state, step| {
            first = first.or_else(|| query::election_winner((&state.world).into(), step.into()));
            if let Some((node, leader, term)) = query::delivered_append_entries(step.into()) {
                assert!(first.is_some_and(|(elected, first)| leader == elected || term > first));
                first_contact_us.entry(node).or_insert(step.at_us);
            }
        });
        let (winner, term) = first.expect("a server should win an election");
        // Another server may have won a later term since.
        let (_, last) =
            query::leader((&session.run().head().world).into()).expect("the cluster should have a leader");
        assert!(term >= 2 && last >= term && first_contact_us.len() >= 3, "{first_contact_us:?}");
        winners.insert(winner.number());
    }
    assert_eq!(winners, [2, 3].into());
}

/// The same network elects a leader once timeouts are randomised.
#[test]
fn only_fixed_timeout_fails_to_elect() {
    let never_elects = |spec: &str| verdict_on(&play(&LAB, spec, 20_000_000), "leader-elected").is_violated();
    assert!(never_elects("raft:fixed-timeout;r1;s1"));
    assert!(never_elects(
        "raft:fixed-timeout;r1;s1;servers=9;election_timeout_us=20000-20000;latency_us=8000-15000"
    ));
    assert!(!never_elects("raft:basic;r1;s1;election_timeout_us=150000-300000;latency_us=10000-10000"));
}

/// A run outside the lease variant's assumptions: the leader's clock jumps back, and it serves a stale read.
const CLOCK_JUMP_RUN: &str = "raft:lease;r1;s1;servers=3;clients=0;election_timeout_us=200000-9000000;\
    latency_us=10000-10000;disk_us=0-0;@300000fire.n1.0;@450000do.n1.write.x.1;@600000step.n1.-5000000;\
    @601000cut.n1;@900000fire.n2.0;@1000000do.n2.write.x.2;@1100000do.n1.read.x";

#[test]
fn backward_clock_jump_causes_stale_lease_read() {
    assert_eq!(violations(CLOCK_JUMP_RUN), ["linearizable"]);
    let steady = CLOCK_JUMP_RUN.replace("@600000step.n1.-5000000;", "");
    assert_eq!(violations(&steady), Vec::<&str>::new());
    assert_eq!(violations(&CLOCK_JUMP_RUN.replace("lease", "read-index")), Vec::<&str>::new());
}

/// A negative reading is not within a lease that was never granted.
#[test]
fn leases_expire_on_a_clock_that_is_a_day_behind() {
    let steady = CLOCK_JUMP_RUN.replace("@600000step.n1.-5000000;", "");
    let behind = steady.replace("@300000fire", "@1000step.n1.-86400000000;@300000fire");
    assert_eq!(violations(&behind), Vec::<&str>::new());
}

/// Drift within the configured bound is safe, but drift far beyond it causes stale reads.
#[test]
fn leases_tolerate_drift_within_bound() {
    let run = |leader: i32, others: i32, read_us: u32| {
        format!(
            "raft:lease;r1;s1;servers=3;clients=0;drift_bound_ppm=50000;election_timeout_us=1000000-10000000;\
             latency_us=1000-1000;disk_us=0-0;@0+3clock.n1.0.{leader};@0+4clock.n2.0.{others};\
             @0+5clock.n3.0.{others};@1200000fire.n1.0;@1402000do.n1.write.x.1;@1499000cut.n1;@{}fire.n2.0;\
             @{}do.n2.write.x.2;@{read_us}do.n1.read.x",
            read_us - 20_000,
            read_us - 10_000
        )
    };
    for read_us in (2_000_000..2_700_000).step_by(25_000) {
        assert_eq!(violations(&run(-50_000, 50_000, read_us)), Vec::<&str>::new(), "{read_us}");
    }
    let is_violated = |read_us| violations(&run(-400_000, 400_000, read_us)) == ["linearizable"];
    assert!((2_000_000..2_700_000).step_by(25_000).any(is_violated));
}

/// The workloads include reads, so this also covers linearizability.
#[test]
fn correct_variants_have_no_violations_under_random_faults() {
    for variant in ["prevote", "snapshot", "read-index", "lease", "membership", "membership-joint"] {
        for seed in 0..20 {
            assert_eq!(violations_under_nemesis(variant, seed, 12_000_000), [], "{variant}, seed {seed}");
        }
    }
}

#[test]
fn read_index_and_lease_reads_bypass_log() {
    let reads_in_log = |variant: &str| {
        let session = play(&LAB, &format!("raft:{variant};r1;s3"), 5_000_000);
        let world = &session.run().head().world;
        let logs = world.servers().filter_map(|node| node.machine::<Raft>()?.as_server());
        logs.flat_map(|server| server.log.iter())
            .filter(|entry| matches!(entry.op, LogOperation::Read { .. }))
            .count()
    };
    assert!(reads_in_log("basic") > 20);
    assert_eq!((reads_in_log("read-index"), reads_in_log("lease"), reads_in_log("local-read")), (0, 0, 0));
}

/// A follower that is partitioned until the entries it needs are compacted catches up from a snapshot.
#[test]
fn lagging_follower_receives_snapshot() {
    let session =
        play(&LAB, "raft:snapshot;r1;s5;servers=3;snapshot_after=5;@600000cut.n3;@3000000heal", 5_000_000);
    let mut installed = 0;
    session.run().replay(1, session.len(), |_, step| {
        installed += step.notes.iter().filter(|note| note.name() == "installed snapshot").count();
    });
    let world = &session.run().head().world;
    let servers: Vec<_> = world.servers().filter_map(|node| node.machine::<Raft>()?.as_server()).collect();
    assert!(installed > 0 && servers.iter().all(|server| server.log.snapshot_index() > 20));
    assert!(servers.iter().all(|server| server.log.iter().count() < 30));
}

/// A retry after a lost response may put a command in the log twice, but it takes effect once.
#[test]
fn retried_command_takes_effect_once() {
    let mut duplicates = 0;
    for seed in 0..20 {
        let spec = format!("raft:basic;r1;s{seed};servers=3;clients=2;loss_ppm=200000;client_retry_us=60000");
        let session = play(&LAB, &spec, 10_000_000);
        assert!(session.properties().iter().all(|property| !property.is_violated()), "{spec}");
        let world = &session.run().head().world;
        let servers = world.servers().filter_map(|node| node.machine::<Raft>()?.as_server());
        let log = &servers.max_by_key(|server| server.last_applied).expect("a server should be up").log;
        let sessions: Vec<_> = log.iter().filter_map(|entry| entry.op.session()).collect();
        let commands: BTreeSet<_> = sessions.iter().collect();
        duplicates += sessions.len() - commands.len();
    }
    assert!(duplicates > 0, "at least one command should be in the log twice");
}

/// Clients that can reach every server are served by the majority partition, even though the minority
/// redirects them to a stale leader.
#[test]
fn clients_fail_over_to_majority_partition() {
    for (partition, seed) in [("cut.n1_n2.n3_n4_n5", 3), ("cut.n1.n2_n3_n4_n5", 4), ("cut.n5_n1.n2_n3_n4", 5)]
    {
        let spec = format!("raft:basic;r1;s{seed};servers=5;clients=2;@20000fire.n1.0;@500000{partition}");
        let session = play(&LAB, &spec, 6_000_000);
        let mut last_reply_us = BTreeMap::new();
        session.run().replay(1, session.len(), |_, step| {
            if let (faultscope_sim::StepKind::Reply, Some(node)) = (step.kind, step.node) {
                last_reply_us.insert(node, step.at_us);
            }
        });
        assert!(
            last_reply_us.len() == 2 && last_reply_us.values().all(|&at_us| at_us > 5_500_000),
            "{spec}: {last_reply_us:?}"
        );
    }
}

/// Checks, from the exported states alone, that servers never disagree on a committed entry, and a commit
/// index never decreases without a restart, even during compaction or snapshot installation.
#[test]
#[ignore = "slow"]
fn exported_states_never_revert_committed_entries() {
    let mut compacted = 0;
    for (variant, seed) in (0..24).map(|seed| (["snapshot", "membership", "lease"][seed % 3], seed as u64)) {
        let overrides = [("snapshot_after", "3"), ("disk_us", "1000-30000")];
        let trial = random_trial(&LAB, variant, &overrides, seed, 6_000_000);
        let session = play(&LAB, &trial.spec().to_string(), 6_000_000);
        let mut out = Vec::new();
        faultscope_export::states(&session, session.len(), &mut out).expect("bytes");
        let (mut entries, mut commits) = (BTreeMap::new(), BTreeMap::<String, u64>::new());
        for line in String::from_utf8(out).expect("text").lines() {
            let state: serde_json::Value = serde_json::from_str(line).expect("JSON");
            let (Some(commit), Some(log)) = (state["commit"].as_u64(), state["log"].as_array()) else {
                continue;
            };
            let base = state["snapshot_index"].as_u64().expect("the snapshot index should be a number");
            compacted += u64::from(base > 0);
            assert!(commit >= base && commit <= base + log.len() as u64, "{line}");
            for (index, entry) in (base + 1..=commit).zip(log) {
                let known = entries.entry(index).or_insert_with(|| entry.clone());
                assert_eq!(known, entry, "{}: {line}", trial.spec());
            }
            let node = state["node"].as_str().expect("the state should name its node").to_owned();
            let before = commits.insert(node, commit).unwrap_or(0);
            assert!(commit >= before || state["event"] == "restart", "{}: {before}, {line}", trial.spec());
        }
    }
    assert!(compacted > 1_000, "{compacted}");
}

/// With equal logs, the ends of a failed link keep deposing each other. A no-op puts one of them behind, after which
/// raft-rs 0.7.0 changed leader once.
#[test]
fn leader_noop_ends_the_cycle_of_a_partial_partition() {
    let leader_changes = |noop: &str, seed: u64| {
        let spec = format!(
            "raft:basic;r1;s{seed};servers=3;clients=0;leader_noop={noop};@20000fire.n3.0;@100000cut.n1.n3"
        );
        let mut terms = BTreeSet::new();
        observe(&LAB, &spec, 10_000_000, |state, _| {
            let servers = state.world.servers().filter_map(|node| node.machine::<Raft>()?.as_server());
            let leaders = servers.filter(|server| server.role == faultscope_protocol::raft::Role::Leader);
            terms.extend(leaders.map(|server| server.current_term));
        });
        terms.len() - 1
    };
    for seed in 1..=5 {
        let (without, with) = (leader_changes("off", seed), leader_changes("on", seed));
        assert!(without >= 25 && (1..=5).contains(&with), "seed {seed}: {without} and {with}");
    }
}
