//! The choice of panels on the lab page.

use crate::intent::{Overlay, Tab};
use crate::view_mode::ViewMode;

/// The panels that the user has opened. They stay open when another run is displayed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Layout {
    /// The chosen view mode. See also [`SharedState::visible_mode`](crate::SharedState::visible_mode).
    pub view_mode: ViewMode,
    /// The mode to which leaving the presentation returns.
    pub view_before_presentation: ViewMode,
    /// The open sheet, if any.
    pub overlay: Option<Overlay>,
    /// The chosen tab of *Inspect*.
    pub tab: Tab,
    /// Whether the recorder replaces the lab's introduction.
    pub is_recording: bool,
    /// Whether the rarer controls beside the timeline are unfolded.
    pub shows_more_controls: bool,
}

impl Layout {
    pub(crate) fn new(view_mode: ViewMode) -> Self {
        Self {
            view_mode,
            view_before_presentation: view_mode,
            overlay: None,
            tab: Tab::default(),
            is_recording: false,
            shows_more_controls: false,
        }
    }
}
