//! Tests that compare the diagram with the nodes' state.

use faultscope_conformance::testing::{
    DESKTOP, any_contains, assert_shows, diagram_at, marks_of, node_labels, play, session_at,
    visit_random_run,
};
use faultscope_core::NodeId;
use faultscope_protocol::saga::Saga;
use faultscope_scene::Shape;
use faultscope_sim::MonitorStatus;
use lab_saga::LAB;

#[test]
fn diagram_matches_the_services_under_faults() {
    for id in ["orchestrated", "choreographed", "tcc", "outbox"] {
        visit_random_run(&LAB, id, 3_000_000, 40, |session| {
            let context = session.link();
            assert!(node_labels(session, None).iter().any(|text| text.ends_with("= $900")), "{context}");
            for node in session.world().servers() {
                let saga = node.machine::<Saga>().or_else(|| node.durable::<Option<Saga>>()?.as_ref());
                let Some(Saga::Service(service)) = saga else { continue };
                let shown = node_labels(session, node.id);
                assert!(shown.contains(&format!("${}", service.balance)), "{context}: {shown:?}");
                assert_eq!(
                    any_contains(&shown, &format!("free: {}", service.stock)),
                    service.is_seller,
                    "{context}"
                );
                assert!(
                    !any_contains(&shown, "duplicate") && !any_contains(&shown, "never"),
                    "{context}: {shown:?}"
                );
            }
        });
    }
}

#[test]
fn diagram_marks_each_flaw_at_its_service() {
    for (spec, mark) in [
        ("saga:no-idempotence;r1;s10;@400000loss.285605", "duplicate"),
        ("saga:suspended-try;r1;s1;@1100000latency.exponential.9409-106059", "never released"),
        ("saga:dual-write;r1;s1;@500000cut.n3;@700000heal", "never arrived"),
    ] {
        let mut session = play(&LAB, spec, 3_000_000);
        let violation = session.properties().iter().find_map(|property| match property.status {
            MonitorStatus::Triggered { step, .. } if property.is_violated() => Some(step),
            _ => None,
        });
        // A lost event violates only liveness, which shows at the end of the run.
        session.seek_step(violation.unwrap_or(session.len()));
        let is_marked = |number| any_contains(&node_labels(&session, Some(NodeId::server(number))), mark);
        assert!((2..=4).any(is_marked), "{spec};t{}", session.step());
    }
}

#[test]
fn duplicate_refund_adds_coins() {
    let spec = "saga:no-idempotence;r1;s1;clients=1;orders=0;rooms=0;latency_us=10000-10000;disk_us=1000-1000;\
                @20000do.c1.book;@130000oneway.n2.n1;@150000heal";
    let coins = |at_us, balance| {
        let (session, payment) = (session_at(&LAB, spec, at_us), NodeId::server(2));
        assert_shows(&session, payment, balance);
        marks_of(&diagram_at(&session, DESKTOP), payment)
            .filter(|mark| matches!(mark.shape, Shape::Path(_)))
            .count()
    };
    assert!(coins(900_000, "$1,200") > coins(10_000, "$900"));
}

#[test]
fn ledger_shows_that_a_repeated_request_was_ignored() {
    let spec = "saga:orchestrated;r1;s1;clients=1;orders=0;latency_us=10000-10000;disk_us=1000-1000;\
                @20000do.c1.book;@64000crash.n1;@80000restart.n1";
    assert_shows(&session_at(&LAB, spec, 95_000), NodeId::server(2), "repeat ignored");
}

#[test]
fn ledger_shows_an_empty_cancel() {
    let spec = "saga:tcc;r1;s1;clients=1;orders=0;latency_us=10000-10000;disk_us=1000-1000;\
                @10000oneway.n1.n2;@20000do.c1.book;@60000heal";
    assert_shows(&session_at(&LAB, spec, 200_000), NodeId::server(2), "nothing to undo");
}
