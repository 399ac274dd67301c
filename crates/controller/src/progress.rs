//! The record of completed lessons, and that of the challenges met in *Play*.

use faultscope_lab::{Lab, LessonSource};
use faultscope_store::{Format, Stored};

/// A set of lessons, or of challenges, in its stored form: `LAB/ID` entries, separated by spaces.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CompletedLessons(pub String);

impl CompletedLessons {
    /// Returns whether a lesson is in the set.
    pub fn contains(&self, lab: &Lab, lesson: &str) -> bool {
        self.0.split_ascii_whitespace().any(|entry| entry.split_once('/') == Some((lab.id, lesson)))
    }

    /// Adds a lesson. Returns whether it is new.
    pub fn insert(&mut self, lab: &Lab, lesson: &str) -> bool {
        let is_new = !self.contains(lab, lesson);
        if is_new {
            self.0 = format!("{} {}/{lesson}", self.0, lab.id).trim().to_owned();
        }
        is_new
    }

    /// Adds the entries of another set. Returns whether any is new.
    pub fn merge(&mut self, other: &Self) -> bool {
        let known = self.0.split_ascii_whitespace();
        let new = other.0.split_ascii_whitespace().filter(|entry| known.clone().all(|it| it != *entry));
        let merged = known.clone().chain(new).collect::<Vec<_>>().join(" ");
        std::mem::replace(&mut self.0, merged) != self.0
    }

    /// Returns the lesson that a lab's introduction offers: the first uncompleted one, or else the first.
    pub fn suggestion(&self, lab: &'static Lab) -> Option<&'static LessonSource> {
        lab.lessons.iter().find(|lesson| !self.contains(lab, lesson.id)).or(lab.lessons.first())
    }
}

impl Format for CompletedLessons {
    fn decode(stored: &Stored) -> Self {
        Self(stored.text().to_owned())
    }

    fn encode(&self) -> Stored {
        Stored::new(self.0.clone())
    }

    fn merge(&mut self, other: &Self) {
        Self::merge(self, other);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lesson_is_identified_by_lab_and_id() {
        let [ring, lock] = ["ring", "lock"].map(|id| faultscope_catalogue::lab(id).unwrap());
        let completed = CompletedLessons("ring/hot-key lock/herd-effect".to_owned());
        assert!(completed.contains(ring, "hot-key") && completed.contains(lock, "herd-effect"));
        assert!(!completed.contains(lock, "hot-key") && !completed.contains(ring, "hot"));
        assert!(!CompletedLessons::default().contains(ring, "hot-key"));
    }
}
