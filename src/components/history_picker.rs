//! The button that chooses a history file to check.

use std::rc::Rc;

use faultscope_controller::intent::{ErasedValue, HistoryInput, Intent};
use faultscope_controller::view::icon::Icon;
use faultscope_framework::lab::i18n::Lang;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::components::icons::icon;
use crate::strings;

/// Renders a file picker and its description. It accepts any file, since histories have many extensions.
pub(crate) fn history_picker(lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let on_intent = on_intent.clone();
    let onchange = Callback::from(move |event: Event| {
        let Some(input) = event.target_dyn_into::<HtmlInputElement>() else { return };
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            on_intent.emit(Intent::History(Some(HistoryInput::File(ErasedValue(Rc::new(file))))));
        }
        // Reset the input so that choosing the same file again fires another event.
        input.set_value("");
    });
    html! {
        <>
            <label class="btn">
                { icon(Icon::File) }<span>{ strings::CHECK_HISTORY.get(lang) }</span>
                <input id="history-file" class="visually-hidden" type="file" {onchange} aria-describedby="history-help" />
            </label>
            <span class="help" id="history-help">{ strings::CHECK_HISTORY_HELP.get(lang) }</span>
        </>
    }
}
