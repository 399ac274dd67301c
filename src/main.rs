//! The Faultscope web application. It displays runs and forwards user input, and contains no protocol or
//! simulation logic.
//!
//! The same binary runs in a web worker, where it only handles requests; see `worker`.

// Some of the core exists for the extensions, of which this one needs all others.
#![cfg_attr(not(feature = "assignments"), allow(dead_code))]

#[cfg(target_family = "wasm")]
mod app;
#[cfg(target_family = "wasm")]
mod components;
#[cfg(target_family = "wasm")]
mod extensions;
#[cfg(target_family = "wasm")]
mod hooks;
#[cfg(target_family = "wasm")]
mod lazy;
#[cfg(target_family = "wasm")]
mod page_context;
#[cfg(target_family = "wasm")]
mod pages;
#[cfg(target_family = "wasm")]
mod platform;
#[cfg(target_family = "wasm")]
mod prelude;
#[cfg(target_family = "wasm")]
mod shortcuts;
#[cfg(target_family = "wasm")]
mod site_content;
#[cfg(target_family = "wasm")]
mod state;
#[cfg(target_family = "wasm")]
mod strings;
#[cfg(target_family = "wasm")]
mod worker;

#[cfg(target_family = "wasm")]
fn main() {
    use crate::platform::{host, panic_screen};

    panic_screen::install();
    if let Some(document) = web_sys::window().and_then(|window| window.document()) {
        worker::expose_api();
        // The first render replaces the static shell in `index.html`.
        let root = document.get_element_by_id("app").or_else(|| document.body().map(Into::into));
        if let Some(root) = root {
            // The first render blocks the main thread for a while on a phone, so let the shell paint first.
            wasm_bindgen_futures::spawn_local(async move {
                host::wait_for_shell().await;
                let props = app::AppProps { initial_run: app::load_initial_run().await };
                yew::Renderer::<app::App>::with_root_and_props(root, props).render();
                host::notify_started();
            });
        }
    }
}

#[cfg(not(target_family = "wasm"))]
fn main() -> std::process::ExitCode {
    eprintln!(
        "error: this is the web page, which runs only in a browser\n\
         To open it, run `cargo xtask serve`. To install the command line, run `cargo install --locked --path crates/cli`."
    );
    std::process::ExitCode::from(2)
}
