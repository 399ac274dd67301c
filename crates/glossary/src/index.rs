//! Builds the index in which the CLI and the search page find labs, setups, lessons and glossary terms.

use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_lab::{Correctness, Lab};
use faultscope_search::{Document, Index, Kind, SearchableText, Section, Target};

use crate::error::GlossaryError;
use crate::terms::{self, ParsedLesson, Term};

const VOCABULARY: &str = include_str!("vocabulary.txt");

/// Indexes all labs.
///
/// # Errors
/// Returns [`GlossaryError`] if a lesson or a related term is invalid.
pub fn search_index() -> Result<Index, GlossaryError> {
    let mut index = Index::default();
    for lab in faultscope_catalogue::all_labs() {
        let lessons = terms::lessons(lab)?;
        let terms = terms::terms(lab, &lessons)?;
        let document = lab_document(lab);
        index.add(&document);
        for section in essay_sections(lab, &document, &terms) {
            index.add_section(&section);
        }
        for (position, lesson) in lessons.iter().enumerate() {
            index.add(&lesson_document(lab, lesson, &terms, position == 0));
        }
        for editor in faultscope_catalogue::editors(lab.id) {
            let (link, title) = (format!("{}/{}", lab.id, editor.id), translations(editor.title));
            let target = Target { kind: Kind::Setup, lab: lab.id, lesson: &link, title, ..Target::default() };
            index.add(&Document {
                target,
                names: vec!["your case"],
                text: title.to_vec(),
                ..Document::default()
            });
            for &(title, spec) in editor.examples {
                let link = faultscope_catalogue::editor_link(lab.id, editor, spec);
                index.add(&setup_document(lab, translations(title), &link));
            }
        }
        if let Some(skill) = faultscope_catalogue::skills(lab.id).first() {
            let title = translations(skill.title);
            let target =
                Target { kind: Kind::Practice, lab: lab.id, lesson: skill.id, title, ..Target::default() };
            index.add(&Document { target, names: vec!["quiz"], ..Document::default() });
        }
        for puzzle in lab.puzzles {
            let title = translations(puzzle.title);
            let target =
                Target { kind: Kind::Puzzle, lab: lab.id, lesson: puzzle.id, title, ..Target::default() };
            let keywords = title.into_iter().chain([puzzle.id]).collect();
            index.add(&Document { target, names: vec!["puzzle"], keywords, ..Document::default() });
        }
        for term in &terms {
            let target = Target {
                kind: Kind::Term,
                lab: lab.id,
                lesson: term.lesson.unwrap_or_default(),
                title: term.name.each_ref().map(String::as_str),
                definition: term.definition.each_ref().map(String::as_str),
                ..Target::default()
            };
            index.add(&Document { target, names: term.forms.clone(), ..Document::default() });
        }
    }
    index.add_vocabulary(VOCABULARY);
    Ok(index)
}

fn translations(text: LocalizedText) -> [&'static str; 2] {
    [text.get(Lang::En), text.get(Lang::Zh)]
}

fn lab_document(lab: &Lab) -> Document<'static> {
    let mut texts = vec![lab.description, lab.problem, lab.broken_by, lab.family.title_and_question().0];
    let mut keywords = Vec::new();
    for variant in lab.menu_variants(None) {
        let info = variant.info();
        keywords.push(info.id);
        texts.extend([info.title, info.description]);
        if let Correctness::Naive { flaw, .. } = info.correctness {
            texts.push(flaw);
        }
    }
    texts.extend(lab.properties.iter().map(|property| property.title));
    for line in faultscope_catalogue::chapter_texts(lab).into_iter().flat_map(str::lines) {
        keywords.extend(line.strip_prefix("## ").and_then(|heading| heading.split(" {#").next()));
    }
    let essay_title = faultscope_catalogue::chapter_texts(lab)
        .map(|text| text.lines().find_map(|line| line.strip_prefix("# ")).unwrap_or_default());
    Document {
        target: Target {
            kind: Kind::Lab,
            lab: lab.id,
            title: translations(lab.title),
            definition: essay_title,
            ..Target::default()
        },
        names: [lab.id].into_iter().chain(translations(lab.title)).collect(),
        topics: lab
            .keywords
            .split(',')
            .chain(essay_title.into_iter().flat_map(|it| it.split_terminator([':', '：'])))
            .collect(),
        keywords,
        text: texts.into_iter().flat_map(translations).collect(),
    }
}

/// Divides the essay of the lab that has this `document` into sections. To keep the index small, each has only the lab's
/// keywords and terms that it mentions, and not its text.
fn essay_sections(lab: &Lab, document: &Document<'static>, terms: &[Term]) -> Vec<Section<'static>> {
    let mut subjects: Vec<&str> = lab.keywords.split(',').map(str::trim).collect();
    for form in terms.iter().flat_map(|term| &term.forms) {
        if !subjects.contains(form) {
            subjects.push(form);
        }
    }
    let mut sections: Vec<Section<'static>> = Vec::new();
    let names = document.names.iter().copied().chain(document.target.definition).collect();
    sections.push(Section { lab: lab.id, headings: names, ..Section::default() });
    for essay in faultscope_catalogue::chapter_texts(lab) {
        // The description before the title lists every subject.
        let body = essay.split_once("\n# ").map_or(essay, |(_, body)| body);
        for text in body.split("\n## ") {
            let first_line = text.lines().next().unwrap_or_default();
            let (heading, anchor) = first_line.trim_end_matches('}').split_once(" {#").unwrap_or_default();
            if sections.iter().all(|section| section.anchor != anchor) {
                sections.push(Section { lab: lab.id, anchor, ..Section::default() });
            }
            let Some(section) = sections.iter_mut().find(|section| section.anchor == anchor) else {
                continue;
            };
            section.headings.push(heading);
            let text = SearchableText::new(&[text]);
            for subject in &subjects {
                if !section.subjects.contains(subject) && text.mentions(&[subject]) {
                    section.subjects.push(subject);
                }
            }
        }
    }
    sections
}

/// Builds an example's search document. The words before a colon or a bracket, such as "Figure 8", are its name.
fn setup_document<'a>(lab: &Lab, title: [&'a str; 2], spec: &'a str) -> Document<'a> {
    Document {
        target: Target { kind: Kind::Setup, lab: lab.id, lesson: spec, title, ..Target::default() },
        names: title.into_iter().filter_map(|title| Some(title.split_once([':', '：', '('])?.0)).collect(),
        keywords: title.to_vec(),
        ..Document::default()
    }
}

/// Builds a lesson's search document, including the synonyms of the terms that it uses. A lab's first lesson is
/// also indexed under the lab's names and keywords, so that every keyword and term matches some lesson.
fn lesson_document<'a>(lab: &Lab, lesson: &'a ParsedLesson, terms: &[Term], is_first: bool) -> Document<'a> {
    let source = lesson.source;
    let target = Target {
        kind: Kind::Lesson,
        lab: lab.id,
        lesson: source.id,
        is_core: source.is_core,
        title: translations(source.title),
        ..Target::default()
    };
    let mut document = Document {
        target,
        names: lesson.names().to_vec(),
        topics: Vec::new(),
        keywords: vec![lab.id],
        text: vec![&lesson.prose],
    };
    if is_first {
        document.topics.extend([lab.id].into_iter().chain(translations(lab.title)));
        document.names.extend_from_slice(&document.topics);
        document.keywords.extend(lab.keywords.split(','));
    }
    for term in terms {
        // A lesson that mentions a related term must rank above the one that is only nearest to it.
        if term.is_related {
            document.keywords.extend(term.forms.iter().filter(|_| term.lesson == Some(source.id)));
            continue;
        }
        if lesson.is_named_after(&term.forms) {
            document.names.extend(&term.forms);
        }
        if term.lesson == Some(source.id) {
            document.topics.extend(&term.forms);
        } else if is_first && term.lesson.is_none() {
            document.keywords.extend(&term.forms);
        }
    }
    document
}
