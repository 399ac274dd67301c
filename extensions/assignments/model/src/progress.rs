//! Everything that a user has done on one device, and the file that carries it to another.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::hand_in::{PROGRESS_FORMAT, read_json};
use crate::{Assignment, Error, Work};

/// The assignments on a device. Entries stay in their stored form, so that one which this version cannot read is kept.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedAssignments {
    set: Vec<String>,
    hand_ins: Vec<Value>,
    /// Each assignment's id and version. See [`VersionedSite`](crate::VersionedSite).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    versions: Vec<(u32, String)>,
}

impl SavedAssignments {
    /// Returns the assignments that the user has set or graded, newest first.
    pub fn assignments(&self) -> impl Iterator<Item = Assignment> {
        self.set.iter().rev().filter_map(|link| Assignment::parse(link).ok())
    }

    /// Adds an assignment that the user has set or graded.
    pub fn remember(&mut self, assignment: &Assignment) {
        self.set.extend(Some(assignment.to_string()).filter(|link| !self.set.contains(link)));
    }

    pub(crate) fn version(&self, assignment_id: u32) -> Option<&str> {
        self.versions.iter().find(|(id, _)| *id == assignment_id).map(|(_, version)| version.as_str())
    }

    pub(crate) fn set_version(&mut self, assignment_id: u32, version: &str) {
        self.versions.retain(|(id, _)| *id != assignment_id);
        self.versions.push((assignment_id, version.to_owned()));
    }

    /// Returns every student's work, most recently stored first.
    pub fn works(&self) -> impl Iterator<Item = Work> {
        self.hand_ins.iter().rev().filter_map(|file| Work::from_json(file.clone()).ok())
    }

    /// Returns the stored work of the same student and assignment.
    pub fn find(&self, work: &Work) -> Option<Work> {
        self.works().find(|stored| stored.has_owner_of(work))
    }

    /// Stores work, replacing that of the same student and assignment.
    pub fn store(&mut self, work: &Work) {
        self.hand_ins
            .retain(|file| !Work::from_json(file.clone()).is_ok_and(|stored| stored.has_owner_of(work)));
        self.hand_ins.push(work.to_json());
    }

    /// [Merges](Work::merge) work into the stored copy, and returns the result.
    pub fn merge(&mut self, work: &Work) -> Work {
        let mut merged = self.find(work).unwrap_or_else(|| work.clone());
        merged.merge(work);
        self.store(&merged);
        merged
    }
}

/// The content of a progress file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The completed lessons, as `LAB/LESSON` entries separated by spaces.
    pub lessons: String,
    /// The streaks of *Practice*, in the form in which the page stores them.
    pub streaks: String,
    /// The assignments.
    pub assignments: SavedAssignments,
}

impl Progress {
    /// The name under which the file is saved.
    pub const FILE_NAME: &str = "faultscope-progress.json";

    /// Returns the content of the file.
    pub fn to_file(&self) -> String {
        json!({"format": PROGRESS_FORMAT, "progress": self}).to_string()
    }

    /// Reads a progress file, or a hand-in as the progress in its assignment.
    ///
    /// # Errors
    /// Returns [`Error`] if the file is neither, or if any work in it is damaged or edited.
    pub fn from_file(bytes: &[u8]) -> Result<Self, Error> {
        let file = read_json(bytes)?;
        let progress = if file["format"] == PROGRESS_FORMAT {
            Self::deserialize(&file["progress"]).map_err(|_| Error::Damaged)?
        } else {
            Self {
                assignments: SavedAssignments { hand_ins: vec![file], ..SavedAssignments::default() },
                ..Self::default()
            }
        };
        progress.assignments.hand_ins.iter().try_for_each(|file| Work::from_json(file.clone()).map(drop))?;
        Ok(progress)
    }

    /// Adds the lessons and assignments of `other`. The caller, which can read streaks, merges those.
    pub fn merge(&mut self, other: &Self) {
        let mut lessons = Vec::from_iter(self.lessons.split_whitespace());
        for lesson in other.lessons.split_whitespace() {
            lessons.extend(Some(lesson).filter(|lesson| !lessons.contains(lesson)));
        }
        self.lessons = lessons.join(" ");
        other.assignments.assignments().for_each(|assignment| self.assignments.remember(&assignment));
        for (id, version) in &other.assignments.versions {
            if self.assignments.version(*id).is_none() {
                self.assignments.set_version(*id, version);
            }
        }
        Vec::from_iter(other.assignments.works())
            .iter()
            .rev()
            .for_each(|work| _ = self.assignments.merge(work));
    }
}
