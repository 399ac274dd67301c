//! An exercise in the lesson panel: its moves, its status and its hints.

use faultscope_controller::intent::{LessonIntent, Tool};
use faultscope_controller::view::panels::exercise::{ExerciseView, MoveButton, MoveGroup};
use faultscope_lesson::exercise::attempt::AttemptState;

use crate::components::icons::icon;
use crate::prelude::*;

/// Properties of [`ExercisePanel`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct ExerciseProps {
    pub view: ExerciseView,
    pub tool: Option<Tool>,
    pub lang: Lang,
    pub on_intent: Callback<Intent>,
}

/// The moves and the state of the attempt, followed by the ways to go on: another try, a hint and the solution.
#[component]
pub(super) fn ExercisePanel(props: &ExerciseProps) -> Html {
    let ExerciseProps { view, tool, lang, on_intent } = props;
    let ExerciseView { state, report, hints, .. } = view;
    let lang = *lang;
    let container = use_node_ref();
    let (glyph, class) = match state {
        AttemptState::Solved => (Icon::Check, "ok"),
        AttemptState::Missed => (Icon::Cross, "bad"),
        AttemptState::SolutionShown => (Icon::Seen, "shown"),
        AttemptState::Playing | AttemptState::Waiting(..) => (Icon::Play, "playing"),
        AttemptState::Ready => (Icon::Pending, "ready"),
        AttemptState::Paused | AttemptState::Turn | AttemptState::Settled => (Icon::Pause, "pending"),
    };
    use_visible_status(&container, class, hints.len());
    let button = |class: &'static str, text: LocalizedText, intent: LessonIntent| {
        let onclick = on_intent.reform(move |_: MouseEvent| Intent::Lesson(intent));
        html! { <button type="button" {class} {onclick}>{ text.get(lang) }</button> }
    };
    let paragraph =
        |class: &'static str, text: &str| html! { if !text.is_empty() { <p {class}>{ text }</p> } };
    let hint = |(index, text): (usize, &String)| {
        let number = (index + 1).to_string();
        let count = view.hint_count.to_string();
        html! {
            <div class="hint-card">
                <p class="label">{ fill!(strings::HINT_NUMBER, lang, number, count) }</p>
                { paragraph("prose", text) }
            </div>
        }
    };
    let is_over = matches!(state, AttemptState::Missed | AttemptState::Solved | AttemptState::SolutionShown);
    let offers_help = !matches!(state, AttemptState::Solved | AttemptState::SolutionShown);
    html! {
        <div class="prompt exercise" ref={container}>
            { move_bar(view, *tool, lang, on_intent) }
            <div class={classes!("goal-status", class)} role="status" tabindex="-1">
                <p class="headline">{ icon(glyph) }{ &report.headline }</p>
                { paragraph("prose", &report.summary) }
                { paragraph(if class == "pending" { "advice" } else { "prose" }, &report.reason) }
            </div>
            if view.can_retry && is_over { { button("btn primary retry", strings::TRY_AGAIN, LessonIntent::Retry) } }
            if !report.progress.is_empty() {
                { paragraph("goal-progress", &fill!(strings::GOAL_PROGRESS, lang, progress = report.progress)) }
            }
            <ul class="budget">
                { for view.budget.iter().map(|(label, amount)| html! { <li><span>{ label }</span><b>{ amount }</b></li> }) }
            </ul>
            if offers_help {
                <div aria-live="polite">{ for hints.iter().enumerate().map(hint) }</div>
                <div class="goal-help">
                    if view.can_retry && !is_over { { button("retry", strings::TRY_AGAIN, LessonIntent::Retry) } }
                    if hints.len() < view.hint_count {
                        { button("show-hint", if hints.is_empty() { strings::SHOW_HINT } else { strings::NEXT_HINT }, LessonIntent::ShowHint) }
                    }
                    if !hints.is_empty() || view.hint_count == 0 {
                        if view.can_reveal_diagram { { button("give-up", strings::REVEAL_DIAGRAM, LessonIntent::RevealDiagram) } }
                        { button("solve", strings::SHOW_SOLUTION, LessonIntent::Solve) }
                    }
                </div>
            }
        </div>
    }
}

/// Scrolls to a new status or hint, and focuses the status if the change removed the focused button.
#[hook]
fn use_visible_status(container: &NodeRef, status: &'static str, hints: usize) {
    let container = container.clone();
    let previous = use_mut_ref(|| (status, hints));
    use_effect_with((status, hints), move |&(status, hints)| {
        let (old_status, old_hints) = previous.replace((status, hints));
        let Some(container) = container.cast::<Element>() else { return };
        if (status, hints) != (old_status, old_hints) && focus::is_lost() {
            focus::set_within(&container, ".goal-status");
        }
        if status != old_status {
            // Starting from the top hides no more of the task than the new status needs.
            if let Ok(Some(pane)) = container.closest(".lesson-pane") {
                pane.set_scroll_top(0);
            }
            focus::scroll_into_view(&container, ".btn.retry");
            focus::scroll_into_view(&container, ".goal-status");
            focus::scroll_into_view(&container, ".move-bar:has(+ .ready)");
        } else if hints != old_hints {
            focus::scroll_into_view(&container, ".hint-card");
        }
    });
}

/// Renders the moves that the exercise offers as buttons, and says how to make the others.
fn move_bar(view: &ExerciseView, tool: Option<Tool>, lang: Lang, on_intent: &Callback<Intent>) -> Html {
    // A button often disables itself, and with `disabled` it would lose the focus.
    let button = |MoveButton { name, intent, refusal, is_chosen }: &MoveButton| {
        let is_active = matches!(intent, Intent::Tool(own) if *own == tool);
        let pressed = matches!(intent, Intent::Tool(_)).then(|| is_active.to_string());
        let intent = if is_active { Intent::Tool(None) } else { intent.clone() };
        let class = classes!(
            "btn",
            (*is_chosen || is_active).then_some("chosen"),
            (intent == Intent::Lesson(LessonIntent::Wait)).then_some("wait")
        );
        let intent = refusal.clone().map_or(intent, Intent::Notify);
        let onclick = on_intent.reform(move |_: MouseEvent| intent.clone());
        html! {
            <button type="button" {class} aria-pressed={pressed} aria-disabled={refusal.is_some().then_some("true")} title={refusal.clone()} {onclick}>{ name }</button>
        }
    };
    let group = |MoveGroup { label, buttons }: &MoveGroup| {
        html! {
            if label.is_empty() {
                { for buttons.iter().map(button) }
            } else {
                <div role="group" aria-label={label.clone()}><b aria-hidden="true">{ label }</b>{ for buttons.iter().map(button) }</div>
            }
        }
    };
    let instruction =
        if tool == Some(Tool::Cut) { strings::DRAW_INSTRUCTION.get(lang) } else { view.instruction };
    html! {
        <div class="move-bar" role="group" aria-label={strings::YOUR_MOVES.get(lang)}>
            { for view.groups.iter().map(group) }
            <p class="hint">{ instruction }</p>
        </div>
    }
}
