//! The lesson panel. Shows the current lesson step or, if no lesson is open, the lab's introduction and
//! lessons. The lab page owns the state.

use std::cmp::Ordering;

use faultscope_controller::intent::{LessonIntent, Tool};
use faultscope_controller::lesson::{LessonOrigin, LessonState, MainButton};
use faultscope_controller::view::panels::exercise::ExerciseView;
use faultscope_lab::LessonSource;
use faultscope_lab::i18n::LocalizedString;
use faultscope_lesson::Question;
use faultscope_lesson::language::sentence::Sentence;
use faultscope_lesson::lesson::counterexample_lessons;
use faultscope_lesson::lesson::progress::LessonProgress;

use super::direct_controls::DirectControls;
use super::exercise::ExercisePanel;
use super::lesson_end::{end_view, standalone_end_view};
use super::{PanelProps, about};
use crate::components::icons::icon;
use crate::components::sentence::{SentenceView, plain_sentence, unbroken};
use crate::prelude::*;
use crate::state::progress;

/// Properties of [`LessonPanel`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct LessonProps {
    pub panel: PanelProps,
    /// The state of the open lesson, if any.
    pub lesson_state: LessonState,
    pub origin: LessonOrigin,
    /// The exercise of the current step, if any.
    pub exercise: Option<ExerciseView>,
    pub tool: Option<Tool>,
    pub is_playing: bool,
    /// Whether the controls that a step hands over follow its sentence, instead of the diagram.
    pub has_controls: bool,
    /// Whether *Play* is open, and marks a challenge as met.
    pub has_met_challenges: bool,
}

/// The open lesson, or the lab's introduction.
#[component]
pub(crate) fn LessonPanel(props: &LessonProps) -> Html {
    let LessonProps { panel, lesson_state, origin, .. } = props;
    let lab = panel.handle.read().lab();
    let lang = panel.lang;
    let challenges = counterexample_lessons::sources(panel.handle.read().variant());
    let container = use_node_ref();
    let title = lesson_state.title(lang);
    use_heading_focus(&container, title.clone(), matches!(lesson_state, LessonState::Loading(..)));
    // Keep each new step's text and the diagram in view.
    let position = lesson_state
        .lesson()
        .map(|lesson| (lesson.position(), lesson.is_in_transition(), lesson.has_ended()));
    {
        let container = container.clone();
        use_effect_with(position, move |position| {
            if position.is_some() {
                scroll_to_top(&container);
            }
        });
    }
    use_question_focus(&container, lesson_state.active());
    use_task_focus(lesson_state.active().filter(|_| props.exercise.is_some()).map(LessonProgress::position));
    {
        let on_intent = panel.on_intent.clone();
        use_effect_with(title.clone(), move |title| on_intent.emit(Intent::Title(title.clone())));
    }
    let cx = RenderContext { on_intent: panel.on_intent.clone(), lang };
    let is_animating = lesson_state.lesson().is_some_and(LessonProgress::is_in_transition);
    html! {
        <section class={classes!("lesson", is_animating.then_some("animating"))} ref={container} aria-label={strings::LESSON.get(lang)}>
            {
                match origin {
                    LessonOrigin::BuiltIn => html! {},
                    LessonOrigin::User => html! { <p class="user-content">{ strings::USER_CONTENT.get(lang) }</p> },
                    LessonOrigin::Recorder => html! {
                        <button type="button" class="leave end-preview" onclick={cx.on_click(LessonIntent::Leave)}>{ strings::END_PREVIEW.get(lang) }</button>
                    },
                }
            }
            {
                match lesson_state {
                    LessonState::About => introduction(lab, &cx),
                    LessonState::Loading(..) | LessonState::Puzzle(_) => html! {
                        <>
                            <div class="step-header"><h2 tabindex="-1">{ title }</h2></div>
                            <p class="note" role="status">{ strings::LOADING.get(lang) }</p>
                        </>
                    },
                    LessonState::Failed(reason) => error_view(reason, &cx),
                    LessonState::Open(lesson) if lesson.has_ended() && (host::is_embedded() || *origin == LessonOrigin::User) => {
                        standalone_end_view(lesson, panel)
                    }
                    LessonState::Open(lesson) if lesson.has_ended() => end_view(lesson, challenges, panel),
                    LessonState::Open(lesson) => step_view(lesson, props, &cx),
                }
            }
        </section>
    }
}

/// Focuses the new heading when a lesson opens or closes, since that removes the focused element. Leaves a
/// focus outside the panel alone.
#[hook]
fn use_heading_focus(container: &NodeRef, title: Option<String>, is_loading: bool) {
    let container = container.clone();
    let previous = use_mut_ref(|| (None::<String>, false));
    use_effect_with((title, is_loading), move |current| {
        let old = previous.replace(current.clone());
        let Some(container) = container.cast::<Element>().filter(|_| *current != old) else { return };
        if focus::is_lost()
            || focus::active_element().is_some_and(|element| container.contains(Some(&element)))
        {
            focus::set_within(&container, "h2");
        }
    });
}

/// Moves the focus to a question when it opens, and on to *Next* when its answer is shown.
///
/// The question's text takes the focus, not an option, so that a second Enter meant for *Next* chooses nothing.
#[hook]
fn use_question_focus(container: &NodeRef, lesson: Option<&LessonProgress>) {
    let container = container.clone();
    let asking = lesson.filter(|lesson| lesson.question().is_some() && !lesson.is_in_transition());
    use_effect_with(asking.map(|lesson| (lesson.position(), lesson.is_revealed())), move |question| {
        let Some((container, (_, is_revealed))) = container.cast::<Element>().zip(*question) else { return };
        if !is_revealed && !focus::is_within(".sheet, .menu, .top-bar [open]") {
            focus::set_within(&container, "#question");
        } else if is_revealed && (focus::is_lost() || focus::is_within(".prompt")) {
            focus::set_within(&container, ".lesson-nav .primary");
        }
        if !is_revealed {
            // Earlier sentences give way to the answers, but the one that leads to the question does not.
            focus::scroll_into_view(&container, ".reveal");
            focus::scroll_into_view(&container, ".narration");
        }
        focus::scroll_into_view(&container, ".explanation");
        focus::scroll_into_view(&container, ".option.on + .explanation");
    });
}

/// Moves the focus to the task when the exercise of the step at `position` opens. Otherwise it would stay on *Next*,
/// which then skips the exercise.
#[hook]
fn use_task_focus(position: Option<usize>) {
    use_effect_with(position, |position| {
        if position.is_some() && !focus::is_within(".sheet, .menu, .top-bar [open]") {
            focus::set_by_id("task");
            // Earlier sentences give way to the moves, but the task does not.
            for selector in [".move-bar", "#task"] {
                focus::scroll_into_view(&gloo::utils::document_element(), selector);
            }
        }
    });
}

/// Scrolls the panel's container and the page to the top, so that the text and the diagram are both visible.
fn scroll_to_top(container: &NodeRef) {
    let Some(container) = container.cast::<Element>() else { return };
    let element = container.closest(".lesson-pane").ok().flatten();
    let page = container.owner_document().and_then(|document| document.scrolling_element());
    for scrolled in [element, page].into_iter().flatten() {
        scrolled.set_scroll_top(0);
    }
}

/// The callback and language shared by the panel's rendering functions.
#[derive(Clone)]
struct RenderContext {
    on_intent: Callback<Intent>,
    lang: Lang,
}

impl RenderContext {
    /// Returns a click handler that emits a lesson intent.
    fn on_click(&self, intent: LessonIntent) -> Callback<MouseEvent> {
        self.on_intent.reform(move |_: MouseEvent| Intent::Lesson(intent))
    }
}

fn step_view(lesson: &LessonProgress, props: &LessonProps, cx: &RenderContext) -> Html {
    let panel = &props.panel;
    let lang = cx.lang;
    let position = lesson.position();
    let count = lesson.lesson().steps.len();
    let template = if props.exercise.is_some() { strings::EXERCISE_STEP } else { strings::LESSON_PROGRESS };
    let step_label = fill!(template, lang, position = position + 1, count);
    let is_at_step = !lesson.is_in_transition();
    let question = lesson.question().filter(|_| is_at_step);
    let has_goal = lesson.lesson().steps.get(position).is_some_and(|step| step.goal.is_some());
    let mut sentences = lesson.sentences(&panel.handle.read(), lang);
    let is_told = sentences.len() > lesson.beat_position().0;
    let current = sentences.pop_if(|_| is_told);
    let skipped = sentences.split_off(lesson.played_beats().min(sentences.len()));
    let sentence = |sentence: Sentence, class: &'static str| {
        html! { <SentenceView {sentence} {class} handle={panel.handle.clone()} {lang} on_intent={cx.on_intent.clone()} /> }
    };
    html! {
        <>
            <div class="step-header">
                <h2 tabindex="-1">{ lesson.interpolate(&lesson.lesson().title, lang) }</h2>
                <p class="step-label">{ step_label }</p>
            </div>
            { progress_bar(lesson) }
            <div class={classes!("lesson-step", has_goal.then_some("with-goal"), lesson.question().map(|_| "asks"), question.map(|_| "with-question"))}>
                <div class="earlier">
                    { for sentences.into_iter().map(|earlier| sentence(earlier, "earlier-sentence")) }
                    // These have never been the current sentence, so screen readers have yet to announce them.
                    <div aria-live="polite">{ for skipped.into_iter().map(|earlier| sentence(earlier, "earlier-sentence")) }</div>
                </div>
                // Screen readers announce the sentence, then the question and its options, then the explanation.
                <div aria-live="polite" id={has_goal.then_some("task")} role={has_goal.then_some("group")} tabindex={has_goal.then_some("-1")}>
                    { current.map(|current| sentence(current, "narration")) }
                    { question.map(|question| question_view(question, lesson, &panel.handle.read(), cx)) }
                </div>
                if !is_told && !has_goal { <p class="watch-beat">{ lesson.watch_prompt(&panel.handle.read(), lang) }</p> }
                if props.has_controls && !lesson.controls().is_empty() {
                    <DirectControls panel={panel.clone()} only={lesson.controls().to_vec()} />
                }
            </div>
            if let Some(view) = props.exercise.clone() {
                <ExercisePanel {view} tool={props.tool} {lang} on_intent={cx.on_intent.clone()} />
            } else if !is_at_step && has_goal {
                <p class="note exercise-setup" role="status">{ strings::EXERCISE_SETUP.get(lang) }</p>
            }
            // Counterexample walkthroughs also show the variant's pseudocode.
            if [counterexample_lessons::REPLAY_LESSON.id, counterexample_lessons::CHALLENGE_LESSON.id].contains(&&*lesson.lesson().id) {
                { about::pseudocode(&panel.handle.read(), lang) }
            }
            // The controls come last, so that *Next* is in the same place in every step.
            { props.lesson_state.main_button().map(|button| step_controls(lesson, button, props.is_playing, cx)) }
        </>
    }
}

/// Renders a segment for each step. The current one fills beat by beat, and its question counts as a beat.
fn progress_bar(lesson: &LessonProgress) -> Html {
    let (beat, beat_count) = lesson.beat_position();
    let parts = beat_count + usize::from(lesson.question().is_some());
    let filled = if lesson.is_in_transition() { beat + 1 } else { parts };
    let part = |index: usize| html! { <b class={(index < filled).then_some("filled")} /> };
    let segment = |index: usize| match index.cmp(&lesson.position()) {
        Ordering::Less => html! { <i class="visited" /> },
        Ordering::Equal => html! { <i class="current-step">{ for (0..parts).map(part) }</i> },
        Ordering::Greater => html! { <i /> },
    };
    html! { <div class="step-dots" aria-hidden="true">{ for (0..lesson.lesson().steps.len()).map(segment) }</div> }
}

/// Renders the button that opens the recorder.
pub(super) fn record_button(on_intent: &Callback<Intent>, lang: Lang) -> Html {
    let onclick = on_intent.reform(|_: MouseEvent| Intent::Record(true));
    html! {
        <div class="btn-row">
            <button type="button" class="btn record" {onclick}>{ icon(Icon::Lesson) }<span>{ strings::RECORD_LESSON.get(lang) }</span></button>
        </div>
    }
}

/// Renders a multiple-choice question and, once revealed, its answers.
fn question_view(
    question: &Question,
    lesson: &LessonProgress,
    session: &Session,
    cx: &RenderContext,
) -> Html {
    let lang = cx.lang;
    let localize = |text: &LocalizedString| unbroken(&lesson.interpolate(text, lang));
    let option = |(index, choice): (usize, &faultscope_lesson::Choice)| {
        let is_chosen = lesson.choice() == Some(index);
        let onclick = cx.on_click(LessonIntent::Choose(index));
        let is_explained = lesson.is_revealed() && (is_chosen || choice.is_correct);
        let verdict = lesson.is_revealed().then_some(if choice.is_correct { "correct" } else { "wrong" });
        html! {
            <>
                <button type="button" class={classes!("option", is_chosen.then_some("on"), verdict)} {onclick}
                    aria-pressed={is_chosen.to_string()} disabled={lesson.is_revealed()}>
                    <i aria-hidden="true">
                        if lesson.is_revealed() { { icon(if choice.is_correct { Icon::Check } else { Icon::Cross }) } }
                    </i>
                    <span>{ localize(&choice.text) }</span>
                    if lesson.is_revealed() {
                        <span class="visually-hidden">{ if choice.is_correct { strings::CORRECT_ANSWER } else { strings::WRONG_ANSWER }.get(lang) }</span>
                    }
                </button>
                if is_explained { <p class={classes!("explanation", verdict)}>{ localize(&choice.explanation) }</p> }
            </>
        }
    };
    html! {
        <div class={classes!("prompt", lesson.is_question_open().then_some("unanswered"))}>
            <p class="label">{ strings::PREDICT.get(lang) }</p>
            <p class="prompt-text" id="question" tabindex="-1">{ lesson.question_sentence(session, lang).as_ref().map(plain_sentence) }</p>
            <div role="group" aria-labelledby="question">{ for question.options.iter().enumerate().map(option) }</div>
            if !lesson.is_revealed() {
                <button type="button" class="reveal" onclick={cx.on_click(LessonIntent::RevealAnswers)}>{ strings::SHOW_THE_ANSWER.get(lang) }</button>
            } else if lesson.choice().is_none() {
                <p class="no-prediction">{ strings::NO_PREDICTION.get(lang) }</p>
            }
        </div>
    }
}

fn step_controls(lesson: &LessonProgress, main: MainButton, is_playing: bool, cx: &RenderContext) -> Html {
    let lang = cx.lang;
    let class = classes!("btn", "primary", (!main.is_suggested).then_some("optional"));
    // *Back* disables itself in the first beat, and with `disabled` it would lose the focus.
    let back =
        (lesson.position() > 0 || lesson.previous_beat().is_some()).then(|| cx.on_click(LessonIntent::Back));
    let is_first = back.is_none().then_some("true");
    let toggle = cx.on_intent.reform(|_: MouseEvent| Intent::TogglePlay);
    // An embed starts paused, so its main button plays.
    let offers_play = host::is_embedded() && !is_playing && lesson.is_in_transition();
    let (glyph, name, title, on_playback) = if offers_play || !lesson.is_in_transition() {
        (Icon::Replay, strings::REPLAY, strings::REPLAY_STEP, cx.on_click(LessonIntent::Replay))
    } else if is_playing {
        (Icon::Pause, strings::PAUSE, strings::PAUSE, toggle.clone())
    } else {
        (Icon::Play, strings::RESUME_PLAYBACK, strings::RESUME_PLAYBACK, toggle.clone())
    };
    let (label, onclick, is_enabled) = if offers_play {
        (strings::PLAY, toggle, true)
    } else {
        (main.label, cx.on_click(LessonIntent::Next), main.is_enabled)
    };
    html! {
        <div class="lesson-nav">
            <button type="button" class="btn replay" onclick={on_playback} title={title.get(lang)}>
                { icon(glyph) }<span>{ name.get(lang) }</span>
            </button>
            <button type="button" class="btn" aria-disabled={is_first} onclick={back}>{ strings::BACK.get(lang) }</button>
            <button type="button" {class} disabled={!is_enabled} {onclick}>{ label.get(lang) }</button>
        </div>
    }
}

/// Renders the lab's problem statement, a button for the first uncompleted lesson, and the list of lessons.
fn introduction(lab: &'static Lab, cx: &RenderContext) -> Html {
    html! {
        <div class="intro">
            <h2 tabindex="-1">{ lab.title.get(cx.lang) }</h2>
            <p class="narration">{ lab.problem.get(cx.lang) }</p>
            if let Some(source) = progress::completed_lessons().suggestion(lab) {
                <button type="button" class="btn primary" onclick={cx.on_click(LessonIntent::Open(source.id))}>{ strings::BEGIN.get(cx.lang) }</button>
                <p class="lesson-name">{ source.title.get(cx.lang) }</p>
            }
            { lesson_list(lab, cx) }
        </div>
    }
}

/// Renders the lab's core lessons, and the others under *More*.
fn lesson_list(lab: &'static Lab, cx: &RenderContext) -> Html {
    let (core, more): (Vec<_>, Vec<_>) = lab.lessons.iter().partition(|lesson| lesson.is_core);
    let line = |source: &'static LessonSource| {
        let lang = cx.lang;
        let name = source.title.get(lang);
        let onclick = cx.on_click(LessonIntent::Open(source.id));
        let glyph = if progress::completed_lessons().contains(lab, source.id) {
            html! { <span class="pass">{ icon(Icon::Check) }<span class="visually-hidden">{ strings::DONE.get(lang) }</span></span> }
        } else {
            icon(Icon::Lesson)
        };
        html! { <li><button type="button" {onclick} data-lesson={source.id}>{ glyph }<span>{ name }</span></button></li> }
    };
    html! {
        <div class="lesson-list">
            <h3 class="label">{ strings::LESSONS.get(cx.lang) }</h3>
            <ol>{ for core.into_iter().map(line) }</ol>
            if !more.is_empty() {
                <details class="more more-lessons">
                    <summary>{ fill!(strings::MORE_LESSONS, cx.lang, count = more.len()) }</summary>
                    <ul>{ for more.iter().copied().map(line) }</ul>
                </details>
            }
        </div>
    }
}

fn error_view(reason: &str, cx: &RenderContext) -> Html {
    let onclick = cx.on_click(LessonIntent::Leave);
    html! {
        <>
            <p class="label">{ strings::LESSON.get(cx.lang) }</p>
            <p class="note bad" role="alert">{ reason.to_owned() }</p>
            <button type="button" class="btn leave-lesson" {onclick}>{ strings::BACK.get(cx.lang) }</button>
        </>
    }
}
