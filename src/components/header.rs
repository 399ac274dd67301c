//! The header of every page of the app.
//!
//! `static/templates/header.html` has the same markup for the static pages. `static/js/header.js` closes the menus of both.

use faultscope_catalogue::TITLES;
use faultscope_catalogue::places::{self, Place};
use faultscope_controller::intent::ThemeChoice;
use faultscope_controller::site_content::course_labs;

use crate::components::icons::logo;
use crate::prelude::*;
use crate::site_content::has_static_pages;

/// The topic to which a page belongs.
pub(crate) struct Topic {
    /// The id of its lab, unless the link names none.
    pub(crate) lab: Option<&'static str>,
    pub(crate) title: LocalizedText,
    /// The place that the menu of topics opens.
    pub(crate) place: Place,
    /// The name of the current place.
    pub(crate) place_title: LocalizedText,
    /// The links to its places.
    pub(crate) links: Html,
}

/// Renders the header of a page that belongs to no topic.
pub(crate) fn site_header(lang: Lang, theme: ThemeChoice, on_intent: &Callback<Intent>) -> Html {
    header(None, Html::default(), lang, theme, on_intent)
}

/// Renders the header. The last menu begins with the page's own `items`.
pub(crate) fn header(
    topic: Option<Topic>,
    items: Html,
    lang: Lang,
    theme: ThemeChoice,
    on_intent: &Callback<Intent>,
) -> Html {
    let (title, place) = topic.as_ref().map_or((places::TOPICS, Place::Lessons), |it| (it.title, it.place));
    let title = title.get(lang);
    let current_lab = topic.as_ref().and_then(|it| it.lab);
    let topics = course_labs().filter_map(|id| TITLES.iter().find(|(known, _)| *known == id));
    let topics =
        topics.map(|(id, name)| link(place.url(id, lang), name.get(lang), None, Some(*id) == current_lab));
    let pages =
        places::SITE_LINKS.iter().map(|(url, name)| link((*url).to_owned(), name.get(lang), None, false));
    // A phone has these in the menu.
    let common = search_and_language(lang, on_intent);
    html! {
        <header class="top-bar">
            <div class="breadcrumb">
                <a class="brand" href="#" aria-label="Faultscope">{ logo() }<span>{ "Faultscope" }</span></a>
                { menu("dropdown topics", title, None, topics.collect()) }
            </div>
            if let Some(topic) = topic {
                <nav class="dropdown places" aria-label={title}>
                    <h1 class="visually-hidden">{ title }</h1>
                    <details><summary class="menu-trigger">{ topic.place_title.get(lang) }</summary></details>
                    <div class="list">{ topic.links }</div>
                </nav>
            }
            <div class="toolbar">
                { common.clone() }
                { menu("dropdown toolbar-menu", "•••", Some(places::MORE.get(lang)), html! {
                    <>{ common }{ items }{ theme_switch(theme, lang, on_intent) }<hr />{ for pages }</>
                }) }
            </div>
        </header>
    }
}

fn menu(class: &'static str, label: &'static str, name: Option<&'static str>, items: Html) -> Html {
    html! {
        <details {class}>
            <summary class="menu-trigger" aria-label={name}><span>{ label }</span></summary>
            <div class="list">{ items }</div>
        </details>
    }
}

/// Renders a link, unless this build lacks its page.
pub(crate) fn link(href: String, label: &'static str, place: Option<Place>, is_current: bool) -> Html {
    if !href.starts_with('#') && !has_static_pages() {
        return Html::default();
    }
    html! { <a {href} data-place={place.map(Place::id)} aria-current={is_current.then_some("true")}>{ label }</a> }
}

/// Renders a link to each place of a lab.
pub(crate) fn place_links(lab: &str, current: Option<Place>, lang: Lang) -> Html {
    Place::of(lab)
        .map(|it| link(it.url(lab, lang), it.title().get(lang), Some(it), Some(it) == current))
        .collect()
}

fn search_and_language(lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let other = if lang == Lang::En { Lang::Zh } else { Lang::En };
    let onclick = on_intent.reform(move |_: MouseEvent| Intent::Lang(other));
    html! {
        <>
            <a class="search-link" href={["#", places::SEARCH_FRAGMENT].concat()}>{ places::SEARCH.get(lang) }</a>
            <button type="button" class="language-switch" {onclick} lang={other.tag()}>{ places::OTHER_LANGUAGE.get(lang) }</button>
        </>
    }
}

/// Renders a button that shows the current theme and cycles through system, light and dark.
fn theme_switch(current: ThemeChoice, lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let [system, light, dark] = places::THEMES;
    let (label, next) = match current {
        ThemeChoice::System => (system, ThemeChoice::Light),
        ThemeChoice::Light => (light, ThemeChoice::Dark),
        ThemeChoice::Dark => (dark, ThemeChoice::System),
    };
    let onclick = on_intent.reform(move |_: MouseEvent| Intent::Theme(next));
    html! { <button type="button" class="theme-switch" {onclick}>{ label.get(lang) }</button> }
}
