//! Compares the diagram with the servers' state.

use faultscope_core::NodeId;
use faultscope_labs::raft::LAB;
use faultscope_protocol::raft::{LogOperation, Raft, Role, key_name};
use faultscope_sim::TypedWorld;

use crate::testing::{assert_shows, counterexample, node_labels, session_at, visit_forwards_and_backwards};

#[test]
fn terms_votes_and_logs_match_state() {
    let spec = "raft:basic;r1;s1;clients=1;@500000crash.n1;@1000000restart.n1;@1200000cut.n2_n3;@1800000heal";
    visit_forwards_and_backwards(spec, 2_200_000, |session| {
        let world: TypedWorld<'_, Raft> = session.world().into();
        for node in world.servers() {
            let Some(server) = node.machine().and_then(|raft| raft.as_server()) else { continue };
            assert_shows(session, node.id, &format!("term {}", server.current_term));
            if let Some(entry) = server.log.get(server.log.last_index()) {
                let label = match entry.op {
                    LogOperation::Write { key, value, .. } => format!("{}={value}", key_name(key)),
                    LogOperation::Read { key, .. } => format!("read {}", key_name(key)),
                    LogOperation::Noop => "no-op".to_owned(),
                    LogOperation::Config { .. } => panic!("the membership should not change"),
                };
                assert_shows(session, node.id, &label);
            }
            for voter in server.votes_granted.iter().filter(|_| server.role != Role::Follower) {
                assert_shows(session, node.id, &voter.to_string());
            }
            let is_shown_as_leader = node_labels(session, node.id).iter().any(|label| label == "Leader");
            assert_eq!(is_shown_as_leader, server.role == Role::Leader);
        }
    });
}

#[test]
fn violations_are_marked_on_the_responsible_node() {
    for (spec, at_us, node, label) in [
        (counterexample(&LAB, "forget-vote"), 150_000, NodeId::server(2), "split brain"),
        (counterexample(&LAB, "no-log-check"), 200_000, NodeId::server(3), "lost committed x=1"),
        (counterexample(&LAB, "local-read"), 300_000, NodeId::client(1), "stale: got x=–"),
    ] {
        assert_shows(&session_at(spec, at_us), node, label);
    }
}
