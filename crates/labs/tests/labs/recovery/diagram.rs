//! Tests that compare the diagram with the nodes' state.

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_labs::recovery::LAB;
use faultscope_protocol::recovery::RecoveryNode;

use crate::testing::{any_contains, assert_shows, node_labels, random_trial};

#[test]
fn diagram_matches_the_branches_under_faults() {
    let mut crashed = 0;
    for id in ["coordinated", "chandy-lamport", "message-log"] {
        let variant = LAB.variant(id).expect("the variant should exist");
        let spec = random_trial(&LAB, variant, 3, 4_000_000).spec();
        let mut session = Session::open(&LAB, &spec).expect("the run should open");
        session.play_ahead(4_000_000, 20_000);
        for sample in (1..=60).rev() {
            session.seek_step(session.len() * sample / 60);
            let context = format!("{spec};t{}", session.step());
            let shared = node_labels(&session, None);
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
                assert!(node_labels(&session, Some(node.id)).contains(&expected), "{context}: {expected}");
            }
        }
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
        let mut session = faultscope_labs::open(&spec).expect("the run spec should parse");
        session.advance(300_000, 1_000);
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
    let mut session = faultscope_labs::open(spec).expect("the run spec should parse");
    session.advance(90_000, 1_000);
    assert_shows(&session, NodeId::server(2), "log on disk");
    session.advance(300_000, 1_000);
    assert_shows(&session, NodeId::server(1), "log replayed");
    assert_shows(&session, NodeId::server(2), "duplicate");
}
