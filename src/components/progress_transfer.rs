//! The buttons that export all stored work to a file, and import such a file.

use faultscope_store::{FileError, ProgressFile};
use js_sys::Uint8Array;
use wasm_bindgen_futures::JsFuture;
use web_sys::File;

use crate::extensions;
use crate::platform::events::take_files;
use crate::prelude::*;
use crate::state::{kinds, work};

/// The message about the latest export or import.
pub(crate) type Transfer = Result<String, String>;

/// Imports files, and reports what became of them. A file that is refused does not stop the others.
pub(crate) fn importer(lang: Lang, on_result: &Callback<Transfer>) -> Callback<Vec<File>> {
    callback!([on_result], move |files: Vec<File>| {
        let on_result = on_result.clone();
        spawn_local(async move {
            let mut messages = Vec::new();
            let mut has_failed = false;
            for file in files {
                let result = import(&file, lang).await;
                has_failed |= result.is_err();
                let message = result.unwrap_or_else(|reason| reason);
                messages.push(format!("{}: {message}", file.name()));
            }
            let message = messages.join(" ");
            on_result.emit(if has_failed { Err(message) } else { Ok(message) });
        });
    })
}

async fn import(file: &File, lang: Lang) -> Transfer {
    if file.size() > ProgressFile::MAX_BYTES as f64 {
        return Err(fill!(strings::PROGRESS_TOO_LARGE, lang, max = ProgressFile::MAX_BYTES / 1_000_000));
    }
    let buffer = JsFuture::from(file.array_buffer()).await;
    let bytes = Uint8Array::new(&buffer.map_err(|_| strings::PROGRESS_UNREADABLE.get(lang))?).to_vec();
    let message = |error| match error {
        FileError::OtherFormat => strings::PROGRESS_OTHER_FORMAT.get(lang).to_owned(),
        FileError::Damaged => strings::PROGRESS_DAMAGED.get(lang).to_owned(),
    };
    let (progress, summary) = match ProgressFile::parse(&bytes) {
        Err(error @ FileError::OtherFormat) => {
            let work = extensions::WORK_READERS.iter().find_map(|read| read(&bytes, lang));
            work.unwrap_or_else(|| Err(message(error)))?
        }
        parsed => (parsed.map_err(message)?, strings::PROGRESS_IMPORTED.get(lang).to_owned()),
    };
    work::import(&progress, &[kinds::ALL, extensions::WORK_KINDS].concat()).map_err(message)?;
    Ok(summary)
}

/// Renders the buttons, with the latest result.
pub(crate) fn view(lang: Lang, result: Option<&Transfer>, on_result: &Callback<Transfer>) -> Html {
    let onclick = on_result.reform(move |_: MouseEvent| match work::export() {
        true => Ok(String::new()),
        false => Err(strings::DOWNLOAD_BLOCKED.get(lang).to_owned()),
    });
    let onchange = importer(lang, on_result).reform(|event: Event| take_files(&event));
    html! {
        <>
            <p>{ strings::PROGRESS_HELP.get(lang) }</p>
            <div class="button-row">
                <button type="button" class="btn export-progress" {onclick}>{ strings::PROGRESS_EXPORT.get(lang) }</button>
                <label class="btn">
                    { strings::PROGRESS_IMPORT.get(lang) }
                    <input id="import-progress" class="visually-hidden" type="file" multiple=true {onchange} />
                </label>
            </div>
            <p class="transfer-status" role="status">{ result.and_then(|result| result.clone().ok()) }</p>
            if let Some(Err(message)) = result { <p class="bad" role="alert">{ message }</p> }
        </>
    }
}
