//! What the history checker adds to the page: its dialog, and the buttons that open it.

mod dialog;
mod source;

use faultscope_catalogue::ChunkLoadError;
use faultscope_controller::intent::{DialogRequest, ErasedValue};
use wasm_split_helpers::wasm_split;
use web_sys::File;

use self::dialog::HistoryDialog;
pub(super) use self::source::HistorySource;
use crate::components::icons::icon;
use crate::hooks::{DialogRenderer, LazyDialog, Slot};
use crate::platform::events::take_files;
use crate::platform::lazy_code::LazyCode;
use crate::prelude::*;

pub(super) const EXAMPLE_COMMAND: &str = "faultscope history history.edn";

/// The dialog. Its input is a [`HistorySource`].
pub(super) static DIALOG: LazyDialog =
    LazyDialog { id: "history", code: LazyCode::new(|| Box::pin(load_history_chunk())) };

#[wasm_split(history, fallible)]
fn load_history_chunk() -> Result<DialogRenderer, ChunkLoadError> {
    Ok(|props| html! { <HistoryDialog ..props /> })
}

/// Returns the intent that opens the dialog.
pub(super) fn open_dialog(input: ErasedValue) -> Intent {
    Intent::Dialog(Some(DialogRequest { id: DIALOG.id, input }))
}

pub(super) fn import_file(file: &File, start: &[u8]) -> Option<Intent> {
    // A lesson may quote a history.
    let is_lesson = std::str::from_utf8(start).is_ok_and(faultscope_lesson::is_lesson);
    if is_lesson || !faultscope_history::is_history(&file.name(), start) {
        return None;
    }
    Some(open_dialog(HistorySource::File(file.clone()).into()))
}

pub(super) fn fill_slot(slot: Slot<'_>, lang: Lang) -> Option<Html> {
    Some(match slot {
        Slot::ProgrammersPage(on_intent) => html! {
            <section>
                <h2>{ strings::OWN_HISTORY.get(lang) }</h2>
                { file_picker(lang, on_intent) }
            </section>
        },
        Slot::OpenFile(on_intent) => html! { <li>{ file_picker(lang, on_intent) }</li> },
        Slot::Verdict(run, property, on_intent) => {
            let intent = open_dialog(HistorySource::Run(run.clone(), property).into());
            let onclick = on_intent.reform(move |_: MouseEvent| intent.clone());
            html! {
                <div class="why show-history">
                    <button type="button" class="context-action" {onclick}>{ strings::SHOW_HISTORY.get(lang) }</button>
                </div>
            }
        }
        _ => return None,
    })
}

/// Renders a file picker and its description. It accepts any file, since histories have many extensions.
fn file_picker(lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let onchange = callback!([on_intent], move |event: Event| {
        if let Some(file) = take_files(&event).into_iter().next() {
            on_intent.emit(open_dialog(HistorySource::File(file).into()));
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
