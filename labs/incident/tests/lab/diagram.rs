//! Tests that the diagram agrees with the nodes' state, and that the dashboard reveals only what was observed.

use faultscope_conformance::testing::{marks_of, node_labels, render_options, session_at, texts_of};
use faultscope_core::NodeId;
use faultscope_framework::render::diagram::render;
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::Lang;
use faultscope_protocol::incident::{IncidentNode, ReplicaPhase, Service};
use faultscope_scene::{ColorToken, HitTarget, Layer, Scene, Segment, Shape, out_of_view};
use lab_incident::LAB;

fn draw(session: &Session, is_dashboard: bool, size: (f64, f64), lang: Lang) -> Scene {
    render(session, &RenderOptions { lang, is_dashboard, ..render_options(session, size) })
}

#[test]
fn counts_match_the_nodes() {
    let spec = "incident:whole;r1;s1;without=retry;@500000crash.n3;@2500000do.n4.hang;@3000000restart.n3";
    let mut session = session_at(&LAB, spec, 5_000_000);
    for at_us in (1..=16).rev().map(|index| index * 300_000) {
        session.seek_time(at_us);
        let scene = draw(&session, false, (860.0, 520.0), Lang::En);
        let texts = texts_of(scene.marks());
        let machines = || session.world().nodes().filter_map(|node| node.machine::<IncidentNode>());
        let ready = |service| {
            let is_ready = |machine: &&IncidentNode| {
                matches!(machine, IncidentNode::Host(host) if !host.hangs && host.replica
                    .is_some_and(|replica| replica.phase == ReplicaPhase::Ready && replica.job.service == service))
            };
            format!("{} of 2", machines().filter(is_ready).count())
        };
        let shown: Vec<&str> =
            texts.iter().map(String::as_str).filter(|text| text.ends_with(" of 2")).collect();
        assert_eq!(shown, [Service::Shop, Service::Stock].map(ready), "at {at_us} µs");
        for machine in machines() {
            if let IncidentNode::Customer(customer) = machine {
                let (ok, failed) = (format!("{} served", customer.ok), format!("{} failed", customer.failed));
                assert!(texts.contains(if customer.failed > 0 { &failed } else { &ok }), "{texts:?}");
            }
        }
    }
}

/// Replicas move to the spare hosts, so that most pairs of hosts exchange requests at some time.
#[test]
fn streams_never_pass_behind_a_node() {
    for settings in ["", ";redundancy=3;stocks=1;without=spread"] {
        let spec = format!(
            "incident:whole;r1;s1;clients=3{settings};@300000crash.n3;@2000000crash.n7;@2100000restart.n3"
        );
        let mut session = session_at(&LAB, &spec, 4_000_000);
        for at_us in [3_900_000, 1_900_000, 290_000] {
            session.seek_time(at_us);
            for size in [(860.0, 520.0), (870.0, 400.0), (656.0, 330.0), (390.0, 400.0), (344.0, 320.0)] {
                let scene = draw(&session, false, size, Lang::En);
                let nodes = session.world().nodes();
                let bodies: Vec<_> =
                    nodes.filter_map(|node| scene.body_of(HitTarget::Node(node.id.code()))).collect();
                let mut streams = 0;
                for mark in scene.layer(Layer::Links) {
                    let Shape::Path(path) = &mark.shape else { continue };
                    let [Segment::Move(a), Segment::Cubic(b, c, d)] = path[..] else { continue };
                    streams += 1;
                    for t in (1..40).map(|step| f64::from(step) / 40.0) {
                        let [e, f, g] = [a.lerp(b, t), b.lerp(c, t), c.lerp(d, t)];
                        let at = e.lerp(f, t).lerp(f.lerp(g, t), t);
                        let is_hidden = bodies.iter().any(|body| body.inflated(-1.0).contains(at));
                        assert!(!is_hidden, "{} at {at_us} µs of {spec}, {size:?}", mark.hit_target);
                    }
                }
                assert!(streams >= 5, "{streams}");
            }
        }
    }
}

/// The crashed shop's last call to a stock replica is never answered, but that replica is not at fault.
#[test]
fn only_calls_to_the_crashed_host_are_marked_as_failing() {
    let spec = "incident:whole;r1;s1;clients=3;think_us=1000-8000;latency_us=7000-9000;@600000crash.n3";
    let scene = draw(&session_at(&LAB, spec, 900_000), false, (860.0, 520.0), Lang::En);
    let failing =
        scene.layer(Layer::Links).iter().filter(|mark| mark.style.stroke == Some(ColorToken::Danger));
    let [balancer, shop] = [1, 3].map(|number| NodeId::server(number).code());
    assert_eq!(failing.map(|mark| mark.hit_target).collect::<Vec<_>>(), [HitTarget::Link(balancer, shop)]);
}

/// While nothing reaches the console, its dashboard is the same whatever has failed.
#[test]
fn dashboard_shows_only_what_reached_the_console() {
    let dashboard = |fault: &str| {
        let session =
            session_at(&LAB, &format!("incident:whole;r1;s1;healer=person;@1000000cut.c2{fault}"), 3_000_000);
        draw(&session, true, (860.0, 520.0), Lang::En)
    };
    let healthy = dashboard("");
    assert!(texts_of(healthy.marks()).contains(&"Service map".into()));
    for fault in ["crash.n4", "do.n7.hang", "do.n2.deploy", "cut.n1.n6", "do.n2.scenario.tuesday"] {
        assert!(dashboard(&format!(";@1200000{fault}")) == healthy, "{fault}");
    }
}

#[test]
fn dashboard_is_complete_and_full_size_on_a_phone() {
    let session = session_at(&LAB, "incident:whole;r1;s1;healer=person", 2_000_000);
    let scene = draw(&session, true, (360.0, 220.0), Lang::En);
    let texts = texts_of(scene.marks());
    assert_eq!(texts.iter().filter(|text| **text == "check passes").count(), 4, "{texts:?}");
    assert!(texts.contains(&"Error rate (%)".into()), "{texts:?}");
    let is_legible = |shape: &Shape| !matches!(shape, Shape::Text(text) if text.text_style.size < 11.0);
    assert!(scene.marks().all(|mark| is_legible(&mark.shape)));
}

#[test]
fn commands_appear_on_the_dashboard_and_in_the_log() {
    let spec = "incident:whole;r1;s1;healer=person;@500000do.n2.scenario.monday;@2000000do.c2.drain.n5";
    let session = session_at(&LAB, spec, 2_500_000);
    for size in [(1_200.0, 520.0), (570.0, 300.0), (344.0, 320.0), (344.0, 220.0)] {
        assert!(
            texts_of(draw(&session, true, size, Lang::En).marks()).contains(&"drain n5".into()),
            "{size:?}"
        );
        for scene in Lang::ALL.map(|lang| draw(&session, true, size, lang)) {
            assert!(scene.hidden_texts == 0 && out_of_view(&scene).is_empty(), "{size:?}");
        }
    }
    let console =
        session.variant().console(session.world(), Lang::En.into()).expect("the run should have a console");
    let is_command = |from: NodeId, text: &str| from.is_client() && text.contains("drain n5");
    assert!(console.lines.iter().any(|line| is_command(line.from, &line.text)), "{console:?}");
    assert!(
        console.lines.len() > 2 && console.lines.iter().all(|line| !line.text.contains("n7")),
        "{console:?}"
    );
}

/// A host's service changes, so text and buttons use the id that its box shows. Other nodes show no id.
#[test]
fn nodes_have_one_name() {
    let session =
        session_at(&LAB, "incident:whole;r1;s1;healer=person;@500000do.n2.scenario.friday", 2_500_000);
    assert_eq!(session.node_name(NodeId::server(3), Lang::En), "n3");
    for is_dashboard in [false, true] {
        let scene = draw(&session, is_dashboard, (860.0, 520.0), Lang::En);
        let texts = texts_of(scene.marks());
        assert!(
            texts.contains(&"n3".into()) && (is_dashboard || texts.contains(&"blocks Monitor".into())),
            "{texts:?}"
        );
        assert!(!texts.iter().any(|text| text.contains("n1") || text.contains("n2")), "{texts:?}");
    }
}

#[test]
fn dashboard_explains_red_arrows_only_if_it_draws_one() {
    for (scenario, has_arrow) in [("monday", true), ("friday", false)] {
        let spec = format!("incident:whole;r1;s1;healer=person;@500000do.n2.scenario.{scenario}");
        let scene = draw(&session_at(&LAB, &spec, 2_500_000), true, (860.0, 520.0), Lang::En);
        assert_eq!(
            texts_of(scene.marks()).iter().any(|text| text.starts_with("Red arrows")),
            has_arrow,
            "{scenario}"
        );
    }
}

#[test]
fn repaired_replica_is_no_longer_called_the_root_cause() {
    let spec = "incident:whole;r1;s1;clients=3;think_us=1000-8000;latency_us=7000-9000;disk_us=0-900;\
                @600000do.n4.hang";
    let is_blamed = |at_us| {
        node_labels(&session_at(&LAB, spec, at_us), NodeId::server(4))
            .iter()
            .any(|label| label.contains("root cause"))
    };
    assert_eq!([1_500_000, 2_100_000].map(is_blamed), [true, false]);
}

#[test]
fn crashed_root_cause_keeps_its_role_on_a_phone() {
    let spec = "incident:whole;r1;s1;clients=3;@500000crash.n3;@500000crash.n4;@500000crash.n5";
    let scene = draw(&session_at(&LAB, spec, 1_500_000), false, (360.0, 396.0), Lang::En);
    let labels = texts_of(marks_of(&scene, NodeId::server(3))).join(" ");
    assert!(["Shop", "n3", "down"].into_iter().all(|text| labels.contains(text)), "{labels}");
}

#[test]
fn monitor_shows_a_trace_only_if_it_followed_one() {
    for (variant, fault, is_traced) in [
        ("whole", "do.n4.hang", true),
        ("whole", "crash.n4", false),
        ("blames-the-victim", "do.n4.hang", false),
    ] {
        let spec = format!(
            "incident:{variant};r1;s1;clients=3;think_us=1000-8000;latency_us=7000-9000;disk_us=0-900;@600000{fault}"
        );
        for at_us in [1_500_000, 4_000_000] {
            let session = session_at(&LAB, &spec, at_us);
            for size in [(636.0, 424.0), (344.0, 320.0)] {
                let texts = texts_of(draw(&session, false, size, Lang::En).marks());
                let trace = texts.iter().find(|text| text.starts_with("Trace"));
                assert_eq!(
                    trace.map(|text| text.contains("→ n4")),
                    is_traced.then_some(true),
                    "{spec}: {texts:?}"
                );
            }
        }
    }
}

#[test]
fn broken_link_ends_with_its_repair() {
    for (fault, repair) in [("pause.n3", "resume.n3"), ("cut.n3", "heal")] {
        let spec = format!("incident:whole;r1;s1;clients=3;@300000{fault};@700000{repair};t0");
        let has_broken_link = |at_us| {
            let scene = draw(&session_at(&LAB, &spec, at_us), false, (860.0, 520.0), Lang::En);
            scene
                .marks()
                .any(|mark| mark.layer == Layer::Links && mark.style.stroke == Some(ColorToken::Danger))
        };
        assert_eq!([699_000, 700_100].map(has_broken_link), [true, false], "{fault}");
    }
}

#[test]
fn restarted_monitor_shows_its_work_and_no_unreachable_replica_counts() {
    let spec = "incident:whole;r1;s1;@300000crash.n2;@400000pause.n4;@400000cut.n7;@500000restart.n2";
    let (mut session, mut seen) = (session_at(&LAB, spec, 3_000_000), Vec::new());
    for at_us in (5..30).map(|index| index * 100_000) {
        session.seek_time(at_us);
        seen.extend(texts_of(draw(&session, false, (860.0, 520.0), Lang::En).marks()));
    }
    for text in ["waits for hosts", "sees too few replicas", "Reachable", "0 of 2"] {
        assert!(seen.contains(&text.into()), "{text}");
    }
    assert!(!seen.contains(&"2 + 1".into()));
}

/// The monitor sees no more errors as soon as the only Shop is out of rotation, long before a purchase succeeds.
#[test]
fn chart_marks_recovery_only_once_purchases_succeed() {
    for (at_us, headline, stages, is_only_replica) in [
        (900_000, "All purchases are succeeding", 0, false),
        (2_000_000, "100% of purchases are failing", 2, true),
        (4_000_000, "Purchases are succeeding again", 4, false),
    ] {
        let session = session_at(&LAB, "incident:no-redundancy;r1;s1;clients=3;@1000000crash.n3", at_us);
        let texts = texts_of(draw(&session, false, (860.0, 520.0), Lang::En).marks());
        assert!(texts.contains(&headline.into()) && texts.contains(&"no retries".into()), "{texts:?}");
        assert_eq!(texts.iter().filter(|text| text.contains(" +")).count(), stages, "{texts:?}");
        assert_eq!(texts.contains(&"only replica".into()), is_only_replica, "{texts:?}");
    }
}

#[test]
fn headline_mentions_a_customer_who_cannot_buy() {
    let session = session_at(
        &LAB,
        "incident:no-redundancy;r1;s1;clients=3;@1000000crash.n3;@4000000crash.c2",
        6_000_000,
    );
    let texts = texts_of(draw(&session, false, (860.0, 520.0), Lang::En).marks());
    assert!(texts.contains(&"Not every customer can buy".into()), "{texts:?}");
}

#[test]
fn services_are_small_until_one_fails() {
    for (fault, size) in [("crash.n3", (860.0, 520.0)), ("do.n3.hang", (636.0, 424.0))] {
        let [before, after] = [400_000, 510_000].map(|at_us| {
            let session = session_at(&LAB, &format!("incident:whole;r1;s1;@500000{fault}"), at_us);
            let scene = draw(&session, false, size, Lang::En);
            scene.body_of(HitTarget::Node(NodeId::server(3).code())).unwrap().height
        });
        assert!(after >= 1.5 * before, "{fault}: {before} to {after}");
    }
}

#[test]
fn healthy_chart_has_no_unfinished_bar() {
    for (now_us, expected) in [(990_000, 3), (1_100_000, 4)] {
        let scene = draw(&session_at(&LAB, "incident:whole;r1;s1", now_us), false, (860.0, 520.0), Lang::En);
        let is_bar = |shape: &Shape| matches!(shape, Shape::Rect { corner: 1.5, .. });
        let bars =
            marks_of(&scene, None).filter(|it| is_bar(&it.shape) && it.style.fill == Some(ColorToken::Ok));
        assert_eq!(bars.count(), expected, "at {now_us} µs");
    }
}
