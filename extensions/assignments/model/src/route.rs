//! The URL fragments of the assignment pages.

use crate::{Assignment, Error};

/// A page of one assignment: `[assignments/]ASSIGNMENT[/NUMBER…]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AssignmentRoute {
    /// The assignment.
    pub assignment: Assignment,
    /// Whether it is the page on which hand-ins are graded.
    pub is_teacher: bool,
    /// Zero-based indices: a student's item and its lesson's step, or the teacher's row, task and attempt.
    pub path: Vec<usize>,
}

impl AssignmentRoute {
    /// The fragment of the page on which assignments are set.
    pub const INDEX: &str = "assignments";

    /// Parses a fragment without its `#`, or returns `None` for the [index](Self::INDEX).
    ///
    /// # Errors
    /// Returns [`Error`] if the assignment's link is invalid.
    pub fn parse(fragment: &str) -> Result<Option<Self>, Error> {
        if !fragment.contains(':') {
            return Ok(None);
        }
        let path =
            fragment.split('/').filter_map(|part| part.parse::<usize>().ok()?.checked_sub(1)).collect();
        Ok(Some(Self {
            assignment: Assignment::parse(fragment)?,
            is_teacher: fragment.starts_with(Self::INDEX),
            path,
        }))
    }

    /// Returns the fragment of a student's page.
    pub fn student(assignment: &Assignment, path: &[usize]) -> String {
        path.iter().fold(assignment.to_string(), |link, index| format!("{link}/{}", index + 1))
    }

    /// Returns the fragment of a teacher's page.
    pub fn teacher(assignment: &Assignment, path: &[usize]) -> String {
        format!("{}/{}", Self::INDEX, Self::student(assignment, path))
    }
}
