//! Keyboard focus and scrolling. Focusing is best-effort: if an element cannot take the focus, it stays where
//! it was.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, KeyboardEvent, ScrollIntoViewOptions, ScrollLogicalPosition};

/// Returns the focused element.
pub(crate) fn active_element() -> Option<HtmlElement> {
    web_sys::window()?.document()?.active_element()?.dyn_into().ok()
}

/// Returns whether nothing is focused, as happens when the focused element is removed.
pub(crate) fn is_lost() -> bool {
    active_element().is_none_or(|element| element.tag_name() == "BODY")
}

/// Returns whether the focus is on or in an element that matches `selector`.
pub(crate) fn is_within(selector: &str) -> bool {
    active_element().is_some_and(|element| element.closest(selector).ok().flatten().is_some())
}

/// Focuses an element, unless that would steal the focus from the host page.
pub(crate) fn set(element: Option<HtmlElement>) {
    if !is_in_host_page() {
        let _ = element.map(|element| element.focus());
    }
}

/// Returns whether this page is in a frame and the focus is outside it.
pub(crate) fn is_in_host_page() -> bool {
    let Some(window) = web_sys::window() else { return false };
    let is_frame = window.parent().ok().flatten().is_some_and(|parent| parent != window);
    is_frame && window.document().is_some_and(|document| document.has_focus() == Ok(false))
}

/// Focuses the element with this id.
pub(crate) fn set_by_id(id: &str) {
    let found = web_sys::window()
        .and_then(|window| window.document())
        .and_then(|document| document.get_element_by_id(id));
    set(found.and_then(|found| found.dyn_into().ok()));
}

/// Focuses the first descendant that matches `selector`.
pub(crate) fn set_within(container: &Element, selector: &str) {
    let found = container.query_selector(selector).ok().flatten();
    set(found.and_then(|found| found.dyn_into().ok()));
}

/// Scrolls the last descendant that matches `selector` into view by the shortest distance, unless the reader is in
/// the host page, which would scroll too.
pub(crate) fn scroll_into_view(container: &Element, selector: &str) {
    let found = container.query_selector_all(selector).ok().filter(|_| !is_in_host_page());
    let found = found.and_then(|found| found.item(found.length().checked_sub(1)?));
    let options = ScrollIntoViewOptions::new();
    options.set_block(ScrollLogicalPosition::Nearest);
    if let Some(element) = found.and_then(|found| found.dyn_into::<Element>().ok()) {
        element.scroll_into_view_with_scroll_into_view_options(&options);
    }
}

/// Handles an arrow key, Home or End among the diagram's items, moves, the actions of a menu, or tabs. Returns the element that
/// has received the focus, if any.
pub(crate) fn move_within_group(event: &KeyboardEvent) -> Option<HtmlElement> {
    if event.default_prevented() || event.alt_key() || event.ctrl_key() || event.meta_key() {
        return None;
    }
    let key = event.key();
    let active = active_element()?;
    let group = match active
        .closest(".diagram-list ul, .legal-moves, .move-lines, .sheet.actions, .popover, [role=tablist]")
        .ok()?
    {
        Some(group) => group,
        // A menu that a click has opened does not have the focus yet.
        None if key == "ArrowDown" && !is_within("input, select, textarea") => {
            gloo::utils::document().query_selector(".popover").ok()??
        }
        None => return None,
    };
    let found = group.query_selector_all("button:not(.close), summary").ok()?;
    let items = (0..found.length()).filter_map(|index| found.item(index)?.dyn_into::<HtmlElement>().ok());
    let items: Vec<_> = items.filter(|item| item.offset_height() > 0).collect();
    let current = items.iter().position(|item| *item == active);
    let last = items.len().checked_sub(1)?;
    let next = match key.as_str() {
        "ArrowRight" | "ArrowDown" => current.filter(|index| *index < last).map_or(0, |index| index + 1),
        "ArrowLeft" | "ArrowUp" => current.and_then(|index| index.checked_sub(1)).unwrap_or(last),
        "Home" => 0,
        "End" => last,
        _ => return None,
    };
    event.prevent_default();
    set(items.get(next).cloned());
    active_element()
}
