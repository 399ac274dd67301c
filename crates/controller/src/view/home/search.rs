//! Searches labs, lessons and glossary terms.

use faultscope_catalogue::{LAB_SUMMARIES, LabSummary};
use faultscope_lab::i18n::Lang;
use faultscope_search::{Document, Index, Kind, Target};

/// Indexes the text of the cards in all languages.
pub fn card_index() -> Index {
    let mut index = Index::default();
    for lab in LAB_SUMMARIES {
        let texts = [lab.summary, lab.broken_by, lab.family.title_and_question().0];
        let title = [Lang::En, Lang::Zh].map(|lang| lab.title.get(lang));
        index.add(&Document {
            target: Target { lab: lab.id, title, ..Target::default() },
            names: title.to_vec(),
            keywords: vec![lab.id],
            text: texts.iter().flat_map(|text| Lang::ALL.map(|lang| text.get(lang))).collect(),
            ..Document::default()
        });
    }
    index
}

/// The best matches for a query.
pub struct SearchResults<'a> {
    /// The labs whose cards are shown, in catalogue order: those of the hits, or all labs for an empty query.
    pub labs: Vec<&'static LabSummary>,
    hits: Vec<Target<'a>>,
}

impl<'a> SearchResults<'a> {
    /// Searches an index.
    pub fn new(index: &'a Index, query: &str) -> Self {
        let hits = index.search(query);
        let is_shown =
            |lab: &&LabSummary| query.trim().is_empty() || hits.iter().any(|hit| hit.lab == lab.id);
        Self { labs: LAB_SUMMARIES.iter().filter(is_shown).collect(), hits }
    }

    /// Returns whether there is nothing to show. The playground can be a hit, but has no card.
    pub fn is_empty(&self) -> bool {
        self.labs.is_empty() && self.hits.is_empty()
    }

    /// Returns the matches of one kind, best first.
    pub fn hits(&self, kind: Kind) -> Vec<Target<'a>> {
        self.hits.iter().copied().filter(|hit| hit.kind == kind).collect()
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
        assert!(SearchResults::new(&index, "commit xylophone").is_empty());
    }
}
