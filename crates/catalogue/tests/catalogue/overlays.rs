//! Tests of the messages, links and partitions that the renderer adds to the labs' diagrams.

use std::collections::BTreeMap;

use faultscope_conformance::testing::{DESKTOP, diagram_at, marks_of, render_options, session_at, texts_of};
use faultscope_core::NodeId;
use faultscope_framework::render::diagram::{MOVEMENT_US, Motion, outline, render};
use faultscope_framework::run::focus::Focus;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::diagram::parts::groups_of;
use faultscope_scene::{ColorToken, HitTarget, Layer, Mark, MarkRole, Point, Rect, Scene, Shape, flatten};

use crate::{lab_of, reference_lab};

/// An election of five servers, whose requests leave at 10 ms and take 5 to 15 ms.
const ELECTION: &str =
    "raft:basic;r1;s1;servers=5;clients=0;latency_us=5000-15000;disk_us=0-0;@10000fire.n1.0";

fn message_marks(scene: &Scene) -> impl Iterator<Item = &Mark> {
    scene.marks().filter(|mark| matches!(mark.hit_target, HitTarget::Message(_)))
}

/// Returns the messages that are labelled `label`.
fn labeled(scene: &Scene, label: &str) -> Vec<HitTarget> {
    let is_label = |mark: &&Mark| matches!(&mark.shape, Shape::Text(text) if text.content == label);
    message_marks(scene).filter(is_label).map(|mark| mark.hit_target).collect()
}

fn count_tails(scene: &Scene) -> usize {
    scene.layer(Layer::Messages).iter().filter(|mark| mark.style.fill.is_some()).count()
}

#[test]
fn broadcast_has_like_tokens_and_one_caption_that_stands_still() {
    let transfer = "commit:2pc;r1;s7;participants=3;clients=1;transfers=0;@10000do.c1.transfer.20.n2.n3.n4";
    for (spec, name, label) in [(ELECTION, "RequestVote", "RequestVote"), (transfer, "Prepare", "PREPARE")] {
        for size in [DESKTOP, (390.0, 400.0)] {
            let (mut session, mut places) = (session_at(lab_of(spec), spec, 0), Vec::new());
            for now_us in (11_000..35_000).step_by(1_000) {
                session.advance(now_us, 1_000);
                let scene = diagram_at(&session, size);
                for message in session.world().messages_in_flight().filter(|it| it.body.name() == name) {
                    let target = HitTarget::Message(message.id);
                    let token = scene.marks().filter(|mark| mark.hit_target == target && mark.is_token());
                    assert_eq!(texts_of(token).len(), 1, "{name} at {now_us} µs, {size:?}");
                    let [captioned] = labeled(&scene, label)[..] else { panic!("{name} is not named once") };
                    let is_caption = |mark: &&Mark| mark.hit_target == captioned && !mark.is_token();
                    places.extend(scene.layer(Layer::Labels).iter().filter(is_caption).map(Mark::bounds));
                }
            }
            places.dedup();
            assert_eq!(places.len(), 1, "{name} at {size:?}: {places:?}");
        }
    }
}

/// These routes are curved.
#[test]
fn token_covers_equal_distances_in_equal_times() {
    let spec = "commit:2pc;r1;s7;clients=1;transfers=0;latency_us=10000-10000;@10000do.c1.transfer.20.n2.n3";
    let mut session = session_at(lab_of(spec), spec, 0);
    let mut places: BTreeMap<u64, Vec<Point>> = BTreeMap::new();
    for now_us in (10_000..80_000).step_by(500) {
        session.advance(now_us, 1_000);
        let scene = diagram_at(&session, DESKTOP);
        for message in session.world().messages_in_flight() {
            let token = scene.body_of(HitTarget::Message(message.id)).unwrap();
            places.entry(message.id).or_default().push(token.center());
        }
    }
    assert!(places.len() >= 9, "{} messages", places.len());
    for (id, places) in places {
        let steps: Vec<f64> = places.windows(2).map(|pair| pair[0].distance(pair[1])).collect();
        let mean = steps.iter().sum::<f64>() / steps.len() as f64;
        assert!(mean > 0.5 && steps.iter().all(|step| (step / mean - 1.0).abs() < 0.15), "{id}: {steps:.1?}");
    }
}

#[test]
fn duplicate_is_drawn_apart_from_its_original_and_shares_its_caption() {
    let duplicates = ["n2", "n3", "n4", "n5"].map(|to| format!(";@11000duplicate.n1-{to}.1")).concat();
    let scene = diagram_at(&session_at(reference_lab(), &format!("{ELECTION}{duplicates}"), 13_000), DESKTOP);
    let is_body = |mark: &&Mark| matches!(mark.shape, Shape::Rect { .. });
    let mut tokens: Vec<Rect> = message_marks(&scene).filter(is_body).map(Mark::bounds).collect();
    tokens.dedup();
    assert_eq!((labeled(&scene, "RequestVote").len(), tokens.len(), scene.hidden_texts), (1, 8, 0));
}

#[test]
fn beat_labels_only_its_type() {
    let mut session = session_at(reference_lab(), ELECTION, 13_000);
    for (name, labels, tails) in [("RequestVote", 5, 4), ("AppendEntries", 0, 0)] {
        session.set_focus(Focus { lit_types: vec![name.to_owned()], ..Focus::default() });
        let scene = diagram_at(&session, DESKTOP);
        assert_eq!((texts_of(message_marks(&scene)).len(), count_tails(&scene)), (labels, tails), "{name}");
    }
}

#[test]
fn beat_shows_no_message_before_it_has_left() {
    for (now_us, dots) in [(10_000, 0), (11_000, 4)] {
        let mut session = session_at(reference_lab(), ELECTION, now_us);
        let lit_nodes = vec![NodeId::server(1)];
        session.set_focus(Focus { lit_nodes, withholds_departures: true, ..Focus::default() });
        assert_eq!(session.world().messages_in_flight().count(), 4);
        assert_eq!(message_marks(&diagram_at(&session, DESKTOP)).count(), dots, "at {now_us} µs");
    }
}

#[test]
fn pointing_labels_a_message_without_moving_it() {
    let session = session_at(reference_lab(), &ELECTION.replace("servers=5", "servers=7"), 13_000);
    let (options, plain) = (render_options(&session, DESKTOP), diagram_at(&session, DESKTOP));
    for message in session.world().messages_in_flight() {
        let (id, target) = (Some(message.id), HitTarget::Message(message.id));
        let hovered = RenderOptions { hovered_message: id, ..options.clone() };
        for options in [hovered, RenderOptions { selected_message: id, ..options.clone() }] {
            let scene = render(&session, &options);
            assert!(labeled(&scene, "RequestVote").contains(&target), "{target}");
            assert_eq!((scene.body_of(target), scene.hidden_texts), (plain.body_of(target), 0), "{target}");
        }
    }
}

#[test]
fn dimmed_node_keeps_its_texts_and_its_fault() {
    let mut session = session_at(reference_lab(), &format!("{ELECTION};@12000crash.n3"), 13_000);
    let [lit, dimmed, crashed] = [1, 2, 3].map(NodeId::server);
    session.set_focus(Focus { lit_nodes: vec![lit], ..Focus::default() });
    let scene = diagram_at(&session, DESKTOP);
    assert!(texts_of(marks_of(&scene, lit)).contains(&"term 1".to_owned()));
    assert_eq!(texts_of(marks_of(&scene, dimmed)), ["n2", "term 0"]);
    let is_badge = |mark: &Mark| mark.layer == Layer::Labels && !mark.style.is_dimmed();
    assert!(marks_of(&scene, crashed).any(is_badge));
}

#[test]
fn lit_part_stays_dimmed_at_other_nodes() {
    let mut session = session_at(reference_lab(), ELECTION, 5_000);
    for (lit_nodes, count) in [(Vec::new(), 5), (vec![NodeId::server(2)], 1)] {
        session.set_focus(Focus { lit_nodes, lit_parts: vec!["timers".to_owned()], ..Focus::default() });
        let is_lit_arc = |mark: &&Mark| matches!(mark.shape, Shape::Arc { .. }) && !mark.style.is_dimmed();
        assert_eq!(diagram_at(&session, DESKTOP).marks().filter(is_lit_arc).count(), count);
    }
}

#[test]
fn only_an_altered_link_is_drawn() {
    for lab in ["raft", "commit", "paxos", "saga"] {
        let lab = faultscope_catalogue::all_labs().find(|it| it.id == lab).unwrap();
        let spec = format!("{};@20000latency.n1-n2.90000-95000", lab.opening);
        for (now_us, expected) in [(10_000, &[][..]), (30_000, &[Some(ColorToken::Warn)])] {
            let scene = diagram_at(&session_at(lab, &spec, now_us), DESKTOP);
            let links = scene.marks().filter(|mark| matches!(mark.hit_target, HitTarget::Link(..)));
            assert_eq!(Vec::from_iter(links.map(|mark| mark.style.stroke)), expected, "{spec}");
        }
    }
}

#[test]
fn side_of_a_partition_is_one_outline() {
    for spec in [
        "raft:basic;r1;s1;servers=9;clients=0;zones=3;@1000cut.n4_n5_n6",
        "raft:basic;r1;s1;servers=5;clients=0;@1000cut.n1_n3",
    ] {
        let scene = diagram_at(&session_at(lab_of(spec), spec, 2_000), (760.0, 520.0));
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
        let (mut session, mut seen) = (session_at(lab_of(spec), spec, 0), 0);
        for now_us in (500..120_000).step_by(500) {
            session.advance(now_us, 1_000);
            if session.world().messages_in_flight().any(|message| message.body.name() == name) {
                let scene = diagram_at(&session, size);
                let is_label = |mark: &Mark| match (mark.hit_target, &mark.shape) {
                    (HitTarget::Message(id), Shape::Text(_)) => {
                        session.world().message_in_flight(id).unwrap().body.name() == name
                    }
                    _ => false,
                };
                assert!(scene.marks().any(is_label), "{name} at {now_us}");
                seen += 1;
            }
        }
        assert!(seen > 0, "no {name} was sent");
    }
}

#[test]
fn partition_stops_messages_at_its_border() {
    let spec = "raft:basic;r1;s1;clients=1;latency_us=10000-10000;disk_us=0-0;@1000cut.n5;@10000fire.n5.0";
    let scene = diagram_at(&session_at(lab_of(spec), spec, 15_500), DESKTOP);
    let [border] = scene.layer(Layer::Partitions) else { panic!("there should be one shape") };
    let is_cross = |mark: &&Mark| matches!(mark.shape, Shape::Glyph { .. });
    let crosses = scene.layer(Layer::Labels).iter().filter(is_cross);
    let distances: Vec<f64> = crosses.map(|cross| border.distance(cross.bounds().center())).collect();
    assert!(distances.len() == 4 && distances.iter().all(|&distance| distance < 8.0), "{distances:?}");
}

/// The requests are cut off shortly before halfway, when some have passed the place of the cut.
#[test]
fn message_that_a_partition_catches_neither_goes_back_nor_passes_it() {
    let spec = "raft:basic;r1;s1;servers=5;clients=0;latency_us=10000-10000;disk_us=0-0;@10000fire.n1.0;@14500cut.n1";
    let [before, caught, lost] =
        [14_499, 14_600, 15_500].map(|now_us| diagram_at(&session_at(lab_of(spec), spec, now_us), DESKTOP));
    let sender = before.body_of(HitTarget::Node(1)).unwrap().center();
    let wash = caught.layer(Layer::Links).last().unwrap();
    for target in labeled(&caught, "?") {
        let [old, new] = [&before, &caught].map(|scene| scene.body_of(target).unwrap().center());
        assert!(new.distance(sender) >= old.distance(sender) && wash.distance(new) == 0.0, "{target}");
    }
    let crosses = |scene: &Scene| -> Vec<Point> {
        let is_cross = |mark: &&Mark| matches!(mark.shape, Shape::Glyph { .. });
        scene.layer(Layer::Labels).iter().filter(is_cross).map(|cross| cross.bounds().center()).collect()
    };
    assert_eq!(labeled(&caught, "?").len() + crosses(&caught).len(), 4);
    let [border] = lost.layer(Layer::Partitions) else { panic!("there should be one shape") };
    assert_eq!(crosses(&lost).into_iter().filter(|&cross| border.distance(cross) < 8.0).count(), 4);
}

/// The panel of n1 lies above n2, so some sides with n1 have to be enclosed.
#[test]
fn partition_is_a_line_with_at_most_two_bends_where_there_is_room() {
    let mut enclosed = Vec::new();
    for side in ["n1", "n2", "n3", "n4", "n5", "n1_n2", "n2_n3", "n3_n4", "n4_n5", "n1_n5"] {
        let spec = format!("raft:basic;r1;s1;servers=5;clients=0;@1000cut.{side}");
        for size in [DESKTOP, (390.0, 400.0)] {
            let scene = diagram_at(&session_at(reference_lab(), &spec, 2_000), size);
            let [border] = scene.layer(Layer::Partitions) else { panic!("{side}: several shapes") };
            if !matches!(&border.shape, Shape::Path(segments) if segments.len() <= 4) {
                enclosed.push((side, size.0));
            }
        }
    }
    assert_eq!(enclosed, [("n1", 390.0), ("n1_n5", DESKTOP.0), ("n1_n5", 390.0)]);
}

#[test]
fn cut_around_the_leader_crosses_no_text() {
    let spec = "raft:basic;r1;s1;clients=0;@10000fire.n1.0;@60000cut.n1;@70000do.n1.write.x.1";
    for size in [DESKTOP, (870.0, 511.0), (390.0, 400.0)] {
        let scene = diagram_at(&session_at(reference_lab(), spec, 90_000), size);
        let border = &scene.layer(Layer::Partitions)[0];
        let Shape::Path(segments) = &border.shape else { panic!("the border should be a path") };
        let texts: Vec<&Mark> =
            marks_of(&scene, NodeId::server(1)).filter(|mark| matches!(mark.shape, Shape::Text(_))).collect();
        flatten(segments, |from, to| {
            for at in (0..100).map(|step| from.lerp(to, f64::from(step) / 100.0)) {
                assert_eq!(texts.iter().find(|text| text.shape.bounds().contains(at)), None, "{size:?}");
            }
        });
    }
}

#[test]
fn wire_swings_to_the_new_site() {
    let lab = faultscope_catalogue::all_labs().find(|lab| lab.id == "failover").unwrap();
    let mut session = session_at(lab, &format!("{};@400000crash.n1", lab.opening), 400_000);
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

#[test]
fn balances_and_their_total_change_together() {
    let amounts = |scene: &Scene| {
        let is_amount = |mark: &&Mark| {
            matches!(&mark.shape, Shape::Text(text) if text.content.contains('$') && text.text_style.size > 14.0)
                && matches!(mark.identity.role, MarkRole::Plain | MarkRole::Exact)
        };
        texts_of(scene.marks().filter(is_amount))
    };
    for spec in ["saga:orchestrated;r1;s1", "commit:2pc;r1;s1", "recovery:coordinated;r1;s1"] {
        let (mut session, mut motion) = (session_at(lab_of(spec), spec, 0), Motion::default());
        for now_us in (0..400_000).step_by(2_000) {
            session.advance(now_us, 1_000);
            let scene = diagram_at(&session, (730.0, 520.0));
            let shown = amounts(&motion.advance(&scene, session.cursor_position(), Some(50_000)));
            assert!(shown.len() > 1 && shown == amounts(&scene), "{spec} at {now_us} µs: {shown:?}");
        }
    }
}

#[test]
fn outline_is_not_covered_by_a_leader() {
    let (mut scene, leader) =
        (diagram_at(&session_at(reference_lab(), ELECTION, 100_000), DESKTOP), NodeId::server(1));
    outline(&mut scene, HitTarget::Node(leader.code()));
    let ring = scene.layer(Layer::Links).last().unwrap().bounds();
    let mut discs = marks_of(&scene, leader)
        .filter(|it| it.layer == Layer::Nodes && matches!(it.shape, Shape::Circle { .. }));
    assert!(discs.all(|disc| disc.bounds().width + 4.0 < ring.width));
}

/// Every side of one or two servers is cut off while they campaign, after the leader and its client.
#[test]
fn partitions_look_alike_and_cross_no_log_tally_or_crown() {
    for (one, other) in (2..=5).flat_map(|one| (one..=5).map(move |other| (one, other))) {
        let side = if one == other { format!("n{one}") } else { format!("n{one}_n{other}") };
        let spec = format!(
            "raft:basic;r1;s1;clients=1;commands=0;@300000do.c1.write.x.1;@400000cut.n1_c1;@400000cut.{side};\
             @410000do.c1.write.x.2"
        );
        let session = session_at(reference_lab(), &spec, 900_000);
        let parts = groups_of(&session.variant().parts(), &["logs", "seats", "crown"].map(str::to_owned));
        for size in [DESKTOP, (390.0, 400.0)] {
            let scene = diagram_at(&session, size);
            let [first, second] = scene.layer(Layer::Partitions) else { panic!("{spec}: not two shapes") };
            assert_eq!(first.style, second.style);
            for border in [first, second] {
                let Shape::Path(segments) = &border.shape else { panic!("{spec}: not a path") };
                flatten(segments, |from, to| {
                    let is_crossed = |mark: &&Mark| {
                        mark.groups & parts != 0
                            && (0..16).any(|step| mark.distance(from.lerp(to, f64::from(step) / 16.0)) == 0.0)
                    };
                    assert_eq!(scene.marks().find(is_crossed), None, "{spec} at {size:?}");
                });
            }
        }
    }
}

#[test]
fn crowd_of_messages_covers_no_text_after_a_step_of_a_lesson() {
    let spec = "ring:mod-n;r1;s2;leave_after_us=0;join_after_us=0;replication_factor=1;reads=none;\
                @20000join.n8;@20000do.n8.join";
    let covered_texts = |is_at_rest| {
        let mut session = session_at(lab_of(spec), spec, 80_000);
        if is_at_rest {
            session.set_focus(Focus { lit_nodes: vec![NodeId::client(1)], is_at_rest, ..Focus::default() });
        }
        let scene = diagram_at(&session, DESKTOP);
        let is_text = |mark: &&Mark| {
            matches!(mark.shape, Shape::Text(_)) && !matches!(mark.hit_target, HitTarget::Message(_))
        };
        let is_covered = |text: &&Mark| {
            message_marks(&scene)
                .any(|mark| mark.layer == Layer::Labels && mark.shape.bounds().intersects(text.bounds()))
        };
        scene.marks().filter(is_text).filter(is_covered).count()
    };
    assert!(covered_texts(false) > 0);
    assert_eq!(covered_texts(true), 0);
}
