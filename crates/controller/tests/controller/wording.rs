//! What lessons and practice say to a student: no markup, no log wording, and nothing twice.

use faultscope_controller::view::violations;
use faultscope_controller::view_mode::ViewMode;
use faultscope_practice::Response;

use crate::prelude::*;

fn open_step(lab: &str, id: &str, index: usize) -> Page {
    let lesson = lessons_of(faultscope_catalogue::lab(lab).unwrap()).find(|it| it.id == id).unwrap();
    let mut page = Page::open_in(&lesson_link(&lesson, index), None, reduced_motion());
    page.settle();
    page
}

#[test]
fn evidence_of_a_violation_stays_in_inspect() {
    let lines = |page: &Page| {
        let lines =
            violations::lines(&page.session(), None, page.controller.state.shows_evidence(), Lang::En);
        Vec::from_iter(lines.into_iter().map(|line| line.text))
    };
    let mut page = open_step("ring", "hash-mod-n", 2);
    let summary = lines(&page);
    assert!(
        matches!(&summary[..], [line] if line.contains("failed to guarantee “Every key is on its owner”")),
        "{summary:?}"
    );
    let run = faultscope_sim::RunSpec { panels: Vec::new(), ..page.session().spec() };
    let in_play = Page::open(&run.to_string());
    assert!(in_play.controller.state.shows_play_panel() && lines(&in_play) == summary);
    page.send(Intent::SetViewMode(ViewMode::Inspect));
    assert!(lines(&page)[0].contains(" ms: Key missing"));
}

#[test]
fn equal_moves_are_counted_and_share_their_verb() {
    let mut page = open_step("cache", "write-then-delete", 3);
    for action in ["do.c1.next", "do.c1.next", "do.c2.next"] {
        page.send(Intent::Act(Action::parse(action).unwrap()));
        page.settle();
    }
    let report = page.controller.exercise_view().unwrap().report;
    assert!(
        report.summary.starts_with("You chose “Advance: Reader” twice, then “Advance: Writer”."),
        "{report:?}"
    );
    assert!(report.reason.contains("You can press one of the “Advance” buttons"), "{report:?}");
}

#[test]
fn only_beats_have_emphasis() {
    for lesson in faultscope_catalogue::all_labs().flat_map(lessons_of) {
        let mut texts = Vec::from_iter(lesson.recap.iter().chain([&lesson.title]));
        for step in &lesson.steps {
            texts.push(&step.narration);
            if let Some(question) = &step.question {
                texts.push(&question.text);
                texts.extend(question.options.iter().flat_map(|it| [&it.text, &it.explanation]));
            }
            if let Some(goal) = &step.goal {
                texts.extend(goal.hints.iter().chain(&goal.explanation).chain(&goal.progress));
                texts.extend(
                    goal.offers.iter().map(|it| &it.label).chain(goal.misses.iter().map(|it| &it.text)),
                );
            }
        }
        for text in texts.iter().flat_map(|text| Lang::ALL.map(|lang| text.get(lang))) {
            assert!(!text.contains(['*', '`']), "{}: {text}", lesson.id);
        }
    }
}

#[test]
fn every_quick_press_of_next_announces_something() {
    let heard = |page: &Page| {
        let lesson = page.lesson();
        let panel =
            (lesson.position(), lesson.sentences(&page.session(), Lang::En).len(), lesson.has_ended());
        let task = (lesson.is_awaiting_answer(), page.controller.attempt_state());
        ((panel, task), page.controller.state.live_region().text().to_owned())
    };
    for lab in LABS {
        let mut page = Page::open_in(lab.id, Some(lab.lessons[0].id), Environment::default());
        while !page.lesson().has_ended() {
            let before = heard(&page);
            let is_asking = page.lesson().is_awaiting_answer();
            page.send_lesson(if is_asking { LessonIntent::RevealAnswers } else { LessonIntent::Next });
            let after = heard(&page);
            assert!(
                after.0 != before.0 || (after.1 != before.1 && !after.1.is_empty()),
                "{}: {after:?}",
                lab.id
            );
        }
    }
}

#[test]
fn keys_that_move_for_one_reason_share_a_remark() {
    let skill = faultscope_catalogue::skills("ring").iter().find(|skill| skill.id == "join").unwrap();
    let answer = (0..100)
        .map(|seed| skill.generate(faultscope_catalogue::lab("ring").unwrap(), seed).unwrap().answer)
        .find(|answer| answer.choices().iter().filter(|choice| choice.is_correct).count() >= 5)
        .expect("some question should move five keys");
    let remarks = answer.check(&Response::Choices(Vec::new())).remarks;
    assert_eq!(remarks.len(), 1, "{remarks:?}");
}
