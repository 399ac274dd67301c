//! Controls that switch between the lab page's views.

use faultscope_controller::view_mode::ViewMode;

use crate::components::icons::icon;
use crate::prelude::*;

/// Renders the handle of the *Inspect* drawer. `closed` is the mode to which closing the drawer returns.
pub(crate) fn inspect_handle(
    is_open: bool,
    closed: ViewMode,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let target = if is_open { closed } else { ViewMode::Inspect };
    let onclick = on_intent.reform(move |_: MouseEvent| Intent::SetViewMode(target));
    html! {
        <button type="button" class="inspect-handle" aria-expanded={is_open.to_string()} {onclick}>
            { icon(Icon::ChevronDown) }<span>{ strings::INSPECT.get(lang) }</span>
        </button>
    }
}

/// Renders the button that returns from the projector view, which has no header, to the `previous` mode.
pub(crate) fn exit_button(previous: ViewMode, lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let onclick = on_intent.reform(move |_: MouseEvent| Intent::SetViewMode(previous));
    html! { <button type="button" class="exit-presentation" {onclick}>{ strings::EXIT_PRESENTATION.get(lang) }</button> }
}
