//! The Faultscope web application. It displays runs and forwards user input, and contains no protocol or
//! simulation logic.
//!
//! The same binary runs in a web worker, where it only handles requests; see [`worker`].

mod app;
mod components;
mod lazy;
mod page_context;
mod pages;
mod platform;
mod prelude;
mod shortcuts;
mod site_content;
mod state;
mod strings;
mod worker;

use wasm_bindgen_futures::spawn_local;

use crate::platform::{host, panic_screen};

fn main() {
    panic_screen::install();
    if let Some(document) = web_sys::window().and_then(|window| window.document()) {
        worker::expose_api();
        // The first render replaces the static shell in `index.html`.
        let root = document.get_element_by_id("app").or_else(|| document.body().map(Into::into));
        if let Some(root) = root {
            // The first render blocks the main thread for a while on a phone, so let the shell paint first.
            spawn_local(async move {
                host::wait_for_shell().await;
                let props = app::AppProps { initial_run: app::load_initial_run().await };
                yew::Renderer::<app::App>::with_root_and_props(root, props).render();
                host::notify_started();
            });
        }
    }
}
