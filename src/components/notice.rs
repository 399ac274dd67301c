//! The notice bar at the top of the page, with buttons that suggest a next step.

use faultscope_controller::notice::{Notice, NoticeAction};

use crate::prelude::*;

/// Renders actions as buttons.
pub(crate) fn action_buttons(
    actions: &[NoticeAction],
    class: &'static str,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let button = |(title, intent): &NoticeAction| {
        let intent = intent.clone();
        let onclick = on_intent.reform(move |_: MouseEvent| intent.clone());
        html! { <button type="button" {class} {onclick}>{ title.get(lang) }</button> }
    };
    html! { <>{ for actions.iter().map(button) }</> }
}

/// Renders a notice and its buttons.
pub(crate) fn render(
    notice: &Notice,
    lang: Lang,
    on_intent: &Callback<Intent>,
    dismiss: Callback<MouseEvent>,
) -> Html {
    html! {
        // The page's live region announces the text. Screen readers often miss a live region that is
        // inserted together with its content.
        <div class="notice">
            <span>{ notice.message() }</span>
            { action_buttons(notice.actions(), "inline-btn", lang, on_intent) }
            <button type="button" onclick={dismiss}>{ strings::CLOSE.get(lang) }</button>
        </div>
    }
}
