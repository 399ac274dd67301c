//! Imports a run from a file, replacing the displayed one.

use crate::components::icons::icon;
use crate::components::import::{ImportFailure, ImportSource, read_and_validate};
use crate::extensions;
use crate::hooks::Slot;
use crate::platform::events::take_files;
use crate::prelude::*;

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
    let onchange =
        callback!([error = error.setter(), on_intent = props.on_intent.clone()], move |event: Event| {
            let error = error.clone();
            let on_intent = on_intent.clone();
            if let Some(source) = ImportSource::first_file(take_files(&event)) {
                spawn_local(async move {
                    match read_and_validate(source).await {
                        Ok(intent) => {
                            error.set(None);
                            on_intent.emit(intent);
                        }
                        Err(reason) => error.set(Some(reason)),
                    }
                });
            }
        });
    html! {
        <section class="downloads open-file" aria-labelledby="open-file">
            <h3 class="label" id="open-file">{ strings::OPEN_FILE_TITLE.get(lang) }</h3>
            <p class="error-text" role="alert">{ error.as_ref().map(|error| error.message(lang)) }</p>
            <ul>
                <li>
                    <label class="btn">
                        { icon(Icon::File) }<span>{ strings::OPEN_FILE_CHOOSE.get(lang) }</span>
                        <input class="visually-hidden" type="file" {onchange}
                            aria-describedby="open-file-help" />
                    </label>
                    <span class="help" id="open-file-help">{ strings::OPEN_FILE_HELP.get(lang) }</span>
                </li>
                { for extensions::fill(Slot::OpenFile(&props.on_intent), lang) }
            </ul>
        </section>
    }
}
