//! Styles that are set from code. The Content-Security-Policy forbids style elements and attributes, but not CSSOM.

use js_sys::{Array, Reflect};
use wasm_bindgen::prelude::*;
use web_sys::HtmlElement;

use crate::platform::host;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_name = CSSStyleSheet)]
    type StyleSheet;

    #[wasm_bindgen(constructor, catch, js_class = "CSSStyleSheet")]
    fn new() -> Result<StyleSheet, JsValue>;

    #[wasm_bindgen(method, js_name = replaceSync)]
    fn replace_sync(this: &StyleSheet, css: &str);
}

/// Adds a style sheet to the document, unless one of this name has been added. With `include_str!`, the CSS is
/// downloaded as part of the chunk that uses it.
pub(crate) fn adopt(name: &str, css: &str) {
    let flag = format!("data-styles-{name}");
    let Some(root) = host::root().filter(|root| !root.has_attribute(&flag)) else { return };
    if let Err(error) = root.set_attribute(&flag, "").and_then(|()| append_sheet(css)) {
        web_sys::console::warn_2(&"failed to add a style sheet:".into(), &error);
    }
}

fn append_sheet(css: &str) -> Result<(), JsValue> {
    let sheet = StyleSheet::new()?;
    sheet.replace_sync(css);
    Reflect::get(&gloo::utils::document(), &"adoptedStyleSheets".into())?
        .unchecked_into::<Array>()
        .push(&sheet);
    Ok(())
}

/// Sets lengths of an element, in CSS pixels.
pub(crate) fn set_lengths(element: &HtmlElement, lengths_px: &[(&str, f64)]) {
    for (name, length_px) in lengths_px {
        // An element's own style is never read-only.
        let _ = element.style().set_property(name, &format!("{}px", length_px.floor() as i32));
    }
}
