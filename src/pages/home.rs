//! The home page: the labs grouped by family, each with a live preview, and a form for importing a run.

mod cards;
mod hero_diagram;
mod lazy_previews;
mod open_run;
mod preview;
mod search;

use cards::family_sections;
use faultscope_framework::lab::i18n::Lang;
use faultscope_labs::LAB_SUMMARIES;
use hero_diagram::HeroDiagramProps;
use lazy_previews::{LazyPreview, PreviewKind};
use open_run::OpenRun;
use search::{SearchIndex, load_index, matching_labs};
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::components::header_controls::{home_link, language_switch, theme_switch};
use crate::components::icons::{Icon, icon};
use crate::platform::embed;
use crate::state::intent::{Intent, ThemeChoice};
use crate::strings;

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
    let index = use_state(|| None::<SearchIndex>);
    let empty_index = SearchIndex::new();
    let results = matching_labs(LAB_SUMMARIES, index.as_ref().unwrap_or(&empty_index), &query);
    let set_query = query.setter();
    let oninput = Callback::from(move |event: InputEvent| {
        if let Some(input) = event.target_dyn_into::<HtmlInputElement>() {
            set_query.set(input.value());
        }
    });
    let onfocus = {
        let index = index.clone();
        Callback::from(move |_: FocusEvent| {
            if index.is_none() {
                let index = index.setter();
                spawn_local(async move { index.set(Some(load_index(LAB_SUMMARIES).await)) });
            }
        })
    };
    let sole_match = match &results[..] {
        [lab] if !query.trim().is_empty() => Some(embed::expand_lab_id(lab.id.to_owned())),
        _ => None,
    };
    let on_intent = props.on_intent.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if let Some(lab) = sole_match.clone().filter(|_| event.key() == "Enter") {
            on_intent.emit(Intent::Open(lab));
        }
    });
    let set_query = query.setter();
    let clear = Callback::from(move |_: MouseEvent| set_query.set(String::new()));
    let count = count_label(results.len(), &query, lang);
    html! {
        <div class="app home-page">
            <header class="top-bar home-page">
                { home_link(lang) }
                <div class="toolbar">
                    <div class="toolbar-wide">{ language_switch(lang, &props.on_intent) }{ theme_switch(props.theme, lang, &props.on_intent) }</div>
                </div>
            </header>
            { props.error_card.clone() }
            <main class="home">
                <div class="hero">
                    <div>
                        <h1>{ "Faultscope" }</h1>
                        <p>{ strings::TAGLINE.get(lang) }</p>
                        <p class="start">{ start_link(lang) }{ course_link(lang) }</p>
                    </div>
                    <LazyPreview view={PreviewKind::Hero(HeroDiagramProps { lang })} />
                </div>
                <search class="search-box">
                    { icon(Icon::Search) }
                    <input type="search" id="find" value={(*query).clone()} {oninput} {onkeydown} {onfocus} autocomplete="off"
                        aria-label={strings::FIND.get(lang)} placeholder={strings::FIND.get(lang)} />
                    <span class="search-count" role="status">{ count }</span>
                </search>
                if results.is_empty() && !query.is_empty() {
                    <div class="none">
                        <p>{ strings::FOUND_NONE.fill(lang, &[("text", query.trim())]) }</p>
                        <button type="button" class="btn" onclick={clear}>{ strings::CLEAR.get(lang) }</button>
                    </div>
                }
                <div class="lab-grid">
                    { family_sections(&results, lang, props.theme) }
                    <section class="lab-family span-1 own-run">
                        <header>
                            <h2 class="label">{ strings::IMPORT_TITLE.get(lang) }</h2><em>{ strings::IMPORT_PROMPT.get(lang) }</em>
                        </header>
                        <OpenRun {lang} on_intent={props.on_intent.clone()} />
                    </section>
                </div>
                <footer class="footer">
                    <span>{ strings::FOOT_REAL.get(lang) }</span>
                    <span>{ strings::FOOT_OFFLINE.get(lang) }</span>
                    <span>{ strings::FOOT_KEYS.get(lang) }</span>
                </footer>
            </main>
        </div>
    }
}

/// Renders the link to the first lesson of the first lab.
fn start_link(lang: Lang) -> Html {
    let Some((lab, lesson)) = LAB_SUMMARIES.first().and_then(|lab| Some((lab, lab.first_lesson?))) else {
        return html! {};
    };
    let label = strings::START.fill(lang, &[("lesson", lesson.get(lang))]);
    html! { <a class="btn primary" href={format!("#{}", lab.id)}>{ label }</a> }
}

/// Renders the link to the course, if the site has one. The single-file build does not.
fn course_link(lang: Lang) -> Html {
    let link = gloo::utils::document().query_selector("link[rel=help]").ok().flatten();
    let Some(href) = link.and_then(|link| link.get_attribute("href")) else { return html! {} };
    html! { <a class="btn course-link" {href}>{ strings::COURSE.get(lang) }</a> }
}

/// Formats the number of labs, or of search results.
fn count_label(found: usize, query: &str, lang: Lang) -> String {
    let count = LAB_SUMMARIES.len().to_string();
    match (query.trim().is_empty(), LAB_SUMMARIES.len()) {
        (true, 1) => strings::LABS_ONE.get(lang).to_owned(),
        (true, _) => strings::LABS_COUNT.fill(lang, &[("count", &count)]),
        (false, _) => strings::FOUND_COUNT.fill(lang, &[("found", &found.to_string()), ("count", &count)]),
    }
}
