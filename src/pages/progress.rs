//! The page `#progress`, on which anyone moves their stored work to another device.

use crate::components::header::site_header;
use crate::components::progress_transfer;
use crate::page_context::PageProps;
use crate::platform::events::dropped_files;
use crate::platform::styles;
use crate::prelude::*;

/// The page. A file may be dropped anywhere on it.
#[component]
pub(crate) fn ProgressPage(props: &PageProps) -> Html {
    styles::adopt("progress", include_str!("../../static/css/progress.css"));
    let lang = props.lang;
    let title = strings::PROGRESS_TITLE.get(lang);
    use_effect_with(title, |title| gloo::utils::document().set_title(&format!("{title} – Faultscope")));
    let result = use_state(|| None);
    let on_result = callback!([set_result = result.setter()], move |it| set_result.set(Some(it)));
    let ondrop = progress_transfer::importer(lang, &on_result).reform(|event: DragEvent| {
        event.prevent_default();
        dropped_files(&event)
    });
    html! {
        <div class="app home-page" {ondrop}>
            { site_header(lang, props.theme, &props.on_intent) }
            { props.error_card.clone() }
            <main class="progress-page">
                <h1>{ title }</h1>
                { progress_transfer::view(lang, result.as_ref(), &on_result) }
            </main>
        </div>
    }
}
