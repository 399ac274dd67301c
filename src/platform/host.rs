//! Bindings to `static/js/host.js`, which hides whether the page is served from a directory, opened as a single
//! file or embedded in a frame.

use wasm_bindgen::prelude::*;
use web_sys::{Element, Worker};

#[wasm_bindgen]
extern "C" {
    /// Spawns a worker and sends it the compiled WebAssembly module.
    #[wasm_bindgen(js_namespace = faultscopeHost, catch, js_name = spawnWorker)]
    pub(crate) fn spawn_worker(program: &JsValue) -> Result<Worker, JsValue>;

    /// Fetches a file of the site as text.
    #[wasm_bindgen(js_namespace = faultscopeHost, catch, js_name = fetchText)]
    pub(crate) async fn fetch_text(path: &str) -> Result<JsValue, JsValue>;

    /// Loads the script and style sheet of the code editor, unless they are loaded.
    #[wasm_bindgen(js_namespace = faultscopeHost, catch, js_name = loadEditor)]
    pub(crate) async fn load_editor() -> Result<JsValue, JsValue>;

    /// Loads the script that encodes video, unless it is loaded.
    #[wasm_bindgen(js_namespace = faultscopeHost, catch, js_name = loadVideoEncoder)]
    pub(crate) async fn load_video_encoder() -> Result<JsValue, JsValue>;

    /// Resolves after the browser has handled its pending events. Unlike a timer, it is not delayed in a hidden tab.
    #[wasm_bindgen(js_namespace = faultscopeHost, js_name = nextTask)]
    pub(crate) async fn next_task();

    /// Resolves once the static HTML shell has been painted, or if the page is hidden.
    #[wasm_bindgen(js_namespace = faultscopeHost, js_name = waitForShell)]
    pub(crate) async fn wait_for_shell();

    /// Signals that the application has replaced the shell.
    #[wasm_bindgen(js_namespace = faultscopeHost, js_name = notifyStarted)]
    pub(crate) fn notify_started();

    /// Sends the embedding page the player's state as JSON. Defined by `static/js/embed-frame.js`.
    #[wasm_bindgen(js_namespace = faultscopeHost, js_name = reportState)]
    pub(crate) fn report_state(state: &str);

    /// Reports that the oldest pending command from the embedding page has run. `error` is empty on success.
    #[wasm_bindgen(js_namespace = faultscopeHost, js_name = finishCommand)]
    pub(crate) fn finish_command(error: &str);

    /// The values of the design tokens in an embed, by the names of their custom properties.
    #[derive(PartialEq)]
    pub(crate) type Tokens;

    /// Returns a token's value.
    #[wasm_bindgen(method, indexing_getter)]
    pub(crate) fn get(this: &Tokens, name: &JsValue) -> JsValue;

    /// Returns the tokens that `static/js/embed-appearance.js` derived from the host page. A change gives a new object.
    #[wasm_bindgen(js_namespace = faultscopeHost)]
    pub(crate) fn tokens() -> Option<Tokens>;

    /// Puts an SVG on the clipboard as a PNG. Fails without permission or TLS.
    #[wasm_bindgen(js_namespace = faultscopeHost, catch, js_name = copyAsPng)]
    pub(crate) async fn copy_as_png(svg: &str) -> Result<JsValue, JsValue>;

    /// Rasterises an SVG to a PNG blob at twice its size.
    #[wasm_bindgen(js_namespace = faultscopeHost, catch, js_name = svgToPng)]
    pub(crate) async fn svg_to_png(svg: &str) -> Result<JsValue, JsValue>;
}

/// Returns whether the page is in embedded mode.
pub(crate) fn is_embedded() -> bool {
    root().is_some_and(|root| root.has_attribute("data-embed"))
}

/// Returns the document's root element.
pub(super) fn root() -> Option<Element> {
    web_sys::window()?.document()?.document_element()
}

/// Returns the time since the page began to load, in milliseconds.
pub(crate) fn now_ms() -> f64 {
    web_sys::window().and_then(|window| window.performance()).map_or(0.0, |clock| clock.now())
}
