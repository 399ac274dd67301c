//! Drives one browser page: navigation, input, script evaluation and screenshots.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::time::Duration;
use std::{fs, thread};

use data_encoding::BASE64;
use serde_json::{Value, json};

use super::browser::Browser;
use super::connection::{Connection, Deadline, Event};
use super::console::Console;
use super::keys::Key;
use super::{Site, View};

/// Generous enough for a heavily loaded machine.
const WAIT_TIMEOUT: Duration = Duration::from_secs(30);

/// Number of move events in a drag or swipe.
const DRAG_STEPS: u32 = 8;

/// A script that records when the app starts. It also marks the user as a returning visitor, who sees the
/// full interface.
const INIT_JS: &str = "addEventListener('faultscope-started', () => { window.programStarted = true; });
    try { localStorage.setItem('faultscope.whole', 'yes') } catch { /* This frame has no storage. */ }";

/// A script that removes service worker support, which some browsers also lack. Otherwise every test would
/// download the whole site into the offline cache.
const DISABLE_SERVICE_WORKER_JS: &str = "delete Navigator.prototype.serviceWorker;";

/// An open page. Tests must end by calling [`Page::finish`].
pub(crate) struct Page {
    browser: &'static Browser,
    connection: Connection,
    context: String,
    console: Console,
    /// DevTools session IDs of out-of-process frames and workers.
    child_sessions: Vec<String>,
    is_closed: bool,
}

impl Page {
    /// Opens the built site and waits for the app to start. `url_suffix` is appended to the URL, for example
    /// `#raft:basic`.
    pub(crate) fn open(url_suffix: &str, view: View) -> Self {
        Self::open_with_script(url_suffix, view, "")
    }

    /// Opens the site like [`Page::open`], but runs `script` first, typically to disable a browser feature.
    pub(crate) fn open_with_script(url_suffix: &str, view: View, script: &str) -> Self {
        let mut page = Self::load_with_script(url_suffix, view, script);
        page.wait_for_app();
        page
    }

    /// Opens the site like [`Page::open_with_script`], without waiting for the app, which may never start.
    pub(crate) fn load_with_script(url_suffix: &str, view: View, script: &str) -> Self {
        let site = Site::built();
        let init_script = format!("{INIT_JS}{DISABLE_SERVICE_WORKER_JS}{script}");
        Self::create(&site.origin(), &format!("{}{url_suffix}", site.url()), view, &init_script)
    }

    /// Opens `site` with service workers enabled and waits for the app to start.
    pub(crate) fn open_with_service_worker(site: &Site, url_suffix: &str, view: View) -> Self {
        let mut page = Self::create(&site.origin(), &format!("{}{url_suffix}", site.url()), view, INIT_JS);
        page.wait_for_app();
        page
    }

    /// Waits until the app has started and replaced the static shell.
    pub(crate) fn wait_for_app(&mut self) {
        self.wait_for("window.programStarted === true && !document.querySelector('.shell')");
    }

    /// Opens an arbitrary URL and waits for it to load. The page may contact only `origin`.
    pub(crate) fn open_url(origin: &str, url: &str, view: View) -> Self {
        Self::create(origin, url, view, &format!("{INIT_JS}{DISABLE_SERVICE_WORKER_JS}"))
    }

    fn create(origin: &str, url: &str, view: View, init_script: &str) -> Self {
        let browser = Browser::shared();
        let (target, context) = browser.new_page();
        let connection = Connection::open(&browser.page_url(&target));
        let console = Console::new(origin.to_owned());
        let mut page =
            Self { browser, connection, context, console, child_sessions: Vec::new(), is_closed: false };
        page.enable_events();
        page.set_view(view);
        page.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": init_script }));
        let response = page.call("Page.navigate", json!({ "url": url }));
        assert!(response["errorText"].is_null(), "{url}: {}", response["errorText"]);
        page.wait_for("document.readyState === 'complete' && location.href !== 'about:blank'");
        page
    }

    /// Changes the emulated device and user preferences, without reloading.
    pub(crate) fn set_view(&mut self, view: View) {
        let View { width, height, scale, theme, language, touch, reduced_motion } = view;
        let metrics =
            json!({ "width": width, "height": height, "deviceScaleFactor": scale, "mobile": touch });
        self.call("Emulation.setDeviceMetricsOverride", metrics);
        let touch_params =
            if touch { json!({ "enabled": true, "maxTouchPoints": 5 }) } else { json!({ "enabled": false }) };
        self.call("Emulation.setTouchEmulationEnabled", touch_params);
        let motion = if reduced_motion { "reduce" } else { "no-preference" };
        let media_features = json!({ "features": [
            { "name": "prefers-color-scheme", "value": theme.css_value() },
            { "name": "prefers-reduced-motion", "value": motion },
        ] });
        self.call("Emulation.setEmulatedMedia", media_features);
        let agent = self.eval("navigator.userAgent");
        let params = json!({ "userAgent": agent, "acceptLanguage": language.accept_language() });
        self.call("Emulation.setUserAgentOverride", params);
    }

    /// Evaluates a JavaScript expression, awaiting it if it is a promise.
    pub(crate) fn eval(&mut self, expression: &str) -> Value {
        self.try_eval(expression).unwrap_or_else(|error| self.fail(&format!("{expression}: {error}")))
    }

    /// Polls until a JavaScript expression is truthy. Panics after `WAIT_TIMEOUT`.
    pub(crate) fn wait_for(&mut self, condition: &str) {
        let deadline = Deadline::after(WAIT_TIMEOUT);
        // The expression may throw while the page is loading; treat that as false.
        while self.try_eval(&format!("Boolean({condition})")) != Ok(Value::Bool(true)) {
            if deadline.has_expired() {
                self.fail(&format!("timed out after {WAIT_TIMEOUT:?} waiting for: {condition}"));
            }
            self.poll_event();
        }
    }

    pub(crate) fn navigate(&mut self, url: &str) {
        let response = self.call("Page.navigate", json!({ "url": url }));
        assert!(response["errorText"].is_null(), "{url}: {}", response["errorText"]);
    }

    /// Evaluates an expression in the first out-of-process (for example, sandboxed) frame whose URL contains
    /// `url_part`. Returns `None` if there is no such frame yet.
    pub(crate) fn eval_in_frame(&mut self, url_part: &str, expression: &str) -> Option<Value> {
        self.drain_events();
        let params = |expression: &str| json!({ "expression": expression, "awaitPromise": true, "returnByValue": true });
        for session in self.child_sessions.clone() {
            // This fails for workers and detached frames, which have no document.
            let href = self.connection.try_call("Runtime.evaluate", params("document.URL"), Some(&session));
            let is_match = href.is_ok_and(|href| {
                href["result"]["value"].as_str().is_some_and(|href| href.contains(url_part))
            });
            if is_match {
                let mut response =
                    self.connection.try_call("Runtime.evaluate", params(expression), Some(&session)).ok()?;
                return Some(response["result"]["value"].take());
            }
        }
        None
    }

    /// Polls until an expression is truthy in an out-of-process frame.
    pub(crate) fn wait_for_frame(&mut self, url_part: &str, condition: &str) {
        let deadline = Deadline::after(WAIT_TIMEOUT);
        while self.eval_in_frame(url_part, &format!("Boolean({condition})")) != Some(Value::Bool(true)) {
            if deadline.has_expired() {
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
        self.call("Input.dispatchMouseEvent", event);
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
        let key = Key::parse(chord);
        self.call("Input.dispatchKeyEvent", key.down_event());
        self.call("Input.dispatchKeyEvent", key.up_event());
    }

    /// Inserts text into the focused element.
    pub(crate) fn type_text(&mut self, text: &str) {
        self.call("Input.insertText", json!({ "text": text }));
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
        let size = self.call("Page.getLayoutMetrics", json!({}))["cssContentSize"].take();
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
        self.call("Tracing.start", json!({ "transferMode": "ReportEvents", "traceConfig": trace_config }));
        self.wait_for(until);
        self.call("Tracing.end", json!({}));
        let deadline = Deadline::after(WAIT_TIMEOUT);
        let mut durations_ms = Vec::new();
        loop {
            match self.connection.next_event() {
                Some(event) if event.method == "Tracing.tracingComplete" => return durations_ms,
                Some(event) if event.method == "Tracing.dataCollected" => {
                    let trace_events = event.params["value"].as_array().into_iter().flatten();
                    let frames = trace_events
                        .filter(|event| event["name"] == "FireAnimationFrame" && event["ph"] == "X");
                    durations_ms
                        .extend(frames.filter_map(|event| event["dur"].as_f64()).map(|micros| micros / 1e3));
                }
                Some(event) => self.on_event(&event),
                None if deadline.has_expired() => self.fail("timed out waiting for the trace"),
                None => {}
            }
        }
    }

    /// Collects garbage, then returns a DevTools performance metric such as `JSHeapUsedSize`.
    pub(crate) fn metric(&mut self, name: &str) -> f64 {
        self.call("HeapProfiler.collectGarbage", json!({}));
        self.call("Performance.enable", json!({}));
        let response = self.call("Performance.getMetrics", json!({}));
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
        self.is_closed = true;
        self.browser.close_page(&self.context);
        self.console.errors().to_vec()
    }

    /// Enables the DevTools events that report errors in the page and its workers.
    fn enable_events(&mut self) {
        for domain in ["Page", "Runtime", "Log", "Network", "Inspector"] {
            self.call(&format!("{domain}.enable"), json!({}));
        }
        let attach = json!({ "autoAttach": true, "waitForDebuggerOnStart": false, "flatten": true });
        self.call("Target.setAutoAttach", attach);
        // Keep screenshots as wide as the viewport.
        self.call("Emulation.setScrollbarsHidden", json!({ "hidden": true }));
        // Background pages stop rendering, which would stall anything that waits for a frame.
        self.call("Emulation.setFocusEmulationEnabled", json!({ "enabled": true }));
    }

    /// Handles one event, waiting briefly if none is queued.
    fn poll_event(&mut self) {
        if let Some(event) = self.connection.next_event() {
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
                let _ = self.connection.try_call(&format!("{domain}.enable"), json!({}), Some(session));
            }
        }
        self.console.on_event(event);
    }

    /// Handles all events that the page has emitted so far.
    fn drain_events(&mut self) {
        // A round trip acts as a barrier: its response follows all earlier events.
        self.eval("true");
        while let Some(event) = self.connection.pop_queued_event() {
            self.on_event(&event);
        }
    }

    /// Calls a DevTools method directly.
    pub(crate) fn call(&mut self, method: &str, params: Value) -> Value {
        self.connection.call(method, params)
    }

    fn try_eval(&mut self, expression: &str) -> Result<Value, String> {
        let params = json!({
            "expression": expression,
            "awaitPromise": true,
            "returnByValue": true,
            "userGesture": true,
        });
        let mut response =
            self.connection.try_call("Runtime.evaluate", params, None).map_err(|error| error.to_string())?;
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
        self.call("Input.dispatchMouseEvent", event);
    }

    fn dispatch_touch(&mut self, kind: &str, at: Option<(f64, f64)>) {
        let points: Vec<Value> = at.into_iter().map(|(x, y)| json!({ "x": x, "y": y })).collect();
        self.call("Input.dispatchTouchEvent", json!({ "type": kind, "touchPoints": points }));
    }

    fn capture(&mut self, params: Value) -> Vec<u8> {
        let response = self.call("Page.captureScreenshot", params);
        let data = response["data"].as_str().unwrap_or_default();
        BASE64.decode(data.as_bytes()).unwrap_or_else(|error| panic!("invalid screenshot data: {error}"))
    }

    /// Panics with `message`, the URL, the console output and the pending requests.
    fn fail(&mut self, message: &str) -> ! {
        while let Some(event) = self.connection.pop_queued_event() {
            self.on_event(&event);
        }
        let url = self.try_eval("location.href").unwrap_or_default();
        let lines = self.console.lines().iter().chain(self.console.errors());
        let lines: Vec<&str> = lines.map(String::as_str).collect();
        let pending: Vec<&str> = self.console.pending_urls().collect();
        let (lines, pending) = (lines.join("\n  "), pending.join("\n  "));
        panic!("{message}\nat {url}\nconsole:\n  {lines}\npending requests:\n  {pending}")
    }
}

impl Drop for Page {
    fn drop(&mut self) {
        if !self.is_closed {
            // A page left playing would starve later tests of CPU. This test has already failed, so ignore
            // further errors.
            let _ = catch_unwind(AssertUnwindSafe(|| self.browser.close_page(&self.context)));
        }
        let is_unfinished = !self.is_closed && !thread::panicking();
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
