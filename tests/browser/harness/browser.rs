//! The Chromium process shared by all tests. It starts on first use and exits with the test process, even if
//! that is killed.

use std::io::{BufRead, BufReader};
use std::path::PathBuf;
use std::process::{Child, ChildStderr, Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::Duration;
use std::{fs, thread};

use serde_json::json;

use super::connection::Connection;
use super::path_search::{CHROMIUM_NAMES, chromium};

/// Generous enough for a heavily loaded machine.
const START_TIMEOUT: Duration = Duration::from_secs(60);

/// Chromium's command-line flags. The sandbox is unavailable to root in a container; most other flags disable
/// background traffic and throttling.
const FLAGS: [&str; 17] = [
    "--headless=new",
    "--no-sandbox",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--disable-quic",
    "--no-first-run",
    "--no-default-browser-check",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-extensions",
    "--disable-backgrounding-occluded-windows",
    "--disable-renderer-backgrounding",
    "--disable-background-timer-throttling",
    "--force-color-profile=srgb",
    "--remote-debugging-port=0",
    NO_ADDRESS_BAR,
];

/// Disables the WebUI address bar of recent versions. It loads about a hundred scripts per window even when
/// headless, which doubles the test time.
const NO_ADDRESS_BAR: &str =
    "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,AiModeOmniboxEntryPoint";

/// A shell script that starts Chromium and blocks until stdin closes, which happens however the test process
/// exits. It then kills Chromium and removes the profile directory (its first argument).
const WATCHDOG_SCRIPT: &str =
    "profile=$1; shift; \"$@\" </dev/null & read -r _; kill $!; wait $!; rm -rf \"$profile\"";

/// A running Chromium process.
pub(crate) struct Browser {
    /// Keeps the stdin of [`WATCHDOG_SCRIPT`] open for the lifetime of this process.
    _watchdog: Child,
    /// Address of the DevTools server, such as `127.0.0.1:41231`.
    host: String,
    connection: Mutex<Connection>,
}

impl Browser {
    /// Returns the shared browser, starting it on first use.
    pub(crate) fn shared() -> &'static Self {
        static BROWSER: OnceLock<Browser> = OnceLock::new();
        BROWSER.get_or_init(Self::start)
    }

    fn start() -> Self {
        let program = chromium().unwrap_or_else(|| {
            let names = CHROMIUM_NAMES.join(", ");
            panic!("no Chromium: install chromium, or set CHROME to its path; looked for {names} in PATH")
        });
        let profile = create_profile_dir();
        let mut watchdog = Command::new("sh")
            .args(["-c", WATCHDOG_SCRIPT, "sh"])
            .arg(&profile)
            .arg(&program)
            .args(FLAGS)
            .arg(format!("--user-data-dir={}", profile.display()))
            .arg("about:blank")
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap_or_else(|error| panic!("sh: {error}"));
        let stderr = watchdog.stderr.take().expect("stderr should be piped");
        let url = watch_for_devtools_url(stderr).recv_timeout(START_TIMEOUT).unwrap_or_else(|_| {
            panic!("{}: DevTools did not start within {START_TIMEOUT:?}", program.display())
        });
        let host = url.trim_start_matches("ws://").split('/').next().unwrap_or_default().to_owned();
        let connection = Mutex::new(Connection::open(&url));
        Self { _watchdog: watchdog, host, connection }
    }

    /// Opens a blank page with isolated storage. Returns its target ID and browser context ID.
    pub(crate) fn new_page(&self) -> (String, String) {
        let mut connection = self.connection.lock().unwrap_or_else(PoisonError::into_inner);
        let context = connection.call("Target.createBrowserContext", json!({}))["browserContextId"].clone();
        let params = json!({ "url": "about:blank", "browserContextId": context, "newWindow": true });
        let target = connection.call("Target.createTarget", params)["targetId"].clone();
        (expect_string(&target), expect_string(&context))
    }

    /// Closes a page and discards its storage.
    pub(crate) fn close_page(&self, context: &str) {
        let mut connection = self.connection.lock().unwrap_or_else(PoisonError::into_inner);
        connection.call("Target.disposeBrowserContext", json!({ "browserContextId": context }));
    }

    /// Returns the DevTools WebSocket URL of a page.
    pub(crate) fn page_url(&self, target: &str) -> String {
        format!("ws://{}/devtools/page/{target}", self.host)
    }
}

fn create_profile_dir() -> PathBuf {
    let folder = std::env::temp_dir().join(format!("faultscope-browser-{}", std::process::id()));
    fs::create_dir_all(&folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    folder
}

/// Extracts the DevTools URL from stderr, and keeps draining the pipe so that Chromium never blocks.
fn watch_for_devtools_url(stderr: ChildStderr) -> Receiver<String> {
    let (sender, url) = channel();
    thread::spawn(move || {
        for line in BufReader::new(stderr).lines().map_while(Result::ok) {
            if let Some(url) = line.strip_prefix("DevTools listening on ") {
                // Sending fails only if the receiver has already reported a timeout.
                let _ = sender.send(url.trim().to_owned());
            }
        }
    });
    url
}

fn expect_string(value: &serde_json::Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("expected a string from the browser, got {value}")).to_owned()
}
