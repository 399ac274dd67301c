//! Loads the labs and lessons that an assignment needs.

use std::sync::Arc;

use faultscope_assignment::{Assignment, TaskList};
use faultscope_catalogue as catalogue;
use faultscope_core::collections::VecMap;
use faultscope_lab::LessonSource;
use serde_json::Value;

use super::widgets::{alert, button};
use crate::components::error_card::LoadFailure;
use crate::prelude::*;

thread_local! {
    /// The lessons of each loaded lab, by id. An unknown lab has none.
    static LESSONS: RefCell<VecMap<String, Value>> = const { RefCell::new(VecMap::new()) };
}

/// Returns the text of a loaded lab's lesson.
pub(super) fn lesson_text(lab: &Lab, source: &LessonSource) -> Option<String> {
    LESSONS.with_borrow(|labs| Some(labs.get(lab.id)?[source.id].as_str()?.to_owned()))
}

async fn load(id: String) -> Result<(), LoadFailure> {
    let mut lessons = Value::Null;
    if catalogue::load_lab(&id).await.map_err(|_| LoadFailure::last())?.is_some() {
        let text =
            host::fetch_text(&format!("lessons/{id}.json")).await.ok().and_then(|text| text.as_string());
        lessons = text.and_then(|text| serde_json::from_str(&text).ok()).ok_or(LoadFailure::Network)?;
    }
    LESSONS.with_borrow_mut(|labs| labs.insert(id, lessons));
    Ok(())
}

/// Loads labs with their lessons. Until they have loaded, returns what to show in their place.
#[hook]
pub(super) fn use_labs(ids: Vec<String>, lang: Lang) -> Option<Html> {
    let missing = ids.into_iter().find(|id| LESSONS.with_borrow(|labs| labs.get(id).is_none()));
    let failure = use_state(|| None);
    let set_failure = failure.setter();
    use_effect_with(missing.clone().filter(|_| failure.is_none()), move |id| {
        if let Some(id) = id.clone() {
            spawn_local(async move { set_failure.set(load(id).await.err()) });
        }
    });
    missing.map(|_| match *failure {
        None => html! { <p role="status">{ strings::ASSIGNMENT_LOADING.get(lang) }</p> },
        Some(reason) => html! {
            <>
                { alert(Some(reason.message().get(lang).to_owned())) }
                { button("btn", strings::RETRY.get(lang), Callback::from(move |_| failure.set(None))) }
            </>
        },
    })
}

/// Returns an assignment's tasks, or what to show while there are none.
#[hook]
pub(super) fn use_task_list(assignment: Option<Assignment>, lang: Lang) -> Result<Arc<TaskList>, Html> {
    let labs = assignment.iter().flat_map(Assignment::items).map(|item| item.lab.clone()).collect();
    let placeholder = use_labs(labs, lang);
    let list = use_memo(assignment.filter(|_| placeholder.is_none()), |assignment| {
        assignment.clone().map(|assignment| TaskList::with_lessons(assignment, &lesson_text))
    });
    (*list).clone().ok_or_else(|| placeholder.unwrap_or_default())
}
