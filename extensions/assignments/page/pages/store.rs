//! Keeps assignments on the device, and moves all progress in and out of a file.

use faultscope_assignment::{Progress, SavedAssignments};
use faultscope_controller::practice::Streaks;
use faultscope_controller::progress::CompletedLessons;

use crate::platform::storage;
use crate::state::progress;

const KEY: &str = "faultscope.assignments";

/// Returns the stored assignments, including what other tabs have stored.
pub(super) fn load() -> SavedAssignments {
    storage::get_item(KEY).and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
}

/// Changes the stored assignments.
pub(super) fn edit<T>(change: impl FnOnce(&mut SavedAssignments) -> T) -> T {
    let mut saved = load();
    let result = change(&mut saved);
    storage::set_item(KEY, serde_json::json!(saved).to_string());
    result
}

/// Returns whether the last change will survive a reload.
pub(super) fn is_persistent() -> bool {
    storage::is_persistent(KEY)
}

/// Returns all progress on this device.
pub(super) fn export() -> Progress {
    Progress {
        lessons: progress::completed_lessons().0,
        streaks: progress::streaks().to_string(),
        assignments: load(),
    }
}

/// Adds a file's progress to this device's.
pub(super) fn import(imported: &Progress) {
    let mut all = export();
    let mut streaks = progress::streaks();
    all.merge(imported);
    streaks.merge(&Streaks::parse(&imported.streaks));
    progress::store_completed(CompletedLessons(all.lessons));
    progress::store_streaks(&streaks);
    edit(|saved| *saved = all.assignments);
}
