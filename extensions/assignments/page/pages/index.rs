//! The page on which a teacher sets an assignment, and on which anyone finds those on this device.

use faultscope_assignment::{Assignment, AssignmentRoute, Work};

use super::builder::Builder;
use super::widgets::{alert, document, filter_map, list_items, section, text_form};
use super::{files, store, versions};
use crate::page_context::PageProps;
use crate::prelude::*;
use crate::state::work;

/// The page `#assignments`, or `#assignments/LAB`, which starts with the items of that lab.
#[component]
pub(super) fn Index(props: &PageProps) -> Html {
    let lang = props.lang;
    work::use_changes();
    let saved = store::load();
    let error = use_state(|| None);
    let imported = use_state(|| None);
    let set_error = error.setter();
    let set_imported = imported.setter();
    let on_error = Callback::from(move |message| set_error.set(Some(message)));
    let on_link = filter_map(&on_error, move |text: String| {
        let opened = Assignment::parse(&text).map(|it| versions::open_for_grading(&it, &text));
        opened.err().map(|error| error.message(lang))
    });
    // The start of the link tells assignments with one title apart.
    let set = saved.assignments().map(|it| {
        html! {
            <li>
                <a href={versions::href(&it, &AssignmentRoute::teacher(&it, &[]))} dir="auto">{ it.title() }</a>
                <span class="muted">{ format!(" #{}{:08x}…", Assignment::PREFIX, it.id()) }</span>
            </li>
        }
    });
    let grading = html! {
        <>
            <ul class="bullets">{ for set }</ul>
            { text_form("grade-link", strings::GRADING_PASTE.get(lang), strings::ASSIGNMENT_OPEN.get(lang), &on_link) }
            { alert((*error).clone()) }
        </>
    };
    let lab = props.fragment.split('/').nth(1).filter(|id| !id.is_empty()).map(str::to_owned);
    let content = html! {
        <>
            <ol class="guide">{ list_items(&[strings::GUIDE_SET, strings::GUIDE_SEND, strings::GUIDE_GRADE], lang) }</ol>
            { work_section(saved.works(), lang) }
            { section(strings::BUILDER_HEADING.get(lang), html! { <Builder key={props.fragment.as_str()} {lang} {lab} /> }) }
            { section(strings::GRADING_TITLE.get(lang), grading) }
            { files::progress_section(lang, imported.as_ref(), &Callback::from(move |it| set_imported.set(Some(it)))) }
            <p class="limits">{ strings::ASSIGNMENT_LIMITS.get(lang) }</p>
        </>
    };
    let on_drop = on_error.reform(move |_| strings::GRADING_NEEDS_LINK.get(lang).to_owned());
    files::drop_target(&on_drop, document(props, strings::ASSIGNMENTS.get(lang), content))
}

/// Lists the work of the students on this device, if there is any.
fn work_section(works: Vec<Work>, lang: Lang) -> Html {
    if works.is_empty() {
        return Html::default();
    }
    let entry = |work: Work| {
        let href = versions::href(&work.assignment, &work.assignment.to_string());
        let label = format!("{} · {}", work.assignment.title(), work.name);
        let onclick = move |_| store::set_student(&work.assignment, Some(&work.name));
        html! { <li><a {href} {onclick}>{ label }</a></li> }
    };
    section(
        strings::STUDENT_YOUR_WORK.get(lang),
        html! { <ul class="bullets">{ for works.into_iter().map(entry) }</ul> },
    )
}
