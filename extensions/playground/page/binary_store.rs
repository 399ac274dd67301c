//! Bindings to `static/binary-store.js`, which keeps the user's compiled programs. It is loaded with the editor.

use js_sys::Uint8Array;
use wasm_bindgen::prelude::*;
use web_sys::File;

#[wasm_bindgen]
extern "C" {
    /// Keeps the contents of an `ArrayBuffer` for this page and, if storage is available, for later visits.
    #[wasm_bindgen(js_namespace = faultscopeHost, js_name = keepBinary)]
    pub(crate) async fn keep(digest: &str, name: &str, buffer: &JsValue);

    /// Returns a file that this page has kept.
    #[wasm_bindgen(js_namespace = faultscopeHost, js_name = keptBinary)]
    pub(crate) fn kept(digest: &str) -> Option<File>;

    #[wasm_bindgen(js_namespace = faultscopeHost, js_name = findBinary)]
    async fn find_binary(digest: &str) -> JsValue;

    #[wasm_bindgen(js_namespace = faultscopeHost, catch, js_name = readBinary)]
    async fn read_binary(digest: &str) -> Result<JsValue, JsValue>;
}

/// Returns a file that this page or an earlier visit has kept.
pub(crate) async fn find(digest: &str) -> Option<File> {
    Some(find_binary(digest).await).filter(JsValue::is_object).map(JsCast::unchecked_into)
}

/// Returns the contents of a file that the page has kept. This also works in a worker.
pub(crate) async fn read(digest: String) -> Option<Vec<u8>> {
    let buffer = read_binary(&digest).await.ok().filter(JsValue::is_object)?;
    Some(Uint8Array::new(&buffer).to_vec())
}
