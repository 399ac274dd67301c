//! The keys that do not hold work.

/// A setting that stays on its device. Every other key holds work, and is exported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Preference {
    /// The language. The static pages' scripts read and write it too.
    Language,
    /// The theme. Likewise.
    Theme,
    /// Whether labs open with the *Inspect* drawer.
    Inspect,
    /// The sidebar's collapsed panes.
    Panes,
}

impl Preference {
    /// Returns its key.
    pub const fn key(self) -> &'static str {
        match self {
            Self::Language => "language",
            Self::Theme => "theme",
            Self::Inspect => "inspect",
            Self::Panes => "panes",
        }
    }

    pub(crate) fn has_key(key: &str) -> bool {
        [Self::Language, Self::Theme, Self::Inspect, Self::Panes].iter().any(|it| it.key() == key)
    }
}
