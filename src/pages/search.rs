//! The search page, which finds essays, setups, practice, lessons and glossary terms.

use std::pin::pin;

use faultscope_catalogue::TITLES;
use faultscope_catalogue::places::{self, Place};
use faultscope_controller::url::{self, HistoryEntry};
use faultscope_controller::view::search::{fragment_for, query_of, result_url, take_exact_term};
use faultscope_search::{Index, Kind, Target};

use crate::components::header::{place_links, site_header};
use crate::page_context::PageProps;
use crate::platform::slices::Job;
use crate::platform::styles;
use crate::prelude::*;
use crate::site_content::has_static_pages;

/// The search index, which the site generator writes.
const INDEX_FILE: &str = "search-index.txt";

const SECTIONS: [(Kind, LocalizedText); 6] = [
    (Kind::Lab, places::TOPICS),
    (Kind::Setup, Place::Case.title()),
    (Kind::Puzzle, strings::PRACTICE_PUZZLES),
    (Kind::Practice, Place::Practice.title()),
    (Kind::Term, strings::FOUND_TERMS),
    (Kind::Lesson, Place::Lessons.title()),
];

/// The search page. Its address holds the query, so that Back returns to the results.
#[component]
pub(crate) fn SearchPage(props: &PageProps) -> Html {
    styles::adopt("search", include_str!("../../static/css/search.css"));
    let lang = props.lang;
    let query = use_state(|| query_of(&props.fragment).to_owned());
    // The error says why there is no index.
    let index = use_state(|| Err::<Rc<Index>, _>(strings::LOADING));
    let set_index = index.setter();
    use_effect_with((), move |()| {
        focus::set_by_id("find");
        spawn_local(async move { set_index.set(fetch_index().await.ok_or_else(explain_missing_index)) });
    });
    use_effect_with(lang, |lang| {
        gloo::utils::document().set_title(&format!("{} – Faultscope", places::SEARCH.get(*lang)));
    });
    let oninput = callback!(
        [set_query = query.setter(), url_writer = props.url_writer.clone()],
        move |event: InputEvent| {
            let text = field_value(&event);
            let fragment = url::fragment(&fragment_for(&text));
            url_writer.schedule(move || HistoryEntry { fragment, state: String::new() });
            set_query.set(text);
        }
    );
    // The previous results stay until the next are ready.
    let results = use_state(|| None::<Results>);
    let set_results = results.setter();
    let loaded = (*index).clone().ok();
    use_effect_with(((*query).clone(), lang, loaded.is_some()), move |(query, ..)| {
        let job = Job::default();
        let (search, query) = (job.clone(), query.clone());
        spawn_local(async move {
            let Some(index) = loaded else { return };
            if let Some(hits) = search.run(pin!(index.search_async(&query))).await {
                set_results.set(Some(Results::new(&query, hits, lang)));
            }
        });
        move || job.cancel()
    });
    let is_searching = index.is_ok() && results.as_ref().is_none_or(|results| results.query != *query);
    // Enter may come before the results to which it leads.
    let is_submitted = use_state_eq(|| false);
    let onsubmit = callback!([set_submitted = is_submitted.setter()], move |event: SubmitEvent| {
        event.prevent_default();
        set_submitted.set(true);
    });
    use_effect(move || {
        if *is_submitted && !is_searching {
            focus::set_within(&gloo::utils::document_element(), ".search-result");
            is_submitted.set(false);
        }
    });
    let (class, status) = match (&*index, &*results) {
        (Err(reason), _) => (None, reason.get(lang).to_owned()),
        (Ok(_), None) => (None, strings::LOADING.get(lang).to_owned()),
        (Ok(_), Some(results)) => results.status(lang),
    };
    html! {
        <div class="app home-page">
            { site_header(lang, props.theme, &props.on_intent) }
            { props.error_card.clone() }
            <main class="search-page">
                <h1 class="visually-hidden">{ places::SEARCH.get(lang) }</h1>
                <form role="search" {onsubmit}>
                    <input type="search" id="find" class="field" value={(*query).clone()} {oninput} autocomplete="off"
                        aria-label={strings::FIND.get(lang)} placeholder={strings::FIND.get(lang)} />
                </form>
                <p role="status" {class}>{ status }</p>
                if let Some(term) = results.as_ref().and_then(|it| it.exact_term.clone()) { <ul>{ term }</ul> }
                <div class="search-results" aria-busy={is_searching.to_string()}>{ results.as_ref().map(|it| it.sections.clone()) }</div>
            </main>
        </div>
    }
}

/// The rendered results of a query.
struct Results {
    query: String,
    count: usize,
    exact_term: Option<Html>,
    sections: Html,
}

impl Results {
    fn new(query: &str, mut hits: Vec<Target<'_>>, lang: Lang) -> Self {
        let count = hits.len();
        let exact_term = take_exact_term(&mut hits).map(|term| result_item(&term, lang));
        let sections = SECTIONS.iter().map(|&(kind, title)| section(&hits, kind, title, lang)).collect();
        Self { query: query.to_owned(), count, exact_term, sections }
    }

    /// Returns the class and the text of the status line.
    fn status(&self, lang: Lang) -> (Option<&'static str>, String) {
        match (self.query.trim(), self.count) {
            ("", _) => (None, strings::FIND_EXAMPLES.get(lang).to_owned()),
            (text, 0) => (Some("no-results"), fill!(strings::FOUND_NONE, lang, text)),
            (_, count) => (Some("visually-hidden"), fill!(strings::FOUND_COUNT, lang, count)),
        }
    }
}

async fn fetch_index() -> Option<Rc<Index>> {
    let text = host::fetch_text(INDEX_FILE).await.ok()?.as_string()?;
    // Some servers answer a request for a missing file with the start page.
    text.starts_with(Kind::Lab.name()).then(|| Rc::new(Index::from(text)))
}

/// Says why there is no index. `cargo xtask serve` shows the page before it has generated the index and the static pages.
fn explain_missing_index() -> LocalizedText {
    if has_static_pages() { strings::INDEX_NOT_FETCHED } else { strings::INDEX_NOT_GENERATED }
}

fn section(hits: &[Target<'_>], kind: Kind, title: LocalizedText, lang: Lang) -> Html {
    let items = Vec::from_iter(hits.iter().filter(|hit| hit.kind == kind).map(|hit| result_item(hit, lang)));
    html! { if !items.is_empty() { <section><h2 class="label">{ title.get(lang) }</h2><ul>{ for items }</ul></section> } }
}

/// Renders a result as a link. A topic has the title of its essay, and a link to each place.
fn result_item(hit: &Target<'_>, lang: Lang) -> Html {
    let [title, definition] = [hit.title, hit.definition].map(|texts| texts[usize::from(lang == Lang::Zh)]);
    let is_topic = hit.kind == Kind::Lab;
    let topic = TITLES.iter().find(|(id, _)| *id == hit.lab && !is_topic);
    html! {
        <li>
            <a class="search-result" href={result_url(hit, has_static_pages(), lang)}>
                <b>{ if is_topic && !definition.is_empty() { definition } else { title } }</b>
                if let Some((_, topic)) = topic { <small>{ topic.get(lang) }</small> }
                if hit.kind == Kind::Term { <p>{ definition }</p> }
            </a>
            if is_topic { <div class="result-places">{ place_links(hit.lab, None, lang) }</div> }
        </li>
    }
}
