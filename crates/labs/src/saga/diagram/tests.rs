//! Tests that compare the diagram with the nodes' state.

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::RenderOptions;
use faultscope_framework::render::diagram::render;
use faultscope_framework::run::session::Session;
use faultscope_protocol::saga::Saga;
use faultscope_scene::{HitTarget, Shape};
use faultscope_sim::MonitorStatus;

use crate::saga::LAB;
use crate::testing::random_trial;

/// Returns the texts that belong to a node, or to none.
fn texts(session: &Session, owner: Option<NodeId>) -> Vec<String> {
    let options =
        RenderOptions { width: 1_000.0, height: 560.0, now_us: session.now_us(), ..RenderOptions::default() };
    let target = owner.map_or(HitTarget::None, |id| HitTarget::Node(id.code()));
    let scene = render(session, &options);
    let owned = scene.marks().filter(|mark| mark.hit_target == target);
    owned
        .filter_map(
            |mark| if let Shape::Text(text) = &mark.shape { Some(text.content.to_string()) } else { None },
        )
        .collect()
}

fn has(texts: &[String], part: &str) -> bool {
    texts.iter().any(|text| text.contains(part))
}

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
            assert!(texts(&session, None).iter().any(|text| text.ends_with("= $900")), "{context}");
            for node in session.world().servers() {
                let saga = node.machine::<Saga>().or_else(|| node.durable::<Option<Saga>>()?.as_ref());
                let Some(Saga::Service(service)) = saga else { continue };
                let shown = texts(&session, Some(node.id));
                assert!(shown.contains(&format!("${}", service.balance)), "{context}: {shown:?}");
                assert_eq!(has(&shown, &format!("free: {}", service.stock)), service.is_seller, "{context}");
                assert!(!has(&shown, "duplicate") && !has(&shown, "never"), "{context}: {shown:?}");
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
        let mut session = crate::open(spec).expect("the run spec should parse");
        session.play_ahead(3_000_000, 20_000);
        let violation = session.properties().iter().find_map(|property| match property.status {
            MonitorStatus::Triggered { step, .. } if property.is_violated() => Some(step),
            _ => None,
        });
        // A lost event violates only liveness, which shows at the end of the run.
        session.seek_step(violation.unwrap_or(session.len()));
        let is_marked = |number| has(&texts(&session, Some(NodeId::server(number))), mark);
        assert!((2..=4).any(is_marked), "{spec};t{}", session.step());
    }
}
