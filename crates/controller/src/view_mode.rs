//! View modes of the lab page. First-time visitors start in *Learn*.

use faultscope_framework::run::lesson_progress;
use faultscope_framework::run::session::Session;

use crate::input::Environment;
use crate::lesson::RECORDER_PARAM;

/// The set of panels that the lab page shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ViewMode {
    /// The diagram beside a lesson, or beside the problem statement and the list of lessons.
    Learn,
    /// The diagram, its direct controls, the playback controls and one status line.
    Play,
    /// All panels.
    Inspect,
    /// An enlarged diagram, timeline and narration, for a projector.
    Presentation,
}

impl ViewMode {
    /// Returns the initial mode: *Learn* for an unmodified lab or a lesson, unless the page is embedded or the
    /// user prefers *Inspect*.
    pub(crate) fn for_session(session: &Session, environment: &Environment) -> Self {
        let is_untouched = session.run().actions().is_empty()
            && session.step() <= session.boot_steps()
            && session.panels().is_empty();
        let is_lesson = lesson_progress::find_link_token(session.panels()).is_some()
            || session.user_lesson().is_some()
            || session.panels().iter().any(|panel| panel == RECORDER_PARAM);
        // *Learn* has the most space for the editor.
        let has_editor = session.variant().coding_task().is_some() && session.panels().is_empty();
        let is_plain = (environment.is_lab_link || is_untouched || is_lesson || has_editor)
            && session.comparison().is_none();
        let prefers_inspect = environment.is_embedded || environment.prefers_inspect;
        if is_plain && !prefers_inspect { Self::Learn } else { Self::Inspect }
    }

    /// Returns the mode's CSS class.
    pub fn class(self) -> Option<&'static str> {
        match self {
            Self::Learn => Some("view-learn"),
            Self::Play => Some("view-play"),
            Self::Inspect => None,
            Self::Presentation => Some("view-presentation"),
        }
    }
}
