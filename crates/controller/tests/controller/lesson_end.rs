//! What a lesson remembers: the reader's predictions for its end, and its step across a reload.

use crate::prelude::*;

#[test]
fn first_response_to_a_question_is_kept_until_the_end() {
    let lesson = lessons_of(raft()).next().unwrap();
    let index = lesson.steps.iter().position(|step| step.question.is_some()).unwrap();
    let options = &lesson.steps[index].question.as_ref().unwrap().options;
    let [right, wrong] = [true, false].map(|it| options.iter().position(|option| option.is_correct == it));
    for choice in [right, wrong, None] {
        let mut page = Page::open(&lesson_link(&lesson, index));
        page.send_lesson(choice.map_or(LessonIntent::RevealAnswers, LessonIntent::Choose));
        assert!(page.lesson().position() == index && page.lesson().is_revealed());
        let button = page.controller.state.lesson_state().main_button().unwrap();
        assert_eq!((button.label.get(Lang::En), button.is_enabled), ("Next", true));

        page.send_lesson(LessonIntent::GoTo(index));
        page.send_lesson(LessonIntent::Choose(right.unwrap()));
        page.send_lesson(LessonIntent::GoTo(usize::MAX));
        page.settle();
        page.send_lesson(LessonIntent::Next);
        assert!(page.lesson().has_ended());
        let [prediction] = page.lesson().predictions() else { panic!("one question was shown") };
        assert_eq!((prediction.is_correct, prediction.choice.is_some()), (choice == right, choice.is_some()));
        assert_eq!(prediction.choice.as_ref() == Some(&prediction.answer), choice == right);
        assert!(!prediction.question.get(Lang::Zh).contains('{'));

        let mut page = Page::open(&lesson_link(&lesson, index));
        page.send_lesson(choice.map_or(LessonIntent::RevealAnswers, LessonIntent::Choose));
        page.reload();
        assert_eq!((page.lesson().is_revealed(), page.lesson().choice()), (true, choice));
        while !page.lesson().has_ended() {
            page.leave_step();
        }
        page.navigate("play:raft");
        page.go_back();
        assert!(page.lesson().has_ended());
        assert_eq!(page.lesson().predictions().first(), Some(prediction));
    }
}

#[test]
#[ignore = "slow"]
fn reload_during_a_transition_returns_to_its_step() {
    for lab in LABS.iter().filter(|lab| is_swept(lab.id)) {
        // The run of the second has actions of its own.
        let with_actions = lessons_of(lab).find(|lesson| !lesson.run.actions.is_empty());
        for lesson in lessons_of(lab).take(1).chain(with_actions) {
            let mut expected = Page::open(&lesson_link(&lesson, 0));
            for index in 1..lesson.steps.len() {
                let mut page = std::mem::replace(&mut expected, Page::open(&lesson_link(&lesson, index)));
                page.leave_step();
                page.frame();
                page.reload();
                assert_eq!(page.lesson().position(), index, "{}", lesson.id);
                assert_eq!(page.session().spec_at_cursor(), expected.session().spec_at_cursor());
            }
        }
    }
}

#[test]
fn later_run_survives_a_reload_and_going_back() {
    let (first, second) = ("raft:basic;r1;s42;servers=3", "raft:prevote;r1;s7");
    let step = |ms: u32| format!("  beat\n    text: Wait.\n    until time >= {ms}ms\n");
    let text = format!("run {first}\nstep\n{}step\n  run {second}\n{}", step(50), step(20));
    let shown = |page: &Page| {
        let session = page.session();
        (page.lesson().position(), session.variant().info().id, session.seed(), session.now_us())
    };
    for is_midway in [false, true] {
        let mut page = Page::open(&faultscope_framework::run::lesson_link::join(first, &text));
        page.settle();
        page.leave_step();
        if is_midway {
            page.frame();
        } else {
            page.settle();
        }
        page.reload();
        page.settle();
        assert_eq!(shown(&page), (1, "prevote", 7, 20_000), "{is_midway}");
        page.send_lesson(LessonIntent::Back);
        page.settle();
        assert_eq!(shown(&page), (0, "basic", 42, 50_000), "{is_midway}");
    }
}
