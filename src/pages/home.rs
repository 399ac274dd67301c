//! The app's parts of the home page: the header and the live figure.
//!
//! The rest is `static/templates/home.html`, which works before the app has loaded. `static/js/home.js` shows it below
//! this component, and chooses the figure.

use faultscope_catalogue as catalogue;
use faultscope_lesson::import::decode_fragment;
use gloo::events::EventListener;
use gloo::utils::{document, window};

use crate::components::error_card::LoadFailure;
use crate::components::header::site_header;
use crate::page_context::PageProps;
use crate::pages::lazy_figure::load_figure_chunk;
use crate::platform::route::UrlWriter;
use crate::platform::styles;
use crate::prelude::*;

/// The id of the element that receives the figure, and names it in `data-topic` and `data-block`.
const CONTAINER_ID: &str = "live-figure";
/// The event by which the script asks for that figure to be opened, or opened again.
const REQUEST_EVENT: &str = "faultscope-figure";

/// The home page.
#[component]
pub(crate) fn Home(props: &PageProps) -> Html {
    styles::adopt("home", include_str!("../../static/css/home-figure.css"));
    let renderer = use_state(|| None);
    // A figure resets its writer when it closes, which must not cancel an update of the next page.
    let url_writer = use_memo((), |()| UrlWriter::default());
    let set_renderer = renderer.setter();
    use_effect_with((), move |()| {
        let load = move || {
            let Some((_, lab)) = container_with("data-topic") else { return };
            let set_renderer = set_renderer.clone();
            set_renderer.set(None);
            // Both download at once. If the lab fails to, the figure tries again and reports the error.
            spawn_local(async move { _ = catalogue::load_lab(&lab).await });
            spawn_local(async move {
                let loaded = load_figure_chunk().await;
                // The previous figure must be gone first, in case it is the same one.
                host::next_task().await;
                set_renderer.set(Some(loaded));
            });
        };
        load();
        let listener = EventListener::new(&window(), REQUEST_EVENT, move |_| load());
        move || drop(listener)
    });
    let figure = renderer.zip(container_with("data-block")).map(|(renderer, (container, fragment))| {
        let fragment = decode_fragment(&fragment);
        let content = match renderer {
            Ok(render) => render(PageProps { fragment, url_writer, error_card: Html::default(), ..props.clone() }),
            Err(_) => html! { <p class="error-card" role="alert">{ LoadFailure::last().message().get(props.lang) }</p> },
        };
        create_portal(content, container)
    });
    html! {
        <div class="app home-page home-top">
            { site_header(props.lang, props.theme, &props.on_intent) }
            { props.error_card.clone() }
            { figure.unwrap_or_default() }
        </div>
    }
}

/// Returns the figure's container and one of its attributes, if a figure has been requested.
fn container_with(attribute: &str) -> Option<(Element, String)> {
    let container = document().get_element_by_id(CONTAINER_ID)?;
    container.get_attribute(attribute).map(|value| (container, value))
}
