//! Runs whose outcome is known from a real system or a public bug report.

use faultscope_conformance::testing::{count_notes, run_for};
use lab_recovery::LAB;

/// See "Checkpointing is timing out" in AWS's guide to Flink.
#[test]
fn slow_disk_makes_checkpoints_expire() {
    let session = run_for(&LAB, "recovery:chandy-lamport;r1;s1;@1000000disk.n2.300000-300000", 10);
    assert_eq!(count_notes(&session, "discarded"), 90);
}
