//! Generates the glossary page from the terms of all labs.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Result, bail};
use askama::Template;
use faultscope_glossary::{Term, english_form};
use faultscope_lab::i18n::LocalizedText;
use faultscope_site_shared::Bilingual;

use crate::labs::SiteLab;
use crate::strings;
use crate::text::{Link, Localized};

#[derive(Template)]
#[template(path = "glossary.html")]
struct Glossary {
    sections: Vec<Section>,
}

/// The headwords with one initial.
struct Section {
    id: String,
    initial: char,
    headwords: Vec<Headword>,
}

struct Headword {
    anchor: String,
    name: Bilingual,
    /// Every way in which the term is written.
    forms: Vec<&'static str>,
    definitions: Vec<Definition>,
}

struct Definition {
    lab_title: LocalizedText,
    text: Bilingual,
    /// The lesson that explains the term, or else its lab.
    link: Link,
}

/// Returns the id, in the glossary page, of the term that has these forms.
fn anchor(forms: &[&str]) -> String {
    format!("term-{}", english_form(forms).to_lowercase().replace(['–', ' '], "-"))
}

/// Returns the anchor and the term for `ID` or `LAB/ID` in a chapter of `own_lab`, whose definition comes first.
pub(crate) fn find<'a>(labs: &[&'a SiteLab], own_lab: &str, reference: &str) -> Result<(String, &'a Term)> {
    let (wanted_lab, id) = reference.split_once('/').unwrap_or((own_lab, reference));
    let wanted = format!("term-{id}");
    let sense = |lab: &'a SiteLab| Some((lab.id, lab.terms.iter().find(|it| anchor(&it.forms) == wanted)?));
    let senses = Vec::from_iter(labs.iter().copied().filter_map(sense));
    match (senses.iter().find(|(lab, _)| *lab == wanted_lab), &senses[..]) {
        (Some(&(_, term)), _) => Ok((wanted, term)),
        (None, &[(_, term)]) if id == reference => Ok((wanted, term)),
        (None, []) => bail!("the glossary has no term “{id}”"),
        (None, _) => {
            let choices = Vec::from_iter(senses.iter().map(|(lab, _)| format!("term:{lab}/{id}")));
            bail!("choose a lab's definition: {}", choices.join(", "))
        }
    }
}

/// The definitions of one term, each with its lab.
type Definitions<'a> = Vec<(&'a SiteLab, &'a Term)>;

/// Returns the body of the page.
pub(crate) fn render(labs: &[&SiteLab]) -> Result<String> {
    let mut by_initial: BTreeMap<char, BTreeMap<String, Definitions<'_>>> = BTreeMap::new();
    for &lab in labs {
        for term in &lab.terms {
            let initial = english_form(&term.forms).chars().next().filter(char::is_ascii_alphabetic);
            let headwords = by_initial.entry(initial.unwrap_or('#').to_ascii_uppercase()).or_default();
            headwords.entry(anchor(&term.forms)).or_default().push((lab, term));
        }
    }
    let sections = by_initial.into_iter().map(|(initial, headwords)| Section {
        id: if initial == '#' { "symbols".to_owned() } else { initial.to_string() },
        initial,
        headwords: headwords.into_iter().map(|(anchor, senses)| Headword::new(anchor, &senses)).collect(),
    });
    Ok(Glossary { sections: sections.collect() }.render()?)
}

impl Headword {
    /// `senses` has each lab's term for this headword.
    fn new(anchor: String, senses: &[(&SiteLab, &Term)]) -> Self {
        let english = senses.first().map_or("", |(_, term)| &term.name[0]);
        let mut seen = BTreeSet::from([english]);
        let chinese = senses.iter().map(|(_, term)| term.name[1].as_str()).filter(|name| seen.insert(name));
        let chinese = format!("{english} {}", chinese.collect::<Vec<_>>().join(" / "));
        Self {
            anchor,
            name: Bilingual { en: english.to_owned(), zh: chinese.trim().to_owned() },
            forms: senses.iter().flat_map(|(_, term)| term.forms.iter().copied()).collect(),
            definitions: senses.iter().map(|(lab, term)| Definition::new(lab, term)).collect(),
        }
    }
}

impl Definition {
    fn new(lab: &SiteLab, term: &Term) -> Self {
        let link = match term.lesson.and_then(|id| lab.lesson(id)) {
            Some(lesson) => lab.lesson_link(lesson),
            None => Link { url: format!("./#{}", lab.id), title: lab.title },
        };
        let [en, zh] = term.definition.clone();
        Self { lab_title: lab.title, text: Bilingual { en, zh }, link }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::labs::test_lab;

    #[test]
    fn term_is_listed_under_its_initial_and_links_to_its_lesson() {
        let page = render(&[&test_lab()]).unwrap();
        for snippet in ["href=\"#Q\"", "id=\"term-quorum\"", "Quorum 多数派<", "href=\"./?lesson=one#a\""]
        {
            assert!(page.contains(snippet), "{snippet} is not in {page}");
        }
        assert!(page.contains("data-forms=\"quorum|法定人数\""), "{page}");
    }

    #[test]
    fn chapter_gets_the_definition_of_its_own_lab_or_must_choose() {
        let (one, mut other) = (test_lab(), test_lab());
        other.id = "b";
        other.terms[0].lesson = None;
        let lesson = |lab, reference| find(&[&one, &other], lab, reference).ok().map(|(_, term)| term.lesson);
        assert_eq!([lesson("b", "quorum"), lesson("b", "a/quorum")], [Some(None), Some(Some("one"))]);
        assert_eq!([lesson("c", "quorum"), lesson("a", "c/quorum"), lesson("a", "other")], [None; 3]);
        assert!(find(&[&one], "c", "quorum").is_ok());
    }

    #[test]
    fn shared_word_has_one_headword_and_a_definition_per_lab() {
        let mut other = test_lab();
        other.id = "b";
        other.title = LocalizedText::new("Other", "另");
        other.terms[0].lesson = None;
        let page = render(&[&test_lab(), &other]).unwrap();
        assert_eq!((page.matches("<dt>").count(), page.matches("<dd><b>").count()), (1, 2), "{page}");
        assert!(page.contains("<b><i lang=\"en\">Other<") && page.contains("href=\"./#b\""), "{page}");
    }
}
