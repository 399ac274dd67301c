//! Tests that the diagram agrees with the nodes' state, and that the dashboard reveals only what was observed.

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::RenderOptions;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::render::diagram::render;
use faultscope_framework::run::session::Session;
use faultscope_protocol::incident::{IncidentNode, ReplicaPhase, Service};
use faultscope_scene::{Scene, Shape, out_of_view};

fn play(spec: &str, until_us: u64) -> Session {
    let mut session = faultscope_labs::open(spec).expect("the run spec should open");
    session.play_ahead(until_us, u64::MAX);
    session.seek_time(until_us);
    session
}

fn draw(session: &Session, is_dashboard: bool, (width, height): (f64, f64), lang: Lang) -> Scene {
    let now_us = session.now_us();
    render(session, &RenderOptions { width, height, lang, now_us, is_dashboard, ..RenderOptions::default() })
}

fn texts(scene: &Scene) -> Vec<&str> {
    let texts = scene.marks().filter_map(|mark| match &mark.shape {
        Shape::Text(text) => Some(&*text.content),
        _ => None,
    });
    texts.collect()
}

#[test]
fn counts_match_the_nodes() {
    let spec = "incident:whole;r1;s1;without=retry;@500000crash.n3;@2500000do.n4.hang;@3000000restart.n3";
    let mut session = play(spec, 5_000_000);
    for at_us in (1..=16).rev().map(|index| index * 300_000) {
        session.seek_time(at_us);
        let scene = draw(&session, false, (860.0, 520.0), Lang::En);
        let texts = texts(&scene);
        let machines = || session.world().nodes().filter_map(|node| node.machine::<IncidentNode>());
        let ready = |service| {
            let is_ready = |machine: &&IncidentNode| {
                matches!(machine, IncidentNode::Host(host) if !host.hangs && host.replica
                    .is_some_and(|replica| replica.phase == ReplicaPhase::Ready && replica.job.service == service))
            };
            format!("{} of 2", machines().filter(is_ready).count())
        };
        let shown: Vec<&str> = texts.iter().copied().filter(|text| text.ends_with(" of 2")).collect();
        assert_eq!(shown, [Service::Shop, Service::Stock].map(ready), "at {at_us} µs");
        for machine in machines() {
            if let IncidentNode::Customer(customer) = machine {
                let (ok, failed) = (format!("{} served", customer.ok), format!("{} failed", customer.failed));
                assert!(
                    texts.contains(&if customer.failed > 0 { &failed } else { &ok }.as_str()),
                    "{texts:?}"
                );
            }
        }
    }
}

/// While nothing reaches the console, its dashboard is the same whatever has failed.
#[test]
fn dashboard_shows_only_what_reached_the_console() {
    let dashboard = |fault: &str| {
        let session = play(&format!("incident:whole;r1;s1;healer=person;@1000000cut.c2{fault}"), 3_000_000);
        draw(&session, true, (860.0, 520.0), Lang::En)
    };
    let healthy = dashboard("");
    assert!(texts(&healthy).contains(&"Service map"));
    for fault in ["crash.n4", "do.n7.hang", "do.n2.deploy", "cut.n1.n6", "do.n2.scenario.tuesday"] {
        assert!(dashboard(&format!(";@1200000{fault}")) == healthy, "{fault}");
    }
}

#[test]
fn dashboard_is_complete_and_full_size_on_a_phone() {
    let session = play("incident:whole;r1;s1;healer=person", 2_000_000);
    let scene = draw(&session, true, (360.0, 220.0), Lang::En);
    let texts = texts(&scene);
    assert_eq!(texts.iter().filter(|text| **text == "check passes").count(), 4, "{texts:?}");
    assert!(texts.contains(&"Error rate (%)"), "{texts:?}");
    let is_legible = |shape: &Shape| !matches!(shape, Shape::Text(text) if text.text_style.size < 11.0);
    assert!(scene.marks().all(|mark| is_legible(&mark.shape)));
}

#[test]
fn commands_appear_on_the_dashboard_and_in_the_log() {
    let spec = "incident:whole;r1;s1;healer=person;@500000do.n2.scenario.monday;@2000000do.c2.drain.n5";
    let session = play(spec, 2_500_000);
    for size in [(1_200.0, 520.0), (570.0, 300.0), (344.0, 320.0), (344.0, 220.0)] {
        assert!(texts(&draw(&session, true, size, Lang::En)).contains(&"drain n5"), "{size:?}");
        for scene in Lang::ALL.map(|lang| draw(&session, true, size, lang)) {
            assert!(scene.hidden_texts == 0 && out_of_view(&scene).is_empty(), "{size:?}");
        }
    }
    let console =
        session.variant().console(session.world(), Lang::En).expect("the run should have a console");
    let is_command = |from: NodeId, text: &str| from.is_client() && text.contains("drain n5");
    assert!(console.lines.iter().any(|line| is_command(line.from, &line.text)), "{console:?}");
    assert!(
        console.lines.len() > 2 && console.lines.iter().all(|line| !line.text.contains("n7")),
        "{console:?}"
    );
}
