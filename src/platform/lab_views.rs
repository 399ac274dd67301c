//! Navigates between a lab and its *Practice* view, which is a page of its own, without losing the run.

use std::cell::Cell;

use faultscope_controller::url::HistoryEntry;
use faultscope_controller::view_mode::ViewMode;
use faultscope_framework::run::session::Session;
use faultscope_practice::PracticeLink;

use crate::platform::route;

thread_local! {
    /// The lab's id and the run that the user left for *Practice*.
    static LEFT_RUN: Cell<Option<(&'static str, HistoryEntry)>> = const { Cell::new(None) };
    static REQUESTED_VIEW: Cell<Option<ViewMode>> = const { Cell::new(None) };
}

/// Leaves a run for its lab's *Practice* view.
pub(crate) fn open_practice(session: &Session) {
    let (lab, entry) = (session.lab().id, HistoryEntry::new(session));
    route::replace(&entry);
    LEFT_RUN.set(Some((lab, entry)));
    route::navigate(&format!("{}{lab}", PracticeLink::PREFIX));
}

/// Opens a view of the run that the user left, or else of the lab's opening scenario.
pub(crate) fn return_to_lab(lab: &str, view: ViewMode) {
    REQUESTED_VIEW.set(Some(view));
    match LEFT_RUN.take().filter(|(id, _)| *id == lab) {
        Some((_, entry)) => route::navigate_to_entry(&entry),
        None => route::navigate(lab),
    }
}

/// Takes the view in which the lab page should open, if the user chose one.
pub(crate) fn take_requested_view() -> Option<ViewMode> {
    REQUESTED_VIEW.take()
}
