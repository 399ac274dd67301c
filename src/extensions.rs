//! The page's only list of extensions. Their modules are private, so the rest of the page cannot name them.
//!
//! Each [hook](crate::hooks) has a list of its own, so that its code is downloaded only with the chunk that uses it.

#[cfg(feature = "assignments")]
#[path = "../extensions/assignments/page/mod.rs"]
mod assignments;
#[cfg(feature = "histories")]
#[path = "../extensions/histories/page/mod.rs"]
mod histories;
#[cfg(feature = "playground")]
#[path = "../extensions/playground/page/mod.rs"]
mod playground;

use faultscope_controller::worker::handlers::Service;
use faultscope_store::Registration;

use crate::hooks::{FileImporter, LazyDialog, LazyPage, ProgramSupport, Slot, SlotFiller, WorkReader};
use crate::page_context::PanelRenderer;
use crate::platform::lazy_code::LazyCode;
use crate::prelude::*;

/// The pages.
pub(crate) static PAGES: &[&LazyPage] = &[
    #[cfg(feature = "assignments")]
    &assignments::PAGE,
];

/// The dialogs.
pub(crate) static DIALOGS: &[&LazyDialog] = &[
    #[cfg(feature = "histories")]
    &histories::DIALOG,
];

/// The side panel of a lab that has an editor.
pub(crate) static EDITORS: &[&LazyCode<PanelRenderer>] = &[
    #[cfg(feature = "playground")]
    &playground::EDITOR,
];

/// What loads the files of users' programs.
pub(crate) static PROGRAM_SUPPORT: &[&dyn ProgramSupport] = &[
    #[cfg(feature = "playground")]
    &playground::ProgramFiles,
];

/// The kinds of file that can be opened besides runs and lessons. The first importer that accepts a file gets it.
pub(crate) static FILE_IMPORTERS: &[FileImporter] = &[
    #[cfg(feature = "playground")]
    playground::import_file,
    #[cfg(feature = "histories")]
    histories::import_file,
];

/// The kinds of work that are stored, besides [the core's](crate::state::kinds).
pub(crate) static WORK_KINDS: &[Registration] = &[
    #[cfg(feature = "playground")]
    playground::PROGRAM.registration(),
    #[cfg(feature = "playground")]
    playground::OWN_RUNS.registration(),
    #[cfg(feature = "assignments")]
    assignments::SAVED.registration(),
    #[cfg(feature = "assignments")]
    assignments::DRAFT.registration(),
];

/// The kinds of file that can be imported besides a progress file.
pub(crate) static WORK_READERS: &[WorkReader] = &[
    #[cfg(feature = "assignments")]
    assignments::read_hand_in,
];

/// The requests that the web worker handles.
pub(crate) static WORKER_SERVICES: &[&dyn Service] = &[
    #[cfg(feature = "playground")]
    &playground::WORKER_SERVICE,
];

/// The uses of the command line that `#programmers` shows.
pub(crate) static EXAMPLE_COMMANDS: &[&str] = &[
    #[cfg(feature = "playground")]
    playground::EXAMPLE_COMMAND,
    #[cfg(feature = "histories")]
    histories::EXAMPLE_COMMAND,
];

/// The additions to the core's markup, in the order in which they appear.
static SLOT_FILLERS: &[SlotFiller] = &[
    #[cfg(feature = "playground")]
    playground::fill_slot,
    #[cfg(feature = "histories")]
    histories::fill_slot,
    #[cfg(feature = "assignments")]
    assignments::fill_slot,
];

/// Returns what the extensions add to a slot.
pub(crate) fn fill(slot: Slot<'_>, lang: Lang) -> Vec<Html> {
    SLOT_FILLERS.iter().filter_map(|filler| filler(slot, lang)).collect()
}
