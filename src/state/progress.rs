//! Tracks completed lessons. The data never leaves the device.

use faultscope_labs::LabSummary;

use crate::platform::storage;

const STORAGE_KEY: &str = "faultscope.stories";

/// Returns whether the user has completed a lesson.
pub(crate) fn is_completed(lab: &str, lesson: &str) -> bool {
    contains(&storage::get_item(STORAGE_KEY).unwrap_or_default(), lab, lesson)
}

/// Records a lesson as completed.
pub(crate) fn mark_completed(lab: &str, lesson: &str) {
    let completed = storage::get_item(STORAGE_KEY).unwrap_or_default();
    if !contains(&completed, lab, lesson) {
        storage::set_item(STORAGE_KEY, format!("{completed} {lab}/{lesson}").trim().to_owned());
    }
}

/// Returns the number of completed lessons in a lab.
pub(crate) fn completed_count(lab: &LabSummary) -> usize {
    let completed = storage::get_item(STORAGE_KEY).unwrap_or_default();
    let is_in_lab = |entry: &&str| entry.split_once('/').is_some_and(|(id, _)| id == lab.id);
    // The stored list may include lessons that have since been removed.
    completed.split_ascii_whitespace().filter(is_in_lab).count().min(lab.lesson_count)
}

/// Returns whether a space-separated list of lab/lesson entries contains a lesson.
fn contains(completed: &str, lab: &str, lesson: &str) -> bool {
    completed.split_ascii_whitespace().any(|entry| entry.split_once('/') == Some((lab, lesson)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lesson_is_identified_by_lab_and_id() {
        let completed = "ring/newcomer lock/two-holders";
        assert!(contains(completed, "ring", "newcomer") && contains(completed, "lock", "two-holders"));
        assert!(
            !contains(completed, "lock", "newcomer")
                && !contains(completed, "ring", "new")
                && !contains("", "ring", "newcomer")
        );
    }
}
