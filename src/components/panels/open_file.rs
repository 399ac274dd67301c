//! Imports a run from a file, replacing the displayed one.

use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::components::icons::{Icon, icon};
use crate::lazy::{ImportFailure, ImportSource};
use crate::platform::files;
use crate::state::intent::Intent;

const TITLE: LocalizedText = LocalizedText::new("Bring a run", "导入运行");
const CHOOSE: LocalizedText = LocalizedText::new("Open a file …", "打开文件……");
const HELP: LocalizedText = LocalizedText::new(
    "A file dropped anywhere on the page opens as well.",
    "也可以把文件拖到页面任意位置。",
);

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
                    match files::read_and_validate(source).await {
                        Ok(spec) => {
                            error.set(None);
                            on_intent.emit(Intent::Open(spec));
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
            <h3 class="label" id="open-file">{ TITLE.get(lang) }</h3>
            <p class="error-text" role="alert">{ error.as_ref().map(|error| error.message(lang)) }</p>
            <ul>
                <li>
                    <label class="btn">
                        { icon(Icon::File) }<span>{ CHOOSE.get(lang) }</span>
                        <input class="visually-hidden" type="file" accept=".run,.txt,.faultscope,text/plain" {onchange}
                            aria-describedby="open-file-help" />
                    </label>
                    <span class="help" id="open-file-help">{ HELP.get(lang) }</span>
                </li>
            </ul>
        </section>
    }
}
