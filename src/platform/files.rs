//! File downloads.

use gloo::timers::callback::Timeout;
use js_sys::Array;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, BlobPropertyBag, HtmlAnchorElement, Url};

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
