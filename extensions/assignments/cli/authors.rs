//! Decides which student of the roster has submitted each file.

use faultscope_assignment::escape_controls;
use faultscope_lab::i18n::fill;
use rayon::iter::{IntoParallelRefIterator, ParallelIterator};

use super::roster::Roster;
use super::submissions::Submission;
use crate::prelude::*;
use crate::strings;

/// Whom a submission is by. Each student is an index into the roster.
pub(super) enum Author {
    /// This student, or these members of a group. There is at least one.
    Known(Vec<usize>),
    /// One of these students, or a namesake. Holds the reason why that is not known.
    Unclear(Vec<usize>, String),
    /// Nobody in the roster.
    Unlisted,
}

impl Author {
    /// Returns the students who are known to have submitted the file.
    pub(super) fn students(&self) -> &[usize] {
        match self {
            Self::Known(students) => students,
            Self::Unclear(..) | Self::Unlisted => &[],
        }
    }
}

/// The students whom a path names.
struct Candidates {
    students: Vec<usize>,
    /// Whether the file, its folder or its uploader has a student's name and nothing else.
    is_whole_name: bool,
}

/// Returns the author of each submission. `members` are the students who submitted to Gradescope, if any.
pub(super) fn find_authors(
    roster: &Roster,
    submissions: &[Submission],
    members: &[String],
    lang: Lang,
) -> Vec<Author> {
    if !members.is_empty() {
        return submissions.iter().map(|_| find_members(roster, members, lang)).collect();
    }
    let all: Vec<Candidates> = submissions.par_iter().map(|it| candidates(roster, it)).collect();
    let mut authors = Vec::new();
    for (submission, own) in submissions.iter().zip(&all) {
        // Two accounts are two people, so a name that fits both identifies neither.
        let rival = submissions.iter().zip(&all).find(|(other, theirs)| {
            let accounts = submission.account().zip(other.account());
            accounts.is_some_and(|(own, other)| own != other)
                && theirs.students == own.students
                && theirs.is_whole_name >= own.is_whole_name
        });
        authors.push(match (&own.students[..], rival) {
            ([], _) => Author::Unlisted,
            (&[student], None) => {
                if !own.is_whole_name {
                    // The other words may be a title, or the rest of an unlisted student's name.
                    let note =
                        format!("{}: graded as {}", submission.inner_path, roster.students[student].label);
                    eprintln!("faultscope: {}", escape_controls(&note));
                }
                Author::Known(vec![student])
            }
            (&[student], Some((other, _))) => {
                let (name, file) = (&roster.students[student].label, &other.inner_path);
                Author::Unclear(vec![student], fill!(strings::SEVERAL_ACCOUNTS, lang, name, file))
            }
            (students, _) => unclear(roster, students, lang),
        });
    }
    authors
}

/// Finds the roster's lines for the names of `--student`.
fn find_members(roster: &Roster, members: &[String], lang: Lang) -> Author {
    let named = Vec::from_iter(members.iter().map(|member| match roster.position(member) {
        Some(student) => vec![student],
        None => called(roster, member, member),
    }));
    let group = Vec::from_iter(named.iter().filter(|students| students.len() == 1).flatten().copied());
    if !group.is_empty() {
        return Author::Known(group);
    }
    match named.iter().find(|students| !students.is_empty()) {
        Some(students) => unclear(roster, students, lang),
        None => Author::Unlisted,
    }
}

fn unclear(roster: &Roster, students: &[usize], lang: Lang) -> Author {
    let names = Vec::from_iter(students.iter().map(|&student| roster.students[student].label.as_str()));
    Author::Unclear(students.to_vec(), fill!(strings::SEVERAL_STUDENTS, lang, names = names.join("; ")))
}

/// Returns the students who have a name or number that is all of `name`.
fn called(roster: &Roster, name: &str, path: &str) -> Vec<usize> {
    let mut students = roster.finder.find(name, path);
    students.retain(|&student| roster.names[student].is_called(name));
    students
}

/// Returns the students named by the first part of a path that names any: the uploader, or else the outermost folder.
fn candidates(roster: &Roster, submission: &Submission) -> Candidates {
    if let Some(student) = submission.labels.first().and_then(|label| roster.position(label)) {
        return Candidates { students: vec![student], is_whole_name: true };
    }
    let path = &submission.inner_path;
    let mut labels = &submission.labels[..];
    if let Some(upload) = &submission.upload {
        for name in [&upload.name, &upload.account] {
            let students = called(roster, name, path);
            if !students.is_empty() {
                return Candidates { students, is_whole_name: true };
            }
        }
        labels = std::slice::from_ref(&upload.original_name);
    }
    for label in labels {
        let students = roster.finder.find(label, path);
        if !students.is_empty() {
            let is_whole_name = students.iter().any(|&student| roster.names[student].is_called(label));
            return Candidates { students, is_whole_name };
        }
    }
    Candidates { students: Vec::new(), is_whole_name: false }
}
