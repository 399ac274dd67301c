//! Searches labs, lessons and glossary terms.

use faultscope_framework::lab::i18n::Lang;
use faultscope_labs::{LAB_SUMMARIES, LabSummary};
use faultscope_search::{Document, Index, Kind, Target};

const MAX_LESSONS: usize = 6;

const MAX_TERMS: usize = 4;

/// Indexes the text of the cards in all languages.
pub fn card_index() -> Index {
    let mut index = Index::default();
    for lab in LAB_SUMMARIES {
        let texts = [lab.title, lab.summary, lab.broken_by, lab.family.title_and_question().0];
        index.add(&Document {
            target: Target { lab: lab.id, ..Target::default() },
            keywords: vec![lab.id, lab.keywords],
            text: texts.iter().flat_map(|text| Lang::ALL.map(|lang| text.get(lang))).collect(),
            ..Document::default()
        });
    }
    index
}

/// The best matches for a query.
pub struct SearchResults<'a> {
    /// The labs that match or contain one of the lessons, in catalogue order. All labs for an empty query.
    pub labs: Vec<&'static LabSummary>,
    /// The matching lessons, best first.
    pub lessons: Vec<Target<'a>>,
    /// The matching glossary terms, best first.
    pub terms: Vec<Target<'a>>,
}

impl<'a> SearchResults<'a> {
    /// Searches an index.
    pub fn new(index: &'a Index, query: &str) -> Self {
        let hits = index.search(query);
        let best = |kind, limit| hits.iter().copied().filter(|hit| hit.kind == kind).take(limit).collect();
        let [labs, lessons, terms]: [Vec<Target<'a>>; 3] =
            [best(Kind::Lab, usize::MAX), best(Kind::Lesson, MAX_LESSONS), best(Kind::Term, MAX_TERMS)];
        let is_shown = |lab: &&LabSummary| {
            query.trim().is_empty() || labs.iter().chain(&lessons).chain(&terms).any(|hit| hit.lab == lab.id)
        };
        Self { labs: LAB_SUMMARIES.iter().filter(is_shown).collect(), lessons, terms }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cards_are_found_by_title_in_every_language() {
        let index = card_index();
        for lab in LAB_SUMMARIES {
            for lang in Lang::ALL {
                let found = SearchResults::new(&index, &lab.title.get(lang).to_uppercase()).labs;
                assert!(found.iter().any(|found| found.id == lab.id), "{} {lang:?}", lab.id);
            }
        }
    }

    #[test]
    fn empty_query_shows_all_labs_and_unknown_word_none() {
        let index = card_index();
        assert_eq!(SearchResults::new(&index, " ").labs.len(), LAB_SUMMARIES.len());
        assert!(SearchResults::new(&index, "commit xylophone").labs.is_empty());
    }
}
