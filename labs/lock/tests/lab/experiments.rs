//! Tests that the experiments reproduce the measurements of real lock services.

use faultscope_conformance::testing::{named_series, trial_value};
use faultscope_lab::experiment::TrialSample;
use lab_lock::LAB;

#[test]
fn handover_takes_min_session_timeout_plus_rest_of_tick() {
    let zookeeper = named_series(&LAB, "lock-session", &[], "ZooKeeper, 1 s");
    let times_s: Vec<f64> = (0..10).map(|seed| trial_value(&zookeeper, seed) / 1e6).collect();
    assert!(times_s.iter().all(|time_s| (3.9..6.1).contains(time_s)), "{times_s:?}");
    let [min, max] = [f64::min, f64::max].map(|pick| times_s.iter().copied().reduce(pick).unwrap());
    assert!(max - min > 1.0, "{times_s:?}");
    let lease = trial_value(&named_series(&LAB, "lock-session", &[], "etcd"), 1) / 1e6;
    assert!((1.9..2.6).contains(&lease), "{lease}");
}

#[test]
fn new_leader_restarts_session_timeout() {
    let series = named_series(&LAB, "lock-session", &[], "ZooKeeper, 10 s, leader killed");
    for seed in 0..3 {
        let time_s = trial_value(&series, seed) / 1e6;
        assert!((18.0..20.6).contains(&time_s), "{seed}: {time_s}");
    }
}

#[test]
fn skewed_replica_grants_lock_twice() {
    let holders = |name| (named_series(&LAB, "lock-clock", &[], name).trial)(1);
    assert_eq!(
        ["Redis, clocks agree", "Redis, replica 20 s ahead"].map(holders),
        [1.0, 2.0].map(TrialSample::Value)
    );
}
