//! Tracks completed lessons. The data never leaves the device.

use faultscope_framework::lab::Lab;
use faultscope_labs::LabSummary;

use crate::platform::storage;

const STORAGE_KEY: &str = "faultscope.stories";

/// Returns whether the user has completed a lesson.
pub(crate) fn is_completed(lab: &Lab, lesson: &str) -> bool {
    contains(&storage::get_item(STORAGE_KEY).unwrap_or_default(), lab, lesson)
}

/// Records a lesson as completed.
pub(crate) fn mark_completed(lab: &Lab, lesson: &str) {
    let completed = storage::get_item(STORAGE_KEY).unwrap_or_default();
    if !contains(&completed, lab, lesson) {
        storage::set_item(STORAGE_KEY, format!("{completed} {}/{lesson}", lab.id).trim().to_owned());
    }
}

/// Returns the number of completed lessons in a lab.
pub(crate) fn completed_count(lab: &LabSummary) -> usize {
    let completed = storage::get_item(STORAGE_KEY).unwrap_or_default();
    let is_in_lab = |entry: &&str| entry.split_once('/').is_some_and(|(id, _)| id == lab.id);
    // The stored list may include lessons that have since been removed.
    completed.split_ascii_whitespace().filter(is_in_lab).count().min(lab.lesson_count)
}

/// Returns whether a space-separated list of lab/lesson entries contains a lesson, under any of its ids.
fn contains(completed: &str, lab: &Lab, lesson: &str) -> bool {
    let mut entries = completed.split_ascii_whitespace().filter_map(|entry| entry.split_once('/'));
    entries.any(|(lab_id, id)| lab_id == lab.id && lab.current_lesson_id(id) == lesson)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lesson_is_identified_by_lab_and_id() {
        let [ring, lock] = ["ring", "lock"].map(|id| faultscope_labs::lab(id).unwrap());
        let completed = "ring/hot-key lock/lock-delay";
        assert!(contains(completed, ring, "hot-key") && contains(completed, lock, "lock-delay"));
        assert!(!contains(completed, lock, "hot-key") && !contains(completed, ring, "hot"));
        assert!(!contains("", ring, "hot-key"));
    }

    #[test]
    fn progress_follows_a_renamed_lesson_but_not_a_merged_one() {
        let lock = faultscope_labs::lab("lock").unwrap();
        assert!(contains("lock/two-holders", lock, "lease-expires-during-pause"));
        assert!(!contains("lock/ten-clients-pause", lock, "lease-expires-during-pause"));
    }
}
