//! The browser's storage. Work goes through `state::work`; this module itself stores only preferences, and what one tab
//! remembers until it is closed.

use std::cell::RefCell;

use faultscope_core::collections::VecMap;
use faultscope_store::{Device, Preference};
use js_sys::{Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::Storage;

use crate::platform::host;

/// The start of every key. Other sites may share the origin.
const KEY_PREFIX: &str = "faultscope.";

thread_local! {
    /// The preferences that could not be stored, and which last for this visit.
    static UNSAVED: RefCell<VecMap<&'static str, String>> = const { RefCell::new(VecMap::new()) };
}

/// `localStorage`, unless a sandbox or the user blocks it, or the page is embedded and must store nothing.
pub(crate) struct LocalStorage;

impl LocalStorage {
    fn open() -> Option<Storage> {
        web_sys::window().filter(|_| !host::is_embedded())?.local_storage().ok().flatten()
    }
}

impl Device for LocalStorage {
    fn get(&self, key: &str) -> Option<String> {
        get(Self::open(), key)
    }

    fn set(&self, key: &str, value: &str) -> bool {
        set(Self::open(), key, value)
    }

    fn keys(&self) -> Vec<String> {
        let Some(storage) = Self::open() else { return Vec::new() };
        let key_at = |index| Some(storage.key(index).ok()??.strip_prefix(KEY_PREFIX)?.to_owned());
        (0..storage.length().unwrap_or(0)).filter_map(key_at).collect()
    }
}

fn get(storage: Option<Storage>, key: &str) -> Option<String> {
    storage?.get_item(&[KEY_PREFIX, key].concat()).ok().flatten()
}

fn set(storage: Option<Storage>, key: &str, value: &str) -> bool {
    storage.is_some_and(|storage| storage.set_item(&[KEY_PREFIX, key].concat(), value).is_ok())
}

/// Returns the value of a preference.
pub(crate) fn preference(preference: Preference) -> Option<String> {
    let key = preference.key();
    UNSAVED.with_borrow(|unsaved| unsaved.get(key).cloned()).or_else(|| LocalStorage.get(key))
}

/// Stores a preference. If that fails, it still lasts for this visit.
pub(crate) fn set_preference(preference: Preference, value: &str) {
    let key = preference.key();
    let is_stored = LocalStorage.set(key, value);
    UNSAVED.with_borrow_mut(|unsaved| {
        if !is_stored || unsaved.get(key).is_some() {
            unsaved.insert(key, value.to_owned());
        }
    });
}

fn session_storage() -> Option<Storage> {
    web_sys::window()?.session_storage().ok().flatten()
}

/// Returns a value that this tab has stored for itself.
pub(crate) fn tab_value(key: &str) -> Option<String> {
    get(session_storage(), key)
}

/// Stores a value that survives a reload, and that no other tab sees. Returns whether it is stored.
pub(crate) fn set_tab_value(key: &str, value: &str) -> bool {
    set(session_storage(), key, value)
}

/// Returns whether the page is in a frame of another origin. Browsers keep such a frame's storage apart, and Safari deletes
/// it when it quits (webkit.org/tracking-prevention).
pub(crate) fn is_in_foreign_frame() -> bool {
    gloo::utils::window().top().ok().flatten().is_some_and(|top| top.location().href().is_err())
}

/// Asks the browser not to delete the storage when it is short of space, or after some days without a visit.
pub(crate) fn request_persistence() {
    let request = || -> Result<JsValue, JsValue> {
        let manager = Reflect::get(&gloo::utils::window().navigator(), &"storage".into())?;
        Reflect::get(&manager, &"persist".into())?.dyn_into::<Function>()?.call0(&manager)
    };
    // Without TLS there is no such function. Like a refusal, that changes nothing: users are told to keep a copy anyway.
    if let Ok(promise) = request() {
        wasm_bindgen_futures::spawn_local(async move {
            _ = wasm_bindgen_futures::JsFuture::from(js_sys::Promise::from(promise)).await;
        });
    }
}
