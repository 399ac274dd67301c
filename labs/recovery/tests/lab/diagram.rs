//! Tests that compare the diagram with the nodes' state.

use faultscope_conformance::testing::{
    any_contains, assert_shows, count_notes, node_labels, session_at, visit_random_run,
};
use faultscope_core::NodeId;
use faultscope_protocol::recovery::RecoveryNode;
use lab_recovery::LAB;

#[test]
fn diagram_matches_the_branches_under_faults() {
    let mut crashed = 0;
    for id in ["coordinated", "chandy-lamport", "message-log"] {
        visit_random_run(&LAB, id, 4_000_000, 60, |session| {
            let context = session.link();
            let shared = node_labels(session, None);
            assert!(
                !any_contains(&shared, "should be") && !any_contains(&shared, "inconsistent"),
                "{context}: {shared:?}"
            );
            for node in session.world().servers() {
                let expected = if let Some(RecoveryNode::Branch(branch)) = node.machine::<RecoveryNode>() {
                    format!("${}", branch.account.balance)
                } else {
                    crashed += 1;
                    "memory lost".to_owned()
                };
                assert!(node_labels(session, node.id).contains(&expected), "{context}: {expected}");
            }
        });
    }
    assert!(crashed > 0);
}

#[test]
fn diagram_marks_an_orphan_until_its_receiver_rolls_back() {
    for (variant, has_orphan, total) in
        [("half-restored", true, "= $320, should be $300"), ("coordinated", false, "= $300")]
    {
        let spec = format!(
            "recovery:{variant};r1;s1;clients=1;commands=0;interval_us=10000000;\
             @10000do.c1.transfer.n1.n2.20;@100000crash.n1;@110000restart.n1"
        );
        let session = session_at(&LAB, &spec, 300_000);
        assert_eq!(
            any_contains(&node_labels(&session, Some(NodeId::server(2))), "orphan $20"),
            has_orphan,
            "{spec}"
        );
        assert!(any_contains(&node_labels(&session, None), total), "{spec}");
    }
}

#[test]
fn replay_and_the_duplicate_that_it_sends_leave_a_mark() {
    let spec = "recovery:message-log;r1;s1;clients=1;commands=0;interval_us=10000000;\
                @10000do.c1.transfer.n1.n2.20;@100000crash.n1;@110000restart.n1";
    let mut session = session_at(&LAB, spec, 90_000);
    assert_shows(&session, NodeId::server(2), "log on disk");
    session.advance(300_000, 1_000);
    assert_shows(&session, NodeId::server(1), "log replayed");
    assert_shows(&session, NodeId::server(2), "duplicate");
}

#[test]
fn manual_checkpoints_wait_for_a_command_unless_there_is_a_workload() {
    let count = |rest: &str| {
        count_notes(
            &session_at(&LAB, &format!("recovery:coordinated;r1;s1;idle_checkpoints=manual;{rest}"), 250_000),
            "permanent",
        )
    };
    let runs =
        ["commands=0", "commands=0;@9000do.n2.checkpoint", "commands=0;@9000do.n1.checkpoint", "commands=1"];
    assert_eq!(runs.map(count), [0, 0, 1, 2]);
}
