//! Derives a lab's glossary from its terms and the prose of its lessons.

mod related;

use std::cmp::Reverse;

use faultscope_lab::i18n::Lang;
use faultscope_lab::{GlossaryEntry, Lab, LessonSource};
use faultscope_lesson::Lesson;
use faultscope_search::{SearchableText, is_han};

use crate::error::GlossaryError;

/// A built-in lesson with its text.
pub struct ParsedLesson {
    /// The file.
    pub source: &'static LessonSource,
    /// The parsed steps.
    pub lesson: Lesson,
    /// The narration, questions and explanations, in all languages.
    pub(crate) prose: String,
    searchable_prose: SearchableText,
}

impl ParsedLesson {
    /// Returns the id and the title in each language.
    pub(crate) fn names(&self) -> [&'static str; 3] {
        [self.source.id, self.source.title.get(Lang::En), self.source.title.get(Lang::Zh)]
    }

    /// Returns whether the id or a title has any of a term's forms.
    pub(crate) fn is_named_after(&self, forms: &[&str]) -> bool {
        SearchableText::new(&self.names()).mentions(forms)
    }
}

/// A term as the glossary shows it.
pub struct Term {
    /// The headword in English and Chinese.
    pub name: [String; 2],
    /// Every way in which the term is written, such as an abbreviation.
    pub forms: Vec<&'static str>,
    /// The definition in English and Chinese.
    pub definition: [String; 2],
    /// The id of the lesson that best explains the term, if any uses it.
    pub lesson: Option<&'static str>,
    /// Whether the lab does not define the term, so that the lesson is only the nearest one.
    pub is_related: bool,
}

/// Parses a lab's lessons.
///
/// # Errors
/// Returns [`GlossaryError`] if a lesson is invalid.
pub fn lessons(lab: &Lab) -> Result<Vec<ParsedLesson>, GlossaryError> {
    let parse = |source: &'static LessonSource| {
        let lesson = Lesson::parse(source.text)
            .map_err(|error| GlossaryError(format!("{}/{}: {error}", lab.id, source.id)))?;
        let prose = prose(&lesson);
        Ok(ParsedLesson { source, lesson, searchable_prose: SearchableText::new(&[&prose]), prose })
    };
    lab.lessons.iter().map(parse).collect()
}

fn prose(lesson: &Lesson) -> String {
    let mut texts = Vec::new();
    for step in &lesson.steps {
        texts.push(&step.narration);
        if let Some(question) = &step.question {
            texts.push(&question.text);
            texts.extend(question.options.iter().map(|option| &option.explanation));
        }
        texts.extend(step.goal.iter().filter_map(|goal| goal.explanation.as_ref()));
    }
    texts.iter().flat_map(|text| Lang::ALL.map(|lang| text.get(lang))).collect::<Vec<_>>().join("\n")
}

/// Returns a lab's terms, in the order in which it declares them, and then the related terms that point to its lessons.
///
/// # Errors
/// Returns [`GlossaryError`] if a related term is invalid.
pub fn terms(lab: &Lab, lessons: &[ParsedLesson]) -> Result<Vec<Term>, GlossaryError> {
    let descriptions = lab.terms.iter().map(|term| term.description).chain([lab.title, lab.description]);
    let corpus: Vec<&str> = (descriptions
        .chain(lab.variants.iter().map(|variant| variant.info().description)))
    .map(|text| text.get(Lang::En))
    .chain(lessons.iter().flat_map(|lesson| [lesson.source.title.get(Lang::En), &lesson.prose]))
    .collect();
    let corpus = corpus.join("\n");
    let term = |entry: &GlossaryEntry| {
        let english = headword(english_form(entry.forms), &corpus);
        let chinese = entry.forms.iter().find(|form| form.contains(is_han));
        let chinese = chinese.map_or_else(|| english.clone(), |form| headword(form, &corpus));
        let lesson = explaining_lesson(entry.forms, lessons);
        let definition = [Lang::En, Lang::Zh].map(|lang| entry.description.get(lang).to_owned());
        Term { name: [english, chinese], forms: entry.forms.to_vec(), definition, lesson, is_related: false }
    };
    Ok(lab.terms.iter().map(term).chain(related::terms(lab)?).collect())
}

/// Returns the form of a term from which its English headword is made.
pub fn english_form<'a>(forms: &[&'a str]) -> &'a str {
    forms.iter().find(|form| !form.contains(is_han)).or(forms.first()).copied().unwrap_or_default()
}

/// Returns the first lesson that mentions a term, preferring core lessons and then those named after the term.
fn explaining_lesson(forms: &[&str], lessons: &[ParsedLesson]) -> Option<&'static str> {
    let uses = lessons
        .iter()
        .filter(|lesson| lesson.is_named_after(forms) || lesson.searchable_prose.mentions(forms));
    let best = uses.min_by_key(|lesson| Reverse((lesson.source.is_core, lesson.is_named_after(forms))));
    best.map(|lesson| lesson.source.id)
}

/// Capitalises a term. Forms are lower-case, so acronyms and proper names are spelled as in `corpus`, provided
/// that it never uses the lower-case spelling.
fn headword(form: &str, corpus: &str) -> String {
    let is_letter = |ch: char| ch.is_ascii_alphanumeric();
    let lower_case = corpus.to_ascii_lowercase();
    let spellings: Vec<&str> = (lower_case.match_indices(form))
        .map(|(start, _)| start..start + form.len())
        .filter(|at| !corpus[..at.start].ends_with(is_letter) && !corpus[at.end..].starts_with(is_letter))
        .map(|at| &corpus[at])
        .collect();
    let spelling = spellings.first().filter(|_| !spellings.contains(&form)).unwrap_or(&form);
    let mut name = (*spelling).to_owned();
    // Configuration keys, such as `acks=all`, are case-sensitive.
    if let Some(initial) = name.get_mut(..1).filter(|_| !form.contains(['=', '.', '_'])) {
        initial.make_ascii_uppercase();
    }
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headwords_keep_acronyms_and_proper_names() {
        let corpus = "The RPO of a corporation. Send AppendEntries, then ABORT to abort. The CAP theorem.";
        for (form, expected) in [
            ("rpo", "RPO"),
            ("appendentries", "AppendEntries"),
            ("cap theorem", "CAP theorem"),
            ("abort", "Abort"),
            ("read repair", "Read repair"),
            ("acks=all", "acks=all"),
            ("φ", "φ"),
        ] {
            assert_eq!(headword(form, corpus), expected);
        }
    }
}
