//! Tests of the database and its sessions. The lab's tests compare schedules with real databases.

use faultscope_core::DisabledRules;
use faultscope_protocol::isolation::{
    AbortReason, Command, DATABASE, DeadlockPolicy, Engine, Isolation, Key, Level, Note, Params, Response,
    Rule, Scenario, Schedule, Session, Statement, TxnId,
};
use faultscope_testing::by_tier;

use crate::test_cluster::{ChaosStep, Network, TestCluster, TestRng, c, for_each_disabled_rule};

type Cluster = TestCluster<Isolation>;

fn start(params: Params) -> Cluster {
    let sessions = params.sessions();
    Cluster::new(params, &[(1, 0)], sessions)
}

fn manual(scenario: Scenario) -> Cluster {
    start(Params { scenario, is_automatic: false, ..Params::DEFAULT })
}

fn engine(cluster: &Cluster) -> &Engine {
    let Isolation::Database(database) = cluster.node(DATABASE) else { panic!("n1 should be the database") };
    &database.engine
}

fn session(cluster: &Cluster, number: u16) -> &Session {
    let Isolation::Session(session) = cluster.node(c(number)) else { panic!("a client should be a session") };
    session
}

fn last_response(cluster: &Cluster, number: u16) -> Option<Response> {
    session(cluster, number).steps.last()?.response.clone()
}

fn submit(cluster: &mut Cluster, command: Command, sessions: &[u16]) {
    for &number in sessions {
        cluster.command(c(number), command);
        cluster.settle();
    }
}

/// Runs under random faults, and then for three seconds without. Returns the number of notes before they healed.
fn chaos(params: Params, seed: u64) -> (Cluster, usize) {
    use ChaosStep::{Crash, FireTimer, NextEvent, Pause, Restart};
    let mut cluster = start(params);
    cluster.rng = TestRng(seed);
    cluster.disk_us = 3_000;
    cluster.network =
        Network { latency_us: 5_000, tail_latency_us: 200_000, loss_percent: 5, duplicate_percent: 20 };
    for _ in 0..1_500 {
        cluster.chaos_step(&[(200, NextEvent), (4, FireTimer), (3, Crash), (30, Restart), (1, Pause)]);
    }
    cluster.clear_faults();
    let healed = cluster.notes.len();
    cluster.advance_by(3_000_000);
    (cluster, healed)
}

#[test]
fn every_commit_increments_the_counter_once_under_faults() {
    let counts_commits = |level, deadlocks, seed| {
        let (cluster, healed) =
            chaos(Params { level, deadlocks, scenario: Scenario::Counter, ..Params::DEFAULT }, seed);
        for id in [c(1), c(2)] {
            assert!(
                cluster.notes[healed..].iter().filter(|(node, _)| *node == id).count() > 3,
                "{id} stalled"
            );
        }
        let engine = engine(&cluster);
        engine.committed(Key::X).value as u64 == 42 + engine.commit_ts
    };
    for seed in 0..by_tier(20, 200) {
        for level in [Level::RepeatableRead, Level::Serializable, Level::TwoPhaseLocking] {
            for policy in [DeadlockPolicy::Detect, DeadlockPolicy::WaitDie, DeadlockPolicy::WoundWait] {
                assert!(counts_commits(level, policy, seed), "{level:?}, {policy:?}, seed {seed}");
            }
        }
    }
    assert!(!counts_commits(Level::ReadCommitted, DeadlockPolicy::Detect, 0));
}

#[test]
fn a_schedule_finishes_under_faults() {
    let schedule: Schedule =
        "r1(x) w2(y=1) r3(z) w1(y=2) r2(z) w2(x=3) w3(x=4) c1 c2 c3".parse().expect("valid");
    for seed in 0..by_tier(200, 2_000) {
        let (cluster, _) = chaos(
            Params { scenario: Scenario::Schedule, schedule: schedule.clone(), ..Params::DEFAULT },
            seed,
        );
        assert!(engine(&cluster).active.is_empty() && cluster.timers().is_empty(), "seed {seed}");
    }
}

#[test]
fn no_disabled_rule_crashes_a_node() {
    for level in [Level::Serializable, Level::TwoPhaseLocking, Level::MysqlRepeatableRead] {
        let params =
            |without: DisabledRules| Params { level, without, scenario: Scenario::Random, ..Params::DEFAULT };
        for_each_disabled_rule(Rule::SWITCHABLE, 5, |without, seed| chaos(params(without), seed));
    }
}

#[test]
fn an_abandoned_transaction_does_not_retain_versions_for_ever() {
    let mut cluster = start(Params {
        level: Level::Serializable,
        scenario: Scenario::Counter,
        is_automatic: false,
        ..Params::DEFAULT
    });
    submit(&mut cluster, Command::Next, &[1]);
    submit(&mut cluster, Command::Automatic, &[2]);
    let mut size_after = |duration_us| {
        cluster.advance_by(duration_us);
        format!("{:?}", engine(&cluster)).len()
    };
    assert!(size_after(5_000_000) > 2_000);
    assert!(size_after(20_000_000) < 2_000);
    submit(&mut cluster, Command::Next, &[1]);
    assert_eq!(last_response(&cluster, 1), Some(Response::Aborted(AbortReason::Disconnected)));
}

#[test]
fn commands_queue_behind_a_waiting_statement_and_lapse_if_it_fails() {
    for (command, expected) in [
        (Command::Abort, Response::Committed(1)),
        (Command::Next, Response::Aborted(AbortReason::ConcurrentUpdate)),
    ] {
        let mut cluster = manual(Scenario::Counter);
        submit(&mut cluster, Command::Next, &[1, 2, 1, 2, 2]);
        assert_eq!(last_response(&cluster, 2), Some(Response::Waiting));
        submit(&mut cluster, command, &[1]);
        assert_eq!(last_response(&cluster, 2), Some(expected));
        submit(&mut cluster, Command::Retry, &[2]);
        assert_eq!(last_response(&cluster, 2), Some(Response::Rows(vec![43])));
    }
}

#[test]
fn a_doctor_leaves_only_after_seeing_two_on_call() {
    let mut cluster = manual(Scenario::Doctors);
    for (order, expected) in [([1, 2, 1, 2, 1, 2], [0, 0]), ([1, 1, 1, 2, 2, 2], [0, 1])] {
        submit(&mut cluster, Command::Next, &order);
        assert_eq!([Key::X, Key::Y].map(|key| engine(&cluster).committed(key).value), expected);
        cluster.command(DATABASE, Command::Reset);
        submit(&mut cluster, Command::Reset, &[1, 2]);
    }
}

#[test]
fn a_retry_keeps_its_age() {
    let params =
        Params { level: Level::TwoPhaseLocking, deadlocks: DeadlockPolicy::WaitDie, ..Params::DEFAULT };
    let mut engine = Engine::new(Scenario::Schedule);
    let mut write = |session, number, key| {
        engine.execute(TxnId { session, number }, Statement::Write(key, 0), &params).pop()
    };
    write(1, 1, Key::X);
    assert!(matches!(write(2, 1, Key::X), Some(Note::Aborted { reason: AbortReason::WaitDie, .. })));
    write(3, 1, Key::Y);
    assert!(matches!(write(2, 2, Key::Y), Some(Note::Waiting { .. })));
}
