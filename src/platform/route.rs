//! URL routing. The fragment holds the displayed run's spec, and an empty fragment means the home page.
//!
//! In the app, only this module reads and writes the fragment. Updates replace the history entry and are debounced,
//! because browsers drop rapid ones: WebKit allows 100 in 10 s.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use faultscope_controller::url;
use faultscope_controller::url::{HistoryEntry, Route, fragment};
use faultscope_framework::run::session::Session;
use gloo::timers::callback::Timeout;
use wasm_bindgen::JsValue;
use web_sys::History;

use crate::platform::host;

/// The quiet period before the URL is updated.
const DEBOUNCE_MS: u32 = 400;

/// Navigates to a run, as following a link to it does.
pub(crate) fn navigate(spec: &str) {
    if let Err(error) = gloo::utils::window().location().set_hash(&fragment(spec)) {
        web_sys::console::debug_2(&"failed to update the URL:".into(), &error);
    }
}

/// Returns the URL of the full page, without a query or fragment. A copy of only the player names it in `data-site`; if
/// that is empty, links lead to the embed page itself.
pub(crate) fn base_url() -> String {
    let Some(location) = web_sys::window().map(|window| window.location()) else { return String::new() };
    let href = location.href().unwrap_or_default();
    let page = href.split(['#', '?']).next().unwrap_or_default();
    if let Some(site) = host::root().and_then(|root| root.get_attribute("data-site")) {
        return if site.is_empty() { page.to_owned() } else { site };
    }
    // The embed page may be `embed.html` or `embed`, since some static hosts redirect to a URL without the
    // extension.
    let folder = page.trim_end_matches(".html").strip_suffix("/embed");
    folder.map_or_else(|| page.to_owned(), |folder| format!("{folder}/"))
}

/// Pushes a history entry for a run. An embedded page replaces the current entry instead, since it shares the
/// host's history.
pub(crate) fn push(entry: &HistoryEntry) {
    if host::is_embedded() {
        return replace(entry);
    }
    write_history(entry, |history, state, url| history.push_state_with_url(state, "", Some(url)));
}

/// Replaces the current history entry with a run.
fn replace(entry: &HistoryEntry) {
    write_history(entry, |history, state, url| history.replace_state_with_url(state, "", Some(url)));
}

/// Replaces the fragment, given without its `#`, but does not navigate.
pub(crate) fn replace_fragment(text: &str) {
    replace(&HistoryEntry { fragment: fragment(text), state: String::new() });
}

/// Returns the text stored in the current history entry.
pub(crate) fn state() -> String {
    let history = web_sys::window().and_then(|window| window.history().ok());
    history.and_then(|history| history.state().ok()?.as_string()).unwrap_or_default()
}

/// Restores the state stored in the current history entry.
pub(crate) fn restore_state(session: &mut Session) {
    url::restore_state(session, &state());
}

fn write_history(entry: &HistoryEntry, update: impl FnOnce(&History, &JsValue, &str) -> Result<(), JsValue>) {
    let Some(history) = web_sys::window().and_then(|window| window.history().ok()) else { return };
    if let Err(error) = update(&history, &entry.state.as_str().into(), &entry.fragment) {
        // A sandboxed frame cannot write history. The run continues, and the share sheet still shows its
        // spec.
        web_sys::console::debug_2(&"failed to update the URL:".into(), &error);
    }
}

/// An update that waits: the route that it replaces, and the function that gives the new entry.
type Update = Rc<Cell<Option<(Route, Box<dyn FnOnce() -> HistoryEntry>)>>>;

fn perform(update: &Update) {
    // Do not overwrite a navigation whose `hashchange` event is still pending.
    if let Some((route, entry)) = update.take()
        && current() == route
    {
        replace(&entry());
    }
}

/// Debounces URL updates.
#[derive(Default)]
pub(crate) struct UrlWriter {
    pending: RefCell<Option<(Update, Timeout)>>,
    /// Whether updates are suspended because the URL names a page that is still loading.
    is_suspended: Cell<bool>,
}

impl PartialEq for UrlWriter {
    /// Compares by identity, so that internal state never triggers a re-render.
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

impl UrlWriter {
    /// Schedules a URL update, replacing any pending one. `entry` is called only when it is due.
    pub(crate) fn schedule(&self, entry: impl FnOnce() -> HistoryEntry + 'static) {
        if self.is_suspended.get() {
            return;
        }
        let update: Update = Rc::new(Cell::new(Some((current(), Box::new(entry)))));
        let due = update.clone();
        *self.pending.borrow_mut() = Some((update, Timeout::new(DEBOUNCE_MS, move || perform(&due))));
    }

    /// Performs a scheduled update at once, before the URL is read or left.
    pub(crate) fn finish(&self) {
        if let Some((update, _timer)) = self.pending.take() {
            perform(&update);
        }
    }

    /// Updates the URL immediately, before navigating away.
    pub(crate) fn flush(&self, entry: &HistoryEntry) {
        self.reset();
        replace(entry);
    }

    /// Returns whether the URL names a page that is still loading.
    pub(crate) fn is_suspended(&self) -> bool {
        self.is_suspended.get()
    }

    /// Cancels any pending update and ends a suspension.
    pub(crate) fn reset(&self) {
        *self.pending.borrow_mut() = None;
        self.is_suspended.set(false);
    }

    /// Suspends updates until the requested page has loaded or been abandoned.
    pub(crate) fn suspend(&self) {
        self.reset();
        self.is_suspended.set(true);
    }
}

/// Returns the route of the current URL.
pub(crate) fn current() -> Route {
    Route::from_fragment(&fragment_text())
}

/// Returns the current URL's fragment as it is written, with its `#`.
pub(crate) fn fragment_text() -> String {
    web_sys::window().and_then(|window| window.location().hash().ok()).unwrap_or_default()
}
