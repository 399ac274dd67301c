//! The code that a figure does not download. It has no lesson, clip, link or history entry of its own, and its sentence takes the place of all reports.

use faultscope_framework::run::session::Session;
use faultscope_framework::run::view::View;

use super::SharedState;
use super::exchange::{self, Exchange};
use super::reports::Report;

/// What every page but a figure does.
pub(crate) struct LabCode {
    report: fn(&mut SharedState, Report),
    open_requested_lesson: fn(&mut SharedState, Option<&str>),
    short_link: fn(&mut SharedState, &View) -> Option<String>,
    next_exchange: fn(&Session, Option<Exchange>) -> Option<Exchange>,
    store_page_state: fn(&SharedState),
    restore_moves: fn(&mut SharedState) -> bool,
}

pub(crate) static LAB_CODE: LabCode = LabCode {
    report: SharedState::make_report,
    open_requested_lesson: SharedState::load_requested_lesson,
    short_link: SharedState::find_short_link,
    next_exchange: exchange::next,
    store_page_state: SharedState::write_page_state,
    restore_moves: SharedState::read_page_state,
};

impl SharedState {
    /// Makes a report, unless the page is a figure.
    pub(crate) fn report(&mut self, report: Report) {
        if let Some(code) = self.lab_code {
            (code.report)(self, report);
        }
    }

    /// Opens the lesson that the link carries or names, or else the one that is `requested` as `ID`, `ID/STEP` or
    /// `ID/STEP/VIEW`. A figure opens none.
    pub(crate) fn open_requested_lesson(&mut self, requested: Option<&str>) {
        if let Some(code) = self.lab_code {
            (code.open_requested_lesson)(self, requested);
        }
    }

    /// Returns the shorter link that the address bar shows for a lesson's step, a puzzle or the opening scenario, if any.
    pub(super) fn short_link(&mut self, view: &View) -> Option<String> {
        (self.lab_code?.short_link)(self, view)
    }

    /// Brings the state of the run's history entry up to date, unless that has yet to be restored.
    pub(crate) fn store_page_state(&self) {
        if let Some(code) = self.lab_code {
            (code.store_page_state)(self);
        }
    }

    /// Restores the user's moves in a run that has just been opened, and returns whether it was playing.
    pub(crate) fn restore_moves(&mut self) -> bool {
        self.lab_code.is_some_and(|code| (code.restore_moves)(self))
    }

    /// Returns the exchange of messages that follows the cursor and the `previous` one, unless the run is quiet.
    pub(super) fn exchange_after(&self, previous: Option<Exchange>) -> Option<Exchange> {
        (self.lab_code?.next_exchange)(&self.run.read(), previous)
    }
}
