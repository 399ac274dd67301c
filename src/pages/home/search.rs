//! Search results for labs, lessons and glossary terms.
//!
//! The index is fetched on first use. Until it arrives, and in builds that have none, only the text of the
//! cards is searched.

use faultscope_framework::lab::i18n::Lang;
use faultscope_labs::{LAB_SUMMARIES, LabSummary};
use faultscope_search::{Document, Index, Kind, Target};
use yew::prelude::*;

use crate::components::lab_link::{Destination, lab_link};
use crate::platform::host;
use crate::site_content::lab_summary;
use crate::strings;

/// The output of `faultscope search --index`, which the site build adds.
const INDEX_FILE: &str = "search-index.txt";
const MAX_LESSONS: usize = 6;
const MAX_TERMS: usize = 4;

/// Fetches the full index.
pub(super) async fn fetch_index() -> Option<Index> {
    let text = host::fetch_text(INDEX_FILE).await.ok()?.as_string()?;
    // Some servers answer a request for a missing file with the start page.
    text.starts_with(Kind::Lab.name()).then(|| Index::from(text))
}

/// Indexes the text of the cards in all languages.
pub(super) fn card_index() -> Index {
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
pub(super) struct SearchResults<'a> {
    /// The labs that match or contain one of the lessons, in catalogue order. All labs for an empty query.
    pub labs: Vec<&'static LabSummary>,
    pub lessons: Vec<Target<'a>>,
    pub terms: Vec<Target<'a>>,
}

impl<'a> SearchResults<'a> {
    pub(super) fn new(index: &'a Index, query: &str) -> Self {
        let hits = index.search(query);
        let best = |kind, limit| hits.iter().copied().filter(|hit| hit.kind == kind).take(limit).collect();
        let [labs, lessons, terms]: [Vec<Target<'a>>; 3] =
            [best(Kind::Lab, usize::MAX), best(Kind::Lesson, MAX_LESSONS), best(Kind::Term, MAX_TERMS)];
        let is_shown = |lab: &&LabSummary| {
            query.trim().is_empty() || labs.iter().chain(&lessons).chain(&terms).any(|hit| hit.lab == lab.id)
        };
        Self { labs: LAB_SUMMARIES.iter().filter(is_shown).collect(), lessons, terms }
    }

    /// Renders the lessons and terms. The labs are shown as cards.
    pub(super) fn view(&self, lang: Lang) -> Html {
        let groups = [(strings::FOUND_LESSONS, &self.lessons), (strings::GLOSSARY, &self.terms)];
        let sections = groups.into_iter().filter(|(_, hits)| !hits.is_empty()).map(|(title, hits)| {
            html! {
                <section>
                    <h2 class="label">{ title.get(lang) }</h2>
                    <ul>{ for hits.iter().filter_map(|hit| result_item(hit, lang)) }</ul>
                </section>
            }
        });
        if self.lessons.is_empty() && self.terms.is_empty() {
            return html! {};
        }
        html! { <div class="search-results">{ for sections }</div> }
    }
}

/// Returns the part of its lab that a result opens.
pub(super) fn destination(hit: &Target<'_>) -> Destination {
    if hit.lesson.is_empty() { Destination::FirstLesson } else { Destination::Lesson(hit.lesson.to_owned()) }
}

/// Renders a lesson, or a term with its definition, as a link to the lesson.
fn result_item(hit: &Target<'_>, lang: Lang) -> Option<Html> {
    let lab = lab_summary(hit.lab)?;
    let localize = |[en, zh]: [&str; 2]| if lang == Lang::Zh { zh.to_owned() } else { en.to_owned() };
    let content = html! {
        <>
            <b>{ localize(hit.title) }</b><small>{ lab.title.get(lang) }</small>
            if hit.kind == Kind::Term { <p>{ localize(hit.definition) }</p> }
        </>
    };
    Some(html! { <li>{ lab_link(lab, destination(hit), "search-result", content) }</li> })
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
