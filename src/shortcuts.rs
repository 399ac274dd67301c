//! Turns key events into the lab page's shortcuts.

use faultscope_controller::shortcuts::{Modifiers, Shortcut, lookup};
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};

/// Returns the shortcut for a key event, unless the event's target handles that key itself.
pub(crate) fn from_event(event: &KeyboardEvent) -> Option<Shortcut> {
    let modifiers = Modifiers {
        command: event.ctrl_key() || event.meta_key(),
        alt: event.alt_key(),
        shift: event.shift_key(),
    };
    let shortcut = lookup(&event.key(), modifiers)?;
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let is_consumed =
        event.default_prevented() || target.is_some_and(|target| consumes_key(&target, shortcut));
    (!is_consumed).then_some(shortcut)
}

/// Returns whether an element consumes a key: text fields take all but Escape, buttons take Space, and
/// sliders and lists take navigation keys.
fn consumes_key(element: &Element, shortcut: Shortcut) -> bool {
    let is_inside = |selector: &str| element.closest(selector).ok().flatten().is_some();
    match shortcut {
        // The home page scrolls by keyboard, so its figure takes keys only while it has the focus.
        Shortcut::LessonBack | Shortcut::LessonNext if is_inside(".home") => true,
        _ if is_inside("body:has(> .home)") && !is_inside(".figure") => true,
        Shortcut::Escape => false,
        _ if is_inside(TEXT_FIELDS) => true,
        Shortcut::TogglePlay => {
            is_inside("button, a[href], summary, input, [role=button], [role=option], [role=tab]")
        }
        Shortcut::StepBack | Shortcut::StepForward | Shortcut::Start | Shortcut::End => {
            is_inside("input, [role=slider], [role=tablist], [role=listbox], [role=radiogroup]")
        }
        _ => false,
    }
}

/// A selector for elements that consume typed characters.
const TEXT_FIELDS: &str = "textarea, select, [contenteditable]:not([contenteditable=false]), \
    input:not([type=range]):not([type=checkbox]):not([type=radio]):not([type=button])";
