//! The home page: featured runs, search, a card for each lab and a form for importing a run.

mod cards;
mod featured;
mod lazy_previews;
mod open_run;
mod preview;

use cards::lab_cells;
use faultscope_catalogue::LAB_SUMMARIES;
use faultscope_controller::intent::ThemeChoice;
use featured::{featured_runs, start_links};
use open_run::OpenRun;

use crate::components::header::site_header;
use crate::components::history_picker::history_picker;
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
    let lang = props.lang;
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
                <div class="lab-grid">
                    { lab_cells(&Vec::from_iter(LAB_SUMMARIES), lang, props.theme) }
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
                    if has_static_pages() { <a href="./authors.html">{ strings::FOOT_GALLERY.get(lang) }</a> }
                </footer>
            </main>
        </div>
    }
}

/// Renders the links to the static pages.
fn site_links(lang: Lang) -> Html {
    html! {
        <>
            <a class="btn" href="./teachers.html">{ strings::COURSE.get(lang) }</a>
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
