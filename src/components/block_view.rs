//! The frame of a block that plays no run: a setup or an experiment's chart.

use faultscope_controller::url;
use serde_json::json;

use crate::components::icons::icon;
use crate::platform::{embed, styles};
use crate::prelude::*;

/// Returns the state that tells the embedding page that the block is ready, and what the reader has made of it.
fn state_json(saved_state: Option<&str>) -> String {
    let state = json!({
        "run": null, "saved": saved_state, "step": 0, "timeUs": 0, "paused": true, "ended": false, "speed": null,
        "verdicts": [], "lesson": null,
    });
    state.to_string()
}

/// Properties of [`BlockView`].
#[derive(PartialEq, Properties)]
pub(crate) struct BlockViewProps {
    pub class: Classes,
    pub label: &'static str,
    /// The fragment that *Open in the lab* opens, without its `#`.
    pub link: String,
    /// Whether that has the reader's changes, and so is the block's saved state.
    #[prop_or_default]
    pub is_changed: bool,
    pub lang: Lang,
    pub children: Html,
}

/// Shows its children and the link to the lab. `static/js/embed-frame.js` gives the embed their height.
#[component]
pub(crate) fn BlockView(
    BlockViewProps { class, label, link, is_changed, lang, children }: &BlockViewProps,
) -> Html {
    styles::adopt("block", include_str!("../../static/css/block.css"));
    use_effect_with(*lang, |&lang| {
        let refuse = move |_| host::finish_command(strings::BLOCK_HAS_NO_COMMANDS.get(lang));
        let commands = embed::listen_for_commands(refuse.into());
        move || drop(commands)
    });
    use_effect_with((*lang, is_changed.then(|| link.clone())), |(_, saved_state)| {
        if host::is_embedded() {
            host::report_state(&state_json(saved_state.as_deref()));
        }
    });
    let href = route::base_url() + &url::fragment(link);
    let title = strings::OPEN_IN_LAB.get(*lang);
    html! {
        <main class={classes!("block-view", class.clone())} aria-label={*label}>
            { children.clone() }
            <a class="full-page-link" {href} target="_blank" rel="noopener" {title} aria-label={title}>{ icon(Icon::Open) }</a>
        </main>
    }
}

/// Renders a block's mistake.
pub(crate) fn mistake_card(message: &str, lang: Lang) -> Html {
    html! { <div class="error-card" role="alert"><b>{ strings::CANNOT_SHOW_BLOCK.get(lang) }</b><p>{ message }</p></div> }
}
