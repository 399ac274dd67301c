//! Semantic colours for widgets.

use faultscope_scene::ColorToken;

use crate::appearance::Severity;

/// A pair of outline and fill colours. Text on the fill is always [`ColorToken::Ink`].
///
/// Within one diagram, owners and epochs stand for one thing only, such as the server that owns a key. An owner
/// can resemble [`Tint::Danger`], so a failure also needs a cross or a word.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tint {
    /// No particular meaning.
    #[default]
    Neutral,
    /// One of eight colours for owners, from 1. Higher values wrap.
    Owner(u8),
    /// A term, ballot or generation, from 1, coloured as on the timeline.
    Epoch(u64),
    /// Succeeded or healthy.
    Ok,
    /// Waiting or at risk.
    Warn,
    /// Failed, lost or violated.
    Danger,
}

impl Tint {
    /// The gold of coins and amounts.
    pub const MONEY: Self = Self::Epoch(4);

    /// Returns the tint of the owner with this zero-based index.
    pub const fn owner(index: usize) -> Self {
        Self::Owner((index % 8) as u8 + 1)
    }

    /// Returns the colour of outlines, arcs and lines.
    pub const fn stroke(self) -> ColorToken {
        match self {
            Self::Neutral | Self::Epoch(0) => ColorToken::Control,
            Self::Owner(owner) => ColorToken::Owner(owner),
            Self::Epoch(epoch) => ColorToken::EpochInk(epoch),
            Self::Ok => ColorToken::Ok,
            Self::Warn => ColorToken::Warn,
            Self::Danger => ColorToken::Danger,
        }
    }

    /// Returns the opaque fill colour.
    pub const fn fill(self) -> ColorToken {
        match self {
            Self::Neutral | Self::Epoch(0) => ColorToken::Sunk,
            Self::Owner(owner) => ColorToken::OwnerFill(owner),
            Self::Epoch(epoch) => ColorToken::Epoch(epoch),
            Self::Ok => ColorToken::OkFill,
            Self::Warn => ColorToken::WarnFill,
            Self::Danger => ColorToken::DangerFill,
        }
    }

    /// Returns a colour for text on the diagram's background. Owner colours have too little contrast for that.
    pub const fn text(self) -> ColorToken {
        match self {
            Self::Neutral | Self::Epoch(0) | Self::Owner(_) => ColorToken::InkSoft,
            _ => self.stroke(),
        }
    }
}

impl From<Severity> for Tint {
    fn from(severity: Severity) -> Self {
        match severity {
            Severity::Normal => Self::Neutral,
            Severity::Warn => Self::Warn,
            Severity::Danger => Self::Danger,
        }
    }
}
