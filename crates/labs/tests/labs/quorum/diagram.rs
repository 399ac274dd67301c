//! Compares the diagram with the nodes' state.

use faultscope_core::NodeId;
use faultscope_labs::quorum::LAB;
use faultscope_protocol::quorum::Quorum;
use faultscope_sim::TypedWorld;

use crate::testing::{assert_shows, counterexample, session_at, visit_forwards_and_backwards};

#[test]
fn values_and_versions_match_state() {
    let spec = "quorum:strict;r1;s1;@200000crash.n1;@500000restart.n1;@600000cut.n3;@900000heal";
    visit_forwards_and_backwards(spec, 1_200_000, |session| {
        let world: TypedWorld<'_, Quorum> = session.world().into();
        for node in world.servers() {
            let store = match node.machine() {
                Some(Quorum::Replica(replica)) => Some(&replica.store),
                _ => node.durable().map(|disk| &disk.store),
            };
            let Some(records) = store.and_then(|store| store.get(&1)) else { continue };
            let [record] = &records[..] else { panic!("a strict quorum should keep no siblings") };
            let [value] = record.items[..] else { panic!("a write should store one value") };
            assert_shows(session, node.id, &format!("k1 = {value}"));
            assert_shows(session, node.id, &format!("v{}", record.version.number()));
        }
    });
}

#[test]
fn violations_are_marked_on_the_client() {
    let (c1, c2) = (NodeId::client(1), NodeId::client(2));
    assert_shows(&session_at(counterexample(&LAB, "weak"), 170_000), c2, "stale: latest is 2");
    assert_shows(&session_at(counterexample(&LAB, "lww"), 2_300_000), c2, "acknowledged, but lost");
    assert_shows(&session_at(counterexample(&LAB, "lww"), 2_500_000), c1, "stale: latest is 2");
}

#[test]
fn overlap_is_marked_on_the_shared_replica() {
    let spec = "quorum:strict;r1;s1;commands=0;@5000cut.c1.n3;@5000cut.c2.n1;@10000do.c1.write.1.7;\
        @100000do.c2.read.1";
    assert_shows(&session_at(spec, 200_000), NodeId::server(2), "in both");
}
