//! Runs whose outcome is known from a real system or a public bug report.

use faultscope_conformance::testing::summarize_run;
use lab_byzantine::LAB;

/// The partition of hyperledger-archives/fabric#1917.
#[test]
fn pbft_recovers_after_its_backups_were_cut_apart() {
    let (_, summary) =
        summarize_run(&LAB, "byzantine:pbft;r1;s1;traitors=0;@1000cut.n2.n3_n4;@1000cut.n3.n4;@3000000heal");
    for part in ["result: no claimed property is violated", "same-order: held", "answered: met"] {
        assert!(summary.contains(part), "{summary}");
    }
}

/// As in besu-eth/besu#1906, quorums of 2f + 1 need not intersect if there are more than 3f + 1 replicas.
#[test]
fn six_replicas_fork_with_quorums_of_three() {
    let (_, summary) =
        summarize_run(&LAB, "byzantine:pbft;r1;s1;traitors=0;replicas=6;quorum=3;@1000cut.n1_n5_n6_c1");
    assert!(summary.contains("FAILED (same-order)") && summary.contains("replicas=6, quorum=3"), "{summary}");
}
