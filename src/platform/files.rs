//! File downloads. In a frame, whose sandbox may block them silently, each also offers another way to get the file.

mod manual_save;

use gloo::timers::callback::Timeout;
use js_sys::Array;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, BlobPropertyBag, HtmlAnchorElement, Url};

use crate::platform::host;

/// The lifetime of a download's object URL. Some browsers first ask where to save the file.
const OBJECT_URL_LIFETIME_MS: u32 = 60_000;

/// Downloads `text` as a file.
///
/// # Errors
/// Returns the browser's error if it refuses to create the file.
pub(crate) fn download_text(name: &str, media_type: &str, text: &str) -> Result<(), JsValue> {
    let options = BlobPropertyBag::new();
    options.set_type(media_type);
    let parts = Array::of1(&text.into());
    download(name, &Blob::new_with_str_sequence_and_options(&parts, &options)?, Some(text))
}

/// Downloads a blob as a file.
///
/// # Errors
/// Returns the browser's error if it refuses to create the file.
pub(crate) fn download_blob(name: &str, blob: &Blob) -> Result<(), JsValue> {
    download(name, blob, None)
}

/// Downloads a blob, whose content is `text` if it is a text file.
fn download(name: &str, blob: &Blob, text: Option<&str>) -> Result<(), JsValue> {
    if host::root().is_some_and(|root| root.has_attribute("data-framed")) {
        manual_save::offer(name, text)?;
    }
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
