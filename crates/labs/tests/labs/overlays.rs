//! Tests of the messages, links and partitions that the renderer adds to the labs' diagrams.

use faultscope_framework::render::diagram::{MOVEMENT_US, Motion};
use faultscope_scene::{HitTarget, Layer, Mark, Rect, Scene, Shape};

use crate::testing::{DESKTOP, diagram_at, session_at};

#[test]
fn side_of_a_partition_is_one_outline() {
    for spec in [
        "raft:basic;r1;s1;servers=9;clients=0;zones=3;@1000cut.n4_n5_n6",
        "raft:basic;r1;s1;servers=5;clients=0;@1000cut.n1_n3",
    ] {
        let scene = diagram_at(&session_at(spec, 2_000), (760.0, 520.0));
        let [outline] = scene.layer(Layer::Partitions) else { panic!("{spec}: several shapes") };
        assert!(matches!(outline.shape, Shape::Path(_)), "{spec}");
    }
}

#[test]
fn message_is_named_where_its_route_has_no_room() {
    let queue = "queue:eligible-leader-replicas;r1;s1;sends=0;latency_us=2000-2000;@50000do.c1.send.1.1;@80000do.c2.poll";
    let raft = "raft:basic;r1;s1;servers=5;clients=1;commands=0;latency_us=2000-2000;@10000fire.n1.0";
    for (spec, name, size) in [(queue, "OffsetCommit", (760.0, 520.0)), (raft, "RequestVote", (390.0, 400.0))]
    {
        let (mut session, mut seen) = (session_at(spec, 0), 0);
        for now_us in (500..120_000).step_by(500) {
            session.advance(now_us, 1_000);
            for message in session.world().messages_in_flight().filter(|it| it.body.name() == name) {
                let is_label = |mark: &Mark| {
                    mark.hit_target == HitTarget::Message(message.id) && matches!(mark.shape, Shape::Text(_))
                };
                assert!(
                    diagram_at(&session, size).marks().any(is_label),
                    "{name} to {} at {now_us}",
                    message.to
                );
                seen += 1;
            }
        }
        assert!(seen > 0, "no {name} was sent");
    }
}

#[test]
fn message_that_a_partition_catches_does_not_go_back() {
    let spec = "raft:basic;r1;s1;servers=5;clients=0;latency_us=10000-10000;disk_us=0-0;@10000fire.n1.0;@14500cut.n1";
    let scene = diagram_at(&session_at(spec, 15_500), DESKTOP);
    let is_cross = |mark: &&Mark| matches!(mark.shape, Shape::Glyph { .. });
    let crosses: Vec<&Mark> = scene.layer(Layer::Labels).iter().filter(is_cross).collect();
    assert_eq!(crosses.len(), 4);
    let center = |node| scene.body_of(HitTarget::Node(node)).unwrap().center();
    let furthest =
        crosses.iter().map(|cross| cross.bounds().center().distance(center(1))).fold(0.0, f64::max);
    assert!(furthest > 0.44 * center(1).distance(center(3)), "{crosses:?}");
}

#[test]
fn wire_swings_to_the_new_site() {
    let lab = faultscope_labs::all_labs().find(|lab| lab.id == "failover").unwrap();
    let mut session = session_at(&format!("{};@400000crash.n1", lab.opening), 400_000);
    let is_wire = |mark: &&Mark| matches!(mark.hit_target, HitTarget::Link(..)) && mark.style.width >= 3.0;
    let wire =
        |scene: &Scene| scene.marks().filter(is_wire).map(|mark| (mark.hit_target, mark.bounds())).next();
    let (mut motion, mut before) = (Motion::default(), None::<(HitTarget, Rect)>);
    for now_us in (400_000..8_000_000).step_by(50_000) {
        session.advance(now_us, 10_000);
        let scene = diagram_at(&session, DESKTOP);
        motion.advance(&scene, session.cursor_position(), Some(MOVEMENT_US));
        let after = wire(&scene);
        if let Some(((_, from), (_, to))) = before.zip(after).filter(|(before, after)| before.0 != after.0) {
            let picture = motion.advance(&scene, session.cursor_position(), Some(MOVEMENT_US / 2));
            let x = wire(&picture).unwrap().1.center().x;
            return assert!(
                from.center().x + 20.0 < x && x < to.center().x - 20.0,
                "{x}: {from:?} to {to:?}"
            );
        }
        before = after;
    }
    panic!("the client never changed sites");
}
