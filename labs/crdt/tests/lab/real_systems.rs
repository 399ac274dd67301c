//! Runs whose outcome is known from a real system or a public bug report.

use faultscope_conformance::testing::summarize_run;
use lab_crdt::LAB;

/// As in akka/akka-core#22150, a replica loses its disk and keeps its id. Five increments converge on 3.
#[test]
fn reused_replica_id_loses_increments() {
    let (session, summary) = summarize_run(
        &LAB,
        "crdt:counter;r1;s1;automatic=off;@1000do.n1.increment;@20000do.n1.increment;@40000do.n1.increment;\
         @200000cut.n1;@201000crash.n1;@202000wipe.n1;@203000restart.n1;@220000do.n1.increment;\
         @240000do.n1.increment;@400000heal",
    );
    assert!(
        summary.contains("FAILED (counts-every-update)") && summary.contains("disks lose data"),
        "{summary}"
    );
    for node in session.world().servers() {
        assert_eq!(session.variant().state(node)["value"], 3, "{}", node.id);
    }
}
