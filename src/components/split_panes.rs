//! Resizable and collapsible panes. Splitters respond to pointers and arrow keys, and the layout is persisted
//! on the device.
//!
//! Sizes are CSS custom properties on the root element, so resizing re-renders nothing.

use faultscope_controller::panes::{PANES, Pane, PaneLayout};
use web_sys::{HtmlElement, PointerEvent};

use crate::platform::storage;
use crate::prelude::*;

const STORAGE_KEY: &str = "faultscope.panes";
/// The distance that one arrow key press moves a splitter.
const STEP_PX: i32 = 16;

/// A splitter drag in progress.
#[derive(Clone, Copy)]
struct SplitterDrag {
    pane: Pane,
    start_px: i32,
    size_px: i32,
}

thread_local! {
    static LAYOUT: RefCell<PaneLayout> = RefCell::new(storage::get_item(STORAGE_KEY).map_or_else(PaneLayout::default, |text| PaneLayout::parse(&text)));
    static DRAG: RefCell<Option<SplitterDrag>> = const { RefCell::new(None) };
}

pub(crate) fn is_collapsed(pane: Pane) -> bool {
    LAYOUT.with_borrow(|layout| layout.collapsed.contains(&pane))
}

/// Collapses or expands a sidebar pane and persists the change.
pub(crate) fn toggle(pane: Pane) {
    LAYOUT.with_borrow_mut(|layout| match layout.collapsed.iter().position(|other| *other == pane) {
        Some(index) => {
            layout.collapsed.remove(index);
        }
        None => layout.collapsed.push(pane),
    });
    persist();
}

fn persist() {
    storage::set_item(STORAGE_KEY, LAYOUT.with_borrow(PaneLayout::serialize));
}

/// Returns the CSS classes of a sidebar pane.
pub(crate) fn class(pane: Pane) -> Classes {
    classes!("section", pane.class(), is_collapsed(pane).then_some("collapsed"))
}

/// Renders a sidebar pane's heading as a button that toggles it.
pub(crate) fn heading(pane: Pane, title: &str, on_intent: &Callback<Intent>) -> Html {
    let onclick = on_intent.reform(move |_: MouseEvent| Intent::TogglePane(pane));
    let is_open = !is_collapsed(pane);
    html! {
        <h2 class="label"><button type="button" class="collapse-btn" aria-expanded={is_open.to_string()} {onclick}>{ title.to_owned() }</button></h2>
    }
}

/// Renders a small chevron pointing forwards or backwards.
pub(crate) fn arrow(is_forward: bool) -> Html {
    let path = if is_forward { "M6 3.5 10.5 8 6 12.5" } else { "M10 3.5 5.5 8l4.5 4.5" };
    html! { <svg class="icon" viewBox="0 0 16 16" aria-hidden="true" focusable="false"><path d={path} /></svg> }
}

/// Renders a pane's splitter. [`update_aria`] sets its ARIA values outside Yew.
pub(crate) fn splitter(pane: Pane, lang: Lang) -> Html {
    let orientation = if pane.is_width() { "vertical" } else { "horizontal" };
    html! {
        <div class={classes!("splitter", orientation)} data-pane={pane.class()} role="separator" tabindex="0" aria-orientation={orientation}
            aria-label={splitter_label(pane).get(lang)} title={strings::SPLIT_HELP.get(lang)} aria-valuemin="0" aria-valuemax="100"
            aria-valuenow="50" onfocus={Callback::from(|_: FocusEvent| update_aria())}
            onpointerdown={Callback::from(move |event: PointerEvent| on_drag_start(pane, &event))}
            onpointermove={Callback::from(move |event: PointerEvent| on_drag(pane, &event))}
            onpointerup={Callback::from(move |_: PointerEvent| on_drag_end())}
            onlostpointercapture={Callback::from(move |_: PointerEvent| on_drag_end())}
            ondblclick={Callback::from(move |_: MouseEvent| reset_size(pane))}
            onkeydown={Callback::from(move |event: KeyboardEvent| on_key(pane, &event))} />
    }
}

fn pointer_position(pane: Pane, event: &PointerEvent) -> i32 {
    if pane.is_width() { event.client_x() } else { event.client_y() }
}

fn on_drag_start(pane: Pane, event: &PointerEvent) {
    let (Some(splitter), Some(size_px)) = (splitter_of(pane), measure_px(pane)) else { return };
    // Capturing fails only if the pointer is already gone.
    let _ = splitter.set_pointer_capture(event.pointer_id());
    DRAG.set(Some(SplitterDrag { pane, start_px: pointer_position(pane, event), size_px }));
}

fn on_drag(pane: Pane, event: &PointerEvent) {
    let Some(drag) = DRAG.with_borrow(|drag| *drag).filter(|drag| drag.pane == pane) else { return };
    let delta = pointer_position(pane, event) - drag.start_px;
    resize(pane, drag.size_px + if pane.grows_forward() { delta } else { -delta });
}

fn on_drag_end() {
    if DRAG.take().is_some() {
        persist();
    }
}

/// Handles splitter keys: arrows move it, Home and End go to its limits, and Enter resets it.
fn on_key(pane: Pane, event: &KeyboardEvent) {
    if event.ctrl_key() || event.alt_key() || event.meta_key() {
        return;
    }
    let (Some(size_px), (width, height)) = (measure_px(pane), screen_px()) else { return };
    let (min, max) = pane.bounds(width, height);
    let forward = if pane.grows_forward() { STEP_PX } else { -STEP_PX };
    match (event.key().as_str(), pane.is_width()) {
        ("ArrowRight", true) | ("ArrowDown", false) => resize(pane, size_px + forward),
        ("ArrowLeft", true) | ("ArrowUp", false) => resize(pane, size_px - forward),
        ("Home", _) => resize(pane, min),
        ("End", _) => resize(pane, max),
        ("Enter", _) => return reset_size(pane),
        _ => return,
    }
    // This also keeps the page's shortcuts from handling the key.
    event.prevent_default();
    persist();
}

fn reset_size(pane: Pane) {
    LAYOUT.with_borrow_mut(|layout| layout.set_size(pane, None));
    apply_size(pane, None);
    persist();
    update_aria();
}

fn screen_px() -> (i32, i32) {
    let root = web_sys::window().and_then(|window| window.document()?.document_element());
    root.map_or((0, 0), |root| (root.client_width(), root.client_height()))
}

fn resize(pane: Pane, size_px: i32) {
    let (width, height) = screen_px();
    let (min, max) = pane.bounds(width, height);
    let size_px = size_px.clamp(min, max);
    LAYOUT.with_borrow_mut(|layout| layout.set_size(pane, Some(size_px)));
    apply_size(pane, Some(size_px));
    update_aria();
}

/// Sets or clears the CSS custom property for a pane's size.
fn apply_size(pane: Pane, size_px: Option<i32>) {
    let root = web_sys::window().and_then(|window| window.document()?.document_element());
    let Some(root) = root.and_then(|root| root.dyn_into::<HtmlElement>().ok()) else { return };
    let name = format!("--pane-{}", pane.class());
    let result = match size_px {
        Some(size_px) => root.style().set_property(&name, &format!("{size_px}px")),
        None => root.style().remove_property(&name).map(|_| ()),
    };
    if result.is_err() {
        web_sys::console::warn_1(&"failed to set a CSS property on the root element".into());
    }
}

/// Applies all stored sizes.
pub(crate) fn apply_stored_sizes() {
    let sizes_px = LAYOUT.with_borrow(|layout| layout.sizes_px.clone());
    for (pane, size_px) in sizes_px {
        apply_size(pane, Some(size_px));
    }
}

/// Updates the current, minimum and maximum ARIA values of every splitter.
pub(crate) fn update_aria() {
    let (width, height) = screen_px();
    for pane in PANES {
        let (Some(splitter), Some(size_px)) = (splitter_of(pane), measure_px(pane)) else { continue };
        let (min, max) = pane.bounds(width, height);
        let attributes = [
            ("aria-valuemin", min.min(size_px)),
            ("aria-valuemax", max.max(size_px)),
            ("aria-valuenow", size_px),
        ];
        for (name, value) in attributes {
            if splitter.set_attribute(name, &value.to_string()).is_err() {
                web_sys::console::warn_1(&"failed to set a splitter attribute".into());
            }
        }
    }
}

fn measure_px(pane: Pane) -> Option<i32> {
    let element = element_of(pane)?;
    Some(if pane.is_width() { element.offset_width() } else { element.offset_height() })
}

fn element_of(pane: Pane) -> Option<HtmlElement> {
    let document = web_sys::window()?.document()?;
    document.query_selector(&format!(".layout .{}", pane.class())).ok()??.dyn_into().ok()
}

fn splitter_of(pane: Pane) -> Option<Element> {
    let document = web_sys::window()?.document()?;
    document.query_selector(&format!(".splitter[data-pane={}]", pane.class())).ok()?
}

const fn splitter_label(pane: Pane) -> LocalizedText {
    match pane {
        Pane::Lesson => strings::LESSON_WIDTH,
        Pane::Sidebar => strings::SIDE_WIDTH,
        Pane::Timeline => strings::TIME_HEIGHT,
        Pane::LogTable => strings::LOGS_HEIGHT,
        Pane::Inspector => strings::INSPECTOR_HEIGHT,
        Pane::Verdicts => strings::VERDICTS_HEIGHT,
        Pane::Rules => strings::RULES_HEIGHT,
        Pane::Statistics => strings::STATISTICS_HEIGHT,
        Pane::EventLog => strings::LOG_HEIGHT,
    }
}
