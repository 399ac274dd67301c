//! Drives one browser page: navigation, input, script evaluation and screenshots.
#![expect(clippy::disallowed_methods, reason = "timeouts use the wall clock")]

use std::path::Path;
use std::time::{Duration, Instant};
use std::{fs, thread};

use data_encoding::BASE64;
use faultscope_devserver::Server;
use serde_json::{Value, json};

use super::connection::Event;
use super::console::Console;
use super::keys::key_events;
use super::site::built_site;
use super::tab::Tab;
use super::tier::is_exhaustive;
use super::view::View;

/// The time allowed for a condition to hold, generous enough for a heavily loaded machine.
const WAIT_TIMEOUT: Duration = Duration::from_secs(30);

/// Number of move events in a drag or swipe.
const DRAG_STEPS: u32 = 8;

/// Pause between attempts when a condition cannot be polled inside the page.
const RETRY_INTERVAL: Duration = Duration::from_millis(20);

/// Time for which the page polls a condition before the harness handles DevTools events.
const POLL_SLICE_MS: u32 = 200;

const INIT_JS: &str = include_str!("init.js");

/// A script that keeps the home page from loading its previews, whose animation occupies a whole core.
const NEVER_IDLE_JS: &str = "globalThis.requestIdleCallback = () => 0;";

/// A script that removes service worker support, which some browsers also lack. Otherwise every test would
/// download the whole site into the offline cache.
const DISABLE_SERVICE_WORKER_JS: &str = "delete Navigator.prototype.serviceWorker;";

/// An open page. Tests must end by calling [`Page::finish`].
pub(crate) struct Page {
    tab: Tab,
    console: Console,
    /// DevTools session IDs of out-of-process frames and workers.
    child_sessions: Vec<String>,
    /// Whether the tab may return to the pool.
    is_reusable: bool,
    guard: FinishGuard,
}

impl Page {
    /// Opens the built site and waits for the app to start. `url_suffix` is appended to the URL, for example
    /// `#raft:basic`.
    pub(crate) fn open(url_suffix: &str, view: View) -> Self {
        Self::open_with_script(url_suffix, view, "")
    }

    /// Opens the site like [`Page::open`], in a new browser context with cold caches.
    pub(crate) fn open_in_new_context(url_suffix: &str, view: View) -> Self {
        let mut page = Self::new(Tab::new(), built_site().origin());
        page.is_reusable = false;
        page.load_app(url_suffix, view, "");
        page.wait_for_app();
        page
    }

    /// Opens the home page without its animated previews.
    pub(crate) fn open_static_home(view: View) -> Self {
        Self::open_with_script("", view, NEVER_IDLE_JS)
    }

    /// Opens a valid run spec, if possible in an app that an earlier test has left running.
    ///
    /// An app is not reused after a test changes storage, defines a global, starts a worker or uses
    /// [`Page::call`]. Use [`Page::open`] to test start-up, requests or memory use.
    pub(crate) fn open_run(spec: &str, view: View) -> Self {
        let mut page = Self::new(Tab::acquire(view, true), built_site().origin());
        let hash = format!("#{spec}");
        if page.tab.has_app && page.tab.view.is_some_and(|old| old.language == view.language) {
            page.set_view(view);
            page.eval(&format!("harness.reopen({})", Value::from(hash)));
        } else {
            page.load_app(&hash, view, NEVER_IDLE_JS);
            page.wait_for_app();
            page.eval("harness.recordInitialState()");
        }
        page
    }

    /// Opens the site like [`Page::open`], but runs `script` first, typically to disable a browser feature.
    pub(crate) fn open_with_script(url_suffix: &str, view: View, script: &str) -> Self {
        let mut page = Self::load_with_script(url_suffix, view, script);
        page.wait_for_app();
        page
    }

    /// Opens the site like [`Page::open_with_script`], without waiting for the app, which may never start.
    pub(crate) fn load_with_script(url_suffix: &str, view: View, script: &str) -> Self {
        let mut page = Self::new(Tab::acquire(view, false), built_site().origin());
        page.load_app(url_suffix, view, script);
        page
    }

    /// Opens `site` with service workers enabled and waits for the app to start.
    pub(crate) fn open_with_service_worker(site: &Server, url_suffix: &str, view: View) -> Self {
        let mut page = Self::new(Tab::new(), site.origin());
        page.is_reusable = false;
        page.load(&format!("{}{url_suffix}", site.url()), view, "");
        page.wait_for_app();
        page
    }

    /// Waits until the app has started and replaced the static shell.
    pub(crate) fn wait_for_app(&mut self) {
        self.wait_for("window.programStarted === true && !document.querySelector('.shell')");
    }

    /// Opens an arbitrary URL and waits for it to load. The page may contact only `origin`.
    pub(crate) fn open_url(origin: &str, url: &str, view: View) -> Self {
        let mut page = Self::new(Tab::acquire(view, false), origin.to_owned());
        page.is_reusable &= origin.starts_with("http:");
        page.load(url, view, DISABLE_SERVICE_WORKER_JS);
        page
    }

    fn new(tab: Tab, origin: String) -> Self {
        let guard = FinishGuard { is_finished: false };
        let console = Console::new(origin, !tab.has_app);
        Self { tab, console, child_sessions: Vec::new(), is_reusable: !is_exhaustive(), guard }
    }

    fn load_app(&mut self, url_suffix: &str, view: View, script: &str) {
        let animations = if is_exhaustive() { "" } else { "harness.skipCssAnimations();" };
        let url = format!("{}{url_suffix}", built_site().url());
        self.load(&url, view, &format!("{DISABLE_SERVICE_WORKER_JS}{animations}{script}"));
    }

    fn load(&mut self, url: &str, view: View, script: &str) {
        if self.tab.has_app {
            self.navigate_to_blank();
            self.console = Console::new(self.console.origin().to_owned(), true);
        }
        self.set_view(view);
        self.tab.set_init_script(&format!("{INIT_JS}{script}"));
        self.navigate(url);
        self.wait_for("document.readyState === 'complete' && location.href !== 'about:blank'");
    }

    /// Replaces the document with an empty one that has no Content Security Policy.
    pub(crate) fn navigate_to_blank(&mut self) {
        self.navigate("about:blank");
        self.wait_for("document.readyState === 'complete' && location.href === 'about:blank'");
    }

    /// Changes the emulated device and user preferences, without reloading.
    pub(crate) fn set_view(&mut self, view: View) {
        if self.tab.view.replace(view) == Some(view) {
            return;
        }
        let View { width, height, scale, theme, language, touch, reduced_motion } = view;
        let metrics =
            json!({ "width": width, "height": height, "deviceScaleFactor": scale, "mobile": touch });
        self.send("Emulation.setDeviceMetricsOverride", metrics);
        let touch_params =
            if touch { json!({ "enabled": true, "maxTouchPoints": 5 }) } else { json!({ "enabled": false }) };
        self.send("Emulation.setTouchEmulationEnabled", touch_params);
        let motion = if reduced_motion { "reduce" } else { "no-preference" };
        let media_features = json!({ "features": [
            { "name": "prefers-color-scheme", "value": theme.css_value() },
            { "name": "prefers-reduced-motion", "value": motion },
        ] });
        self.send("Emulation.setEmulatedMedia", media_features);
        let agent = self.eval("navigator.userAgent");
        let params = json!({ "userAgent": agent, "acceptLanguage": language.accept_language() });
        self.send("Emulation.setUserAgentOverride", params);
    }

    /// Evaluates a JavaScript expression, awaiting it if it is a promise.
    pub(crate) fn eval(&mut self, expression: &str) -> Value {
        self.try_eval(expression).unwrap_or_else(|error| self.fail(&format!("{expression}: {error}")))
    }

    /// Polls until a JavaScript expression is truthy. Panics after `WAIT_TIMEOUT`.
    pub(crate) fn wait_for(&mut self, condition: &str) {
        self.poll(condition, false);
    }

    /// Waits like [`Page::wait_for`], but runs the page's timers and animation frames ahead of real time.
    pub(crate) fn fast_forward_until(&mut self, condition: &str) {
        self.poll(condition, true);
    }

    fn poll(&mut self, condition: &str, fast_forward: bool) {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        let script = format!("harness.poll(() => Boolean({condition}), {POLL_SLICE_MS}, {fast_forward})");
        loop {
            let result = self.try_eval(&script);
            self.handle_queued_events();
            match result {
                Ok(Value::Bool(true)) => return,
                _ if Instant::now() >= deadline => {
                    self.fail(&format!(
                        "timed out after {WAIT_TIMEOUT:?} waiting for: {condition}: {result:?}"
                    ));
                }
                Ok(_) => {}
                // A navigation interrupts the script.
                Err(_) => self.poll_event(),
            }
        }
    }

    pub(crate) fn navigate(&mut self, url: &str) {
        let response = self.send("Page.navigate", json!({ "url": url }));
        assert!(response["errorText"].is_null(), "{url}: {}", response["errorText"]);
    }

    /// Evaluates an expression in the first out-of-process (for example, sandboxed) frame whose URL contains
    /// `url_part`. Returns `None` if there is no such frame yet.
    pub(crate) fn eval_in_frame(&mut self, url_part: &str, expression: &str) -> Option<Value> {
        self.drain_events();
        let params = |expression: &str| json!({ "expression": expression, "awaitPromise": true, "returnByValue": true });
        for session in self.child_sessions.clone() {
            // This fails for workers and detached frames, which have no document.
            let href =
                self.tab.connection.try_call("Runtime.evaluate", params("document.URL"), Some(&session));
            let is_match = href.is_ok_and(|href| {
                href["result"]["value"].as_str().is_some_and(|href| href.contains(url_part))
            });
            if is_match {
                let mut response = self
                    .tab
                    .connection
                    .try_call("Runtime.evaluate", params(expression), Some(&session))
                    .ok()?;
                return Some(response["result"]["value"].take());
            }
        }
        None
    }

    /// Polls until an expression is truthy in an out-of-process frame.
    pub(crate) fn wait_for_frame(&mut self, url_part: &str, condition: &str) {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        while self.eval_in_frame(url_part, &format!("Boolean({condition})")) != Some(Value::Bool(true)) {
            if Instant::now() >= deadline {
                self.fail(&format!(
                    "frame {url_part}: timed out after {WAIT_TIMEOUT:?} waiting for: {condition}"
                ));
            }
            self.poll_event();
        }
    }

    /// Returns the URLs of all requests so far.
    pub(crate) fn requests(&mut self) -> Vec<String> {
        self.drain_events();
        self.console.requested_urls().to_vec()
    }

    /// Waits for an element that matches `selector` and clicks its centre. Panics if it is covered.
    pub(crate) fn click(&mut self, selector: &str) {
        let (x, y) = self.element_center(selector);
        self.click_at(x, y);
    }

    /// Clicks at viewport coordinates, in CSS pixels.
    pub(crate) fn click_at(&mut self, x: f64, y: f64) {
        self.dispatch_mouse("mouseMoved", (x, y), 0);
        self.dispatch_mouse("mousePressed", (x, y), 1);
        self.dispatch_mouse("mouseReleased", (x, y), 0);
    }

    /// Moves the mouse to viewport coordinates.
    pub(crate) fn move_to(&mut self, x: f64, y: f64) {
        self.dispatch_mouse("mouseMoved", (x, y), 0);
    }

    /// Drags with the left mouse button.
    pub(crate) fn drag(&mut self, from: (f64, f64), to: (f64, f64)) {
        self.dispatch_mouse("mouseMoved", from, 0);
        self.dispatch_mouse("mousePressed", from, 1);
        for point in interpolate(from, to) {
            self.dispatch_mouse("mouseMoved", point, 1);
        }
        self.dispatch_mouse("mouseReleased", to, 0);
    }

    /// Scrolls the mouse wheel down by `delta_y` CSS pixels.
    pub(crate) fn wheel(&mut self, at: (f64, f64), delta_y: f64) {
        let event = json!({ "type": "mouseWheel", "x": at.0, "y": at.1, "deltaX": 0, "deltaY": delta_y });
        self.send("Input.dispatchMouseEvent", event);
    }

    /// Taps the centre of the first element that matches `selector`.
    pub(crate) fn tap(&mut self, selector: &str) {
        let (x, y) = self.element_center(selector);
        self.tap_at(x, y);
    }

    /// Taps at viewport coordinates.
    pub(crate) fn tap_at(&mut self, x: f64, y: f64) {
        self.dispatch_touch("touchStart", Some((x, y)));
        self.dispatch_touch("touchEnd", None);
    }

    /// Performs a one-finger drag.
    pub(crate) fn swipe(&mut self, from: (f64, f64), to: (f64, f64)) {
        self.dispatch_touch("touchStart", Some(from));
        for point in interpolate(from, to) {
            self.dispatch_touch("touchMove", Some(point));
        }
        self.dispatch_touch("touchEnd", None);
    }

    /// Presses a key: `ArrowLeft`, `a`, `?`, `Control+z`, `Shift+Tab`, `Space`.
    pub(crate) fn key(&mut self, chord: &str) {
        for event in key_events(chord) {
            self.send("Input.dispatchKeyEvent", event);
        }
    }

    /// Inserts text into the focused element.
    pub(crate) fn type_text(&mut self, text: &str) {
        self.send("Input.insertText", json!({ "text": text }));
    }

    /// Waits for fonts to load and for two frames to render.
    pub(crate) fn settle(&mut self) {
        self.eval(
            "document.fonts.ready.then(() => new Promise(painted =>
                requestAnimationFrame(() => requestAnimationFrame(() => painted(true)))))",
        );
    }

    /// Captures the viewport as a PNG at device resolution.
    pub(crate) fn viewport_png(&mut self) -> Vec<u8> {
        self.settle();
        self.capture(json!({ "format": "png" }))
    }

    /// Captures the full scrollable page as a PNG.
    pub(crate) fn full_page_png(&mut self) -> Vec<u8> {
        self.settle();
        let size = self.send("Page.getLayoutMetrics", json!({}))["cssContentSize"].take();
        let clip = json!({ "x": 0, "y": 0, "width": size["width"], "height": size["height"], "scale": 1 });
        self.capture(json!({ "format": "png", "captureBeyondViewport": true, "clip": clip }))
    }

    /// Saves a PNG of the viewport, creating parent directories.
    pub(crate) fn save_screenshot(&mut self, path: &Path) {
        let png = self.viewport_png();
        if let Some(folder) = path.parent() {
            fs::create_dir_all(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
        }
        fs::write(path, png).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    }

    /// Traces the page until the expression `until` is truthy. Returns the script time of each animation
    /// frame, in milliseconds.
    pub(crate) fn trace_frame_times_ms(&mut self, until: &str) -> Vec<f64> {
        let trace_config = json!({ "includedCategories": ["devtools.timeline"] });
        self.send("Tracing.start", json!({ "transferMode": "ReportEvents", "traceConfig": trace_config }));
        self.wait_for(until);
        self.send("Tracing.end", json!({}));
        let deadline = Instant::now() + WAIT_TIMEOUT;
        let mut durations_ms = Vec::new();
        loop {
            match self.tab.connection.next_event(RETRY_INTERVAL) {
                Some(event) if event.method == "Tracing.tracingComplete" => return durations_ms,
                Some(event) if event.method == "Tracing.dataCollected" => {
                    let trace_events = event.params["value"].as_array().into_iter().flatten();
                    let frames = trace_events
                        .filter(|event| event["name"] == "FireAnimationFrame" && event["ph"] == "X");
                    durations_ms
                        .extend(frames.filter_map(|event| event["dur"].as_f64()).map(|micros| micros / 1e3));
                }
                Some(event) => self.on_event(&event),
                None if Instant::now() >= deadline => self.fail("timed out waiting for the trace"),
                None => {}
            }
        }
    }

    /// Collects garbage, then returns a DevTools performance metric such as `JSHeapUsedSize`.
    pub(crate) fn metric(&mut self, name: &str) -> f64 {
        self.send("HeapProfiler.collectGarbage", json!({}));
        self.call("Performance.enable", json!({}));
        let response = self.send("Performance.getMetrics", json!({}));
        let metrics = response["metrics"].as_array().into_iter().flatten();
        let value =
            metrics.filter(|metric| metric["name"] == name).find_map(|metric| metric["value"].as_f64());
        value.unwrap_or_else(|| self.fail(&format!("unknown performance metric {name}")))
    }

    /// Returns all console lines so far, such as `log: ready`.
    pub(crate) fn console(&mut self) -> Vec<String> {
        self.drain_events();
        self.console.lines().to_vec()
    }

    /// Closes the page, and panics on any console error, exception, failed request or cross-origin request.
    pub(crate) fn finish(self) {
        let errors = self.close();
        assert!(errors.is_empty(), "page errors:\n  {}", errors.join("\n  "));
    }

    /// Closes the page and returns its errors. Use [`Page::finish`] unless errors are expected.
    pub(crate) fn close(mut self) -> Vec<String> {
        self.drain_events();
        self.guard.is_finished = true;
        let errors = self.console.errors().to_vec();
        if self.is_reusable {
            self.release_tab();
        }
        errors
    }

    /// Resets the tab and returns it to the pool.
    fn release_tab(mut self) {
        self.tab.has_app = self.child_sessions.is_empty() && self.eval("harness.isAppReusable()") == true;
        if !self.tab.has_app {
            self.eval("try { sessionStorage.clear() } catch { /* This document has no storage. */ }");
            self.navigate_to_blank();
            let params = json!({ "origin": self.console.origin(), "storageTypes": "local_storage" });
            self.send("Storage.clearDataForOrigin", params);
        }
        if self.tab.view.is_some_and(|view| !view.touch) {
            self.move_to(-1.0, -1.0);
        }
        self.send("Page.resetNavigationHistory", json!({}));
        self.tab.release();
    }

    /// Handles one event, waiting briefly if none is queued.
    fn poll_event(&mut self) {
        if let Some(event) = self.tab.connection.next_event(RETRY_INTERVAL) {
            self.on_event(&event);
        }
    }

    fn on_event(&mut self, event: &Event) {
        if event.method == "Target.attachedToTarget"
            && let Some(session) = event.params["sessionId"].as_str()
        {
            self.child_sessions.push(session.to_owned());
            for domain in ["Runtime", "Log", "Network"] {
                // Some worker types lack a domain, and a worker may exit at any time.
                let _ = self.tab.connection.try_call(&format!("{domain}.enable"), json!({}), Some(session));
            }
        }
        self.console.on_event(event);
    }

    /// Handles all events that the page has emitted so far.
    fn drain_events(&mut self) {
        // A round trip acts as a barrier: its response follows all earlier events.
        self.eval("true");
        self.handle_queued_events();
    }

    fn handle_queued_events(&mut self) {
        while let Some(event) = self.tab.connection.pop_queued_event() {
            self.on_event(&event);
        }
    }

    /// Calls a DevTools method directly. The tab is not reused, because the harness cannot undo the call.
    pub(crate) fn call(&mut self, method: &str, params: Value) -> Value {
        self.is_reusable = false;
        self.send(method, params)
    }

    fn send(&mut self, method: &str, params: Value) -> Value {
        self.tab.connection.call(method, params)
    }

    fn try_eval(&mut self, expression: &str) -> Result<Value, String> {
        let params = json!({
            "expression": expression,
            "awaitPromise": true,
            "returnByValue": true,
            "userGesture": true,
        });
        let mut response = self.tab.connection.try_call("Runtime.evaluate", params, None)?;
        match &response["exceptionDetails"] {
            Value::Null => Ok(response["result"]["value"].take()),
            details => Err(details["exception"]["description"].as_str().unwrap_or("exception").to_owned()),
        }
    }

    /// Waits for an element to exist and stop animating, scrolls it into view and returns its centre. Panics
    /// if it is covered.
    fn element_center(&mut self, selector: &str) -> (f64, f64) {
        let quoted = Value::from(selector);
        self.wait_for(&format!(
            "(element => element && !document.getAnimations().some(it => it instanceof CSSAnimation
                && it.timeline === document.timeline && it.playState === 'running' && it.effect.target.contains(element))
            )(document.querySelector({quoted}))"
        ));
        let point = self.eval(&format!(
            "(() => {{
                const element = document.querySelector({quoted});
                element.scrollIntoView({{ block: 'center', inline: 'center', behavior: 'instant' }});
                const box = element.getBoundingClientRect();
                const x = box.x + box.width / 2, y = box.y + box.height / 2;
                const top = document.elementFromPoint(x, y);
                return top && (element.contains(top) || top.contains(element)) ? [x, y] : top?.outerHTML ?? 'nothing';
            }})()"
        ));
        match (point[0].as_f64(), point[1].as_f64()) {
            (Some(x), Some(y)) => (x, y),
            _ => self.fail(&format!("{selector}: its centre is covered by {point}")),
        }
    }

    fn dispatch_mouse(&mut self, kind: &str, at: (f64, f64), buttons: u32) {
        let button = if kind == "mouseMoved" && buttons == 0 { "none" } else { "left" };
        let clicks = u32::from(kind != "mouseMoved");
        let event = json!({
            "type": kind, "x": at.0, "y": at.1, "button": button, "buttons": buttons, "clickCount": clicks,
        });
        self.send("Input.dispatchMouseEvent", event);
    }

    fn dispatch_touch(&mut self, kind: &str, at: Option<(f64, f64)>) {
        let points: Vec<Value> = at.into_iter().map(|(x, y)| json!({ "x": x, "y": y })).collect();
        self.send("Input.dispatchTouchEvent", json!({ "type": kind, "touchPoints": points }));
    }

    fn capture(&mut self, params: Value) -> Vec<u8> {
        let response = self.send("Page.captureScreenshot", params);
        let data = response["data"].as_str().unwrap_or_default();
        BASE64.decode(data.as_bytes()).unwrap_or_else(|error| panic!("invalid screenshot data: {error}"))
    }

    /// Panics with `message`, the URL, the console output and the pending requests.
    fn fail(&mut self, message: &str) -> ! {
        self.handle_queued_events();
        let url = self.try_eval("location.href").unwrap_or_default();
        let lines = self.console.lines().iter().chain(self.console.errors());
        let lines: Vec<&str> = lines.map(String::as_str).collect();
        let pending: Vec<&str> = self.console.pending_urls().collect();
        let (lines, pending) = (lines.join("\n  "), pending.join("\n  "));
        panic!("{message}\nat {url}\nconsole:\n  {lines}\npending requests:\n  {pending}")
    }
}

/// Fails a test that drops its page without checking for errors.
struct FinishGuard {
    is_finished: bool,
}

impl Drop for FinishGuard {
    fn drop(&mut self) {
        let is_unfinished = !self.is_finished && !thread::panicking();
        assert!(!is_unfinished, "a browser test must call Page::finish, which checks for page errors");
    }
}

/// Returns evenly spaced points after `from`, up to and including `to`.
fn interpolate(from: (f64, f64), to: (f64, f64)) -> impl Iterator<Item = (f64, f64)> {
    (1..=DRAG_STEPS).map(move |step| {
        let fraction = f64::from(step) / f64::from(DRAG_STEPS);
        (from.0 + (to.0 - from.0) * fraction, from.1 + (to.1 - from.1) * fraction)
    })
}
