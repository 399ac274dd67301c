//! The addresses of the search page and of its results.

use faultscope_catalogue::places::{Place, SEARCH_FRAGMENT};
use faultscope_framework::run::link::trim_punctuation;
use faultscope_lab::i18n::Lang;
use faultscope_practice::setup;
use faultscope_search::{Kind, Target};

use crate::url;

/// What follows a query that ends in punctuation, which would otherwise pass for that of a sentence around the link.
const QUERY_END: char = '=';

/// Returns the query in the page's decoded fragment.
pub fn query_of(fragment: &str) -> &str {
    let query = fragment.split_once(':').map_or("", |(_, query)| query);
    query.strip_suffix(QUERY_END).filter(|query| needs_end(query)).unwrap_or(query)
}

fn needs_end(query: &str) -> bool {
    let query = query.trim_end_matches(QUERY_END);
    trim_punctuation(query) != query
}

/// Returns the fragment of the page for a query, without its `#`.
pub fn fragment_for(query: &str) -> String {
    let mut fragment = format!("{SEARCH_FRAGMENT}:{query}");
    fragment.extend(needs_end(query).then_some(QUERY_END));
    fragment
}

/// Removes and returns the best term that the query names, which the page shows first.
pub fn take_exact_term<'a>(hits: &mut Vec<Target<'a>>) -> Option<Target<'a>> {
    let index = hits.iter().position(|hit| hit.kind == Kind::Term && hit.is_named)?;
    Some(hits.remove(index))
}

/// Returns the relative URL of a result. A lab's is that of its essay or a section of it, if the site `has_essays`.
pub fn result_url(hit: &Target<'_>, has_essays: bool, lang: Lang) -> String {
    match (hit.kind, hit.lesson) {
        (Kind::Lab, _) if !has_essays => Place::Lessons.url(hit.lab, lang),
        (Kind::Lab, "") => Place::Read.url(hit.lab, lang),
        (Kind::Lab, anchor) => format!("{}#{anchor}", Place::Read.url(hit.lab, lang)),
        (Kind::Setup, link) => url::fragment(&format!("{}{link}", setup::LINK_PREFIX)),
        (Kind::Practice, skill) => format!("{}/{skill}", Place::Practice.url(hit.lab, lang)),
        (_, "") => Place::Lessons.url(hit.lab, lang),
        (_, lesson) => format!("{}/{lesson}", Place::Lessons.url(hit.lab, lang)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_term_with_the_name_of_the_query_comes_first() {
        let term = Target { kind: Kind::Term, is_named: true, ..Target::default() };
        let others = [Target { kind: Kind::Lab, ..term }, Target { is_named: false, ..term }];
        let mut hits = vec![others[0], others[1], term];
        assert_eq!(take_exact_term(&mut hits), Some(term));
        assert_eq!(hits, others);
    }

    #[test]
    fn results_lead_to_their_places() {
        for (kind, lesson, has_essays, expected) in [
            (Kind::Lab, "", true, "book/zh/ring.html"),
            (Kind::Lab, "hot-key", true, "book/zh/ring.html#hot-key"),
            (Kind::Lab, "hot-key", false, "#ring"),
            (Kind::Setup, "ring/servers", true, "#setup:ring/servers"),
            (Kind::Practice, "join", true, "#practice:ring/join"),
            (Kind::Term, "hash-ring", true, "#ring/hash-ring"),
        ] {
            let hit = Target { kind, lab: "ring", lesson, ..Target::default() };
            assert_eq!(result_url(&hit, has_essays, Lang::Zh), expected);
        }
    }

    #[test]
    fn address_holds_any_query() {
        for query in
            ["", "a: b", "what is split brain?", "脑裂？", "2pc ", "r+w=", "why?=", "50%", "a/b/", "(a)"]
        {
            let address = url::fragment(&fragment_for(query)) + ").";
            let url::Route::Run(fragment) = url::Route::from_fragment(&address) else { panic!("{address}") };
            assert_eq!(query_of(&fragment), query);
        }
    }
}
