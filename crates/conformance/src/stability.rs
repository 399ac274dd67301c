//! Nothing moves without a cause, and whatever moves stays legible and comes to rest in the true frame.

use faultscope_framework::render::diagram::{MOVEMENT_US, Motion, SETTLING_US, render};
use faultscope_scene::{HitTarget, Layer, Mark, Rect, Scene, flatten};
use faultscope_sim::DeliveryOutcome;

use super::lesson_runs::played_runs;
use super::second_node;
use crate::prelude::*;

/// Faults that change the state of every lab, but give no node a reason to move.
const FAULTS: &str =
    "@300000cut.n2;@700000heal;@750000cut.n1_c1;@1100000heal;@1200000crash.n1;@1600000restart.n1";

const UNTIL_US: u64 = 2_000_000;

/// The sizes of the diagram on a laptop and on a phone.
const SIZES: [(f64, f64); 2] = [(870.0, 560.0), (390.0, 480.0)];

/// Calls `check` with the successive frames of each variant under [`FAULTS`], at one size.
fn for_each_frame(lab: &'static Lab, (width, height): (f64, f64), check: &mut dyn FnMut(&Session, &Scene)) {
    for variant in variants(lab) {
        let base = format!("{};r1;s1", qualified_name(lab, variant));
        let open = |spec: String| {
            Session::at_start(lab, &spec.parse().expect("the spec should parse"))
                .unwrap_or_else(|error| panic!("{spec}: {error:?}"))
        };
        let has_client = open(base.clone()).run().config().nodes.iter().any(|node| node.id.is_client());
        let faults = FAULTS.replace("n2", &second_node(variant).to_string());
        let mut session =
            open(format!("{base};{}", faults.replace("_c1", if has_client { "_c1" } else { "" })));
        for now_us in (1_000..UNTIL_US).step_by(by_tier(23_000, 3_000)) {
            session.advance(now_us, 100_000);
            let options = RenderOptions { width, height, now_us, ..RenderOptions::default() };
            check(&session, &render(&session, &options));
        }
    }
}

/// The outlines of the nodes and partitions in the latest frame.
#[derive(Default)]
struct Places {
    now_us: u64,
    nodes: usize,
    outlines: BTreeMap<HitTarget, Vec<Rect>>,
}

impl Places {
    /// Takes the next frame and describes what has moved. A node that is added to the run may displace others.
    fn update(&mut self, session: &Session, scene: &Scene) -> Vec<(HitTarget, String)> {
        let mut outlines: BTreeMap<HitTarget, Vec<Rect>> = BTreeMap::new();
        for target in session.world().nodes().map(|node| HitTarget::Node(node.id.code())) {
            // A node's height may show a value, so only its base has to stay.
            let base = |body: Rect| Rect { y: body.bottom().round(), height: 0.0, ..body };
            outlines.entry(target).or_default().extend(scene.body_of(target).map(base));
        }
        for mark in scene.layer(Layer::Partitions) {
            outlines.entry(mark.hit_target).or_default().push(mark.bounds());
        }
        let current = Self { now_us: session.now_us(), nodes: session.world().nodes().count(), outlines };
        let before = std::mem::replace(self, current);
        let is_comparable = before.now_us <= self.now_us && before.nodes == self.nodes;
        let describe = |(target, to): (&HitTarget, &Vec<Rect>)| {
            let from = before.outlines.get(target).filter(|from| is_comparable && *from != to)?;
            Some((*target, format!("{from:.0?} to {to:.0?} in {}", session.spec_at_cursor())))
        };
        self.outlines.iter().filter_map(describe).collect()
    }
}

pub fn nodes_and_partitions_stay_in_place(lab: &'static Lab) {
    let mut problems = BTreeMap::new();
    for size in SIZES {
        let mut places = Places::default();
        for_each_frame(lab, size, &mut |session, scene| {
            for (target, change) in places.update(session, scene) {
                problems.entry(format!("{target} at {size:?}")).or_insert(change);
            }
        });
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// In a lesson, a command may also move the node that receives it, as when a server joins a ring.
pub fn nodes_and_partitions_stay_in_place_during_lessons(lab: &'static Lab) {
    let mut problems = BTreeMap::new();
    let runs = lab
        .lessons
        .iter()
        .flat_map(|source| played_runs(lab, source.text).into_iter().map(|run| (source.id, run)));
    for (id, mut session) in runs {
        let (spec, first, last) = (session.spec().to_string(), session.boot_steps(), session.step());
        let is_commanded = |target: HitTarget| match target {
            HitTarget::Node(code) => {
                NodeId::from_code(code).is_some_and(|id| spec.contains(&format!("do.{id}.")))
            }
            _ => false,
        };
        for (width, height) in SIZES {
            let mut places = Places::default();
            for step in (first..=last).step_by(last as usize / by_tier(20, 200) + 1) {
                session.seek_step(step);
                let options =
                    RenderOptions { width, height, now_us: session.now_us(), ..RenderOptions::default() };
                let moves = places.update(&session, &render(&session, &options));
                for (target, change) in moves.into_iter().filter(|(target, _)| !is_commanded(*target)) {
                    problems.entry(format!("{id}: {target} at width {width}")).or_insert(change);
                }
            }
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

pub fn dots_never_cover_message_labels(lab: &'static Lab) {
    for_each_frame(lab, SIZES[0], &mut |session, scene| {
        let mut labels: Vec<&Mark> = Vec::new();
        for mark in scene.marks().filter(|mark| matches!(mark.hit_target, HitTarget::Message(_))) {
            let is_covered = |label: &&Mark| {
                label.hit_target != mark.hit_target && label.bounds().intersects(mark.bounds())
            };
            match mark.shape {
                Shape::Text(_) => labels.push(mark),
                Shape::Circle { .. } => {
                    assert!(!labels.iter().any(is_covered), "{}", session.spec_at_cursor());
                }
                _ => {}
            }
        }
    });
}

/// Every token is on its message's path, and none that a partition will drop is beyond the cut.
pub fn tokens_stay_on_their_paths(lab: &'static Lab) {
    let mut problems = BTreeMap::new();
    for size in SIZES {
        for_each_frame(lab, size, &mut |session, scene| {
            for (target, token) in tokens(scene) {
                if let Some(problem) = find_misplaced_token(session, scene, target, token) {
                    let place =
                        format!("{target} at {} µs of {}", session.now_us(), session.spec_at_cursor());
                    problems.entry(format!("{problem} at {size:?}")).or_insert(place);
                }
            }
        });
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

fn find_misplaced_token(
    session: &Session,
    scene: &Scene,
    target: HitTarget,
    token: Rect,
) -> Option<&'static str> {
    let mut path = scene.layer(Layer::Messages).iter().filter(|mark| mark.hit_target == target);
    let (ahead, tail) = (path.next()?, path.next()?);
    let is_at_edge = !scene.viewport().inset(6.0, 6.0).contains_rect(token);
    if ahead.distance(token.center()) > 1.0 && !is_at_edge {
        return Some("a token has left its path");
    }
    let message = session.world().messages_in_flight().find(|it| HitTarget::Message(it.id) == target)?;
    let mut crosses_cut = false;
    for cut in scene.layer(Layer::Partitions) {
        if let Shape::Path(segments) = &cut.shape
            && cut.style.width >= 2.0
        {
            flatten(segments, |from, to| {
                let count = from.distance(to) as u32 + 1;
                let mut points = (0..=count).map(|step| from.lerp(to, f64::from(step) / f64::from(count)));
                crosses_cut |= points.any(|at| tail.distance(at) == 0.0 && at.distance(token.center()) > 8.0);
            });
        }
    }
    (message.outcome == DeliveryOutcome::Partitioned && crosses_cut).then_some("a token is beyond a cut")
}

/// Returns the bounds of each message's token. A dot is none.
fn tokens(scene: &Scene) -> BTreeMap<HitTarget, Rect> {
    let mut tokens = BTreeMap::new();
    for mark in scene.layer(Layer::Labels) {
        if let (HitTarget::Message(_), Shape::Rect { rect, .. }) = (mark.hit_target, &mark.shape) {
            tokens.entry(mark.hit_target).or_insert(*rect);
        }
    }
    tokens
}

/// A token is drawn between its previous place and its true one, however much the speed of playback varies.
pub fn tokens_only_approach_their_true_places(lab: &'static Lab) {
    let Some(source) = lab.lessons.first() else { return };
    let lesson = Lesson::parse(source.text).expect("the lesson should parse");
    let (mut session, mut player) = Player::new(lab, &lesson).expect("the lesson should start");
    while player.next(&mut session).expect("the step should play") {}
    let steps = session.run().index().iter().skip(session.boot_steps() as usize).take(by_tier(60, 600));
    let times_us: Vec<u64> = steps.flat_map(|entry| [entry.at_us, entry.at_us + 20]).collect();
    session.seek_step(session.boot_steps());
    let (mut motion, mut previous, (width, height)) = (Motion::default(), BTreeMap::new(), SIZES[1]);
    for time_us in times_us {
        let now_us = time_us.max(session.now_us());
        session.advance(now_us, 100_000);
        let scene = render(&session, &RenderOptions { width, height, now_us, ..RenderOptions::default() });
        let shown = tokens(&motion.advance(&scene, session.cursor_position(), Some(16_000)));
        for (message, place) in tokens(&scene) {
            if let Some((before, now)) = previous.get(&message).zip(shown.get(&message)) {
                let is_between = place.union(*before).contains(now.center());
                assert!(is_between, "{now:.0?} after {before:.0?} for {place:.0?} at {now_us} µs");
            }
        }
        previous = shown;
    }
}

/// A picture shows only messages that are in flight, with their routes in their true places, and only texts of
/// true frames. It is the true frame once movements have ended.
pub fn movements_end_in_the_true_frame(lab: &'static Lab) {
    let (mut motion, mut true_texts, mut frames, mut moving_frames) = (Motion::default(), Vec::new(), 0, 0);
    let text =
        |mark: &Mark| if let Shape::Text(text) = &mark.shape { Some(text.content.clone()) } else { None };
    let is_message = |mark: &&Mark| matches!(mark.hit_target, HitTarget::Message(_));
    for_each_frame(lab, SIZES[0], &mut |session, scene| {
        let (position, spec) = (session.cursor_position(), session.spec_at_cursor());
        true_texts.extend(scene.marks().filter_map(text));
        let picture = motion.advance(scene, position, Some(MOVEMENT_US / 4));
        let true_messages = || scene.marks().filter(is_message);
        assert!(
            picture.marks().filter(is_message).all(|shown| {
                true_messages().any(|it| {
                    it == shown || (it.hit_target == shown.hit_target && shown.layer == Layer::Labels)
                })
            }),
            "{spec}"
        );
        assert!(
            picture.marks().filter_map(text).all(|shown| true_texts.iter().rev().any(|it| *it == shown)),
            "{spec}"
        );
        moving_frames += usize::from(*picture != *scene);
        frames += 1;
        if frames % 8 == 0 {
            assert!(*motion.advance(scene, position, Some(SETTLING_US)) == *scene, "{spec}");
        }
    });
    assert!(moving_frames > 0, "nothing moved in {frames} frames");
}
