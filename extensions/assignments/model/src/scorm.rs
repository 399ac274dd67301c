//! Assignments in a learning platform, through SCORM 1.2.
//!
//! A [`package()`] has a launch page that shows the single-file build in a frame. The launch page (`scorm/launch.js`)
//! talks to the platform, so the session outlives any navigation within the app. A [`Launch`] decides what is stored.

mod package;

use faultscope_sim::hash_text;
use serde::{Deserialize, Serialize};

pub use self::package::{APP_FILE, package};
use crate::{Answer, Assignment, Attempt, Error, MAX_ITEMS, Name, Scorecard, Work};

/// The size of `cmi.suspend_data`, in characters (SCORM 1.2 Run-Time Environment, section 3.4.4).
const SUSPEND_DATA_CHARS: usize = 4_096;
/// The room for the numbers of all items, each with a separator.
const ITEM_LIST_CHARS: usize = 3 * MAX_ITEMS;
/// The length to which the platform's name and id are each shortened, in characters.
const NAME_PART_CHARS: usize = 45;

/// What the platform knows about the student.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Launch {
    /// `cmi.core.student_id`.
    pub student_id: String,
    /// `cmi.core.student_name`.
    pub student_name: String,
    /// The [`Report::suspend_data`] that was stored last, or nothing.
    pub suspend_data: String,
}

/// What to store in the platform, and what to tell the student about it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    /// The numbers of the omitted and missing items, a colon, and the compact work. It is `None` while there are no
    /// answers, so that merely opening the assignment overwrites nothing.
    pub suspend_data: Option<String>,
    /// The score from 0 to 100, unless grading is in progress.
    pub percent: Option<u32>,
    /// Whether every task is finished.
    pub is_complete: bool,
    /// Whether the platform holds work that cannot be read.
    pub is_unreadable: bool,
    /// The numbers of the items whose program or run does not fit.
    pub omitted: Vec<u8>,
    /// The numbers of the items that were omitted earlier, and that this browser does not have.
    pub missing: Vec<u8>,
}

impl Launch {
    /// Returns the stored work, or else empty work. Stored work keeps its name, and so its seeds, if the student is renamed.
    ///
    /// # Errors
    /// Returns [`Error::Name`] if the platform does not identify the student.
    pub fn work(&self, assignment: &Assignment) -> Result<Work, Error> {
        match self.stored(assignment) {
            Some((work, _)) => Ok(work),
            None => Ok(Work::new(assignment.clone(), self.name()?)),
        }
    }

    /// Returns a name that includes the id, because two students may have the same name.
    fn name(&self) -> Result<Name, Error> {
        let name = String::from_iter(self.student_name.chars().take(NAME_PART_CHARS));
        Name::new(&match &self.student_id {
            id if id.len() > NAME_PART_CHARS => format!("{name} ({:x})", hash_text(id)),
            id => format!("{name} ({id})"),
        })
    }

    /// Returns the stored work and the numbers of the items that it lacks.
    fn stored(&self, assignment: &Assignment) -> Option<(Work, Vec<u8>)> {
        let (items, text) = self.suspend_data.split_once(':')?;
        let items = items.split_terminator(',').map(|item| item.parse().ok()).collect::<Option<_>>()?;
        Some((Work::from_compact(assignment, text).ok()?, items))
    }

    /// Returns the report for the student's current work.
    pub fn report(&self, card: &Scorecard) -> Report {
        let work = card.work();
        let stored = self.stored(&card.work().assignment);
        let is_unreadable = stored.is_none() && !self.suspend_data.is_empty();
        let text = work.to_compact(SUSPEND_DATA_CHARS - ITEM_LIST_CHARS).text;
        let kept = Work::from_compact(&work.assignment, &text).map(|kept| kept.attempts).unwrap_or_default();
        let long = Vec::from_iter(work.attempts.iter().filter(|attempt| is_long(attempt)));
        let mut missing = stored.map(|(_, items)| items).unwrap_or_default();
        missing.retain(|item| !long.iter().any(|attempt| attempt.task.0 == *item));
        let mut omitted = Vec::from_iter(long.iter().filter(|it| !kept.contains(it)).map(|it| it.task.0));
        omitted.dedup();
        let items = Vec::from_iter(omitted.iter().chain(&missing).map(u8::to_string)).join(",");
        Report {
            suspend_data: (!work.attempts.is_empty()).then(|| format!("{items}:{text}")),
            percent: card.points().map(|points| points.percent_of(card.list().max_points())),
            is_complete: card.is_finished(),
            is_unreadable,
            omitted,
            missing,
        }
    }
}

/// Returns whether an attempt is a program or a run.
const fn is_long(attempt: &Attempt) -> bool {
    matches!(attempt.answer, Answer::Program(_) | Answer::Run(_) | Answer::Solved(_))
}
