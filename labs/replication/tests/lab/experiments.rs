//! Tests that the experiments reproduce the measurements of real databases.

use faultscope_conformance::testing::{named_series, trial_mean, trial_value, trial_values};
use lab_replication::LAB;

#[test]
fn only_first_commit_waits_for_timeout() {
    let latency_us = |name| trial_value(&named_series(&LAB, "semi-sync-without-replica", &[], name), 1);
    let [first, later] = ["MariaDB, COMMIT 1", "MariaDB, COMMIT 2"].map(latency_us);
    assert!((9.9e6..10.1e6).contains(&first) && later < 10e3, "{first} {later}");
}

#[test]
fn reads_are_fresh_only_on_awaited_standby() {
    let missed = |name| trial_mean(&named_series(&LAB, "read-after-commit", &[], name), 40);
    assert_eq!(missed("PostgreSQL, remote_apply, a"), 0.0);
    for name in ["PostgreSQL, on, a", "PostgreSQL, remote_apply, b", "PostgreSQL, remote_apply, ANY 1 (a, b)"]
    {
        let share = missed(name);
        assert!((0.03..0.2).contains(&share), "{name}: {share}");
    }
}

#[test]
fn promotion_without_overlap_loses_rows() {
    let loses_rows = |name| trial_values(&named_series(&LAB, "lost-at-promotion", &[], name), 3);
    assert_eq!(loses_rows("PostgreSQL, 1 + 1"), [1.0; 3]);
    assert_eq!(loses_rows("PostgreSQL, 1 + 2"), [0.0; 3]);
}

#[test]
fn old_primary_keeps_writing_without_min_replicas() {
    let value = |name| trial_value(&named_series(&LAB, "planned-handover", &[], name), 1);
    let lasted_us = value("Redis");
    assert!((9.8e6..10.1e6).contains(&lasted_us), "{lasted_us}");
    let lost_fractions = ["Redis, min-replicas-to-write 0", "Redis, min-replicas-to-write 1"].map(value);
    assert_eq!(lost_fractions, [1.0, 0.0]);
}
