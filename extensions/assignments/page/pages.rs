//! The assignment pages: setting one, working on it, and grading the hand-ins. Their logic is in
//! `faultscope_assignment`.
//!
//! To show a lesson or an exercise, the page renders the lab page inside itself, and follows it through its `observer`.
//! This page and the practice page are chunks of their own, and bring their style sheets with them.

mod builder;
mod content;
mod files;
mod index;
mod lab_frame;
mod review;
mod scorm;
mod store;
mod student;
mod teacher;
mod versions;
mod widgets;

use std::sync::Arc;

use faultscope_assignment::{AssignmentRoute, TaskList};

pub(crate) use self::builder::DRAFT;
use self::index::Index;
use self::student::Student;
use self::teacher::Teacher;
use crate::page_context::PageProps;
use crate::platform::styles;
use crate::prelude::*;

/// Properties of the student's and the teacher's page of one assignment.
#[derive(Clone, PartialEq, Properties)]
struct AssignmentProps {
    page: PageProps,
    list: Arc<TaskList>,
    /// See [`AssignmentRoute::path`].
    path: Vec<usize>,
}

/// The page for every fragment that starts with `assignment`.
#[component]
pub(crate) fn AssignmentsPage(props: &PageProps) -> Html {
    styles::adopt("assignments", include_str!("assignments.css"));
    let page = props.clone();
    let lang = props.lang;
    let place = AssignmentRoute::parse(&props.fragment);
    let assignment = place.clone().ok().flatten().map(|place| place.assignment);
    let title = assignment.as_ref().map_or(strings::ASSIGNMENTS.get(lang), |it| it.title()).to_owned();
    let is_leaving = use_memo(assignment.clone(), |assignment| {
        assignment.as_ref().is_some_and(|assignment| versions::redirect(assignment, &props.fragment))
    });
    let list = content::use_task_list(assignment, lang);
    use_effect_with(title.clone(), |title| {
        gloo::utils::document().set_title(&format!("{title} – Faultscope"));
    });
    use_effect_with((props.fragment.clone(), list.is_ok()), |_| {
        gloo::utils::window().scroll_to_with_x_and_y(0.0, 0.0);
        focus::set_by_id(widgets::HEADING_ID);
    });
    match (place, list) {
        _ if *is_leaving => Html::default(),
        // An embed stores nothing, so a reload would lose the work.
        _ if host::is_embedded() => {
            let href = format!("{}#{}", route::base_url(), props.fragment);
            let link = html! { <a class="btn primary" {href} target="_blank">{ strings::OPEN_FULL_PAGE.get(lang) }</a> };
            html! { <main class="app assignments"><h1>{ title }</h1><p>{ link }</p></main> }
        }
        (Ok(None), _) => html! { <Index ..page /> },
        (Err(error), _) => widgets::document(props, &title, widgets::alert(Some(error.message(lang)))),
        (_, Err(placeholder)) => widgets::document(props, &title, placeholder),
        (Ok(Some(AssignmentRoute { assignment, is_teacher, path })), Ok(list)) => match is_teacher {
            true => html! { <Teacher key={assignment.to_string()} {page} {list} {path} /> },
            false => html! { <Student key={assignment.to_string()} {page} {list} {path} /> },
        },
    }
}
