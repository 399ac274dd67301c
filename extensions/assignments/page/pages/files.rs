//! Choosing, dropping, reading and downloading files, and the section that exports and imports progress.

use faultscope_assignment::{Error, MAX_FILE_BYTES};
use js_sys::{Reflect, Uint8Array};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;
use web_sys::File;

use super::widgets::{filter_map, section};
use crate::components::progress_transfer::{self, Transfer};
use crate::platform::events::{dropped_files, take_files};
use crate::platform::files::download_text;
use crate::prelude::*;

fn string_property(object: &JsValue, name: &str) -> Option<String> {
    Reflect::get(object, &name.into()).ok()?.as_string().filter(|text| !text.is_empty())
}

/// Returns a file's name, with its path if a folder was chosen. Learning platforms put the student's name there.
pub(super) fn path(file: &File) -> String {
    string_property(file, "webkitRelativePath").unwrap_or_else(|| file.name())
}

/// Reads a file, unless it is too large.
pub(super) async fn read(file: &File) -> Result<Vec<u8>, Error> {
    if file.size() > MAX_FILE_BYTES as f64 {
        return Err(Error::TooLarge);
    }
    let unreadable = |error| Error::Unreadable(string_property(&error, "name").unwrap_or_default());
    Ok(Uint8Array::new(&JsFuture::from(file.array_buffer()).await.map_err(unreadable)?).to_vec())
}

/// Downloads a file. Returns a message if the browser blocks that.
pub(super) fn download(name: &str, media_type: &str, text: &str, lang: Lang) -> Option<String> {
    download_text(name, media_type, text).err().map(|_| strings::DOWNLOAD_BLOCKED.get(lang).to_owned())
}

/// Renders a button that chooses files, or all files of a folder.
pub(super) fn picker(id: &'static str, label: &str, is_folder: bool, on_files: &Callback<Vec<File>>) -> Html {
    let onchange = on_files.reform(|event: Event| take_files(&event));
    html! {
        <label class="btn">
            { label }
            <input {id} class="visually-hidden" type="file" multiple=true webkitdirectory={is_folder} {onchange} />
        </label>
    }
}

/// Makes `content` take the files that are dropped on it, which the application would otherwise open as runs.
pub(super) fn drop_target(on_files: &Callback<Vec<File>>, content: Html) -> Html {
    let ondrop = filter_map(on_files, |event: DragEvent| {
        let files = Some(dropped_files(&event)).filter(|files| !files.is_empty())?;
        event.prevent_default();
        Some(files)
    });
    html! { <div {ondrop}>{ content }</div> }
}

/// Renders the section that exports and imports progress, with the latest result.
pub(super) fn progress_section(
    lang: Lang,
    result: Option<&Transfer>,
    on_result: &Callback<Transfer>,
) -> Html {
    section(strings::PROGRESS_TITLE.get(lang), progress_transfer::view(lang, result, on_result))
}
