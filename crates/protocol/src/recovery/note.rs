//! Trace notes of the rollback recovery protocol and the rules that they cite.

use faultscope_core::NodeId;
use serde::Serialize;

use super::Rule;

/// An event reported by a branch.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "the variant docs cover the fields")]
pub enum Note {
    /// The branch took an independent checkpoint.
    #[note(decision, cites(Together))]
    Saved { number: u32 },
    /// The branch took a tentative checkpoint and defers messages until it is decided.
    #[note(cites(Silence, Together))]
    Tentative { number: u32 },
    /// The branch recorded its state and sent markers.
    #[note(cites(MarkerFirst))]
    Recorded { number: u32 },
    /// A transfer that was in flight during the snapshot was recorded as channel state.
    #[note(cites(ChannelState))]
    Caught { from: NodeId, amount: u32 },
    /// A checkpoint was committed, with this total balance and amount in flight.
    #[note(decision, cites(Permanent))]
    Permanent { number: u32, balance: u32, moving: i32 },
    /// A checkpoint was aborted because it timed out or was inconsistent.
    #[note(cites(Together))]
    Discarded { number: u32 },
    /// A response was released because no rollback can invalidate it.
    #[note(cites(OutputCommit))]
    Released { client: NodeId },
    /// The branch rolled back to this checkpoint, discarding `gone` later ones.
    #[note(cites(Restart))]
    WentBack { number: u32, gone: u32 },
    /// The branch detected an orphan message: it has received a transfer that the sender rolled back.
    #[note(cites(UndoOrphans))]
    Orphan { from: NodeId, amount: u32 },
    /// The branch ignored a message from an earlier incarnation.
    #[note(cites(DropUndone))]
    Ignored { from: NodeId },
    /// The branch replayed this many logged events.
    #[note(cites(Replay, LogFirst))]
    Replayed { events: u32 },
}
