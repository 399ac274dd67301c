//! What assignments add to the page: the pages of teachers and students, and links to them.

mod pages;

use faultscope_assignment::{Error, SavedAssignments};
use faultscope_catalogue::ChunkLoadError;
use faultscope_store::{Kind, ProgressFile};
use wasm_split_helpers::wasm_split;

use self::pages::AssignmentsPage;
pub(super) use self::pages::DRAFT;
use crate::hooks::{LazyPage, Slot};
use crate::page_context::PageRenderer;
use crate::platform::lazy_code::LazyCode;
use crate::prelude::*;

pub(super) static PAGE: LazyPage =
    LazyPage { prefixes: &["assignment"], code: LazyCode::new(|| Box::pin(load_assignments_chunk())) };

#[wasm_split(assignments, fallible)]
fn load_assignments_chunk() -> Result<PageRenderer, ChunkLoadError> {
    Ok(|props| html! { <AssignmentsPage ..props /> })
}

pub(super) const SAVED: Kind<SavedAssignments> = SavedAssignments::KIND;

pub(super) fn read_hand_in(bytes: &[u8], lang: Lang) -> Option<Result<(ProgressFile, String), String>> {
    match SavedAssignments::progress_in_hand_in(bytes) {
        Err(Error::NotHandIn | Error::Binary | Error::TooLarge) => None,
        Err(error) => Some(Err(error.message(lang))),
        Ok((file, work)) => Some(Ok((
            file,
            fill!(strings::HAND_IN_IMPORTED, lang, name = work.name, title = work.assignment.title()),
        ))),
    }
}

pub(super) fn fill_slot(slot: Slot<'_>, lang: Lang) -> Option<Html> {
    match slot {
        Slot::PracticeLinks => Some(
            html! { <a class="text-btn" href="#assignments">{ strings::PRACTICE_ASSIGNMENTS.get(lang) }</a> },
        ),
        // A hand-in or progress file begins with the name of its format, which the excerpt cuts short.
        Slot::UnknownFile(start) if start.contains("\"faultsc") => {
            Some(html! { <a href="#assignments">{ strings::ASSIGNMENT_FILE.get(lang) }</a> })
        }
        _ => None,
    }
}
