//! A pool of browser tabs, each in its own browser context.
//!
//! Opening a lab costs about 1.7 s of CPU time in a new context, 0.7 s in a used tab, and 0.3 s if the app is
//! already running there.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Mutex;

use serde_json::{Value, json};

use super::browser::Browser;
use super::connection::Connection;
use super::runner::add_to_report;
use super::view::View;

static IDLE_TABS: Mutex<Vec<Tab>> = Mutex::new(Vec::new());

/// A browser tab. Dropping it closes its context.
pub(super) struct Tab {
    pub(super) connection: Connection,
    /// The current device emulation.
    pub(super) view: Option<View>,
    /// Whether the tab was released with the app running and in its initial state. Otherwise it is blank.
    pub(super) has_app: bool,
    context: Value,
    init_script_id: Option<Value>,
}

impl Tab {
    /// Opens a tab in a new context, with the DevTools events that report errors enabled.
    pub(super) fn new() -> Self {
        let (mut connection, context) = Browser::shared().new_context();
        for domain in ["Page", "Runtime", "Log", "Inspector"] {
            connection.call(&format!("{domain}.enable"), json!({}));
        }
        // Otherwise DevTools encodes and keeps the body of every response.
        connection.call("Network.enable", json!({ "maxTotalBufferSize": 0, "maxResourceBufferSize": 0 }));
        let attach = json!({ "autoAttach": true, "waitForDebuggerOnStart": false, "flatten": true });
        connection.call("Target.setAutoAttach", attach);
        // Background pages stop rendering, which would stall anything that waits for a frame.
        connection.call("Emulation.setFocusEmulationEnabled", json!({ "enabled": true }));
        Self { connection, view: None, has_app: false, context, init_script_id: None }
    }

    /// Takes the idle tab that needs the least preparation, or opens one.
    pub(super) fn acquire(view: View, wants_app: bool) -> Self {
        let mut idle = IDLE_TABS.lock().unwrap();
        // Keep touch and mouse tabs apart, so that a phone never inherits a hovering mouse.
        let usable =
            idle.iter().enumerate().filter(|(_, tab)| tab.view.is_some_and(|old| old.touch == view.touch));
        let best = usable.max_by_key(|(_, tab)| (tab.has_app == wants_app, tab.view == Some(view)));
        let tab = best.map(|(index, _)| index).map(|index| idle.remove(index));
        drop(idle);
        tab.unwrap_or_else(Self::new)
    }

    /// Returns the tab to the pool.
    pub(super) fn release(self) {
        IDLE_TABS.lock().unwrap().push(self);
    }

    /// Replaces the script that runs first in every new document.
    pub(super) fn set_init_script(&mut self, source: &str) {
        if let Some(id) = self.init_script_id.take() {
            self.connection.call("Page.removeScriptToEvaluateOnNewDocument", json!({ "identifier": id }));
        }
        let mut added =
            self.connection.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": source }));
        self.init_script_id = Some(added["identifier"].take());
    }
}

impl Drop for Tab {
    fn drop(&mut self) {
        if !std::thread::panicking() {
            return Browser::shared().close_context(&self.context);
        }
        // The test has already failed, and a second panic would abort all other tests.
        let _ = catch_unwind(AssertUnwindSafe(|| {
            let params = json!({ "expression": "harness.describe()" });
            let response = self.connection.try_call("Runtime.evaluate", params, None).unwrap_or_default();
            add_to_report(format!(
                "page:\n{}",
                response["result"]["value"].as_str().unwrap_or("  no response")
            ));
            Browser::shared().close_context(&self.context);
        }));
    }
}
