//! Key-value storage backed by `localStorage`, with an in-memory fallback.

use std::cell::RefCell;

use faultscope_core::collections::VecMap;
use web_sys::Storage;

use crate::platform::host;

thread_local! {
    static IN_MEMORY: RefCell<VecMap<&'static str, String>> = const { RefCell::new(VecMap::new()) };
}

/// Returns the value stored under `key`.
pub(crate) fn get_item(key: &'static str) -> Option<String> {
    let cached = IN_MEMORY.with_borrow(|items| items.get(key).cloned());
    cached.or_else(|| local_storage()?.get_item(key).ok().flatten())
}

/// Stores a value under `key`.
pub(crate) fn set_item(key: &'static str, value: String) {
    let is_stored = local_storage().is_some_and(|storage| storage.set_item(key, &value).is_ok());
    // If storage is unavailable or full, a copy lasts for this visit. Otherwise it would hide other tabs' changes.
    IN_MEMORY.with_borrow_mut(|items| {
        if !is_stored || items.get(key).is_some() {
            items.insert(key, value);
        }
    });
}

/// Returns whether every value stored under `key` during this visit has reached the device.
pub(crate) fn is_persistent(key: &'static str) -> bool {
    IN_MEMORY.with_borrow(|items| items.get(key).is_none())
}

/// Returns `localStorage`, unless a sandbox or the user blocks it, or the page is embedded and must store
/// nothing.
fn local_storage() -> Option<Storage> {
    web_sys::window().filter(|_| !host::is_embedded())?.local_storage().ok().flatten()
}
