//! The form for importing a run from a URL, a run spec or a file.

use crate::components::icons::icon;
use crate::components::import::{ImportFailure, ImportSource};
use crate::pages::lazy_runs;
use crate::platform::events::take_files;
use crate::prelude::*;

/// Properties of [`OpenRun`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct OpenRunProps {
    pub lang: Lang,
    /// Receives the user's intents.
    pub on_intent: Callback<Intent>,
}

/// A text field and a file picker that open a run.
#[component]
pub(super) fn OpenRun(props: &OpenRunProps) -> Html {
    let draft = use_state(String::new);
    let error = use_state(|| None::<ImportFailure>);
    let lang = props.lang;
    let open = {
        let error = error.setter();
        let on_intent = props.on_intent.clone();
        Callback::from(move |source: ImportSource| {
            let error = error.clone();
            let on_intent = on_intent.clone();
            spawn_local(async move {
                match lazy_runs::read_and_validate(source).await {
                    Ok(intent) => on_intent.emit(intent),
                    Err(reason) => error.set(Some(reason)),
                }
            });
        })
    };
    let oninput = callback!([draft = draft.setter(), error = error.setter()], move |event: InputEvent| {
        draft.set(field_value(&event));
        error.set(None);
    });
    let onsubmit = callback!([open, draft], move |event: SubmitEvent| {
        event.prevent_default();
        open.emit(ImportSource::Text((*draft).clone()));
    });
    let onchange = callback!([open], move |event: Event| {
        ImportSource::first_file(take_files(&event)).into_iter().for_each(|source| open.emit(source));
    });
    let message = error.as_ref().map(|error| error.message(lang));
    html! {
        <section class="open-run">
            <h2>{ strings::OPEN_A_RUN.get(lang) }</h2>
            <p>{ strings::OPEN_RUN_HELP.get(lang) }</p>
            <form {onsubmit}>
                <label class="visually-hidden" for="open-run">{ strings::PASTE.get(lang) }</label>
                <input id="open-run" class="field code" type="text" value={(*draft).clone()} {oninput} autocomplete="off"
                    spellcheck="false" placeholder={strings::PASTE.get(lang)} aria-describedby="open-run-error"
                    aria-invalid={message.is_some().then_some("true")} />
                <button type="submit" class="btn">{ strings::OPEN.get(lang) }</button>
                <label class="btn">
                    { icon(Icon::File) }<span>{ strings::OPEN_FILE_CHOOSE.get(lang) }</span>
                    <input class="visually-hidden" type="file" {onchange} />
                </label>
            </form>
            <p id="open-run-error" class="error-text" role="alert">{ message }</p>
        </section>
    }
}
