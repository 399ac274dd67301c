//! File downloads and imports.

use faultscope_framework::run::import::ImportError;
use faultscope_framework::run::{import, lesson};
use faultscope_labs::catalogue;
use faultscope_sim::MAX_SPEC_BYTES;
use gloo::timers::callback::Timeout;
use js_sys::{Array, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, BlobPropertyBag, HtmlAnchorElement, Url};

use crate::components::error_card::LoadFailure;
use crate::lazy::{ImportFailure, ImportSource, run_loader};
use crate::state::intent::{HistoryInput, Intent};

/// The lifetime of a download's object URL. Some browsers first ask where to save the file.
const OBJECT_URL_LIFETIME_MS: u32 = 60_000;

/// Downloads `text` as a file.
///
/// # Errors
/// Returns the browser's error if it blocks the download, as in some sandboxed frames.
pub(crate) fn download_text(name: &str, media_type: &str, text: &str) -> Result<(), JsValue> {
    let options = BlobPropertyBag::new();
    options.set_type(media_type);
    let parts = Array::of1(&text.into());
    download_blob(name, &Blob::new_with_str_sequence_and_options(&parts, &options)?)
}

/// Downloads a blob as a file.
///
/// # Errors
/// Returns the browser's error if it blocks the download.
pub(crate) fn download_blob(name: &str, blob: &Blob) -> Result<(), JsValue> {
    let url = Url::create_object_url_with_blob(blob)?;
    let document = web_sys::window().and_then(|window| window.document()).ok_or(JsValue::NULL)?;
    let anchor: HtmlAnchorElement = document.create_element("a")?.dyn_into()?;
    anchor.set_href(&url);
    anchor.set_download(name);
    anchor.click();
    Timeout::new(OBJECT_URL_LIFETIME_MS, move || {
        // Failure is harmless: the URL is unusable either way.
        let _ = Url::revoke_object_url(&url);
    })
    .forget();
    Ok(())
}

/// Returns the intent that opens the run or history in a file or pasted text. A lesson file becomes a link that
/// carries it.
///
/// # Errors
/// Returns an [`ImportError`] if the input contains none of these.
pub(crate) async fn read(source: ImportSource) -> Result<Intent, ImportError> {
    let file = match source {
        ImportSource::Text(text) => return import::spec_from_text(&text).map(Intent::Open),
        ImportSource::File(file) => file,
    };
    let start = file.slice_with_i32_and_i32(0, MAX_SPEC_BYTES as i32).map_err(|_| ImportError::NotText)?;
    let buffer = JsFuture::from(start.array_buffer()).await.map_err(|_| ImportError::NotText)?;
    let bytes = Uint8Array::new(&buffer).to_vec();
    let lesson = std::str::from_utf8(&bytes).ok().filter(|text| lesson::is_lesson(text));
    if lesson.is_none() && is_history(&file.name(), &bytes) {
        return Ok(Intent::History(Some(HistoryInput::File(file))));
    }
    import::check_size(file.size() as u64)?;
    lesson.map_or_else(|| import::spec_from_bytes(&bytes), import::link_for_lesson).map(Intent::Open)
}

/// Returns whether a file looks like a history, judging by its name and first bytes.
fn is_history(name: &str, start: &[u8]) -> bool {
    let contains = |word: &str| start.windows(word.len()).any(|window| window == word.as_bytes());
    name.ends_with(".edn") || [":invoke", "\"invoke\"", "\"call_us\"", "jepsen."].into_iter().any(contains)
}

/// Reads the input like [`read`]. For a run, also loads its lab and checks that it opens.
///
/// # Errors
/// Returns [`ImportFailure`] if any of these steps fails.
pub(crate) async fn read_and_validate(source: ImportSource) -> Result<Intent, ImportFailure> {
    let text = match read(source).await.map_err(import_failure)? {
        Intent::Open(text) => text,
        intent => return Ok(intent),
    };
    catalogue::load_lab_for(&text).await.map_err(|_| ImportFailure::LoadFailed(LoadFailure::last()))?;
    validate_spec(text).map(Intent::Open).map_err(import_failure)
}

fn import_failure(error: ImportError) -> ImportFailure {
    ImportFailure::Invalid(run_loader::import_error(error))
}

/// Returns the run spec if it opens. Its lab must already be loaded.
fn validate_spec(text: String) -> Result<String, ImportError> {
    match faultscope_labs::open(&text) {
        Ok(_) => Ok(text),
        Err(error) => Err(ImportError::Run(error)),
    }
}

#[cfg(test)]
mod tests {
    use faultscope_framework::lab::i18n::Lang;
    use faultscope_labs::LABS;

    use super::*;

    fn import_text(source: &str) -> Result<String, ImportError> {
        import::spec_from_text(source).and_then(validate_spec)
    }

    #[test]
    fn imports_run_from_url_or_spec() {
        for lab in LABS {
            let text = format!("{}:{}", lab.id, lab.variants[0].info().id);
            for source in
                [text.clone(), format!(" #{text}\n"), format!("https://example.org/a/?embed#{text}")]
            {
                assert_eq!(import_text(&source), Ok(text.clone()), "{source}");
            }
        }
    }

    #[test]
    fn invalid_input_has_error_in_every_language() {
        for source in ["", "  ", "#", "https://example.org/", "nowhere:x"] {
            let Err(failure) = import_text(source).map_err(import_failure) else {
                panic!("{source:?} was opened")
            };
            for lang in Lang::ALL {
                assert!(!failure.message(lang).is_empty());
            }
        }
        assert_eq!(import_text(" # "), Err(ImportError::Empty));
    }
}
