//! Runs whose outcome is known from a real system or a public bug report.

use faultscope_conformance::prelude::*;
use faultscope_conformance::testing::{count_steps, run_for};
use faultscope_core::Outcome;
use faultscope_sim::Step;
use lab_quorum::LAB;

/// A Cassandra write at consistency level ONE needs one replica, whatever the level of reads.
#[test]
fn timestamped_write_needs_only_w_replicas() {
    let spec =
        "quorum:lww;r1;s1;commands=0;read_quorum=3;write_quorum=1;@100000crash.n3;@200000do.c1.write.1.7";
    let is_success = |step: &Step| {
        step.kind == StepKind::Reply
            && step.body.as_ref().is_some_and(|body| body.outcome() == Some(Outcome::Ok))
    };
    assert_eq!(count_steps(&run_for(&LAB, spec, 2), is_success), 1);
}

#[test]
fn sibling_reads_do_not_exhaust_the_linearizability_checker() {
    let session = run_for(&LAB, "quorum:abd;r1;s1;versions=vector", 10);
    assert!(session.properties().iter().all(|property| !property.is_limit_exceeded()));
}
