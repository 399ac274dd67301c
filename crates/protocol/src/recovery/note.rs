//! Trace notes of the rollback recovery protocol and the rules that they cite.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;
use strum::IntoStaticStr;

use super::Rule;

/// An event reported by a branch.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, IntoStaticStr)]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
#[strum(serialize_all = "kebab-case")]
pub enum Note {
    /// The branch took an independent checkpoint.
    Saved { number: u32 },
    /// The branch took a tentative checkpoint and defers messages until it is decided.
    Tentative { number: u32 },
    /// The branch recorded its state and sent markers.
    Recorded { number: u32 },
    /// A transfer that was in flight during the snapshot was recorded as channel state.
    Caught { from: NodeId, amount: u32 },
    /// A checkpoint was committed, with this total balance and amount in flight.
    Permanent { number: u32, balance: u32, moving: i32 },
    /// A checkpoint was aborted because it timed out or was inconsistent.
    Discarded { number: u32 },
    /// A response was released because no rollback can invalidate it.
    Released { client: NodeId },
    /// The branch rolled back to this checkpoint, discarding `gone` later ones.
    #[strum(serialize = "went back")]
    WentBack { number: u32, gone: u32 },
    /// The branch detected an orphan message: it has received a transfer that the sender rolled back.
    Orphan { from: NodeId, amount: u32 },
    /// The branch ignored a message from an earlier incarnation.
    Ignored { from: NodeId },
    /// The branch replayed this many logged events.
    Replayed { events: u32 },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        self.into()
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Saved { .. } | Self::Discarded { .. } => cite![Rule::Together],
            Self::Tentative { .. } => cite![Rule::Silence, Rule::Together],
            Self::Recorded { .. } => cite![Rule::MarkerFirst],
            Self::Caught { .. } => cite![Rule::ChannelState],
            Self::Permanent { .. } => cite![Rule::Permanent],
            Self::Released { .. } => cite![Rule::OutputCommit],
            Self::WentBack { .. } => cite![Rule::Restart],
            Self::Orphan { .. } => cite![Rule::UndoOrphans],
            Self::Ignored { .. } => cite![Rule::DropUndone],
            Self::Replayed { .. } => cite![Rule::Replay, Rule::LogFirst],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Saved { .. } | Self::Permanent { .. })
    }
}
