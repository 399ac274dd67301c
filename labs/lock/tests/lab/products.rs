//! Tests that the presets reproduce measurements of real lock services.

use faultscope_conformance::testing::{product_run, random_us, seconds_until_note};
use faultscope_core::NodeId;
use faultscope_protocol::lock::{Lock, Note};
use lab_lock::LAB;

/// Returns the time from the holder's crash until the next client acquires the lock. The service's leader, n2, may
/// crash 8 s after the holder.
fn handover_s(preset: &str, seed: u64, leader_crashes: bool) -> f64 {
    // This time is independent of the phase of the session tick.
    let acquire_us = 2_000_000 + random_us(seed, "lock taken", 2_000_000);
    // The session has just been renewed.
    let crash_us = acquire_us + 50_000;
    let mut actions = format!(
        "@10000fire.n2.0;@{acquire_us}do.c1.increment;@{crash_us}crash.c1;@{crash_us}do.c2.increment"
    );
    if leader_crashes {
        actions += &format!(";@{}crash.n2", crash_us + 8_000_000);
    }
    let mut run = product_run(&LAB, preset, seed, &actions);
    let is_handover =
        |note: &Note| matches!(note, Note::Acquired { owner, .. } if owner.client == NodeId::client(2));
    seconds_until_note(&mut run, crash_us, 60_000_000, is_handover).expect("c2 should acquire the lock")
}

/// Asked for 1 s, ZooKeeper kept the lock for 4.0 to 6.0 s, and etcd granted 2 s.
#[test]
fn handover_takes_min_session_timeout_plus_rest_of_tick() {
    let times_s: Vec<f64> = (0..10).map(|seed| handover_s("ZooKeeper 3.8.0, 1 s", seed, false)).collect();
    assert!(times_s.iter().all(|time_s| (3.9..6.1).contains(time_s)), "{times_s:?}");
    let [min, max] = [f64::min, f64::max].map(|pick| times_s.iter().copied().reduce(pick).unwrap());
    assert!(max - min > 1.0, "{times_s:?}");
    let lease = handover_s("etcd 3.4.23, 1 s", 1, false);
    assert!((1.9..2.6).contains(&lease), "{lease}");
}

/// ZooKeeper kept the lock for 18.5 to 20.3 s.
#[test]
fn new_leader_restarts_session_timeout() {
    for seed in 0..3 {
        let time_s = handover_s("ZooKeeper 3.8.0, 10 s", seed, true);
        assert!((18.0..20.6).contains(&time_s), "{seed}: {time_s}");
    }
}

/// Since Redis 7.0, a master sends its replicas a key's absolute expiry time.
#[test]
fn skewed_replica_grants_lock_twice() {
    let holders = |ahead_us: u64| {
        let actions = format!(
            "@10000step.n3.{ahead_us};@1000000do.c1.increment;@2000000crash.n2;@2000000do.n3.promote;\
             @2000000do.c2.increment"
        );
        let mut run = product_run(&LAB, "Redis 7.0.15, 10 s", 1, &actions);
        run.play_until(4_000_000, u64::MAX);
        let clients = run.head().world.clients();
        clients
            .filter(|node| matches!(node.machine(), Some(Lock::Client(it)) if it.holding.is_some()))
            .count()
    };
    assert_eq!([0, 20_000_000].map(holders), [1, 2]);
}
