//! Markup that the assignment pages share.

use faultscope_assignment::{AssignmentRoute, Item, ItemKind, LoadedItem, Name, Points, Scorecard};
use web_sys::{HtmlInputElement, ScrollIntoViewOptions, ScrollLogicalPosition};

use crate::components::header::site_header;
use crate::page_context::PageProps;
use crate::prelude::*;

/// The id of the element that takes the focus after a navigation.
pub(super) const HEADING_ID: &str = "assignment-heading";

/// Like [`Callback::filter_reform`], but without a result, as an event listener requires.
pub(super) fn filter_map<A, B: 'static>(
    callback: &Callback<B>,
    map: impl Fn(A) -> Option<B> + 'static,
) -> Callback<A> {
    callback!([callback], move |input| map(input).into_iter().for_each(|value| callback.emit(value)))
}

fn top_bar(page: &PageProps) -> Html {
    html! { <>{ site_header(page.lang, page.theme, &page.on_intent) }{ page.error_card.clone() }</> }
}

/// Renders a page of text and forms.
pub(super) fn document(page: &PageProps, title: &str, content: Html) -> Html {
    html! {
        <div class="app home-page">
            { top_bar(page) }
            <main class="assignments">
                if page.fragment.contains(':') {
                    { link("label", AssignmentRoute::INDEX, strings::ASSIGNMENTS.get(page.lang)) }
                }
                <h1 id={HEADING_ID} tabindex="-1">{ title }</h1>
                { content }
            </main>
        </div>
    }
}

/// Renders the page around a student's question. `back` is the fragment of the page that lists it.
pub(super) fn question_page(page: &PageProps, back: &str, title: &str, name: &Name, question: Html) -> Html {
    html! {
        <div class="app">
            { top_bar(page) }
            <nav class="assignment-bar for-question" aria-label={strings::ASSIGNMENTS.get(page.lang)}>
                { back_link(back, page.lang) }<h1>{ title }</h1>{ student_name(name) }
            </nav>
            { question }
        </div>
    }
}

pub(super) fn student_name(name: &Name) -> Html {
    html! { <b class="student-name" dir="auto">{ name.to_string() }</b> }
}

/// Renders the name of an item's topic, or says that the item is unknown.
pub(super) fn item_topic(item: &LoadedItem, lang: Lang) -> Html {
    match item.lab {
        Some(lab) => html! { <span class="muted">{ lab.title.get(lang) }</span> },
        None => {
            html! { <span class="bad">{ item.unknown_note().map(|note| note.get(lang).to_owned()) }</span> }
        }
    }
}

pub(super) fn section(title: &str, content: Html) -> Html {
    html! { <section><h2>{ title }</h2>{ content }</section> }
}

pub(super) fn link(class: &'static str, fragment: &str, label: &str) -> Html {
    html! { <a {class} href={format!("#{fragment}")} dir="auto">{ label }</a> }
}

pub(super) fn back_link(fragment: &str, lang: Lang) -> Html {
    link("btn assignment-back", fragment, strings::ASSIGNMENT_BACK.get(lang))
}

pub(super) fn button(class: &'static str, label: &str, onclick: Callback<MouseEvent>) -> Html {
    html! { <button type="button" {class} {onclick}>{ label }</button> }
}

/// Renders an error, if there is one.
pub(super) fn alert(message: Option<String>) -> Html {
    message.map(|message| html! { <Alert {message} /> }).unwrap_or_default()
}

#[derive(PartialEq, Properties)]
struct AlertProps {
    message: String,
}

/// An error that scrolls into view, since a file can be dropped anywhere on the page.
#[component]
fn Alert(props: &AlertProps) -> Html {
    let node = use_node_ref();
    use_effect_with((node.clone(), props.message.clone()), |(node, _)| {
        let options = ScrollIntoViewOptions::new();
        options.set_block(ScrollLogicalPosition::Nearest);
        node.cast::<Element>()
            .inspect(|element| element.scroll_into_view_with_scroll_into_view_options(&options));
    });
    html! { <p class="bad" role="alert" ref={node}>{ &props.message }</p> }
}

/// Renders a form with one text field.
pub(super) fn text_form(id: &'static str, label: &str, action: &str, on_submit: &Callback<String>) -> Html {
    let field = NodeRef::default();
    let input =
        html! { <input {id} ref={field.clone()} class="field" type="text" dir="auto" autocomplete="off" /> };
    let onsubmit = filter_map(on_submit, move |event: SubmitEvent| {
        event.prevent_default();
        Some(field.cast::<HtmlInputElement>()?.value())
    });
    html! {
        <form {onsubmit}>
            <label for={id}>{ label }</label>
            <div class="button-row">{ input }<button class="btn primary">{ action }</button></div>
        </form>
    }
}

pub(super) fn list_items(texts: &[LocalizedText], lang: Lang) -> Html {
    texts.iter().map(|text| html! { <li>{ text.get(lang) }</li> }).collect()
}

/// Renders the scoring rule of each kind among `items`, and what a static page cannot do.
pub(super) fn rules(items: &[Item], lang: Lang) -> Html {
    let mut rules = Vec::new();
    for item in items {
        let rule = match item.kind {
            ItemKind::Skill(_) => strings::SCORING_QUESTION,
            ItemKind::Lesson => strings::SCORING_LESSON,
            ItemKind::Exercise => strings::SCORING_EXERCISE,
            ItemKind::Puzzle => strings::SCORING_PUZZLE,
            ItemKind::Challenge(_) => strings::SCORING_CHALLENGE,
            ItemKind::Unknown => continue,
        };
        if !rules.contains(&rule) {
            rules.push(rule);
        }
    }
    let content = html! {
        <><ul class="bullets">{ list_items(&rules, lang) }</ul><p class="limits">{ strings::ASSIGNMENT_LIMITS.get(lang) }</p></>
    };
    section(strings::SCORING_TITLE.get(lang), content)
}

/// Formats a score, which is unknown while it is being graded.
pub(super) fn points(points: Option<Points>) -> String {
    points.map_or_else(|| "…".to_owned(), |points| points.to_string())
}

/// Formats an item's score.
pub(super) fn item_score(card: &Scorecard, item: &LoadedItem, lang: Lang) -> String {
    score(card.item_points(item), Points::whole(item.max_points), lang)
}

/// Formats a score and its maximum.
pub(super) fn score(earned: Option<Points>, max: Points, lang: Lang) -> String {
    fill!(strings::ASSIGNMENT_SCORE, lang, points = points(earned), max)
}
