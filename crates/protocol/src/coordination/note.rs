//! Notes emitted by the coordination service, and the rules each one cites.

use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

use super::Rule;
use super::tree::{SessionId, WatchedChange, Zxid};

/// An observable protocol event.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Shaped, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// A server became a candidate.
    #[note(cites(Stand))]
    Stood { epoch: u32 },
    /// A server voted.
    #[note(cites(Vote))]
    Voted { epoch: u32, candidate: NodeId },
    /// A candidate received a majority of votes.
    #[note(cites(Won))]
    Won { epoch: u32 },
    /// A majority persisted the leader's snapshot, and the leader began serving clients.
    #[note(decision, cites(Established))]
    Established { epoch: u32 },
    /// A leader saw a higher epoch or lost contact with a majority.
    #[note(cites(StepDown))]
    SteppedDown { epoch: u32 },
    /// A follower installed the leader's snapshot.
    #[note(cites(Synchronized))]
    Synchronized {
        /// The snapshot's last zxid.
        zxid: Zxid,
    },
    /// A session was opened.
    #[note(cites(SessionOpened))]
    SessionOpened { session: SessionId, client: NodeId },
    /// The leader timed out an idle session.
    #[note(cites(SessionExpired))]
    SessionExpired { session: SessionId, client: NodeId },
    /// A client's session lease ran out.
    #[note(cites(SessionDoubt))]
    InDoubt { session: SessionId },
    /// A watch fired.
    #[note(cites(WatchFired))]
    WatchFired {
        /// The client that set the watch.
        client: NodeId,
        path: String,
        change: WatchedChange,
        /// The zxid at which the watch fired.
        zxid: Zxid,
    },
    /// A client timed out and retried at another server.
    #[note(cites(RequestRetry))]
    Retried {
        /// The server it tried next.
        server: NodeId,
    },
}
