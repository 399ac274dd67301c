//! Stores the completed lessons and challenges, the practice streaks and the preferred view. The data never leaves the device.

use faultscope_controller::practice::Streaks;
use faultscope_controller::progress::CompletedLessons;
use faultscope_lab::Lab;

use crate::platform::storage;

const LESSONS_KEY: &str = "faultscope.lessons";
const CHALLENGES_KEY: &str = "faultscope.challenges";
const STREAKS_KEY: &str = "faultscope.streaks";
const INSPECT_KEY: &str = "faultscope.inspect";

/// Returns the lessons that the user has completed.
pub(crate) fn completed_lessons() -> CompletedLessons {
    CompletedLessons(storage::get_item(LESSONS_KEY).unwrap_or_default())
}

/// Records a lesson as completed.
pub(crate) fn mark_completed(lab: &Lab, lesson: &str) {
    let mut completed = completed_lessons();
    if completed.insert(lab, lesson) {
        store_completed(completed);
    }
}

/// Replaces the lessons that the user has completed.
pub(crate) fn store_completed(completed: CompletedLessons) {
    storage::set_item(LESSONS_KEY, completed.0);
}

/// Returns the challenges that the user has met.
pub(crate) fn met_challenges() -> CompletedLessons {
    CompletedLessons(storage::get_item(CHALLENGES_KEY).unwrap_or_default())
}

/// Records challenges as met, and keeps those that another tab has recorded.
pub(crate) fn add_met_challenges(met: &CompletedLessons) {
    let mut stored = met_challenges();
    if stored.merge(met) {
        storage::set_item(CHALLENGES_KEY, stored.0);
    }
}

/// Returns the user's progress in the practice skills.
pub(crate) fn streaks() -> Streaks {
    Streaks::parse(&storage::get_item(STREAKS_KEY).unwrap_or_default())
}

/// Replaces the user's progress in the practice skills.
pub(crate) fn store_streaks(streaks: &Streaks) {
    storage::set_item(STREAKS_KEY, streaks.to_string());
}

/// Returns whether labs should open with the *Inspect* drawer.
pub(crate) fn prefers_inspect() -> bool {
    storage::get_item(INSPECT_KEY).as_deref() == Some("yes")
}

/// Records whether labs should open with the *Inspect* drawer.
pub(crate) fn set_prefers_inspect(prefers_inspect: bool) {
    storage::set_item(INSPECT_KEY, if prefers_inspect { "yes" } else { "no" }.to_owned());
}
