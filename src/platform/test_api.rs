//! Exposes functions on `window` for browser tests and debugging.

use js_sys::Reflect;
use wasm_bindgen::JsValue;

/// Adds a function to `window`.
pub(crate) fn expose(name: &str, function: JsValue) {
    let Some(window) = web_sys::window() else { return };
    if Reflect::set(&window, &name.into(), &function).is_err() {
        web_sys::console::warn_2(&"failed to expose function on window:".into(), &name.into());
    }
}

/// Removes a function from `window`.
pub(crate) fn remove(name: &str) {
    if let Some(window) = web_sys::window() {
        // Deleting a property set by `expose` cannot fail.
        let _ = Reflect::delete_property(&window, &name.into());
    }
}
