//! Events that nodes report, and the rules that each one illustrates.

use faultscope_core::NodeId;
use serde::Serialize;

use super::Rule;
use super::log::{Position, Write};

/// A protocol event reported by a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// A primary acknowledged a write.
    #[note(decision, cites(ConfirmLevel, FlushFirst))]
    Acknowledged {
        /// The write's ID.
        write: Write,
        /// The number of standbys that had confirmed it.
        standbys: u64,
    },
    /// A primary fell back to asynchronous replication.
    #[note(cites(KeepWaiting))]
    Degraded {
        /// The number of writes that were waiting.
        waiting: u64,
    },
    /// Enough standbys caught up for the primary to resume waiting for them.
    #[note(cites(KeepWaiting))]
    Recovered,
    /// A client cancelled its wait. The write remains in the primary's log.
    #[note(name = "done here only", cites(Cancel))]
    DoneHere { write: Write },
    /// A standby truncated records that the primary lacks.
    #[note(cites(Rewind))]
    Rewound { records: u64, primary: NodeId },
    /// A standby rejected records that do not extend its log.
    #[note(cites(InOrder))]
    Refused {
        /// The position immediately before the rejected records.
        prev: Position,
    },
    /// The primary retransmitted records.
    #[note(cites(Resend))]
    Resent { standby: NodeId },
    /// A standby retried a snapshot request that timed out.
    #[note(cites(PullAgain))]
    PulledAgain,
    /// A snapshot request timed out, so the standby presumed the primary dead and stopped replicating.
    #[note(cites(PullAgain))]
    GaveUp { primary: NodeId },
    /// The manager's failure detector timed out.
    #[note(cites(Detect))]
    Suspected { primary: NodeId },
    /// A server fenced all earlier epochs.
    #[note(cites(Fence))]
    Fenced { epoch: u32 },
    /// The manager chose a new primary.
    #[note(cites(Newest))]
    Chose {
        primary: NodeId,
        epoch: u32,
        /// The number of servers that had reported their position.
        asked: u64,
    },
    /// A standby became primary.
    #[note(decision, cites(OwnEpoch))]
    Promoted { epoch: u32 },
    /// A primary stepped down.
    #[note(cites(Fence))]
    SteppedDown { epoch: u32 },
    /// A client retried after a timeout.
    #[note(cites(ClientRetry))]
    ClientRetried {
        /// The server that the retry was sent to.
        server: NodeId,
    },
    /// A primary acknowledged a retried write because it already had it, without consulting any standby.
    #[note(decision, cites(RetryWaits))]
    AlreadyStored { write: Write },
}
