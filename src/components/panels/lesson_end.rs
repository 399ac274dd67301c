//! The end of a lesson: what is still open, its recap, the reader's predictions, a link to their solution, and what to do next.

use faultscope_catalogue::places::Place;
use faultscope_controller::intent::LessonIntent;
use faultscope_controller::url;
use faultscope_controller::view_mode::ViewMode;
use faultscope_lab::LessonSource;
use faultscope_lab::i18n::format_list;
use faultscope_lesson::lesson::progress::{LessonProgress, LessonTask, Prediction};

use super::PanelProps;
use super::copy_field::CopyField;
use super::course_links::{chapter_link, next_lab_link};
use crate::components::icons::icon;
use crate::components::sentence::unbroken;
use crate::prelude::*;
use crate::state::progress;

/// Renders the end of a lesson and suggests the next one.
pub(super) fn end_view(
    lesson: &LessonProgress,
    variant_lessons: &[&'static LessonSource],
    panel: &PanelProps,
) -> Html {
    let lab = panel.handle.read().lab();
    let lang = panel.lang;
    let current = lab.lessons.iter().position(|source| source.id == lesson.lesson().id);
    // After a walkthrough, offer its hands-on challenge; otherwise offer the next uncompleted lesson.
    let next_challenge =
        variant_lessons.iter().copied().skip_while(|source| source.id != lesson.lesson().id).nth(1);
    let following = lab
        .lessons
        .iter()
        .skip(current.map_or(0, |current| current + 1))
        .chain(lab.lessons.iter().take(current.unwrap_or(0)));
    let uncompleted =
        following.clone().find(|lesson| !progress::completed_lessons().contains(lab, lesson.id));
    let next = next_challenge.or(uncompleted).or_else(|| following.clone().next());
    // A lab's first skill needs only its first lesson.
    let has_practice = current == Some(0) && !panel.handle.read().traits().has_editor && !host::is_embedded();
    let play = panel.on_intent.reform(|_: MouseEvent| Intent::SetViewMode(ViewMode::Play));
    let is_completed = current.is_some() && progress::completed_lessons().contains(lab, &lesson.lesson().id);
    let missing = if is_completed { Vec::new() } else { lesson.missing_tasks() };
    // The way back to an open task comes first.
    let next_class = if missing.is_empty() { "btn primary" } else { "btn" };
    html! {
        <>
            { summary(lesson, &missing, panel) }
            <div class="lesson-end">
                <button type="button" class="btn open-play" onclick={play}>{ strings::PLAY_AFTER_LESSON.get(lang) }</button>
                if has_practice && missing.is_empty() {
                    <a class="btn practise-lesson" href={Place::Practice.url(lab.id, lang)}>{ strings::PRACTISE_LESSON.get(lang) }</a>
                }
                { chapter_link(lab, lang) }
                if let Some(link) = next_lab_link(lab, &lesson.lesson().id, lang).filter(|_| missing.is_empty()) {
                    { link }
                } else if let Some(next) = next {
                    { button(next_class, LessonIntent::Open(next.id), &fill!(strings::NEXT_LESSON, lang, title = next.title.get(lang)), panel) }
                }
            </div>
        </>
    }
}

/// Renders the end of a lesson that is not being read as part of the course.
pub(super) fn standalone_end_view(lesson: &LessonProgress, panel: &PanelProps) -> Html {
    html! {
        <>
            { summary(lesson, &lesson.missing_tasks(), panel) }
            <div class="lesson-end">
                { button("btn leave-lesson", LessonIntent::Leave, strings::LEAVE.get(panel.lang), panel) }
                { button("btn", LessonIntent::GoTo(0), strings::REPLAY_LESSON.get(panel.lang), panel) }
            </div>
        </>
    }
}

fn button(class: &'static str, intent: LessonIntent, label: &str, panel: &PanelProps) -> Html {
    let onclick = panel.on_intent.reform(move |_: MouseEvent| Intent::Lesson(intent));
    html! { <button type="button" {class} {onclick}>{ label }</button> }
}

/// Renders the button that leads to a task that is still open.
fn task_button(lesson: &LessonProgress, task: LessonTask, panel: &PanelProps) -> Html {
    let source = panel.handle.read().lab().lesson(&lesson.lesson().id);
    let is_answer_shown = lesson.predictions().iter().any(|prediction| prediction.step == task.step());
    let (label, intent) = match (task, source) {
        (LessonTask::Goal(step), _) => (strings::OPEN_EXERCISE, LessonIntent::GoTo(step)),
        // An answer that has been shown counts only in a new reading.
        (LessonTask::Question(_), Some(source)) if is_answer_shown => {
            (strings::OPEN_SHOWN_QUESTION, LessonIntent::Open(source.id))
        }
        (LessonTask::Question(step), _) => (strings::OPEN_QUESTION, LessonIntent::GoTo(step)),
    };
    button("btn primary", intent, &fill!(label, panel.lang, step = task.step() + 1), panel)
}

/// Renders the heading, the `missing` tasks, the recap, the predictions and the link to the solution.
fn summary(lesson: &LessonProgress, missing: &[LessonTask], panel: &PanelProps) -> Html {
    let lang = panel.lang;
    let recap = &lesson.lesson().recap;
    let mut steps = Vec::from_iter(missing.iter().map(|task| (task.step() + 1).to_string()));
    steps.dedup();
    let has_solution =
        !lesson.is_solution_shown() && lesson.goal().is_some_and(|(_, status)| status.is_achieved());
    html! {
        <>
            <p class="label">{ lesson.interpolate(&lesson.lesson().title, lang) }</p>
            if let Some(&first) = missing.first() {
                <h2 tabindex="-1">{ strings::LESSON_UNFINISHED.get(lang) }</h2>
                if steps.len() > 1 {
                    <p class="narration">{ fill!(strings::OPEN_STEPS, lang, steps = format_list(&steps, lang)) }</p>
                }
                <div class="open-tasks">{ task_button(lesson, first, panel) }</div>
                if !recap.is_empty() { <h3 class="label">{ strings::RECAP.get(lang) }</h3> }
            } else if recap.is_empty() {
                <h2 tabindex="-1">{ strings::LESSON_ENDED.get(lang) }</h2>
                if !host::is_embedded() { <p class="narration">{ strings::LESSON_ENDED_HELP.get(lang) }</p> }
            } else {
                <h2 tabindex="-1">{ strings::RECAP.get(lang) }</h2>
            }
            if !recap.is_empty() {
                <ul class="recap">{ for recap.iter().map(|line| html! { <li class="narration">{ unbroken(&lesson.interpolate(line, lang)) }</li> }) }</ul>
            }
            if !lesson.predictions().is_empty() {
                <div class="predictions">
                    <h3 class="label">{ strings::YOUR_PREDICTIONS.get(lang) }</h3>
                    <ul>{ for lesson.predictions().iter().map(|prediction| prediction_item(prediction, lang)) }</ul>
                </div>
            }
            if has_solution {
                <CopyField id="solution-link" title={strings::SOLUTION_LINK} help={strings::SOLUTION_LINK_HELP} {lang}
                    text={route::base_url() + &url::fragment(&panel.handle.read().link())} />
            }
        </>
    }
}

fn prediction_item(prediction: &Prediction, lang: Lang) -> Html {
    let (class, glyph, outcome) = match &prediction.choice {
        Some(_) if prediction.is_correct => ("pass", Icon::Check, strings::PREDICTION_RIGHT),
        Some(_) => ("fail", Icon::Cross, strings::PREDICTION_WRONG),
        None => ("skipped", Icon::Pending, strings::PREDICTION_SKIPPED),
    };
    // An option may be a sentence, whose full stop would clash with the surrounding one.
    let [choice, answer] = [prediction.choice.as_ref(), Some(&prediction.answer)]
        .map(|text| text.map_or("", |text| text.get(lang).trim_end_matches(['.', '。'])));
    html! {
        <li>
            <span {class}>{ icon(glyph) }</span>
            <p>{ prediction.question.get(lang) }<b>{ fill!(outcome, lang, choice, answer) }</b></p>
        </li>
    }
}
