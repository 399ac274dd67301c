//! The assignments that a device stores: those that the user has set, and every student's work.

use faultscope_store::{Format, Kind, ProgressFile, Stored};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::hand_in::{is_undated, read_json};
use crate::{Assignment, Error, Work};

/// The assignments on a device. Every release of the site shares them, so entries stay in their stored form, and those in
/// another version of the format are never removed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedAssignments {
    set: Vec<String>,
    hand_ins: Vec<Value>,
    /// Each assignment's id and version. See [`VersionedSite`](crate::VersionedSite).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    versions: Vec<(u32, String)>,
}

impl SavedAssignments {
    /// Their place in the store.
    pub const KIND: Kind<Self> = Kind::new("assignments");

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

    /// Returns every student's work, once for each assignment.
    pub fn works(&self) -> Vec<Work> {
        let mut works: Vec<Work> = Vec::new();
        for file in self.hand_ins.iter().rev() {
            if let Some(owner) = Work::owner_in(file)
                && !works.iter().any(|known| known.has_owner_of(&owner))
            {
                works.extend(self.find(&owner));
            }
        }
        works
    }

    /// Returns the stored work of the same student and assignment.
    pub fn find(&self, owner: &Work) -> Option<Work> {
        let files = self.hand_ins.iter().filter(|file| has_owner(file, owner));
        let (undated, dated): (Vec<_>, Vec<_>) = files.partition(|file| is_undated(file));
        let mut works =
            dated.into_iter().chain(undated).filter_map(|file| Work::from_json(file.clone()).ok());
        let mut work = works.next()?;
        for undated in works {
            work.merge_as_later(&undated);
        }
        Some(work)
    }

    /// [Merges](Work::merge) work into the stored copy, and returns the result.
    pub fn add(&mut self, work: &Work) -> Work {
        let stored = self.find(work);
        let mut merged = stored.clone().unwrap_or_else(|| work.clone());
        merged.merge(work);
        if stored.as_ref() != Some(&merged) {
            let is_replaced = |file: &Value| {
                has_owner(file, work) && !is_undated(file) && Work::from_json(file.clone()).is_ok()
            };
            self.hand_ins.retain(|file| !is_replaced(file));
            self.hand_ins.push(merged.to_json());
        }
        merged
    }

    /// Reads a hand-in as a progress file with only that work, and as the work itself.
    ///
    /// # Errors
    /// Returns [`Error`] if the file is too large, is no hand-in, or is damaged or edited.
    pub fn progress_in_hand_in(bytes: &[u8]) -> Result<(ProgressFile, Work), Error> {
        let work = Work::from_file(bytes)?;
        let saved = Self { hand_ins: vec![read_json(bytes)?], ..Self::default() };
        Ok((ProgressFile::with_work(&Self::KIND, &saved), work))
    }
}

fn has_owner(file: &Value, owner: &Work) -> bool {
    Work::owner_in(file).is_some_and(|own| own.has_owner_of(owner))
}

impl Format for SavedAssignments {
    fn decode(stored: &Stored) -> Self {
        serde_json::from_str(stored.text()).unwrap_or_default()
    }

    fn encode(&self) -> Stored {
        Stored::new(json!(self).to_string())
    }

    fn merge(&mut self, other: &Self) {
        for link in &other.set {
            self.set.extend(Some(link.clone()).filter(|link| !self.set.contains(link)));
        }
        for (id, version) in &other.versions {
            if self.version(*id).is_none() {
                self.set_version(*id, version);
            }
        }
        // Work that is new here keeps its form, in which the release that it belongs to can read it.
        let is_new = |file: &&Value| match Work::from_json((*file).clone()) {
            Ok(work) => self.find(&work).is_none(),
            Err(_) => !self.hand_ins.contains(file),
        };
        let new = Vec::from_iter(other.hand_ins.iter().filter(is_new).cloned());
        self.hand_ins.extend(new);
        for work in other.works() {
            self.add(&work);
        }
    }

    fn is_intact(stored: &Stored) -> bool {
        let is_intact = |file: Value| matches!(Work::from_json(file), Ok(_) | Err(Error::Version));
        serde_json::from_str(stored.text()).is_ok_and(|saved: Self| saved.hand_ins.into_iter().all(is_intact))
    }
}
