//! Lessons: transitions between steps, hiding answers until they are revealed, and progress in the URL.

use std::collections::BTreeSet;

use faultscope_controller::activities::LoadedActivities;
use faultscope_controller::lesson::LessonState;
use faultscope_controller::view::timeline::marks::{self, MarkKind};
use faultscope_controller::view::timeline::scale::Scale;
use faultscope_controller::view::violations;
use faultscope_framework::run::playback::Pace;
use faultscope_lesson::Player;
use faultscope_testing::by_tier;

use crate::prelude::*;

/// Opens a lab and plays the first step of its first lesson.
fn open_lesson(lab: &Lab, environment: Environment) -> Page {
    let mut page = Page::open_in(&link_at(lab, 10), None, environment);
    page.send_lesson(LessonIntent::Open(lab.lessons[0].id));
    page.settle();
    page
}

/// Plays to the next step. Returns the number of distinct virtual times shown, and the duration in
/// milliseconds.
fn measure_transition(page: &mut Page) -> (usize, f64) {
    let (start_ms, mut seen) = (page.now_ms, BTreeSet::new());
    page.leave_step();
    page.wait_until(|page| {
        seen.insert(page.session().now_us());
        !page.lesson().is_in_transition()
    });
    (seen.len(), page.now_ms - start_ms)
}

#[test]
fn lesson_animates_between_steps() {
    for lab in LABS {
        // A step that only asks a question has nothing to animate, so stop before the first that lets time pass.
        let lesson = lessons_of(lab).next().unwrap();
        let (mut session, mut player) = Player::new(lab, &lesson).unwrap();
        player.next(&mut session).unwrap();
        let index = (0..).find(|_| {
            let from_us = session.now_us();
            assert!(player.next(&mut session).unwrap(), "time should pass in {}", lesson.id);
            session.now_us() > from_us + 1_000 && player.step().unwrap().pace != Pace::Instant
        });
        let mut page = Page::open(&lesson_link(&lesson, index.unwrap()));
        let (before_us, before) = (page.session().now_us(), page.diagram());
        let (clock_readings, elapsed_ms) = measure_transition(&mut page);
        assert!(clock_readings > 3, "{}: only {clock_readings} distinct clock readings", lab.id);
        assert!(elapsed_ms > 900.0, "{}: the transition took {elapsed_ms} ms", lab.id);
        assert!(page.session().now_us() > before_us && page.diagram() != before, "{}", lab.id);

        // Replay the transition; a key press skips to its end.
        let target_step = page.session().step();
        page.send_lesson(LessonIntent::Replay);
        assert!(page.is_playing() && page.lesson().is_in_transition(), "{}", lab.id);
        page.key("Escape");
        assert!(!page.lesson().is_in_transition(), "{}", lab.id);
        assert_eq!(page.session().step(), target_step, "{}", lab.id);
    }
}

#[test]
#[ignore = "slow"]
fn lessons_play_to_their_end_and_count_only_if_nothing_was_skipped() {
    for lab in LABS.iter().filter(|lab| is_swept(lab.id)) {
        for source in lab.lessons.iter().take(by_tier(2, usize::MAX)) {
            let mut page = Page::open_in(&link_at(lab, 10), Some(source.id), Environment::default());
            let steps = page.lesson().lesson().steps.clone();
            for index in 0..steps.len() {
                page.settle();
                assert_eq!(page.lesson().position(), index, "{}", source.id);
                page.leave_step();
            }
            assert!(page.lesson().has_ended(), "{}", source.id);
            let is_completed = page.controller.state.environment.completed_lessons.contains(lab, source.id);
            assert_eq!(is_completed, steps.iter().all(|step| step.goal.is_none()), "{}", source.id);
        }
    }
}

#[test]
fn first_lessons_ask_for_their_failure_within_30_seconds() {
    for (lab, id, action) in [
        ("raft", "first-election", "crash.n1"),
        ("ring", "hash-ring", "do.n4.join"),
        ("commit", "two-phase-commit", "do.n3.refuse"),
    ] {
        for lang in Lang::ALL {
            let mut page = Page::open_in(lab, Some(id), Environment { lang, ..Environment::default() });
            page.wait_until(|page| !page.lesson().is_in_transition());
            assert!(page.lesson().has_open_goal() && page.now_ms < 30_000.0, "{id}: {} ms", page.now_ms);
            page.send(Intent::Act(Action::parse(action).unwrap()));
            page.settle();
            assert!(page.lesson().goal().unwrap().1.is_achieved(), "{id}");
        }
    }
}

#[test]
fn beat_says_where_to_look() {
    let mut page = open_lesson(raft(), Environment::default());
    page.leave_step();
    page.wait_until(|page| page.lesson().beat_position().0 == 1);
    assert_eq!(page.lesson().watch_prompt(&page.session(), Lang::En), "Watch n1…");
}

#[test]
fn exercise_waits_for_its_code() {
    let mut page = Page::open_in("raft", Some("first-election"), Environment::default());
    page.controller.loaded = LoadedActivities::default();
    page.settle();
    let (start, crash) = (page.session().cursor_position(), Intent::Act(Action::parse("crash.n1").unwrap()));
    page.send(crash.clone());
    page.send(Intent::TogglePlay);
    page.settle();
    assert_eq!(page.session().cursor_position(), start);

    page.controller.loaded = LoadedActivities::all();
    page.send(Intent::PanelLoaded);
    assert!(page.controller.exercise_view().is_some());
    page.send(crash);
    page.settle();
    assert!(page.lesson().goal().unwrap().1.is_achieved());
}

#[test]
fn skipped_lesson_is_not_marked_done() {
    let lab = raft();
    let mut page = open_lesson(lab, reduced_motion());
    for _ in 0..page.lesson().lesson().steps.len() {
        page.send_lesson(LessonIntent::RevealAnswers);
        page.send_lesson(LessonIntent::Next);
    }
    assert!(page.lesson().has_ended());
    assert!(!page.controller.state.environment.completed_lessons.contains(lab, lab.lessons[0].id));
}

#[test]
fn reduced_motion_skips_transitions() {
    for lab in LABS {
        assert_eq!(measure_transition(&mut open_lesson(lab, reduced_motion())), (1, 0.0), "{}", lab.id);
    }
}

#[test]
fn open_question_hides_later_steps() {
    for lab in LABS {
        let question = lessons_of(lab)
            .find_map(|lesson| Some((lesson.steps.iter().position(|step| step.question.is_some())?, lesson)));
        let Some((index, lesson)) = question else { continue };
        let link = format!("{}:{};plesson_{}_{}", lab.id, lab.variants[0].info().id, lesson.id, index + 1);
        for link in [link, lesson_link(&lesson, index)] {
            let page = Page::open_in(&link, None, reduced_motion());
            assert!(page.lesson().is_question_open() && !page.lesson().is_in_transition(), "{link}");
            assert_eq!(
                page.session().len(),
                page.session().step(),
                "{link}: the run should end at the cursor"
            );
        }
    }
}

#[test]
fn open_question_hides_revealing_verdicts() {
    // “A restart is noticed” is violated at this step, and the question asks who noticed the restart.
    let run = "detector:heartbeat;r1;s1;latency_us=5000-5000;without=new-life;plesson_lesson_1";
    let link = faultscope_framework::run::lesson_link::join(run, include_str!("masked_verdict.lesson"));
    let mut page = Page::open_in(&link, None, reduced_motion());
    let shows_violation = |page: &Page| {
        let marks = marks::marks(&page.session(), &Scale::new(page.session().end_us(), 0.0, 900.0), Lang::En);
        marks.iter().any(|mark| mark.kind == MarkKind::Violation)
    };
    assert!(page.lesson().is_question_open() && page.session().hides_verdicts() && !shows_violation(&page));
    page.send_lesson(LessonIntent::Choose(0));
    assert!(!page.session().hides_verdicts() && shows_violation(&page));
}

#[test]
fn url_records_lesson_and_step() {
    for lab in LABS {
        let mut page = open_lesson(lab, reduced_motion());
        page.leave_step();
        assert_eq!(Vec::from_iter(page.url().split('/').take(3)), [lab.id, lab.lessons[0].id, "2"]);
        let before = (page.narration(), page.session().step());
        page.reload();
        assert_eq!((page.narration(), page.session().step()), before, "{}", lab.id);

        // Going back leaves the lesson and restores the previous run.
        page.go_back();
        assert!(!page.has_lesson(), "{}", lab.id);
        assert_eq!(page.session().step(), 10, "{}", lab.id);
    }
}

#[test]
fn changing_variant_closes_lesson() {
    let (lab, other) = (raft(), raft().variants[1].info().id);
    let mut page = open_lesson(lab, reduced_motion());
    page.navigate(&format!("{}:{other}", lab.id));
    assert!(!page.has_lesson());
    let mut page = open_lesson(lab, reduced_motion());
    page.send(Intent::Variant(other));
    assert!(!page.has_lesson() && !page.url().contains(lab.lessons[0].id));
}

#[test]
fn requested_lesson_opens_or_is_reported_as_unknown() {
    let (lab, id) = (raft(), raft().lessons[0].id);
    let mut page = Page::open_in(lab.opening, Some(id), Environment::default());
    assert_eq!(page.url(), format!("raft/{id}"));
    page.settle();
    page.send(Intent::Act(Action::parse("crash.n1").unwrap()));
    page.settle();
    assert!(
        page.url().contains("crash.n1") && page.url().contains(&format!("lesson_{id}_1")),
        "{}",
        page.url()
    );
    let page = Page::open_in(lab.opening, Some("nonesuch"), Environment::default());
    assert!(
        matches!(page.controller.state.lesson_state(), LessonState::Failed(reason) if reason.contains("nonesuch"))
    );
}

#[test]
fn play_button_advances_lesson_with_text_first() {
    let mut page = Page::open_in("raft", Some("log-replication"), Environment::default());
    page.settle();
    let (first_text, position) = (page.narration(), page.session().cursor_position());
    page.send(Intent::TogglePlay);
    assert!(page.lesson().is_in_transition() && page.narration() != first_text);
    assert_eq!(page.session().cursor_position(), position);
    page.settle();
    assert_eq!((page.lesson().position(), page.lesson().is_in_transition()), (1, false));
}

#[test]
fn play_button_pauses_and_resumes_a_transition() {
    let mut page = Page::open_in(raft().opening, Some(raft().lessons[0].id), Environment::default());
    page.frame();
    page.send(Intent::TogglePlay);
    assert!(!page.frame() && page.lesson().is_in_transition());
    page.send(Intent::TogglePlay);
    page.settle();
    assert!(!page.lesson().is_in_transition());
}

#[test]
fn page_keys_start_and_drive_a_lesson() {
    let lab = raft();
    let mut page = Page::open_in(lab.id, None, reduced_motion());
    page.key("PageUp");
    assert!(!page.has_lesson());
    page.key("PageDown");
    assert_eq!(page.lesson().lesson().id, lab.lessons[0].id);
    let index = page.lesson().lesson().steps.iter().position(|step| step.question.is_some()).unwrap();
    (0..index).for_each(|_| page.key("PageDown"));
    assert!(page.lesson().is_question_open());
    // The key neither reveals the answer nor passes over the question.
    page.key("PageDown");
    assert_eq!((page.lesson().position(), page.lesson().is_revealed()), (index, false));
    while page.lesson().position() > 0 || page.lesson().previous_beat().is_some() {
        page.key("PageUp");
    }
    page.key("PageUp");
    assert!(!page.has_lesson(), "going back from the first step should leave the lesson");

    page.controller.state.environment.completed_lessons.insert(lab, lab.lessons[0].id);
    page.key("PageDown");
    assert_eq!(page.lesson().lesson().id, lab.lessons[1].id);
}

#[test]
fn remote_alone_shows_every_answer_and_solution_on_a_projector() {
    for lab in LABS {
        let mut page = Page::open_in(lab.id, Some(lab.lessons[0].id), Environment::default());
        page.key("w");
        let (steps, mut shown) = (page.lesson().lesson().steps.clone(), BTreeSet::new());
        for _ in 0..300 {
            page.key("PageDown");
            let Some(lesson) = page.controller.state.lesson_state().active() else { break };
            if lesson.is_revealed() || (lesson.is_solution_shown() && !lesson.has_open_goal()) {
                shown.insert(lesson.position());
            }
        }
        let tasks = steps.iter().filter(|step| step.question.is_some() || step.goal.is_some());
        assert!(page.lesson().has_ended() && shown.len() == tasks.count(), "{}: {shown:?}", lab.id);
        page.key("PageUp");
        assert!(!page.lesson().has_ended() && !page.lesson().has_next(), "{}", lab.id);
    }
}

/// After the keys have arrived, "n8 owns key 7 but does not have it" would contradict the diagram.
#[test]
fn lesson_lists_a_violation_only_in_the_step_in_which_it_occurs() {
    let ring = LABS.iter().find(|lab| lab.id == "ring").unwrap();
    let lesson = lessons_of(ring).find(|lesson| lesson.id == "hash-mod-n").unwrap();
    let lines_at = |index| {
        let mut page = Page::open_in(&lesson_link(&lesson, index), None, reduced_motion());
        page.settle();
        let lines = |lesson| violations::lines(&page.session(), lesson, true, Lang::En);
        (lines(Some(page.lesson())), lines(None))
    };
    let (during_join, _) = lines_at(2);
    assert!(during_join.iter().any(|line| line.text.contains(" ms: Key missing")), "{during_join:?}");
    let (after_join, in_whole_run) = lines_at(4);
    assert_eq!(after_join, []);
    assert!(in_whole_run.starts_with(&during_join), "{in_whole_run:?}");
}
