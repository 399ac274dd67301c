//! Reads and records the completed lessons and challenges, the practice streaks and the preferred view. The data never leaves
//! the device.

use faultscope_controller::practice::Streaks;
use faultscope_controller::progress::CompletedLessons;
use faultscope_lab::Lab;
use faultscope_store::{Format, Preference};

use super::kinds::{CHALLENGES, LESSONS, STREAKS};
use super::work;
use crate::platform::storage;

/// Returns the lessons that the user has completed.
pub(crate) fn completed_lessons() -> CompletedLessons {
    work::read(&LESSONS, "")
}

/// Records a lesson as completed.
pub(crate) fn mark_completed(lab: &Lab, lesson: &str) {
    work::edit(&LESSONS, "", |completed| completed.insert(lab, lesson));
}

/// Returns the challenges that the user has met.
pub(crate) fn met_challenges() -> CompletedLessons {
    work::read(&CHALLENGES, "")
}

/// Records challenges as met.
pub(crate) fn add_met_challenges(met: &CompletedLessons) {
    work::edit(&CHALLENGES, "", |stored| Format::merge(stored, met));
}

/// Returns the user's progress in the practice skills.
pub(crate) fn streaks() -> Streaks {
    work::read(&STREAKS, "")
}

/// Changes the user's progress in the practice skills.
pub(crate) fn edit_streaks(change: impl FnOnce(&mut Streaks)) {
    work::edit(&STREAKS, "", change);
}

/// Returns whether labs should open with the *Inspect* drawer.
pub(crate) fn prefers_inspect() -> bool {
    storage::preference(Preference::Inspect).as_deref() == Some("yes")
}

/// Records whether labs should open with the *Inspect* drawer.
pub(crate) fn set_prefers_inspect(prefers_inspect: bool) {
    storage::set_preference(Preference::Inspect, if prefers_inspect { "yes" } else { "no" });
}
