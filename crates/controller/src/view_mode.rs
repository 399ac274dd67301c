//! View modes of the lab page. First-time visitors start in *Learn*.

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
