//! The Chromium process shared by all tests.
//!
//! A second instance of the test executable, the supervisor, owns Chromium and stops it when its stdin closes.
//! Chromium therefore exits with the tests on every platform, even if they are killed.

use std::io::{self, BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::Duration;
use std::{env, fs};

use chromiumoxide::BrowserConfig;
use serde_json::{Value, json};

use super::connection::{Connection, new_runtime};

/// The argument that makes the test executable call [`supervise`].
pub(crate) const SUPERVISOR_ARG: &str = "--supervise-chromium";

/// The time allowed for Chromium to start, generous enough for a heavily loaded machine.
const START_TIMEOUT: Duration = Duration::from_secs(60);

/// Flags in addition to chromiumoxide's defaults, which disable background traffic and throttling.
const FLAGS: &[&str] =
    &["disable-gpu", "disable-quic", "disable-component-update", "no-default-browser-check"];

const DISABLED_FEATURES: &[&str] = &[
    // The address bar loads about a hundred scripts per window even when headless.
    "WebUIOmniboxPopup",
    "WebUIOmniboxAimPopup",
    "WebUIOmniboxFullPopup",
    "AiModeOmniboxEntryPoint",
    // Without these, a tab keeps its renderer across navigations, which makes a page load a third cheaper.
    "BackForwardCache",
    "RenderDocument",
    "ProactivelySwapBrowsingInstance",
    "SpareRendererForSitePerProcess",
    // Input is discarded while a new page's first paint is held back.
    "PaintHolding",
    "Translate",
    "OptimizationHints",
];

static BROWSER: OnceLock<Browser> = OnceLock::new();

/// A running Chromium process.
pub(crate) struct Browser {
    supervisor: Mutex<Child>,
    /// The prefix of DevTools URLs, such as `ws://127.0.0.1:41231/devtools`.
    base_url: String,
    connection: Mutex<Connection>,
}

impl Browser {
    /// Returns the shared browser, starting it on first use.
    pub(super) fn shared() -> &'static Self {
        BROWSER.get_or_init(Self::start)
    }

    /// Stops the shared browser, if it was started, and waits for it to exit.
    pub(crate) fn shut_down() {
        if let Some(browser) = BROWSER.get() {
            // `wait` closes stdin first.
            let status = browser.supervisor.lock().unwrap().wait().unwrap();
            assert!(status.success(), "Chromium's supervisor failed: {status}");
        }
    }

    fn start() -> Self {
        let mut supervisor = Command::new(env::current_exe().unwrap())
            .arg(SUPERVISOR_ARG)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("the supervisor should start");
        let mut url = String::new();
        BufReader::new(supervisor.stdout.take().unwrap()).read_line(&mut url).unwrap();
        let (base_url, _) = url.split_once("/browser/").expect("Chromium should start; see the error above");
        Self {
            supervisor: Mutex::new(supervisor),
            base_url: base_url.to_owned(),
            connection: Mutex::new(Connection::open(url.trim())),
        }
    }

    /// Opens a blank tab in a new browser context. Returns a connection to the tab, and the context's ID.
    pub(super) fn new_context(&self) -> (Connection, Value) {
        let context = self.call("Target.createBrowserContext", json!({}))["browserContextId"].take();
        let params = json!({ "url": "about:blank", "browserContextId": context, "newWindow": true });
        let target = self.call("Target.createTarget", params)["targetId"].take();
        (Connection::open(&format!("{}/page/{}", self.base_url, target.as_str().unwrap())), context)
    }

    /// Closes a browser context's tabs and discards its storage.
    pub(super) fn close_context(&self, context: &Value) {
        self.call("Target.disposeBrowserContext", json!({ "browserContextId": context }));
    }

    fn call(&self, method: &str, params: Value) -> Value {
        self.connection.lock().unwrap_or_else(PoisonError::into_inner).call(method, params)
    }
}

/// Starts Chromium and prints its DevTools URL. When stdin closes, stops Chromium and removes its profile.
pub(crate) fn supervise() {
    let program = faultscope_devserver::find_chromium().unwrap_or_else(|error| panic!("{error}"));
    let profile = env::temp_dir().join(format!("faultscope-browser-{}", std::process::id()));
    fs::create_dir_all(&profile).unwrap();
    let mut config = BrowserConfig::builder()
        .chrome_executable(&program)
        .user_data_dir(&profile)
        .new_headless_mode()
        .launch_timeout(START_TIMEOUT)
        .args(FLAGS.iter().copied())
        .arg(("disable-features", DISABLED_FEATURES));
    if is_owned_by_root(&profile) {
        // Chromium refuses to start its sandbox as root.
        config = config.no_sandbox();
    }
    let runtime = new_runtime();
    let (mut browser, _) = runtime
        .block_on(chromiumoxide::Browser::launch(config.build().unwrap()))
        .unwrap_or_else(|error| panic!("{}: {error}", program.display()));
    println!("{}", browser.websocket_address());

    io::copy(&mut io::stdin(), &mut io::sink()).unwrap();
    Connection::open(browser.websocket_address()).close_browser();
    runtime.block_on(browser.wait()).unwrap();
    // Chromium's child processes may still have files open.
    if let Err(error) = fs::remove_dir_all(&profile) {
        eprintln!("warning: cannot remove {}: {error}", profile.display());
    }
}

#[cfg(unix)]
fn is_owned_by_root(path: &Path) -> bool {
    std::os::unix::fs::MetadataExt::uid(&fs::metadata(path).unwrap()) == 0
}

#[cfg(not(unix))]
fn is_owned_by_root(_: &Path) -> bool {
    false
}
