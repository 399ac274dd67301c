//! The button that chooses a history file to check.

use faultscope_controller::intent::{ErasedValue, HistoryInput};

use crate::components::icons::icon;
use crate::platform::events::take_files;
use crate::prelude::*;

/// Renders a file picker and its description. It accepts any file, since histories have many extensions.
pub(crate) fn history_picker(lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let onchange = callback!([on_intent], move |event: Event| {
        if let Some(file) = take_files(&event).into_iter().next() {
            on_intent.emit(Intent::History(Some(HistoryInput::File(ErasedValue(Rc::new(file))))));
        }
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
