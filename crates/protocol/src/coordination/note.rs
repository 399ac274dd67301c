//! Notes emitted by the coordination service, and the rules each one cites.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::Rule;
use super::tree::{SessionId, WatchedChange, Zxid};

/// An observable protocol event.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// A server became a candidate.
    Stood {
        /// The epoch of the election.
        epoch: u32,
    },
    /// A server voted.
    Voted {
        /// The epoch of the election.
        epoch: u32,
        /// The recipient of the vote.
        candidate: NodeId,
    },
    /// A candidate received a majority of votes.
    Won {
        /// The new leader's epoch.
        epoch: u32,
    },
    /// A majority persisted the leader's snapshot, and the leader began serving clients.
    Established {
        /// The leader's epoch.
        epoch: u32,
    },
    /// A leader saw a higher epoch or lost contact with a majority.
    SteppedDown {
        /// The epoch it had led.
        epoch: u32,
    },
    /// A follower installed the leader's snapshot.
    Synchronized {
        /// The snapshot's last zxid.
        zxid: Zxid,
    },
    /// A session was opened.
    SessionOpened {
        /// The new session's ID.
        session: SessionId,
        /// The session's owner.
        client: NodeId,
    },
    /// The leader timed out an idle session.
    SessionExpired {
        /// The expired session.
        session: SessionId,
        /// The session's owner.
        client: NodeId,
    },
    /// A client's session lease ran out.
    InDoubt {
        /// The session that may have expired.
        session: SessionId,
    },
    /// A watch fired.
    WatchFired {
        /// The client that set the watch.
        client: NodeId,
        /// The watched path.
        path: String,
        /// The triggering change.
        change: WatchedChange,
        /// The zxid at which the watch fired.
        zxid: Zxid,
    },
    /// A client timed out and retried at another server.
    Retried {
        /// The server it tried next.
        server: NodeId,
    },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Stood { .. } => "stood",
            Self::Voted { .. } => "voted",
            Self::Won { .. } => "won",
            Self::Established { .. } => "established",
            Self::SteppedDown { .. } => "stepped down",
            Self::Synchronized { .. } => "synchronized",
            Self::SessionOpened { .. } => "session opened",
            Self::SessionExpired { .. } => "session expired",
            Self::InDoubt { .. } => "in doubt",
            Self::WatchFired { .. } => "watch fired",
            Self::Retried { .. } => "retried",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Stood { .. } => cite![Rule::Stand],
            Self::Voted { .. } => cite![Rule::Vote],
            Self::Won { .. } => cite![Rule::Won],
            Self::Established { .. } => cite![Rule::Established],
            Self::SteppedDown { .. } => cite![Rule::StepDown],
            Self::Synchronized { .. } => cite![Rule::Synchronized],
            Self::SessionOpened { .. } => cite![Rule::SessionOpened],
            Self::SessionExpired { .. } => cite![Rule::SessionExpired],
            Self::InDoubt { .. } => cite![Rule::SessionDoubt],
            Self::WatchFired { .. } => cite![Rule::WatchFired],
            Self::Retried { .. } => cite![Rule::RequestRetry],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Established { .. })
    }
}
