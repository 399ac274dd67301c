//! Passes a setup from its editor, which is a page of its own, to the lab page.

use std::cell::Cell;

use faultscope_controller::Input;

use crate::platform::route;

thread_local! {
    static REQUESTED_VIEW: Cell<Option<Input>> = const { Cell::new(None) };
}

/// Opens the link of a setup in *Play*.
pub(crate) fn open_in_play(link: &str, starts_playback: bool) {
    REQUESTED_VIEW.set(Some(Input::SetupOpened { starts_playback }));
    route::navigate(link);
}

/// Takes the input that selects the view in which the lab page should open, if the user chose one.
pub(crate) fn take_requested_view() -> Option<Input> {
    REQUESTED_VIEW.take()
}
