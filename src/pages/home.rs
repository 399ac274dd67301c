//! The home page: featured runs, search, a card for each lab and a form for importing a run.

mod cards;
mod featured;
mod lazy_previews;
mod open_run;
mod preview;

use cards::lab_cells;
use faultscope_catalogue::LAB_SUMMARIES;
use faultscope_controller::intent::ThemeChoice;
use faultscope_controller::site_content::lab_summary;
use faultscope_controller::view::home::search::{SearchResults, card_index};
use faultscope_controller::view::lab_link::Destination;
use faultscope_search::Kind;
use featured::{featured_runs, start_links};
use open_run::OpenRun;
use search::{destination, fetch_index};

use crate::components::header::site_header;
use crate::components::history_picker::history_picker;
use crate::components::icons::icon;
use crate::components::lab_link;
use crate::prelude::*;
use crate::site_content::has_static_pages;

/// Properties of [`Home`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct HomeProps {
    pub lang: Lang,
    pub theme: ThemeChoice,
    /// Receives the user's intents.
    pub on_intent: Callback<Intent>,
    /// The rendered error card, if any.
    pub error_card: Html,
}

/// The home page.
#[component]
pub(crate) fn Home(props: &HomeProps) -> Html {
    let query = use_state(String::new);
    let lang = props.lang;
    let index = use_state(card_index);
    let is_index_requested = use_mut_ref(|| false);
    let results = SearchResults::new(&index, &query);
    let search_area = use_node_ref();
    let is_searching = !query.is_empty();
    use_effect_with((search_area.clone(), is_searching), |(search_area, is_searching)| {
        // The search field sits low in the initial viewport, so its results would be off screen.
        if let Some(element) = search_area.cast::<Element>().filter(|_| *is_searching) {
            element.scroll_into_view();
        }
    });
    let oninput = callback!([set_query = query.setter()], move |event: InputEvent| {
        set_query.set(field_value(&event));
    });
    let onfocus = callback!([index = index.setter()], move |_: FocusEvent| {
        if !is_index_requested.replace(true) {
            let (index, is_index_requested) = (index.clone(), is_index_requested.clone());
            spawn_local(async move {
                match fetch_index().await {
                    Some(full_index) => index.set(full_index),
                    None => *is_index_requested.borrow_mut() = false,
                }
            });
        }
    });
    let links = [Kind::Practice, Kind::Lesson, Kind::Setup].map(|kind| results.hits(kind)).concat();
    let best_match = match (links.first(), &results.labs[..]) {
        (Some(hit), _) => lab_summary(hit.lab).map(|lab| (lab, destination(hit))),
        (None, [lab]) if is_searching => Some((*lab, Destination::Opening)),
        _ => None,
    };
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        // While an input method is composing, Enter only confirms the text.
        let is_submitted = event.key() == "Enter" && !event.is_composing();
        if let Some((lab, destination)) = best_match.clone().filter(|_| is_submitted) {
            lab_link::open(destination, lab.id);
        }
    });
    let clear = callback!([set_query = query.setter()], move |_: MouseEvent| set_query.set(String::new()));
    let count = count_label(results.labs.len(), &query, lang);
    html! {
        <div class="app home-page">
            { site_header(lang, props.theme, &props.on_intent) }
            { props.error_card.clone() }
            <main class="home">
                <div class="hero">
                    <div>
                        <h1>{ "Faultscope" }</h1>
                        <p>{ strings::TAGLINE.get(lang) }</p>
                    </div>
                    <nav class="site-links">
                        { for start_links(lang) }
                        { if has_static_pages() { site_links(lang) } else { coding_link(lang) } }
                        { assignments_link(lang) }
                    </nav>
                </div>
                { featured_runs(lang, props.theme) }
                <search class={classes!("search-box", is_searching.then_some("searching"))} ref={search_area}>
                    { icon(Icon::Search) }
                    <input type="search" id="find" value={(*query).clone()} {oninput} {onkeydown} {onfocus} autocomplete="off"
                        aria-label={strings::FIND.get(lang)} placeholder={strings::FIND.get(lang)} />
                    <span class="search-count" role="status">{ count }</span>
                </search>
                { search::view(&results, lang) }
                if results.is_empty() {
                    <div class="none">
                        <p>{ fill!(strings::FOUND_NONE, lang, text = query.trim()) }</p>
                        <button type="button" class="btn" onclick={clear}>{ strings::CLEAR.get(lang) }</button>
                    </div>
                }
                <div class="lab-grid">
                    { lab_cells(&results.labs, lang, props.theme) }
                    <section class="lab-cell">
                        <header>
                            <h2 class="label">{ strings::IMPORT_TITLE.get(lang) }</h2><em>{ strings::IMPORT_PROMPT.get(lang) }</em>
                        </header>
                        <OpenRun {lang} on_intent={props.on_intent.clone()} />
                        <div class="check-history">{ history_picker(lang, &props.on_intent) }</div>
                        <div class="check-history">{ assignments_link(lang) }<span class="help">{ strings::ASSIGNMENTS_HELP.get(lang) }</span></div>
                    </section>
                </div>
                <footer class="footer">
                    <span>{ strings::FOOT_REAL.get(lang) }</span>
                    <span>{ strings::FOOT_OFFLINE.get(lang) }</span>
                    <span>{ strings::FOOT_KEYS.get(lang) }</span>
                    if has_static_pages() { <a href="./gallery.html">{ strings::FOOT_GALLERY.get(lang) }</a> }
                </footer>
            </main>
        </div>
    }
}

/// Renders the links to the static pages.
fn site_links(lang: Lang) -> Html {
    html! {
        <>
            <a class="btn" href="./course.html">{ strings::COURSE.get(lang) }</a>
            { coding_link(lang) }
            <a class="btn" href="./glossary.html">{ strings::GLOSSARY.get(lang) }</a>
            <a class="btn" href="./tutorials.html">{ strings::COMMON_MISTAKES.get(lang) }</a>
        </>
    }
}

fn assignments_link(lang: Lang) -> Html {
    html! { <a class="btn" href="#assignments">{ strings::ASSIGNMENTS.get(lang) }</a> }
}

fn coding_link(lang: Lang) -> Html {
    let lab = &faultscope_catalogue::CODING_LAB;
    html! { <a class="btn" href={format!("#{}", lab.id)} title={lab.summary.get(lang)}>{ lab.title.get(lang) }</a> }
}

/// Formats the number of labs, or of labs that match the query.
fn count_label(found: usize, query: &str, lang: Lang) -> String {
    match (query.trim().is_empty(), LAB_SUMMARIES.len()) {
        (true, 1) => strings::ONE_LAB.get(lang).to_owned(),
        (true, count) => fill!(strings::LABS_COUNT, lang, count),
        (false, 1) => fill!(strings::FOUND_OF_ONE, lang, found),
        (false, count) => fill!(strings::FOUND_COUNT, lang, found, count),
    }
}
