//! The Chromium process shared by all tests.
//!
//! A second instance of the test executable, the supervisor, owns Chromium and stops it when its stdin closes.
//! Chromium therefore exits with the tests on every platform, even if they are killed.

use std::io::{self, BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::{env, fs, thread};

use serde_json::{Value, json};

use super::connection::Connection;

/// The argument that makes the test executable call [`supervise`].
pub(crate) const SUPERVISOR_ARG: &str = "--supervise-chromium";

const FLAGS: &[&str] = &[
    "--headless",
    "--remote-debugging-port=0",
    "--enable-automation",
    // The same results on every machine.
    "--disable-gpu",
    "--force-color-profile=srgb",
    "--hide-scrollbars",
    "--lang=en-US",
    // Sandboxed frames get their own process, which the headless shell would not give them.
    "--site-per-process",
    // No throttling of tabs that Chromium considers hidden, unresponsive or too quick to navigate.
    "--disable-background-timer-throttling",
    "--disable-backgrounding-occluded-windows",
    "--disable-renderer-backgrounding",
    "--disable-hang-monitor",
    "--disable-ipc-flooding-protection",
    "--disable-popup-blocking",
    // No background work or traffic.
    "--disable-background-networking",
    "--disable-breakpad",
    "--disable-component-extensions-with-background-pages",
    "--disable-component-update",
    "--disable-default-apps",
    "--disable-extensions",
    "--disable-quic",
    "--disable-sync",
    "--no-default-browser-check",
    "--no-first-run",
    // No use of the system's keyring, or of shared memory, which is small in containers.
    "--password-store=basic",
    "--use-mock-keychain",
    "--disable-dev-shm-usage",
];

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
    /// The loopback port of DevTools.
    port: u16,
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
        let (port, path) = parse_url(&url).expect("Chromium should start; see the error above");
        Self {
            supervisor: Mutex::new(supervisor),
            port,
            connection: Mutex::new(Connection::open(port, path)),
        }
    }

    /// Opens a blank tab in a new browser context. Returns a connection to the tab, and the context's ID.
    pub(super) fn new_context(&self) -> (Connection, Value) {
        let context = self.call("Target.createBrowserContext", json!({}))["browserContextId"].take();
        let params = json!({ "url": "about:blank", "browserContextId": context, "newWindow": true });
        let target = self.call("Target.createTarget", params)["targetId"].take();
        (Connection::open(self.port, &format!("/devtools/page/{}", target.as_str().unwrap())), context)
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
    let mut command = Command::new(&program);
    command.args(FLAGS).arg(format!("--disable-features={}", DISABLED_FEATURES.join(",")));
    command.arg(format!("--user-data-dir={}", profile.display()));
    if is_owned_by_root(&profile) {
        // Chromium refuses to start its sandbox as root.
        command.arg("--no-sandbox");
    }
    command.arg("about:blank").stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::piped());
    let mut chromium = command.spawn().unwrap_or_else(|error| panic!("{}: {error}", program.display()));
    let (mut stderr, mut log) = (BufReader::new(chromium.stderr.take().unwrap()), String::new());
    let url = loop {
        assert!(stderr.read_line(&mut log).unwrap() > 0, "{} exited:\n{log}", program.display());
        if let Some((_, url)) = log.split_once("DevTools listening on ") {
            break url.trim();
        }
    };
    // Chromium would block on a full pipe.
    thread::spawn(move || io::copy(&mut stderr, &mut io::sink()));
    println!("{url}");

    io::copy(&mut io::stdin(), &mut io::sink()).unwrap();
    let (port, path) = parse_url(url).unwrap();
    let mut connection = Connection::open(port, path);
    connection.send("Browser.close", json!({}), None);
    chromium.wait().unwrap();
    // Chromium's child processes may still have files open.
    if let Err(error) = fs::remove_dir_all(&profile) {
        eprintln!("warning: cannot remove {}: {error}", profile.display());
    }
}

/// Returns the port and path of a URL such as `ws://127.0.0.1:41231/devtools/browser/..`.
fn parse_url(url: &str) -> Option<(u16, &str)> {
    let (_, rest) = url.trim().rsplit_once(':')?;
    let (port, path) = rest.split_at(rest.find('/')?);
    Some((port.parse().ok()?, path))
}

#[cfg(unix)]
fn is_owned_by_root(path: &Path) -> bool {
    std::os::unix::fs::MetadataExt::uid(&fs::metadata(path).unwrap()) == 0
}

#[cfg(not(unix))]
fn is_owned_by_root(_: &Path) -> bool {
    false
}
