//! Tests that compare the diagram with the nodes' state.

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_labs::saga::LAB;
use faultscope_protocol::saga::Saga;
use faultscope_sim::MonitorStatus;

use crate::testing::{any_contains, node_labels, random_trial};

#[test]
fn diagram_matches_the_services_under_faults() {
    for id in ["orchestrated", "choreographed", "tcc", "outbox"] {
        let variant = LAB.variant(id).expect("the variant should exist");
        let spec = random_trial(&LAB, variant, 3, 3_000_000).spec();
        let mut session = Session::open(&LAB, &spec).expect("the run should open");
        session.play_ahead(3_000_000, 20_000);
        for sample in (1..=40).rev() {
            session.seek_step(session.len() * sample / 40);
            let context = format!("{spec};t{}", session.step());
            assert!(node_labels(&session, None).iter().any(|text| text.ends_with("= $900")), "{context}");
            for node in session.world().servers() {
                let saga = node.machine::<Saga>().or_else(|| node.durable::<Option<Saga>>()?.as_ref());
                let Some(Saga::Service(service)) = saga else { continue };
                let shown = node_labels(&session, Some(node.id));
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
        }
    }
}

#[test]
fn diagram_marks_each_flaw_at_its_service() {
    for (spec, mark) in [
        ("saga:no-idempotence;r1;s10;@400000loss.285605", "duplicate"),
        ("saga:suspended-try;r1;s1;@1100000latency.exponential.9409-106059", "never released"),
        ("saga:dual-write;r1;s1;@500000cut.n3;@700000heal", "never arrived"),
    ] {
        let mut session = faultscope_labs::open(spec).expect("the run spec should parse");
        session.play_ahead(3_000_000, 20_000);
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
