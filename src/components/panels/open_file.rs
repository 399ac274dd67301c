//! Imports a run from a file, replacing the displayed one, or checks a history.

use faultscope_controller::intent::Intent;
use faultscope_controller::view::icon::Icon;
use faultscope_framework::lab::i18n::Lang;
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::components::history_picker::history_picker;
use crate::components::icons::icon;
use crate::lazy::{ImportFailure, ImportSource, run_loader};
use crate::strings;

/// Properties of [`OpenFile`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct OpenFileProps {
    pub lang: Lang,
    /// Receives the user's intents.
    pub on_intent: Callback<Intent>,
}

/// A file picker with an inline error message.
#[component]
pub(super) fn OpenFile(props: &OpenFileProps) -> Html {
    let error = use_state(|| None::<ImportFailure>);
    let lang = props.lang;
    let onchange = {
        let (error, on_intent) = (error.setter(), props.on_intent.clone());
        Callback::from(move |event: Event| {
            let Some(input) = event.target_dyn_into::<HtmlInputElement>() else { return };
            let (error, on_intent) = (error.clone(), on_intent.clone());
            if let Some(source) = ImportSource::first_file(input.files()) {
                spawn_local(async move {
                    match run_loader::read_and_validate(source).await {
                        Ok(intent) => {
                            error.set(None);
                            on_intent.emit(intent);
                        }
                        Err(reason) => error.set(Some(reason)),
                    }
                });
            }
            // Reset the input so that choosing the same file again fires another event.
            input.set_value("");
        })
    };
    html! {
        <section class="downloads open-file" aria-labelledby="open-file">
            <h3 class="label" id="open-file">{ strings::OPEN_FILE_TITLE.get(lang) }</h3>
            <p class="error-text" role="alert">{ error.as_ref().map(|error| error.message(lang)) }</p>
            <ul>
                <li>
                    <label class="btn">
                        { icon(Icon::File) }<span>{ strings::OPEN_FILE_CHOOSE.get(lang) }</span>
                        <input class="visually-hidden" type="file" accept=".run,.lesson,.story,.txt,.faultscope,.wasm,text/plain" {onchange}
                            aria-describedby="open-file-help" />
                    </label>
                    <span class="help" id="open-file-help">{ strings::OPEN_FILE_HELP.get(lang) }</span>
                </li>
                <li>{ history_picker(lang, &props.on_intent) }</li>
            </ul>
        </section>
    }
}
