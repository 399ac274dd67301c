//! Lessons by other authors: carried in a link, previewed from the recorder, and embedded.

use faultscope_controller::lesson::{LessonOrigin, LessonState};
use faultscope_controller::script_api;
use faultscope_lesson::import;
use serde_json::Value;

use crate::prelude::*;

const LESSON: &str = "title Our outage
run raft:basic;r1;s42;servers=3;clients=0
name n2 Virginia

step
  until any.role = leader as L
  pace instant
  text: {L} leads <b>now</b>.
";
const NARRATION: &str = "Virginia leads <b>now</b>.";

fn open(lesson: &str, environment: Environment) -> Page {
    let mut page = Page::open_in(&import::link_for_lesson(lesson).unwrap(), None, environment);
    page.settle();
    page
}

#[test]
fn lesson_plays_from_its_link_and_stays_in_the_url() {
    let mut page = open(LESSON, Environment::default());
    assert_eq!(
        (page.narration().as_str(), page.controller.state.lesson_origin()),
        (NARRATION, LessonOrigin::User)
    );
    let url = page.url();
    assert!(url.contains("plesson_lesson_1"), "{url}");
    assert_eq!(import::resolve_link(&url).unwrap().1.as_deref(), Some(LESSON));
    assert_eq!(page.history_len(), 1, "going back would start the lesson again");
    page.reload();
    assert_eq!(page.narration(), NARRATION);

    page.send_lesson(LessonIntent::Next);
    assert!(page.lesson().has_ended());
    assert_eq!(page.controller.state.environment.completed_lessons.0, "");
    page.send_lesson(LessonIntent::Leave);
    assert_eq!(import::resolve_link(&page.url()).unwrap().1, None);
}

#[test]
fn lesson_that_cannot_be_played_names_the_line() {
    let page = open(&LESSON.replace("= leader", "= leader and time >= 99s"), Environment::default());
    assert!(
        matches!(page.controller.state.lesson_state(), LessonState::Failed(reason) if reason.contains("line 6"))
    );
}

#[test]
fn preview_returns_to_the_recorded_run() {
    let mut page = Page::open("raft:basic;r1;s42;servers=3;@400000crash.n2;t30");
    page.send(Intent::Record(true));
    page.reload();
    assert!(page.controller.state.layout().is_recording);
    let recorded = page.session().spec_at_cursor();
    for exit in [LessonIntent::Leave, LessonIntent::Next] {
        page.send(Intent::PreviewLesson(LESSON.to_owned()));
        page.settle();
        assert_eq!(
            (page.narration().as_str(), page.controller.state.lesson_origin()),
            (NARRATION, LessonOrigin::Recorder)
        );
        page.send_lesson(exit);
        assert!(!page.has_lesson() && page.url().contains("record"), "{}", page.url());
        assert_eq!(page.session().spec_at_cursor(), recorded);
    }
    assert_eq!(page.history_len(), 1);
}

#[test]
fn embedded_lesson_cannot_be_left_and_restarts() {
    let mut page = open(LESSON, Environment { is_embedded: true, ..Environment::default() });
    let mut has_ended_after = |command| {
        assert_eq!(script_api::execute(&mut page.controller, command).0, Ok(()));
        let state: Value = serde_json::from_str(&script_api::state(&page.controller)).unwrap();
        assert_eq!(state["lesson"]["step"], 1, "{command}");
        state["ended"] == true
    };
    assert_eq!(["previous", "next", "reset"].map(&mut has_ended_after), [false, true, false]);
}

#[test]
fn step_hands_over_a_slider_until_the_next_step() {
    let lesson = "run ring:ring;r1;s1;nodes=3;virtual_nodes=1
name n1 Oslo
step
  until time >= 20ms
  control virtual_nodes
  text: Try it.
step
  until time >= 30ms
  text: Back to one.
";
    let mut page = open(lesson, Environment::default());
    assert_eq!(page.lesson().controls(), ["virtual_nodes"]);
    let before = page.diagram();
    page.send(Intent::AdjustSetting("virtual_nodes", "100".to_owned()));
    page.settle();
    assert_ne!(page.diagram(), before);
    assert!(page.diagram().contains("Oslo"));
    assert_eq!((page.narration().as_str(), page.session().now_us()), ("Try it.", 20_000));

    page.send_lesson(LessonIntent::Next);
    page.settle();
    assert!(page.lesson().controls().is_empty());
    assert!(!page.url().contains("virtual_nodes=100"));
}

#[test]
fn unloaded_embed_of_a_puzzle_resumes_after_its_moves() {
    let source = &raft().puzzles[0];
    let embedded = || Environment { is_embedded: true, ..Environment::default() };
    let built_in = [(); 2].map(|()| Page::open_in("raft", Some(source.id), embedded()));
    for [mut page, mut resumed] in [built_in, [(); 2].map(|()| open(source.text, embedded()))] {
        for actions in faultscope_catalogue::open_puzzle(source.text).unwrap().solution() {
            page.send(Intent::ActAndPlay(actions.clone()));
        }
        let state: Value = serde_json::from_str(&script_api::state(&page.controller)).unwrap();
        assert_eq!(state["ended"], true);
        let command = format!("restore {} 0 0", state["run"].as_str().unwrap());
        assert_eq!(script_api::execute(&mut resumed.controller, &command).0, Ok(()));
        assert_eq!(resumed.controller.puzzle_solution(), page.controller.puzzle_solution());
        assert!(script_api::execute(&mut resumed.controller, "time 1000000").0.is_err());
    }
}
