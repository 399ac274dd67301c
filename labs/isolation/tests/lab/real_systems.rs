//! Runs whose outcome is known from a real system or a public bug report.

use faultscope_conformance::testing::summarize_run;
use lab_isolation::LAB;

/// As in tikv/tikv#7364, a prewrite arrives after its transaction was rolled back.
#[test]
fn late_prewrite_is_refused() {
    let spec = "isolation:percolator;r1;s1;automatic=off;@100000do.n4.next;@200000do.n4.next;\
        @201000hold.n4-n1.2;@400000do.n4.next;@450000do.n4.next;@500000do.n5.read;@1000000release.n4-n1.2;\
        @1100000do.n4.next;@1200000do.n4.next;@1300000do.n5.read";
    let (_, summary) = summarize_run(&LAB, spec);
    assert!(summary.contains("atomic-commit: held") && summary.contains("Conflict 1 sent"), "{summary}");
    let (_, summary) = summarize_run(&LAB, &spec.replace("=off", "=off;without=remember-rollback"));
    assert!(summary.contains("atomic-commit: violated"), "{summary}");
}
