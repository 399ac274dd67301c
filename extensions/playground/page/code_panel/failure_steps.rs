//! The steps that led to a program's failure, each of which moves the cursor there.

use faultscope_controller::intent::ErasedValue;
use faultscope_editor::failure::Failure;
use faultscope_lab::failure_trace::TracedStep;

use super::current_step;
use crate::extensions::histories::{DIALOG, HistorySource, open_dialog};
use crate::hooks::DialogProps;
use crate::page_context::PanelProps;
use crate::platform::lazy_code::Load;
use crate::prelude::*;

/// Renders the steps, followed by a button that opens the failing run or, once it is open, by any history that it checks.
pub(super) fn view(failure: &Failure, session: &Session, props: &PanelProps) -> Html {
    let is_shown = failure.is_shown(session);
    let item = |step: &TracedStep| {
        let intent = failure.show_step(step.number, is_shown);
        let onclick = props.on_intent.reform(move |_: MouseEvent| intent.clone());
        let current = (is_shown && session.step() == step.number).then_some("step");
        html! { <li><button type="button" class="text-btn" aria-current={current} {onclick}>{ step.label() }</button></li> }
    };
    let history = failure.history_property(session).filter(|_| is_shown).map(|id| {
        html! { <FailureHistory panel={props.clone()} property={id} run={failure.run.to_string()} /> }
    });
    let show_button = failure.run.cursor.filter(|_| !is_shown && !session.is_loading()).map(|step| {
        let intent = failure.show_step(step, is_shown);
        let onclick = props.on_intent.reform(move |_: MouseEvent| intent.clone());
        html! { <li><button type="button" class="btn code-show-failure" {onclick}>{ strings::CODE_SHOW_FAILURE.get(props.lang) }</button></li> }
    });
    html! {
        <ol class="code-steps" aria-label={strings::CODE_FAILURE_STEPS.get(props.lang)}>
            { for failure.steps.iter().map(item).chain(history.or(show_button)) }
        </ol>
    }
}

/// The displayed run's own failure, if it has one.
#[component]
pub(super) fn RunFailure(props: &PanelProps) -> Html {
    let session = props.handle.read();
    let violation =
        Failure::first_violation(&session).map(|(_, step)| (session.spec_without_cursor().to_string(), step));
    let failure = use_memo((violation, props.lang), |_| Failure::of_session(&session, props.lang));
    let Some(failure) = &*failure else { return Html::default() };
    html! {
        <div class="run-failure">
            // A program's error is shown with the current step.
            if current_step::latest_call(&session, props.lang).is_none_or(|(_, call)| call.error.is_none()) {
                <p class="found">{ failure.message.clone() }</p>
            }
            { view(failure, &session, props) }
        </div>
    }
}

/// Properties of [`FailureHistory`].
#[derive(PartialEq, Properties)]
struct FailureHistoryProps {
    panel: PanelProps,
    /// The id of the violated property.
    property: &'static str,
    /// The failing run's spec. The history is checked again only when it changes.
    run: String,
}

/// The operations around the violation, and a button that opens the whole history.
#[component]
fn FailureHistory(FailureHistoryProps { panel, property, run }: &FailureHistoryProps) -> Html {
    let input =
        use_memo(run.clone(), |_| ErasedValue::from(HistorySource::Run(panel.handle.clone(), property)));
    let is_loaded = use_state(|| None);
    let set_loaded = is_loaded.setter();
    use_effect_with((), |()| {
        spawn_local(async move { set_loaded.set(Some(DIALOG.code.load().await.is_ok())) });
    });
    let lang = panel.lang;
    let on_intent = panel.on_intent.clone();
    let picture = DIALOG
        .code
        .get()
        .map(|render| render(DialogProps { input: (*input).clone(), lang, is_inline: true, on_intent }));
    let onclick = panel.on_intent.reform(move |_: MouseEvent| open_dialog((*input).clone()));
    html! {
        <li>
            if let Some(picture) = picture {
                { picture }
            } else if *is_loaded == Some(false) {
                // The button retries the download, and reports why it fails.
                <p class="found">{ strings::HISTORY_CANNOT_CHECK.get(lang) }</p>
            }
            <button type="button" class="text-btn code-history" {onclick}>{ strings::SHOW_HISTORY.get(lang) }</button>
        </li>
    }
}
