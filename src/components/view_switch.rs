//! Controls that switch between the lab page's views.

use faultscope_controller::view_mode::ViewMode;

use crate::prelude::*;

const VIEWS: [(Option<ViewMode>, &str, LocalizedText); 4] = [
    (Some(ViewMode::Learn), "learn", strings::VIEW_LEARN),
    (None, "practice", strings::VIEW_PRACTICE),
    (Some(ViewMode::Play), "play", strings::VIEW_PLAY),
    (Some(ViewMode::Inspect), "inspect", strings::VIEW_INSPECT),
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

/// Renders an exit button for when the view switch is not visible. In presentation mode it returns to
/// `previous`. In *Learn* it opens *Inspect*, for phones, which keep the switch in a menu.
pub(crate) fn exit_button(
    current: ViewMode,
    previous: ViewMode,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let (title, target) = match current {
        ViewMode::Learn => (strings::SHOW_ALL_PANELS, ViewMode::Inspect),
        ViewMode::Presentation => (strings::EXIT_PRESENTATION, previous),
        ViewMode::Play | ViewMode::Inspect => return html! {},
    };
    let onclick = on_intent.reform(move |_: MouseEvent| Intent::SetViewMode(target));
    html! { <button type="button" class="show-all" {onclick}>{ title.get(lang) }</button> }
}
