//! The client for the web worker, which shares the page's compiled module and exchanges requests and
//! responses as text.
//!
//! The first request spawns the worker through `static/js/host.js`. In the worker, `static/js/worker.js` passes
//! each request to [`faultscope_handle_request`].

use std::cell::{Cell, RefCell};
use std::pin::Pin;
use std::rc::Rc;

use faultscope_catalogue::ChunkLoadError;
use faultscope_controller::worker::handlers;
use faultscope_controller::worker::request::{Request, Response};
use faultscope_core::collections::VecMap;
use gloo::timers::future::TimeoutFuture;
use js_sys::{Function, JSON, Object, Promise, Reflect};
use serde::Serialize;
use serde_json::Value;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, future_to_promise, spawn_local};
use wasm_split_helpers::wasm_split;
use web_sys::{Event, MessageEvent, Worker};

use crate::extensions;
use crate::platform::test_api;

/// Handles one request. Called by `static/js/worker.js` in the worker.
#[wasm_bindgen]
#[allow(unreachable_pub)] // Required by wasm-bindgen.
pub async fn faultscope_handle_request(text: String) -> String {
    handle_request(text).await
}

type RequestHandler = fn(String) -> Pin<Box<dyn Future<Output = Response>>>;

#[wasm_split(worker, fallible)]
fn load_handlers_chunk() -> Result<RequestHandler, ChunkLoadError> {
    Ok(|request| Box::pin(handlers::load_and_handle(request, extensions::WORKER_SERVICES)))
}

/// Loads the worker's request handlers and handles one request. Returns the JSON of its [`Response`].
async fn handle_request(request: String) -> String {
    let response = match load_handlers_chunk().await {
        Ok(handler) => handler(request).await,
        Err(_) => Err("failed to load the request handlers".to_owned()),
    };
    serde_json::to_string(&response).expect("strings should serialise")
}

/// A worker and its pending requests.
struct WorkerClient {
    worker: Worker,
    next_id: Cell<f64>,
    pending: PendingRequests,
    /// Kept alive as long as the worker.
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(Event)>,
}

/// Pending requests by id.
type PendingRequests = Rc<RefCell<VecMap<u64, PendingRequest>>>;

/// A request awaiting its response.
struct PendingRequest {
    text: String,
    resolve: Function,
    reject: Function,
}

thread_local! {
    static CLIENT: RefCell<Option<Rc<WorkerClient>>> = const { RefCell::new(None) };
    /// Whether the worker could not be started, in which case requests run on the main thread between frames.
    static IS_UNAVAILABLE: Cell<bool> = const { Cell::new(false) };
}

/// Exposes `window.faultscope_request(request) -> Promise<string>`, which takes a [`Request`], or one of an extension,
/// as an object. If the request fails, the promise is rejected with the reason.
pub(crate) fn expose_api() {
    let callback =
        Closure::<dyn FnMut(JsValue) -> Promise>::new(|request: JsValue| match JSON::stringify(&request) {
            Ok(text) => {
                let response = dispatch(client().as_deref(), &text.as_string().unwrap_or_default());
                future_to_promise(async { Ok(receive(response).await?.into()) })
            }
            Err(error) => Promise::reject(&error),
        });
    test_api::expose("faultscope_request", callback.into_js_value());
}

/// Sends a request and returns a promise of the response's JSON.
fn dispatch(client: Option<&WorkerClient>, text: &str) -> Promise {
    match client.filter(|_| !IS_UNAVAILABLE.get()) {
        Some(client) => client.send(text),
        None => Promise::new(&mut |resolve, _| handle_on_main_thread(text.to_owned(), resolve)),
    }
}

/// Handles a request on the main thread after yielding to the browser. Callers split long jobs into short
/// requests.
fn handle_on_main_thread(text: String, resolve: Function) {
    spawn_local(async move {
        TimeoutFuture::new(0).await;
        settle(&resolve, &handle_request(text).await.into());
    });
}

/// Sends a request whose successful response is JSON, and parses that.
pub(crate) async fn send_request(request: &Request) -> Result<Value, String> {
    parse_response(post(client().as_deref(), request)).await
}

/// Sends a request, and returns the text of its response.
pub(crate) async fn send(request: &Request) -> Response {
    receive(post(client().as_deref(), request)).await
}

/// Sends a [`Request`] that is written as JSON.
pub(crate) async fn send_text(request: &str) -> Response {
    receive(dispatch(client().as_deref(), request)).await
}

/// Runs a batch of the open experiment's trials, returns its progress, and adapts the size of the next batch.
pub(crate) async fn run_trials(batch_size: &mut u64) -> Result<Value, String> {
    /// The target duration of a batch, after which the caller can show the progress or stop.
    const BATCH_MS: f64 = 100.0;
    let start_ms = now_ms();
    let trials = *batch_size;
    let progress = send_request(&Request::RunExperiment { trials }).await?;
    *batch_size =
        if now_ms() - start_ms < BATCH_MS { (trials * 2).min(100_000) } else { (trials / 2).max(1) };
    Ok(progress)
}

/// A worker for one job whose requests may take long. Dropping it stops the job at once, and fails its requests.
pub(crate) struct JobWorker(Option<WorkerClient>);

impl JobWorker {
    pub(crate) fn spawn() -> Self {
        Self(spawn_if_available())
    }

    /// Sends a request like [`send_request`]. It may be an extension's.
    pub(crate) fn send<R: Serialize>(
        &self,
        request: &R,
    ) -> impl Future<Output = Result<Value, String>> + use<R> {
        parse_response(post(self.0.as_ref(), request))
    }
}

impl Drop for JobWorker {
    fn drop(&mut self) {
        let Some(client) = &self.0 else { return };
        client.worker.set_onmessage(None);
        client.worker.set_onerror(None);
        client.worker.terminate();
        for (_, request) in client.pending.take() {
            settle(&request.reject, &"the job was stopped".into());
        }
    }
}

fn post(client: Option<&WorkerClient>, request: &impl Serialize) -> Promise {
    match serde_json::to_string(request) {
        Ok(text) => dispatch(client, &text),
        Err(error) => Promise::reject(&error.to_string().into()),
    }
}

/// Waits for the promise that [`dispatch`] returned. A failure of the worker itself also becomes `Err`.
async fn receive(response: Promise) -> Response {
    let describe = |failure: JsValue| format!("{failure:?}");
    let json = JsFuture::from(response).await.map_err(describe)?;
    // Unlike `serde_json`, the browser's parser adds nothing to the first download.
    let response = JSON::parse(&json.as_string().unwrap_or_default()).map_err(describe)?;
    let field = |name: &str| Reflect::get(&response, &name.into()).ok()?.as_string();
    field("Ok").ok_or_else(|| field("Err").unwrap_or_default())
}

async fn parse_response(response: Promise) -> Result<Value, String> {
    serde_json::from_str(&receive(response).await?).map_err(|error| error.to_string())
}

/// Returns the wall-clock time, in milliseconds.
pub(crate) fn now_ms() -> f64 {
    js_sys::Date::now()
}

/// Returns the client, spawning the worker on first use, or `None` if workers are unavailable.
fn client() -> Option<Rc<WorkerClient>> {
    CLIENT.with_borrow_mut(|cached| {
        if cached.is_none() {
            *cached = spawn_if_available().map(Rc::new);
        }
        cached.clone()
    })
}

fn spawn_if_available() -> Option<WorkerClient> {
    if IS_UNAVAILABLE.get() {
        return None;
    }
    WorkerClient::spawn().map_err(|reason| mark_unavailable(&reason)).ok()
}

fn mark_unavailable(reason: &JsValue) {
    IS_UNAVAILABLE.set(true);
    web_sys::console::warn_2(&"worker unavailable, using the main thread:".into(), reason);
}

impl WorkerClient {
    fn spawn() -> Result<Self, JsValue> {
        let worker = crate::platform::host::spawn_worker(&wasm_bindgen::module())?;
        let pending = PendingRequests::default();
        let listener = message_listener(pending.clone());
        worker.set_onmessage(Some(listener.as_ref().unchecked_ref()));
        let on_error = error_listener(pending.clone());
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Self { worker, next_id: Cell::new(1.0), pending, _on_message: listener, _on_error: on_error })
    }

    fn send(&self, text: &str) -> Promise {
        let id = self.next_id.replace(self.next_id.get() + 1.0);
        Promise::new(&mut |resolve, reject| {
            let request = Object::new();
            let sent = Reflect::set(&request, &"id".into(), &id.into())
                .and_then(|_| Reflect::set(&request, &"text".into(), &text.into()))
                .and_then(|_| self.worker.post_message(&request));
            match sent {
                Ok(()) => {
                    self.pending
                        .borrow_mut()
                        .insert(id as u64, PendingRequest { text: text.to_owned(), resolve, reject });
                }
                Err(reason) => settle(&reject, &reason),
            }
        })
    }
}

/// Returns the listener that settles each request's promise with its response.
fn message_listener(pending: PendingRequests) -> Closure<dyn FnMut(MessageEvent)> {
    Closure::new(move |event: MessageEvent| {
        let field = |name: &str| Reflect::get(&event.data(), &name.into()).unwrap_or(JsValue::UNDEFINED);
        let id = field("id").as_f64().unwrap_or_default() as u64;
        let request = pending.borrow_mut().remove(&id);
        if let Some(PendingRequest { resolve, reject, .. }) = request {
            match field("failure") {
                failure if failure.is_undefined() => settle(&resolve, &field("text")),
                failure => settle(&reject, &failure),
            }
        }
    })
}

/// Returns the error listener, the only signal that a worker failed to load. It reruns pending requests on
/// the main thread.
fn error_listener(pending: PendingRequests) -> Closure<dyn FnMut(Event)> {
    Closure::new(move |event: Event| {
        event.prevent_default();
        mark_unavailable(&"the worker failed to load or has stopped".into());
        for (_, request) in pending.take() {
            handle_on_main_thread(request.text, request.resolve);
        }
    })
}

/// Calls a promise's resolve or reject function, neither of which throws.
fn settle(function: &Function, value: &JsValue) {
    let _ = function.call1(&JsValue::UNDEFINED, value);
}
