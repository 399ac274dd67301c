//! Lessons whose steps start other runs.

use faultscope_conformance::lesson_runs::{parse, played_runs};
use faultscope_conformance::prelude::*;
use faultscope_export::Timeline;
use faultscope_lesson::exercise::grade::{Assignment, Grade};
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_lesson::{LessonClip, LessonErrorKind, unchecked_numerals};

use crate::reference_lab;

const TWO_RUNS: &str = "\
run raft:basic;r1;s42;servers=3;clients=0
name n5 Oslo
hide n2
step
  beat
    text: {L} leads.
    until any.role = leader as L
    focus n2
step
  run raft:prevote;r1;s7;servers=5;clients=0
  beat
    text: {n5} is one of 5.
    until time >= 10ms
step
  text: Stop n4.
  goal
    reach n4.status = down
    allow crash 1
    solve do crash.n4
";

#[test]
fn step_starts_its_run_afresh() {
    let (mut session, mut progress, _) =
        LessonProgress::begin(reference_lab(), TWO_RUNS).expect("it should begin");
    progress.retry(&mut session).expect("the step's end should be restored");
    let first = (session.spec_at_cursor(), session.world().fingerprint());
    assert!(session.focus().hidden_nodes.is_empty());
    for _ in 0..2 {
        progress.next(&mut session).expect("the step should play");
        assert_eq!((session.variant().info().id, session.seed(), session.now_us()), ("prevote", 7, 0));
        assert_eq!(session.focus().hidden_nodes, [NodeId::server(2)]);
        assert_eq!(progress.narration(Lang::En).as_deref(), Some("Oslo is one of 5."));
        assert_eq!(progress.previous_cursor(), 0);
        progress.back(&mut session).expect("the first run should reopen");
        assert_eq!((session.spec_at_cursor(), session.world().fingerprint()), first);
    }
    assert_eq!(unchecked_numerals(TWO_RUNS), []);
    let ends: Vec<u64> = played_runs(reference_lab(), TWO_RUNS).iter().map(Session::seed).collect();
    assert_eq!(ends, [42, 7]);
}

#[test]
fn errors_in_a_later_run_have_their_line() {
    for (from, to, line, part) in [
        ("raft:prevote", "ring:ring", 10, "must be of"),
        ("raft:prevote", "raft:prevot", 10, "did you mean “prevote”?"),
        ("raft:prevote", "raft", 10, "lab:variant"),
        ("  run ", "  until idle\n  run ", 11, "before"),
        ("  run ", "  run raft:basic\n  run ", 11, "appears twice"),
        ("crash.n4", "crash.$L", 19, "bind it"),
        ("name n5", "name n6", 2, "n6"),
        ("hide n2", "hide lgos", 3, "did you mean “logs”?"),
        ("10ms", "10ms\n    focus lgos", 14, "did you mean “logs”?"),
    ] {
        let started =
            Lesson::parse(&TWO_RUNS.replacen(from, to, 1)).and_then(|it| Player::new(reference_lab(), &it));
        let error = started.err().unwrap_or_else(|| panic!("{to} should be rejected"));
        assert!(error.line == line && error.to_string().contains(part), "{to}: {error}");
    }
}

#[test]
fn links_reopen_a_step_of_a_later_run() {
    for seed in [42, 3] {
        let lesson = parse(TWO_RUNS).with_seed(seed);
        let (mut session, mut player) = Player::new(reference_lab(), &lesson).expect("it should start");
        for step in 1..=lesson.steps.len() {
            player.next(&mut session).expect("the step should play");
            let step_link = LessonProgress::step_link(&lesson, step, false);
            for link in [lesson.run.to_string(), step_link, session.spec().to_string()] {
                let mut linked = faultscope_catalogue::open(&link).expect("the link should open");
                let mut progress =
                    LessonProgress::resume(TWO_RUNS, step, &mut linked).expect("it should resume");
                assert_eq!(linked.spec_at_cursor(), session.spec_at_cursor(), "{link}");
                progress.go_to_step(0, &mut linked).expect("the first step should play");
                assert_eq!(linked.spec_without_cursor(), lesson.run, "{link}");
            }
        }
    }
}

#[test]
fn last_run_is_graded() {
    for (seed, expected) in [(None, 7), (Some(42), 7), (Some(3), 3)] {
        let assignment =
            Assignment::new(reference_lab(), &parse(TWO_RUNS), seed).expect("it should have a goal");
        let mut session = faultscope_catalogue::open(&assignment.link()).expect("the link should open");
        assert_eq!((session.variant().info().id, session.seed()), ("prevote", expected));
        session.apply_action(Action::parse("crash.n4").expect("it should parse")).expect("it should apply");
        assert!(matches!(assignment.grade(&session.spec()), Grade::Reached(_)));
    }
}

#[test]
fn exports_follow_the_runs() {
    let (lab, lesson) = (reference_lab(), parse(TWO_RUNS));
    let clip = |steps| LessonClip::new(lab, &lesson, &steps).map(|clip| clip.map(|clip| clip.session.seed()));
    assert_eq!((clip(1..=1), clip(2..=3)), (Ok(Some(42)), Ok(Some(7))));
    assert_eq!(
        clip(1..=2).map_err(|error| (error.line, error.kind)),
        Err((10, LessonErrorKind::ClipSpansRuns))
    );

    let timeline = Timeline::of_lesson(lab, &lesson, &(1..=3), &RenderOptions::default(), 250, None)
        .expect("it should play");
    let fifth = faultscope_scene::HitTarget::Node(NodeId::server(5).code());
    let mut shows_fifth: Vec<bool> = timeline.map(|picture| picture.scene.body_of(fifth).is_some()).collect();
    shows_fifth.dedup();
    assert_eq!(shows_fifth, [false, true]);
}
