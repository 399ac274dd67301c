//! The feedback on a response, and the marks of choices outside the figure.

use faultscope_practice::{Choice, ChoiceState, Feedback};
use faultscope_scene::HitTarget;

use crate::components::icons::icon;
use crate::prelude::*;

/// The meaning of each mark on a checked choice.
const MEANINGS: [(ChoiceState, LocalizedText); 3] = [
    (ChoiceState::Right, strings::QUESTION_RIGHT),
    (ChoiceState::Wrong, strings::QUESTION_WRONG),
    (ChoiceState::Missed, strings::QUESTION_MISSED),
];

/// Renders the result and its explanations, which a screen reader reads when the card takes the focus.
pub(super) fn feedback_card(feedback: &Feedback, lang: Lang) -> Html {
    html! {
        <section class={classes!("question-feedback", feedback.is_correct.then_some("is-correct"))} tabindex="-1"
            aria-labelledby="question-result" aria-describedby="question-remarks">
            <h3 id="question-result">{ feedback.headline.get(lang) }</h3>
            <ul id="question-remarks">
                for remark in &feedback.remarks {
                    <li>{ state_badge(remark.state) }<b>{ remark.title.get(lang) }</b><p>{ remark.explanation.get(lang) }</p></li>
                }
            </ul>
        </section>
    }
}

/// Renders the legend of the marks.
pub(super) fn legend(lang: Lang) -> Html {
    html! {
        <ul class="question-legend" aria-hidden="true">
            for (state, meaning) in MEANINGS { <li>{ state_badge(state) }{ meaning.get(lang) }</li> }
        </ul>
    }
}

/// Renders the marked choices that have no counterpart in the lab's diagram.
pub(super) fn marks_without_target(choices: &[Choice], states: &[ChoiceState], lang: Lang) -> Html {
    let marked = choices
        .iter()
        .zip(states)
        .filter(|(choice, state)| choice.target == HitTarget::None && **state != ChoiceState::Unselected);
    html! {
        <ul class="replay-marks" aria-hidden="true">
            for (choice, state) in marked { <li>{ state_badge(*state) }{ choice.label.get(lang) }</li> }
        </ul>
    }
}

/// Renders the symbol of a state, which is hidden from screen readers.
pub(crate) fn state_badge(state: ChoiceState) -> Html {
    let (name, symbol) = match state {
        ChoiceState::Unselected => ("unselected", Html::default()),
        ChoiceState::Selected => ("selected", Html::default()),
        ChoiceState::Right => ("right", icon(Icon::Check)),
        ChoiceState::Wrong => ("wrong", icon(Icon::Cross)),
        ChoiceState::Missed => ("missed", icon(Icon::Check)),
    };
    html! { <i class="state-badge" data-state={name} aria-hidden="true">{ symbol }</i> }
}

/// Returns a choice's accessible name, which includes its mark.
pub(super) fn choice_name(label: &str, state: ChoiceState, lang: Lang) -> String {
    let meaning = MEANINGS.iter().find(|(marked, _)| *marked == state);
    meaning.map_or_else(|| label.to_owned(), |(_, meaning)| format!("{label}: {}", meaning.get(lang)))
}

/// Returns whether the student has selected a choice in this state.
pub(super) const fn is_pressed(state: ChoiceState) -> bool {
    !matches!(state, ChoiceState::Unselected | ChoiceState::Missed)
}
