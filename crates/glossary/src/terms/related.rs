//! Reads the syllabus terms that no lab defines, each of which points to the nearest lesson.

use faultscope_catalogue::OMITTED_LABS;
use faultscope_i18n::Entry;
use faultscope_lab::Lab;
use faultscope_search::is_han;

use super::Term;
use crate::error::GlossaryError;

const CATALOGUE: &str = include_str!("related_terms.i18n");

/// Returns the terms whose nearest lesson is in `lab`.
pub(super) fn terms(lab: &Lab) -> Result<Vec<Term>, GlossaryError> {
    let error = |message: String| GlossaryError(format!("related_terms.i18n: {message}"));
    let mut terms = Vec::new();
    for entry in faultscope_i18n::parse(CATALOGUE).map_err(|cause| error(cause.to_string()))? {
        if lesson_of(&entry).is_some_and(|(lab_id, _)| OMITTED_LABS.contains(&lab_id)) {
            continue;
        }
        let (lab_id, term) = read(&entry).ok_or_else(|| {
            error(format!(
                "line {}: expected `term`, `lesson` with a known LAB/ID, `en:` and `zh:`",
                entry.line
            ))
        })?;
        terms.extend((lab_id == lab.id).then_some(term));
    }
    Ok(terms)
}

/// Returns the ids of the lab and the lesson that an entry names.
fn lesson_of(entry: &Entry<'static>) -> Option<(&'static str, &'static str)> {
    entry.children.iter().find(|child| child.keyword == "lesson")?.rest.split_once('/')
}

/// Returns a term and the id of its lesson's lab, or `None` if the entry is invalid.
fn read(entry: &Entry<'static>) -> Option<(&'static str, Term)> {
    let child = |keyword| entry.children.iter().find(|child| child.keyword == keyword);
    let (lab, lesson) = lesson_of(entry)?;
    let forms: Vec<&str> = entry.rest.split(", ").collect();
    let english = forms.first().filter(|_| entry.keyword == "term")?;
    let chinese = forms.iter().find(|form| form.contains(is_han)).unwrap_or(english);
    let term = Term {
        name: [english, chinese].map(|form| (*form).to_owned()),
        definition: [child("en:")?.text(), child("zh:")?.text()],
        lesson: Some(faultscope_catalogue::lab(lab)?.lessons.iter().find(|it| it.id == lesson)?.id),
        is_related: true,
        forms,
    };
    Some((lab, term))
}
