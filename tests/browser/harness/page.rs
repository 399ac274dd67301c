//! Drives one browser page: navigation, input, script evaluation and screenshots.
//!
//! The page's clock (`clock.js`) stands still, except in [`Page::fast_forward_until`] and [`Page::advance`]. Every
//! script and input first waits for the page's downloads and deferred rendering.

use std::path::Path;
use std::time::{Duration, Instant};
use std::{fs, thread};

use data_encoding::BASE64;
use faultscope_devserver::Server;
use serde_json::{Value, json};

use super::connection::{Event, HANG_TIMEOUT};
use super::console::Console;
use super::keys::key_events;
use super::site::built_site;
use super::tab::Tab;
use super::tier::is_exhaustive;
use super::view::View;

/// The number of times that a condition is checked before it fails, not counting checks while the page has work in
/// progress. That is a minute of waiting on an idle machine, or five minutes on the page's clock.
const MAX_ATTEMPTS: u64 = 6_000;

const MOUSE: &str = "Input.dispatchMouseEvent";
const TOUCH: &str = "Input.dispatchTouchEvent";

/// Number of move events in a drag or swipe.
const DRAG_STEPS: u32 = 8;

/// Time between a swipe's last move and its end, by their timestamps. Chromium takes a finger to have stopped well
/// within it.
const SWIPE_REST_MS: u32 = 200;

/// Pause between attempts when a condition cannot be polled inside the page.
const RETRY_INTERVAL: Duration = Duration::from_millis(20);

/// Time for which the page polls a condition before the harness handles DevTools events.
const POLL_SLICE_MS: u32 = 200;

/// The width and height of a window that nothing looks at, in pixels. The page is still laid out, painted and hit-tested
/// at the size of its [`View`], but Chromium rasterises and composites only this corner.
const SMALL_WINDOW_SIZE: (u32, u32) = (16, 16);

const INIT_JS: &str = concat!(include_str!("clock.js"), include_str!("init.js"));

/// The error with which a script declines to run while the page has work in progress.
const BUSY_ERROR: &str = "the page is busy";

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
    /// Whether the window shows the whole viewport. Screenshots need that, and so does input that the compositor
    /// routes: scrolling, and events for out-of-process frames.
    has_full_window: bool,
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

    /// Opens a valid run spec, or the home page if `spec` is empty, if possible in an app that an earlier test has
    /// left running.
    ///
    /// An app is not reused after a test changes storage, defines a global, starts a worker or uses
    /// [`Page::call`]. Use [`Page::open`] to test start-up, requests or memory use.
    pub(crate) fn open_run(spec: &str, view: View) -> Self {
        let mut page = Self::new(Tab::acquire(view, true), built_site().origin());
        if page.tab.has_app && page.tab.view.is_some_and(|old| old.language == view.language) {
            page.set_view(view);
            page.eval(&pixels_js(view));
            // The home page discards all of the previous lab page's state.
            page.set_hash("");
            page.wait_for("document.querySelector('.app.home-page')");
            page.set_hash(spec);
        } else {
            page.load_app(&format!("#{spec}"), view, "");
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
        // The app waits for the shell to be painted, or for a timeout.
        self.fast_forward_until("window.programStarted === true && !document.querySelector('.shell')");
    }

    /// Opens an arbitrary URL and waits for it to load. The page may contact only `origin`.
    pub(crate) fn open_url(origin: &str, url: &str, view: View) -> Self {
        let mut page = Self::new(Tab::acquire(view, false), origin.to_owned());
        page.is_reusable &= origin.starts_with("http:");
        page.has_full_window = true;
        page.load(url, view, DISABLE_SERVICE_WORKER_JS);
        page
    }

    fn new(tab: Tab, origin: String) -> Self {
        let guard = FinishGuard { is_finished: false };
        let console = Console::new(origin, !tab.has_app);
        let (is_reusable, has_full_window) = (!is_exhaustive(), is_exhaustive());
        Self { tab, console, child_sessions: Vec::new(), is_reusable, has_full_window, guard }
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
        self.tab.set_init_script(&format!("{INIT_JS}{}{script}", pixels_js(view)));
        self.navigate(url);
        self.wait_for("document.readyState === 'complete' && location.href !== 'about:blank'");
    }

    /// Replaces the document with an empty one that has no Content Security Policy.
    pub(crate) fn navigate_to_blank(&mut self) {
        self.navigate("about:blank");
        self.wait_for("document.readyState === 'complete' && location.href === 'about:blank'");
    }

    /// Changes the URL fragment, and waits until the app has seen the change.
    pub(crate) fn set_hash(&mut self, hash: &str) {
        self.eval(&format!("harness.setHash({})", Value::from(hash)));
    }

    /// Changes the emulated device and user preferences, without reloading.
    pub(crate) fn set_view(&mut self, view: View) {
        let (width, height) =
            if self.has_full_window { (view.width, view.height) } else { SMALL_WINDOW_SIZE };
        self.send("Emulation.setVisibleSize", json!({ "width": width, "height": height }));
        if self.tab.view.replace(view) == Some(view) {
            return;
        }
        let View { width, height, scale, theme, language, touch, reduced_motion, .. } = view;
        let metrics = json!({
            "width": width, "height": height, "deviceScaleFactor": scale, "mobile": touch, "dontSetVisibleSize": true,
        });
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

    /// Makes the window show the whole viewport from now on, and waits like [`Page::settle`].
    fn enlarge_window(&mut self) {
        self.has_full_window = true;
        self.set_view(self.tab.view.unwrap());
        self.settle();
    }

    /// Evaluates a JavaScript expression, awaiting it if it is a promise. The promise must not depend on the
    /// page's clock.
    pub(crate) fn eval(&mut self, expression: &str) -> Value {
        let script = format!("if (globalThis.harness?.isBusy()) throw '{BUSY_ERROR}'; {expression}");
        loop {
            match self.try_eval(&script) {
                Ok(value) => return value,
                Err(error) if error == BUSY_ERROR => self.wait_for("true"),
                Err(error) => self.fail(&format!("{expression:.1000}: {error}")),
            }
        }
    }

    /// Waits until a JavaScript expression is truthy, or a promise of a truthy value. The page's clock stands
    /// still, so a run does not play and the URL is not updated.
    pub(crate) fn wait_for(&mut self, condition: &str) {
        self.poll(condition, false);
    }

    /// Waits like [`Page::wait_for`], but advances the page's clock a frame at a time, and stops at the first
    /// frame in which the condition holds.
    pub(crate) fn fast_forward_until(&mut self, condition: &str) {
        self.poll(condition, true);
    }

    /// Advances the page's clock, typically to show that nothing happens.
    pub(crate) fn advance(&mut self, duration_ms: u32) {
        self.eval(&format!("harness.advance({duration_ms})"));
    }

    fn poll(&mut self, condition: &str, fast_forward: bool) {
        let script = format!("harness.poll(async () => ({condition}), {POLL_SLICE_MS}, {fast_forward})");
        let (has_hung, mut attempts) = (hang_detector(), 0);
        loop {
            let result = self.try_eval(&script);
            self.handle_queued_events();
            match &result {
                Ok(Value::Bool(true)) => return,
                Ok(count) => attempts += count.as_u64().unwrap_or_default(),
                Err(error) if error.starts_with("SyntaxError") => self.fail(&format!("{condition}: {error}")),
                // A navigation interrupts the script.
                Err(_) => {
                    attempts += 1;
                    self.poll_event();
                }
            }
            if attempts > MAX_ATTEMPTS || has_hung() {
                let clock = if fast_forward { "running" } else { "stopped" };
                let error = result.err().map(|error| format!("\n{error}")).unwrap_or_default();
                self.fail(&format!("gave up waiting, with the clock {clock}, for: {condition}{error}"));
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
        let has_hung = hang_detector();
        while self.eval_in_frame(url_part, &format!("Boolean({condition})")) != Some(Value::Bool(true)) {
            if has_hung() {
                self.fail(&format!("frame {url_part}: gave up waiting for: {condition}"));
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
        self.move_to(x, y);
        self.input(MOUSE, [mouse_event("mousePressed", (x, y), 1), mouse_event("mouseReleased", (x, y), 0)]);
    }

    /// Clicks the right mouse button at viewport coordinates.
    pub(crate) fn right_click_at(&mut self, x: f64, y: f64) {
        self.move_to(x, y);
        let events = [("mousePressed", 2), ("mouseReleased", 0)].map(|(kind, buttons)| {
            let mut event = mouse_event(kind, (x, y), buttons);
            event["button"] = json!("right");
            event
        });
        self.input(MOUSE, events);
    }

    /// Moves the mouse to viewport coordinates.
    pub(crate) fn move_to(&mut self, x: f64, y: f64) {
        self.input(MOUSE, [mouse_event("mouseMoved", (x, y), 0)]);
    }

    /// Drags with the left mouse button.
    pub(crate) fn drag(&mut self, from: (f64, f64), to: (f64, f64)) {
        self.move_to(from.0, from.1);
        self.input(MOUSE, [mouse_event("mousePressed", from, 1)]);
        for point in interpolate(from, to) {
            self.input(MOUSE, [mouse_event("mouseMoved", point, 1)]);
        }
        self.input(MOUSE, [mouse_event("mouseReleased", to, 0)]);
    }

    /// Scrolls the mouse wheel down by `delta_y` CSS pixels.
    pub(crate) fn wheel(&mut self, at: (f64, f64), delta_y: f64) {
        self.enlarge_window();
        self.input(
            MOUSE,
            [json!({ "type": "mouseWheel", "x": at.0, "y": at.1, "deltaX": 0, "deltaY": delta_y })],
        );
    }

    /// Taps the centre of the first element that matches `selector`.
    pub(crate) fn tap(&mut self, selector: &str) {
        let (x, y) = self.element_center(selector);
        self.tap_at(x, y);
    }

    /// Taps at viewport coordinates.
    pub(crate) fn tap_at(&mut self, x: f64, y: f64) {
        // Chromium times touches by the real clock, so a pause between the two would make this a long press.
        self.input(TOUCH, [touch_event("touchStart", Some((x, y))), touch_event("touchEnd", None)]);
        // The click follows the acknowledgement of the touch.
        self.settle();
    }

    /// Performs a one-finger drag that comes to rest before the finger lifts.
    pub(crate) fn swipe(&mut self, from: (f64, f64), to: (f64, f64)) {
        self.enlarge_window();
        let mut moves = interpolate(from, to).map(|point| touch_event("touchMove", Some(point)));
        // A finger that rests would make a long press.
        self.input(TOUCH, [touch_event("touchStart", Some(from))].into_iter().chain(moves.by_ref().take(2)));
        for event in moves {
            self.input(TOUCH, [event]);
        }
        // A finger that lifts while moving starts a fling, even if nothing scrolls. The fling lasts in real time, so
        // it can outlive the test, and the tap that stops it makes no click.
        let mut end = touch_event("touchEnd", None);
        end["timestamp"] = self.eval(&format!("(Date.now() + {SWIPE_REST_MS}) / 1000"));
        self.input(TOUCH, [end]);
    }

    /// Presses a key: `ArrowLeft`, `a`, `?`, `Control+z`, `Shift+Tab`, `Space`.
    pub(crate) fn key(&mut self, chord: &str) {
        self.input("Input.dispatchKeyEvent", key_events(chord));
    }

    /// Inserts text into the focused element.
    pub(crate) fn type_text(&mut self, text: &str) {
        self.input("Input.insertText", [json!({ "text": text })]);
    }

    /// Sends input events in one burst, once the page has handled all earlier ones.
    fn input(&mut self, method: &str, events: impl IntoIterator<Item = Value>) {
        self.wait_for("true");
        self.tab.connection.call_at_once(method, events);
    }

    /// Waits until the browser has laid out the page and the app has adapted to it. The clock stands still.
    pub(crate) fn settle(&mut self) {
        self.wait_for("harness.settle().then(() => true)");
    }

    /// Captures the viewport as a PNG at device resolution.
    pub(crate) fn viewport_png(&mut self) -> Vec<u8> {
        self.enlarge_window();
        self.capture(json!({ "format": "png" }))
    }

    /// Captures the full scrollable page as a PNG.
    pub(crate) fn full_page_png(&mut self) -> Vec<u8> {
        self.enlarge_window();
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

    /// Starts to record the browser's trace events of these categories. There can be only one trace at a time.
    pub(crate) fn start_trace(&mut self, categories: &[&str]) {
        let config = json!({ "includedCategories": categories, "excludedCategories": ["*"] });
        self.call("Tracing.start", json!({ "traceConfig": config }));
    }

    /// Ends the trace, and returns its events.
    pub(crate) fn end_trace(&mut self) -> Vec<Value> {
        self.send("Tracing.end", json!({}));
        let mut events = Vec::new();
        loop {
            let Some(mut event) = self.tab.connection.next_event(HANG_TIMEOUT) else {
                self.fail("the trace did not end")
            };
            match (event.method.as_str(), event.params["value"].as_array_mut()) {
                ("Tracing.tracingComplete", _) => return events,
                ("Tracing.dataCollected", Some(more)) => events.append(more),
                _ => self.on_event(&event),
            }
        }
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
            let params =
                json!({ "origin": self.console.origin(), "storageTypes": "local_storage,indexeddb" });
            self.send("Storage.clearDataForOrigin", params);
        }
        if self.tab.view.is_some_and(|view| !view.touch) {
            self.send(MOUSE, mouse_event("mouseMoved", (-1.0, -1.0), 0));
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
            details => {
                let text =
                    ["description", "value"].iter().find_map(|field| details["exception"][field].as_str());
                Err(text.unwrap_or("exception").to_owned())
            }
        }
    }

    /// Waits for an element to exist and stop animating, scrolls it into view and returns its centre. Panics
    /// if it is covered.
    fn element_center(&mut self, selector: &str) -> (f64, f64) {
        let quoted = Value::from(selector);
        self.wait_for(&format!("harness.isAtRest(document.querySelector({quoted}))"));
        let scroll = "scrollIntoView({ block: 'center', inline: 'center', behavior: 'instant' })";
        self.eval(&format!("void document.querySelector({quoted}).{scroll}"));
        // A pending resize or scroll could otherwise move the element from under the pointer.
        self.settle();
        let point = self.eval(&format!(
            "(() => {{
                const element = document.querySelector({quoted});
                element.{scroll};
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

    fn capture(&mut self, params: Value) -> Vec<u8> {
        assert_eq!(self.eval("harness.hasPixels"), true, "a screenshot needs a view with `has_pixels`");
        let response = self.send("Page.captureScreenshot", params);
        let data = response["data"].as_str().unwrap_or_default();
        BASE64.decode(data.as_bytes()).unwrap_or_else(|error| panic!("invalid screenshot data: {error}"))
    }

    /// Panics with `message`, the console output and the pending requests. The tab adds the page's state.
    fn fail(&mut self, message: &str) -> ! {
        self.handle_queued_events();
        let lines = self.console.lines().iter().chain(self.console.errors());
        let lines: Vec<&str> = lines.map(String::as_str).collect();
        let pending: Vec<&str> = self.console.pending_urls().collect();
        let (lines, pending) = (lines.join("\n  "), pending.join("\n  "));
        panic!("{message}\nconsole:\n  {lines}\npending requests:\n  {pending}")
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

/// Returns a function that tells whether a wait has lasted so long that some work will never end.
#[expect(clippy::disallowed_methods, reason = "measures wall-clock time")]
fn hang_detector() -> impl Fn() -> bool {
    let start = Instant::now();
    move || start.elapsed() > HANG_TIMEOUT
}

/// Returns a statement that tells `init.js` whether to rasterise canvases.
fn pixels_js(view: View) -> String {
    format!("harness.hasPixels = {};", view.has_pixels || is_exhaustive())
}

fn mouse_event(kind: &str, at: (f64, f64), buttons: u32) -> Value {
    let button = if kind == "mouseMoved" && buttons == 0 { "none" } else { "left" };
    let clicks = u32::from(kind != "mouseMoved");
    json!({ "type": kind, "x": at.0, "y": at.1, "button": button, "buttons": buttons, "clickCount": clicks })
}

fn touch_event(kind: &str, at: Option<(f64, f64)>) -> Value {
    let points: Vec<Value> = at.into_iter().map(|(x, y)| json!({ "x": x, "y": y })).collect();
    json!({ "type": kind, "touchPoints": points })
}

/// Returns evenly spaced points after `from`, up to and including `to`.
fn interpolate(from: (f64, f64), to: (f64, f64)) -> impl Iterator<Item = (f64, f64)> {
    (1..=DRAG_STEPS).map(move |step| {
        let fraction = f64::from(step) / f64::from(DRAG_STEPS);
        (from.0 + (to.0 - from.0) * fraction, from.1 + (to.1 - from.1) * fraction)
    })
}
