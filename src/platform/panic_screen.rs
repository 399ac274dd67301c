//! The screen shown after a panic.
//!
//! Release builds abort after the panic hook, so the hook builds the screen itself with plain DOM calls. The
//! run spec is stored separately because the session may be in the middle of a mutation.

use std::cell::{Cell, RefCell};
use std::panic::PanicHookInfo;

use faultscope_controller::view::panic_report::relative_path;
use faultscope_lab::i18n::{Lang, LocalizedText};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::*;
use web_sys::{Document, Element, HtmlElement, HtmlTextAreaElement};

use crate::strings;

thread_local! {
    /// The spec of the displayed run. Empty on the home page.
    static RUN_SPEC: RefCell<String> = const { RefCell::new(String::new()) };
    /// Whether a panic has occurred. Later panics are consequences and must not hide the first.
    static HAS_PANICKED: Cell<bool> = const { Cell::new(false) };
}

/// Joins all translations of `text`, since the chosen language is unknown after a panic.
fn in_all_languages(text: LocalizedText) -> String {
    Lang::ALL.map(|lang| text.get(lang)).join(" · ")
}

/// Stores the run spec to show after a panic.
pub(crate) fn set_run_spec(text: &str) {
    RUN_SPEC.with_borrow_mut(|run| {
        run.clear();
        run.push_str(text);
    });
}

/// Installs the panic hook, in a window or a worker.
pub(crate) fn install() {
    yew::set_custom_panic_hook(Box::new(|info| {
        let description = describe(info);
        web_sys::console::error_1(&description.as_str().into());
        if !HAS_PANICKED.replace(true)
            && let Some(document) = web_sys::window().and_then(|window| window.document())
            && show(&document, &description).is_err()
        {
            web_sys::console::error_1(&"failed to show the panic screen".into());
        }
    }));
}

fn describe(info: &PanicHookInfo<'_>) -> String {
    let payload = info.payload();
    let description = payload
        .downcast_ref::<&str>()
        .copied()
        .or_else(|| payload.downcast_ref::<String>().map(String::as_str))
        .unwrap_or("no reason given");
    match info.location() {
        Some(location) => format!("{description} ({}:{})", relative_path(location.file()), location.line()),
        None => description.to_owned(),
    }
}

fn show(document: &Document, description: &str) -> Result<(), JsValue> {
    let Some(body) = document.body() else { return Ok(()) };
    // Replace the body so that its listeners cannot re-enter the panicked program.
    let new_body: HtmlElement = document.create_element("body")?.dyn_into()?;
    new_body.set_class_name("panic-screen");
    let main = append_element(document, &new_body, "main", "")?;
    main.set_attribute("role", "alert")?;
    for lang in Lang::ALL {
        let section = append_element(document, &main, "section", "")?;
        section.set_attribute("lang", lang.tag())?;
        append_element(document, &section, "h1", strings::PANIC_TITLE.get(lang))?;
        append_element(document, &section, "p", strings::PANIC_MESSAGE.get(lang))?;
    }
    append_element(document, &main, "pre", description)?;
    append_run_spec(document, &main)?;
    body.replace_with_with_node_1(&new_body)
}

fn append_run_spec(document: &Document, main: &Element) -> Result<(), JsValue> {
    let run = RUN_SPEC.with(|run| run.try_borrow().map(|run| run.clone()).unwrap_or_default());
    let area: HtmlTextAreaElement = append_element(document, main, "textarea", "")?.dyn_into()?;
    area.set_read_only(true);
    area.set_rows(6);
    area.set_value(&run);
    area.set_attribute("aria-label", &in_all_languages(strings::PANIC_RUN_SPEC))?;
    let buttons = append_element(document, main, "p", "")?;
    for (name, label) in [("copy", strings::COPY), ("reload", strings::RELOAD)] {
        let button = append_element(document, &buttons, "button", &in_all_languages(label))?;
        button.set_attribute("type", "button")?;
        // `static/js/error-fallback.js` handles these buttons, since no Rust code may run after the panic.
        button.set_attribute("data-recovery", name)?;
    }
    let home = append_element(document, &buttons, "a", &in_all_languages(strings::PANIC_HOME))?;
    home.set_attribute("href", "?")?;
    Ok(())
}

fn append_element(document: &Document, parent: &Element, name: &str, text: &str) -> Result<Element, JsValue> {
    let element = document.create_element(name)?;
    if !text.is_empty() {
        element.set_text_content(Some(text));
    }
    parent.append_child(&element)?;
    Ok(element)
}
