//! Compares the diagram with the nodes' state.

use faultscope_conformance::testing::{
    DESKTOP, assert_shows, counterexample, diagram_at, marks_of, node_labels, session_at, texts_at,
    visit_forwards_and_backwards,
};
use faultscope_core::NodeId;
use faultscope_protocol::quorum::Quorum;
use faultscope_sim::TypedWorld;
use lab_quorum::LAB;

#[test]
fn values_and_versions_match_state() {
    let spec = "quorum:strict;r1;s1;@200000crash.n1;@500000restart.n1;@600000cut.n3;@900000heal";
    visit_forwards_and_backwards(&LAB, spec, 1_200_000, |session| {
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
    assert_shows(&session_at(&LAB, counterexample(&LAB, "weak"), 170_000), c2, "stale: latest is 2");
    assert_shows(&session_at(&LAB, counterexample(&LAB, "lww"), 2_300_000), c2, "acknowledged, but lost");
    assert_shows(&session_at(&LAB, counterexample(&LAB, "lww"), 2_500_000), c1, "stale: latest is 2");
}

#[test]
fn sloppy_quorum_has_a_warning_on_a_phone() {
    let texts = texts_at(&session_at(&LAB, "quorum:sloppy;r1;s1;commands=0", 1_000), (358.0, 360.0));
    assert!(texts.contains(&"no guarantee".to_owned()), "{texts:?}");
}

#[test]
fn too_few_responses_are_not_called_a_quorum() {
    let spec = "quorum:strict;r1;s1;commands=0;@10000do.c1.write.1.7;@100000crash.n2;@100000crash.n3;\
        @110000do.c2.read.1";
    let labels = node_labels(&session_at(&LAB, spec, 600_000), None);
    assert!(labels.contains(&"Read: 1 of 2".to_owned()), "{labels:?}");
}

#[test]
fn new_write_removes_the_previous_outline() {
    let spec =
        "quorum:strict;r1;s1;commands=0;latency_us=5000-5000;@10000do.c1.write.1.1;@100000do.c1.write.1.2";
    let has_outline =
        |at_us| node_labels(&session_at(&LAB, spec, at_us), None).iter().any(|label| label.starts_with('W'));
    assert_eq!([90_000, 115_000, 150_000].map(has_outline), [true, false, true]);
}

#[test]
fn replica_with_a_concurrent_version_is_not_called_stale() {
    let spec =
        "quorum:siblings;r1;s1;commands=0;@5000cut.n1_n2_c1;@10000do.c1.write.1.2;@10000do.c2.write.1.3";
    assert_shows(&session_at(&LAB, spec, 300_000), NodeId::server(1), "diverged");
}

#[test]
fn responses_are_listed_in_order_of_arrival() {
    let spec =
        "quorum:strict;r1;s1;commands=0;@5000cut.c2.n2;@5000latency.n1-c2.20000-20000;@10000do.c2.read.1";
    let mut senders = node_labels(&session_at(&LAB, spec, 100_000), NodeId::client(2));
    senders.retain(|label| ["n1", "n3"].contains(&label.as_str()));
    assert_eq!(senders, ["n3", "n1"]);
}

#[test]
fn overlap_is_marked_on_the_shared_replica() {
    let spec = "quorum:strict;r1;s1;commands=0;@5000cut.c1.n3;@5000cut.c2.n1;@10000do.c1.write.1.7;\
        @100000do.c2.read.1";
    assert_shows(&session_at(&LAB, spec, 200_000), NodeId::server(2), "in both");
}

#[test]
fn replica_is_not_called_stale_while_an_unfinished_write_travels_to_it() {
    let spec = "quorum:strict;r1;s1;commands=0;write_quorum=3;latency_us=5000-5000;\
        @5000latency.c1-n3.80000-80000;@10000do.c1.write.1.7";
    let is_stale = |spec: &str| {
        node_labels(&session_at(&LAB, spec, 50_000), NodeId::server(3)).contains(&"stale".into())
    };
    assert!(!is_stale(spec));
    assert!(is_stale(&spec.replace("write_quorum=3", "write_quorum=2")));
}

#[test]
fn one_outline_holds_a_quorum_with_gaps() {
    let spec = "quorum:strict;r1;s1;commands=0;@5000crash.n2;@10000do.c1.write.1.7";
    let scene = diagram_at(&session_at(&LAB, spec, 300_000), DESKTOP);
    let [first, last] =
        [1, 3].map(|number| marks_of(&scene, NodeId::server(number)).next().unwrap().bounds());
    let mut outlines = marks_of(&scene, None).filter(|mark| mark.style.stroke.is_some());
    assert!(outlines.any(|mark| mark.bounds().contains_rect(first.union(last))));
}

#[test]
fn failed_write_is_not_joined_to_an_earlier_quorum() {
    let spec = "quorum:strict;r1;s1;commands=0;@1000do.c1.write.1.1;@100000cut.c1;@101000do.c1.write.1.2";
    for (at_us, has_outline) in [(99_000, true), (3_000_000, false)] {
        let texts = texts_at(&session_at(&LAB, spec, at_us), DESKTOP);
        assert_eq!(texts.iter().any(|text| text.starts_with("Write quorum")), has_outline, "{texts:?}");
    }
}

#[test]
fn read_that_a_write_has_overtaken_is_shown_as_past() {
    let spec =
        "quorum:strict;r1;s1;commands=0;@20000do.c1.write.1.7;@200000do.c2.read.1;@400000do.c1.delete.1";
    for (at_us, caption) in [(390_000, "newest wins"), (600_000, "before the latest write")] {
        assert_shows(&session_at(&LAB, spec, at_us), NodeId::client(2), caption);
    }
    // A later write that fails does not make it current again.
    let failing = format!("{spec};@700000cut.c1;@710000do.c1.write.1.8");
    assert_shows(&session_at(&LAB, &failing, 3_000_000), NodeId::client(2), "before the latest write");
}
