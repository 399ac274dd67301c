//! What a lesson remembers: the reader's predictions for its end, and its step across a reload.

use crate::prelude::*;

#[test]
fn first_response_to_a_question_is_kept_until_the_end() {
    let lesson = lessons_of(LABS[0]).next().unwrap();
    let index = lesson.steps.iter().position(|step| step.question.is_some()).unwrap();
    let options = &lesson.steps[index].question.as_ref().unwrap().options;
    let [right, wrong] = [true, false].map(|it| options.iter().position(|option| option.is_correct == it));
    for choice in [right, wrong, None] {
        let mut page = Page::open(&lesson_link(&lesson, index));
        page.send_lesson(choice.map_or(LessonIntent::RevealAnswers, LessonIntent::Choose));
        assert!(page.lesson().position() == index && page.lesson().is_revealed());
        let button = page.controller.lesson_state().main_button().unwrap();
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
    }
}

#[test]
fn reload_during_a_transition_returns_to_its_step() {
    for lab in LABS {
        // The run of the second has actions of its own.
        let with_actions = lessons_of(lab).find(|lesson| !lesson.run.actions.is_empty());
        for lesson in lessons_of(lab).take(1).chain(with_actions) {
            for index in 1..lesson.steps.len() {
                let expected = Page::open(&lesson_link(&lesson, index));
                let mut page = Page::open(&lesson_link(&lesson, index - 1));
                page.leave_step();
                page.frame();
                page.reload();
                assert_eq!(page.lesson().position(), index, "{}", lesson.id);
                assert_eq!(page.session().spec_at_cursor(), expected.session().spec_at_cursor());
            }
        }
    }
}
