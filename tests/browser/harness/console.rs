//! Records a page's console errors, exceptions, failed requests and cross-origin requests.

use std::collections::BTreeMap;

use serde_json::Value;

use super::connection::Event;

/// A page's console output and network activity, collected from DevTools events.
#[derive(Default)]
pub(crate) struct Console {
    /// The only origin that the page may contact.
    origin: String,
    /// Whether the tab shows `about:blank`.
    is_blank: bool,
    /// All console lines, prefixed with their level.
    lines: Vec<String>,
    /// Errors that fail the test.
    errors: Vec<String>,
    /// URLs of in-flight requests, by request ID.
    pending_requests: BTreeMap<String, String>,
    /// URLs of all requests, in order.
    requested_urls: Vec<String>,
}

impl Console {
    /// Creates a recorder for a page that may contact only `origin`.
    pub(crate) fn new(origin: String, is_blank: bool) -> Self {
        Self { origin, is_blank, ..Self::default() }
    }

    pub(crate) fn origin(&self) -> &str {
        &self.origin
    }

    pub(crate) fn lines(&self) -> &[String] {
        &self.lines
    }

    pub(crate) fn errors(&self) -> &[String] {
        &self.errors
    }

    pub(crate) fn pending_urls(&self) -> impl Iterator<Item = &str> {
        self.pending_requests.values().map(String::as_str)
    }

    pub(crate) fn requested_urls(&self) -> &[String] {
        &self.requested_urls
    }

    pub(super) fn on_event(&mut self, event: &Event) {
        let params = &event.params;
        // Chromium may fetch the previous page's icon on behalf of the blank page, and then block that request.
        let is_icon_fetch = params["type"] == "Other"
            || ["text", "url"]
                .iter()
                .any(|field| params["entry"][field].as_str().is_some_and(|text| text.contains("/icon")));
        if self.is_blank && is_icon_fetch {
            return;
        }
        match &*event.method {
            "Page.frameNavigated" if params["frame"]["parentId"].is_null() => {
                self.is_blank = params["frame"]["url"] == "about:blank";
            }
            "Runtime.consoleAPICalled" => self.on_console_call(params),
            "Runtime.exceptionThrown" => {
                self.record_error(&format!("exception: {}", describe_exception(params)));
            }
            "Log.entryAdded" => self.on_log_entry(&params["entry"]),
            "Network.requestWillBeSent" => self.on_request(params),
            "Network.responseReceived" => self.on_response(&params["response"]),
            "Network.loadingFailed" => self.on_request_failed(params),
            "Network.loadingFinished" => drop(self.remove_pending(params)),
            "Inspector.targetCrashed" => self.record_error("the page crashed"),
            _ => {}
        }
    }

    fn record_error(&mut self, error: &str) {
        self.errors.push(error.to_owned());
    }

    fn on_console_call(&mut self, params: &Value) {
        let text = params["args"]
            .as_array()
            .into_iter()
            .flatten()
            .map(format_remote_object)
            .collect::<Vec<_>>()
            .join(" ");
        let level = params["type"].as_str().unwrap_or_default();
        self.lines.push(format!("{level}: {text}"));
        if matches!(level, "error" | "assert") {
            self.record_error(&format!("console {level}: {text}"));
        }
    }

    fn on_log_entry(&mut self, entry: &Value) {
        let field = |name: &str| entry[name].as_str().unwrap_or_default().to_owned();
        let line = format!("{}: {} {}", field("level"), field("text"), field("url"));
        self.lines.push(line.clone());
        if entry["level"] == "error" {
            self.record_error(&format!("browser {line}"));
        }
    }

    fn on_request(&mut self, params: &Value) {
        let url = params["request"]["url"].as_str().unwrap_or_default();
        let id = params["requestId"].as_str().unwrap_or_default();
        self.pending_requests.insert(id.to_owned(), url.to_owned());
        self.requested_urls.push(url.to_owned());
        let is_same_origin = url.strip_prefix(&self.origin).is_some_and(|path| path.starts_with('/'));
        let is_local_scheme = ["data:", "blob:", "about:"].iter().any(|scheme| url.starts_with(scheme));
        if !is_same_origin && !is_local_scheme {
            self.record_error(&format!("request to another host: {url}"));
        }
    }

    fn on_response(&mut self, response: &Value) {
        let status = response["status"].as_u64().unwrap_or_default();
        if status >= 400 {
            let url = response["url"].as_str().unwrap_or_default();
            self.record_error(&format!("request answered with {status}: {url}"));
        }
    }

    fn remove_pending(&mut self, params: &Value) -> Option<String> {
        self.pending_requests.remove(params["requestId"].as_str().unwrap_or_default())
    }

    fn on_request_failed(&mut self, params: &Value) {
        let url = self.remove_pending(params);
        // Cancellation is not an error: it happens on navigation, for example.
        if params["canceled"] != true {
            let url = url.as_deref().unwrap_or("unknown URL");
            let reason = params["errorText"].as_str().unwrap_or_default();
            self.record_error(&format!("request failed: {url}: {reason}"));
        }
    }
}

fn describe_exception(params: &Value) -> String {
    let details = &params["exceptionDetails"];
    let description = details["exception"]["description"].as_str();
    description.or(details["text"].as_str()).unwrap_or("unknown").to_owned()
}

/// Formats a DevTools `RemoteObject` as text.
fn format_remote_object(value: &Value) -> String {
    match (&value["value"], value["description"].as_str()) {
        (Value::String(text), _) => text.clone(),
        (Value::Null, Some(description)) => description.to_owned(),
        (other, _) => other.to_string(),
    }
}
