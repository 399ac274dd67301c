//! Controls that switch between the lab page's views.

use faultscope_controller::view_mode::ViewMode;

use crate::components::icons::icon;
use crate::prelude::*;

const VIEWS: [(Option<ViewMode>, &str, LocalizedText); 3] = [
    (Some(ViewMode::Learn), "learn", strings::VIEW_LEARN),
    (None, "practice", strings::VIEW_PRACTICE),
    (Some(ViewMode::Play), "play", strings::VIEW_PLAY),
];

/// Renders a button for each view. `None` stands for *Practice*, which is not a mode of the lab page.
pub(crate) fn view_switch(
    current: Option<ViewMode>,
    has_practice: bool,
    lang: Lang,
    on_select: &Callback<Option<ViewMode>>,
) -> Html {
    let views = VIEWS.iter().filter(|(view, ..)| has_practice || view.is_some());
    let button = |&(view, id, title): &(Option<ViewMode>, &'static str, LocalizedText)| {
        let onclick = on_select.reform(move |_: MouseEvent| view);
        html! { <button type="button" data-view={id} aria-pressed={(view == current).to_string()} {onclick}>{ title.get(lang) }</button> }
    };
    html! { <div class="view-switch" role="group" aria-label={strings::VIEW_SWITCH.get(lang)}>{ for views.map(button) }</div> }
}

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
