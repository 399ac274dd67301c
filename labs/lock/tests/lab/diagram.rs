//! Tests that the diagram agrees with the nodes' state under faults, also after seeking backwards.

use faultscope_conformance::testing::{
    DESKTOP, assert_shows, node_labels, session_at, texts_at, visit_forwards_and_backwards,
};
use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_protocol::lock::Lock;
use faultscope_sim::TypedWorld;
use lab_lock::LAB;

fn assert_matches_state(session: &Session) {
    let world: TypedWorld<'_, Lock> = session.world().into();
    for node in world.nodes() {
        match node.machine() {
            Some(Lock::Resource(resource)) => {
                assert_shows(session, node.id, &resource.counter.to_string());
                let (should, lost) = (resource.acknowledged, resource.acknowledged - resource.counter);
                let is_marked =
                    node_labels(session, node.id).contains(&format!("should be {should}: {lost} lost"));
                assert_eq!(is_marked, lost > 0, "{}", session.link());
            }
            Some(Lock::Store(store)) => {
                let labels = node_labels(session, node.id);
                let padlock =
                    labels.iter().find_map(|label| label.parse::<NodeId>().ok().filter(|id| id.is_client()));
                assert_eq!(padlock, store.lock.map(|key| key.owner.client), "{}", session.link());
            }
            Some(Lock::Client(client)) if client.holding.is_some() => {
                if let Some(token) = client.token {
                    assert_shows(session, node.id, &token.to_string());
                }
            }
            _ => {}
        }
    }
}

#[test]
fn labels_match_node_state() {
    for variant in ["ttl-fenced", "ttl", "redlock", "znode", "local-mutex"] {
        let spec = format!("lock:{variant};r1;s1;clients=2;work_us=150000;@600000pause.c1;@1500000resume.c1");
        visit_forwards_and_backwards(&LAB, &spec, 2_000_000, assert_matches_state);
    }
}

#[test]
fn stale_holder_and_its_rejected_write_are_marked() {
    let spec = "lock:ttl-fenced;r1;s1;clients=2;increments=0;work_us=100000;\
        @10000do.c1.increment;@60000pause.c1;@400000do.c2.increment;@600000resume.c1";
    assert_shows(&session_at(&LAB, spec, 450_000), NodeId::client(1), "lock lost, unaware");
    assert_shows(&session_at(&LAB, spec, 620_000), NodeId::server(1), "rejected: 33 < 34");
}

#[test]
fn rejection_is_never_compared_with_a_later_token() {
    let spec = "lock:ttl-fenced;r1;s1;clients=2;increments=0;work_us=100000;\
        @10000do.c1.increment;@60000pause.c1;@400000do.c2.increment;@600000resume.c1";
    assert_shows(&session_at(&LAB, spec, 700_000), NodeId::server(1), "accepts token ≥ 35");
}

#[test]
fn key_set_by_setex_is_not_held() {
    let spec = "lock:setex-first;r1;s3;increments=0;@20000do.c1.increment";
    assert_shows(&session_at(&LAB, spec, 28_000), NodeId::server(2), "key set by c1");
}

#[test]
fn holder_keeps_its_lock_while_the_only_store_is_down() {
    let spec = "lock:ttl;r1;s1;increments=0;work_us=100000;@10000do.c1.increment;@60000crash.n2";
    assert_shows(&session_at(&LAB, spec, 70_000), NodeId::client(1), "read 0, will write 1");
}

#[test]
fn chubby_is_drawn_in_its_own_terms() {
    let spec = "lock:chubby;r1;s1;clients=2;increments=0;@1000000do.c1.increment;@1010000do.c2.increment";
    let mut seen = std::collections::BTreeSet::new();
    for at_us in (999_000..1_080_000).step_by(2_000) {
        seen.extend(texts_at(&session_at(&LAB, spec, at_us), DESKTOP));
    }
    for term in ["master", "no holder", "c1's session", "Acquire", "Release"] {
        assert!(seen.contains(term), "{term}: {seen:?}");
    }
    for term in ["znode", "create", "Data", "exists", "WatchEvent", "serving"] {
        assert!(!seen.iter().any(|text| text.contains(term)), "{term}: {seen:?}");
    }
}

#[test]
fn grant_lasts_until_its_lease_ends_while_the_service_is_down() {
    let spec = "lock:ttl-fenced;r1;s1;clients=2;increments=0;work_us=300000;ttl_us=500000;\
        backoff_us=100000-150000;@37589cut.n1;@94213do.c1.increment;@706261crash.n2";
    for (at_us, is_shown) in [(1_300_000, true), (4_000_000, false)] {
        let texts = texts_at(&session_at(&LAB, spec, at_us), DESKTOP);
        assert_eq!(texts.iter().any(|text| text == "c1 · token 34"), is_shown, "{at_us}: {texts:?}");
    }
}
