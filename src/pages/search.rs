//! The search page, which finds essays, setups, practice, lessons and glossary terms.

use faultscope_catalogue::TITLES;
use faultscope_catalogue::places::{self, Place};
use faultscope_controller::url::{self, HistoryEntry};
use faultscope_controller::view::search::{fragment_for, query_of, result_url, take_exact_term};
use faultscope_search::{Index, Kind, Target};

use crate::components::header::{place_links, site_header};
use crate::page_context::PageProps;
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
    let index = use_state(|| Err::<Index, _>(strings::LOADING));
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
    let onsubmit = |event: SubmitEvent| {
        event.prevent_default();
        focus::set_within(&gloo::utils::document_element(), ".search-result");
    };
    let mut hits = (*index).as_ref().map(|index| index.search(&query)).unwrap_or_default();
    let (class, status) = match &*index {
        Err(reason) => (None, reason.get(lang).to_owned()),
        Ok(_) if query.trim().is_empty() => (None, strings::FIND_EXAMPLES.get(lang).to_owned()),
        Ok(_) if hits.is_empty() => {
            (Some("no-results"), fill!(strings::FOUND_NONE, lang, text = query.trim()))
        }
        Ok(_) => (Some("visually-hidden"), fill!(strings::FOUND_COUNT, lang, count = hits.len())),
    };
    let exact_term = take_exact_term(&mut hits, &query);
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
                if let Some(term) = exact_term { <ul>{ result_item(&term, lang) }</ul> }
                <div class="search-results">{ for SECTIONS.iter().map(|&(kind, title)| section(&hits, kind, title, lang)) }</div>
            </main>
        </div>
    }
}

async fn fetch_index() -> Option<Index> {
    let text = host::fetch_text(INDEX_FILE).await.ok()?.as_string()?;
    // Some servers answer a request for a missing file with the start page.
    text.starts_with(Kind::Lab.name()).then(|| Index::from(text))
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
