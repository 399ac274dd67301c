//! The *Practice* page's top bar, and the button that copies a question's link.

use faultscope_catalogue::LabSummary;
use faultscope_catalogue::places::{self, Place};
use faultscope_controller::url;

use crate::components::header::{Topic, header, place_links};
use crate::components::panels::copy_field::{CopyField, copy_to_clipboard};
use crate::page_context::PageProps;
use crate::prelude::*;

/// Renders the header for a place of a lab, or for a link that names no lab. Its last menu begins with `items`.
pub(super) fn top_bar(
    lab: Option<&'static LabSummary>,
    place: Place,
    props: &PageProps,
    items: Html,
) -> Html {
    let (title, links) = match lab {
        Some(lab) => (lab.title, place_links(lab.id, Some(place), props.lang)),
        None => (places::TOPICS, Html::default()),
    };
    let topic = Topic { lab: lab.map(|lab| lab.id), title, place, place_title: place.title(), links };
    header(Some(topic), items, props.lang, props.theme, &props.on_intent)
}

/// Properties of [`QuestionLink`].
#[derive(PartialEq, Properties)]
pub(super) struct QuestionLinkProps {
    /// The question's fragment, without its `#`.
    pub link: String,
    /// Whether the page shows the student's answer.
    pub omits_answer: bool,
    pub lang: Lang,
}

/// A button that copies a question's URL, or shows it if the browser forbids that.
#[component]
pub(super) fn QuestionLink(props: &QuestionLinkProps) -> Html {
    let is_copied = use_state(|| None);
    let text = route::base_url() + &url::fragment(&props.link);
    let lang = props.lang;
    let onclick = {
        let is_copied = is_copied.setter();
        let text = text.clone();
        move |_| {
            let is_copied = is_copied.clone();
            let text = text.clone();
            spawn_local(async move { is_copied.set(Some(copy_to_clipboard(&text).await)) });
        }
    };
    let label = if *is_copied == Some(true) { strings::COPIED } else { strings::PRACTICE_COPY_LINK };
    html! {
        <>
            <button type="button" class="text-btn" {onclick}><span aria-live="polite">{ label.get(lang) }</span></button>
            if is_copied.is_some() && props.omits_answer {
                <span class="help" role="status">{ strings::PRACTICE_LINK_OMITS.get(lang) }</span>
            }
            if *is_copied == Some(false) {
                <CopyField id="question-link" title={strings::PRACTICE_LINK} help={strings::PRACTICE_COPY_BLOCKED} {text} {lang} />
            }
        </>
    }
}
