//! The code that a figure does not download. It has no lesson, clip or link of its own, and its sentence takes the place of all reports.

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
}

pub(crate) static LAB_CODE: LabCode = LabCode {
    report: SharedState::make_report,
    open_requested_lesson: SharedState::load_requested_lesson,
    short_link: SharedState::find_short_link,
    next_exchange: exchange::next,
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

    /// Returns the exchange of messages that follows the cursor and the `previous` one, unless the run is quiet.
    pub(super) fn exchange_after(&self, previous: Option<Exchange>) -> Option<Exchange> {
        (self.lab_code?.next_exchange)(&self.run.read(), previous)
    }
}
