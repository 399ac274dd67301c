//! URL routing. The fragment holds the displayed run's spec, and an empty fragment means the home page.
//!
//! Only this module reads and writes the fragment. Updates replace the history entry and are debounced,
//! because browsers silently drop rapid ones.

use std::cell::{Cell, RefCell};

use faultscope_framework::run::import::percent_decode;
use faultscope_framework::run::session::Session;
use gloo::timers::callback::Timeout;
use wasm_bindgen::JsValue;
use web_sys::History;

use crate::platform::{history_state, host};
use crate::state::session_handle::SessionHandle;

/// The quiet period before the URL is updated.
const DEBOUNCE_MS: u32 = 400;

/// The page that a URL refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Route {
    /// The home page.
    Home,
    /// A run, given by an unvalidated spec.
    Run(String),
}

impl Route {
    /// Parses a fragment, with or without its `#`.
    pub(crate) fn from_fragment(fragment: &str) -> Self {
        let spec = percent_decode(fragment.strip_prefix('#').unwrap_or(fragment));
        if spec.trim().is_empty() { Self::Home } else { Self::Run(spec) }
    }

    /// Returns the route of the current URL.
    pub(crate) fn current() -> Self {
        let hash = web_sys::window().and_then(|window| window.location().hash().ok());
        Self::from_fragment(&hash.unwrap_or_default())
    }
}

/// Percent-encodes a run spec as a fragment, including the `#`.
pub(crate) fn fragment(spec: &str) -> String {
    let mut out = String::with_capacity(spec.len() + 1);
    out.push('#');
    for byte in spec.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~!$&'()*+,;=:@/?".contains(&byte) {
            out.push(byte as char);
        } else {
            out.push_str(&format!("%{byte:02X}"));
        }
    }
    out
}

/// Navigates to a run, as following a link to it does.
pub(crate) fn navigate(spec: &str) {
    if let Err(error) = gloo::utils::window().location().set_hash(&fragment(spec)) {
        web_sys::console::debug_2(&"failed to update the URL:".into(), &error);
    }
}

/// Returns the URL of the full page, without a query or fragment.
pub(crate) fn base_url() -> String {
    let Some(location) = web_sys::window().map(|window| window.location()) else { return String::new() };
    let href = location.href().unwrap_or_default();
    let page = href.split(['#', '?']).next().unwrap_or_default();
    // The embed page may be `embed.html` or `embed`, since some static hosts redirect to a URL without the
    // extension.
    let folder = page.trim_end_matches(".html").strip_suffix("/embed");
    folder.map_or_else(|| page.to_owned(), |folder| format!("{folder}/"))
}

/// Pushes a history entry for a run. An embedded page replaces the current entry instead, since it shares the
/// host's history.
pub(crate) fn push(session: &Session) {
    if host::is_embedded() {
        return replace(session);
    }
    write_history(session, |history, state, url| history.push_state_with_url(state, "", Some(url)));
}

/// Replaces the current history entry with a run.
fn replace(session: &Session) {
    write_history(session, |history, state, url| history.replace_state_with_url(state, "", Some(url)));
}

/// Restores the branches stored in the current history entry.
pub(crate) fn restore_branches(session: &mut Session) {
    let history = web_sys::window().and_then(|window| window.history().ok());
    let state = history.and_then(|history| history.state().ok()?.as_string());
    history_state::restore_branches(session, &state.unwrap_or_default());
}

fn write_history(session: &Session, update: impl FnOnce(&History, &JsValue, &str) -> Result<(), JsValue>) {
    let Some(history) = web_sys::window().and_then(|window| window.history().ok()) else { return };
    if let Err(error) = update(
        &history,
        &history_state::serialize_branches(session).into(),
        &fragment(&session.displayed_link()),
    ) {
        // A sandboxed frame cannot write history. The run continues, and the share sheet still shows its
        // spec.
        web_sys::console::debug_2(&"failed to update the URL:".into(), &error);
    }
}

/// Debounces URL updates.
#[derive(Default)]
pub(crate) struct UrlWriter {
    pending: RefCell<Option<Timeout>>,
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
    /// Schedules a URL update, replacing any pending one.
    pub(crate) fn schedule(&self, run: SessionHandle) {
        if self.is_suspended.get() {
            return;
        }
        let route = Route::current();
        let write = move || {
            // Do not overwrite a navigation whose `hashchange` event is still pending.
            if Route::current() == route {
                replace(&run.read());
            }
        };
        *self.pending.borrow_mut() = Some(Timeout::new(DEBOUNCE_MS, write));
    }

    /// Updates the URL immediately, before navigating away.
    pub(crate) fn flush(&self, run: &Session) {
        self.reset();
        replace(run);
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

#[cfg(test)]
mod tests {
    use super::*;

    fn run(spec: &str) -> Route {
        Route::Run(spec.to_owned())
    }

    #[test]
    fn empty_fragment_routes_home() {
        for empty in ["", "#", "#%20", "# "] {
            assert_eq!(Route::from_fragment(empty), Route::Home, "{empty:?}");
        }
    }

    #[test]
    fn run_spec_round_trips_through_fragment() {
        for spec in ["a:b;r1;s42;x=5;@153200+1crash.n2", "任期 1%", "a b\"<>`\u{0}", "%41", "100%"] {
            assert_eq!(Route::from_fragment(&fragment(spec)), run(spec), "{spec:?}");
        }
        assert_eq!(fragment("a:b;r1;@1+2cut.n1,n2"), "#a:b;r1;@1+2cut.n1,n2");
    }

    #[test]
    fn malformed_escapes_are_tolerated() {
        assert_eq!(Route::from_fragment("#%"), run("%"));
        assert_eq!(Route::from_fragment("#a%4"), run("a%4"));
        assert_eq!(Route::from_fragment("#a%zz%41"), run("a%zzA"));
        assert_eq!(Route::from_fragment("#%FF"), run("\u{fffd}"));
        assert_eq!(Route::from_fragment("#%é%41"), run("%éA"));
        assert_eq!(Route::from_fragment("#%+1"), run("%+1"));
    }
}
