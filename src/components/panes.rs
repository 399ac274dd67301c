//! The sidebar's collapsible panes, whose state is persisted on the device.

use faultscope_controller::panes::{CollapsedPanes, Pane};
use faultscope_store::Preference;

use crate::platform::storage;
use crate::prelude::*;

thread_local! {
    static COLLAPSED: RefCell<CollapsedPanes> =
        RefCell::new(storage::preference(Preference::Panes).as_deref().map(CollapsedPanes::parse).unwrap_or_default());
}

pub(crate) fn is_collapsed(pane: Pane) -> bool {
    COLLAPSED.with_borrow(|collapsed| collapsed.contains(pane))
}

/// Collapses or expands a sidebar pane and persists the change.
pub(crate) fn toggle(pane: Pane) {
    COLLAPSED.with_borrow_mut(|collapsed| collapsed.toggle(pane));
    storage::set_preference(Preference::Panes, &COLLAPSED.with_borrow(CollapsedPanes::serialize));
}

/// Returns the CSS classes of a sidebar pane.
pub(crate) fn class(pane: Pane) -> Classes {
    classes!("section", pane.name(), is_collapsed(pane).then_some("collapsed"))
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
