//! Bindings to `static/host.js`, which hides whether the page is served from a directory, opened as a single
//! file or embedded in a frame.

use wasm_bindgen::prelude::*;
use web_sys::Worker;

#[wasm_bindgen]
extern "C" {
    /// Spawns a worker and sends it the compiled WebAssembly module.
    #[wasm_bindgen(js_namespace = faultscopeHost, catch)]
    pub(crate) fn worker(program: &JsValue) -> Result<Worker, JsValue>;

    /// Fetches a file of the site as text.
    #[wasm_bindgen(js_namespace = faultscopeHost, catch)]
    pub(crate) async fn file(path: &str) -> Result<JsValue, JsValue>;

    /// Resolves once the static HTML shell has been painted, or if the page is hidden.
    #[wasm_bindgen(js_namespace = faultscopeHost, js_name = shellSeen)]
    pub(crate) async fn shell_seen();

    /// Signals that the application has replaced the shell.
    #[wasm_bindgen(js_namespace = faultscopeHost, js_name = tellStarted)]
    pub(crate) fn tell_started();

    /// Resolves when the page is idle. Never resolves if the user has enabled data saving.
    #[wasm_bindgen(js_namespace = faultscopeHost)]
    pub(crate) async fn idle();

    /// Rasterises an SVG to a PNG blob at twice its size.
    #[wasm_bindgen(js_namespace = faultscopeHost, catch)]
    pub(crate) async fn png(svg: &str) -> Result<JsValue, JsValue>;
}
