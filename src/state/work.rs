//! The page's only access to stored work. Each kind is declared in [`kinds`](super::kinds), or by an extension.

use faultscope_store::{FileError, Format, Kind, ProgressFile, Registration, Store};
use gloo::events::{EventListener, EventListenerOptions};

use crate::platform::files;
use crate::platform::storage::{self, LocalStorage};
use crate::prelude::*;

/// The event on the window by which this tab reports what `storage` reports of the others.
const CHANGE_EVENT: &str = "faultscope-work";

thread_local! {
    static STORE: RefCell<Store<LocalStorage>> = const { RefCell::new(Store::new(LocalStorage)) };
    /// Whether this tab has changed any work.
    static HAS_WRITTEN: Cell<bool> = const { Cell::new(false) };
    /// Whether the user has exported the work since then.
    static IS_EXPORTED: Cell<bool> = const { Cell::new(false) };
    /// The key of the work that the page around this one stores too, if any.
    static KEPT_BY_HOST: Cell<Option<&'static str>> = const { Cell::new(None) };
}

/// The reason why work may be lost.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Risk {
    /// A write has failed, so only this tab has the work.
    Unsaved,
    /// The browser may delete the storage when it quits.
    Temporary,
}

/// Returns a piece of work. `suffix` follows the kind's key.
pub(crate) fn read<T: Format>(kind: &Kind<T>, suffix: &str) -> T {
    STORE.with_borrow(|store| store.read(kind, suffix))
}

/// Changes a piece of work, starting from what any tab has stored.
pub(crate) fn edit<T: Format, R>(kind: &Kind<T>, suffix: &str, change: impl FnOnce(&mut T) -> R) -> R {
    let old_risk = risk();
    let result = STORE.with_borrow_mut(|store| store.edit(kind, suffix, change));
    HAS_WRITTEN.set(true);
    IS_EXPORTED.set(false);
    if risk() != old_risk {
        announce_change();
    }
    result
}

/// Returns the reason why work may be lost, if there is one. An embed is not meant to store any.
pub(crate) fn risk() -> Option<Risk> {
    if !HAS_WRITTEN.get() || host::is_embedded() {
        None
    } else if STORE.with_borrow(|store| store.unsaved_keys().any(|key| Some(key) != KEPT_BY_HOST.get())) {
        Some(Risk::Unsaved)
    } else {
        (KEPT_BY_HOST.get().is_none() && storage::is_in_foreign_frame()).then_some(Risk::Temporary)
    }
}

/// Records that the page around this one, such as a learning platform's, stores a kind of work and reports its own
/// failures.
pub(crate) fn set_kept_by_host<T>(kind: &Kind<T>) {
    KEPT_BY_HOST.set(Some(kind.key));
}

/// Makes the browser ask before it leaves a page whose work is neither saved nor exported, until the result is dropped.
pub(crate) fn guard_unsaved() -> EventListener {
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(&gloo::utils::window(), "beforeunload", options, |event| {
        if risk() == Some(Risk::Unsaved) && !IS_EXPORTED.get() {
            event.prevent_default();
        }
    })
}

/// Downloads all work. Returns whether the browser allowed that.
pub(crate) fn export() -> bool {
    let text = STORE.with_borrow(Store::export).to_text();
    IS_EXPORTED.set(files::download_text(ProgressFile::NAME, "application/json", &text).is_ok());
    IS_EXPORTED.get()
}

/// Adds a file's work to the stored work.
///
/// # Errors
/// Returns [`FileError`], and changes nothing, if the work is damaged.
pub(crate) fn import(file: &ProgressFile, kinds: &[Registration]) -> Result<(), FileError> {
    STORE.with_borrow_mut(|store| store.import(file, kinds))?;
    HAS_WRITTEN.set(true);
    announce_change();
    Ok(())
}

/// Returns the time that a change of a document gets, in milliseconds since 1970.
pub(crate) fn now_ms() -> u64 {
    js_sys::Date::now() as u64
}

fn announce_change() {
    let event = Event::new(CHANGE_EVENT);
    if let Err(error) = event.and_then(|event| gloo::utils::window().dispatch_event(&event)) {
        web_sys::console::error_2(&"failed to announce a change of the stored work:".into(), &error);
    }
}

/// Reports another tab's change, an import, and a change of the [`risk`], until the result is dropped.
pub(crate) fn listen(on_change: &Callback<()>) -> [EventListener; 2] {
    ["storage", CHANGE_EVENT].map(|name| {
        let on_change = on_change.clone();
        EventListener::new(&gloo::utils::window(), name, move |_| on_change.emit(()))
    })
}

/// Renders the component again after everything that [`listen`] reports.
#[hook]
pub(crate) fn use_changes() {
    let update = use_force_update();
    use_effect_with((), move |()| {
        let listeners = listen(&Callback::from(move |()| update.force_update()));
        move || drop(listeners)
    });
}
