//! The kinds of work that the core stores. [`crate::extensions::WORK_KINDS`] has the others.

use faultscope_controller::practice::Streaks;
use faultscope_controller::progress::CompletedLessons;
use faultscope_store::{Document, Format, Kind, Registration, Stored};
use serde_json::{Value, json};

/// The completed lessons and solved puzzles.
pub(crate) const LESSONS: Kind<CompletedLessons> = Kind::new("lessons");
/// The challenges that were met in *Play*.
pub(crate) const CHALLENGES: Kind<CompletedLessons> = Kind::new("challenges");
/// The progress in the practice skills.
pub(crate) const STREAKS: Kind<Streaks> = Kind::new("streaks");
/// The lesson that is being recorded in a lab, as JSON. The suffix is `.` and the lab's id.
pub(crate) const RECORDING: Kind<Document> = Kind::new("recording");
/// The recorded lessons of release 0.1.0, which are only read.
pub(crate) const UNDATED_RECORDINGS: Kind<UndatedRecordings> = Kind::new("drafts");

/// Every kind above.
pub(crate) static ALL: &[Registration] = &[
    LESSONS.registration(),
    CHALLENGES.registration(),
    STREAKS.registration(),
    RECORDING.registration(),
    UNDATED_RECORDINGS.registration(),
];

/// Labs' ids and recorded lessons. A lab has several after an import.
pub(crate) struct UndatedRecordings(pub(crate) Vec<(String, Value)>);

impl Format for UndatedRecordings {
    fn decode(stored: &Stored) -> Self {
        Self(serde_json::from_str(stored.text()).unwrap_or_default())
    }

    fn encode(&self) -> Stored {
        Stored::new(json!(self.0).to_string())
    }

    fn merge(&mut self, other: &Self) {
        for recording in &other.0 {
            if !self.0.contains(recording) {
                self.0.push(recording.clone());
            }
        }
    }
}
