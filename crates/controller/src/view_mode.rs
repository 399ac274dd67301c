//! View modes of the lab page. First-time visitors start in *Learn*.

/// The set of panels that the lab page shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ViewMode {
    /// The diagram beside a lesson, or beside the lab's problem statement.
    Learn,
    /// The diagram beside the narrator, the lab's direct controls and its challenges.
    Play,
    /// *Learn* or *Play* with the open *Inspect* drawer, which adds the timeline and one tab of details.
    Inspect,
    /// An enlarged diagram and text, for a projector.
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
