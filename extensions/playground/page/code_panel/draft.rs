//! The user's own program for a task, kept in local storage. Only the user's edits change it, never a link.

use faultscope_lab::{code_setting, text_setting};
use faultscope_sim::hash_text;

use crate::platform::storage;
use crate::prelude::*;

/// The storage key for the hashes of the programs that the user has run, oldest first.
const OWN_RUNS_KEY: &str = "faultscope.code-runs";
const MAX_OWN_RUNS: usize = 200;

thread_local! {
    /// The end of every storage key, which names the owner.
    static OWNER: Cell<&'static str> = const { Cell::new("") };
}

/// Switches to the programs of `owner`, or back to the playground's. Students who share a device each have their own.
pub(crate) fn set_draft_owner(owner: Option<&str>) {
    OWNER.set(owner.map_or("", |owner| text_setting::intern(format!("@{owner}"))));
}

/// Returns whether the programs belong to an assignment.
pub(super) fn is_in_assignment() -> bool {
    !OWNER.get().is_empty()
}

fn owned_key(key: &str) -> &'static str {
    text_setting::intern(format!("{key}{}", OWNER.get()))
}

/// The stored program of the task with this variant id.
#[derive(Clone, Copy)]
pub(super) struct Draft(pub(super) &'static str);

impl Draft {
    fn key(self, suffix: &str) -> &'static str {
        owned_key(&format!("faultscope.code.{}{suffix}", self.0))
    }

    pub(super) fn source(self) -> Option<String> {
        storage::get_item(self.key(""))
    }

    pub(super) fn save(self, source: String) {
        storage::set_item(self.key(""), source);
    }

    /// Returns the program that [`Draft::replace`] last replaced.
    pub(super) fn previous(self) -> Option<String> {
        storage::get_item(self.key(".previous"))
    }

    /// Replaces the whole program, and keeps the old one unless it is `starter`.
    pub(super) fn replace(self, source: String, starter: &str) {
        if let Some(old) = self.source().filter(|old| *old != source && old != starter) {
            storage::set_item(self.key(".previous"), old);
        }
        self.save(source);
    }
}

fn hash(value: &str) -> String {
    format!("{:x}", hash_text(value))
}

/// Records that the user has run the program with this setting value.
pub(super) fn record_run(value: &str) {
    let stored = storage::get_item(owned_key(OWN_RUNS_KEY)).unwrap_or_default();
    let hash = hash(value);
    let mut hashes: Vec<&str> = stored.split_whitespace().filter(|known| *known != hash).collect();
    hashes.push(&hash);
    storage::set_item(owned_key(OWN_RUNS_KEY), hashes[hashes.len().saturating_sub(MAX_OWN_RUNS)..].join(" "));
}

/// Returns whether a setting value is the starter, or a program that the user has run on this device.
pub(super) fn is_own(value: &str) -> bool {
    let hash = hash(value);
    let has_run = |stored: String| stored.split(' ').any(|known| known == hash);
    value == code_setting::STARTER || storage::get_item(owned_key(OWN_RUNS_KEY)).is_some_and(has_run)
}
