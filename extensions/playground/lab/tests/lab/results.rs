//! Tests that a failure is shrunk to a short run, and that a pass names the situations that it missed.

use faultscope_conformance::open_link;
use faultscope_program_check::FaultLevel::{Crashes, Loss, Partitions};
use faultscope_program_check::{DEFAULT_DURATION_US, DEFAULT_SEEDS, FaultLevel, Shrinking, trials};
use faultscope_sim::RunSpec;
use faultscope_testing::by_tier;
use lab_playground::LAB;

use super::workloads::open;
use super::{mutant, task};

/// Shrinks the first failure of a run of rounds on five servers, and asserts that the result replays.
fn shrink(id: &str, source: &str, settings: &str) -> RunSpec {
    let session = open(id, source, settings);
    let trial = trials(&session, DEFAULT_DURATION_US);
    let violation = (0..DEFAULT_SEEDS)
        .filter(|seed| !seed.is_multiple_of(4))
        .map(|seed| trial(Partitions, seed))
        .filter(|trial| has_five_servers(&trial.spec()))
        .find_map(|trial| Partitions.check(trial).violation)
        .expect("a failure");
    let mut shrinking = Shrinking::new(&violation, session.settings());
    while shrinking.advance() {}
    let run = shrinking.best().run.clone();
    let replayed = open_link(&LAB, &run.to_string()).expect("the run should open");
    assert!(
        replayed.properties().iter().any(|it| it.id == violation.property_id() && it.is_violated()),
        "{run}"
    );
    run
}

fn has_five_servers(run: &RunSpec) -> bool {
    run.settings.iter().any(|(key, value)| key == "servers" && value == "5")
}

#[test]
#[ignore = "slow"]
fn failure_is_shrunk_to_a_short_run_without_the_servers_that_the_check_added() {
    let check = "b.pi > top(s) || s.log[b.pi].t !== b.pt";
    let unchecked_heartbeat = include_str!("cases/lin-kv.match-not-reset.bad.js")
        .replace("s.match[p] ??= 0", "s.match[p] = 0")
        .replace(check, &format!("b.es.length && ({check})"));
    let cases = [
        ("raft", task("raft").starter, "part=snapshots", false),
        ("raft", task("raft").starter, "servers=5", true),
        ("lin-kv", &unchecked_heartbeat, "latency_us=10000-30000", false),
    ];
    for &(id, source, settings, keeps_size) in &cases[..by_tier(2, cases.len())] {
        let run = shrink(id, source, settings);
        assert!(run.actions.len() <= 8 && run.cursor <= Some(950), "{run}");
        assert_eq!(has_five_servers(&run), keeps_size, "{run}");
    }
}

fn missing(id: &str, source: &str, settings: &str, level: FaultLevel, seed: u64) -> Vec<&'static str> {
    let run = level.check(trials(&open(id, source, settings), DEFAULT_DURATION_US)(level, seed));
    assert!(run.violation.is_none());
    run.situations.missing().into_iter().map(|(id, _)| id).collect()
}

#[test]
#[ignore = "slow"]
fn pass_names_only_relevant_situations_that_never_arose() {
    let never_compacts = mutant("raft", "SNAPSHOT_INTERVAL = 10", "SNAPSHOT_INTERVAL = 1e9");
    for (source, settings, level, expected) in [
        (task("raft").solution, "part=snapshots", Crashes, &["received-snapshot"][..]),
        (
            &never_compacts,
            "part=snapshots",
            Crashes,
            &["received-snapshot", "restart-from-snapshot", "leader-from-snapshot"],
        ),
        (&never_compacts, "part=persistence", Crashes, &[]),
        (task("raft").solution, "part=snapshots", Loss, &[]),
    ] {
        // At the last level, this seed crashes all servers together, so none falls behind.
        let mut ids = missing("raft", source, settings, level, 4);
        ids.retain(|id| id.contains("snapshot") || *id == "all-down");
        assert_eq!(ids, expected, "{settings} at {level:?}");
    }
    // This seed crashes one server. They have no messages, writes or leaders.
    assert_eq!(missing("echo", task("echo").solution, "servers=3", Crashes, 0), ["all-down"]);
}

#[test]
#[ignore = "slow"]
fn thorough_shrinking_reaches_ten_actions() {
    let source = super::search::LEASES.replace(" && isStable(node, s.copy.seq)", "");
    // Seed 11 fails with 310 actions, and needs the third phase, which takes minutes in the interpreter.
    let violation =
        super::check("lin-kv", &source, Partitions, by_tier(16, 11)).violation.expect("a failure");
    let mut shrinking =
        Shrinking::new(&violation, open("lin-kv", &source, "servers=3").settings()).thorough();
    let mut percents = Vec::new();
    while shrinking.advance() {
        percents.push(shrinking.percent());
    }
    let run = &shrinking.best().run;
    assert!(percents.is_sorted(), "{percents:?}");
    assert!(run.actions.len() <= 10, "{run}");
    assert!(
        open_link(&LAB, &run.to_string())
            .unwrap()
            .properties()
            .iter()
            .any(faultscope_sim::Property::is_violated)
    );
}
